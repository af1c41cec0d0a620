package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import history.CopyOrder;

import inspect.KnownCopies.Known;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** What {@link CopyOrder} says about every pair of copies whose writes are known. */
final class ComparedPairs {
    private static final int MOST_UNDECIDED_PERCENT = 6;
    private static final int MOST_FALSE_ALARMS_PERCENT = 4;

    record Pair(Known one, Known other) {
        CopyOrder order() {
            return CopyOrder.of(one.position(), other.position());
        }

        boolean isOfOneHistory() {
            return one.history().equals(other.history());
        }

        boolean isWrong() {
            return order().isYes() && !one.hasEveryObjectOf(other);
        }

        boolean isFalseAlarm() {
            return order() == CopyOrder.LACKS && one.hasEveryWriteOf(other);
        }

        boolean isPreferred() {
            return CopyOrder.isPreferred(one.position(), other.position());
        }

        @Override
        public String toString() {
            return "\n" + one + "\n  " + order() + " " + other;
        }
    }

    private final List<Pair> pairs = new ArrayList<>();

    ComparedPairs(List<Known> all) {
        all.forEach(one -> all.forEach(other -> pairs.add(new Pair(one, other))));
        pairs.removeIf(pair -> pair.one == pair.other);
    }

    List<Pair> those(Predicate<Pair> claim) {
        return pairs.stream().filter(claim).toList();
    }

    /** Prints the figures, and fails for a wrong "includes" or too many other answers. */
    void check(String name) {
        int related = those(Pair::isOfOneHistory).size();
        List<Pair> undecided =
                those(pair -> pair.isOfOneHistory() && pair.order() == CopyOrder.CANNOT_TELL);
        System.out.printf(
                "%s: %d pairs, %d wrong, %d false alarms; of one history %d, undecided %d%n",
                name,
                pairs.size(),
                those(Pair::isWrong).size(),
                those(Pair::isFalseAlarm).size(),
                related,
                undecided.size());
        assertEquals(List.of(), those(Pair::isWrong));
        assertTrue(undecided.size() * 100 <= related * MOST_UNDECIDED_PERCENT, undecided::toString);
        // Only a WAL can have writes that never took effect, such as those of a deposed leader.
        List<Pair> alarms = those(Pair::isFalseAlarm);
        assertTrue(
                alarms.size() * 100 <= pairs.size() * MOST_FALSE_ALARMS_PERCENT, alarms::toString);
        assertEquals(
                List.of(),
                those(pair ->
                        pair.isFalseAlarm()
                                && pair.isOfOneHistory()
                                && pair.other.position().writes().wal().isEmpty()));
        assertEquals(
                List.of(),
                those(pair ->
                        pair.isOfOneHistory()
                                && pair.isPreferred()
                                && !pair.one.hasEveryObjectOf(pair.other)));
    }
}
