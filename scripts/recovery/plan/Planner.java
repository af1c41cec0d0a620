package scripts.recovery.plan;

import cluster.PlannedChange;

import report.Problem;

import restore.Proposal;

import scripts.recovery.audit.CopyList;
import scripts.recovery.audit.Knowledge;
import scripts.recovery.audit.ListedCopy;
import scripts.recovery.audit.UnreadVolumes;
import scripts.recovery.state.Confirmation;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.Retag;
import scripts.recovery.state.Switchover;

import steps.CommandStep;
import steps.NodeReport;
import steps.PlanningState;
import steps.Recovery;
import steps.RecoveryPlanner;
import steps.Step;

import store.BackupStore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Turns an observation into one list of steps. It changes nothing and keeps nothing, so the same
 * state always gives the same plan, on any machine.
 *
 * @param postponed the etcd clusters that get no steps until main can spare a member
 */
public record Planner(Request request, Readings readings, Set<String> postponed) {
    public Planner(Request request, Readings readings) {
        this(request, readings, Set.of());
    }

    public RecoveryPlan plan(Observation now, History history) {
        List<Doubt> doubts = new DataDoubts(new RebuildSources(readings), now).all();
        boolean wasAborting = now.record().status() == RecoveryRecord.Status.ABORTING;
        if (request.isAbort() || wasAborting && request.target().isEmpty()) {
            RecoveryPlan abort = abort(now, history, doubts);
            if (request.isAbort() || abort.refusal().isEmpty()) {
                return abort;
            }
        }
        RecoveryPlan plan = withRepairs(now, history, doubts);
        return plan.with(new SnapshotWait(plan, history).steps())
                .withFallback(fallback(plan, history));
    }

    /**
     * One confirmation covers it too. The stop of a member that serves is never worth older data.
     */
    private Optional<RecoveryPlan> fallback(RecoveryPlan plan, History history) {
        List<FailedVolume> remounted =
                plan.failedVolumes().stream().filter(FailedVolume::mayRecover).toList();
        boolean isQuorumAtStake =
                remounted.stream().anyMatch(each -> !plan.now().serves(each.etcd()));
        if (!plan.hasWork()
                || !isQuorumAtStake
                || request.target().isPresent()
                || remounted.stream().anyMatch(FailedVolume::commits)) {
            return Optional.empty();
        }
        VolumeRepairs retiring =
                VolumeRepairs.of(plan.now().afterFailedRemounts(remounted), history);
        return Optional.of(onUsableVolumes(retiring.expected(), history, plan.strategy().doubts()))
                .filter(then -> then.refusal().isEmpty())
                .map(then -> withFailedVolumes(then, retiring.now(), retiring.failed()))
                .filter(then -> then.strategy().hasRebuilds() && !then.recoveryPoints().isEmpty());
    }

    /** The choices are those of the state after the repairs, in which no volume has failed. */
    private RecoveryPlan withFailedVolumes(
            RecoveryPlan plan, Observation now, List<FailedVolume> failed) {
        Knowledge known = new RebuildSources(readings).knowledge(List.of(), List.of(), now);
        List<ListedCopy> copies = new ArrayList<>();
        for (FailedVolume volume : failed) {
            boolean isGoBack = plan.strategy().plans(volume.etcd(), Rebuild::isGoBack);
            copies.addAll(new UnreadVolumes(volume.etcd(), now, known).ofRepair(volume, isGoBack));
        }
        return plan.with(plan.strategy().withCopies(copies));
    }

    private RecoveryPlan withRepairs(Observation now, History history, List<Doubt> doubts) {
        VolumeRepairs repairs = VolumeRepairs.of(now, history);
        RecoveryPlan plan = afterRepairs(repairs, doubts);
        plan = withMainFirst(plan, repairs, doubts).orElse(plan);
        plan = withFailedVolumes(plan, now, repairs.failed());
        if (repairs.failed().isEmpty()
                || history.has(Action.RESUME_API)
                || !ApiSteps.canPrecedeRepairs(plan)) {
            return plan;
        }
        List<PlannedStep> steps = new ArrayList<>(plan.steps());
        steps.remove(ApiSteps.resume());
        steps.add(0, ApiSteps.resume());
        return plan.after(repairs, steps);
    }

