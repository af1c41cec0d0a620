package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.ControlPlane;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.Fault;
import practice.PracticeClock;
import practice.StateStore;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The jobs of scheduled --to-region run at their times, each under the policy of its
 * ServiceAccount.
 */
class ScheduledCopiesTest {
    private static final String THERE = "eu-west-1";
    private static final String COPIES =
            "--to-region " + THERE + " --interval 6h --max-backup-age 1d";

    private final List<JsonNode> jobs = new ArrayList<>();
    private final Map<String, String> policies = new HashMap<>();
    private ZonedDateTime now = ZonedDateTime.of(2031, 3, 3, 0, 0, 0, 0, ZoneOffset.UTC);
    private Cloud cloud;

    private static Harness.Ran scheduled(String typed) {
        return ScheduledSettingsTest.scheduled(ScheduledSettingsTest.SHELL, typed.split(" "));
    }

    private void deploy() {
        for (JsonNode item : scheduled("--cronjob image " + COPIES).json().get("items")) {
            if (item.get("kind").asString().equals("CronJob")) {
                jobs.add(item);
            } else {
                policies.put(
                        item.at("/metadata/name").asString(),
                        item.at("/metadata/annotations/etcd-ops~1iam-policy").asString());
            }
        }
        // Longer than a Lambda function may run.
        cloud =
                Cloud.start(
                        Worlds.named("three-masters"),
                        RestoreFixture.quick()
                                .clock(PracticeClock.manual(now.toInstant()))
                                .snapshotTakes(Duration.ofMinutes(20)));
        assertEquals(
                Set.of("verify-copies"),
                run(Duration.ofHours(2), "").keySet(),
                "until the first copy is complete");
    }

    @AfterEach
    void close() {
        if (cloud != null) {
            cloud.close();
        }
    }

    /** Returns what each job printed first, if it printed anything or failed. */
    private Map<String, String> run(Duration duration, String stopped) {
        Map<String, String> printed = new HashMap<>();
        for (ZonedDateTime end = now.plus(duration); now.isBefore(end); now = now.plusMinutes(5)) {
            if (now.getHour() % 12 == 0 && now.getMinute() == 0) {
                Stream.of("main", "events")
                        .flatMap(etcd ->
                                Stream.of(
                                        ControlPlane.backup(
                                                etcd,
                                                new byte[1],
                                                StateStore.ETCD_VERSION,
                                                now.toInstant())))
                        .forEach(cloud::put);
            }
            for (JsonNode job : jobs) {
                String name = job.at("/metadata/name").asString().replace("etcd-ops-", "");
                if (!name.equals(stopped)
                        && isDue(job.at("/spec/schedule").asString().split(" "))) {
                    Harness.Ran ran = run(job.at("/spec/jobTemplate/spec/template/spec"));
                    if (ran.code() != 0 || !(ran.out() + ran.err()).isEmpty()) {
                        printed.putIfAbsent(
                                name, "exit " + ran.code() + " at " + now + ": " + ran.shown());
                    }
                }
            }
        }
        return printed;
    }

    private boolean isDue(String[] cron) {
        return List.of(cron[0].split(",")).contains(Integer.toString(now.getMinute()))
                && (cron[1].equals("*")
                        || List.of(cron[1].split(",")).contains(Integer.toString(now.getHour())));
    }

    private Harness.Ran run(JsonNode pod) {
        if (cloud.clock().now().isBefore(now.toInstant())) {
            cloud.clock().advanceTo(now.toInstant());
        }
        cloud.policy(policies.get(pod.get("serviceAccountName").asString()));
        Map<String, String> env = new HashMap<>();
        pod.at("/containers/0/env")
                .forEach(
                        each -> env.put(each.get("name").asString(), each.get("value").asString()));
        List<String> words =
                pod.at("/containers/0/args").valueStream().map(JsonNode::asString).toList();
        String[] options =
                Stream.concat(words.stream().skip(1), Stream.of("--quiet")).toArray(String[]::new);
        Harness tool = Harness.in(cloud).with(env);
        return switch (words.get(0)) {
            // Waiting for every snapshot set would be half of all calls.
            case "snapshot-all" ->
                    tool.snapshotAll(
                            cloud.snapshots().isEmpty()
                                    ? options
                                    : RestoreFixture.with(options, "--no-wait"));
            case "verify-snapshots" -> tool.verifySnapshots(options);
            case "copy-snapshots" -> tool.copySnapshots(options);
            default -> tool.prune(options);
        };
    }

    private List<String> sets(String region) {
        Map<String, Long> sizes =
                cloud.snapshots(region).stream()
                        .collect(
                                Collectors.groupingBy(
                                        snapshot -> snapshot.tags().get("etcd-ops/set"),
                                        Collectors.counting()));
        assertEquals(Set.of(6L), Set.copyOf(sizes.values()));
        return sizes.keySet().stream().sorted().map(name -> name.substring(4, 11)).toList();
    }

