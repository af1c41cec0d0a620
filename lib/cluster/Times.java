package cluster;

import java.time.Duration;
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

    /** An age for a sentence: "3 days". */
    public static String inWords(Duration age) {
        return rounded(age, " min", " hours", " days");
    }

    /** In the largest of these units of which it has two. */
    public static String rounded(Duration age, String minutes, String hours, String days) {
        if (age.toDays() >= 2) {
            return age.toDays() + days;
        }
        return age.toHours() >= 2 ? age.toHours() + hours : Math.max(0, age.toMinutes()) + minutes;
    }
}
