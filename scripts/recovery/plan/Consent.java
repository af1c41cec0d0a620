package scripts.recovery.plan;

import cluster.EtcdCluster;

import report.Problem;

import scripts.recovery.audit.ListedCopy;
import scripts.recovery.state.Confirmation;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RestorePoint;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.Switchover;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import store.BackupStore;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The one rule for consent: the operator confirms which copies are given up. A later plan that
 * gives up no more proceeds, whatever its method.
 */
public record Consent(RecoveryPlan plan, KeptData kept) {
    public Consent(RecoveryPlan plan) {
        this(plan, KeptData.UNREVIEWED);
    }

    private Observation now() {
        return plan.now();
    }

    private Confirmation given() {
        return now().record().confirmation();
    }

    /** Whether the id names this plan, or an earlier one of the same recovery. */
    public boolean knows(String planId) {
        return planId.equals(plan.id()) || !plan.isAbort() && given().plans().contains(planId);
    }

    /**
     * Why a run may not begin unless its operator has seen this very plan. A plain --yes accepts
     * the data loss of a first plan, and a switch that gives up no copy. It accepts no sign of
     * newer data, and no repair on a node.
     *
     * @param target the recovery point after --to in this run
     */
    public Optional<Halt> objectionAtStart(Optional<String> target) {
        if (!given().isGiven()) {
            return question().filter(any -> needsReview()).or(this::lateBump).map(Consent::asking);
        }
        Optional<String> served =
                plan.rebuilds().stream()
                        .filter(each -> !each.isTo(target) && losesNewWrites(each))
                        .map(each -> each.etcd() + " has served since you confirmed the plan.")
                        .findFirst();
        return question().or(() -> served).map(Consent::asking);
    }

    private boolean needsReview() {
        boolean changesNodes =
                !plan.rebuilds().stream().allMatch(this::onlyRegainsQuorum)
                        || plan.failedVolumes().stream()
                                .anyMatch(failed -> failed.node().isPresent())
                        || !now().toStop().isEmpty();
        boolean givesUpKnownData =
                plan.copies().givenUp().stream()
                        .anyMatch(copy ->
                                !copy.is(ListedCopy.Standing.UNREAD)
                                        || copy.isWithinOperatorsReach()
                                        || isBesideUnprovedQuorum(copy)
                                        || isOfReplacedMember(copy));
        return changesNodes
                || givesUpKnownData
                || plan.strategy().selections().stream().anyMatch(this::skipsLaterCopy)
                || !plan.unknownRecords().isEmpty();
    }

    /**
     * Whether it is a switch without a quorum, to data that neither the operator nor a reset has
     * put in question.
     */
    private boolean onlyRegainsQuorum(Rebuild rebuild) {
        return rebuild.restoresBackup()
                && !rebuild.isGoBack()
                && !rebuild.isFromTrashcan()
                && rebuild.salvage().map(Salvage::isWhole).orElse(true)
                && !now().serves(rebuild.etcd())
                && plan.strategy().doubts().isEmpty();
    }

    /** A later copy is not passed over unseen, even if it was given up before. */
    private boolean skipsLaterCopy(Selection selection) {
        String etcd = selection.ranking().etcd();
        return plan.strategy().replacesData(etcd)
                && !Observation.isExpendable(etcd)
                && selection
                        .used()
                        .filter(used ->
                                selection.ranking().copies().stream()
                                        .anyMatch(copy ->
                                                copy.isRead()
                                                        && copy.seenAt().isAfter(used.seenAt())
                                                        && !used.includes(copy)))
                        .isPresent();
    }

    /** Next to a survivor, a volume that no node can mount counts as lost. */
    private boolean isOfReplacedMember(ListedCopy copy) {
        boolean hasSurvivor =
                plan.strategy().plans(copy.etcd(), each -> !each.survivors().isEmpty());
        return plan.strategy().replacesData(copy.etcd())
                && now().disks(copy.etcd()).stream()
                        .filter(disk ->
                                disk.volume().isPresent() && disk.volumeId().equals(copy.name()))
                        .anyMatch(disk -> disk.node().isPresent() || !hasSurvivor);
    }

    /** Nothing else says that such a quorum may lose data, because it needs no restore. */
    private boolean isBesideUnprovedQuorum(ListedCopy copy) {
        return now().serves(copy.etcd()) && plan.strategy().comparesCopies(copy.etcd());
    }

