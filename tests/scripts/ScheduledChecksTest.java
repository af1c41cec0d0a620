package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import year.Deployment;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** scheduled --checks-only watches another tool's snapshots, and can change nothing. */
class ScheduledChecksTest {
    private static final String READS = "(ec2|ebs|s3|kms):(Describe|List|Get|Decrypt)\\w*";

    private static Harness.Ran scheduled(String typed) {
        return ScheduledSettingsTest.scheduled(
                ScheduledSettingsTest.SHELL, ("--checks-only " + typed).split(" "));
    }

    /** Without repeats, and sorted. */
    private static List<String> actionsOtherThanReads(List<JsonNode> policies) {
        return policies.stream()
                .flatMap(policy -> policy.findValues("Action").stream())
                .flatMap(action -> action.isArray() ? action.valueStream() : Stream.of(action))
                .map(JsonNode::asString)
                .filter(action -> !action.matches(READS))
                .distinct()
                .sorted()
                .toList();
    }

    @Test
    void the_roles_of_a_stack_can_only_start_the_check_and_report_its_result() {
        JsonNode template = scheduled("--template").json();
        assertEquals(
                List.of(
                        "lambda:InvokeFunction",
                        "logs:CreateLogStream",
                        "logs:PutLogEvents",
                        "sqs:SendMessage"),
                actionsOtherThanReads(template.findValues("PolicyDocument")));
        assertEquals(1, template.findValues("Handler").size());
        assertFalse(template.toString().contains("SnapshotFunction"), "in an output or a role");
    }

    @Test
    void the_service_account_of_the_check_and_the_restore_test_can_only_read() {
        Map<String, String> policies =
                ScheduledSettingsTest.policies(scheduled("--cronjob image --start").json());
        assertEquals(Set.of("etcd-ops-verify"), policies.keySet());
        JsonNode policy = new ObjectMapper().readTree(policies.get("etcd-ops-verify"));
        assertEquals(List.of(), actionsOtherThanReads(List.of(policy)));
    }

    @Test
    void there_are_only_the_units_of_the_checks(@TempDir Path units) {
        assertEquals(0, scheduled("--start --systemd " + units).code());
        assertEquals(
                Set.of(
                        "etcd-ops-verify-snapshots.service",
                        "etcd-ops-verify-snapshots.timer",
                        "etcd-ops-prove.service",
                        "etcd-ops-prove.timer"),
                Set.of(units.toFile().list()));
    }

    @ParameterizedTest
    @CsvSource({"1h, 3h", "90m, 210m", "24h, 26h", "7d, 170h"})
    void both_checks_allow_the_interval_and_two_hours(String interval, String maxAge) {
        JsonNode list = scheduled("--cronjob image --start --interval " + interval).json();
        List<String> limits = new ArrayList<>();
        for (JsonNode args : list.findValues("args")) {
            List<String> words = args.valueStream().map(JsonNode::asString).toList();
            limits.add(words.get(words.indexOf("--max-age") + 1));
        }
        assertEquals(List.of(maxAge, maxAge), limits);
    }

    @Test
    void a_weekly_policy_may_be_an_hour_late_but_not_miss_a_run() {
        String options = "--template --checks-only --interval 7d";
        String template = ScheduledSettingsTest.scheduled(Map.of(), options.split(" ")).out();
        Deployment stack = new Deployment(template, Worlds.REGION);
        Deployment.Job check = stack.jobs().getFirst();
        World world = Worlds.named("three-masters");
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            for (World.Volume volume : world.volumes()) {
                Map<String, String> tags = new HashMap<>(volume.tags());
                tags.put("aws:dlm:lifecycle-policy-id", "policy-1");
                String id = volume.id().replace("vol-", "snap-");
                cloud.put(World.Snapshot.of(id, volume, cloud.clock().now()).tags(tags));
            }
            cloud.clock().advance(Duration.ofDays(7).plusMinutes(90));
            assertEquals(Optional.empty(), stack.run(check, cloud, cloud.clock().now()).error());

            cloud.clock().advance(Duration.ofHours(1));
            String error = stack.run(check, cloud, cloud.clock().now()).error().orElseThrow();
            assertTrue(error.contains("STALE_SET"), error);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--keep-daily 3, neither copies nor prunes",
        "--keep-set before-upgrade, neither copies nor prunes",
        "--to-region eu-west-1, neither copies nor prunes",
        "--kms-key alias/copies, neither copies nor prunes",
        "--interval 1m, at least 5m",
        "--start, requires --cronjob or --systemd"
    })
    void an_option_that_makes_no_sense_is_a_usage_error(String option, String error) {
        Harness.Ran ran = scheduled("--template " + option);
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains(error), ran.err());
    }
}
