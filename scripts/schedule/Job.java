package scripts.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One command that runs on a schedule.
 *
 * @param role the permissions that it shares with others. No role both creates and deletes
 *     snapshots
 * @param words the command, {@code --cluster NAME}, and the other options
 */
record Job(String name, String role, Recurrence when, List<String> words) {
    /** Longer than the default --timeout of snapshot-all. */
    private static final Duration SHORT_DEADLINE = Duration.ofMinutes(70);

    /** Longer than the default --timeout of copy-snapshots. */
    private static final Duration DAILY_DEADLINE = Duration.ofHours(13);

    static Map<String, List<Job>> byRole(List<Job> jobs) {
        return jobs.stream()
                .collect(Collectors.groupingBy(Job::role, LinkedHashMap::new, Collectors.toList()));
    }

    String command() {
        return words.get(0);
    }

    /** The options of the command line, each with the word that follows it. */
    Map<String, List<String>> options() {
        Map<String, List<String>> options = new TreeMap<>();
        for (int n = 1; n < words.size(); n++) {
            if (words.get(n).startsWith("--")) {
                boolean isLast = n + 1 == words.size();
                options.put(words.get(n), isLast ? List.of() : List.of(words.get(n + 1)));
            }
        }
        return options;
    }

    /** The time limit of a run. In systemd and Kubernetes, a stuck run blocks all later ones. */
    Duration deadline() {
        return when.interval().toDays() == 0 ? SHORT_DEADLINE : DAILY_DEADLINE;
    }

    Job at(Recurrence other) {
        return new Job(name, role, other, words);
    }

    Job forCluster(String cluster) {
        List<String> renamed = new ArrayList<>(words);
        renamed.set(words.indexOf("--cluster") + 1, cluster);
        return new Job(name, role, when, renamed);
    }
}
