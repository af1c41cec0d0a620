package steps;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Holdings;
import cluster.Instance;
import cluster.Ledger;
import cluster.OwnTags;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.RunningQuorum;
import cluster.SnapshotRecord;

import restore.Proposal;
import restore.Proposal.Kind;
import restore.Proposals;
import restore.VolumeSpec;

import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;

import steps.NodeStep.Operation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The steps that were taken so far, and the cluster as they have left it. */
final class PlanBuilder {
    private final List<Step> steps = new ArrayList<>();

    private boolean hasEnded;
    private PlanningState account;
    private List<EtcdCluster> judged;
    private List<SnapshotSet> sets;
    private Proposals proposals;
    private QuorumJudgement judgement;

    /** Why the commands were refused that were tried since the last step. */
    private final List<Problem> refusals = new ArrayList<>();

    /** A newer set than any that could be restored. */
    private String passedBy = "";

    PlanBuilder(PlanningState account) {
        standAt(account, account.judgement());
    }

    /** Goes on from what comes about without a step. */
    void standAt(Facts facts) {
        PlanningState next = account.with(facts);
        standAt(next, next.judgement());
    }

    private void standAt(PlanningState next, QuorumJudgement judgement) {
        account = next;
        judged = judgement.judge(account.etcds());
        sets = SnapshotSets.withOtherTools(account.cluster(), account.facts(), Optional.empty());
        Proposals.Options options =
                new Proposals.Options(
                        account.asked(), VolumeSpec.Wish.NONE, Set.of(), this::proofOf);
        proposals = new Proposals(judgement, sets, options);
        this.judgement = judgement;
    }

    /** No member starts from the snapshot of an empty volume. */
    private SetProof proofOf(SnapshotSet set) {
        Map<String, Problem> against = new HashMap<>();
        for (SnapshotSet.Part part : set.parts()) {
            if (facts().isBlank(part.sourceVolume())) {
                String id = part.snapshot().id();
                against.put(
                        id,
                        Problem.error(
                                ProblemCode.NO_FILE_SYSTEM, id, "its source volume is empty"));
            }
        }
        SetProof proof = account.proofs().apply(set);
        if (!proof.isRead()) {
            against.putAll(idleTwins(set));
        }
        return proof.without(against);
    }

    /**
     * The printed line reads the set, and takes the newer log of two volumes of a member. Until
     * then the way goes on with the one that a node held.
     */
    private static Map<String, Problem> idleTwins(SnapshotSet set) {
        Set<String> held = new HashSet<>();
        List<SnapshotSet.Part> idle = new ArrayList<>();
        for (SnapshotSet.Part part : set.parts()) {
            if (part.snapshot().tags().containsKey(OwnTags.AT_REST)) {
                idle.add(part);
            } else if (!SnapshotRecord.isMaybeEmpty(part.snapshot())) {
                held.add(part.member());
            }
        }
        Map<String, Problem> twins = new HashMap<>();
        for (SnapshotSet.Part part : idle) {
            String id = part.snapshot().id();
            if (held.contains(part.member())) {
                twins.put(
                        id,
                        Problem.error(
                                Reason.Code.DUPLICATE_MEMBER,
                                id,
                                "its source volume was not attached"));
            }
        }
        return twins;
    }

    List<Step> steps() {
        return steps;
    }

    PlanningState account() {
        return account;
    }

    Facts facts() {
        return account.facts();
    }

    List<EtcdCluster> judged() {
        return judged;
    }

    /** With the etcd clusters that no option has named. */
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

    RunningQuorum serving(EtcdCluster etcd) {
        return account.serving(etcd);
    }

    Nodes nodes() {
        return nodes(facts());
    }

    private Nodes nodes(Facts facts) {
        return new Nodes(facts, account.cluster(), judged.get(0).generation());
    }

    List<Problem> refusals() {
        return refusals;
    }

    boolean isHome() {
        return account.distance(judged) == 0;
    }

