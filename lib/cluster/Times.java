package cluster;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/** The first and the last of several times. */
public final class Times {
    private Times() {}

    public static <T> Optional<Instant> earliest(Collection<T> all, Function<T, Instant> time) {
        return all.stream().map(time).min(Comparator.naturalOrder());
    }

    public static <T> Optional<Instant> latest(Collection<T> all, Function<T, Instant> time) {
        return all.stream().map(time).max(Comparator.naturalOrder());
    }
}
