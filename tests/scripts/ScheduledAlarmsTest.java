package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import checks.Dangers;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Fault;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import scripts.schedule.Schedule;

import support.Checkout;
import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;

import year.Deployment;
import year.Inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a stack's alarms send, and when. */
class ScheduledAlarmsTest {
    private static final World HEALTHY = Worlds.named("three-masters");

    private final Cloud cloud = Cloud.start(HEALTHY, RestoreFixture.quick());
    private final Deployment stack = new Deployment(template().out(), Worlds.REGION);

    private static Harness.Ran template(String... options) {
        return ScheduledSettingsTest.scheduled(
                ScheduledSettingsTest.SHELL, RestoreFixture.with(options, "--template"));
    }

    @AfterEach
    void close() {
        cloud.close();
    }

    private void backUp(String... etcds) {
        Instant now = cloud.clock().now().truncatedTo(ChronoUnit.SECONDS);
        for (String etcd : etcds) {
            StateStore.backup(Worlds.CLUSTER, etcd, 3, now).forEach(cloud::put);
        }
    }

    private List<Inbox.Email> runHourlyJobs() {
        for (Deployment.Job job : stack.jobs()) {
            if (job.hour().isEmpty()) {
                stack.run(job, cloud, cloud.clock().now());
            }
        }
        return stack.inbox().read();
    }

    private static Set<String> alarms(List<Inbox.Email> emails) {
        return emails.stream()
                .map(email -> email.alarm() + " " + email.state())
                .collect(Collectors.toSet());
    }

    private Harness.Ran follow(Inbox.Email email) {
        return Harness.in(cloud).paste(email.command().orElseThrow());
    }

    /** The volumes are named as etcd/member. */
    private static World without(String volumes) {
        World world = HEALTHY;
        for (String volume : volumes.split(" ")) {
            String[] slot = volume.split("/");
            world = world.without(Worlds.volumeId(Worlds.CLUSTER, slot[0], slot[1]));
        }
        return world;
    }

    private void beginWithGoodRuns() {
        backUp("main", "events");
        assertEquals(List.of(), runHourlyJobs().stream().filter(Inbox.Email::isPage).toList());
    }

    private void setExpiry(String status) {
        Dangers.setLifecycle(
                cloud,
                """
                <LifecycleConfiguration><Rule><ID>old</ID><Filter><Prefix></Prefix></Filter>
                <Status>%s</Status><Expiration><Days>3650</Days></Expiration></Rule>
                </LifecycleConfiguration>
                """
                        .formatted(status));
    }

    private Deployment.Job check() {
        return stack.jobs().stream()
                .filter(job -> job.name().equals("VerifySnapshots"))
                .findFirst()
                .orElseThrow();
    }

    private List<Inbox.Email> runCheck() {
        stack.run(check(), cloud, cloud.clock().now());
        return stack.inbox().read();
    }

    @ParameterizedTest
    @CsvSource({"main/c, 21", "events/c, 21", "main/b main/c, 20"})
    void lost_volumes_page_with_a_command_that_shows_them(String volumes, int exit) {
        beginWithGoodRuns();
        cloud.replaceResources(without(volumes));

        List<Inbox.Email> emails = runCheck();

        assertEquals(Set.of("VerifyAlarm ALARM"), alarms(emails));
        assertEquals(exit, follow(emails.getFirst()).code());
    }

    @Test
    void an_error_pages_and_ends_each_time_while_a_precaution_lasts() {
        beginWithGoodRuns();
        setExpiry("Enabled");
        assertEquals(Set.of("PrecautionsAlarm ALARM"), alarms(runCheck()));
        for (int time = 0; time < 2; time++) {
            cloud.clock().advance(Duration.ofHours(3));
            assertEquals(Set.of("VerifyAlarm ALARM"), alarms(runHourlyJobs()));
            backUp("main", "events");
            assertEquals(Set.of("VerifyAlarm OK"), alarms(runHourlyJobs()));
        }
        setExpiry("Disabled");
        assertEquals(Set.of("PrecautionsAlarm OK"), alarms(runCheck()));
    }

