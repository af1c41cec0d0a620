package cluster;

import java.util.OptionalLong;

/**
 * Whether one copy of an etcd cluster has every write of another. Both must have the same ids.
 *
 * <p>The ids do not prove a common history: {@code etcdctl snapshot restore} with the same token
 * keeps them and restarts the Raft index, and a restore of volumes reuses the indexes. So a copy
 * includes another only if the revision, the index and the term all fit one history.
 *
 * <p>Two histories can still have the numbers of one, and then the answer may be wrong:
 *
 * <ul>
 *   <li>Only the WAL of one copy was read, so that its revision is unknown.
 *   <li>Both began with a restore, and the longer log has a usual share of writes in addition.
 *   <li>The restored one has had more entries without a write than it had revisions at its start.
 *   <li>One has entries that its leader never committed, and is an export.
 * </ul>
 */
public enum CopyOrder {
    /** Also if both have the same writes. */
    INCLUDES,
    IS_INCLUDED,
    CANNOT_TELL;

    /** More than the entries with which an export's etcd removes its peers and elects itself. */
    private static final long ENTRIES_OF_EXPORT = 20;

    /** Elections, leases and failed transactions add entries that leave the revision as it is. */
    private static final long USUAL_IDLE_ENTRIES = 1000;

    private static final long USUAL_IDLE_ENTRIES_PER_WRITE = 10;

    /** A member's status is read before its WAL, and lacks the writes in between. */
    private static final long USUAL_LAG_OF_STATUS = 100;

    public static CopyOrder of(Position one, Position other) {
        if (historiesDiffer(one, other)) {
            return CANNOT_TELL;
        }
        if (reaches(one, other)) {
            return INCLUDES;
        }
        return reaches(other, one) ? IS_INCLUDED : CANNOT_TELL;
    }

    /** Whether it is the better default. That proves nothing about the other's writes. */
    public static boolean isPreferred(Position one, Position other) {
        CopyOrder order = of(other, one);
        if (order != CANNOT_TELL) {
            return order == IS_INCLUDED;
        }
        boolean isAnyDamaged = one.hasDamagedWal() || other.hasDamagedWal();
        boolean lacksRevision = one.revision().isEmpty() || other.revision().isEmpty();
        boolean goesByCommit = isAnyDamaged || lacksRevision;
        if (goesByCommit && !historiesDiffer(one, other)) {
            return one.commit() > other.commit();
        }
        if (one.hasHigherRevisionThan(other) || other.hasHigherRevisionThan(one)) {
            return one.hasHigherRevisionThan(other);
        }
        return one.end().isAfter(other.end());
    }

    /** How many of the other's entries it lacks at least. Empty if the histories differ. */
    public static OptionalLong entriesBehind(Position one, Position other) {
        if (historiesDiffer(one, other)) {
            return OptionalLong.empty();
        }
        long entries = other.index() - addedEntries(other) - one.index();
        long writes = other.revision().orElse(0) - one.highestRevision().orElse(Long.MAX_VALUE);
        return OptionalLong.of(Math.max(0, Math.max(entries, writes)));
    }

    /** Whether it includes the other, and its further entries may have written nothing. */
    public static boolean mayHaveSameWrites(Position one, Position other) {
        boolean isClose = one.index() - other.index() <= USUAL_IDLE_ENTRIES;
        boolean mayBeIdle = isClose || one.revision().equals(other.revision());
        return of(one, other) == INCLUDES && mayBeIdle && !one.hasHigherRevisionThan(other);
    }

    public static boolean historiesDiffer(Position one, Position other) {
        return contradicts(one, other) || contradicts(other, one);
    }

    private static boolean contradicts(Position one, Position other) {
        return outruns(one, other)
                || lacksCommit(one, other)
                || isRestoredAfter(one, other)
                || isWalOfOtherRestore(one, other);
    }

    /** Without a revision, only its beginning shows that it does not continue a shorter log. */
    private static boolean isWalOfOtherRestore(Position one, Position other) {
        boolean isOnlyWal = one.revision().isEmpty() && other.revision().isPresent();
        return isOnlyWal && one.isRestored() && !other.isRestored();
    }

