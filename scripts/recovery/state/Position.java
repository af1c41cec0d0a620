package scripts.recovery.state;

import image.DatabaseFile;
import image.Log;
import image.Member;

import java.util.OptionalLong;

/**
 * How far a copy of the data goes in the Raft log.
 *
 * @param term 0 if it is unknown, as in a backup of etcd 3.4
 * @param commit up to this index, a quorum is known to have had the entries
 * @param revision the least revision that it has
 */
public record Position(long term, long index, long commit, OptionalLong revision) {
    public static Position of(Log wal, OptionalLong revision) {
        return new Position(wal.lastTerm(), wal.lastIndex(), wal.commit(), revision);
    }

    public static Position of(Member data) {
        return new Position(
                data.lastTerm(), data.lastIndex(), data.commit(), OptionalLong.of(data.revision()));
    }

    public static Position of(DatabaseFile data) {
        return new Position(
                data.term(), data.applied(), data.applied(), OptionalLong.of(data.revision()));
    }

    /** As Raft compares two logs. */
    public boolean isAfter(Position other) {
        boolean areTermsKnown = term != 0 && other.term != 0;
        return areTermsKnown && term != other.term ? term > other.term : index > other.index;
    }

    public boolean hasHigherRevisionThan(Position other) {
        return revision.orElse(0) > other.revision.orElse(Long.MAX_VALUE);
    }
}
