package scripts.recovery.plan;

import cluster.Plan;
import cluster.Problem;

import restore.InheritedTags;
import restore.Proposal;

import scripts.recovery.state.Causes;
import scripts.recovery.state.Downtime;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.VolumeRepair;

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

/**
 * The steps from an observed state, and what they may lose.
 *
 * @param expected the state from which the rebuilds start. It differs while tags or failed volumes
 *     must be repaired first
 * @param recoveryPoints the results of the restores so far and of the planned ones
 * @param bumps the etcd clusters whose revision a later step bumps
 * @param warnings about revisions that go back
 * @param isAbort whether the steps return to the state before the recovery
 * @param refusal why the request cannot be carried out
 * @param failedVolumes those that it repairs
 * @param fallback the plan that follows if no remount succeeds, unless that needs no other data or
 *     must ask anyway
 */
public record RecoveryPlan(
        Observation now,
        Observation expected,
        Strategy strategy,
        List<PlannedStep> steps,
        List<RecoveryPoint> recoveryPoints,
        List<String> bumps,
        List<Problem> warnings,
        boolean isAbort,
        Optional<Halt> refusal,
        List<FailedVolume> failedVolumes,
        Optional<RecoveryPlan> fallback) {

    /** What the plan's new volumes inherit, including the empty ones. */
    public List<Problem> inheritedTags() {
        List<Proposal> proposals = new ArrayList<>();
        strategy.changes().forEach(change -> proposals.add(change.proposal()));
        for (String etcd : strategy.onNodes()) {
            proposals.addAll(RebuildVolumes.of(etcd, this).proposals());
        }
        return InheritedTags.of(
                proposals.stream().flatMap(proposal -> proposal.restore().stream()).toList());
    }

    RecoveryPlan refused(Halt why) {
        return new RecoveryPlan(
                now,
                expected,
                strategy,
                List.of(),
                List.of(),
                bumps,
                List.of(),
                isAbort,
                Optional.of(why),
                failedVolumes,
                fallback);
    }

    /** This plan of an expected state, after the steps that lead there from the observed one. */
    RecoveryPlan after(List<Step> first, Observation observed) {
        List<PlannedStep> all = new ArrayList<>(first.stream().map(PlannedStep::of).toList());
        all.addAll(steps);
        return new RecoveryPlan(
                observed,
                expected,
                strategy.after(first),
                all,
                recoveryPoints,
                bumps,
                warnings,
                false,
                refusal,
                failedVolumes,
                fallback);
    }

    /** This plan of the state after the repairs, with the steps from the observed one. */
    RecoveryPlan after(VolumeRepairs repairs, List<PlannedStep> all) {
        return new RecoveryPlan(
                repairs.now(),
                expected,
                strategy.withRisks(repairs.risks()),
                all,
                recoveryPoints,
                bumps,
                warnings,
                false,
                Optional.empty(),
                repairs.failed(),
                fallback);
    }

    /** A refusal stays only if there is no step to take. */
    RecoveryPlan with(List<PlannedStep> all, Optional<RecoveryPlan> ifRemountsFail) {
        return new RecoveryPlan(
                now,
                expected,
                strategy,
                all,
                recoveryPoints,
                bumps,
                warnings,
                isAbort,
                refusal.filter(any -> all.isEmpty()),
                failedVolumes,
                ifRemountsFail);
    }

    /** What is left of it if its steps are not taken yet. */
    RecoveryPlan withoutRebuilds(List<Problem> notes) {
        return new RecoveryPlan(
                now,
                expected,
                strategy.postponed(notes),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                false,
                refusal,
                failedVolumes,
                fallback);
    }

    /** The keys of the rebuilds and repairs, which a plain --yes does not confirm. */
    public List<String> keys() {
        List<String> keys = new ArrayList<>(rebuilds().stream().map(Rebuild::key).toList());
        failedVolumes.forEach(volume -> keys.add(volume.key()));
        return keys;
    }

    /** Whether the volume is retired, or will be. */
    boolean givesUp(VolumeRepair repair) {
        return repair.stage() == VolumeRepair.Stage.RETIRING
                || failedVolumes.stream()
                        .anyMatch(each -> each.id().equals(repair.volume()) && !each.mayRecover());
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
                && new Consent(this).unacceptedRisk().isEmpty()
                && rebuilds().stream()
                        .allMatch(rebuild -> rebuild.origin() == Rebuild.Origin.QUORUM);
    }

    public Downtime downtime() {
        return new Forecast(this, steps).downtime();
    }

    /** What the operator accepts with this plan. Empty if it only says that the API is down. */
    public Optional<Downtime> announcedDowntime() {
        return Optional.of(downtime()).filter(downtime -> now.isApiUp() || downtime.stopsApi());
    }

    /** Whether it gives up writes that an earlier plan kept. */
    public boolean losesMoreThan(RecoveryPlan earlier) {
        for (RecoveryPoint point : recoveryPoints) {
            Optional<RecoveryPoint> before =
                    earlier.fallback.orElse(earlier).recoveryPoints.stream()
                            .filter(each -> each.etcd().equals(point.etcd()))
                            .findFirst();
            if (before.map(point::losesMoreThan)
                    .orElse(point.loss() != RecoveryPoint.DataLoss.NONE)) {
                return true;
            }
        }
        return false;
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
        return new Causes(now, stopsOrWaits);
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
                        .anyMatch(
                                r ->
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

    public boolean mayLeaveWrites() {
        return now.etcdNames().stream().anyMatch(strategy::mayLeaveWrites)
                || failedVolumes.stream().anyMatch(each -> each.lead().isPresent());
    }

    /** The S3 backup that is known to be ahead of the survivors. */
    public Optional<String> backupAhead() {
        return now.etcdNames().stream()
                .filter(strategy::leavesBackupBehind)
                .filter(strategy::comparesCopies)
                .findFirst()
                .flatMap(now::store)
                .flatMap(BackupStore::newest);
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
                lines.add(lines.size() + " " + change.words() + List.of());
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
        if (steps.stream().noneMatch(step -> new Impact(step, this).isForSwitch())
                && downtime().stopsApi()) {
            lines.add("stops the API");
        }
        if (rebuilds().isEmpty()) {
            lines.addAll(strategy.onNodes());
        }
        strategy.risks().forEach(risk -> lines.add(Consent.key(risk)));
        if (isAbort) {
            lines.add("abort " + (now.record().isUnrecorded() ? "" : now.record().id()));
        }
        return Plan.fingerprint(lines);
    }
}