    /** Whether its revision is higher than the other's history could have had at that index. */
    private static boolean outruns(Position one, Position other) {
        if (other.applied().isEmpty()) {
            return one.isRestored() && outrunsStatus(one, other);
        }
        long entries = indexOfRevision(one) - (other.applied().getAsLong() - addedEntries(other));
        return one.revision().orElse(0) > other.revision().orElseThrow() + Math.max(0, entries);
    }

    /**
     * Whether it has a higher revision without a longer log, and an outdated status cannot explain
     * that. A longer log proves nothing, because a status lacks the writes not yet applied.
     */
    private static boolean outrunsStatus(Position one, Position member) {
        if (!one.hasHigherRevisionThan(member) || one.index() > member.commit()) {
            return false;
        }
        long writes = one.revision().getAsLong() - member.revision().getAsLong();
        long leastLag = writes + member.commit() - one.index();
        boolean hasRestartedIndex = one.index() < member.commit() / 2;
        return hasRestartedIndex || leastLag > USUAL_LAG_OF_STATUS;
    }

    /** The leader of a later term has every committed entry (Raft, 5.4.3). */
    private static boolean lacksCommit(Position one, Position other) {
        boolean hasLaterTerm = other.end().term() > 0 && one.end().term() > other.end().term();
        return hasLaterTerm && one.index() <= Math.min(other.commit(), other.index());
    }

    /**
     * Whether it has had a leader since a restore that replaced the other's history. If both were
     * restored, its WAL must show that, because refused writes also leave the revision as it is.
     */
    public static boolean hasServedSinceRestore(Position one, Position other) {
        boolean isClear = one.sign() == Position.Sign.RESTORED || !other.isRestored();
        boolean hasServed = one.hasHadLeader() && one.revision().isPresent();
        return isClear && hasServed && isRestoredAfter(one, other);
    }

    /** The same for a restore of volumes, after which etcd reuses the indexes in a later term. */
    public static boolean hasServedSinceGoBack(Position one, Position other) {
        return one.isRestored() == other.isRestored() && lacksCommit(one, other);
    }

    /**
     * Whether a restore seems to have begun its history, and the other's longer log to be from
     * before that. After a restore of old data, the discarded history is ahead in every number.
     */
    private static boolean isRestoredAfter(Position one, Position other) {
        boolean isShorter = one.index() < other.index() - addedEntries(other);
        if (!one.isRestored() || !isShorter || other.revision().isEmpty()) {
            return false;
        }
        return !other.isRestored() || hasTooFewWritesBetween(one, other);
    }

    /** Tells the histories apart if an earlier restore began the other one too. */
    private static boolean hasTooFewWritesBetween(Position shorter, Position longer) {
        if (shorter.revision().isEmpty()) {
            return longer.index() - shorter.index() > USUAL_IDLE_ENTRIES;
        }
        long writes = longer.revision().getAsLong() - shorter.revision().getAsLong();
        long idle = indexOfRevision(longer) - indexOfRevision(shorter) - writes;
        return idle > Math.max(USUAL_IDLE_ENTRIES, USUAL_IDLE_ENTRIES_PER_WRITE * writes);
    }

    /** Within one history, either the revision or the Raft log can show it. */
    private static boolean reaches(Position one, Position other) {
        long needed = other.highestRevision().orElse(Long.MAX_VALUE);
        return one.revision().orElse(0) >= needed || !other.end().isAfter(provenEnd(one, other));
    }

    /**
     * A later leader may have replaced the entries after the commit. Only the other's term can rule
     * that out, and they are not replayed from a damaged WAL.
     */
    private static RaftPosition provenEnd(Position one, Position other) {
        // The commit in a WAL lags behind a member's status, which is no copy of its own.
        boolean isDatabaseWithoutTerm = other.end().term() == 0 && other.applied().isPresent();
        if (isDatabaseWithoutTerm || one.hasDamagedWal()) {
            long commit = Math.min(one.commit(), one.index());
            return RaftPosition.withUnknownTerm(commit - addedEntries(one));
        }
        return new RaftPosition(one.end().term(), one.index() - addedEntries(one));
    }

    /** At this index or earlier, it had its known revision. */
    private static long indexOfRevision(Position copy) {
        return copy.applied().orElse(copy.index());
    }

    private static long addedEntries(Position copy) {
        return copy.sign() == Position.Sign.EXPORTED ? ENTRIES_OF_EXPORT : 0;
    }
}
