package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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
            ''             | 5 *          | *:05:00          | 3600  | 3h
            --interval 15m | 5,20,35,50 * | *:05,20,35,50:00 | 900   | 45m
            --interval 6h  | 5 0,6,12,18  | 0,6,12,18:05:00  | 21600 | 18h
            --interval 24h | 5 0          | 0:05:00          | 86400 | 3d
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
                stack.at("/SnapshotSchedule/Properties/ScheduleExpression").asText());
        assertEquals(period, stack.at("/SnapshotAlarm/Properties/Period").asInt());
        JsonNode cronJobs = scheduled("--cronjob image " + option).json();
        assertEquals(cron + " * * *", cronJobs.at("/items/0/spec/schedule").asText());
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
    @ValueSource(strings = {"--fleet --interval 1h", "--dockerfile --keep-daily 3"})
    void an_option_that_would_have_no_effect_is_rejected(String typed) {
        Harness.Ran ran = scheduled(typed);
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains("require --template"), ran.err());
    }
}
