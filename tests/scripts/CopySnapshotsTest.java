package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import scripts.copies.CopyPlan;
import account.Snapshot;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import practice.Cloud;
import practice.Fault;
import practice.World;
import practice.Worlds;
import sets.SnapshotSet;
import practice.PracticeFixture;
import support.Harness;
import support.Processes;
import support.RestoreFixture;
import support.SharedClasses;

/** A set comes into another region once, whatever happens on the way, and is restored there. */
class CopySnapshotsTest {
    private static final String C = Worlds.CLUSTER;
    private static final String THERE = "eu-west-1";
    private static final Instant TAKEN = Instant.now().truncatedTo(ChronoUnit.SECONDS).minus(Duration.ofHours(3));
    private static final World THREE = Worlds.named("three-masters");
    private static final World WITH_SET = THREE.plus(Worlds.set("s1", THREE, TAKEN));

    /** As many tags as EC2 takes. */
    private static final Map<String, String> LABELS = IntStream.range(0, 50).boxed()
            .collect(Collectors.toMap(n -> "label-" + n, n -> "x"));

    private static Harness.Ran copy(Cloud cloud, String... words) {
        return Harness.in(cloud).copySnapshots(
                RestoreFixture.with(new String[] {"--cluster", C, "--to-region", THERE}, words));
    }

    /** By member, how many copies stand. */
    private static Map<String, Long> copies(Cloud cloud) {
        return cloud.snapshots(THERE).stream().filter(s -> !s.state().equals("error")).collect(Collectors.groupingBy(
                s -> s.tags().get("etcd-ops/etcd") + " " + s.tags().get("etcd-ops/member"), TreeMap::new, Collectors.counting()));
    }

    private static void eachMemberHasOneCopy(Cloud cloud) {
        assertEquals(Map.of("main a", 1L, "main b", 1L, "main c", 1L, "events a", 1L, "events b", 1L, "events c", 1L),
                copies(cloud));
    }