    /** Empty to proceed with the next step. LOSS_NOT_CONFIRMED asks, and PLAN_DIFFERS refuses. */
    public Optional<Halt> objection(RecoveryPlan previous) {
        // A volume that works again can make a rebuild needless.
        boolean hasChanged =
                previous.rebuilds().stream()
                        .filter(earlier ->
                                earlier.isGoBack()
                                        || previous.failedVolumes().isEmpty()
                                                && !kept.mayLose(earlier.etcd()))
                        .anyMatch(this::isDropped);
        // A plan that waits for a copy is provisional.
        boolean wasFinal =
                previous.copies().awaited().isEmpty()
                        || previous.rebuilds().stream().anyMatch(Rebuild::isGoBack);
        if (hasChanged && wasFinal || plan.isAbort() != previous.isAbort()) {
            String why = question().map(sentence -> sentence + " ").orElse("");
            String message = "The plan has changed. " + why + "Review it again.";
            return Optional.of(new Halt(ProblemCode.PLAN_DIFFERS, message));
        }
        boolean isHarmless =
                plan.steps().get(0).action().has(Action.Effect.ONLY_SAVES) || plan.onlyLacksApi();
        return isHarmless ? Optional.empty() : question().map(Consent::asking);
    }

    private static Halt asking(String why) {
        return new Halt(ProblemCode.LOSS_NOT_CONFIRMED, why + " Review the plan.");
    }

    /** Whether the plan no longer brings back the data of this rebuild. */
    private boolean isDropped(Rebuild earlier) {
        List<Rebuild> known = new ArrayList<>(plan.rebuilds());
        known.addAll(now().record().finishedRebuilds());
        boolean isReplaced =
                plan.strategy()
                        .plans(
                                earlier.etcd(),
                                other ->
                                        earlier.isGoBack() == other.isGoBack()
                                                && !other.keepsData()
                                                && kept.covers(other, plan));
        return !earlier.keepsData()
                && !earlier.awaitsMount()
                && !isReplaced
                && known.stream().noneMatch(other -> other.key().equals(earlier.key()));
    }

    private Optional<String> lateBump() {
        return plan.bumps().stream()
                .filter(etcd -> now().serves(etcd) && plan.strategy().volumeSteps().isEmpty())
                .findFirst()
                .map(etcd -> "Bumping the revision of " + etcd + " stops the API for a time.");
    }

    private boolean losesNewWrites(Rebuild rebuild) {
        String etcd = rebuild.etcd();
        return rebuild.replacesDatabase()
                && !rebuild.discarded().isEmpty()
                && Switchover.of(etcd, now()).filter(Switchover::isDecided).isEmpty()
                && (now().serves(etcd) || now().hasServedSinceConfirmation(etcd));
    }

    /** What the plan gives up or stops, and nobody has confirmed. */
    public Optional<String> question() {
        Optional<String> ofCopy =
                unconfirmedCopies()
                        .filter(copy -> !kept.mayLose(copy.etcd()))
                        .map(copy -> "Newer data may exist. " + copy.message().summary())
                        .findFirst();
        return ofCopy.or(this::unconfirmedChange)
                .or(() -> plan.unknownRecords().stream().map(Problem::summary).findFirst());
    }

    /** A copy that holds back the API servers, and the end of the recovery. */
    public Optional<ListedCopy> unconfirmedCopy() {
        return unconfirmedCopies()
                .filter(copy -> !Observation.isExpendable(copy.etcd()))
                .findFirst();
    }

    private Stream<ListedCopy> unconfirmedCopies() {
        return plan.copies().givenUp().stream().filter(copy -> !isConfirmed(copy));
    }

    static boolean isRecorded(ListedCopy copy, Observation now) {
        return !Collections.disjoint(copy.keys(), now.record().confirmation().risks());
    }

    private boolean isConfirmed(ListedCopy copy) {
        if (copy.message().is(ProblemCode.BACKUP_NEWER)
                && now().hasBackupSinceConfirmation(copy.etcd())) {
            return false;
        }
        // Earlier releases recorded an unread copy only if they were about to stop or retire it.
        boolean wasImplied =
                given().isGiven()
                        && !given().listsUnread()
                        && copy.is(ListedCopy.Standing.UNREAD)
                        && (plan.failedVolumes().isEmpty()
                                || copy.message().is(ProblemCode.SNAPSHOT_NOT_COMPARED));
        return wasImplied
                || isRecorded(copy, now())
                || given().risks().contains(ListedCopy.keyOf(copy.message()));
    }

