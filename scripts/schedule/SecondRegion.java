package scripts.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The jobs that keep daily copies of the snapshot sets in another region. */
public record SecondRegion(String region, Optional<String> kmsKey) {
    /** A copy may take half a day. One that fails is noticed before the next begins. */
    public static final String MAX_AGE = "36h";

    /**
     * Hours would count each daily copy, and prune-snapshots refuses a name that was never copied.
     */
    private static final Set<String> ONLY_AT_SOURCE = Set.of("--keep-hourly", "--keep-set");

    /** As scheduled and copy-snapshots take them. */
    List<String> options() {
        List<String> words = new ArrayList<>(List.of("--to-region", region));
        kmsKey.ifPresent(key -> words.addAll(List.of("--kms-key", key)));
        return words;
    }

    /**
     * @param retention the --keep options, each followed by its value
     */
    List<Job> jobs(String cluster, List<String> retention, Duration pruneDelay) {
        // EC2 finishes the copies by itself, which can take longer than a Lambda run.
        List<String> copy = new ArrayList<>(List.of("copy-snapshots", "--cluster", cluster));
        copy.addAll(options());
        copy.addAll(List.of("--no-wait", "--yes"));
        List<String> prune = there("prune-snapshots", cluster);
        for (int n = 0; n < retention.size(); n += 2) {
            if (!ONLY_AT_SOURCE.contains(retention.get(n))) {
                prune.addAll(retention.subList(n, n + 2));
            }
        }
        prune.addAll(List.of("--only-copies", "--yes"));
        // Every interval has a snapshot set at 00:05.
        return List.of(
                new Job("copy", "Copy", Recurrence.daily(0, 55), copy),
                new Job(
                        "verify-copies",
                        "VerifyCopies",
                        Recurrence.hourly(25),
                        there("verify-snapshots", cluster)),
                new Job(
                        "prune-copies",
                        "PruneCopies",
                        Recurrence.daily(12, 50).plus(pruneDelay),
                        prune));
    }

    private List<String> there(String command, String cluster) {
        return new ArrayList<>(
                List.of(command, "--cluster", cluster, "--region", region, "--max-age", MAX_AGE));
    }
}
