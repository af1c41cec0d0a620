package scripts.recovery.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/**
 * What the operator has accepted. Maps are by etcd cluster, and times are in milliseconds.
 *
 * @param plans the ids of the confirmed plans
 * @param rebuilds up to 0.8.0, the keys of the accepted rebuilds
 * @param stops the keys of the nodes that EC2 may stop
 * @param risks the keys of the copies that are given up
 * @param points up to 0.8.0, the accepted restores of volumes
 * @param backups the time of the newest S3 backup that the plan knew
 * @param volumes up to 0.8.0, the usable volumes since then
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

    /** Without what releases up to 0.8.0 have stored in place of a floor. */
    public Confirmation withoutMethods() {
        return new Confirmation(
                at, plans, Set.of(), stops, risks, Map.of(), backups, Set.of(), listsUnread);
    }
}