    private Optional<String> unconfirmedChange() {
        Set<String> confirmed = carriedOver().rebuilds();
        for (Rebuild rebuild : plan.rebuilds()) {
            if (!completesRestore(rebuild) && !confirmed.contains(rebuild.key())) {
                String lost =
                        kept.lost(rebuild.etcd(), plan)
                                .map(copy -> " It may lack writes of " + copy.name() + ".")
                                .orElse("");
                return Optional.of(
                        "The plan for " + rebuild.etcd() + " needs your confirmation." + lost);
            }
        }
        for (FailedVolume failed : plan.failedVolumes()) {
            if (!confirmed.contains(failed.key())) {
                return Optional.of("The repair of " + failed.id() + " needs your confirmation.");
            }
        }
        if (!given().stops().containsAll(plan.stopKeys())) {
            return Optional.of("Stopping a node needs your confirmation.");
        }
        boolean mayLoseData = !plan.rebuilds().stream().allMatch(Rebuild::keepsData);
        for (RecoveryPoint point : plan.strategy().restorePoints()) {
            RestorePoint accepted = given().points().get(point.etcd());
            boolean losesMore = accepted == null || RestorePoint.of(point).losesMoreThan(accepted);
            if (point.loss() != DataLoss.NONE && losesMore && !kept.mayLose(point.etcd())) {
                String restore = "The restore of " + point.etcd();
                return Optional.of(restore + " has another data loss than you confirmed.");
            }
            mayLoseData |= point.loss() != DataLoss.NONE;
        }
        Optional<String> deleted =
                mayLoseData ? given().deletedVolume(now().facts()) : Optional.empty();
        return deleted.map(volume -> volume + " was deleted after you confirmed the plan.");
    }

    /**
     * The bump, the quota of restored data, and a member that returns late or cannot start that
     * data belong to the confirmed restore.
     */
    private boolean completesRestore(Rebuild rebuild) {
        EtcdRecord record = now().record().of(rebuild.etcd());
        List<String> covered = new ArrayList<>();
        record.rebuilt()
                .filter(Rebuild::replacesDatabase)
                .ifPresent(done -> covered.addAll(done.discarded()));
        String token = now().quorumToken(rebuild.etcd()).orElse("none");
        now().disks(rebuild.etcd()).stream()
                .filter(disk -> disk.starts(token))
                .forEach(disk -> covered.add(disk.member()));
        boolean isCovered = record.hasNewIds() && covered.containsAll(rebuild.discarded());
        return rebuild.isBump() || rebuild.keepsData() && given().isGiven() && isCovered;
    }

    /** The confirmation after the operator has accepted this plan. */
    public Confirmation accepted(Instant time) {
        Set<String> plans = new TreeSet<>(given().plans());
        plans.add(plan.id());
        Set<String> stops = new TreeSet<>(given().stops());
        stops.addAll(plan.stopKeys());
        Set<String> risks = new TreeSet<>(given().risks());
        plan.namedCopies().excluded().forEach(copy -> copy.key().ifPresent(risks::add));
        Map<String, RestorePoint> points = new TreeMap<>(given().points());
        plan.strategy().restorePoints().forEach(p -> points.put(p.etcd(), RestorePoint.of(p)));
        Map<String, Long> backups = new TreeMap<>(given().backups());
        for (BackupStore store : now().stores()) {
            store.newestAt().ifPresent(at -> backups.put(store.etcd(), at.toEpochMilli()));
        }
        return new Confirmation(
                time.toEpochMilli(),
                plans,
                new TreeSet<>(plan.keys()),
                stops,
                risks,
                points,
                backups,
                volumes(),
                true);
    }

    /** The same confirmation, for the rebuilds and repairs of this plan that it covers. */
    public Confirmation carriedOver() {
        Set<String> keys = new TreeSet<>(kept.isReviewed() ? plan.keys() : List.of());
        plan.rebuilds().stream()
                .filter(rebuild -> !kept.covers(rebuild, plan))
                .forEach(rebuild -> keys.remove(rebuild.key()));
        plan.keys().stream().filter(given().rebuilds()::contains).forEach(keys::add);
        plan.rebuilds().stream()
                .filter(rebuild -> onlyRegainsQuorum(rebuild) && hasConfirmedData(rebuild))
                .forEach(rebuild -> keys.add(rebuild.key()));
        return given().withRebuilds(keys).withVolumes(volumes());
    }

    /** Whether another plan for the same data was confirmed, and none of that data is gone. */
    private boolean hasConfirmedData(Rebuild rebuild) {
        if (rebuild.origin() != Rebuild.Origin.MEMBER_FILES) {
            return given().hasLoneSnapshot(rebuild.etcd(), rebuild.data().location());
        }
        List<String> confirmed = given().survivors(rebuild.etcd());
        List<String> gone =
                MemberDisk.names(
                        now().disks(
                                        rebuild.etcd(),
                                        disk ->
                                                disk.is(
                                                        MemberDisk.Kind.MISSING,
                                                        MemberDisk.Kind.EMPTY)));
        return !Collections.disjoint(confirmed, rebuild.survivors())
                && Collections.disjoint(confirmed, gone);
    }

    private Set<String> volumes() {
        Set<String> ids = new TreeSet<>();
        for (EtcdCluster etcd : now().etcds()) {
            boolean isRebuilt = plan.strategy().rebuild(etcd.etcd()).isPresent();
            etcd.members().stream()
                    .filter(member -> member.counted() || isRebuilt)
                    .flatMap(member -> member.volume().stream())
                    .forEach(volume -> ids.add(volume.id()));
        }
        return ids;
    }
}
