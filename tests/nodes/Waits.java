package nodes;

import scripts.recovery.nodes.NodeCommands.Exit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The functions that wait for the nodes. Nothing happens meanwhile, so they answer at once. */
public final class Waits {
    private static final long PART = 20;

    private final Machines machines;
    private final ControlPlane plane;
    private final List<String> unfulfilled = new ArrayList<>();
    private long longest;

    Waits(Machines machines, ControlPlane plane) {
        this.machines = machines;
        this.plane = plane;
    }

    /** The functions that have waited, and not for their result. */
    public List<String> unfulfilled() {
        return unfulfilled;
    }

    /** In seconds. */
    public long longest() {
        return longest;
    }

    Exit forLeader(Call call, String etcd) {
        boolean isUp = machines.named(call).stream().anyMatch(plane.quorum(etcd)::serves);
        return isUp ? Exit.SUCCESS : part(call, 300, etcd + " has no leader");
    }

    Exit forMembers(Call call, String etcd) {
        return difference(call, etcd).map(reason -> part(call, 600, reason)).orElse(Exit.SUCCESS);
    }

    Exit forSameData(Call call, String etcd) {
        return difference(call, etcd).map(reason -> giveUp(call, reason)).orElse(Exit.SUCCESS);
    }

    Exit forMounts(Call call, String etcd) {
        return forAll(
                call,
                node ->
                        machines.member(etcd, node)
                                .filter(member -> member.pod().cannotMount || member.hasMounted())
                                .isPresent(),
                "a node has not attached a volume yet");
    }

    Exit forApiServers(Call call) {
        return forAll(
                call,
                plane::isApiReady,
                "the API server is not ready. Failed checks: informer-sync");
    }

    private Exit forAll(Call call, Predicate<String> holds, String reason) {
        return !call.nodes().isEmpty() && call.nodes().stream().allMatch(holds)
                ? Exit.SUCCESS
                : part(call, 300, reason);
    }

    private Optional<String> difference(Call call, String etcd) {
        List<String> nodes = machines.named(call);
        if (nodes.isEmpty() || !nodes.stream().allMatch(plane.quorum(etcd)::serves)) {
            return Optional.of(etcd + ": not all members responded");
        }
        return Optional.of(etcd + ": the members have DIFFERENT DATA")
                .filter(any -> !plane.quorum(etcd).agrees(nodes));
    }

    Exit part(Call call, long limit, String reason) {
        long waited = call.variable("ETCD_OPS_WAITED").map(Long::valueOf).orElse(limit);
        longest = Math.max(longest, Math.min(waited + PART, limit));
        Exit failure = giveUp(call, reason);
        return waited < limit ? Exit.STILL_WAITING : failure;
    }

    private Exit giveUp(Call call, String reason) {
        unfulfilled.add(call.function());
        return call.fail(reason);
    }
}