    /** The facts, once it is known what these volumes hold. */
    Facts knowing(Map<String, Content> more) {
        Map<String, Content> contents = new HashMap<>(facts().contents());
        contents.putAll(more);
        return facts().withContents(contents);
    }

    /** Whether the step to these facts lets a quorum form that lacks acknowledged writes. */
    boolean forgets(Facts after) {
        if (after.contents().isEmpty()) {
            return false;
        }
        // No step is to blame for a quorum that has formed already.
        List<EtcdCluster> down = new ArrayList<>(all());
        down.removeIf(etcd -> holdings().hasFormed(etcd.etcd()));
        List<String> etcds = down.stream().map(EtcdCluster::etcd).toList();
        Nodes nodes = nodes(after);
        Facts started = nodes.started(etcds, nodes.running(), account.now());
        return etcds.stream().anyMatch(Ledger.of(started, account.cluster()).holdings()::mayForget);
    }

    void take(Step step, Facts after) {
        PlanningState next = account.with(after);
        take(step, next, next.judgement());
    }

    private void take(Step step, PlanningState next, QuorumJudgement judgement) {
        steps.add(step);
        refusals.clear();
        standAt(next, judgement);
    }

    /** Takes the step if the command would do it, and if it leads nearer. */
    boolean take(Proposal proposal, String does, int seconds) {
        refusals.addAll(proposal.refusals());
        if (!proposal.helps()) {
            return false;
        }
        PlanningState after = account.with(proposal.after(account.now()));
        QuorumJudgement judgement = after.judgement();
        int left = after.distance(judgement.judge(after.etcds()));
        // Right tags are nearer, also where they bring a worse verdict to light.
        boolean isOfTags = proposal.kind() == Kind.FIX_TAGS || proposal.kind() == Kind.RETIRE;
        if (!isOfTags && !clearsTheWay(proposal) && left >= account.distance(judged)) {
            return false;
        }
        if (proposal.kind() != Kind.RETIRE && forgets(after.facts())) {
            return false;
        }
        // The data tells which members have the newest writes, and whose volume is whose.
        boolean restsOnData = account.isRead() && !account.facts().contents().isEmpty();
        boolean inspects = proposal.kind() == Kind.RESTORE || restsOnData;
        Step step = new CommandStep.Change(proposal, inspects, does, seconds);
        take(step, after, judgement);
        steps.addAll(RestartAfterRetag.steps(proposal.plan().changes(), ledger()));
        return true;
    }

    /** Whether it rolls back a restore beside whose rest every other command is refused. */
    private boolean clearsTheWay(Proposal proposal) {
        return proposal.kind() == Kind.ROLLBACK
                && refusals.stream().anyMatch(refusal -> refusal.is(ProblemCode.DISCARD_BEGUN));
    }

    /** A step of runbooks/commands.sh for these nodes. */
    Step onNodes(
            Operation operation, List<String> nodes, Set<String> etcds, String does, int seconds) {
        return operation.on(nodes().typed(nodes), etcds, does, seconds);
    }

    void stop(Set<String> etcds, List<String> nodes, String does) {
        take(onNodes(Operation.STOP_ETCD, nodes, etcds, does, 60), nodes().stopped(etcds, nodes));
    }

    /** Stops every node, because one that keeps running could take a volume that becomes free. */
    void stopAll(Set<String> etcds) {
        List<String> nodes = nodes().running().stream().map(Instance::id).toList();
        stop(etcds, nodes, "stop etcd " + String.join(" and ", etcds) + ", detach the volumes");
    }

    void passBy(String set) {
        passedBy = set;
    }

    /** What a person must decide, where no step helps. */
    QuestionStep question() {
        return passedBy.isEmpty()
                ? Question.of(facts(), worst(), refusals)
                : Question.goBack(worst(), passedBy);
    }

    EtcdCluster worst() {
        return judged.stream().max(Comparator.comparing(EtcdCluster::verdict)).orElseThrow();
    }

    /** Adds a step whose result is unknown, so that no further step can be planned. */
    void end(Step last) {
        steps.add(last);
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }
}
