package steps;

import account.Instance;
import account.SnapshotRecord;
import account.VolumeSpec;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Holdings;
import cluster.Ledger;
import cluster.QuorumJudgement;
import cluster.RunningQuorum;

import report.Problem;

import restore.Proposal;
import restore.Proposal.Kind;
import restore.Proposals;

import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;

import steps.NodeStep.Operation;

import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The steps planned so far, and the predicted state of the cluster after them. */
final class PlanBuilder {
    private final List<Step> steps = new ArrayList<>();

    private boolean hasEnded;
    private PlanningState state;
    private List<EtcdCluster> selected;
    private List<SnapshotSet> sets;
    private Proposals proposals;
    private QuorumJudgement judgement;

    /** The refusals of the commands that were simulated since the last step. */
    private final List<Problem> refusals = new ArrayList<>();

    /** A snapshot set that cannot be restored, and is newer than any that can. */
    private String skippedSet = "";

    PlanBuilder(PlanningState state) {
        advanceTo(state, state.judgement());
    }

    /** Continues from a change that happens without a step. */
    void advanceTo(Facts facts) {
        PlanningState next = state.with(facts);
        advanceTo(next, next.judgement());
    }

    private void advanceTo(PlanningState next, QuorumJudgement judgement) {
        state = next;
        selected = judgement.judge(state.etcds());
        sets = SnapshotSets.withOtherTools(state.cluster(), state.facts(), Optional.empty());
        Proposals.Options options =
                new Proposals.Options(
                        state.generation(), VolumeSpec.Wish.NONE, Set.of(), this::inspectionOf);
        proposals = new Proposals(judgement, sets, options);
        this.judgement = judgement;
    }

    /** Excludes the snapshots of blank volumes, because no member can start from them. */
    private SetProof inspectionOf(SnapshotSet set) {
        Map<String, Problem> problems = new HashMap<>();
        for (SnapshotSet.Part part : set.parts()) {
            if (facts().isBlank(part.sourceVolume())) {
                String id = part.snapshot().id();
                problems.put(
                        id,
                        Problem.error(
                                ProblemCode.NO_FILE_SYSTEM, id, "its source volume is empty"));
            }
        }
        SetProof proof = state.inspections().apply(set);
        if (!proof.isRead()) {
            problems.putAll(unattachedDuplicates(set));
        }
        return proof.without(problems);
    }

    /**
     * If a set has two volumes of a member, the suggested command inspects both and uses the newer
     * WAL. Until then, the plan assumes that the attached volume is newer.
     */
    private static Map<String, Problem> unattachedDuplicates(SnapshotSet set) {
        Set<String> attached = new HashSet<>();
        List<SnapshotSet.Part> unattached = new ArrayList<>();
        for (SnapshotSet.Part part : set.parts()) {
            if (part.snapshot().tags().containsKey(OwnTags.AT_REST)) {
                unattached.add(part);
            } else if (!SnapshotRecord.isMaybeEmpty(part.snapshot())) {
                attached.add(part.member());
            }
        }
        Map<String, Problem> duplicates = new HashMap<>();
        for (SnapshotSet.Part part : unattached) {
            String id = part.snapshot().id();
            if (attached.contains(part.member())) {
                duplicates.put(
                        id,
                        Problem.error(
                                Reason.Code.DUPLICATE_MEMBER,
                                id,
                                "its source volume was not attached"));
            }
        }
        return duplicates;
    }

    List<Step> steps() {
        return steps;
    }

    boolean hasInspectionStep() {
        return steps.stream()
                .anyMatch(step -> step instanceof CommandStep.Verify verify && verify.inspects());
    }

    PlanningState state() {
        return state;
    }

    Facts facts() {
        return state.facts();
    }

    List<EtcdCluster> selected() {
        return selected;
    }

    /** All etcd clusters, including those that {@code --etcd} did not select. */
    List<EtcdCluster> all() {
        return judgement.judge(Set.of());
    }

    List<SnapshotSet> sets() {
        return sets;
    }

    Proposals proposals() {
        return proposals;
    }

    Ledger ledger() {
        return judgement.ledger();
    }

    Holdings holdings() {
        return ledger().holdings();
    }

    RunningQuorum quorum(EtcdCluster etcd) {
        return state.quorum(etcd);
    }

    Nodes nodes() {
        return nodes(facts());
    }

    private Nodes nodes(Facts facts) {
        return new Nodes(facts, state.cluster(), selected.get(0).generation());
    }

    List<Problem> refusals() {
        return refusals;
    }

    boolean isHealthy() {
        return state.distance(selected) == 0;
    }

    /** The facts, assuming that these volumes have these contents. */
    Facts withContents(Map<String, Content> more) {
        Map<String, Content> contents = new HashMap<>(facts().contents());
        contents.putAll(more);
        return facts().withContents(contents);
    }

