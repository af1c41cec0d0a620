package scripts.schedule;

import static scripts.schedule.Stack.map;

import com.fasterxml.jackson.databind.ObjectMapper;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The Kubernetes objects of a schedule: a CronJob for each job and a ServiceAccount for each role.
 * They belong in another cluster, because a cluster that fails takes its own CronJobs with it.
 */
public final class CronJobs {
    /** The only writable folder. The data that --start copies there is deleted with the pod. */
    private static final String TMP = "/tmp";

    private CronJobs() {}

    /**
     * @param prefix of every name
     * @param image built from the {@link Dockerfile}
     * @param testsRestore whether a daily job starts etcd from the newest snapshot set
     */
    public static Map<String, Object> of(
            String prefix, Target target, Schedule schedule, String image, boolean testsRestore) {
        List<Job> jobs = new ArrayList<>(schedule.jobs(target.cluster()));
        if (testsRestore) {
            List<String> words =
                    new ArrayList<>(
                            List.of(
                                    "verify-snapshots",
                                    "--cluster",
                                    target.cluster(),
                                    "--start",
                                    "--inspect"));
            words.addAll(schedule.backupOptions());
            Job test = new Job("prove", "Verify", Recurrence.daily(5, 20), words);
            jobs.add(schedule.betweenSnapshots(test));
        }
        String generatedBy =
                schedule.commandLine(List.of("--cronjob", image), target, prefix)
                        + (testsRestore ? " --start" : "");
        List<Map<String, Object>> items = new ArrayList<>();
        for (Job job : jobs) {
            Map<String, Object> container = container(job, target.of(job), image);
            Map<String, Object> metadata = map("name", prefix + "-" + job.name());
            metadata.put("annotations", map(Schedule.COMMAND_KEY, generatedBy));
            items.add(cronJob(metadata, job, pod(accountName(prefix, job.role()), container)));
        }
        for (Map.Entry<String, List<Job>> role : Job.byRole(jobs).entrySet()) {
            String account = accountName(prefix, role.getKey());
            items.add(serviceAccount(account, target.policy(role.getValue())));
        }
        return map("apiVersion", "v1", "kind", "List", "items", items);
    }

    /** The annotation is for the operator, who creates an IAM role from it. */
    private static Map<String, Object> serviceAccount(String name, Map<String, Object> policy) {
        String json = new ObjectMapper().valueToTree(policy).toString();
        Map<String, Object> metadata =
                map("name", name, "annotations", map("etcd-ops/iam-policy", json));
        return map("apiVersion", "v1", "kind", "ServiceAccount", "metadata", metadata);
    }

    private static String accountName(String prefix, String role) {
        return prefix + "-" + role.toLowerCase(Locale.ROOT);
    }

    private static Map<String, Object> cronJob(
            Map<String, Object> metadata, Job job, Map<String, Object> pod) {
        Map<String, Object> spec = map("schedule", job.when().cron() + " * * *");
        spec.put("timeZone", "Etc/UTC");
        spec.put("concurrencyPolicy", "Forbid");
        spec.put("startingDeadlineSeconds", 1_800);
        Map<String, Object> run = map("backoffLimit", 0);
        run.put("activeDeadlineSeconds", job.deadline().toSeconds());
        run.put("template", map("spec", pod));
        spec.put("jobTemplate", map("spec", run));
        return map("apiVersion", "batch/v1", "kind", "CronJob", "metadata", metadata, "spec", spec);
    }

    private static Map<String, Object> pod(String account, Map<String, Object> container) {
        Map<String, Object> security = map("runAsNonRoot", true);
        security.put("runAsUser", Dockerfile.USER);
        security.put("runAsGroup", Dockerfile.USER);
        security.put("seccompProfile", map("type", "RuntimeDefault"));

        Map<String, Object> pod = map("serviceAccountName", account);
        pod.put("restartPolicy", "Never");
        pod.put("securityContext", security);
        pod.put("containers", List.of(container));
        pod.put("volumes", List.of(map("name", "data", "emptyDir", Map.of())));
        return pod;
    }

    private static Map<String, Object> container(Job job, Target target, String image) {
        List<Map<String, Object>> env = new ArrayList<>();
        env.add(map("name", "TMPDIR", "value", TMP));
        target.environment().forEach((name, value) -> env.add(map("name", name, "value", value)));

        Map<String, Object> security = map("readOnlyRootFilesystem", true);
        security.put("allowPrivilegeEscalation", false);
        security.put("capabilities", map("drop", List.of("ALL")));

        Map<String, Object> container = map("name", job.name(), "image", image);
        container.put("command", List.of("./jbang"));
        container.put("args", job.words());
        container.put("env", env);
        container.put("securityContext", security);
        container.put("volumeMounts", List.of(map("name", "data", "mountPath", TMP)));
        return container;
    }
}
