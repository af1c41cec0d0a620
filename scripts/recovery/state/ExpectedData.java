package scripts.recovery.state;

/**
 * The copy whose revision a new quorum must reach before the API servers start. The record stores
 * it.
 *
 * @param name selects it after --to
 * @param identity null for a member's data, and in older records
 * @param at when it was taken, in milliseconds
 */
public record ExpectedData(
        String name,
        String description,
        boolean isBackup,
        long revision,
        Identity identity,
        long at) {
    public static ExpectedData of(DataCopy copy) {
        Identity identity =
                copy.isOfMember() || !copy.identity().isKnown() ? null : copy.identity();
        boolean isBackup = copy.is(DataCopy.Kind.S3_BACKUP);
        return new ExpectedData(
                copy.name(),
                copy.description(),
                isBackup,
                copy.revision(),
                identity,
                copy.data().at());
    }
}
