package recovery;

import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The seeds of a random test. */
final class Seeds {
    private Seeds() {}

    /** Those that the variable lists, such as 1-200,317, or else the sample. */
    static IntStream of(String variable, String sample) {
        return Stream.of(System.getenv().getOrDefault(variable, sample).split(","))
                .map(range -> Stream.of(range.split("-")).map(Integer::valueOf).toList())
                .flatMapToInt(
                        ends -> IntStream.rangeClosed(ends.get(0), ends.get(ends.size() - 1)));
    }
}
