package scripts.recovery.nodes;

import scripts.recovery.state.Halt;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Takes and renews one run's lock on the nodes. */
public final class NodeLocks {
    /** With this variable, a node refuses the command if another run has locked it. */
    static final String RUN = "ETCD_OPS_RUN";

    private final String run = UUID.randomUUID().toString();
    private final NodeCommands commands;
    private final String operator;
    private final Instant since;
    private volatile String machine = "";

    /**
     * @param operator one shell word
     */
    public NodeLocks(NodeCommands commands, String operator, Instant since) {
        this.commands = commands;
        this.operator = operator;
        this.since = since;
    }

    public String run() {
        return run;
    }

    /** Fails on a node that a live run from another machine has locked. */
    public void take(List<String> nodes, String ownMachine, Duration validFor) throws Halt {
        machine = ownMachine;
        Optional<String> failure =
                commands.run(Map.of("ETCD", "main"), call(nodes, validFor)).failure();
        if (failure.isPresent()) {
            throw new Halt(ProblemCode.CHECK_FAILED, "Cannot lock the cluster. " + failure.get());
        }
    }

    /**
     * Leaves the lock of another run alone.
     *
     * @param validFor zero releases the lock
     */
    public void renew(List<String> nodes, Duration validFor) {
        if (!nodes.isEmpty()) {
            commands.runDespiteInterrupt(Map.of("ETCD", "main", RUN, run), call(nodes, validFor));
        }
    }

    private List<String> call(List<String> nodes, Duration validFor) {
        String seconds = Long.toString(validFor.toSeconds());
        String start = Long.toString(since.getEpochSecond());
        return NodeCommands.onNodes(nodes, "take_lock", seconds, run, machine, start, operator);
    }
}
