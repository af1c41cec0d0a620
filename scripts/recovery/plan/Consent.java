package scripts.recovery.plan;

import report.Problem;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.Selection;
import scripts.recovery.state.Confirmation;
import scripts.recovery.state.Downtime;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.Switchover;

import store.BackupStore;

import tags.ProblemCode;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The one rule for consent: the operator confirms a {@link Floor} for the data, the copies that are
 * given up, and what is stopped. A later plan that takes no more proceeds, whatever its steps.
 *
 * <p>A confirmation covers the reason why a copy is unread. Suppose that the operator accepts the
 * loss of a volume because its snapshot is damaged. If a later snapshot of it is merely denied or
 * stalled, recover asks again, because that one may still be read.
 */
public record Consent(RecoveryPlan plan) {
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
            return question()
                    .or(() -> Optional.of("The plan needs your confirmation."))
                    .filter(_ -> needsReview())
                    .map(Consent::asking);
        }
        Optional<String> served =
                plan.rebuilds().stream()
                        .filter(each -> !each.isTo(target) && losesNewWrites(each))
                        .map(each -> each.etcd() + " has served since you confirmed the plan.")
                        .findFirst();
        Optional<String> repair =
                Optional.of("Another repair needs your confirmation.")
                        .filter(_ -> hasOtherRepair());
        return question().or(() -> served).or(() -> repair).map(Consent::asking);
    }

    /** A record can stay open for long. It covers what its runs have found, and no later fault. */
    private boolean hasOtherRepair() {
        boolean isOnNode =
                plan.failedVolumes().stream()
                        .anyMatch(failed -> failed.node().isPresent() && !failed.isRecorded());
        boolean isOfData =
                plan.rebuilds().stream().anyMatch(each -> each.keepsData() && !isRecorded(each));
        return (isOnNode || isOfData) && !given().plans().contains(plan.id());
    }

    private boolean isRecorded(Rebuild repair) {
        EtcdRecord record = now().record().of(repair.etcd());
        boolean hasBegun =
                record.begun()
                        .filter(begun -> begun.isBump() || begun.origin() == repair.origin())
                        .isPresent();
        return hasBegun || record.hasChanged() || now().record().hasCopied(repair.key());
    }

    /** Why a confirmed run may not go on with this plan. */
    public Optional<Halt> objection() {
        return question().map(Consent::asking);
    }

    /** The same for a stop that the plan has expected main to survive. */
    public Optional<Halt> objectionTo(FailedVolume repaired) {
        return ofDowntime(
                        repaired.isNeededBy("main")
                                ? new Downtime(true, List.of("main"))
                                : Downtime.NONE)
                .map(Consent::asking);
    }

    private static Halt asking(String why) {
        return new Halt(ProblemCode.LOSS_NOT_CONFIRMED, why + " Review the plan.");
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
                                        || plan.restoresVolumes()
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
        return plan.strategy().switches(etcd)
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
        return plan.strategy().switches(copy.etcd())
                && now().disks(copy.etcd()).stream()
                        .filter(disk ->
                                disk.volume().isPresent() && disk.volumeId().equals(copy.name()))
                        .anyMatch(disk -> disk.node().isPresent() || !hasSurvivor);
    }

    /** Nothing else says that such a quorum may lose data, because it needs no restore. */
    private boolean isBesideUnprovedQuorum(ListedCopy copy) {
        return now().serves(copy.etcd()) && plan.strategy().comparesCopies(copy.etcd());
    }

    private boolean losesNewWrites(Rebuild rebuild) {
        String etcd = rebuild.etcd();
        boolean replacesMembers =
                rebuild.replacesDatabase()
                        && !rebuild.discarded().isEmpty()
                        && !plan.onlyBumps(etcd);
        boolean isDecided = Switchover.of(etcd, now()).filter(Switchover::isDecided).isPresent();
        boolean isInUse = now().serves(etcd) && now().runsApiOnQuorum();
        return replacesMembers && !isDecided && (isInUse || now().hasServedSinceConfirmation(etcd));
    }

    /** What the plan gives up or stops, and nobody has confirmed. */
    private Optional<String> question() {
        return unconfirmedCopy()
                .map(copy -> "Newer data may exist. " + copy.message().summary())
                .or(this::breach)
                .or(() ->
                        Optional.of("Stopping a node needs your confirmation.")
                                .filter(_ -> !given().stops().containsAll(plan.stopKeys())))
                .or(() -> ofDowntime(plan.downtime()))
                .or(() -> plan.unknownRecords().stream().map(Problem::summary).findFirst());
    }

    /** Why the chosen data may be less than the operator expects. */
    public Optional<String> breach() {
        return now().etcdNames().stream()
                .flatMap(etcd -> floor(plan, etcd).breach().stream())
                .findFirst();
    }

    private static Floor floor(RecoveryPlan of, String etcd) {
        return new Floor(etcd, of.strategy(), of.expected());
    }

    /** Every quorum that commits survives, unless the confirmed plan has said otherwise. */
    private Optional<String> ofDowntime(Downtime planned) {
        Optional<Downtime> announced = now().record().downtime().filter(_ -> !plan.isAbort());
        if (announced.filter(said -> !said.stopsApi()).isPresent()
                && now().commits("main").committingNodes().isEmpty()) {
            return Optional.of("main has lost its quorum since you confirmed the plan.");
        }
        // A plan for an API that was down promises nothing until the outage is over.
        boolean isPartOfOutage =
                !now().hasLeaders() || plan.strategy().switches("main") || !planned.stopsMain();
        if (announced.map(said -> said.covers(planned)).orElse(isPartOfOutage)) {
            return Optional.empty();
        }
        String what =
                planned.stopsApi()
                        ? "the Kubernetes API"
                        : "the quorum of " + String.join(" and ", planned.quorums());
        return Optional.of("The next steps stop " + what + " for a time.");
    }

    /** A copy that holds back the API servers, and the end of the recovery. */
    public Optional<ListedCopy> unconfirmedCopy() {
        return plan.copies().givenUp().stream()
                .filter(copy -> !Observation.isExpendable(copy.etcd()) && !isConfirmed(copy))
                .findFirst();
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
                || !Collections.disjoint(copy.keys(), given().risks())
                || given().risks().contains(ListedCopy.keyOf(copy.message()));
    }

    /** Notes in the record that the operator has accepted this plan. */
    public void accept(Instant time) {
        Set<String> plans = new TreeSet<>(given().plans());
        plans.add(plan.id());
        Set<String> stops = new TreeSet<>(given().stops());
        stops.addAll(plan.stopKeys());
        Set<String> risks = new TreeSet<>(given().risks());
        plan.namedCopies().excluded().forEach(copy -> copy.key().ifPresent(risks::add));
        Map<String, Long> backups = new TreeMap<>(given().backups());
        for (BackupStore store : now().stores()) {
            store.newestAt().ifPresent(at -> backups.put(store.etcd(), at.toEpochMilli()));
        }
        RecoveryRecord record = now().record();
        record.confirm(
                new Confirmation(
                        time.toEpochMilli(),
                        plans,
                        Set.of(),
                        stops,
                        risks,
                        Map.of(),
                        backups,
                        Set.of(),
                        true));
        record.announced(
                Optional.of(plan.downtime())
                        .filter(downtime -> now().isApiUp() || downtime.stopsApi()));
        now().etcdNames()
                .forEach(etcd ->
                        record.of(etcd).floor(floor(plan.fallback().orElse(plan), etcd).groups()));
    }
}
