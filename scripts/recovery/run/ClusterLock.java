package scripts.recovery.run;

import output.TimeText;

import process.Clock;
import process.Daemon;

import scripts.recovery.nodes.NodeLocks;
import scripts.recovery.state.Check;
import scripts.recovery.state.Check.Remedy;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LockHolder;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import tags.ProblemCode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Allows one recovery of a cluster at a time. The lock is held on every node that answers, and
 * expires unless it is renewed. A node refuses the commands of a run that has lost it.
 *
 * <p>It expires by each node's uptime, so that no clocks are compared.
 */
final class ClusterLock implements AutoCloseable {
    private static final Duration VALID_FOR = Duration.ofSeconds(100);
    private static final Duration RENEWED_AFTER = Duration.ofSeconds(20);
    private static final Remedy HINT = Remedy.see("undo-a-recovery.md", "Another recovery");

    private final MachineLock local;
    private final NodeLocks nodes;
    private final Clock clock;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> Daemon.of("recover-lock", task));
    private volatile List<String> held = List.of();

    ClusterLock(MachineLock local, NodeLocks nodes, Clock clock) {
        this.local = local;
        this.nodes = nodes;
        this.clock = clock;
    }

    /** Takes nothing, so that a plan can say who is running. */
    Check check(Observation now) throws IOException {
        if (now.reachable().isEmpty()) {
            String unprotected =
                    "No node can be reached, so nothing prevents a second recovery from another"
                            + " machine. Until a node runs, progress is recorded only on this one.";
            Remedy hint = Remedy.of("Make sure that nobody else runs recover.");
            return new Check("lock", List.of(unprotected), hint, false);
        }
        Optional<LockHolder> other = otherRun(now);
        boolean hasDiedHere = other.isPresent() && local.hasOutlived(other.get().machine());
        List<String> failures =
                other.filter(any -> !hasDiedHere).map(ClusterLock::inProgress).stream().toList();
        return new Check("lock", failures, HINT, true);
    }

    private Optional<LockHolder> otherRun(Observation now) {
        return now.machines()
                .flatMap(machine -> machine.lock().stream())
                .filter(holder -> holder.isLive() && !holder.run().equals(nodes.run()))
                .max(Comparator.comparing(LockHolder::left));
    }

    private static String inProgress(LockHolder other) {
        return ("Another recovery is in progress, run by %s since %s UTC. If that run has died, its"
                        + " lock expires in %d s.")
                .formatted(
                        other.operator(), TimeText.minute(other.since()), other.left().toSeconds());
    }

    void acquire(Observation now) throws Halt, IOException {
        if (!local.acquire()) {
            throw new Halt(
                    ProblemCode.CHECK_FAILED, "Another recovery is in progress on this machine.");
        }
        extendTo(now);
        clock.schedule(timer, this::renew, RENEWED_AFTER);
    }

    /** Locks the nodes that were launched or rebooted. Throws if another run has taken over. */
    void extendTo(Observation now) throws Halt, IOException {
        List<String> unlocked = new ArrayList<>();
        // A node that is to be stopped may first have to try its volume again.
        List<Node> needed = new ArrayList<>(now.reachable());
        FailedVolume.in(now).stream()
                .filter(failed -> failed.isOnNodeToStop() && failed.mayWorkAgain())
                .flatMap(failed -> failed.holder().stream())
                .distinct()
                .forEach(needed::add);
        for (Node node : needed) {
            Optional<LockHolder> holder = node.machine().orHalt().lock();
            if (holder.filter(each -> each.run().equals(nodes.run())).isPresent()) {
                continue;
            }
            if (holder.isPresent() && held.contains(node.id())) {
                held = List.of();
                throw new Halt(
                        ProblemCode.CHECK_FAILED,
                        "Another recovery has taken over, run by " + holder.get().operator() + ".");
            }
            unlocked.add(node.id());
        }
        held = now.reachable().stream().map(Node::id).toList();
        if (!unlocked.isEmpty()) {
            nodes.take(unlocked, local.machine(), VALID_FOR);
        }
    }

    /** A renewal that fails is not an error yet. The next round sees who holds the lock. */
    private synchronized void renew() {
        if (!timer.isShutdown()) {
            nodes.renew(held, VALID_FOR);
            clock.schedule(timer, this::renew, RENEWED_AFTER);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        timer.shutdownNow();
        try (local) {
            nodes.renew(held, Duration.ZERO);
        }
    }
}