    /** Whether these facts would let a quorum form that lacks acknowledged writes. */
    boolean losesWrites(Facts after) {
        return losesWrites(after, nodes(after).running());
    }

    /**
     * @param starting the nodes that may attach further volumes before there is a leader
     */
    boolean losesWrites(Facts after, List<Instance> starting) {
        return !staleVoters(after, starting).isEmpty();
    }

    private List<String> staleVoters(Facts after, List<Instance> starting) {
        if (after.contents().isEmpty()) {
            return List.of();
        }
        // A quorum that has already formed is not the result of this step.
        List<EtcdCluster> down = new ArrayList<>(all());
        down.removeIf(etcd -> holdings().hasFormed(etcd.etcd()));
        List<String> etcds = down.stream().map(EtcdCluster::etcd).toList();
        Facts started = nodes(after).afterStart(etcds, starting, state.now());
        Holdings holdings = Ledger.of(started, state.cluster()).holdings();
        return etcds.stream().flatMap(etcd -> holdings.staleVoters(etcd).stream()).toList();
    }

    void add(Step step, Facts after) {
        PlanningState next = state.with(after);
        add(step, next, next.judgement());
    }

    private void add(Step step, PlanningState next, QuorumJudgement judgement) {
        steps.add(step);
        refusals.clear();
        advanceTo(next, judgement);
    }

    /** Adds the step if the command would accept it, and if it makes progress. */
    boolean add(Proposal proposal, String does, int seconds) {
        refusals.addAll(proposal.refusals());
        if (!proposal.wouldChange()) {
            return false;
        }
        PlanningState after = state.with(proposal.after(state.now()));
        QuorumJudgement judgement = after.judgement();
        int remaining = after.distance(judgement.judge(after.etcds()));
        // Correcting tags is progress even if it reveals a worse status.
        boolean changesOnlyTags =
                proposal.kind() == Kind.FIX_TAGS || proposal.kind() == Kind.RETIRE;
        if (!changesOnlyTags
                && !unblocksOtherCommands(proposal)
                && remaining >= state.distance(selected)) {
            return false;
        }
        if (addsStaleVoter(proposal.kind(), after.facts())) {
            return false;
        }
        // The data shows which members have the newest writes, and which volume is whose.
        boolean dependsOnData = state.isInspected() && !state.facts().contents().isEmpty();
        boolean inspects = proposal.kind() == Kind.RESTORE || dependsOnData;
        Step step = new CommandStep.Change(proposal, inspects, does, seconds);
        add(step, after, judgement);
        steps.addAll(RestartAfterRetag.steps(proposal.plan().changes(), ledger(), state.now()));
        return true;
    }

    /**
     * A repair of tags may leave stale voters that the nodes could attach without it. They have not
     * formed a quorum, so etcd is stopped, and the step that starts it will choose the order.
     */
    private boolean addsStaleVoter(Kind kind, Facts after) {
        if (kind == Kind.RETIRE || !losesWrites(after)) {
            return false;
        }
        List<Instance> running = nodes().running();
        return kind != Kind.FIX_TAGS
                || !staleVoters(facts(), running).containsAll(staleVoters(after, running));
    }

    /** Whether it rolls back an interrupted restore that makes every other command refuse. */
    private boolean unblocksOtherCommands(Proposal proposal) {
        return proposal.kind() == Kind.ROLLBACK
                && refusals.stream().anyMatch(refusal -> refusal.is(ProblemCode.DISCARD_BEGUN));
    }

    /** A step of runbooks/commands.sh for these nodes. */
    Step onNodes(
            Operation operation, List<String> nodes, Set<String> etcds, String does, int seconds) {
        return operation.on(nodes().asTargets(nodes), etcds, does, seconds);
    }

    void stop(Set<String> etcds, List<String> nodes, String does) {
        add(onNodes(Operation.STOP_ETCD, nodes, etcds, does, 60), nodes().afterStop(etcds, nodes));
    }

    /** Stops etcd on every node, because a running one could attach a volume that is detached. */
    void stopAll(Set<String> etcds) {
        List<String> nodes = nodes().running().stream().map(Instance::id).toList();
        stop(etcds, nodes, "stop etcd " + String.join(" and ", etcds) + ", detach the volumes");
    }

    void skipSet(String set) {
        skippedSet = set;
    }

    /** What the operator must decide if no step makes progress. */
    QuestionStep question() {
        return skippedSet.isEmpty()
                ? Question.of(facts(), worst(), refusals)
                : Question.olderSet(worst(), skippedSet);
    }

    EtcdCluster worst() {
        return selected.stream().max(Comparator.comparing(EtcdCluster::verdict)).orElseThrow();
    }

    /** Adds a step whose result is unknown, so that no further step can be planned. */
    void endWith(Step last) {
        steps.add(last);
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }
}
