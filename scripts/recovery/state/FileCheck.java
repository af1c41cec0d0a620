package scripts.recovery.state;

import java.util.Optional;

/**
 * What a node found in the files of a member that does not serve. See {@code check_files} in {@code
 * runbooks/on-a-node.sh}.
 *
 * <p>A member whose files are gone is replaced without a warning that they may have had later
 * writes. If a node cannot read the files on a mounted volume, but neither a test read nor EC2
 * shows a failure, recover changes nothing on any member.
 *
 * @param reason empty if they are intact
 * @param applied the Raft index up to which the database has the log; empty if it is unknown
 * @param revision that etcd has reached on a copy of intact files
 */
public record FileCheck(
        Result result, String reason, Optional<Long> applied, Optional<Long> revision) {
    public FileCheck(Result result, String reason, Optional<Long> applied) {
        this(result, reason, applied, Optional.empty());
    }

    public enum Result {
        /** etcd starts from a copy of them. */
        INTACT,
        DAMAGED,
        /**
         * A new database and no WAL. etcd leaves that while it joins, and after its data was
         * deleted.
         */
        BLANK,
        /** The same files, of a member that a serving quorum has added and still awaits. */
        JOINING,
        /** A file that cannot be read is not a damaged file. Its volume has failed. */
        IO_ERROR,
        /** The node or the connection has failed, which says nothing about the files. */
        UNKNOWN
    }

    public boolean is(Result wanted) {
        return result == wanted;
    }

    public boolean isUnusable() {
        return is(Result.DAMAGED) || is(Result.BLANK);
    }

    public FileCheck ofAwaitedMember() {
        return is(Result.BLANK) ? new FileCheck(Result.JOINING, reason, applied) : this;
    }
}
