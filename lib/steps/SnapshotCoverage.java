package steps;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.Verdict;

import sets.SnapshotPlan;

import tags.OwnTags;
import tags.Reason;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides whether the existing snapshots cover the volumes' current data. */
record SnapshotCoverage(PlanningState state, List<EtcdCluster> selected) {
    /** An idle volume does not change, so another snapshot within this time would add nothing. */
    private static final Duration RECENT = Duration.ofHours(6);

    /**
     * Whether every volume that may have a member's data has a recent snapshot. A volume whose node
     * moved to another zone is restored from its snapshot, which must therefore have all its data.
     */
    boolean isComplete() {
        Set<Volume> stranded = new HashSet<>();
        for (EtcdCluster etcd : selected) {
            for (EtcdCluster.Claim claim : etcd.claims()) {
                Volume volume = claim.volume();
                boolean isStranded = volume.isFree() && claim.has(Reason.Code.WRONG_ZONE);
                if (isStranded && !state.facts().hasNodeIn(etcd.cluster(), volume.zone())) {
                    stranded.add(volume);
                }
            }
        }
        List<SnapshotPlan.Source> sources = sources();
        for (SnapshotPlan.Source source : sources) {
            if (source.member().isEmpty()) {
                stranded.remove(source.volume()); // Another set would not name a member either.
            }
        }
        Set<List<Optional<String>>> withGoneVolume = new HashSet<>();
        for (Snapshot snapshot : state.snapshots()) {
            if (state.facts().isGone(snapshot.volume())) {
                withGoneVolume.add(setAndEtcd(snapshot));
            }
        }
        Set<String> saved = new HashSet<>();
        for (Snapshot snapshot : state.snapshots()) {
            boolean isRecent = snapshot.startAt().isAfter(state.now().minus(RECENT));
            boolean isPartial = false;
            for (Volume volume : stranded) {
                boolean isSource = volume.id().equals(snapshot.volume());
                // A snapshot of a volume that had no tags belongs to no set.
                boolean hasAllData =
                        snapshot.record().member().isPresent()
                                && Clusters.holdsAll(
                                        state.facts(), state.cluster(), snapshot, volume);
                isPartial |= isSource && !hasAllData;
            }
            boolean isUpToDate = isRecent && !isBeforeLoss(snapshot, withGoneVolume);
            if (isUpToDate && !isPartial && !snapshot.isFailed()) {
                saved.add(snapshot.volume());
            }
        }
        for (SnapshotPlan.Source source : sources) {
            Volume volume = source.volume();
            boolean isNeeded = stranded.contains(volume) || !isRecentlyRestored(volume);
            // EC2 may never complete a snapshot of a failed volume.
            boolean canBeSaved = volume.isReadable() && !state.facts().health(volume).isLost();
            if (canBeSaved && isNeeded && !saved.contains(volume.id())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether its set includes a volume whose loss ended the quorum. The membership may have
     * changed since then, which only a survivor's current data shows.
     */
    private boolean isBeforeLoss(Snapshot snapshot, Set<List<Optional<String>>> withGoneVolume) {
        SnapshotRecord record = snapshot.record();
        boolean isLost = false;
        for (EtcdCluster etcd : selected) {
            // The snapshot of an untagged volume does not name its etcd cluster.
            boolean mayBelong = record.etcd().orElse(etcd.etcd()).equals(etcd.etcd());
            isLost |= etcd.verdict() == Verdict.LOST && mayBelong;
        }
        return isLost && record.set().isPresent() && withGoneVolume.contains(setAndEtcd(snapshot));
    }

    private static List<Optional<String>> setAndEtcd(Snapshot snapshot) {
        return List.of(snapshot.record().set(), snapshot.record().etcd());
    }

    /** Little or nothing has been written to such a volume since its source snapshot. */
    private boolean isRecentlyRestored(Volume volume) {
        Optional<String> set = state.facts().recordOf(volume).flatMap(SnapshotRecord::set);
        boolean isRestored = set.isPresent() || volume.hasTag(OwnTags.STATE, OwnTags.LIVE);
        return isRestored && volume.createdAt().isAfter(state.now().minus(RECENT));
    }

    /**
     * Whether these volumes need new snapshots before they can be inspected. Nodes may have written
     * to them since the last ones.
     */
    boolean isOutdated(Set<String> volumes) {
        if (volumes.isEmpty()) {
            return false;
        }
        for (SnapshotPlan.Source source : sources()) {
            Volume volume = source.volume();
            boolean isRequested = volumes.contains(volume.id()) && volume.isReadable();
            if (isRequested && state.snapshots().stream().noneMatch(s -> isCurrent(s, volume))) {
                return true;
            }
        }
        return false;
    }

    /** When a new snapshot of these volumes would be conclusive. */
    Instant conclusiveAt(List<Volume> tooEarly) {
        return tooEarly.stream()
                .flatMap(volume -> state.facts().joiningSince(volume).stream())
                .max(Comparator.naturalOrder())
                .orElse(state.now())
                .plus(Content.JOINING);
    }

    /** Whether its inspection was inconclusive, because a node had only just attached it. */
    boolean isTooEarly(Volume volume) {
        Facts facts = state.facts();
        List<Snapshot> own = new ArrayList<>(state.snapshots());
        own.removeIf(snapshot -> !snapshot.volume().equals(volume.id()));
        return !facts.contents().containsKey(volume.id())
                && !own.isEmpty()
                && own.stream().allMatch(snapshot -> Content.isTooEarly(snapshot, volume, facts));
    }

    boolean covers(Volume volume) {
        return sources().stream().anyMatch(source -> source.volume().id().equals(volume.id()));
    }

    /**
     * Whether the snapshot is recent, and the volume has not been attached or detached since.
     * {@code --inspect} skips snapshots that are not completed.
     */
    private boolean isCurrent(Snapshot snapshot, Volume volume) {
        boolean isRecent = snapshot.startAt().plus(Content.HOLDS).isAfter(state.now());
        boolean wasSkipped = state.isInspected() && !snapshot.isCompleted();
        if (!isRecent || wasSkipped || !snapshot.volume().equals(volume.id())) {
            return false;
        }
        if (volume.state().equals("available")) {
            return SnapshotRecord.isOfVolumeAtRest(snapshot, volume);
        }
        return state.facts()
                .joiningSince(volume)
                .filter(at -> at.isAfter(snapshot.startAt()))
                .isEmpty();
    }

    /**
     * The volumes that snapshot-all would snapshot. It does not inspect data, so it may find fewer
     * volumes than the planner.
     */
    private List<SnapshotPlan.Source> sources() {
        QuorumJudgement uninspected = state.with(state.facts().withContents(Map.of())).judgement();
        boolean isInspected = !state.facts().contents().isEmpty();
        return SnapshotPlan.sources(
                uninspected.clusters(), isInspected ? uninspected.judge(state.etcds()) : selected);
    }
}
