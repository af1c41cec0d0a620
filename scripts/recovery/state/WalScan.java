package scripts.recovery.state;

import java.util.List;
import java.util.Optional;

/**
 * The entries that a node has found in a member's WAL and database.
 *
 * <p>The node checks the structure of a WAL, and not its checksums. One that was cut between two
 * records, or whose end was zeroed, looks complete. A restore test accepts a truncated WAL too,
 * because etcd itself truncates a torn one.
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
