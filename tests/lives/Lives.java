package lives;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Many lives, and how often each ended in which way. */
public final class Lives {
    private final Map<String, List<Long>> ends = new TreeMap<>();
    private final Map<String, List<Long>> wrong = new TreeMap<>();

    private final List<Long> asked = new ArrayList<>();
    private int warned;

    private final LongFunction<Plot> plots;

    private Lives(LongFunction<Plot> plots) {
        this.plots = plots;
    }

    /**
     * @param first the seed of the first life; the others follow it
     */
    public static Lives from(long first, int count) {
        return from(first, count, Plot::of);
    }

    static Lives from(long first, int count, LongFunction<Plot> plots) {
        Lives lives = new Lives(plots);
        LongStream.range(first, first + count).parallel().forEach(lives::live);
        return lives;
    }

    private void live(long seed) {
        Life life;
        try {
            life = Life.of(plots.apply(seed));
        } catch (RuntimeException bug) {
            throw new IllegalStateException("life " + seed, bug);
        }
        synchronized (this) {
            warned += life.hasLeftWrites ? 1 : 0;
            if (life.wasAskedNeedlessly) {
                asked.add(seed);
            }
            ends.computeIfAbsent(life.end, end -> new ArrayList<>()).add(seed);
            life.wrong.forEach(k -> wrong.computeIfAbsent(k, kind -> new ArrayList<>()).add(seed));
        }
    }

    /** The smallest story of each kind of fault. */
    public List<String> faults() {
        List<String> stories = new ArrayList<>();
        wrong.forEach((kind, seeds) -> stories.add(story(kind, seeds)));
        return stories;
    }

    /**
     * The faults that must never occur: two volumes for one member, a stopped quorum, and a loss
     * without a warning that needs at most two mishaps.
     */
    List<String> unacceptable() {
        List<String> stories = new ArrayList<>();
        wrong.forEach((kind, seeds) ->
                seeds.stream()
                        .filter(seed -> isUnacceptable(kind, seed))
                        .forEach(seed -> stories.add(story(kind, List.of(seed)))));
        return stories;
    }

    private boolean isUnacceptable(String kind, long seed) {
        if (kind.startsWith("lost: ")) {
            return plots.apply(seed).smallest(life -> life.isOf(kind)).mishaps() <= 2;
        }
        return kind.startsWith("worse: ") || kind.contains("two volumes match one member");
    }

    /** The smallest story of each end. */
    public List<String> stories() {
        List<String> stories = new ArrayList<>();
        ends.forEach((end, seeds) -> stories.add(story(end, seeds)));
        return stories;
    }

    /**
     * The seeds of the lives that ended in a decision, although commands could have healed them.
     */
    List<Long> askedNeedlessly() {
        return List.copyOf(asked);
    }

    /** In how many lives a warning named writes that were then left behind. */
    public int warned() {
        return warned;
    }

    private String story(String kind, List<Long> seeds) {
        long seed = seeds.stream().min(Long::compare).orElseThrow();
        Life life = Life.of(plots.apply(seed).smallest(small -> small.isOf(kind)));
        return kind
                + " ("
                + seeds.size()
                + " times, first in life "
                + seed
                + ")\n  "
                + String.join("\n  ", life.story);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Map<String, List<Long>> kinds : List.of(ends, wrong)) {
            kinds.forEach((k, seeds) -> text.append(String.format("%6d  %s%n", seeds.size(), k)));
        }
        return text + String.format("%6d  of all left writes behind, after a warning%n", warned);
    }
}
