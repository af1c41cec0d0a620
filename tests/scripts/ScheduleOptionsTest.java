package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import scripts.schedule.Schedule;

import support.Harness;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The interval and the retention reach all three deployments. */
class ScheduleOptionsTest {
    @TempDir private Path units;

    private static Harness.Ran scheduled(String typed) {
        return ScheduledSettingsTest.scheduled(ScheduledSettingsTest.SHELL, typed.split(" "));
    }

    private void assertEveryDeploymentRuns(String expected, String job, String options)
            throws IOException {
        assertEquals(0, scheduled("--systemd " + units + " " + options).code());
        String service = Files.readString(units.resolve("etcd-ops-" + job + ".service"));
        for (String text :
                List.of(
                        service,
                        scheduled("--template " + options).out(),
                        scheduled("--cronjob image " + options).out())) {
            assertTrue(text.replaceAll("[\\\\\",\\s]+", " ").contains(expected), text);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''             | 5 *          | *:05:00          | 4500  | 3h
                    --interval 15m | 5,20,35,50 * | *:05,20,35,50:00 | 1800  | 45m
                    --interval 6h  | 5 0,6,12,18  | 0,6,12,18:05:00  | 22500 | 18h
                    --interval 24h | 5 0          | 0:05:00          | 90000 | 3d
                    """)
    void the_schedules_and_alarms_follow_the_interval(
            String option, String cron, String calendar, int period, String maxAge)
            throws IOException {
        assertEveryDeploymentRuns("--max-age " + maxAge, "verify-snapshots", option);
        String timer = Files.readString(units.resolve("etcd-ops-snapshot.timer"));
        assertTrue(timer.contains("OnCalendar=*-*-* " + calendar + " UTC"), timer);
        JsonNode stack = scheduled("--template " + option).json().get("Resources");
        assertEquals(
                "cron(" + cron + " * * ? *)",
                stack.at("/SnapshotSchedule/Properties/ScheduleExpression").asString());
        assertEquals(period, stack.at("/SnapshotAlarm/Properties/Period").asInt());
        JsonNode cronJobs = scheduled("--cronjob image " + option).json();
        assertEquals(cron + " * * *", cronJobs.at("/items/0/spec/schedule").asString());
    }

    /** The minutes of the day at which a CronJob starts. */
    private static Set<Integer> starts(JsonNode cronJob) {
        String[] cron = cronJob.at("/spec/schedule").asString().split(" ");
        return IntStream.range(0, 24 * 60)
                .filter(minute -> isListed(minute % 60, cron[0]) && isListed(minute / 60, cron[1]))
                .boxed()
                .collect(Collectors.toSet());
    }

    private static boolean isListed(int value, String field) {
        return field.equals("*") || List.of(field.split(",")).contains(Integer.toString(value));
    }

    private static List<JsonNode> cronJobs(String options) {
        Harness.Ran ran =
                Harness.scheduled(
                        ScheduledSettingsTest.SHELL, ("--cronjob image " + options).split(" "));
        return ScheduledSettingsTest.ofKind("CronJob", ran.json());
    }

    @Test
    void no_job_starts_together_with_a_snapshot_set() {
        for (String interval : Schedule.INTERVALS.split(", ")) {
            List<JsonNode> jobs =
                    cronJobs(
                            "--cluster a.tld --start --to-region eu-west-1 --interval " + interval);
            for (JsonNode job : jobs.subList(1, jobs.size())) {
                assertTrue(Collections.disjoint(starts(jobs.get(0)), starts(job)), interval + job);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c%d.example.org", "k8s.team-%02d.tld", "prod-%d"})
    void of_30_clusters_few_prune_at_the_same_time(String pattern) {
        Map<Set<Integer>, Long> clustersByTime =
                IntStream.range(0, 30)
                        .mapToObj(n -> cronJobs("--cluster " + pattern.formatted(n)).get(2))
                        .collect(Collectors.groupingBy(job -> starts(job), Collectors.counting()));
        assertTrue(Collections.max(clustersByTime.values()) <= 4, clustersByTime.toString());
    }

    @Test
    void a_stuck_cronjob_ends_after_the_timeout_of_its_command_and_within_a_day() {
        for (JsonNode job : cronJobs("--cluster a.tld --start --to-region eu-west-1")) {
            long hours = job.at("/spec/jobTemplate/spec/activeDeadlineSeconds").asLong() / 3_600;
            boolean isDaily = starts(job).size() == 1;
            assertTrue(isDaily ? hours > 12 && hours < 24 : hours == 1, job.toString());
        }
    }

    @Test
    void every_cronjob_has_what_a_resource_quota_can_demand() {
        for (JsonNode job : cronJobs("--cluster a.tld --start --to-region eu-west-1")) {
            JsonNode resources = ScheduledSettingsTest.podOf(job).at("/containers/0/resources");
            for (String path :
                    List.of("/requests/cpu", "/requests/memory", "/limits/cpu", "/limits/memory")) {
                assertTrue(resources.at(path).isString(), path + " of " + job);
            }
        }
    }

    @Test
    void units_can_run_the_restore_test_and_only_the_hourly_check_writes_the_metrics()
            throws IOException {
        String options = " --start --metrics /var/etcd.prom --to-region eu-west-1";
        assertEquals(0, scheduled("--systemd " + units + options).code());
        assertTrue(Files.exists(units.resolve("etcd-ops-prove.timer")));
        for (String job : List.of("prove", "verify-snapshots", "verify-copies")) {
            String command =
                    Files.readString(units.resolve("etcd-ops-" + job + ".service"))
                            .split("ExecStart=")[1];
            assertEquals(job.equals("prove"), command.contains(" --start --inspect"), command);
            assertEquals(
                    job.equals("verify-snapshots"),
                    command.contains(" --metrics /var/etcd.prom"),
                    command);
        }
    }

    @Test
    void a_metrics_file_that_cannot_be_written_gets_a_warning() {
        Harness.Ran ran = scheduled("--systemd " + units + " --metrics ~/etcd.prom");
        assertTrue(ran.err().contains("the hourly check fails until you can write"), ran.err());
    }

    @ParameterizedTest
    @CsvSource({
        "--template --start, --start requires --cronjob or --systemd",
        "--template --metrics m, --metrics requires --systemd",
        "--systemd units --metrics ., --metrics needs a file",
        "--cronjob image --metrics m, --metrics requires --systemd"
    })
    void an_option_that_the_deployment_cannot_have_is_rejected(String typed, String error) {
        Harness.Ran ran = scheduled(typed);
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains(error), ran.err());
    }

    @Test
    void a_keep_option_overrides_only_its_own_default() throws IOException {
        assertEveryDeploymentRuns(
                "--keep-last 3 --keep-hourly 24 --keep-daily 30 --keep-weekly 5 --keep-monthly 12"
                        + " --keep-within 36h --keep-set s1 --yes",
                "prune",
                "--keep-daily 30 --keep-monthly 12 --keep-last 3 --keep-within 1d12h --keep-set s1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "1m", "7m", "90m", "5h", "2d", "1h1s"})
    void an_interval_that_cannot_be_scheduled_is_rejected_with_the_choices(String interval) {
        Harness.Ran ran = scheduled("--template --interval " + interval);
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains("30m, 1h, 2h"), ran.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--fleet --interval 1h",
                "--dockerfile --keep-daily 3",
                "--fleet --checks-only"
            })
    void an_option_that_would_have_no_effect_is_rejected(String typed) {
        Harness.Ran ran = scheduled(typed);
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains("require --template"), ran.err());
    }
}
