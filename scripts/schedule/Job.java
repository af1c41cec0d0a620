package scripts.schedule;

import static scripts.schedule.Stack.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One command that runs on a schedule.
 *
 * @param role   which permissions it shares with others: no role both makes and deletes snapshots
 * @param minute past each hour, in UTC
 * @param hour   of the day; {@code *} for every hour
 * @param words  the command line, beginning with the command
 */
public record Job(String name, String role, int minute, String hour, List<String> words) {
    /** A set is half an hour old when it is judged. So a set that is older than three hours means that three are missing. */
    public static List<Job> of(String cluster) {
        return List.of(
                new Job("snapshot", "Snapshot", 5, "*", List.of("snapshot-all", "--cluster", cluster)),
                new Job("verify-snapshots", "Verify", 35, "*",
                        List.of("verify-snapshots", "--cluster", cluster, "--max-age", "3h")),
                new Job("verify-volumes", "Verify", 45, "*", List.of("verify-quorum-volumes", "--cluster", cluster)),
                new Job("prune", "Prune", 50, "4", List.of("prune-snapshots", "--cluster", cluster, "--keep-hourly", "24",
                        "--keep-daily", "7", "--keep-weekly", "5", "--yes")));
    }

    boolean isHourly() {
        return hour.equals("*");
    }

    /** A CronJob of Kubernetes for each job. A cluster must not back itself up: on the day of the loss its CronJobs are lost too. */
    public static final class CronJobs {
        private CronJobs() {
        }

        /**
         * @param image  holds a clone of this collection, as its working directory, and a JDK
         * @param starts whether it holds an etcd too, which proves the newest set once a day
         */
        public static Map<String, Object> of(String cluster, String image, boolean starts) {
            List<Job> jobs = new ArrayList<>(Job.of(cluster));
            if (starts) {
                jobs.add(new Job("prove", "Verify", 20, "5", List.of("verify-snapshots", "--cluster", cluster, "--start")));
            }
            return map("apiVersion", "v1", "kind", "List", "items", jobs.stream().map(job -> job(job, image)).toList());
        }

        /** What builds such an image out of a clone. The etcd comes from an image from which kops' nodes take theirs. */
        public static String dockerfile() {
            return """
                    # docker build -t IMAGE --build-arg ETCD=REPOSITORY/etcd:VERSION .
                    # The clone is the folder in which this runs. ETCD holds the version of the cluster's data; the pods name all that
                    # kops offers: kubectl get pods -n kube-system -o jsonpath='{.items[*].spec.initContainers[*].image}'
                    ARG ETCD
                    FROM ${ETCD} AS etcd
                    FROM eclipse-temurin:21-jdk
                    COPY --from=etcd /usr/local/bin/etcd /usr/local/bin/etcd
                    COPY . /etcd-ops
                    WORKDIR /etcd-ops
                    ENV HOME=/etcd-ops
                    RUN ./jbang verify-snapshots --version && chmod -R a+rX .
                    """;
        }

        private static Map<String, Object> job(Job job, String image) {
            // What --start brings is deleted with the pod at the latest.
            Map<String, Object> container = map("name", job.name(), "image", image, "command", List.of("./jbang"), "args", job.words(),
                    "env", List.of(map("name", "TMPDIR", "value", "/data")),
                    "volumeMounts", List.of(map("name", "data", "mountPath", "/data")));
            Map<String, Object> pod = map("serviceAccountName", "etcd-ops-" + job.role().toLowerCase(), "restartPolicy", "Never",
                    "containers", List.of(container), "volumes", List.of(map("name", "data", "emptyDir", Map.of())));
            return map("apiVersion", "batch/v1", "kind", "CronJob", "metadata", map("name", "etcd-ops-" + job.name()),
                    "spec", map("schedule", job.minute() + " " + job.hour() + " * * *", "timeZone", "Etc/UTC",
                            "concurrencyPolicy", "Forbid", "startingDeadlineSeconds", 1_800,
                            "jobTemplate", map("spec", map("backoffLimit", 0, "template", map("spec", pod)))));
        }
    }

    /** A service and a timer of systemd for each job. A service has no HOME, where the launcher keeps its cache. */
    public static final class Units {
        private Units() {
        }

        /** @param launcher the words that start a command; the first is an absolute path, as systemd wants it */
        public static Map<String, String> of(String cluster, String launcher) {
            Map<String, String> units = new TreeMap<>();
            for (Job job : Job.of(cluster)) {
                String name = "etcd-ops-" + job.name();
                units.put(name + ".service", """
                        [Unit]
                        Description=%s of %s
                        Wants=network-online.target
                        After=network-online.target

                        [Service]
                        Type=oneshot
                        Environment=HOME=%%h
                        ExecStart=%s
                        """.formatted(job.words().get(0), cluster, launcher.formatted(job.words().get(0)) + " "
                                + String.join(" ", job.words().subList(1, job.words().size()))));
                units.put(name + ".timer", """
                        [Unit]
                        Description=%s of %s on schedule

                        [Timer]
                        OnCalendar=*-*-* %s:%02d:00 UTC
                        Persistent=true

                        [Install]
                        WantedBy=timers.target
                        """.formatted(job.words().get(0), cluster, job.hour(), job.minute()));
            }
            return units;
        }
    }
}
