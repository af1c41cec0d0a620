package lives;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;

/**
 * All that a life is played from.
 *
 * @param size an index of {@link #SIZES}
 * @param isFollowed whether somebody pastes the next lines in the end
 * @param pause the time between two recovery steps
 */
record Plot(
        int size,
        boolean isTerraform,
        List<Event> events,
        boolean isFollowed,
        Reads reads,
        Duration pause) {
    /** Each member with the letter of its zone, the smallest cluster first. */
    private static final List<String> SIZES =
            List.of(
                    "a:a",
                    "a:a b:b c:c",
                    "etcd-1:a etcd-2:a etcd-3:a",
                    "a-1:a b-1:b c-1:c a-2:a b-2:b");

    private static final int MOST_EVENTS = 7;
    static final Duration BY_HAND = Duration.ofMinutes(3);

    static Plot of(long seed) {
        Random dice = new Random(seed * 0x9E3779B97F4A7C15L);
        int drawn = dice.nextInt(10);
        int size = drawn < 1 ? 0 : drawn < 8 ? 1 : drawn - 6;
        boolean isTerraform = dice.nextInt(4) == 0;
        List<Event> events = new ArrayList<>();
        // Nearly everybody takes snapshots.
        if (dice.nextInt(5) > 0) {
            events.add(new Event("snapshot-all", dice.nextLong()));
        }
        for (int n = 1 + dice.nextInt(MOST_EVENTS); n > 0; n--) {
            events.add(Vocabulary.draw(dice));
        }
        return new Plot(size, isTerraform, List.copyOf(events), true, Reads.ALLOWED, BY_HAND);
    }

    Plot unfollowed() {
        return new Plot(size, isTerraform, events, false, reads, pause);
    }

    Plot with(Reads other) {
        return new Plot(size, isTerraform, events, isFollowed, other, pause);
    }

    Plot withPause(Duration other) {
        return new Plot(size, isTerraform, events, isFollowed, reads, other);
    }

    /** The same life without any mishap but the first. */
    Plot withOneMishap() {
        List<Event> later = events.stream().filter(Vocabulary::isMishap).skip(1).toList();
        List<Event> kept = events.stream().filter(event -> !later.contains(event)).toList();
        return new Plot(size, isTerraform, kept, isFollowed, reads, pause);
    }

    long mishaps() {
        return events.stream().filter(Vocabulary::isMishap).count();
    }

    Map<String, String> members() {
        Map<String, String> members = new LinkedHashMap<>();
        for (String member : SIZES.get(size).split(" ")) {
            members.put(member.split(":")[0], member.split(":")[1]);
        }
        return members;
    }

    /** Plots that are a little smaller, those with fewer events first. */
    List<Plot> smaller() {
        List<Plot> smaller = new ArrayList<>();
        for (int n = 0; n < events.size(); n++) {
            List<Event> fewer = new ArrayList<>(events);
            fewer.remove(n);
            smaller.add(new Plot(size, isTerraform, fewer, isFollowed, reads, pause));
        }
        if (isTerraform) {
            smaller.add(new Plot(size, false, events, isFollowed, reads, pause));
        }
        for (int less = 0; less < size; less++) {
            smaller.add(new Plot(less, isTerraform, events, isFollowed, reads, pause));
        }
        return smaller;
    }

    /** The smallest life that is like this one. */
    Plot smallest(Predicate<Life> isLike) {
        for (Plot plot : smaller()) {
            if (isLike.test(Life.of(plot))) {
                return plot.smallest(isLike);
            }
        }
        return this;
    }
}
