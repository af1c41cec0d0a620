package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import nodes.Hook;
import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Fault;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What recover remembers between runs, and what it says when it cannot finish. */
@Tag("ci")
class UnfinishedRecoveryTest extends RecoverFixture {
    private static final World NOTHING_SURVIVES =
            THREE.plus(Worlds.set("old", THREE, Instant.now().minus(Duration.ofDays(1))))
                    .without(main("a"))
                    .without(main("b"))
                    .without(main("c"));

    private void loseTheNewVolumes() {
        List<String> created = account.made().stream().map(World.Volume::id).toList();
        created.forEach(volume -> account.ec2().detachVolume(r -> r.volumeId(volume)));
        account.cloud().clock().advance(Duration.ofMinutes(1));
        account.deleteVolumes(created);
        nodes.changes.clear();
    }

    @Test
    void an_incident_is_closed_when_the_cluster_is_found_healthy() {
        start(NOTHING_SURVIVES);
        killAfter("start_api_servers", "--yes");
        Harness.Ran ran = recover().mustEnd("healthy", 0);
        assertTrue(ran.out().contains("terraform import"), "the follow-up is still shown");
        recover("--yes").mustEnd("healthy", 0);
    }

    @Test
    void a_second_loss_does_not_inherit_the_confirmation() {
        start(LOST);
        killAt("start_api_servers", 2, "--yes");
        loseTheNewVolumes();

        Harness.Ran asked = recover("--yes").mustEnd("refused", 20);
        assertEquals(List.of("LOSS_NOT_CONFIRMED"), asked.errors());
        recover("--yes", "--plan", asked.planId()).mustEnd("done", 0);
        assertNoKeyLost("main");
    }

    @Test
    void accepting_one_newer_backup_does_not_accept_the_next() {
        start(NOTHING_SURVIVES.plus(backupAt(Instant.now().minus(Duration.ofHours(2)))));
        killAfter("keep_backup", "--yes", "--plan", recover().planId());
        put(backupAt(Instant.now().minus(Duration.ofHours(1))));
        assertEquals(List.of("LOSS_NOT_CONFIRMED"), recover("--yes").errors());
    }

    @Test
    void a_backup_since_the_confirmation_shows_that_this_is_another_outage() {
        start(NOTHING_SURVIVES);
        killAfter("keep_backup", "--yes");
        assertTrue(recover().json().get("evidence").isString());
        account.cloud().clock().advance(Duration.ofHours(2));
        put(backupAt(Instant.now().plus(Duration.ofHours(1))));
        assertTrue(recover().json().get("evidence").isNull());
    }

    @Test
    void a_safety_copy_that_failed_is_repeated() {
        start(LOST);
        Hook failing = nodes.on("keep_backup", "stage_database").fail();
        recover("--yes").mustEnd("partial", 21);
        failing.remove();

        recover("--yes").mustEnd("done", 0);

        assertEquals(1, nodes.changes.stream().filter("keep_backup"::equals).count());
    }

    @Test
    void a_second_run_is_locked_out_whatever_its_folder(@TempDir Path otherHome) {
        start(LOST);
        Harness other =
                Harness.in(account.cloud())
                        .with(Map.of("KOPS_CLUSTER_NAME", C, "HOME", otherHome.toString()));
        List<Harness.Ran> second = new ArrayList<>();
        nodes.on("keep_backup")
                .after(call ->
                        second.add(
                                other.recover(
                                        new SimulatedNodes(account, nodes.volumes), "--yes")));
        killAfter("keep_backup", "--yes");
        assertTrue(second.get(0).mustEnd("refused", 20).err().contains("in progress"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_restart_after_a_tag_fix_is_resumed_unless_it_was_done_by_hand(boolean isDoneByHand) {
        start(HEALTHY.withVolume(main("c"), volume -> volume.tag("k8s.io/etcd/main", "b/a,b,c")));
        Hook failing = nodes.on("stop_manager").fail("the stop went wrong");
        Harness.Ran first = recover("--yes").mustEnd("partial", 21);
        assertTrue(first.err().contains("the stop went wrong"), first.err());
        failing.remove();
        if (isDoneByHand) {
            reportOnAllNodes("main.manager=77");
        }
        recover("--yes").mustEnd("done", 0);
        assertEquals(!isDoneByHand, nodes.changes.contains("stop_manager"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void losing_access_to_AWS_hides_neither_the_failed_step_nor_what_is_stopped(boolean stepFails) {
        start(LOST);
        if (stepFails) {
            nodes.on("pause_etcd").fail();
        }
        nodes.on("pause_etcd")
                .after(call ->
                        account.cloud().fault(Fault.next(1000, Fault.ANY, Fault.Kind.DENIED)));
        Harness.Ran ran = recover("--yes").mustEnd("partial", 21);
        assertEquals(stepFails, ran.errors().contains("STEP_FAILED"), ran.out());
        assertEquals(
                "[\"etcd-main\",\"kube-apiserver\"]", ran.json().at("/nodes/0/stopped").toString());
        assertEquals(
                3,
                ran.errLines().stream().filter(line -> line.startsWith("Still stopped")).count());
    }

    @Test
    void an_incident_file_of_the_first_release_is_continued() throws Exception {
        start(LOST);
        Path folder = Files.createDirectory(home.resolve("incident-2026-12-27-020000"));
        Files.writeString(
                folder.resolve("recover-state.json"),
                """
                {"subject": "123456789012 eu-central-1 k8s.mycompany.tld", "confirmedAt": %d,
                 "finished": false, "plans": ["9152de7d3b98"], "acceptedRisks": [], "copied": ["main"],
                 "confirmed": {"main": {"source": "s1", "ofSet": true, "at": 0, "mayBeOlder": false,
                   "survivors": ["a"], "loss": "NONE_IF_SURVIVOR_CURRENT", "revisionGoesBack": false}},
                 "restored": {}, "revisionsBefore": {"main": 7}, "backupsBefore": {}, "followUps": []}
                """
                        .formatted(Instant.now().toEpochMilli()));
        Harness.Ran ran = recover("--yes", "--plan", "9152de7d3b98").mustEnd("done", 0);
        assertEquals(folder.toString(), ran.json().get("evidence").asString());
    }
}
