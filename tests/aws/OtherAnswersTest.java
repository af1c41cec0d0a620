package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ec2.Ec2Queries;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.NullSource;

import practice.Cloud;
import practice.Fault;
import practice.OtherAnswer;
import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.SharedAccount;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Where AWS's answer is unknown, the commands work with each possible one. */
class OtherAnswersTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final World REPLACED =
            THREE.withVolumes(v -> v.id(Worlds.id("vol", v.id())).createdAt(daysAgo(20)));
    private static final String COPY = "copy-snapshots --to-region eu-west-1 --yes";

    /** Many small pages of public snapshots, and a few of the account's own. */
    private static Cloud start(World world, OtherAnswer answer) {
        Settings settings = RestoreFixture.quick().pageCap(50).publicSnapshots(1000);
        return Cloud.start(SharedAccount.around(world, 100), settings.answer(answer));
    }

    private static Harness.Ran run(Cloud cloud, String command) {
        return Harness.in(cloud).paste(command + " --cluster " + Worlds.CLUSTER);
    }

    private static Instant daysAgo(int days) {
        return Instant.now().minus(Duration.ofDays(days));
    }

    private static long calls(Cloud cloud, String action) {
        return cloud.journal().stream().filter(call -> call.action().equals(action)).count();
    }

    private static List<Cloud.Request> laterPagesOfSnapshotsById(Cloud cloud) {
        return cloud.journal().stream()
                .filter(call -> call.action().equals("DescribeSnapshots"))
                .filter(call -> call.parameters().containsValue("snapshot-id"))
                .filter(call -> call.parameters().containsKey("NextToken"))
                .toList();
    }

    static Stream<Arguments> commands() {
        return Stream.of(
                Arguments.of("three-masters", "snapshot-all", "done"),
                Arguments.of("fleet-1x3", "verify-snapshots", "fresh"),
                Arguments.of("fleet-1x3", "list-snapshots", "done"),
                Arguments.of("fleet-1x3", "prune-snapshots --keep-last 2 --yes", "done"),
                Arguments.of("fleet-1x3", COPY, "done"),
                Arguments.of("quorum-lost", "verify-quorum-volumes", "lost"),
                Arguments.of("quorum-lost", "restore-volume --set night-1 --yes", "done"),
                Arguments.of("tags-wrong", "fix-tags --yes", "done"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("commands")
    void no_command_pages_through_the_public_snapshots(
            String world, String command, String outcome) {
        try (Cloud cloud = start(Worlds.named(world), OtherAnswer.PAGE_BEFORE_FILTERS)) {
            Harness.Ran ran = run(cloud, command);
            assertEquals(outcome, ran.outcome(), ran.shown());
            assertEquals(0, laterPagesOfSnapshotsById(cloud).size());
        }
    }

    private static Ec2Queries queries(Cloud cloud) {
        Optional<URI> endpoint = Optional.of(cloud.endpoint());
        return new Ec2Queries(
                Connection.open(Optional.of(Worlds.REGION), Optional.empty(), endpoint, Map.of()));
    }

    @Test
    void one_call_finds_snapshots_by_id_whoever_owns_them_and_skips_those_that_are_gone() {
        World world = RestoreFixture.withSet(THREE);
        String own = world.snapshots().get(0).id();
        String published = "snap-fffffffff00000001";
        List<String> ids = List.of(own, published, Worlds.id("snap", "gone"));
        try (Cloud cloud = start(world, OtherAnswer.PAGE_BEFORE_FILTERS)) {
            assertEquals(
                    List.of(own, published),
                    queries(cloud).snapshots(ids).stream().map(found -> found.id()).toList());
            assertEquals(Set.of(own), queries(cloud).mayCopy(ids));
            assertEquals(2, calls(cloud, "DescribeSnapshots"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UNLOCKED_ID_REJECTED", "UNLOCKED_ID_LISTED", "PAGE_BEFORE_FILTERS"})
    void pruning_deletes_unlocked_sets_and_keeps_a_locked_one(OtherAnswer answer) {
        try (Cloud cloud = start(Worlds.named("fleet-1x4"), answer)) {
            run(cloud, "snapshot-all --protect daily-3 --lock 7");
            assertEquals(6, calls(cloud, "LockSnapshot"));
            run(cloud, "prune-snapshots --keep-last 2 --yes").mustEnd("done", 0);
            assertEquals(
                    List.of("daily-0", "daily-1", "daily-3"),
                    cloud.snapshots().stream()
                            .flatMap(each -> Stream.ofNullable(each.tags().get("etcd-ops/set")))
                            .distinct()
                            .sorted()
                            .toList());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UNLOCKED_ID_REJECTED", "UNLOCKED_ID_LISTED", "PAGE_BEFORE_FILTERS"})
    void a_second_run_locks_the_copies_that_the_first_left_unlocked(OtherAnswer answer) {
        try (Cloud cloud = start(Worlds.named("fleet-1x1"), answer)) {
            String copy = COPY + " --lock 7";
            cloud.policy(run(cloud, copy + " --iam-policy").out());
            cloud.fault(Fault.nth(6, "LockSnapshot", Fault.Kind.DENIED));
            run(cloud, copy);
            cloud.clearJournal();
            run(cloud, copy).mustEnd("unchanged", 0);
            assertEquals(1, calls(cloud, "LockSnapshot"));
        }
    }

    @Test
    void a_copy_works_under_its_policy_if_IAM_sees_the_source_in_the_destination() {
        try (Cloud cloud =
                start(Worlds.named("fleet-1x1"), OtherAnswer.COPY_SOURCE_IN_DESTINATION)) {
            cloud.policy(run(cloud, COPY + " --iam-policy").out());
            run(cloud, COPY).mustEnd("done", 0);
        }
    }

    @Test
    void the_template_allows_the_source_of_a_copy_in_any_region_of_its_partition() {
        Map<String, String> env = Map.of("KOPS_CLUSTER_NAME", Worlds.CLUSTER);
        String template = Harness.scheduled(env, "--template", "--to-region", "eu-west-1").out();
        assertTrue(template.contains("arn:${AWS::Partition}:ec2:*::snapshot/snap-*"), template);
    }

    /**
     * All volumes were replaced 20 days ago, and have as many snapshots as a fleet from their first
     * day. The given sets are on the last page.
     */
    private static Harness.Ran verifyInFleet(OtherAnswer answer, World.Snapshot[]... sets) {
        World world = REPLACED;
        for (int n = 0; n < 90; n++) {
            world = world.plus(Worlds.set("s" + n, REPLACED, daysAgo(19).plusSeconds(n)));
        }
        for (World.Snapshot last : Stream.of(sets).flatMap(Stream::of).toList()) {
            world = world.plus(last.id(last.id().replace("snap-0", "snap-e")));
        }
        Settings paged = RestoreFixture.quick().pageCap(500);
        try (Cloud cloud = Cloud.start(world, answer == null ? paged : paged.answer(answer))) {
            return run(cloud, "verify-quorum-volumes");
        }
    }

    @ParameterizedTest
    @NullSource
    @EnumSource(names = "PAGE_BEFORE_FILTERS")
    void an_older_set_shows_that_the_volumes_may_be_blank(OtherAnswer answer) {
        Harness.Ran ran = verifyInFleet(answer, Worlds.set("before", THREE, daysAgo(21)));
        assertTrue(ran.mustEnd("lost", 20).reasons("main").contains("BLANK_SUSPECT"), ran.shown());
    }

    @ParameterizedTest
    @NullSource
    @EnumSource(names = "PAGE_BEFORE_FILTERS")
    void a_later_set_shows_that_they_are_in_use(OtherAnswer answer) {
        World.Snapshot[] before = Worlds.set("before", THREE, daysAgo(21));
        World.Snapshot[] later = Worlds.set("later", REPLACED, daysAgo(1));
        verifyInFleet(answer, before, later).mustEnd("healthy", 0);
    }
}
