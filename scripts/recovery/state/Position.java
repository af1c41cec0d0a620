package scripts.recovery.state;

import cluster.RaftPosition;

import image.DatabaseFile;
import image.Log;
import image.Member;

import java.util.OptionalLong;

/**
 * How far a copy of the data goes.
 *
 * @param end its last entry of the Raft log
 * @param commit up to this index, a quorum is known to have had the entries
 * @param revision the least revision that it has
 */
public record Position(RaftPosition end, long commit, OptionalLong revision) {
    public static Position of(Log wal, OptionalLong revision) {
        return new Position(wal.end(), wal.commit(), revision);
    }

    public static Position of(Member data) {
        return new Position(data.end(), data.commit(), OptionalLong.of(data.revision()));
    }

    public static Position of(DatabaseFile data) {
        RaftPosition end = new RaftPosition(data.term(), data.applied());
        return new Position(end, data.applied(), OptionalLong.of(data.revision()));
    }

    public long index() {
        return end.index();
    }

    public boolean hasHigherRevisionThan(Position other) {
        return revision.orElse(0) > other.revision.orElse(Long.MAX_VALUE);
    }
}
