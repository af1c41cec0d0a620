package scripts.recovery.state;

/**
 * The copy whose revision a new quorum must reach before the API servers start. The record stores
 * it.
 *
 * @param name selects it after --to
 */
public record ExpectedData(String name, String description, boolean isBackup, long revision) {}
