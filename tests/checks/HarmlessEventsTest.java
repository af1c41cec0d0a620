package checks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import support.Harness;

import java.util.List;
import java.util.stream.Stream;

/** A {@link HarmlessEvent} does not change a check's {@link Statement} about the volumes' data. */
class HarmlessEventsTest {
    @Tag("ci")
    @Test
    void a_sample_of_the_checks_says_the_same_after_a_harmless_event() {
        Breach.assertNone(run(Cases.sample()));
    }

    @Tag("slow")
    @Test
    void a_check_says_the_same_after_a_harmless_event() {
        Breach.assertNone(run(Cases.all()));
    }

    private static List<List<Breach>> run(List<Case> cases) {
        return cases.parallelStream().flatMap(HarmlessEventsTest::trials).toList();
    }

    private static Stream<List<Breach>> trials(Case of) {
        Harness.Ran before = of.check().run(of.account());
        return Stream.of(HarmlessEvent.values())
                .filter(event -> event.isHarmlessIn(of.account()))
                .map(event -> breaches(of, before, event));
    }

    private static List<Breach> breaches(Case of, Harness.Ran first, HarmlessEvent event) {
        Harness.Ran second = of.check().run(event.apply(of.account()));
        Statement before = new Statement(first, event.keeps());
        Statement after = new Statement(second, event.keeps());
        if (before.claimsNotIn(after).isEmpty() && after.claimsNotIn(before).isEmpty()) {
            return List.of();
        }
        String kind =
                "%s: %s %s -> %s"
                        .formatted(
                                event,
                                of.check().command(),
                                before.kindsNotIn(after),
                                after.kindsNotIn(before));
        String details =
                "%s %s -> %s %s"
                        .formatted(
                                first.outcome(),
                                before.claimsNotIn(after),
                                second.outcome(),
                                after.claimsNotIn(before));
        return List.of(new Breach(kind, of, details));
    }
}
