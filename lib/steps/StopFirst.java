package steps;

import cluster.Facts;
import cluster.Generation;
import cluster.Instance;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;

import restore.Proposal;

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
     * Stops only the nodes that hold a blocking volume, if that is enough.
     *
     * @param planner what the command proposes for other facts
     * @return empty if no running etcd blocks the command
     */
    public static Optional<StopFirst> of(Proposal refused, Function<Facts, Proposal> planner) {
        if (!refused.isRefusedFor(ProblemCode.STILL_ATTACHED, ProblemCode.LIVE_QUORUM)) {
            return Optional.empty();
        }
        List<String> running =
                refused.facts().runningNodes(refused.cluster()).stream().map(Instance::id).toList();
        List<String> holders = running.stream().filter(node -> blocks(node, refused)).toList();
        StopFirst fewest = stopping(holders, refused, planner);
        if (fewest.afterwards.isRefusedFor(ProblemCode.STILL_ATTACHED, ProblemCode.LIVE_QUORUM)) {
            return Optional.of(stopping(running, refused, planner));
        }
        return Optional.of(fewest);
    }

    private static boolean blocks(String node, Proposal refused) {
        return refused.refusals().stream()
                .filter(refusal -> refusal.is(ProblemCode.STILL_ATTACHED))
                .flatMap(refusal -> refused.facts().volume(refusal.resource()).stream())
                .anyMatch(volume -> volume.attachedTo().equals(Optional.of(node)));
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
        return afterwards.wouldChange();
    }

    /** Why it does not help. */
    public String obstacle() {
        return afterwards.refusals().stream()
                .findFirst()
                .map(refusal -> "the command would then fail with " + describe(refusal))
                .orElse("the command would then have nothing to change");
    }

    private static String describe(Problem refusal) {
        return refusal.code() + ": " + refusal.summary();
    }
}
