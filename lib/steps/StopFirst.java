package steps;

import account.Instance;
import account.Volume;

import cluster.Content;
import cluster.Facts;
import cluster.Ledger;
import cluster.PlannedChange;
import cluster.QuorumJudgement;

import report.Problem;

import restore.Proposal;

import tags.ProblemCode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Predicts what a command that a running etcd blocks would do once that etcd is stopped. Nobody
 * should take the API down for a command that is then refused for another reason.
 *
 * @param attached the volumes that the stop detaches
 * @param afterwards what the same command proposes after the stop
 */
public record StopFirst(
        Proposal refused, Step.OnNodes stop, List<Volume> attached, Proposal afterwards) {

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
        return Optional.of(stopping(Set.copyOf(nodes), refused, planner));
    }

    private static List<String> holders(Proposal refused) {
        return refused.refusals().stream()
                .filter(refusal -> refusal.is(ProblemCode.STILL_ATTACHED))
                .flatMap(refusal -> refused.facts().volume(refusal.resource()).stream())
                .flatMap(volume -> volume.attachedTo().stream())
                .toList();
    }

    private static StopFirst stopping(
            Set<String> nodes, Proposal refused, Function<Facts, Proposal> planner) {
        SortedSet<String> etcds = new TreeSet<>();
        refused.plan().changes().stream().map(PlannedChange::etcd).forEach(etcds::add);
        refused.restore().ifPresent(restore -> etcds.addAll(restore.etcds()));
        Facts facts = refused.facts();
        List<Volume> attached =
                facts.volumes().stream()
                        .filter(volume -> volume.attachedTo().filter(nodes::contains).isPresent())
                        .filter(volume -> etcds.stream().anyMatch(volume::isTaggedFor))
                        .toList();
        List<Volume> after =
                facts.volumes().stream().map(v -> attached.contains(v) ? v.free() : v).toList();
        Step.OnNodes stop = new Step.OnNodes("stop_etcd", nodes, etcds, "stop etcd");
        return new StopFirst(refused, stop, attached, planner.apply(facts.withVolumes(after)));
    }

    public boolean helps() {
        return obstacle().isEmpty();
    }

    /** Why etcd must not be stopped for this command. */
    public Optional<String> obstacle() {
        // SET_NOT_NAMED refuses only --yes, and the plan names the set.
        for (Problem why : afterwards.refusals()) {
            if (!why.is(ProblemCode.SET_NOT_NAMED) || afterwards.restore().isEmpty()) {
                String then = "the command would then fail with %s: %s";
                return Optional.of(then.formatted(why.code(), why.summary()));
            }
        }
        if (afterwards.plan().open(afterwards.facts()).isEmpty()) {
            return Optional.of("the command would then have nothing to change");
        }
        return stopsQuorum() ? Optional.of("a running quorum needs that node") : Optional.empty();
    }

    /** Only a rollback, and a restore that keeps no survivor, replace a quorum on purpose. */
    boolean stopsQuorum() {
        Facts facts = refused.facts();
        return switch (refused.kind()) {
            case RETIRE, CREATE_EMPTY -> isNeededByData() || isNeededUnread();
            case RESTORE ->
                    attached.stream().anyMatch(facts::servesAlone)
                            && refused.restore()
                                    .filter(it -> it.etcds().stream().anyMatch(it::keepsSurvivor))
                                    .isPresent();
            case ROLLBACK, FIX_TAGS -> false;
        };
    }

    /** The stop also ends a member that runs on a volume without tags. */
    private boolean isNeededByData() {
        Facts facts = refused.facts();
        List<Volume> stopped =
                facts.volumes().stream()
                        .filter(volume ->
                                volume.attachedTo().filter(stop.nodes()::contains).isPresent())
                        .filter(volume ->
                                facts.memberByData(volume)
                                        .filter(of -> stop.etcds().contains(of.etcd()))
                                        .isPresent())
                        .toList();
        return Ledger.of(facts, refused.cluster()).holdings().doesQuorumNeed(stopped);
    }

    private boolean isNeededUnread() {
        Map<String, Content> read = refused.facts().contents();
        return attached.stream().anyMatch(volume -> !read.containsKey(volume.id()))
                && mayBeUp(refused.facts()) > mayBeUp(afterwards.facts());
    }

    private long mayBeUp(Facts facts) {
        return QuorumJudgement.judge(facts, refused.cluster(), Optional.empty(), stop.etcds())
                .stream()
                .filter(etcd -> etcd.serving(facts).mayBeUp())
                .count();
    }
}
