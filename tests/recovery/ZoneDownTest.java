package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Fault;
import practice.NewSnapshots;
import practice.VolumeFailure;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * The availability zone of members b and c is down, and their nodes now run in another one. EC2
 * answers the snapshots of their volumes with 503.
 */
@Tag("ci")
class ZoneDownTest extends RecoverFixture {
    private static final String C = Worlds.CLUSTER;
    private static final List<String> MOVED = List.of("b", "c");

    private static World withMovedMembersIn(String zone) {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        zones.put("a", Worlds.REGION + "a");
        MOVED.forEach(member -> zones.put(member, Worlds.REGION + zone));
        return Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, SimulatedNodes.ETCDS, zones);
    }

    private static List<String> stranded() {
        return MOVED.stream()
                .flatMap(member -> Stream.of(main(member), Worlds.volumeId(C, "events", member)))
                .toList();
    }

    private void startAfterMove() {
        World world = withMovedMembersIn("b");
        world = world.plus(Worlds.set("night-1", world, Instant.now().minus(Duration.ofHours(9))));
        for (String member : MOVED) {
            String node = Worlds.instanceId(C, member);
            world =
                    world.withoutInstance(node)
                            .without(Worlds.id("vol", C + "/" + member + "/root"))
                            .plus(withMovedMembersIn("c").instance(node));
        }
        for (String volume : stranded()) {
            world = world.withVolume(volume, World.Volume::detached);
        }
        start(world);
    }

    private void failSnapshots(List<String> volumes) {
        VolumeFailure down = VolumeFailure.parse("hangs,permanent,snapshot=unavailable");
        volumes.forEach(volume -> account.cloud().fail(volume, down));
    }

    /** Runs the snapshot-all of the named section, and returns the command that it offers. */
    private String offerOf(String section) {
        assertTrue(section.contains("Read the volumes"), section);
        Harness.Ran failed = harness().snapshotAll("--cluster", C, "-o", "table");
        String screen = failed.out().replaceAll("\\s+", " ");
        assertTrue(screen.contains("LOSES the writes that only these volumes have"), screen);
        assertFalse(screen.substring(screen.lastIndexOf(" Next ")).contains("--failed"), screen);
        return failed.out()
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("./jbang ") && line.contains("--failed"))
                .findFirst()
                .orElseThrow();
    }

    private String offerAfterRecover() {
        Harness.Ran refused = recover("--yes").mustEnd("refused", 20);
        assertTrue(refused.errors().contains("DECISION_NEEDED"), refused.shown());
        return offerOf(harness().paste(refused.next().getFirst()).next().getFirst());
    }

    /** What stop_etcd leaves behind. */
    private void detachSurvivors() {
        for (String etcd : SimulatedNodes.ETCDS) {
            account.ec2().detachVolume(r -> r.volumeId(Worlds.volumeId(C, etcd, "a")));
        }
    }

    private void assertLeadsToQuorum(String offer) {
        Harness.Ran steps = harness().paste(offer + " -o table");
        assertTrue(steps.out().contains("At worst, all writes since then"), steps.shown());
        assertEquals(List.of(), account.made());
        assertTrue(harness().paste(offer).next().get(0).contains("manual-restore.md"));
        detachSurvivors();

        String restore =
                offer.replace("verify-quorum-volumes", "restore-volume --etcd main,events");
        Harness.Ran plan = harness().paste(restore).mustEnd("planned", 0);
        harness().paste(plan.next().get(0)).mustEnd("done", 0);

        Harness.Ran after = harness().paste(offer);
        assertEquals(List.of("degraded", "degraded"), after.texts("etcd_clusters", "verdict"));
        assertEquals(main("a"), account.only("main/a").id());
        stranded()
                .forEach(volume -> assertEquals("available", account.now().volume(volume).state()));
        recover(confirming()).mustEnd("done", 0);
        assertNoKeyLost("main");
    }

    @Test
    void the_printed_steps_lead_to_a_quorum_and_name_the_loss_first() {
        startAfterMove();
        failSnapshots(stranded());

        assertLeadsToQuorum(offerOf(harness().verify().next().get(0)));
    }

    @Test
    void recover_stops_with_the_cause_and_leads_to_the_same_steps() {
        startAfterMove();
        failSnapshots(stranded());

        assertLeadsToQuorum(offerAfterRecover());
    }

    @Test
    void a_survivor_is_not_given_up_if_its_snapshot_fails_too() {
        startAfterMove();
        VolumeFailure.Snapshot answer = VolumeFailure.Snapshot.UNAVAILABLE;
        account.cloud().newSnapshots(new NewSnapshots(Duration.ZERO, answer, false));

        String offer = offerAfterRecover();

        assertFalse(offer.contains(main("a")), offer);
        assertTrue(stranded().stream().allMatch(offer::contains), offer);
    }

    @Test
    void a_missing_permission_is_no_reason_to_give_up_a_volume() {
        startAfterMove();
        account.cloud().fault(Fault.next(99, "CreateSnapshot", Fault.Kind.DENIED));

        Harness.Ran denied = harness().snapshotAll().mustEnd("partial", 21);

        assertFalse(denied.out().contains("--failed"), denied.shown());
    }

    @Test
    void an_error_that_passes_gives_up_nothing() {
        startAfterMove();
        account.cloud().fault(Fault.next(4, "CreateSnapshot", Fault.Kind.SERVER_ERROR));

        Harness.Ran saved = harness().snapshotAll().mustEnd("degraded", 21);

        assertFalse(saved.out().contains("--failed"), saved.shown());
    }
}
