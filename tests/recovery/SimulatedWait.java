package recovery;

import java.util.Map;
import java.util.function.Consumer;

/** How a wait of {@code runbooks/commands.sh} ends while its members are not up. */
final class SimulatedWait {
    static final long LIMIT = 600;

    private SimulatedWait() {}

    /** Returns the seconds that the run has waited in all. */
    static long fail(Map<String, String> variables, Consumer<String> output) {
        long waited = Long.parseLong(variables.getOrDefault("ETCD_OPS_WAITED", "" + LIMIT));
        output.accept(waited < LIMIT ? "etcd-ops-still-waiting" : "not all members responded");
        return Math.min(waited + 20, LIMIT);
    }
}
