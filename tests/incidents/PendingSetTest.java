package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All volumes of main are lost just after {@code snapshot-all --no-wait}. */
class PendingSetTest {
    private static final String CLUSTER = " --cluster " + Worlds.CLUSTER;
    private static final String WAIT = "aws ec2 wait snapshot-completed --snapshot-ids ";
    private static final World THREE = Worlds.named("three-masters");
    private static final World WITH_YESTERDAY =
            THREE.plus(Worlds.set("yesterday", THREE, Instant.now().minus(Duration.ofDays(1))));
    private static final Duration SNAPSHOT_TAKES = Duration.ofMinutes(20);

    private RestoreFixture account;

    private void start(World world) {
        account = RestoreFixture.start(world, RestoreFixture.quick().snapshotTakes(SNAPSHOT_TAKES));
    }

    private void lose(String... members) {
        List<String> ids = Stream.of(members).map(m -> TruthTable.vol("main", m)).toList();
        ids.forEach(id -> account.ec2().detachVolume(request -> request.volumeId(id)));
        account.deleteVolumes(ids);
    }

    private void loseMainAfterSnapshot(World world) {
        start(world);
        run("snapshot-all --set today --no-wait");
        lose("a", "b", "c");
    }

    @AfterEach
    void close() {
        account.close();
    }

    private Harness.Ran run(String line) {
        return account.harness().paste(line + CLUSTER);
    }

    private Set<String> snapshotsOfMain(String set) {
        return account.cloud().snapshots().stream()
                .filter(snapshot -> set.equals(snapshot.tags().get("etcd-ops/set")))
                .filter(snapshot -> "main".equals(snapshot.tags().get("etcd-ops/etcd")))
                .map(World.Snapshot::id)
                .collect(Collectors.toSet());
    }

    private void assertWaitsForToday(Harness.Ran ran) {
        assertEquals(20, ran.code(), ran.shown());
        String last = ran.next().get(ran.next().size() - 1);
        assertTrue(last.startsWith(WAIT), ran.shown());
        String ids = last.substring(WAIT.length(), last.indexOf(" --region"));
        assertEquals(snapshotsOfMain("today"), Set.of(ids.split(" ")));
        assertFalse(ran.next().toString().contains("yesterday"), ran.shown());
    }

    private void applyAndExpect(Harness.Ran plan, String set) {
        account.harness().paste(plan.mustEnd("planned", 0).next().get(0)).mustEnd("done", 0);
        List<String> sources = account.made().stream().map(World.Volume::snapshotId).toList();
        assertEquals(2, sources.size());
        assertTrue(snapshotsOfMain(set).containsAll(sources), sources.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "verify-quorum-volumes",
                "restore-volume",
                "restore-volume --set today",
                "restore-volume --set TODAY"
            })
    void every_command_waits_for_the_pending_set(String command) {
        loseMainAfterSnapshot(WITH_YESTERDAY);

        assertWaitsForToday(run(command));

        account.cloud().clock().advance(SNAPSHOT_TAKES);
        assertTrue(run("verify-quorum-volumes").next().toString().contains("set today"));
        applyAndExpect(run("restore-volume"), "today");
    }

    @Test
    void the_older_set_is_the_alternative() {
        loseMainAfterSnapshot(WITH_YESTERDAY);

        assertTrue(
                run("verify-quorum-volumes")
                        .out()
                        .contains("run restore-volume with --set yesterday"));

        Harness.Ran plan = run("restore-volume --set yesterday");
        assertTrue(plan.warnings().contains("NEWEST_SET"), plan.shown());
        applyAndExpect(plan, "yesterday");
    }

    @Test
    void the_alternative_does_not_lead_back_to_the_wait() {
        start(WITH_YESTERDAY);
        run("snapshot-all --set today --no-wait");
        lose("b", "c");
        assertWaitsForToday(run("restore-volume --set today"));

        Harness.Ran ran = run("restore-volume --set yesterday").mustEnd("refused", 20);

        assertTrue(ran.next().toString().contains("stop_etcd"), ran.shown());
        assertFalse(ran.out().contains(WAIT), ran.out());
    }

    @Test
    void main_does_not_wait_for_the_snapshots_of_events() {
        World world = RestoreFixture.nodesGone(WITH_YESTERDAY);
        for (World.Snapshot each : Worlds.set("today", THREE, Instant.now().minusSeconds(60))) {
            boolean isOfEvents = each.tags().get("etcd-ops/etcd").equals("events");
            world =
                    world.plus(isOfEvents ? each.state("pending", "10%") : each)
                            .without(each.volumeId());
        }
        start(world);

        Harness.Ran ran = run("verify-quorum-volumes");

        assertTrue(ran.out().contains("restore main from snapshot set today"), ran.shown());
        assertFalse(ran.out().contains(WAIT), ran.out());
    }

    @Test
    void without_an_older_set_the_S3_backup_is_not_called_the_only_way() {
        loseMainAfterSnapshot(THREE);

        Harness.Ran ran = run("verify-quorum-volumes --state-store " + StateStore.URL);

        assertWaitsForToday(ran);
        assertTrue(ran.out().contains("recovery option is snapshot set today"), ran.out());
        assertEquals(List.of("SNAPSHOT_NOT_COMPLETED today"), run("restore-volume").refusals());
    }

    @Test
    void a_pending_set_of_only_the_survivor_delays_nothing() {
        start(WITH_YESTERDAY);
        lose("b", "c");
        run("snapshot-all --set left --no-wait");

        Harness.Ran ran = run("verify-quorum-volumes");

        assertFalse(ran.out().contains(WAIT), ran.out());
        assertTrue(ran.out().contains("from snapshot set yesterday"), ran.out());
    }
}