    @Test
    void the_metric_of_the_dangers_counts_errors_and_precautions() {
        runHourlyJobs();
        setExpiry("Enabled");

        Deployment.Run run = stack.run(check(), cloud, cloud.clock().now());

        assertEquals(4, run.dangers(), "stale backups and an expiry, for main and events");
        assertTrue(run.log().contains("\"RecoveryPrecautions\":2"), run.log());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ListObjectsV2", "DescribeSnapshots"})
    void a_check_that_could_not_read_everything_pages_and_ends_no_precaution(String call) {
        beginWithGoodRuns();
        setExpiry("Enabled");
        runCheck();

        cloud.fault(new Fault(call, 1, 1_000, 0, 0, Fault.Kind.DENIED, Duration.ZERO));

        assertEquals(Set.of("VerifyAlarm ALARM"), alarms(runCheck()));
    }

    private static List<JsonNode> alarmsOf(JsonNode template) {
        return template.findParents("AlarmName");
    }

    @ParameterizedTest
    @CsvSource({"--interval=1h, 4", "--to-region=eu-west-1, 7", "--checks-only, 2"})
    void a_stack_has_few_alarms_and_each_links_to_a_section_of_the_runbook(String option, int count)
            throws IOException {
        JsonNode template = template(option).json();
        assertEquals(
                count,
                Collections.frequency(
                        template.findValuesAsString("Type"), "AWS::CloudWatch::Alarm"));
        for (JsonNode alarm : alarmsOf(template)) {
            String[] link = alarm.at("/AlarmDescription/Fn::Sub").asString().split("[(#)]");
            assertTrue(
                    Files.readAllLines(Checkout.root().resolve(link[1])).stream()
                            .map(line -> line.toLowerCase(Locale.ROOT))
                            .anyMatch(("## " + link[2].replace('-', ' '))::equals),
                    alarm.toString());
        }
    }

    /** An empty window would page, and a long one would keep a failed run after a good one. */
    @Test
    void the_window_of_an_alarm_has_the_latest_run_and_little_more() {
        for (String interval : Schedule.INTERVALS.split(", ")) {
            JsonNode resources =
                    template("--to-region=eu-west-1", "--interval=" + interval)
                            .json()
                            .get("Resources");
            for (JsonNode job : resources.findParents("ScheduleExpression")) {
                String function = job.at("/Target/Arn/Fn::GetAtt/0").asString();
                JsonNode alarm =
                        resources.get(function.replace("Function", "Alarm")).get("Properties");
                String[] cron = job.get("ScheduleExpression").asString().split(" ");
                int hours = cron[1].equals("*") ? 24 : cron[1].split(",").length;
                int between = 24 * 60 / hours / cron[0].split(",").length;
                int late =
                        job.at("/FlexibleTimeWindow/MaximumWindowInMinutes").asInt(0)
                                + resources.get(function).at("/Properties/Timeout").asInt() / 60;
                int window =
                        alarm.get("Period").asInt() * alarm.get("EvaluationPeriods").asInt() / 60;
                assertTrue(window >= between + late && window <= between + 60, alarm.toString());
                int warmUp = alarm.at("/WarmUpConfiguration/WarmUpPeriodDurationInMinutes").asInt();
                assertTrue(warmUp >= window && warmUp <= 2_880, alarm.toString());
            }
        }
    }

    /** Its snapshots would satisfy verify-snapshots. */
    private void startLifecycleManager() {
        World world = HEALTHY;
        for (World.Volume volume : HEALTHY.volumes()) {
            String id = volume.id().replace("vol-", "snap-");
            world =
                    world.plus(
                            World.Snapshot.of(id, volume, cloud.clock().now())
                                    .tags(Map.of("aws:dlm:lifecycle-policy-id", "policy-1")));
        }
        cloud.replaceResources(world);
    }

    private void denySnapshots() {
        for (String action : List.of("CreateSnapshots", "CreateSnapshot")) {
            cloud.fault(new Fault(action, 1, 1_000, 0, 0, Fault.Kind.DENIED, Duration.ZERO));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void beside_another_scheduler_a_failed_or_missed_snapshot_job_has_its_own_alarm(boolean runs) {
        Deployment.Job job = stack.jobs().get(0);
        stack.run(job, cloud, cloud.clock().now());
        stack.inbox().read();
        cloud.clock().advance(Duration.ofHours(1));
        startLifecycleManager();
        if (runs) {
            denySnapshots();
            stack.run(job, cloud, cloud.clock().now());
        } else {
            stack.inbox().missed(job);
        }
        assertEquals(Set.of("SnapshotAlarm ALARM"), alarms(stack.inbox().read()));
    }

    @Test
    void beside_another_scheduler_the_snapshot_unit_and_cronjob_still_fail(@TempDir Path units)
            throws IOException {
        startLifecycleManager();
        denySnapshots();
        ScheduledSettingsTest.scheduled(Map.of(), "--systemd", units.toString());
        String unit = Files.readString(units.resolve("etcd-ops-snapshot.service"));
        String command = unit.replaceFirst("(?s).*\nExecStart=.*jbang'? ", "").strip();
        JsonNode cronJob =
                ScheduledSettingsTest.scheduled(Map.of(), "--cronjob", "image")
                        .json()
                        .at("/items/0");
        assertEquals(
                command,
                cronJob.findValue("args")
                        .valueStream()
                        .map(JsonNode::asString)
                        .collect(Collectors.joining(" ")));
        Harness.in(cloud).paste("./jbang " + command).mustEnd("unknown", 22);
    }

    @Test
    void no_email_names_a_command_that_deletes_or_is_too_long_for_cloudwatch() {
        String[] manySets =
                IntStream.range(0, 40)
                        .mapToObj(n -> "--keep-set=before-the-upgrade-" + n)
                        .toArray(String[]::new);
        for (String[] options : List.of(new String[] {"--to-region", "eu-west-1"}, manySets)) {
            List<String> texts =
                    template(options).json().findValues("AlarmDescription").stream()
                            .map(text -> text.get("Fn::Sub").asString())
                            .toList();
            assertTrue(texts.size() >= 4, texts.toString());
            // A cluster's name is part of a tag key, which has at most 128 characters.
            for (String text : texts) {
                assertTrue(text.length() < 1_024 - 128 && !text.contains("--yes"), text);
            }
        }
    }
}
