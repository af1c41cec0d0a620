package checks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Cloud;

import support.Harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Hiding never helps. If one read is denied, fails or is cut short, a check that failed does not
 * pass. Nor does it drop an error or a warning without reporting anything in its place.
 */
class HidingTest {
    /** Most threads only wait, because the SDK pauses in real time before it retries a call. */
    private static final int THREADS = 12;

    private record Trial(Case of, Harness.Ran before, Hiding hiding) {}

    @Tag("ci")
    @Test
    void a_sample_of_the_failed_checks_still_fails_if_a_read_is_hidden() throws Exception {
        Breach.assertNone(run(trials(Cases.sample(), new Sample(15))));
    }

    @Tag("slow")
    @Test
    void a_failed_check_still_fails_if_a_read_is_hidden() throws Exception {
        Sample hidings = Cases.areSelected() ? Sample.ALL : new Sample(25);
        Breach.assertNone(run(trials(Cases.all(), hidings)));
    }

    private static List<Trial> trials(List<Case> cases, Sample sample) {
        return cases.parallelStream().flatMap(each -> trials(each, sample).stream()).toList();
    }

    /** Every missing permission is tried, and a sample of the other ways to hide a read. */
    private static List<Trial> trials(Case of, Sample sample) {
        try (Cloud cloud = of.account().start()) {
            Harness.Ran before = of.check().run(of.account(), cloud);
            if (before.code() == 0) {
                return List.of();
            }
            List<Hiding> hidings = new ArrayList<>(Hiding.ofCalls(of.account(), cloud.journal()));
            hidings.removeIf(
                    it -> !it.isMissingPermission() && !sample.has(of + it.kind() + it.calls()));
            if (sample.has(of + "long") || Dangers.includes(of.account())) {
                hidings.add(Hiding.ofLongListings(of.account()));
            }
            if (sample.has(of + "pages")) {
                hidings.addAll(Hiding.ofNextPages(of.account(), of.check()));
            }
            return hidings.stream().map(hiding -> new Trial(of, before, hiding)).toList();
        }
    }

    private static List<List<Breach>> run(List<Trial> trials)
            throws InterruptedException, ExecutionException {
        List<Callable<List<Breach>>> tasks = new ArrayList<>();
        trials.forEach(trial -> tasks.add(() -> breaches(trial)));
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        try {
            List<List<Breach>> results = new ArrayList<>();
            for (Future<List<Breach>> result : pool.invokeAll(tasks)) {
                results.add(result.get());
            }
            return results;
        } finally {
            pool.shutdownNow();
        }
    }

    private static List<Breach> breaches(Trial trial) {
        Harness.Ran before = trial.before();
        Harness.Ran after = trial.hiding().from(trial.of().check());
        Set<String> dropped = new TreeSet<>(before.errors());
        dropped.addAll(before.warnings());
        dropped.removeAll(codes(after));
        boolean isSilent = !dropped.isEmpty() && codes(before).containsAll(codes(after));
        if (after.code() != 0 && !isSilent) {
            return List.of();
        }
        String kind =
                "%s: %s %s"
                        .formatted(
                                trial.hiding().kind(),
                                trial.of().check().command(),
                                after.code() == 0 ? "passes" : "silently drops " + dropped);
        String details =
                "%s: %s %d -> %s %d, without %s"
                        .formatted(
                                trial.hiding().calls(),
                                before.outcome(),
                                before.code(),
                                after.outcome(),
                                after.code(),
                                dropped);
        return List.of(new Breach(kind, trial.of(), details));
    }

    private static List<String> codes(Harness.Ran ran) {
        return ran.texts("problems", "code");
    }
}
