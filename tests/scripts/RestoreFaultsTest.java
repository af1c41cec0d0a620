package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import practice.Fault;
import practice.World;
import practice.Worlds;
import support.Harness;
import support.RestoreChecks;
import support.RestoreFixture;
import support.RestoreProxy;
import support.TruthTable;

/**
 * One fault at one call at a time. Either the command ends as it does without the fault, or it ends with 21 or 22 and a
 * report that is true. The same command again finishes.
 */
@Tag("ci")
class RestoreFaultsTest {
    private static final String C = RestoreFixture.C;
    private static final World LOST = RestoreFixture.quorumLost();
    private static final World RESTORED = restored();

    private static World restored() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.restoreS1().mustEnd("done", 0);
            return account.now();
        }
    }

    /** A command, the calls that it makes when no fault occurs, and the account that it leaves then. */
    private record Undisturbed(World world, String[] command, List<String> calls, List<String> end) {
        static Undisturbed of(World world, String... command) {
            try (RestoreFixture account = RestoreFixture.start(world)) {
                Harness.Ran ran = account.restore(command).mustEnd("done", 0);
                RestoreChecks.mustBeAsReported(world, ran, account.cloud().volumes());
                return new Undisturbed(world, command, account.proxy().calls(),
                        RestoreChecks.state(world, account.cloud().volumes()));
            }
        }

        /** Runs the command with this fault. Returns what is wrong, or nothing. */
        String with(Fault fault) {
            try (RestoreFixture account = RestoreFixture.start(world)) {
                account.cloud().fault(fault);
                Harness.Ran ran = account.restore(command);
                RestoreChecks.mustBeAsReported(world, ran, account.cloud().volumes());
                if (ran.code() == 0) {
                    assertEquals(end, RestoreChecks.state(world, account.cloud().volumes()), ran.shown());
                } else {
                    assertTrue(List.of(21, 22).contains(ran.code()), ran.shown());
                    Harness.Ran again = account.restore(command);
                    assertEquals(0, again.code(), again.shown());
                    assertEquals(end, RestoreChecks.state(world, account.cloud().volumes()), again.shown());
                }
                return "";
            } catch (AssertionError | RuntimeException wrong) {
                return fault.kind() + " at call " + fault.first() + ": " + wrong;
            }
        }

        /** This kind of fault at each call that matters, in turn. */
        Stream<Callable<String>> withEach(Fault.Kind kind) {
            return RestoreProxy.thatMatter(calls).stream().map(n -> () -> with(Fault.nth(n, Fault.ANY, kind)));
        }
    }

    private static Undisturbed restore() {
        return Undisturbed.of(LOST, "--set", "s1", "--yes");
    }

    private static Undisturbed rollback() {
        return Undisturbed.of(RESTORED, "--rollback", "s1.1", "--yes");
    }

    private static void mustAllEndWell(List<Callable<String>> runs) throws Exception {
        assertTrue(!runs.isEmpty(), "no fault was tried");
        assertEquals(List.of(), RestoreKillMatrixTest.failures(runs));
    }

    @ParameterizedTest
    @EnumSource(value = Fault.Kind.class, names = {"THROTTLED", "SERVER_ERROR", "SERVER_ERROR_AFTER_EFFECT", "REPLY_LOST",
        "REPLY_CUT", "DENIED"})
    void a_fault_at_any_call_of_a_restore(Fault.Kind kind) throws Exception {
        mustAllEndWell(restore().withEach(kind).toList());
    }

    @ParameterizedTest
    @EnumSource(value = Fault.Kind.class, names = {"THROTTLED", "SERVER_ERROR", "SERVER_ERROR_AFTER_EFFECT", "REPLY_LOST",
        "REPLY_CUT", "DENIED"})
    void a_fault_at_any_call_of_a_rollback(Fault.Kind kind) throws Exception {
        mustAllEndWell(rollback().withEach(kind).toList());
    }

    @ParameterizedTest
    @EnumSource(value = Fault.Kind.class, names = {"NO_CAPACITY", "VOLUME_VANISHES"})
    void a_volume_that_cannot_be_made_or_vanishes(Fault.Kind kind) throws Exception {
        Undisturbed restore = restore();
        mustAllEndWell(Stream.of(1, 2).map(n -> Fault.nth(n, "CreateVolume", kind))
                .map(fault -> (Callable<String>) () -> restore.with(fault)).toList());
    }

    @Test
    void a_restore_whose_changes_EC2_shows_late() throws Exception {
        mustAllEndWell(eachChangeShownLate(restore()));
    }

    @Test
    void a_rollback_whose_changes_EC2_shows_late() throws Exception {
        mustAllEndWell(eachChangeShownLate(rollback()));
    }

    private static List<Callable<String>> eachChangeShownLate(Undisturbed command) {
        List<Callable<String>> runs = new ArrayList<>();
        for (String action : List.of("CreateVolume", "CreateTags", "DeleteTags")) {
            long times = command.calls().stream().filter(action::equals).count();
            for (int n = 1; n <= times; n++) {
                Fault late = new Fault(action, n, 1, 0, 0, Fault.Kind.STALE_READS, Duration.ofMillis(1500));
                runs.add(() -> command.with(late));
            }
        }
        return runs;
    }

    @Test
    void if_volumes_vanish_nothing_is_retired() {
        try (RestoreFixture account = RestoreFixture.start(LOST,
                RestoreFixture.quick().volumeCreating(Duration.ofMillis(300)))) {
            account.cloud().fault(Fault.next(9, "CreateVolume", Fault.Kind.VOLUME_VANISHES));
            Harness.Ran ran = account.restoreS1();
            assertTrue(ran.errors().contains("VOLUME_FAILED"), ran.shown());
            assertTrue(List.of(21, 22).contains(ran.code()), ran.shown());
            assertEquals(RestoreChecks.tags(LOST.volumes()), account.tags());
            RestoreChecks.mustBeAsReported(LOST, ran, account.cloud().volumes());
        }
    }

    /** EC2 shows every volume that is being made as one in error. */
    private static void showErrors(RestoreFixture account) {
        account.proxy().edit(reply -> reply.replace("<status>creating</status>", "<status>error</status>"));
    }

    @Test
    void a_volume_in_error_has_failed_and_nothing_is_tagged() {
        try (RestoreFixture account = RestoreFixture.start(LOST, RestoreFixture.quick().volumeCreating(Duration.ofHours(1)))) {
            showErrors(account);
            Harness.Ran ran = account.restoreS1().mustEnd("unknown", 22);
            assertEquals(List.of("failed", "failed", "not_reached"), ran.statuses().stream().limit(3).toList());
            assertTrue(ran.errors().contains("VOLUME_FAILED") && ran.err().contains("the volume's state is error"), ran.shown());
            account.oldVolumesMustHaveTheirOldTags();
        }
    }

    @Test
    void another_volume_is_made_in_the_place_of_one_in_error() {
        World.Volume of = LOST.volume(TruthTable.vol("main", "a"));
        World.Volume broken = new World.Volume(Worlds.id("vol", "broken"), of.zone(), 20, "gp3", 3000, 125, false, "", "",
                "error", of.createdAt(), Map.of("etcd-ops/run", "s1.1", "etcd-ops/state", "inert", "etcd-ops/cluster", C,
                        "etcd-ops/etcd", "main", "etcd-ops/member", "b"), "", "");
        try (RestoreFixture account = RestoreFixture.start(LOST.plus(broken))) {
            account.restoreS1("--etcd", "main", "--stage", "all", "--accept-skew").mustEnd("done", 0);
            assertEquals(3, account.made().size());
            assertEquals(broken.tags(), account.tags().get(broken.id()));
        }
    }

    @Test
    void a_volume_that_stays_in_the_making_is_given_up_and_found_again() {
        try (RestoreFixture account = RestoreFixture.start(LOST, RestoreFixture.quick().volumeCreating(Duration.ofHours(1)))) {
            Harness.Ran ran = account.restoreS1("--timeout", "0s");
            assertTrue(ran.errors().contains("VOLUME_FAILED") && ran.err().contains("the volume's state is creating"), ran.shown());
            Harness.Ran tooEarly = account.restoreS1("--timeout", "0s");
            assertEquals(ran.errors(), tooEarly.errors(), tooEarly.shown());
            account.oldVolumesMustHaveTheirOldTags();
            assertTrue(account.made().stream().noneMatch(volume -> volume.tags().containsKey("k8s.io/etcd/main")), tooEarly.shown());
            account.cloud().clock().advance(Duration.ofHours(2));
            Harness.Ran again = account.restoreS1().mustEnd("done", 0);
            assertEquals(List.of("already", "already", "done"), again.statuses().stream().limit(3).toList());
            assertEquals(2, account.made().size());
        }
    }

    @Test
    void no_tag_is_changed_while_nobody_may_describe_the_new_volumes() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.cloud().fault(new Fault("DescribeVolumes", 3, 3, 0, 0, Fault.Kind.DENIED, Duration.ZERO));
            Harness.Ran ran = account.restoreS1().mustEnd("partial", 21);
            assertEquals(RestoreChecks.tags(LOST.volumes()), account.tagsOfOldVolumes());
            RestoreChecks.mustBeAsReported(LOST, ran, account.cloud().volumes());
            account.restoreS1().mustEnd("done", 0);
            assertEquals(2, account.made().size());
        }
    }

    @Test
    void a_tag_that_somebody_else_changes_meanwhile_is_not_overwritten() throws Exception {
        String old = TruthTable.vol("main", "a");
        try (RestoreFixture account = RestoreFixture.start(LOST);
                RestoreProxy proxy = new RestoreProxy(account.cloud().endpoint(), call -> {
                    if (call.equals("CreateVolume")) {
                        account.tag(old, "Name", "evidence");
                    }
                })) {
            Harness.Ran ran = account.through(proxy, C, "--set", "s1", "--yes").mustEnd("partial", 21);
            assertTrue(ran.errors().contains("CHANGED_MEANWHILE"), ran.shown());
            Map<String, String> tags = account.tags().get(old);
            assertEquals("evidence", tags.get("Name"));
            assertEquals(Worlds.CLUSTER, tags.get("KubernetesCluster"));
        }
    }
}
