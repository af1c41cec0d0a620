package recovery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the points at which a series interrupts recover: a fixed sample, or with KILLS=all every
 * one.
 */
final class Kills {
    private static final boolean TAKES_ALL = "all".equals(System.getenv("KILLS"));

    /** One run of a series. */
    interface Run {
        /** Returns false if recover has ended before this point. */
        boolean isKilledAt(int point) throws Exception;
    }

    private Kills() {}

    /** For a series whose length only its runs show. The points are counted from 1. */
    static void at(List<Integer> sample, Run run) throws Exception {
        if (!TAKES_ALL) {
            for (int point : sample) {
                assertTrue(run.isKilledAt(point), "it has ended before point " + point);
            }
            return;
        }
        atEveryPoint(Collections.max(sample), run);
    }

    /** Fails if the series has fewer points than the minimum. */
    static void atEveryPoint(int minimum, Run run) throws Exception {
        int point = 1;
        while (run.isKilledAt(point)) {
            point++;
        }
        assertTrue(point > minimum, "it has ended before point " + point);
    }

    /** The last point, and those before it at this distance. */
    static <T> Stream<T> sample(List<T> all, int distance) {
        return IntStream.range(0, all.size())
                .filter(n -> TAKES_ALL || (all.size() - 1 - n) % distance == 0)
                .mapToObj(all::get);
    }
}
