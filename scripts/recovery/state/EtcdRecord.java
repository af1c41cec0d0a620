package scripts.recovery.state;

import account.Snapshot;

import cluster.Facts;

import history.RaftPosition;

import sets.RecoveryPoint.DataLoss;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The part of a {@link RecoveryRecord} for one etcd cluster. Its fields are stored. */
public final class EtcdRecord {
    /** Whether the revision was raised above those that clients have seen. */
    public enum Bump {
        NOT_DONE,
        /** The revision has gone back, although no recovery point is recorded. */
        OWED,
        DONE,
        /** It failed, and is not tried again. */
        SKIPPED
    }

    /** How the newest S3 backup compares with the survivors. */
    public enum BackupLead {
        NOT_COMPARED,
        /** The comparison failed. */
        UNKNOWN,
        AHEAD,
        NOT_AHEAD
    }

    /** Whether the data of the latest rebuild has every committed write. */
    public enum Currency {
        /** Releases up to 0.7.1 did not check, and started the API servers without a bump. */
        NOT_CHECKED,
        UNKNOWN,
        CURRENT
    }

    // Null stands for "none" in the stored record.
    private Long revisionBefore;
    private Long backupBefore;
    private RestorePoint restored;
    private Rebuild begun;
    private StagedData staged;
    private Rebuild rebuilt;
    private FailedRejoin failedRejoin;
    private List<Map<String, Long>> floor = List.of();
    private String savedSet;
    private String returnSet;

    private final List<Rebuild> repairs = new ArrayList<>();
    private final Map<String, VolumeRepair> volumeRepairs = new TreeMap<>();
    private final Map<String, String> rejected = new TreeMap<>();
    private final Set<String> givenUp = new TreeSet<>();
    private Map<String, RaftPosition> walEnds = Map.of();
    private Bump bump = Bump.NOT_DONE;
    private BackupLead backupLead = BackupLead.NOT_COMPARED;
    private Currency currency = Currency.NOT_CHECKED;
    private boolean isReplacedDataSaved;
    private boolean isStopped;

    EtcdRecord() {}

    /** The revision when the recovery was first confirmed. */
    public Optional<Long> revisionBefore() {
        return Optional.ofNullable(revisionBefore);
    }

    public void sawRevision(long revision) {
        revisionBefore = revisionBefore().orElse(revision);
    }

    /** The newest S3 backup from before the restore. Later ones contain the restored data. */
    public Optional<Instant> backupBefore() {
        return Optional.ofNullable(backupBefore).map(Instant::ofEpochMilli);
    }

    public void sawBackup(Instant time) {
        if (!hasNewData()) {
            backupBefore = time.toEpochMilli();
        }
    }

    public boolean hasNewData() {
        return restored != null || rebuilt != null;
    }

    public boolean hasChanged() {
        return hasNewData() || !repairs.isEmpty();
    }

    /** The snapshots from which volumes were restored. */
    public Optional<RestorePoint> restored() {
        return Optional.ofNullable(restored);
    }

    /** Volumes that only catch up from a restored quorum do not change the recovery point. */
    public void restoring(RestorePoint point) {
        if (point.loss() != DataLoss.NONE || restored == null) {
            restored = point;
            currency = Currency.UNKNOWN;
            rebuilt = null;
            returnSet = null;
            bump = bump == Bump.DONE ? Bump.NOT_DONE : bump;
        }
    }

    /** Once its volume exists, a lone snapshot is the recovery point of whatever follows. */
    public void noteLoneSnapshot(Observation now) {
        begun().filter(lone -> lone.origin() == Rebuild.Origin.LONE_SNAPSHOT)
                .filter(lone ->
                        now.disks(lone.etcd()).stream()
                                .flatMap(disk -> disk.volume().stream())
                                .anyMatch(
                                        volume -> volume.snapshot().equals(lone.data().location())))
                .flatMap(lone -> lone.point(now.cluster()))
                .ifPresent(point -> restoring(RestorePoint.of(point)));
    }

    public Optional<Rebuild> begun() {
        return Optional.ofNullable(begun);
    }

    public void begin(Rebuild rebuild) {
        if (begun == null || !begun.key().equals(rebuild.key())) {
            forgetRebuild();
            if (!rebuild.keepsData() && bump == Bump.DONE) {
                bump = Bump.NOT_DONE;
            }
            currency = rebuild.keepsData() ? currency : Currency.UNKNOWN;
            if (rebuild.isGoBack() && rebuilt != null && rebuilt.replacesDatabase()) {
                // The earlier restore must not count as the commit of this one.
                rebuilt = null;
            }
        }
        begun = rebuild;
    }

    /** By member, where its WAL ended when the begun rebuild was chosen. */
    public Map<String, RaftPosition> walEnds() {
        return walEnds;
    }

    public void sawWalEnds(Map<String, RaftPosition> ends) {
        walEnds = ends;
    }

