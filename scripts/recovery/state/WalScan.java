package scripts.recovery.state;

import java.util.List;
import java.util.Optional;

/**
 * The entries that a node has found in a member's WAL and database.
 *
 * @param reason why it is not complete; otherwise empty
 */
public record WalScan(Result result, List<LogEntry> entries, String reason) {
    public enum Result {
        COMPLETE,
        /** It has the entries before the damage. There may have been later ones. */
        DAMAGED,
        UNREAD
    }

    public static WalScan complete(List<LogEntry> entries) {
        return new WalScan(Result.COMPLETE, entries, "");
    }

    public Optional<String> whyIncomplete() {
        return result == Result.COMPLETE ? Optional.empty() : Optional.of(reason);
    }
}
