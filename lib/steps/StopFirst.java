package steps;

import account.Instance;

import cluster.Facts;
import cluster.PlannedChange;

import report.Problem;

import restore.Proposal;

import tags.Generation;
import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Predicts what a command that a running etcd blocks would do once that etcd is stopped. Nobody
 * should take the API down for a command that is then refused for another reason.
 *
 * @param afterwards what the same command proposes after the stop
 */
public record StopFirst(NodeStep stop, Proposal afterwards) {
    /**
     * A restore from snapshots needs every node stopped, because a running one would attach a new
     * volume at once. For other commands, the nodes that hold the blocking volumes are enough.
     *
     * @param planner what the command proposes for other facts
     * @return empty if no etcd on a control-plane node blocks the command
     */
    public static Optional<StopFirst> of(Proposal refused, Function<Facts, Proposal> planner) {
        List<String> running =
                refused.facts().runningNodes(refused.cluster()).stream().map(Instance::id).toList();
        List<String> holders = holders(refused);
        boolean isBlocked = !holders.isEmpty() || refused.isRefusedFor(ProblemCode.LIVE_QUORUM);
        if (!isBlocked || !running.containsAll(holders)) {
            return Optional.empty();
        }
        List<String> nodes = refused.kind() == Proposal.Kind.RESTORE ? running : holders;
        return Optional.of(stopping(nodes, refused, planner));
    }

    private static List<String> holders(Proposal refused) {
        return refused.refusals().stream()
                .filter(refusal -> refusal.is(ProblemCode.STILL_ATTACHED))
                .flatMap(refusal -> refused.facts().volume(refusal.resource()).stream())
                .flatMap(volume -> volume.attachedTo().stream())
                .toList();
    }

    private static StopFirst stopping(
            List<String> nodes, Proposal refused, Function<Facts, Proposal> planner) {
        SortedSet<String> etcds = new TreeSet<>();
        refused.plan().changes().stream().map(PlannedChange::etcd).forEach(etcds::add);
        refused.restore().ifPresent(restore -> etcds.addAll(restore.etcds()));
        // The generation decides only which volumes a node attaches.
        Nodes all = new Nodes(refused.facts(), refused.cluster(), Generation.ETCD_MANAGER);
        NodeStep stop =
                NodeStep.Operation.STOP_ETCD.on(all.asTargets(nodes), etcds, "stop etcd", 60);
        return new StopFirst(stop, planner.apply(all.afterStop(etcds, nodes)));
    }

    /** Whether the command then has a plan that it accepts. */
    public boolean helps() {
        return refusal().isEmpty() && !afterwards.plan().open(afterwards.facts()).isEmpty();
    }

    /** Why it does not help. */
    public String obstacle() {
        return refusal()
                .map(why -> "the command would then fail with " + why.code() + ": " + why.summary())
                .orElse("the command would then have nothing to change");
    }

    /** SET_NOT_NAMED refuses only --yes, and the plan names the set. */
    private Optional<Problem> refusal() {
        return afterwards.refusals().stream()
                .filter(refusal -> !refusal.is(ProblemCode.SET_NOT_NAMED))
                .findFirst();
    }
}
