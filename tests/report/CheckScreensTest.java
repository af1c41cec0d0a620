package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.Fault;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;

/** The headline and the one-line output of a failed check say where it has failed, and why. */
class CheckScreensTest {
    private static final String STORE = "--state-store=" + StateStore.URL;
    private static final String SECOND = "k001.mycompany.tld";
    private static final World NO_MARKER =
            Worlds.named("three-masters")
                    .withoutObjects(
                            StateStore.backups(Worlds.CLUSTER, "main")
                                    + "/control/etcd-cluster-created");

    private static Cloud start(World world) {
        return Cloud.start(world, RestoreFixture.quick());
    }

    @Test
    void a_line_names_the_cluster_whose_set_is_too_old() {
        World two = Worlds.fleet(2);
        World world =
                two.plus(Worlds.set("old", two, Instant.now().minus(Duration.ofDays(3))))
                        .plus(Worlds.set("new", Worlds.fleet(1), Instant.now()));
        try (Cloud cloud = start(world)) {
            String line = Harness.in(cloud).verifySnapshots("-o", "line").out();

            assertTrue(line.startsWith("STALE 1 of 2 clusters: main of " + SECOND), line);
            assertTrue(line.contains("is 3 days old; error: " + SECOND + " STALE_SET;"), line);
        }
    }

    @Test
    void a_line_names_the_cluster_whose_new_set_is_incomplete() {
        try (Cloud cloud = start(Worlds.fleet(2).without(Worlds.volumeId(SECOND, "main", "c")))) {
            String line = Harness.in(cloud).snapshotAll("-o", "line").out();

            assertTrue(line.contains("1 of 2 clusters: " + SECOND + " main incomplete"), line);
        }
    }

    @Test
    void the_headline_has_the_reason_if_the_volumes_are_healthy() {
        try (Cloud cloud = start(NO_MARKER)) {
            Harness.Ran ran = Harness.in(cloud).verify("-o", "table", STORE);
            assertEquals(
                    "AT_RISK  k8s.mycompany.tld in eu-central-1  because of MARKER_MISSING",
                    ran.out().lines().findFirst().orElseThrow());

            cloud.fault(Fault.next("DescribeVolumeStatus", Fault.Kind.DENIED));
            assertEquals(
                    "UNKNOWN k8s.mycompany.tld: main 3 of 3, events 3 of 3; error: UNTOLD",
                    Harness.in(cloud).verify("-o", "line").out().strip());
        }
    }

    @Test
    void the_command_that_writes_the_marker_stays_on_one_line() {
        try (Cloud cloud = start(NO_MARKER)) {
            String screen = Harness.in(cloud).verify("-o", "table", STORE).out();

            assertTrue(screen.contains("| aws s3 cp - " + StateStore.URL), screen);
        }
    }

    @Test
    void waiting_goes_on_while_the_data_is_in_danger() {
        try (Cloud cloud = start(NO_MARKER)) {
            Harness.Ran ran = Harness.in(cloud).verify("--wait=1m", STORE).mustEnd("at_risk", 21);

            assertTrue(ran.err().contains("Not healthy yet"), ran.err());
        }
    }

    @Test
    void routine_notes_about_backups_need_verbose() {
        World world = Worlds.named("quorum-lost");
        try (Cloud cloud = start(world)) {
            for (String etcd : new String[] {"main", "events"}) {
                StateStore.backup(Worlds.CLUSTER, etcd, 3, Instant.now()).forEach(cloud::put);
            }
            Harness harness = Harness.in(cloud);

            String screen = harness.verify("-o", "table", STORE).out();

            assertFalse(screen.contains("Details"), screen);
            assertTrue(screen.lines().count() <= 24, screen);
            assertTrue(harness.verify("-o", "table", "-v", STORE).out().contains("list-backups"));
        }
    }
}
