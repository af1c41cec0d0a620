package nodes;

import practice.PracticeClock;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** The record and the lock of recover: write_record, take_lock and refuse_other_run. */
public final class RecordsAndLocks {
    private record Lock(Instant expiry, String run, String machine, String rest) {}

    /** By node or volume, in Base64. */
    public final Map<String, String> records = new HashMap<>();

    private final Map<String, Lock> locks = new HashMap<>();
    private final PracticeClock clock;

    RecordsAndLocks(PracticeClock clock) {
        this.clock = clock;
    }

    /** Whether another run than the caller's has locked this node. */
    boolean refuses(Call call, String node) {
        return locks.containsKey(node)
                && call.variable("ETCD_OPS_RUN")
                        .filter(run -> !run.equals(locks.get(node).run))
                        .isPresent();
    }

    /**
     * Returns false if a live run from another machine has the lock.
     *
     * @param holder the run, its machine, its start time and its operator
     */
    public boolean takeLock(String node, long seconds, String holder) {
        String[] words = holder.split(" ", 3);
        Lock old = locks.get(node);
        boolean isFree =
                old == null || !old.expiry.isAfter(clock.now()) || old.machine.equals(words[1]);
        if (isFree) {
            locks.put(
                    node, new Lock(clock.now().plusSeconds(seconds), words[0], words[1], words[2]));
        }
        return isFree;
    }

    /** As lock_holder prints it. */
    String holder(String node) {
        Lock lock = locks.get(node);
        return lock == null
                ? ""
                : "%d %s %s %s"
                        .formatted(
                                Duration.between(clock.now(), lock.expiry).toSeconds(),
                                lock.run,
                                lock.machine,
                                lock.rest);
    }

    /** The runs so far came from another machine than the next one. */
    public void changeMachine() {
        locks.replaceAll((node, lock) -> new Lock(lock.expiry, lock.run, "other", lock.rest));
    }

    void reboot() {
        locks.clear();
    }

    public void loseRootVolumes() {
        reboot();
        records.keySet().removeIf(place -> place.startsWith("i-"));
    }
}
