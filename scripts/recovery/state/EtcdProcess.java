package scripts.recovery.state;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A running etcd, as its process and its files show it.
 *
 * @param peers its own member list
 * @param joinedAt when its data directory was created. Not every file system records that
 * @param hasRaftSnapshot without one, it has applied every write itself, and has received no
 *     database
 * @param indexPastWal the Raft index of its database, if that was found to be past its WAL
 */
public record EtcdProcess(
        String id,
        long quotaBytes,
        Reported<List<Peer>> peers,
        Reported<Instant> joinedAt,
        Reported<Boolean> hasRaftSnapshot,
        Optional<Long> indexPastWal) {}
