package restore;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.EtcdCluster;
import cluster.Times;

import restore.RestorePlan.OldVolume;
import restore.RestoreRequest.MemberSource;
import restore.RestoreRequest.Stage;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.RecoveryPoint.Source;

import tags.OwnTags;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Computes the recovery point and the data loss of a proposed restore. */
public final class RecoveryPoints {
    private final RestorePlan plan;
    private final RestoreRequest request;

    private RecoveryPoints(RestorePlan plan) {
        this.plan = plan;
        this.request = plan.request();
    }

    /**
     * One for each etcd cluster that is restored. Empty if the proposal is not a restore, or is
     * refused: the result holds only if the safety checks pass.
     */
    public static List<RecoveryPoint> of(Proposal proposal) {
        if (proposal.restore().isEmpty() || !proposal.refusals().isEmpty()) {
            return List.of();
        }
        return proposal.restore().get().plans().stream()
                .map(plan -> new RecoveryPoints(plan).point())
                .toList();
    }

    /**
     * Whether a completed restore may have set the revision back, because too few volumes survived.
     *
     * @param isRecent whether a volume was created during this incident
     */
    public static boolean revisionMayHaveGoneBack(EtcdCluster etcd, Predicate<Volume> isRecent) {
        List<Volume> volumes = etcd.volumes();
        List<Volume> restored =
                volumes.stream().filter(v -> isRecent.test(v) && !v.snapshot().isEmpty()).toList();
        Optional<Instant> begun = Times.earliest(restored, Volume::createdAt);
        return begun.map(time -> volumes.stream().filter(v -> survived(v, time)).count())
                .filter(survivors -> !RecoveryPoint.haveAllWrites(survivors, etcd.members().size()))
                .isPresent();
    }

    /** A volume that was created after the restore began got its data from the restored quorum. */
    private static boolean survived(Volume volume, Instant begun) {
        return volume.createdAt().isBefore(begun);
    }

    private RecoveryPoint point() {
        Optional<Source> source = source();
        List<String> survivors = survivors();
        DataLoss loss = source.isEmpty() ? DataLoss.NONE : loss(survivors);
        boolean isCurrent = RecoveryPoint.haveAllWrites(survivors.size(), request.members().size());
        boolean goesBack = source.isPresent() && (!isCurrent || loss == DataLoss.POSSIBLE);
        return new RecoveryPoint(
                request.cluster(),
                request.etcd(),
                source,
                survivors,
                discarded(),
                loss,
                goesBack,
                false,
                Optional.empty());
    }

    private DataLoss loss(List<String> survivors) {
        if (request.stage() == Stage.REST) {
            return DataLoss.NONE;
        }
        if (!survivors.isEmpty()) {
            return canOutvoteNewest() ? DataLoss.POSSIBLE : DataLoss.NONE_IF_SURVIVOR_CURRENT;
        }
        boolean keepsOthers = !request.isFromSet() && request.members().size() > 1;
        return keepsOthers ? DataLoss.POSSIBLE : DataLoss.ALL_SINCE_SNAPSHOT;
    }

    /**
     * Exactly a quorum elects the member with the longest WAL. More members can elect a shorter
     * one.
     */
    private boolean canOutvoteNewest() {
        return request.startFirst().size() > request.quorum();
    }

    private Optional<Source> source() {
        List<Snapshot> snapshots = new ArrayList<>(request.snapshotsInStage());
        if (snapshots.isEmpty()) {
            return Optional.empty();
        }
        RolledBackData rolledBack = new RolledBackData(plan.ledger().facts());
        snapshots.replaceAll(rolledBack::original);
        snapshots.sort(Comparator.comparing(Snapshot::startAt));
        Snapshot elected = snapshots.get(canOutvoteNewest() ? 0 : snapshots.size() - 1);
        boolean mayBeOlder =
                SnapshotRecord.hidesItsAge(elected)
                        || elected.tags().containsKey(OwnTags.AT_REST)
                        || rolledBack.isIn(elected);
        String name = OwnTags.sourceOf(request.restore());
        return Optional.of(new Source(name, request.isFromSet(), elected.startAt(), mayBeOlder));
    }

    private List<String> survivors() {
        Instant begun = plan.startedAt().orElse(Instant.MAX);
        Map<String, Volume> kept = request.survivors().kept();
        Set<String> members = new TreeSet<>(kept.keySet());
        members.removeIf(member -> !survived(kept.get(member), begun));
        request.inStage().stream()
                .filter(this::movesSurvivor)
                .forEach(p -> members.add(p.member()));
        return List.copyOf(members);
    }

    /** Whether the snapshot has all data of a surviving volume that is in the wrong zone. */
    private boolean movesSurvivor(MemberSource source) {
        List<Snapshot> complete =
                plan.status().wholeOfStranded(source.member(), plan.ledger().facts());
        return source.snapshot().filter(complete::contains).isPresent();
    }

    private List<String> discarded() {
        if (!request.discardsSurvivors()) {
            return List.of();
        }
        Set<String> withWrites = request.survivors().withWrites();
        return plan.oldVolumes().stream()
                .filter(old -> withWrites.contains(old.volume().id()))
                .map(OldVolume::member)
                .distinct()
                .sorted()
                .toList();
    }
}
