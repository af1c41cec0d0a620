package scripts.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A systemd service and a timer for each job. They run as the user who generated them, because
 * Java, JBang and the catalog may be installed only for that user.
 *
 * @param launcher returns the words that start a command. The first is an absolute path
 * @param shell the user's environment
 */
public record Units(
        Function<String, List<String>> launcher, String user, Map<String, String> shell) {
    /** The variables through which the launcher finds Java, JBang, the catalog and its cache. */
    private static final List<String> INHERITED = List.of("HOME", "JAVA_HOME", "JBANG_DIR", "PATH");

    /** Returns their texts by file name. */
    public Map<String, String> of(String prefix, Target target, Schedule schedule) {
        List<String> mode = List.of("--systemd", ".");
        String header = "# " + UnitText.text(schedule.commandLine(mode, target, prefix)) + "\n";
        Map<String, String> units = new TreeMap<>();
        for (Job job : schedule.jobs(target.cluster())) {
            String name = prefix + "-" + job.name();
            String description = UnitText.text(job.command() + " for " + target.cluster());
            units.put(name + ".service", header + service(job, target.of(job), description));
            units.put(name + ".timer", timer(job, description));
        }
        return units;
    }

    private String service(Job job, Target target, String description) {
        List<String> command = new ArrayList<>(launcher.apply(job.command()));
        command.addAll(job.words().subList(1, job.words().size()));
        return """
        [Unit]
        Description=%s
        Wants=network-online.target
        After=network-online.target

        [Service]
        Type=oneshot
        User=%s
        TimeoutStartSec=%s
        %sExecStart=%s
        """
                .formatted(
                        description,
                        UnitText.text(user),
                        job.deadline().toSeconds(),
                        environment(target),
                        UnitText.command(command));
    }

    private String environment(Target target) {
        Map<String, String> variables = new TreeMap<>(shell);
        variables.keySet().retainAll(INHERITED);
        variables.putAll(target.environment());
        return variables.entrySet().stream()
                .map(each -> UnitText.word(each.getKey() + "=" + each.getValue()))
                .map(assignment -> "Environment=" + assignment + "\n")
                .collect(Collectors.joining());
    }

    private static String timer(Job job, String description) {
        return """
        [Unit]
        Description=Scheduled %s

        [Timer]
        OnCalendar=*-*-* %s UTC
        Persistent=true

        [Install]
        WantedBy=timers.target
        """
                .formatted(description, job.when().calendar());
    }
}
