package cluster;

import java.util.OptionalLong;

/**
 * How far a copy of etcd's data goes. Compare two with {@link CopyOrder}.
 *
 * @param end its last entry of the Raft log
 * @param commit up to this index, a quorum is known to have had the entries
 * @param revision the least revision that it has
 * @param applied the index at which it had exactly that revision. Only a database shows it, because
 *     a member's status is not read at one instant
 */
public record Position(
        RaftPosition end, long commit, OptionalLong revision, OptionalLong applied, Sign sign) {
    /** What is known about its Raft log. */
    public enum Sign {
        NONE,
        /** The WAL begins with a restore. */
        RESTORED,
        /** An etcd has replayed the WAL for an export, and has added a term and a few entries. */
        EXPORTED,
        /** Only the entries up to the commit can be used. */
        DAMAGED
    }

    /** For a copy whose database was not read. */
    public Position(RaftPosition end, long commit, OptionalLong revision) {
        this(end, commit, revision, OptionalLong.empty(), Sign.NONE);
    }

    /** If only the end of a WAL is known. */
    public static Position ofWal(long term, long index) {
        return new Position(new RaftPosition(term, index), 0, OptionalLong.empty());
    }

    /** For a copy without a WAL, such as a backup. */
    public static Position committed(RaftPosition end) {
        return new Position(end, end.index(), OptionalLong.empty());
    }

    /** The same, with what its database shows. */
    public Position with(long exactRevision, long index) {
        return new Position(
                end, commit, OptionalLong.of(exactRevision), OptionalLong.of(index), sign);
    }

    /** The same, for a backup that etcd-manager may not have taken. */
    public Position asExport() {
        RaftPosition withoutTerm = RaftPosition.withUnknownTerm(index());
        return new Position(withoutTerm, commit, revision, applied, Sign.EXPORTED);
    }

    boolean hasDamagedWal() {
        return sign == Sign.DAMAGED;
    }

    public long index() {
        return end.index();
    }

    /** The most that its revision can be after its last entry. An entry adds at most one. */
    public OptionalLong highestRevision() {
        return applied.stream()
                .map(index -> revision.orElseThrow() + Math.max(0, index() - index))
                .findFirst();
    }

    public boolean hasHigherRevisionThan(Position other) {
        return revision.orElse(0) > other.revision.orElse(Long.MAX_VALUE);
    }

    /**
     * Whether its history began with a restore, which keeps the revision and restarts the Raft
     * index. Otherwise the revision begins at 1 and never overtakes the index.
     */
    public boolean isRestored() {
        return sign == Sign.RESTORED || revision.orElse(0) > applied.orElse(index()) + 1;
    }

    /** A restore writes entries of term 1, and the first leader has term 2. */
    boolean hasHadLeader() {
        return end.term() != 1;
    }
}
