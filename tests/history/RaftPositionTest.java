package history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Positions are written as TERM/INDEX, with ? for an unknown term. */
class RaftPositionTest {
    private enum Relation {
        BEFORE,
        SAME,
        AFTER
    }

    @ParameterizedTest
    @CsvSource({
        "2/10, SAME, 2/10",
        "2/11, AFTER, 2/10",
        "3/10, AFTER, 2/10",
        "3/9, AFTER, 2/10",
        "?/11, AFTER, 2/10",
        "?/10, SAME, 2/10",
        "?/9, BEFORE, 2/10",
        "?/11, AFTER, ?/10",
        "?/10, SAME, ?/10",
        "?/0, BEFORE, 1/1"
    })
    void the_term_decides_first_and_the_index_alone_if_a_term_is_unknown(
            String left, Relation relation, String right) {
        RaftPosition one = position(left);
        RaftPosition other = position(right);
        assertEquals(relation == Relation.AFTER, one.isAfter(other));
        assertEquals(relation == Relation.BEFORE, other.isAfter(one));
        assertEquals(relation == Relation.SAME, one.isSameAs(other));
        assertEquals(relation == Relation.SAME, other.isSameAs(one));
    }

    @ParameterizedTest
    @CsvSource({"4/110 5/100 ?/105", "?/90 4/110 5/100", "4/90 ?/95 5/100", "?/80 4/90 ?/95 ?/96"})
    void an_unknown_term_never_reorders_the_known_ones(String earliestFirst) {
        List<RaftPosition> expected =
                Stream.of(earliestFirst.split(" ")).map(RaftPositionTest::position).toList();
        for (int n = 0; n < expected.size(); n++) {
            List<RaftPosition> all = new ArrayList<>(expected);
            Collections.reverse(all);
            Collections.rotate(all, n);
            assertEquals(expected, all.stream().sorted(RaftPosition.orderOf(all)).toList());
        }
    }

    private static RaftPosition position(String text) {
        String[] parts = text.split("/");
        long index = Long.parseLong(parts[1]);
        return parts[0].equals("?")
                ? RaftPosition.withUnknownTerm(index)
                : new RaftPosition(Long.parseLong(parts[0]), index);
    }
}