    /**
     * An unmount can restart the member of main on the same node, so main gets its missing members
     * before that.
     */
    private Optional<RecoveryPlan> withMainFirst(
            RecoveryPlan usual, VolumeRepairs repairs, List<Doubt> doubts) {
        VolumeRepairs later =
                repairs.only(each -> !each.etcd().equals("main") && each.node().isPresent());
        boolean isMainAtRisk =
                usual.downtime().stopsMain()
                        || later.failed().stream().anyMatch(Planner::wouldInterruptMain);
        if (later.failed().isEmpty() || !isMainAtRisk || request.target().isPresent()) {
            return Optional.empty();
        }
        Set<String> others =
                later.failed().stream().map(FailedVolume::etcd).collect(Collectors.toSet());
        RecoveryPlan first =
                new Planner(request, readings, others)
                        .afterRepairs(repairs.only(each -> !later.failed().contains(each)), doubts);
        List<PlannedStep> steps = new ArrayList<>(first.steps());
        steps.removeIf(step ->
                Set.of(Action.RESUME_API, Action.START_SERVING, Action.TAKE_SET)
                        .contains(step.action()));
        if (steps.isEmpty() || first.strategy().endsWithQuestion()) {
            return Optional.empty();
        }
        List<PlannedStep> rest = new ArrayList<>(usual.steps());
        rest.removeIf(step -> steps.contains(step) || step.etcds().equals(List.of("main")));
        steps.addAll(rest);
        return Optional.of(first.after(repairs, steps));
    }

    /** Whether it belongs to another etcd cluster, on a node that the quorum of main needs. */
    private static boolean wouldInterruptMain(FailedVolume volume) {
        List<String> nodes = volume.node().map(Node::id).stream().toList();
        return !volume.etcd().equals("main") && volume.now().commits("main").needs(nodes);
    }

    private RecoveryPlan onUsableVolumes(Observation now, History history, List<Doubt> doubts) {
        RecoveryPlan plan = recovery(now, history, doubts);
        return withRebuildsAfterRetagging(plan, history).orElse(plan);
    }

    /** The first plan shows what follows the repairs, so that one confirmation covers both. */
    private RecoveryPlan afterRepairs(VolumeRepairs repairs, List<Doubt> doubts) {
        RecoveryPlan then = onUsableVolumes(repairs.expected(), repairs.history(), doubts);
        if (repairs.failed().isEmpty()) {
            return then;
        }
        Optional<Halt> obstacle = repairs.obstacle().or(then::refusal);
        if (obstacle.isEmpty()) {
            return then.after(repairs, repairs.before(then.steps()));
        }
        // A remount or a snapshot may still yield the data that is missing now.
        boolean isWrongTarget = request.target().isPresent() && then.refusal().isPresent();
        // The next plan may give main a member to spare, or stop it anyway.
        List<PlannedStep> harmless =
                isWrongTarget
                        ? List.of()
                        : repairs.only(each -> !wouldInterruptMain(each)).harmless();
        if (harmless.isEmpty()) {
            return then.postponed(List.of()).after(repairs, harmless).refused(obstacle.get());
        }
        String note = "Another plan follows these steps. " + obstacle.get().getMessage();
        return then.postponed(List.of(Problem.warning(obstacle.get().code(), "", note)))
                .after(repairs, harmless);
    }

    /**
     * No rebuild is chosen while a member's volume has wrong tags. If one will be needed once they
     * are repaired, the first plan shows it, so that one confirmation covers both.
     */
    private Optional<RecoveryPlan> withRebuildsAfterRetagging(RecoveryPlan plan, History history) {
        Observation now = plan.now();
        if (!plan.strategy().onNodes().isEmpty() || !now.toStop().isEmpty() || now.hasLeaders()) {
            return Optional.empty();
        }
        List<Step> first = new ArrayList<>();
        for (Step step : plan.strategy().volumeSteps()) {
            first.add(step);
            if (step instanceof CommandStep.Change change
                    && change.proposal().kind() == Proposal.Kind.FIX_TAGS) {
                Observation expected = now.expecting(change.proposal().after(now.time()));
                return Optional.of(recovery(expected, history, plan.strategy().doubts()))
                        .filter(then -> then.strategy().hasRebuilds() && then.refusal().isEmpty())
                        .map(then -> then.after(first, now));
            }
            if (!(step instanceof CommandStep.Save)) {
                break;
            }
        }
        return Optional.empty();
    }

    private RecoveryPlan recovery(Observation now, History history, List<Doubt> doubts) {
        Strategy usual = onVolumes(now, history, Set.of()).with(doubts);
        try {
            Strategy strategy = withChoices(usual, now, history).with(doubts);
            RecoveryPlan plan = plan(now, history, strategy);
            return strategy.choices().stream()
                    .flatMap(choice -> choice.refusal().stream())
                    .findFirst()
                    .map(plan::refused)
                    .orElse(plan);
        } catch (Halt refusal) {
            return plan(now, history, usual).refused(refusal);
        }
    }

    /** The planner for a whole run that begins in this state. */
    public Planner forRun(Optional<String> planId, Observation now) {
        return GoBacks.isRetry(planId, now) ? new Planner(request.asRetry(), readings) : this;
    }

    /** The steps back to the state before the recovery, or the reason why there are none. */
    public RecoveryPlan abort(Observation now, History history) {
        return abort(now, history, List.of());
    }

