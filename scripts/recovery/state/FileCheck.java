package scripts.recovery.state;

import java.util.Locale;

/**
 * What a node found in the files of a member that does not serve. See {@code check_files} in {@code
 * runbooks/on-a-node.sh}.
 *
 * @param reason empty if they are intact
 * @param applied the Raft index up to which the database has the log; 0 if it is unknown
 */
public record FileCheck(Result result, String reason, long applied) {
    public enum Result {
        /** etcd starts from a copy of them. */
        INTACT,
        DAMAGED,
        /** The node or the connection has failed, which says nothing about the files. */
        UNKNOWN
    }

    /** A file that cannot be read is not a damaged file. Its volume has failed. */
    public boolean hasMetIoError() {
        return result == Result.UNKNOWN
                && reason.toLowerCase(Locale.ROOT).contains("input/output error");
    }

    public boolean is(Result wanted) {
        return result == wanted;
    }
}
