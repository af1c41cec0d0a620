package scripts.retention;

/**
 * Why a snapshot set is kept or deleted.
 *
 * @param brief a few words for a table cell
 */
public record SetReason(String brief, String detail) {
    SetReason(String words) {
        this(words, words);
    }

    SetReason with(String suffix) {
        return new SetReason(brief + suffix, detail + suffix);
    }
}
