package scripts.recovery.state;

import cluster.Facts;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the operator has accepted. Maps are by etcd cluster, and times are in milliseconds.
 *
 * @param plans the ids of the confirmed plans
 * @param rebuilds the keys of the accepted rebuilds
 * @param stops the keys of the nodes that EC2 may stop
 * @param risks the keys of the copies that are given up
 * @param points the accepted restores of volumes
 * @param backups the time of the newest S3 backup that the plan knew
 * @param volumes the usable volumes since then. The confirmation holds only while they exist
 * @param listsUnread whether the risks include the unread copies. False in older records
 */
public record Confirmation(
        long at,
        Set<String> plans,
        Set<String> rebuilds,
        Set<String> stops,
        Set<String> risks,
        Map<String, RestorePoint> points,
        Map<String, Long> backups,
        Set<String> volumes,
        boolean listsUnread) {
    public static final Confirmation NONE =
            new Confirmation(
                    0, Set.of(), Set.of(), Set.of(), Set.of(), Map.of(), Map.of(), Set.of(), true);

    private static final Duration VALID_FOR = Duration.ofDays(1);

    public boolean isGiven() {
        return !plans.isEmpty();
    }

    public boolean hasLapsed(Instant now) {
        return Instant.ofEpochMilli(at).plus(VALID_FOR).isBefore(now);
    }

    /** Whether the operator has accepted a switch of this etcd cluster to a stored copy. */
    public boolean hasRebuildOf(String etcd) {
        Set<Rebuild.Origin> origins =
                EnumSet.of(
                        Rebuild.Origin.LONE_SNAPSHOT,
                        Rebuild.Origin.SNAPSHOT_SET,
                        Rebuild.Origin.S3_BACKUP);
        return rebuilds.stream()
                .flatMap(key -> Rebuild.originIn(key, etcd).stream())
                .anyMatch(origins::contains);
    }

    /** The members whose data the operator expects to keep. */
    public List<String> survivors(String etcd) {
        return rebuilds.stream().flatMap(key -> Rebuild.survivorsIn(key, etcd).stream()).toList();
    }

    /** Whether the operator has accepted this snapshot as a member's new volume. */
    public boolean hasLoneSnapshot(String etcd, String snapshot) {
        String start = String.join(" ", etcd, Rebuild.Origin.LONE_SNAPSHOT.name(), snapshot, "");
        return rebuilds.stream().anyMatch(key -> key.startsWith(start));
    }

    public Confirmation withRebuilds(Set<String> keys) {
        return new Confirmation(
                at, plans, keys, stops, risks, points, backups, volumes, listsUnread);
    }

    public Confirmation withVolumes(Collection<String> more) {
        Set<String> all = new TreeSet<>(volumes);
        all.addAll(more);
        return new Confirmation(
                at, plans, rebuilds, stops, risks, points, backups, all, listsUnread);
    }

    public Optional<String> deletedVolume(Facts facts) {
        return volumes.stream().filter(id -> facts.volume(id).isEmpty()).sorted().findFirst();
    }
}
