package sets;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import cluster.Deleted;
import cluster.Snapshot;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.SnapshotRecord;
import cluster.Membership;

/**
 * What lies in the Recycle Bin and is missing to a cluster. The bin shows no tags. Snapshots recorded which volume was which
 * member's; without a record, a volume of the member's zone may be the one.
 *
 * @param isRecorded whether a snapshot recorded the volume, or our own words describe the snapshot
 */
public record DeletedData(Deleted deleted, String etcd, String member, boolean isRecorded) {

    /** @param recorded the snapshots of the cluster */
    public static List<DeletedData> of(String cluster, List<EtcdCluster> judged, List<Snapshot> recorded, List<Deleted> bin) {
        Map<String, SnapshotRecord> records = new TreeMap<>();
        recorded.forEach(s -> records.putIfAbsent(SnapshotRecord.sourceVolume(s), SnapshotRecord.of(s)));
        List<DeletedData> found = new ArrayList<>();
        for (EtcdCluster etcd : judged) {
            for (Member member : etcd.members()) {
                Membership of = new Membership(etcd.etcd(), member.name());
                for (Deleted deleted : member.claims().isEmpty() ? bin : List.<Deleted>of()) {
                    Optional<SnapshotRecord> record = Optional.ofNullable(records.get(deleted.id()));
                    boolean isInZone = record.isEmpty() && deleted.zone().equals(member.zone());
                    boolean isRecorded = record.flatMap(SnapshotRecord::membership).filter(of::equals).isPresent();
                    if (deleted.isVolume() && (isInZone || isRecorded)) {
                        found.add(new DeletedData(deleted, etcd.etcd(), member.name(), isRecorded));
                    }
                }
            }
        }
        for (Deleted deleted : bin) {
            Optional<Membership> of = Optional.ofNullable(records.get(deleted.id())).flatMap(SnapshotRecord::membership);
            if (of.isPresent() && hasNoMembers(of.get().etcd(), judged)) {
                found.add(new DeletedData(deleted, of.get().etcd(), of.get().member(), true));
            }
            if (deleted.description().startsWith(SnapshotTags.description(cluster, ""))) {
                found.add(new DeletedData(deleted, "", "", true));
            }
        }
        return found;
    }

    /** Once all volumes are deleted, only the snapshots name the members. */
    private static boolean hasNoMembers(String etcd, List<EtcdCluster> judged) {
        return judged.stream().anyMatch(each -> each.etcd().equals(etcd) && each.members().isEmpty());
    }

    public String id() {
        return deleted.id();
    }

    public boolean isVolume() {
        return deleted.isVolume();
    }

    public Instant until() {
        return deleted.until();
    }
}
