package recovery;

import practice.PracticeClock;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The record and the lock of recover on simulated nodes. {@link NodeFilesTest} runs the real ones.
 */
final class RecordsAndLocks {
    private record Lock(Instant expiry, String run, String machine, String rest) {}

    /** By node or volume, in Base64. */
    final Map<String, String> records = new HashMap<>();

    private final Map<String, Lock> locks = new HashMap<>();
    private final PracticeClock clock;

    RecordsAndLocks(PracticeClock clock) {
        this.clock = clock;
    }

    static boolean handles(List<String> call) {
        return call.get(0).equals("on_nodes") && call.get(1).matches("(write_record|take_lock) .*");
    }

    /** Whether another run than the caller's has locked one of the nodes. */
    boolean refuses(Map<String, String> variables, List<String> nodes, Consumer<String> output) {
        String run = variables.getOrDefault("ETCD_OPS_RUN", "");
        for (String node : nodes) {
            if (!run.isEmpty() && locks.containsKey(node) && !locks.get(node).run.equals(run)) {
                output.accept(node + ": another recovery has taken over");
                return true;
            }
        }
        return false;
    }

    /**
     * @param mounted the volumes of a node
     */
    boolean run(List<String> call, Function<String, List<String>> mounted) {
        String[] words = call.get(1).split(" ", 5);
        boolean isSuccess = true;
        for (String node : call.subList(2, call.size())) {
            if (words[0].equals("write_record")) {
                records.put(node, words[1]);
                mounted.apply(node).forEach(volume -> records.put(volume, words[1]));
                continue;
            }
            Lock old = locks.get(node);
            if (old == null || !old.expiry.isAfter(clock.now()) || old.machine.equals(words[3])) {
                Instant expiry = clock.now().plusSeconds(Long.parseLong(words[1]));
                locks.put(node, new Lock(expiry, words[2], words[3], words[4]));
            } else {
                isSuccess = false;
            }
        }
        return isSuccess;
    }

    void describe(String node, List<String> mounted, Consumer<String> out) {
        Lock lock = locks.get(node);
        if (lock != null) {
            long left = Duration.between(clock.now(), lock.expiry).toSeconds();
            out.accept("lock=" + left + " " + lock.run + " " + lock.machine + " " + lock.rest);
        }
        if (records.containsKey(node)) {
            out.accept("record=" + records.get(node));
        }
        for (String volume : mounted) {
            if (records.containsKey(volume)) {
                out.accept(volume + ".record=" + records.get(volume));
            }
        }
    }

    /** The runs so far came from another machine than the next one. */
    void changeMachine() {
        locks.replaceAll((node, lock) -> new Lock(lock.expiry, lock.run, "other", lock.rest));
    }

    void reboot() {
        locks.clear();
    }

    void loseRootVolumes() {
        reboot();
        records.keySet().removeIf(place -> place.startsWith("i-"));
    }
}
