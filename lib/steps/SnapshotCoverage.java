package steps;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.OwnTags;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Verdict;
import cluster.Volume;

import sets.SnapshotPlan;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Whether snapshots hold what the volumes do. */
record SnapshotCoverage(PlanningState account, List<EtcdCluster> judged) {
    /**
     * What stands on a volume that nobody writes to stays as it is, and a new set would be the
     * same.
     */
    private static final Duration RECENT = Duration.ofHours(6);

    /**
     * Whether a recent snapshot holds each volume that may have data of a member. What its node has
     * left behind in another zone goes on from the snapshot, which must hold all of it.
     */
    boolean isAll() {
        Set<Volume> leftBehind = new HashSet<>();
        for (EtcdCluster etcd : judged) {
            for (EtcdCluster.Claim claim : etcd.claims()) {
                Volume volume = claim.volume();
                boolean isStranded = volume.isFree() && claim.has(Reason.Code.WRONG_ZONE);
                if (isStranded && !account.facts().hasNodeIn(etcd.cluster(), volume.zone())) {
                    leftBehind.add(volume);
                }
            }
        }
        List<SnapshotPlan.Source> sources = sources();
        for (SnapshotPlan.Source source : sources) {
            if (source.member().isEmpty()) {
                leftBehind.remove(source.volume()); // a further set would record no member either
            }
        }
        Set<String> saved = new HashSet<>();
        for (Snapshot snapshot : account.snapshots()) {
            boolean isRecent = snapshot.startAt().isAfter(account.now().minus(RECENT));
            boolean isPart = false;
            for (Volume volume : leftBehind) {
                boolean isOf = volume.id().equals(snapshot.volume());
                // It is in no set if it was taken while the volume had no tags.
                boolean isWhole =
                        SnapshotRecord.of(snapshot).member().isPresent()
                                && Clusters.holdsAll(
                                        account.facts(), account.cluster(), snapshot, volume);
                isPart |= isOf && !isWhole;
            }
            boolean isUpToDate = isRecent && !isBeforeLoss(snapshot);
            if (isUpToDate && !isPart && !snapshot.isFailed()) {
                saved.add(snapshot.volume());
            }
        }
        for (SnapshotPlan.Source source : sources) {
            Volume volume = source.volume();
            boolean isNeeded = leftBehind.contains(volume) || !isNew(volume);
            if (volume.isReadable() && isNeeded && !saved.contains(volume.id())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether it was taken together with a volume whose loss has ended the quorum. Members may have
     * changed since, which only the data of a survivor tells.
     */
    private boolean isBeforeLoss(Snapshot snapshot) {
        SnapshotRecord record = SnapshotRecord.of(snapshot);
        boolean isLost = false;
        for (EtcdCluster etcd : judged) {
            // Nothing is recorded of a volume that had no tags then.
            boolean mayBeOf = record.etcd().orElse(etcd.etcd()).equals(etcd.etcd());
            isLost |= etcd.verdict() == Verdict.LOST && mayBeOf;
        }
        if (!isLost || record.set().isEmpty()) {
            return false;
        }
        for (Snapshot other : account.snapshots()) {
            SnapshotRecord its = SnapshotRecord.of(other);
            boolean isBeside = its.set().equals(record.set()) && its.etcd().equals(record.etcd());
            if (isBeside && account.facts().isGone(other.volume())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a restore made it from a snapshot, and little or nothing was written since. */
    private boolean isNew(Volume volume) {
        Optional<String> set = account.facts().recordOf(volume).flatMap(SnapshotRecord::set);
        boolean isMade = set.isPresent() || volume.hasTag(OwnTags.STATE, OwnTags.LIVE);
        return isMade && volume.createdAt().isAfter(account.now().minus(RECENT));
    }

    /**
     * Whether snapshot-all has to come before these volumes can be read. They are read in their
     * snapshots. Once these are old, nodes may have filled the volumes.
     */
    boolean isOutdated(Set<String> volumes) {
        if (volumes.isEmpty()) {
            return false;
        }
        for (SnapshotPlan.Source source : sources()) {
            Volume volume = source.volume();
            boolean isMeant = volumes.contains(volume.id()) && volume.isReadable();
            if (isMeant && account.snapshots().stream().noneMatch(s -> isCurrent(s, volume))) {
                return true;
            }
        }
        return false;
    }

    /** When a new snapshot of these volumes would be conclusive. */
    Instant conclusiveAt(List<Volume> tooEarly) {
        return tooEarly.stream()
                .flatMap(volume -> account.facts().joiningSince(volume).stream())
                .max(Comparator.naturalOrder())
                .orElse(account.now())
                .plus(Content.JOINING);
    }

    /** Whether its reading was inconclusive, because a node had only just attached it. */
    boolean isTooEarly(Volume volume) {
        Facts facts = account.facts();
        List<Snapshot> own = new ArrayList<>(account.snapshots());
        own.removeIf(snapshot -> !snapshot.volume().equals(volume.id()));
        return !facts.contents().containsKey(volume.id())
                && !own.isEmpty()
                && own.stream().allMatch(snapshot -> Content.isTooEarly(snapshot, volume, facts));
    }

    boolean covers(Volume volume) {
        return sources().stream().anyMatch(source -> source.volume().id().equals(volume.id()));
    }

    /**
     * Whether the snapshot is recent, and no node has taken the volume or let it go since. {@code
     * --inspect} skips snapshots that are not completed.
     */
    private boolean isCurrent(Snapshot snapshot, Volume volume) {
        boolean isRecent = snapshot.startAt().plus(Content.HOLDS).isAfter(account.now());
        boolean wasSkipped = account.isRead() && !snapshot.isCompleted();
        if (!isRecent || wasSkipped || !snapshot.volume().equals(volume.id())) {
            return false;
        }
        if (volume.state().equals("available")) {
            return SnapshotRecord.isOfVolumeAtRest(snapshot, volume);
        }
        return account.facts()
                .joiningSince(volume)
                .filter(at -> at.isAfter(snapshot.startAt()))
                .isEmpty();
    }

    /**
     * What snapshot-all takes snapshots of. It reads no data, and may see fewer volumes for that.
     */
    private List<SnapshotPlan.Source> sources() {
        QuorumJudgement unread = account.with(account.facts().withContents(Map.of())).judgement();
        boolean isRead = !account.facts().contents().isEmpty();
        return SnapshotPlan.sources(
                unread.clusters(), isRead ? unread.judge(account.etcds()) : judged);
    }
}
