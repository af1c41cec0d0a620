package scripts.schedule;

import static scripts.schedule.Stack.map;
import static scripts.schedule.Stack.ref;
import static scripts.schedule.Stack.resource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The CloudWatch alarms of a stack: one for each job, and one for the precautions. The operator
 * sees only the notification, so each description has the runbook and the command that shows the
 * problem.
 */
record Alarms(Target target) {
    private static final String RUNBOOK = "runbooks/scheduled-backups.md#";

    /** A description may have 1,024 characters, and the cluster's name is filled in later. */
    private static final int LONGEST_COMMAND = 700;

    /**
     * Lambda reports 0 errors for a good run, so no data means that nothing ran. A new alarm has no
     * data either, so it waits for the first run (CloudWatch User Guide, "Alarm warm-up periods").
     */
    Map<String, Object> ofJob(Job job) {
        String meaning = "The job " + job.name() + " failed or did not run";
        boolean isCheck = job.command().equals("verify-snapshots");
        String section = isCheck ? "the-check-fails" : "a-job-fails-or-does-not-run";
        Map<String, Object> alarm = alarm(job.name(), meaning, section, job);
        alarm.putAll(metric("AWS/Lambda", "Errors", "FunctionName", job.role() + "Function"));
        alarm.put("TreatMissingData", "breaching");
        long minutes = period(job).toMinutes();
        alarm.put("WarmUpConfiguration", map("WarmUpPeriodDurationInMinutes", minutes));
        return resource("CloudWatch::Alarm", alarm);
    }

    /**
     * A precaution does not fail the check, so it cannot hide an error. A check that cannot finish
     * logs no count, and leaves this alarm as it is.
     */
    Map<String, Object> ofPrecautions(Job check) {
        Map<String, Object> alarm =
                alarm("precautions", "A precaution is due", "a-precaution-is-due", check);
        alarm.putAll(metric(LogMetrics.NAMESPACE, LogMetrics.PRECAUTIONS, "Cluster", "Cluster"));
        alarm.put("TreatMissingData", "ignore");
        return resource("CloudWatch::Alarm", alarm);
    }

    /**
     * CloudWatch evaluates a sliding window of this length (CloudFormation Template Reference,
     * EvaluationWindow). It always has a run, because it allows for one that takes 15 minutes, and
     * for pruning that starts 30 minutes late. A failed run leaves it soon after the next run.
     */
    private static Duration period(Job job) {
        Duration interval = job.when().interval();
        return interval.plusMinutes(interval.toDays() == 0 ? 15 : 60);
    }

    private static Map<String, Object> metric(
            String namespace, String name, String dimension, String reference) {
        Map<String, Object> metric = map("Namespace", namespace, "MetricName", name);
        metric.put("Dimensions", List.of(map("Name", dimension, "Value", ref(reference))));
        return metric;
    }

    private Map<String, Object> alarm(String name, String meaning, String section, Job job) {
        Map<String, Object> alarm = map("AlarmName", Stack.name(name));
        alarm.put("AlarmDescription", meaning + " (" + RUNBOOK + section + "). " + advice(job));
        alarm.putAll(map("Period", period(job).toSeconds(), "EvaluationPeriods", 1));
        alarm.put("Statistic", "Sum");
        alarm.putAll(map("Threshold", 0, "ComparisonOperator", "GreaterThanThreshold"));
        alarm.put("AlarmActions", List.of(AlarmTopic.ARN));
        alarm.put("OKActions", List.of(AlarmTopic.ARN));
        return alarm;
    }

    /** The job's command with its limits and settings, but without --yes. No word needs quotes. */
    private String advice(Job job) {
        List<String> words = new ArrayList<>(job.words());
        words.remove("--yes");
        Target own = target.of(job);
        if (!words.contains("--region")) {
            words.addAll(List.of("--region", own.region()));
        }
        if (!own.stateStore().isEmpty() && !job.command().equals("copy-snapshots")) {
            words.addAll(List.of("--state-store", own.stateStore()));
        }
        String command = String.join(" ", words);
        return command.length() <= LONGEST_COMMAND
                ? "Run: ./jbang " + command
                : "Read the function's log for " + target.cluster() + ".";
    }
}
