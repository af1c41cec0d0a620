package scripts.recovery.state;

import image.DatabaseFile.Alarm;

import java.util.Optional;
import java.util.Set;

/**
 * A member's answer to {@code etcdctl endpoint status}. Ids are in hexadecimal, as a database lists
 * them.
 *
 * @param committedIndex its WAL can have later entries
 * @param liveBytes the size that the database has after a defragmentation
 * @param alarms of any member, because each applies to the whole etcd cluster
 * @param ownAlarms those that name this member, or no member
 */
public record EtcdStatus(
        String clusterId,
        String memberId,
        Optional<String> leaderId,
        long revision,
        long committedIndex,
        long databaseBytes,
        long liveBytes,
        Set<Alarm> alarms,
        Set<Alarm> ownAlarms) {
    boolean isLeader() {
        return leaderId.equals(Optional.of(memberId));
    }
}
