package scripts.schedule;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One command that runs on a schedule.
 *
 * @param role   which permissions it shares with others: no role both makes and deletes snapshots
 * @param words  the command line, beginning with the command
 */
public record Job(String name, String role, Recurrence when, List<String> words) {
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

    static Map<String, List<Job>> byRole(List<Job> jobs) {
        return jobs.stream().collect(Collectors.groupingBy(Job::role, LinkedHashMap::new, Collectors.toList()));
    }

    /** A service and a timer of systemd for each job. A service has no HOME, where the launcher keeps its cache. */
    public static final class Units {
        private Units() {
        }

        /** @param launcher the words that start a command; the first is an absolute path, as systemd wants it */
        public static Map<String, String> of(String prefix, Target target, Schedule schedule, Function<String, List<String>> launcher) {
            String cluster = target.cluster();
            Map<String, String> units = new TreeMap<>();
            for (Job job : schedule.jobs(cluster)) {
                String name = prefix + "-" + job.name();
                StringBuilder environment = new StringBuilder();
                target.of(job).environment().forEach((variable, value) -> environment.append("\nEnvironment="
                        + UnitText.word(variable + "=" + value)));
                String description = UnitText.text(job.words().get(0) + " for " + cluster);
                List<String> command = new ArrayList<>(launcher.apply(job.words().get(0)));
                command.addAll(job.words().subList(1, job.words().size()));
                units.put(name + ".service", """
                        [Unit]
                        Description=%s
                        Wants=network-online.target
                        After=network-online.target

                        [Service]
                        Type=oneshot
                        Environment=HOME=%%h%s
                        ExecStart=%s
                        """.formatted(description, environment, UnitText.command(command)));
                units.put(name + ".timer", """
                        [Unit]
                        Description=Scheduled %s

                        [Timer]
                        OnCalendar=*-*-* %s UTC
                        Persistent=true

                        [Install]
                        WantedBy=timers.target
                        """.formatted(description, job.when().calendar()));
            }
            return units;
        }
    }
}
