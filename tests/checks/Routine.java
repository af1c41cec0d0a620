package checks;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What happens in an account while nobody touches it: S3 backups and snapshot sets. */
final class Routine {
    private static final Pattern BACKUP =
            Pattern.compile("([^/]+)/backups/etcd/([^/]+)/[^/]+/_etcd_backup.meta");
    private static final Pattern MEMBERS = Pattern.compile("\"memberCount\": (\\d+)");

    /** The defaults of --max-backup-age and --max-age. */
    private static final Duration BACKUP_AGE = Duration.ofHours(2);

    private static final Duration SET_AGE = Duration.ofHours(26);

    private Routine() {}

    /**
     * Lets time pass. Backups and snapshot sets go on if they are current, and otherwise do not.
     */
    static Account goOn(Account account, Duration time) {
        Account later = account.after(time);
        for (World.StoredObject file : account.world().objects()) {
            Matcher backup = BACKUP.matcher(file.key());
            if (backup.matches() && file.at().isAfter(account.now().minus(BACKUP_AGE))) {
                Matcher members = MEMBERS.matcher(file.text());
                int count = members.find() ? Integer.parseInt(members.group(1)) : 3;
                later = backUp(later, backup.group(1), backup.group(2), count);
            }
        }
        boolean hasCurrentSet =
                account.world().snapshots().stream()
                        .filter(snapshot -> snapshot.tags().containsKey("etcd-ops/set"))
                        .anyMatch(it -> it.startAt().isAfter(account.now().minus(SET_AGE)));
        return hasCurrentSet ? takeSet(later) : later;
    }

    static Account backUp(Account account, String cluster, String etcd, int members) {
        Instant now = account.now().truncatedTo(ChronoUnit.SECONDS);
        List<World.StoredObject> files = StateStore.backup(cluster, etcd, members, now);
        return account.with(account.world().plus(files.toArray(World.StoredObject[]::new)));
    }

    /** Runs snapshot-all, which may refuse the cluster, or skip some of its volumes. */
    static Account takeSet(Account account) {
        World world = account.world();
        try (Cloud cloud = account.start()) {
            Harness.withFewRetries(cloud)
                    .snapshotAll("--region", world.region(), "--cluster", Worlds.CLUSTER);
            List<String> old = world.snapshots().stream().map(World.Snapshot::id).toList();
            World.Snapshot[] taken =
                    cloud.snapshots().stream()
                            .filter(snapshot -> !old.contains(snapshot.id()))
                            .toArray(World.Snapshot[]::new);
            Duration took = Duration.between(account.now(), cloud.clock().now());
            return account.with(world.plus(taken)).after(took.plusMinutes(1));
        }
    }
}
