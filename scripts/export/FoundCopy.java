package scripts.export;

import cluster.CopyOrder;
import cluster.Position;

import data.FileName;

import image.Copy;
import image.Inspected;
import image.Member;

import store.BackupFiles;
import store.BackupStore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A copy of a member's data, and what it was found in.
 *
 * @param in the snapshot, image or backup, as if this copy were all that it holds
 * @param etcd such as main. Where neither tags nor data say it, other copies of the cluster do
 * @param cluster the cluster that the data is of, as etcd itself knows it. Where the log does not
 *     say it, copies in a folder of the same name do, or else that name
 */
public record FoundCopy(Inspected in, Copy copy, String etcd, String cluster) {
    private static final Comparator<FoundCopy> BY_TIME =
            Comparator.comparing(found -> found.copy.writtenAt().orElse(Instant.MIN));

    /** Decides between copies that have the same writes. */
    private static final Comparator<FoundCopy> MOST_USEFUL_FIRST =
            Comparator.comparing((FoundCopy found) -> found.copy.data().canStart())
                    .thenComparingLong(found -> found.copy.data().lastIndex())
                    .thenComparingLong(found -> found.copy.data().commit())
                    .thenComparingLong(found -> found.copy.revision())
                    .reversed()
                    .thenComparing(found -> found.in.resource())
                    .thenComparing(found -> found.copy.folder());

    /**
     * All copies. Those of one cluster stand together, the newest in front; before them stands the
     * cluster that was written to last.
     */
    public static List<FoundCopy> of(List<Inspected> inspected) {
        Map<String, String> clusters = new HashMap<>();
        Map<String, String> etcds = new HashMap<>();
        for (Inspected in : inspected) {
            for (Copy copy : in.copies()) {
                String cluster = copy.data().cluster();
                if (!cluster.isEmpty()) {
                    clusters.put(place(in, copy), cluster);
                    etcdOf(in.as(copy)).ifPresent(etcd -> etcds.put(cluster, etcd));
                }
            }
        }
        List<FoundCopy> all = new ArrayList<>();
        for (Inspected in : inspected) {
            for (Copy copy : in.copies()) {
                String own = copy.data().cluster();
                String known = clusters.getOrDefault(place(in, copy), copy.token());
                String cluster = own.isEmpty() ? known : own;
                String other = etcds.getOrDefault(cluster, "unknown");
                all.add(
                        new FoundCopy(
                                in.as(copy), copy, etcdOf(in.as(copy)).orElse(other), cluster));
            }
        }
        return newestFirst(all);
    }

    /** Not a sort, because the copies of one cluster are ordered only in part. */
    private static List<FoundCopy> newestFirst(List<FoundCopy> all) {
        List<FoundCopy> left = new ArrayList<>(all);
        left.sort(
                Comparator.comparing((FoundCopy found) -> found.newestWrite(all), BY_TIME)
                        .thenComparing(FoundCopy::cluster)
                        .reversed()
                        .thenComparing(MOST_USEFUL_FIRST));
        List<FoundCopy> ordered = new ArrayList<>();
        while (!left.isEmpty()) {
            FoundCopy newest =
                    newestOf(left.stream().filter(left.get(0)::isOfSameCluster).toList());
            left.remove(newest);
            ordered.add(newest);
        }
        return ordered;
    }

    /** A copy can win by its time over another history, and yet lag behind in its own. */
    private static FoundCopy newestOf(List<FoundCopy> ofOneCluster) {
        FoundCopy latest = ofOneCluster.stream().reduce(FoundCopy::preferred).orElseThrow();
        return ofOneCluster.stream().filter(latest::isBehind).reduce(latest, FoundCopy::preferred);
    }

    private static FoundCopy preferred(FoundCopy one, FoundCopy other) {
        return other.isPreferredTo(one) ? other : one;
    }

    private boolean isBehind(FoundCopy other) {
        return CopyOrder.of(position(), other.position()) == CopyOrder.IS_INCLUDED;
    }

    /** The name comes from a tag, and becomes the folder of an export, locally or in S3. */
    private static Optional<String> etcdOf(Inspected in) {
        return in.etcd().filter(FileName::isPlain);
    }

    Position position() {
        String name = in.resource().replace("/" + BackupFiles.DATA, "");
        boolean isExport = isBackup() && BackupStore.isExport(name);
        return isExport ? copy.position().asExport() : copy.position();
    }

    private boolean isPreferredTo(FoundCopy other) {
        return supersedes(other)
                || !other.supersedes(this) && CopyOrder.isPreferred(position(), other.position());
    }

    /**
     * After a restore of older data, only the time shows which history was discarded. A restart
     * changes that time too, so it does not count for a stale member, or one that has never served.
     */
    boolean supersedes(FoundCopy other) {
        Position own = position();
        Position its = other.position();
        boolean hasGoneBack =
                CopyOrder.hasServedSinceRestore(own, its)
                        || CopyOrder.hasServedSinceGoBack(own, its);
        boolean hasGoneFurther = hasOtherHistoryThan(other) && own.hasHigherRevisionThan(its);
        return (hasGoneBack || hasGoneFurther) && writtenAt().isAfter(other.writtenAt());
    }

    /** For a copy of the same cluster. */
    boolean hasOtherHistoryThan(FoundCopy other) {
        return CopyOrder.historiesDiffer(position(), other.position());
    }

    private static String place(Inspected in, Copy copy) {
        return copy.token().isEmpty() ? in.as(copy).etcd().orElse("") : copy.token();
    }

    private FoundCopy newestWrite(List<FoundCopy> all) {
        return all.stream().filter(this::isOfSameCluster).max(BY_TIME).orElseThrow();
    }

    /** Whether it is a backup in S3 or in a file, and not on a volume. */
    boolean isBackup() {
        return copy.database().equals(BackupFiles.DATA);
    }

    boolean isInS3() {
        return in.resource().startsWith("s3://");
    }

    public boolean isOfSameCluster(FoundCopy other) {
        return etcd.equals(other.etcd) && cluster.equals(other.cluster);
    }

    /** Whether the cluster had one of these members, which are named by their ids. */
    boolean hasAnyOf(List<String> members) {
        return copy.data().peers().stream().anyMatch(peer -> members.contains(peer.id()));
    }

    /** A backup does not record the id of its cluster. */
    boolean sharesMemberWith(FoundCopy other) {
        return (isBackup() || other.isBackup())
                && hasAnyOf(other.copy.data().peers().stream().map(Member.Peer::id).toList());
    }

    /** How many voters the cluster had. */
    int members() {
        long voters = copy.data().peers().stream().filter(peer -> !peer.isLearner()).count();
        return (int) Math.max(1, voters);
    }

    /** The snapshot, the image, or the backup as etcd-manager-ctl names it. */
    String name() {
        return isInS3() ? "backup " + in.resource().replaceFirst(".*/", "") : in.resource();
    }

    /** The folder that etcd-manager gave to the member. */
    String folder() {
        return copy.folder().replaceFirst("/member$", "");
    }

    /** When the member last wrote. */
    Instant writtenAt() {
        return copy.writtenAt().orElse(Instant.EPOCH);
    }

    /** Whether it lies where etcd-manager looks for it. */
    boolean isLive() {
        return isBackup() || copy.movedAt().isEmpty();
    }

    /** Where it lies, in words. */
    public String place() {
        return isBackup() ? "backup " + in.resource() : in.resource() + " " + folder();
    }
}
