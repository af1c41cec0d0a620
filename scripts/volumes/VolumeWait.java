package scripts.volumes;

import aws.AwsFailure;
import aws.Retries;

import change.Lookout;

import cluster.Facts;
import cluster.Volume;

import process.Stop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Waits for new volumes. EC2's own waiter sleeps for 15 s, and misses a volume that has failed. */
final class VolumeWait {
    /** Most volumes are available within 1.5 s. */
    private static final List<Duration> INTERVALS =
            List.of(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(2));

    /** EC2 may not list a new volume at once. One that is missing from this many reads is gone. */
    private static final int UNSEEN = 5;

    private final Lookout lookout;
    private final Stop stop;
    private final Duration timeout;
    private final Set<String> created = new HashSet<>();
    private final Set<String> alive = new HashSet<>();
    private final Map<String, Integer> unseen = new HashMap<>();
    private Facts counted;

    VolumeWait(Lookout lookout, Stop stop, Duration timeout) {
        this.lookout = lookout;
        this.stop = stop;
        this.timeout = timeout;
    }

    void expect(String id) {
        created.add(id);
    }

    boolean wasSeenAlive(String id) {
        return alive.contains(id);
    }

    Optional<Facts> lastSeen() {
        return Optional.ofNullable(counted);
    }

    AwsFailure failureOf(String id) {
        return AwsFailure.volumeFailed(id, state(lookout.now(), id));
    }

    /**
     * Waits for one volume, or until the run is interrupted.
     *
     * @return false if the volume is gone or in error
     */
    boolean awaitUsable(String id) {
        List<String> states = new ArrayList<>();
        boolean isSettled =
                stop.poll(
                        timeout,
                        INTERVALS,
                        () -> {
                            String state = state(look(!states.isEmpty()), id);
                            states.add(state);
                            boolean isGone = unseen.getOrDefault(id, 0) >= UNSEEN;
                            return !state.equals("creating") && (!state.isEmpty() || isGone);
                        });
        if (!isSettled && stop.isAsked()) {
            return true;
        }
        String state = states.get(states.size() - 1);
        if (!isSettled) {
            throw AwsFailure.volumeFailed(id, state);
        }
        return state.equals("available") || state.equals("in-use");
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
        for (String id : created) {
            if (now.volume(id).isEmpty()) {
                unseen.merge(id, 1, Integer::sum);
            }
        }
    }

    private static String state(Facts facts, String id) {
        return facts.volume(id).map(Volume::state).orElse("");
    }
}
