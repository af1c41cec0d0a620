package scripts.recovery.plan;

import cluster.Plan;

import report.Problem;

import restore.InheritedTags;
import restore.Proposal;

import scripts.recovery.audit.CopyList;
import scripts.recovery.audit.ListedCopy;
import scripts.recovery.state.Causes;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Downtime;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import sets.RecoveryPoint;

import steps.CommandStep;
import steps.NodeStep;
import steps.Step;

import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The steps from an observed state, and what they may lose.
 *
 * @param expected the state from which the rebuilds start. It differs while tags or failed volumes
 *     must be repaired first
 * @param isAbort whether the steps return to the state before the recovery
 * @param refusal why the request cannot be carried out
 * @param failedVolumes those that it repairs
 * @param fallback the plan that follows if no remount succeeds, unless that needs no other data
 */
public record RecoveryPlan(
        Observation now,
        Observation expected,
        Strategy strategy,
        List<PlannedStep> steps,
        Revisions revisions,
        boolean isAbort,
        Optional<Halt> refusal,
        List<FailedVolume> failedVolumes,
        Optional<RecoveryPlan> fallback) {
    /**
     * @param points the results of the restores so far and of the planned ones
     * @param bumps the etcd clusters whose revision a later step bumps
     * @param warnings about revisions that go back
     */
    public record Revisions(
            List<RecoveryPoint> points, List<String> bumps, List<Problem> warnings) {
        static final Revisions NONE = new Revisions(List.of(), List.of(), List.of());
    }

    static RecoveryPlan of(
            Observation now,
            Strategy strategy,
            List<PlannedStep> steps,
            Revisions revisions,
            boolean isAbort) {
        return new RecoveryPlan(
                now,
                now,
                strategy,
                steps,
                revisions,
                isAbort,
                Optional.empty(),
                List.of(),
                Optional.empty());
    }

    RecoveryPlan refused(Halt why) {
        return with(strategy, List.of(), Revisions.NONE, Optional.of(why));
    }

    /** What is left of it if its steps are not taken yet. */
    RecoveryPlan postponed(List<Problem> notes) {
        return with(strategy.postponed(notes), List.of(), Revisions.NONE, Optional.empty());
    }

    RecoveryPlan with(Strategy other) {
        return with(other, steps, revisions, refusal);
    }

    /** A refusal stays only if there is no step to take. */
    RecoveryPlan with(List<PlannedStep> all) {
        return with(strategy, all, revisions, refusal.filter(any -> all.isEmpty()));
    }

    private RecoveryPlan with(
            Strategy other, List<PlannedStep> all, Revisions results, Optional<Halt> why) {
        return new RecoveryPlan(
                now, expected, other, all, results, isAbort, why, failedVolumes, fallback);
    }

    /** This plan of an expected state, after the steps that lead there from the observed one. */
    RecoveryPlan after(List<Step> first, Observation observed) {
        List<PlannedStep> all = new ArrayList<>(first.stream().map(PlannedStep::of).toList());
        all.addAll(steps);
        return with(strategy.after(first)).with(all).from(observed, failedVolumes, fallback);
    }

    /** This plan of the state after the repairs, with the steps from the observed one. */
    RecoveryPlan after(VolumeRepairs repairs, List<PlannedStep> all) {
        return with(all).from(repairs.now(), repairs.failed(), fallback);
    }

    RecoveryPlan withFallback(Optional<RecoveryPlan> other) {
        return from(now, failedVolumes, other);
    }

    private RecoveryPlan from(
            Observation observed, List<FailedVolume> failed, Optional<RecoveryPlan> other) {
        return new RecoveryPlan(
                observed, expected, strategy, steps, revisions, isAbort, refusal, failed, other);
    }

    public List<RecoveryPoint> recoveryPoints() {
        return revisions.points;
    }

    public List<String> bumps() {
        return revisions.bumps;
    }

    public CopyList copies() {
        return strategy.copies();
    }

    /** All that a confirmation covers, which includes those of the fallback. */
    public CopyList namedCopies() {
        return copies().plus(fallback.map(other -> other.copies().all()).orElse(List.of()));
    }

    /** The copies whose writes the result may lack, including those of earlier steps. */
    public Set<String> lostCopies(String etcd) {
        Set<String> names = new TreeSet<>(now.record().of(etcd).givenUp());
        copies().only(List.of(etcd)).excluded().stream()
                .filter(copy -> !copy.is(ListedCopy.Standing.PENDING))
                .forEach(copy -> names.add(copy.name()));
        return names;
    }

    /** A damaged record is harmless next to an intact one, which has the confirmation. */
    public List<Problem> unknownRecords() {
        return isAbort || now.record().confirmation().isGiven() ? List.of() : now.damagedRecords();
    }

    /** The copy with which --to would not wait for the pending ones of this etcd cluster. */
    public Optional<String> copyAtHand(String etcd) {
        Optional<String> serving =
                now.disks(etcd).stream()
                        .filter(disk -> disk.serves(etcd))
                        .map(MemberDisk::volumeId)
                        .findFirst();
        return fallback.orElse(this)
                .strategy
                .selection(etcd)
                .flatMap(Selection::used)
                .filter(copy -> copy.position().isPresent())
                .map(DataCopy::name)
                .or(() -> serving);
    }

    /** What the plan's new volumes inherit, including the empty ones. */
    public List<Problem> inheritedTags() {
        List<Proposal> proposals = new ArrayList<>();
        strategy.changes().forEach(change -> proposals.add(change.proposal()));
        for (String etcd : strategy.onNodes()) {
            proposals.addAll(volumesOf(etcd).proposals());
        }
        return InheritedTags.of(
                proposals.stream().flatMap(proposal -> proposal.restore().stream()).toList());
    }

    public RebuildVolumes volumesOf(String etcd) {
        return new RebuildVolumes(etcd, strategy.rebuild(etcd), expected);
    }

    /** The keys of the rebuilds and repairs. */
    public List<String> keys() {
        List<String> keys = new ArrayList<>(rebuilds().stream().map(Rebuild::key).toList());
        failedVolumes.forEach(volume -> keys.add(volume.key()));
        return keys;
    }

    public boolean hasWork() {
        return !steps.isEmpty();
    }

    public boolean has(Action action) {
        return steps.stream().anyMatch(step -> step.action() == action);
    }

    public boolean has(Action action, String etcd) {
        return steps.stream().anyMatch(step -> step.is(action, etcd));
    }

    /** Whether etcd needs no step, so that only the final checks and snapshots are left. */
    public boolean onlyCloses() {
        return !isAbort && hasWork() && steps.get(0).action() == Action.START_SERVING;
    }

    /**
     * Whether the next step leads to the API without touching data, so that an unconfirmed repair
     * need not hold it up.
     */
    public boolean onlyLacksApi() {
        boolean isHarmless =
                hasWork()
                        && Set.of(Action.RESUME_API, Action.AWAIT_LEADER)
                                .contains(steps.get(0).action());
        return isHarmless
                && new Consent(this).unconfirmedCopy().isEmpty()
                && rebuilds().stream()
                        .allMatch(rebuild -> rebuild.origin() == Rebuild.Origin.QUORUM);
    }

    /**
     * Whether members that start now could elect a leader without the best copy's writes. Raft
     * prevents that only while no member has lost its data.
     */
    public boolean mayElectStaleData(String etcd) {
        boolean hasDamagedMember =
                now.disks(etcd).stream().anyMatch(disk -> disk.is(MemberDisk.Kind.DAMAGED));
        boolean mayBeBehind =
                strategy.selection(etcd)
                        .map(Selection::maySurvivorsBeBehind)
                        .orElse(!failedVolumes.isEmpty());
        return !now.serves(etcd)
                && (hasDamagedMember || mayBeBehind || has(Action.AWAIT_FAILED_SNAPSHOTS, etcd));
    }

    public Downtime downtime() {
        return new Forecast(this, steps).downtime();
    }

    /** What the operator accepts with this plan. Empty if it only says that the API is down. */
    public Optional<Downtime> announcedDowntime() {
        return Optional.of(downtime()).filter(downtime -> now.isApiUp() || downtime.stopsApi());
    }

    /** Whether its rebuilds can begin only in a later plan. */
    public boolean isPreview() {
        return expected != now;
    }

    public List<Rebuild> rebuilds() {
        return strategy.rebuilds();
    }

    /** How long the steps usually take. */
    public Duration duration() {
        return Duration.ofSeconds(steps.stream().mapToLong(PlannedStep::seconds).sum());
    }

    public Causes causes() {
        boolean stopsOrWaits =
                !keys().isEmpty()
                        || !strategy.volumeSteps().isEmpty()
                        || !now.emptyMembers().isEmpty()
                        || !now.leaving().isEmpty()
                        || has(Action.LAUNCH_NODES)
                        || has(Action.PROVIDE_VOLUMES)
                        || has(Action.AWAIT_LEADER)
                        || has(Action.START_STOPPED)
                        || has(Action.SWITCH_BACK)
                        || refusal.isPresent() && now.record().isOpen();
        return stopsOrWaits ? Causes.duringRecovery(now) : Causes.in(now);
    }

    /**
     * Whether it repairs an attached volume, members or the quota, or leaves a member out, and EC2
     * shows no loss.
     */
    public boolean isRepair() {
        if (failedVolumes.stream().anyMatch(each -> !each.volume().isFree())) {
            return true;
        }
        boolean areVolumesHealthy = now.etcds().stream().allMatch(e -> e.isAtHome(now.facts()));
        boolean replacesMembers =
                rebuilds().stream()
                        .anyMatch(r ->
                                !r.isGoBack()
                                        && !r.discarded().isEmpty()
                                        && !now.record().isOpen());
        if (!strategy.hasRebuilds()) {
            boolean isWithinReach = now.hasLeaders() || has(Action.RENEW_KEYS);
            return areVolumesHealthy && !isAbort && isWithinReach && !causes().isEmpty();
        }
        return areVolumesHealthy && (replacesMembers || causes().mayBeRepaired());
    }

    /** The time of the newest S3 backup. After a reset, those of the new cluster do not count. */
    public Optional<Instant> newestBackup(BackupStore store) {
        Optional<Instant> reset =
                strategy.doubts().stream()
                        .filter(doubt -> doubt.etcd().equals(store.etcd()))
                        .flatMap(doubt -> doubt.resetAt().stream())
                        .findFirst();
        return reset.isEmpty()
                ? store.newestAt()
                : store.newestUntil(reset.get()).flatMap(BackupStore::time);
    }

    /** The S3 backup that is known to be ahead of the survivors. */
    public Optional<String> backupAhead() {
        return now.etcdNames().stream()
                .filter(strategy.copies()::isBackupAhead)
                .filter(strategy::comparesCopies)
                .findFirst()
                .flatMap(now::store)
                .flatMap(store ->
                        store.without(name -> !strategy.copies().isAhead(name))
                                .newest()
                                .or(store::newest));
    }

    /** With the launch time, a confirmation does not apply to the node's next boot. */
    List<String> stopKeys() {
        return now.toStop().stream()
                .map(n -> "stop " + n.id() + " " + n.instance().launchedAt())
                .toList();
    }

    /**
     * Covers the changes, the data loss and the risks, but not the steps that only save or read.
     */
    public String id() {
        List<String> lines = new ArrayList<>(List.of(now.cluster()));
        for (Step step : strategy.volumeSteps()) {
            if (step instanceof NodeStep onNodes) {
                lines.add(lines.size() + " " + onNodes.words() + onNodes.etcds());
            } else if (step instanceof CommandStep.Change change) {
                lines.add(lines.size() + " " + change.words());
            }
        }
        strategy.restorePoints().forEach(point -> lines.add(point.etcd() + " " + point.loss()));
        rebuilds().forEach(rebuild -> lines.add(rebuild.key() + " " + rebuild.loss()));
        failedVolumes.forEach(
                each -> lines.add(each.key() + (each.mayRecover() ? " remount" : " retire")));
        lines.addAll(stopKeys());
        fallback.stream()
                .flatMap(other -> other.rebuilds().stream())
                .forEach(rebuild -> lines.add("or " + rebuild.key() + " " + rebuild.loss()));
        // Another fault can make the same steps stop the API, which the reviewed plan did not say.
        // A switch always stops it, so that plan keeps its id when the API goes down.
        if (steps.stream().noneMatch(step -> new Impact(step, this).isForSwitch())
                && downtime().stopsApi()) {
            lines.add("stops the API");
        }
        if (rebuilds().isEmpty()) {
            lines.addAll(strategy.onNodes());
        }
        namedCopies().givenUp().stream()
                .flatMap(copy -> copy.key().stream())
                .distinct()
                .forEach(lines::add);
        unknownRecords().forEach(record -> lines.add(ListedCopy.keyOf(record)));
        if (isAbort) {
            lines.add("abort " + (now.record().isUnrecorded() ? "" : now.record().id()));
        }
        return Plan.fingerprint(lines);
    }
}
