package support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What must hold after every run of recover. The facts come from the nodes, not from its report.
 */
public final class RecoveryRules {
    private static final Pattern OPEN_QUESTION =
            Pattern.compile(
                    "CLUSTER_RESET|MEMBERS_DISAGREE|DIFFERENT DATA|DECISION_NEEDED|QUORUM_ANSWERS|MARKER_MISSING|COMMAND_WAITING|the quorum is only at|Newer data may exist");

    /** The run has lost AWS or its lock, so it may change nothing more. */
    static final Pattern CUT_OFF =
            Pattern.compile(
                    "The recovery is unfinished|has taken over|record of another recovery"
                            + "|your AWS credentials have expired");

    /** For real nodes, with the shell functions loaded. {@link #factsOf} reads its output. */
    public static final String ASK_NODES =
            "on_nodes 'for ETCD in main events; do answers_read >/dev/null 2>&1 && echo $ETCD; done;"
                    + " [ -z \"$(pod_processes kube-apiserver)\" ] || echo api' $(nodes) 2>/dev/null || :";

    /** Simulated nodes that know their own state. */
    public interface Witness {
        /** Empty if the run was killed. */
        Optional<Facts> facts();

        ClusterWatcher watcher();
    }

    /**
     * @param hasQuorums whether main and events each have a serving quorum
     * @param hasOwnData whether main has the cluster's own data, and its members agree
     * @param hasUnreadCopy whether a connection has kept the run from reading a member's files
     */
    public record Facts(
            boolean hasQuorums, boolean runsApiServer, boolean hasOwnData, boolean hasUnreadCopy) {}

    private RecoveryRules() {}

    /** On real nodes, the tests check the keys themselves. */
    public static Facts factsOf(List<String> answer) {
        return new Facts(
                answer.containsAll(List.of("main", "events")), answer.contains("api"), true, false);
    }

    public static void checkApi(Facts facts, String context) {
        assertTrue(
                !facts.hasQuorums() || facts.runsApiServer(),
                "A quorum is enough for the API.\n" + context);
    }

    public static void check(Facts facts, Harness.Ran ran, List<String> options) {
        if (isAllClear(ran) && !options.contains("--abort")) {
            assertTrue(facts.hasOwnData(), "Serving is not healthy.\n" + ran.shown());
        }
        boolean isExcused =
                ran.code() != 0
                        && (OPEN_QUESTION.matcher(ran.shown()).find()
                                || CUT_OFF.matcher(ran.shown()).find());
        if (hasFinished(ran) && !isExcused) {
            checkApi(facts, ran.shown());
        }
        if (facts.hasUnreadCopy() && !options.contains("--to")) {
            assertTrue(
                    ran.code() >= 20 && ran.shown().contains("Cannot copy"),
                    "Our failure is not the data's.\n" + ran.shown());
        }
    }

    /** Whether it has taken steps and ended by itself, or has found nothing to do. */
    public static boolean hasFinished(Harness.Ran ran) {
        return isAllClear(ran) || ran.code() == 21 && ran.err().contains("Step 1/");
    }

    static boolean isAllClear(Harness.Ran ran) {
        return ran.code() == 0 && !ran.out().matches("(?si).{0,200}planned.*");
    }
}