    private RecoveryPlan abort(Observation now, History history, List<Doubt> doubts) {
        Recovery none = onVolumes(now, history, Set.of()).onVolumes().withoutSteps();
        UndoSteps undo = new UndoSteps(now, history);
        Strategy strategy =
                new Strategy(List.of(), CopyList.NONE, none, now.damagedRecords(), doubts);
        RecoveryPlan plan =
                RecoveryPlan.of(now, strategy, undo.ofAbort(), RecoveryPlan.Revisions.NONE, true);
        return undo.whyNoAbort().map(plan::refused).orElse(plan);
    }

    /** The steps that restart what a failed rebuild has stopped, as far as nothing was switched. */
    public List<PlannedStep> restarts(Observation now, History history) {
        RecoveryPlan abort = abort(now, history);
        return abort.refusal().isEmpty()
                ? abort.steps()
                : new UndoSteps(now, history).ofUnswitched();
    }

    /** Whether a quorum has served since the confirmation, and must now be restored again. */
    public boolean isOfEarlierOutage(Observation now) {
        Confirmation given = now.record().confirmation();
        Strategy usual = onVolumes(now, History.NONE, Set.of());
        for (Map.Entry<String, Instant> served : BackupStore.served(now.stores()).entrySet()) {
            String etcd = served.getKey();
            long known = Math.max(given.backups().getOrDefault(etcd, 0L), given.at());
            boolean isLater = served.getValue().toEpochMilli() > known;
            if (given.points().containsKey(etcd) && isLater && usual.restoresQuorum(etcd)) {
                return now.etcdNames().stream()
                        .flatMap(name -> Switchover.of(name, now).stream())
                        .noneMatch(Switchover::isUnderWay);
            }
        }
        return false;
    }

    private RecoveryPlan plan(Observation now, History history, Strategy strategy) {
        RecoveryPlan.Revisions revisions = new RevisionBumps(now, strategy, readings).all();
        List<PlannedStep> steps = new StepOrder(now, strategy, revisions.bumps(), history).steps();
        return RecoveryPlan.of(now, strategy, steps, revisions, false);
    }

    /** What is done on the nodes replaces the usual steps for its etcd cluster. */
    private Strategy withChoices(Strategy usual, Observation now, History history) throws Halt {
        RebuildSources sources = new RebuildSources(readings);
        BegunRebuilds begun = new BegunRebuilds(now, history, request.target());
        GoBacks goBacks = new GoBacks(sources, now, request, history);
        List<Choice> choices =
                new Decision(sources, now, planning(now), usual, begun, goBacks).choices();
        choices.removeIf(choice -> postponed.contains(choice.etcd()));
        Set<String> others = new TreeSet<>();
        choices.stream()
                .filter(choice -> !choice.isOnNodes() && choice.refusal().isEmpty())
                .forEach(choice -> others.add(choice.etcd()));
        Strategy rest = usual;
        if (others.size() < now.etcds().size()) {
            rest =
                    others.isEmpty()
                            ? Strategy.of(usual.onVolumes().withoutSteps())
                            : onVolumes(now, history, others);
        }
        List<Problem> notes = new ArrayList<>(now.damagedRecords());
        CopyList copies = CopyList.NONE;
        for (Choice choice : choices) {
            copies = copies.plus(new Examination(sources, now, usual, choice).list(rest));
            notes.addAll(new Notes(sources, now).of(choice));
        }
        CopyList listed = copies;
        choices.replaceAll(choice -> choice.withLossOf(listed));

        notes.addAll(
                begun.notes(
                        choices.stream().flatMap(choice -> choice.rebuild().stream()).toList()));
        notes.addAll(goBacks.notes());
        return new Strategy(
                choices, copies, rest.onVolumes(), notes.stream().distinct().toList(), List.of());
    }

    /**
     * @param etcds empty for all
     */
    private Strategy onVolumes(Observation now, History history, Set<String> etcds) {
        List<PlannedChange> changes =
                new ArrayList<>(Retag.unread(now.record().retags(), now.facts(), now.nodes()));
        changes.addAll(history.lastChanges());
        return Strategy.of(
                RecoveryPlanner.plan(
                        planning(now).selecting(etcds), changes, RecoveryPlanner.MAX_STEPS));
    }

    /** The input of both the steps on volumes and the choices on nodes. */
    private PlanningState planning(Observation now) {
        Map<String, NodeReport> reports = new HashMap<>();
        for (String etcd : now.etcdNames()) {
            List<MemberDisk> empty = now.disks(etcd, disk -> disk.is(MemberDisk.Kind.EMPTY));
            reports.put(etcd, new NodeReport(volumeIds(empty), volumeIds(now.unfit(etcd))));
        }
        return new PlanningState(
                now.facts(),
                now.cluster(),
                Set.of(),
                now.generation(),
                true,
                readings::proof,
                reports,
                now.time());
    }

    private static Set<String> volumeIds(List<MemberDisk> disks) {
        return disks.stream().map(MemberDisk::volumeId).collect(Collectors.toSet());
    }
}