    @Tag("slow")
    @Test
    void after_40_quiet_days_the_cluster_is_restored_from_the_second_region() {
        deploy();

        assertEquals(Map.of(), run(Duration.ofDays(40).minusHours(2), ""));

        // The five weeks end on Sundays, or today. The seven days end on Friday, 11 April.
        assertEquals(
                "0316T00 0323T00 0330T00 0405T00 0406T00 0407T00 0408T00 0409T00 0410T00 0411T00",
                String.join(" ", sets(THERE)));
        List<String> here = sets(Worlds.REGION);
        assertEquals(List.of("0316T18", "0323T18", "0330T18", "0405T06"), here.subList(0, 4));
        assertEquals(
                3 + 24 + 3, here.size(), "weekly, hourly, and since the last pruning: " + here);
        restoreThere("20310411T");
    }

    private void restoreThere(String day) {
        Harness tool = Harness.in(cloud);
        String set =
                cloud.snapshots(THERE).stream()
                        .map(snapshot -> snapshot.tags().get("etcd-ops/set"))
                        .filter(name -> name.startsWith(day))
                        .findFirst()
                        .orElseThrow();
        String[] restore = {"--region", THERE, "--cluster", Worlds.CLUSTER, "--set", set};
        cloud.policy(
                tool.restoreVolume(RestoreFixture.with(restore, "--yes", "--iam-policy")).out());
        String plan = tool.restoreVolume(restore).json().get("plan_id").asString();
        tool.restoreVolume(RestoreFixture.with(restore, "--yes", "--plan", plan))
                .mustEnd("done", 0);
        Map<String, String> setOfCopy = new HashMap<>();
        cloud.snapshots(THERE)
                .forEach(copy -> setOfCopy.put(copy.id(), copy.tags().get("etcd-ops/set")));
        assertEquals(
                List.of(set, set, set, set),
                cloud.volumes(THERE).stream()
                        .map(volume -> setOfCopy.get(volume.snapshotId()))
                        .toList());
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"copy, false", "'', true"})
    void a_copy_that_stops_or_fails_fails_a_job_on_the_same_day(String stopped, boolean fails) {
        deploy();
        now = now.plusHours(22);
        if (fails) {
            cloud.fault(
                    new Fault(
                            "CopySnapshot", 1, 2, 0, 0, Fault.Kind.SNAPSHOT_FAILS, Duration.ZERO));
        }

        Map<String, String> printed = run(Duration.ofHours(1), stopped);
        now = now.plusHours(11);
        printed.putAll(run(Duration.ofHours(1), stopped));

        assertTrue(
                printed.getOrDefault("verify-copies", "").matches("(?s)exit 20.*STALE_SET.*"),
                printed.toString());
    }

    @Test
    void every_deployment_gets_the_jobs_only_with_the_option(@TempDir Path folder)
            throws IOException {
        String options = COPIES + " --kms-key alias/backups --keep-set before --keep-monthly 3";
        Path units = folder.resolve("new/units");
        assertEquals(0, scheduled("--systemd " + units + " " + options).code());
        String services =
                Files.readString(units.resolve("etcd-ops-copy.service"))
                        + Files.readString(units.resolve("etcd-ops-prune-copies.service"));
        for (String text :
                List.of(
                        services,
                        scheduled("--template " + options).out(),
                        scheduled("--cronjob image " + options).out())) {
            String words = text.replaceAll("[\\\\\",\\s]+", " ");
            assertTrue(
                    words.contains("--to-region eu-west-1 --kms-key alias/backups --no-wait --yes"),
                    text);
            assertTrue(
                    words.contains(
                            "--region eu-west-1 --max-age 36h --keep-daily 7 --keep-weekly 5 --keep-monthly 3"),
                    text);
            assertTrue(words.contains("--keep-monthly 3 --only-copies --yes"), text);
        }
        assertFalse(scheduled("--template").out().contains("Cop"));
    }

    @ParameterizedTest
    @CsvSource({
        "--template --kms-key alias/a, requires --to-region",
        "--template --region eu-west-1 --to-region eu-west-1, must differ",
        "--template --to-region eu-west-1 --kms-key arn:aws:kms:us-east-1:123456789012:key/a, must be in eu-west-1",
        "--template --region eu-west-1 --to-region eu-west-1a, is not a region",
        "--template --to-region eu-west1, is not a region",
        "--dockerfile --to-region eu-west-1, require --template"
    })
    void wrong_usage_is_explained(String typed, String why) {
        Harness.Ran ran = scheduled(typed);
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains(why), ran.err());
    }
}