    @Test
    void a_plan_copies_nothing_and_the_command_that_it_prints_copies_the_set() {
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            Harness.Ran plan = copy(cloud).mustEnd("planned", 0);
            assertEquals(List.of(), cloud.snapshots(THERE));
            assertTrue(plan.next().get(0).endsWith("--set s1 --yes --plan " + plan.planId()), plan.out());
            Harness.Ran ran = copy(cloud, "--set", "s1", "--yes", "--plan", plan.planId()).mustEnd("done", 0);
            eachMemberHasOneCopy(cloud);
            assertEquals(Set.of("done"), Set.copyOf(ran.statuses()));
            assertEquals(WITH_SET.snapshots().size(), cloud.snapshots().size());
            copy(cloud, "--yes").mustEnd("unchanged", 0);
            eachMemberHasOneCopy(cloud);
        }
    }

    @Test
    void the_set_is_restored_in_the_other_region_when_this_one_is_lost() {
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            copy(cloud, "--yes").mustEnd("done", 0);
            Harness there = Harness.in(cloud);
            Harness.Ran fresh = there.verifySnapshots("--region", THERE, "--cluster", C, "--max-age", "4h");
            assertEquals(0, fresh.code(), fresh.shown());
            Harness.Ran stale = there.verifySnapshots("--region", THERE, "--cluster", C, "--max-age", "2h");
            assertEquals(20, stale.code(), stale.shown()); // by the time of the data, not of the copy
            Harness.Ran plan = there.restoreVolume("--region", THERE, "--cluster", C, "--set", "s1").mustEnd("planned", 0);
            there.restoreVolume("--region", THERE, "--cluster", C, "--set", "s1", "--yes", "--plan", plan.planId())
                    .mustEnd("done", 0);
            List<World.Volume> made = cloud.volumes(THERE);
            assertEquals(4, made.size(), "a quorum of main and of events");
            assertEquals("degraded", there.verify("--region", THERE, "--cluster", C).outcome(), "a is still to come");
            for (World.Volume volume : made) {
                assertTrue(volume.zone().startsWith(THERE), volume.toString());
                assertEquals(C, volume.tags().get("KubernetesCluster"));
                assertEquals("1", volume.tags().get("k8s.io/role/control-plane"));
            }
            assertEquals(THREE.volumes(), cloud.volumes());
        }
    }

    /** An access key of twelve digits belongs to the account of that number. */
    @Test
    @Tag("slow")
    void a_set_comes_into_another_account_once_the_printed_command_has_shared_it(@TempDir Path folder) throws Exception {
        Path config = Files.writeString(folder.resolve("config"), """
                [profile backups]
                aws_access_key_id = 210987654321
                aws_secret_access_key = x
                """);
        assumeTrue(PracticeFixture.isInstalled("aws"), "aws is not installed: pip install awscli");
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            Map<String, String> env = Map.of("AWS_CONFIG_FILE", config.toString(),
                    "AWS_ENDPOINT_URL", cloud.endpoint().toString(), "AWS_REGION", "eu-central-1",
                    "KOPS_CLUSTER_NAME", C);
            String java = "'" + String.join("' '", SharedClasses.java()) + "' ";
            String copy = java + "scripts.CopySnapshots --to-region " + THERE + " --to-profile backups --yes --set s1";
            Processes.Ended refused = Processes.run(folder, env, "bash", "-c", copy);
            assertEquals(20, refused.code(), refused.err());
            assertTrue(refused.err().contains("NOT_SHARED"), refused.err());
            String share = refused.err().lines().filter(l -> l.startsWith("Try: ")).findFirst().orElseThrow().substring(5);
            Processes.Ended done = Processes.run(folder, env, "bash", "-c", share + " && " + copy);
            assertEquals(0, done.code(), done.err() + done.out());
            assertEquals(List.of(), cloud.snapshots(THERE), "nothing is copied within the first account");
            // Where the cluster has no volume at all, a restore wants the id of its plan.
            for (Processes.Ended last = done; next(last).contains("restore-volume"); ) {
                last = Processes.run(folder, env, "bash", "-c", next(last).replaceFirst("\\S+ restore-volume",
                        Matcher.quoteReplacement(java + "scripts.RestoreVolume")));
                assertEquals(0, last.code(), last.err() + last.out());
            }
            assertEquals(4, cloud.journal().stream().filter(r -> r.action().equals("CreateVolume")
                    && r.caller().equals("210987654321")).count());
            assertEquals(THREE.volumes(), cloud.volumes());
        }
    }

    /** The last command that a report proposes. */
    private static String next(Processes.Ended ended) throws IOException {
        JsonNode next = new ObjectMapper().readTree(ended.out()).get("next");
        return next.isEmpty() ? "" : next.get(next.size() - 1).asString();
    }

    @ParameterizedTest
    @CsvSource({"REPLY_LOST,done", "SERVER_ERROR_AFTER_EFFECT,done", "SERVER_ERROR,done", "THROTTLED,done", "DENIED,partial"})
    void no_snapshot_is_copied_twice(Fault.Kind kind, String outcome) {
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            cloud.fault(Fault.nth(3, "CopySnapshot", kind));
            copy(cloud, "--yes").mustEnd(outcome, outcome.equals("done") ? 0 : 21);
            copy(cloud, "--yes");
            eachMemberHasOneCopy(cloud);
        }
    }

    @Test
    void a_copy_that_failed_has_another_in_its_place_after_the_next_run() {
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            cloud.fault(Fault.next("CopySnapshot", Fault.Kind.SNAPSHOT_FAILS));
            Harness.Ran ran = copy(cloud, "--yes").mustEnd("partial", 21);
            assertTrue(ran.texts("problems", "code").contains("SNAPSHOT_NOT_COMPLETED"), ran.shown());
            copy(cloud, "--yes").mustEnd("done", 0);
            eachMemberHasOneCopy(cloud);
        }
    }

    @Test
    void a_second_run_waits_for_the_copies_of_the_first() {
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick().snapshotTakes(Duration.ofMinutes(10)))) {
            copy(cloud, "--yes", "--timeout", "3s").mustEnd("partial", 21);
            copy(cloud, "--yes", "--no-wait").mustEnd("unchanged", 0);
            assertEquals(List.of("SNAPSHOT_NOT_COMPLETED"), copy(cloud, "--yes", "--timeout", "3s").mustEnd("partial", 21).errors());
            copy(cloud, "--timeout", "3s").mustEnd("partial", 21);
            copy(cloud, "--yes").mustEnd("unchanged", 0);
            assertTrue(cloud.snapshots(THERE).stream().allMatch(s -> s.state().equals("completed")));
            eachMemberHasOneCopy(cloud);
        }
    }

    @Test
    void the_set_of_another_tool_is_not_called_missing() {
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            Harness.Ran ran = copy(cloud, "--set", "snap-0123456789abcdef0").mustEnd("refused", 20);
            assertTrue(ran.out().contains("Only snapshot sets of snapshot-all can be copied"), ran.out());
        }
    }

    @Test
    void what_cannot_be_restored_here_is_not_copied() {
        World lacking = WITH_SET.withoutSnapshot(WITH_SET.snapshots().get(0).id());
        try (Cloud cloud = Cloud.start(lacking, RestoreFixture.quick())) {
            assertEquals(List.of("NO_SET " + C), copy(cloud, "--yes").mustEnd("refused", 20).refusals());
            assertEquals(List.of("NO_RESTORABLE_SET s1"), copy(cloud, "--set", "s1", "--yes").mustEnd("refused", 20).refusals());
            assertEquals(List.of("NO_SNAPSHOT s2"), copy(cloud, "--set", "s2", "--yes").mustEnd("refused", 20).refusals());
            assertEquals(List.of(), cloud.snapshots(THERE));
        }
    }

    @Test
    void a_set_of_the_same_name_that_is_no_copy_stays_alone() {
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            Harness.Ran ran = Harness.in(cloud).copySnapshots("--cluster", C, "--to-region", "eu-central-1", "--yes");
            ran.mustEnd("refused", 20);
            assertTrue(ran.refusals().get(0).startsWith("OTHER_SET snap-"), ran.shown());
            assertEquals(WITH_SET.snapshots().size(), cloud.snapshots().size());
        }
    }

    @Test
    void a_copy_keeps_the_record_and_has_a_key_and_a_zone_of_its_own_region() {
        String key = Worlds.kmsKey(THERE);
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            copy(cloud, "--yes", "--kms-key", key, "--lock", "7", "--within", "30m").mustEnd("done", 0);
            for (World.Snapshot s : cloud.snapshots(THERE)) {
                String source = s.tags().get("etcd-ops/copy-of").replace("eu-central-1/", "");
                World.Snapshot of = WITH_SET.snapshots().stream().filter(o -> o.id().equals(source)).findFirst().orElseThrow();
                assertEquals(key, s.kmsKeyId());
                assertEquals(of.volumeId(), s.tags().get("etcd-ops/source-volume"));
                assertEquals(of.startAt().toString(), s.tags().get("etcd-ops/source-start-at"));
                assertEquals(of.tags().get("etcd-ops/zone").replace("eu-central-1", THERE), s.tags().get("etcd-ops/zone"));
                assertEquals(of.tags().get("k8s.io/etcd/" + of.tags().get("etcd-ops/etcd")),
                        s.tags().get("k8s.io/etcd/" + of.tags().get("etcd-ops/etcd")));
            }
            assertEquals(6, cloud.journal().stream().filter(r -> r.action().equals("LockSnapshot") && r.outcome().equals("ok"))
                    .count());
            assertTrue(cloud.journal().stream().filter(r -> r.action().equals("CopySnapshot"))
                    .allMatch(r -> "30".equals(r.parameters().get("CompletionDurationMinutes"))));
        }
    }

    /** The zones of the members a, b and c; the zones of the other region; the zones of their copies. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "x-1a x-1b x-1c | y-1a y-1b y-1c      | y-1a y-1b y-1c", "x-1a x-1b x-1c | y-1a y-1c      | y-1a y-1a y-1c",
        "x-1a x-1b x-1c | y-1b y-1c y-1d      | y-1d y-1b y-1c", "x-1a x-1a x-1a | y-1c           | y-1c y-1c y-1c",
        "x-1a x-1b x-1c | y-1d y-1e y-1f y-1g | y-1d y-1e y-1f"})
    void members_keep_the_letter_of_their_zone_where_it_exists(String zones, String there, String expected) {
        List<SnapshotSet.Part> parts = new ArrayList<>();
        for (int n = 0; n < 3; n++) {
            parts.add(new SnapshotSet.Part("abc".substring(n, n + 1), zones.split(" ")[n], new Snapshot("snap-" + n, "vol-" + n,
                    "completed", 100, TAKEN, 20, false, "", "standard", "1", LABELS)));
        }
        CopyPlan plan = CopyPlan.of(List.of(new SnapshotSet("s1", C, "main", List.of("a", "b", "c"), parts)), "x-1", "y-1",
                List.of(there.split(" ")), List.of(), Map.of());
        assertEquals(List.of(expected.split(" ")), plan.plan().changes().stream().map(c -> c.after().get("zone")).toList());
        assertEquals(List.of(), plan.refusals());
        plan.tags().values().forEach(tags -> assertEquals(50, tags.size(), "as many as EC2 takes"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--within 20m | --within", "--within 49h | --within", "--no-wait --lock 1 | --lock",
        "--etcd main | --etcd"})
    void options_that_do_not_fit_are_wrong_usage(String words, String named) {
        try (Cloud cloud = Cloud.start(WITH_SET, RestoreFixture.quick())) {
            Harness.Ran ran = copy(cloud, words.split(" "));
            assertEquals(2, ran.code(), ran.shown());
            assertTrue(ran.err().contains(named), ran.err());
            assertEquals(List.of(), cloud.journal());
        }
    }
}
