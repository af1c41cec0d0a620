package scripts.export;

import data.FileName;

import history.CopyOrder;

import image.Copy;
import image.Inspected;

import report.Report;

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

    private static List<FoundCopy> newestFirst(List<FoundCopy> all) {
        List<FoundCopy> sorted = new ArrayList<>(all);
        sorted.sort(
                Comparator.comparing((FoundCopy found) -> found.newestWrite(all), BY_TIME)
                        .thenComparing(FoundCopy::cluster)
                        .reversed()
                        .thenComparing(MOST_USEFUL_FIRST));
        return CopyOrder.bestFirst(sorted, FoundCopy::isPreferredTo);
    }

    /** The name comes from a tag, and becomes the folder of an export, locally or in S3. */
    private static Optional<String> etcdOf(Inspected in) {
        return in.etcd().filter(FileName::isPlain);
    }

    private boolean isExport() {
        return isBackup()
                && BackupStore.isExport(in.resource().replace("/" + BackupFiles.DATA, ""));
    }

    boolean isPreferredTo(FoundCopy other) {
        return isOfSameCluster(other)
                && CopyOrder.isPreferred(copy.position(), other.copy.position());
    }

    /** For a copy of the same cluster, like the next. */
    boolean includes(FoundCopy other) {
        return equals(other) || CopyOrder.includes(copy.position(), other.copy.position());
    }

    /** Whether each is known to have writes that the other lacks. */
    boolean hasOtherHistoryThan(FoundCopy other) {
        return CopyOrder.of(copy.position(), other.copy.position()) == CopyOrder.LACKS
                && CopyOrder.of(other.copy.position(), copy.position()) == CopyOrder.LACKS;
    }

    /** For a copy that includes it. The etcd of an export adds entries of its own. */
    long entriesBehind(FoundCopy other) {
        if (includes(other)) {
            return 0;
        }
        long entries = other.copy.position().index() - copy.position().index();
        long writes = other.copy.revision() - copy.revision();
        return Math.max(1, other.isExport() ? writes : entries);
    }

    /** Its revision, and the time that its data shows. */
    String standing() {
        String time =
                copy.position()
                        .lastWriteAt()
                        .map(at -> "last written " + Report.second(at))
                        .orElse("time of the last write unknown");
        return "revision " + copy.revision() + ", " + time;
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
