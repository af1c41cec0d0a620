package recovery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Hook;
import nodes.Member;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The promise of recover: if a quorum of nodes can run and any copy of the data can be read, it
 * brings the API back with the newest copy. Otherwise it says what is missing.
 */
class CombinationsTest {
    private static final int SAMPLE = 12;
    private static final Map<String, Integer> RESULTS = new TreeMap<>();

    @TempDir private Path home;

    static Stream<Combination> sample() {
        return Stream.of(Combination.sample(1, 1, 1), Combination.sample(3, 3, 1))
                .flatMap(List::stream);
    }

    /**
     * Of the combinations that differ only in the order of their members, one is drawn. A late node
     * is then a current member, so it gets one draw of the copies. Of these kinds, a fixed sample
     * runs unless COMBINATIONS=kinds. COMBINATIONS=REGEX selects from all orders instead.
     */
    static Stream<Combination> all() {
        List<Combination> all = new ArrayList<>(Combination.all(1));
        all.addAll(Combination.all(3));

        Collections.shuffle(all, new Random(1));
        String wanted = System.getenv("COMBINATIONS");
        boolean takesKinds = wanted == null || wanted.equals("kinds");
        if (takesKinds) {
            Set<List<?>> seen = new HashSet<>();
            all.removeIf(each -> !seen.add(kindOf(each)));
        }
        all.addAll(Combination.sample(5, 40, 2));
        Collections.shuffle(all, new Random(1));
        return all.stream()
                .filter(each -> takesKinds || each.toString().matches(wanted))
                .limit(wanted == null ? SAMPLE : all.size());
    }

    private static List<?> kindOf(Combination faults) {
        List<Combination.Condition> members = faults.members().stream().sorted().toList();
        return members.contains(Combination.Condition.LATE_NODE)
                ? members
                : List.of(members, faults.set(), faults.backup());
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("sample")
    void the_promise_holds_in_a_sample(Combination faults) throws Exception {
        check(faults);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("all")
    void the_promise_holds_in_the_selected_combinations(Combination faults) throws Exception {
        Operator.Result result = check(faults);
        System.err.println(faults + ": " + result);
        RESULTS.merge(faults.members().size() + " members, " + result, 1, Integer::sum);
    }

    static Stream<Combination> someFailures() {
        return IntStream.rangeClosed(1, 8).mapToObj(Combination::withFailures);
    }

    /** FAILURES=FIRST-LAST selects other seeds. */
    static Stream<Combination> moreFailures() {
        return Seeds.of("FAILURES", "9-30").mapToObj(Combination::withFailures);
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("someFailures")
    void the_promise_holds_in_a_sample_with_failed_volumes(Combination faults) throws Exception {
        check(faults);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("moreFailures")
    void the_promise_holds_with_failed_volumes(Combination faults) throws Exception {
        the_promise_holds_in_the_selected_combinations(faults);
    }

    @Tag("slow")
    @Test
    void a_snapshot_that_reveals_a_foreign_member_does_not_end_the_run() throws Exception {
        check(
                Combination.parse(
                        "LATE_NODE CURRENT FOREIGN NO_VOLUME DAMAGED set=OLDER backup=OLDER damage=WAL"));
    }

    /** No node shows that they are empty, and etcd adds neither while it lists the other. */
    @Tag("slow")
    @Test
    void blank_volumes_that_are_not_mounted_yet_are_replaced_together() throws Exception {
        Combination faults =
                Combination.parse(
                        "CURRENT CURRENT CURRENT BLANK BLANK set=MISSING backup=OLDER damage=WAL");
        try (ModelOutage outage = new ModelOutage(faults, home)) {
            List<Member> blank =
                    outage.nodes.members("main").stream()
                            .filter(member -> member.disk().isEmpty())
                            .toList();
            blank.forEach(member -> member.pod().cannotMount = true);
            Hook stop =
                    outage.nodes
                            .on("start_etcd")
                            .after(call ->
                                    blank.forEach(member -> member.pod().cannotMount = false));
            new Operator(faults, outage).recoverAndJudge();
            assertTrue(stop.hasApplied(), outage.nodes.changes.toString());
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("all")
    void the_promise_holds_with_rotated_WALs(Combination faults) throws Exception {
        check(faults, faults.toString().hashCode() % 2 == 0 ? Load.BUSY : Load.BUSY_UNDATED);
    }

    private Operator.Result check(Combination faults) throws Exception {
        return check(faults, Load.QUIET);
    }

    private Operator.Result check(Combination faults, Load load) throws Exception {
        try (ModelOutage outage = new ModelOutage(faults, home, load)) {
            Operator.Result result = new Operator(faults, outage).recoverAndJudge();
            outage.assertUndisturbed();
            return result;
        }
    }

    @AfterAll
    static void printResults() {
        RESULTS.forEach((result, count) -> System.err.println(result + ": " + count));
    }
}
