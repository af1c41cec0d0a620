package scripts.volumes;

import account.Volume;

import aws.AwsFailure;
import aws.Retries;

import change.Lookout;

import cluster.Facts;

import process.Stop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Waits for new volumes. EC2's own waiter sleeps for 15 s, and misses a volume that has failed. */
final class VolumeWait {
    /** Most volumes are available within 1.5 s. */
    private static final List<Duration> INTERVALS =
            Stream.of(500, 1_000, 2_000, 2_000, 2_000, 5_000).map(Duration::ofMillis).toList();

    /** EC2 mostly lists a new volume within this many reads, but may take minutes. */
    private static final int USUAL_MISSES = 5;

    private final Lookout lookout;
    private final Stop stop;
    private final Duration timeout;
    private final Consumer<String> say;
    private final Map<String, Long> sinceNanos = new HashMap<>();
    private final Set<String> alive = new HashSet<>();
    private final Map<String, Integer> unseen = new HashMap<>();
    private final Set<String> announced = new HashSet<>();
    private Facts counted;

    /**
     * @param timeout how long a new volume may take to become available
     */
    VolumeWait(Lookout lookout, Stop stop, Duration timeout, Consumer<String> say) {
        this.lookout = lookout;
        this.stop = stop;
        this.timeout = timeout;
        this.say = say;
    }

    /** The volume's timeout begins now. */
    void expect(String id) {
        sinceNanos.putIfAbsent(id, stop.nanos());
    }

    boolean wasSeenAlive(String id) {
        return alive.contains(id);
    }

    Optional<Facts> lastSeen() {
        return Optional.ofNullable(counted);
    }

    /** Empty if EC2 does not list the volume. */
    String stateOf(String id) {
        return state(lookout.now(), id);
    }

    /**
     * Waits for one volume, or until the run is interrupted.
     *
     * @param isDropped is asked while EC2 does not list the volume
     * @return false if the volume is gone or in error
     * @throws AwsFailure with the code VOLUME_FAILED after the timeout
     */
    boolean awaitUsable(String id, BooleanSupplier isDropped) {
        expect(id);
        List<String> states = new ArrayList<>();
        Duration left = timeout.minusNanos(stop.nanos() - sinceNanos.get(id));
        // This machine may have slept since the last read, which then cannot be the final one.
        boolean isLate = left.compareTo(Duration.ZERO) <= 0;
        boolean isSettled =
                stop.poll(
                        left,
                        INTERVALS,
                        () -> {
                            String state = state(look(isLate || !states.isEmpty()), id);
                            states.add(state);
                            return state.isEmpty()
                                    ? isGone(id, isDropped)
                                    : !state.equals("creating");
                        });
        if (!isSettled && stop.isAsked()) {
            return true;
        }
        String state = states.getLast();
        if (!isSettled) {
            throw AwsFailure.volumeFailed(id, state);
        }
        return state.equals("available") || state.equals("in-use");
    }

    private boolean isGone(String id, BooleanSupplier isDropped) {
        if (unseen.getOrDefault(id, 0) < USUAL_MISSES) {
            return false;
        }
        boolean isGone = isDropped.getAsBoolean();
        if (!isGone && announced.add(id)) {
            say.accept(
                    "Still waiting for EC2 to list "
                            + id
                            + ". If it never does, check that you may use its KMS key");
        }
        return isGone;
    }

    /** One read counts for all new volumes, because EC2 creates them in parallel. */
    private Facts look(boolean again) {
        Facts now = Retries.asked(stop, () -> again ? lookout.look() : lookout.now());
        if (now != counted) {
            count(now);
            counted = now;
        }
        return now;
    }

    /** Remembers which volumes were seen alive, and how often a new one was not seen. */
    private void count(Facts now) {
        for (Volume volume : now.volumes()) {
            if (volume.exists() && !volume.isInError()) {
                alive.add(volume.id());
            }
        }
        for (String id : sinceNanos.keySet()) {
            if (now.volume(id).isEmpty()) {
                unseen.merge(id, 1, Integer::sum);
            }
        }
    }

    private static String state(Facts facts, String id) {
        return facts.volume(id).map(Volume::state).orElse("");
    }
}