    void finish(Rebuild rebuild) {
        if (staged != null && staged.bumps()) {
            bump = Bump.DONE;
        }
        if (rebuild.keepsData()) {
            repairs.add(rebuild);
        } else {
            rebuilt = rebuild;
            returnSet = savedSet;
            rejected.clear();
            floor = List.of();
            failedRejoin = null;
        }
        isStopped = false;
    }

    void forgetRebuild() {
        begun = null;
        staged = null;
        walEnds = Map.of();
        outdateReplacedData();
    }

    /** The latest finished rebuild that could lose data. */
    public Optional<Rebuild> rebuilt() {
        return Optional.ofNullable(rebuilt);
    }

    List<Rebuild> repairs() {
        return repairs;
    }

    public Optional<StagedData> staged() {
        return Optional.ofNullable(staged);
    }

    public void staged(StagedData data) {
        staged = data;
    }

    public void forgetStaged() {
        staged = null;
    }

    /** Whether the data that the rebuild replaces was snapshotted since it last ran. */
    public boolean isReplacedDataSaved() {
        return isReplacedDataSaved;
    }

    /** The snapshot set with the data that the begun rebuild replaces. */
    public Optional<String> savedSet() {
        return Optional.ofNullable(savedSet);
    }

    /** The snapshot set with the data that the finished rebuild has replaced. */
    public Optional<String> returnSet() {
        return Optional.ofNullable(returnSet);
    }

    /**
     * @param set empty if the snapshots cannot lead back
     */
    public void savedReplacedData(Optional<String> set) {
        isReplacedDataSaved = true;
        savedSet = set.orElse(null);
    }

    /** The old data runs, so that it can gain writes which its snapshots lack. */
    public void outdateReplacedData() {
        isReplacedDataSaved = false;
        savedSet = null;
    }

    /** Whether the recovery has stopped members, and has not started them again. */
    public boolean isStopped() {
        return isStopped;
    }

    public void stopped(boolean areStopped) {
        isStopped = areStopped;
    }

    public Bump bump() {
        return bump;
    }

    public void bump(Bump state) {
        bump = state;
    }

    public Currency currency() {
        return currency;
    }

    /** After the switch, the WALs that have shown it are no longer read. */
    public void sawCurrentData() {
        currency = Currency.CURRENT;
    }

    public BackupLead backupLead() {
        return backupLead;
    }

    public void backupLead(BackupLead lead) {
        backupLead = lead;
    }

    /** Why etcd could not replay or restore this copy in an earlier attempt. */
    public Optional<String> rejection(Rebuild.Data copy) {
        return Optional.ofNullable(rejected.get(copy.location()));
    }

    public void reject(Rebuild.Data copy, String why) {
        rejected.put(copy.location(), why);
    }

    /** The names of the copies without whose writes this recovery has gone on. */
    public Set<String> givenUp() {
        return Set.copyOf(givenUp);
    }

    public void giveUp(String copy) {
        givenUp.add(copy);
    }

    public List<VolumeRepair> volumeRepairs() {
        return List.copyOf(volumeRepairs.values());
    }

    public Optional<VolumeRepair> volumeRepair(String volume) {
        return Optional.ofNullable(volumeRepairs.get(volume));
    }

    public void repairing(VolumeRepair repair) {
        volumeRepairs.put(repair.volume(), repair);
    }

    public boolean hasFailedVolume() {
        return !volumeRepairs.isEmpty();
    }

    /** If so, another volume from this snapshot would fail too. */
    public boolean hasFailedVolumeFrom(String snapshot, Facts facts) {
        return volumeRepairs.keySet().stream()
                .flatMap(id -> facts.volume(id).stream())
                .anyMatch(volume -> volume.snapshot().equals(snapshot));
    }

    /** Whether this recovery has taken the snapshot of a volume that had failed. */
    public boolean isOfFailedVolume(Snapshot snapshot) {
        String set = snapshot.record().set().orElse("");
        return volumeRepair(snapshot.volume())
                .filter(each -> each.sets().contains(set))
                .isPresent();
    }

    /**
     * The copies of which the operator expects one of each group to be kept, with their Raft
     * indexes.
     */
    public List<Map<String, Long>> floor() {
        return floor;
    }

    /** Empty once the data has served, because that adds writes which no confirmed copy has. */
    public void floor(List<Map<String, Long>> groups) {
        floor = groups;
    }

    public Optional<FailedRejoin> failedRejoin() {
        return Optional.ofNullable(failedRejoin);
    }

    /** Whether this recovery has formed its quorum on the nodes, which EC2 does not show. */
    public boolean hasNewQuorum() {
        return rebuilt != null || repairs.stream().anyMatch(Rebuild::isBump);
    }

    /** Whether the members were restored under a new token, and so have new ids. */
    public boolean hasNewIds() {
        return rebuilt != null && !rebuilt.rejoins() || repairs.stream().anyMatch(Rebuild::isBump);
    }
}
