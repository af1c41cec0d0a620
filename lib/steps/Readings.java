package steps;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.Unread;

import sets.SnapshotPlan;

import tags.LiveTags;
import tags.Reason;
import tags.Reason.Code;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Asks for the data on the volumes to be read, unless that has just been done.
 *
 * @param isInspected whether this run has read their latest snapshots
 */
record Readings(QuorumJudgement judgement, boolean isInspected) {
    private static final Set<Code> TAG_FAULTS = Set.of(Code.UNTAGGED, Code.TAG_MISSING);

    /** Empty if there is a current reading of each volume that can have one. */
    Optional<Step> stepFor(EtcdCluster etcd) {
        List<Volume> volumes = readable(etcd);
        Map<String, Unread> failed = new TreeMap<>(facts().unread());
        failed.keySet().retainAll(volumes.stream().map(Volume::id).toList());
        // A new snapshot may be readable, but it does not help if access is denied.
        boolean areCurrent = isInspected && volumes.stream().allMatch(this::hasCurrentSnapshot);
        if (!volumes.isEmpty() && !areCurrent && !failed.containsValue(Unread.DENIED)) {
            String does = "the next step depends on the data of " + etcd.etcd();
            return Optional.of(Section.READ_VOLUMES.read(does));
        }
        if (!failed.isEmpty()) {
            return Optional.of(Decisions.unknownData(failed));
        }
        return new SuspectVolumes(facts(), etcd)
                .claims().stream()
                        .map(Claim::volume)
                        .filter(this::wasReadTooEarly)
                        .findFirst()
                        .map(volume -> etcd.etcd() + " may still be filling " + volume.id())
                        .map(Section.READ_AGAIN::read);
    }

    /** Whether kops has created it, and it has lost some of its tags but not all. */
    static boolean onlyLacksTags(Claim claim) {
        Volume volume = claim.volume();
        boolean isFromKops = volume.snapshot().isEmpty() && volume.tag(LiveTags.NAME).isPresent();
        List<Code> faults = claim.reasons().stream().map(Reason::code).toList();
        return isFromKops && !faults.isEmpty() && TAG_FAULTS.containsAll(faults);
    }

    /**
     * The volumes that snapshot-all is sure to take. It reads no data, and not always the cluster
     * spec, so it may know fewer than we do.
     */
    private List<Volume> readable(EtcdCluster etcd) {
        Facts unread = facts().withContents(Map.of());
        List<String> taken = new ArrayList<>(snapshotSources(unread));
        taken.retainAll(snapshotSources(unread.withSpecified(Map.of())));
        return etcd.claimsNotRetired().stream()
                .map(Claim::volume)
                .filter(volume -> volume.isReadable() && taken.contains(volume.id()))
                .filter(volume -> !facts().health(volume).isLost())
                .toList();
    }

    private List<String> snapshotSources(Facts known) {
        QuorumJudgement judged = judgement.at(known);
        return SnapshotPlan.sources(judged.clusters(), judged.judge(Set.of())).stream()
                .map(source -> source.volume().id())
                .toList();
    }

    private boolean hasCurrentSnapshot(Volume volume) {
        return facts().snapshotsOf(volume.id()).stream().anyMatch(each -> isCurrent(each, volume));
    }

    /** Whether it is recent, and the volume has not been attached or detached since. */
    private boolean isCurrent(Snapshot snapshot, Volume volume) {
        boolean isRecent = snapshot.startAt().plus(Content.HOLDS).isAfter(facts().readAt());
        if (!isRecent || !snapshot.isCompleted() || !snapshot.volume().equals(volume.id())) {
            return false;
        }
        return volume.isFree()
                ? SnapshotRecord.isOfVolumeAtRest(snapshot, volume)
                : facts().joiningSince(volume).filter(snapshot.startAt()::isBefore).isEmpty();
    }

    private boolean wasReadTooEarly(Volume volume) {
        List<Snapshot> own = facts().snapshotsOf(volume.id());
        return !facts().contents().containsKey(volume.id())
                && !own.isEmpty()
                && own.stream().allMatch(each -> Content.isTooEarly(each, volume, facts()));
    }

    private Facts facts() {
        return judgement.ledger().facts();
    }
}
