package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A cluster was deleted on purpose. Its sets hold every Secret, and cost money. */
class DeletedClusterTest {
    private static final String C = Worlds.CLUSTER;
    private static final String OTHER = "staging.mycompany.tld";
    private static final String GONE = "--deleted-cluster";

    /** Two sets of each of two clusters. Of the first one nothing else is left. */
    private static World deleted() {
        World both = Worlds.named("with-noise");
        World left = both;
        for (World.Volume volume : both.volumes()) {
            left = volume.tags().containsValue(OTHER) ? left : left.without(volume.id());
        }
        for (String member : List.of("a", "b", "c")) {
            left = left.withInstance(Worlds.instanceId(C, member), i -> i.state("terminated"));
        }
        left = left.withInstance(Worlds.id("i", C + "/worker"), i -> i.state("terminated"));
        Instant now = Instant.now();
        return left.plus(Worlds.set("n1", both, now.minus(Duration.ofDays(2))))
                .plus(Worlds.set("n2", both, now.minus(Duration.ofHours(1))));
    }

    private static Cloud start(World world) {
        return Cloud.start(world, RestoreFixture.quick());
    }

    private static Harness.Ran prune(Cloud cloud, String... args) {
        List<String> line = new ArrayList<>(List.of("--cluster", C));
        line.addAll(List.of(args));
        return Harness.in(cloud).prune(line.toArray(String[]::new));
    }

    private static Set<String> left(Cloud cloud) {
        Set<String> left = new TreeSet<>();
        for (World.Snapshot s : cloud.snapshots()) {
            left.add(s.tags().get("etcd-ops/set") + " of " + s.tags().get("etcd-ops/cluster"));
        }
        return left;
    }

    @Test
    void a_plan_that_somebody_has_read_deletes_its_sets_and_no_other() {
        try (Cloud cloud = start(deleted())) {
            Harness.Ran refused = prune(cloud, "--keep-last", "1");
            refused.mustEnd("refused", 20);
            assertTrue(
                    refused.next().get(0).contains("prune-snapshots --cluster " + C + " " + GONE));
            Harness.Ran planned = prune(cloud, GONE);
            planned.mustEnd("planned", 0);
            prune(cloud, GONE, "--yes").mustEnd("refused", 20);
            assertEquals(4, left(cloud).size());
            prune(cloud, GONE, "--yes", "--plan", planned.planId()).mustEnd("done", 0);
            assertEquals(Set.of("n1 of " + OTHER, "n2 of " + OTHER), left(cloud));
        }
    }

    @Test
    void the_plan_does_not_report_an_outage() {
        try (Cloud cloud = start(deleted())) {
            String shown = prune(cloud, GONE, "-o", "table").out();
            assertTrue(shown.startsWith("PLANNED"), shown);
            assertTrue(
                    shown.lines().noneMatch(line -> line.matches(".*(LOST|kops update|error).*")),
                    shown);
        }
    }

    private static String verify(Cloud cloud) {
        String[] line = {"--cluster", C, "--max-age", "30m"};
        Harness.Ran ran = Harness.in(cloud).verifySnapshots(line);
        ran.mustEnd("stale", 20);
        return ran.next().getLast();
    }

    /** Who only told to take a set would tell so for ever. */
    @Test
    void verify_snapshots_says_how_to_end_the_matter() {
        World three = Worlds.named("three-masters");
        World without = Worlds.named("cilium-and-leases");
        World sets = three;
        for (World.Snapshot s : Worlds.set("n1", without, Instant.now().minusSeconds(600))) {
            String etcd = s.tags().get("etcd-ops/etcd");
            if (!etcd.equals("leases")) {
                sets = sets.plus(etcd.equals("cilium") ? old(s) : s);
            }
        }
        try (Cloud cloud = start(sets);
                Cloud gone = start(deleted())) {
            assertTrue(verify(cloud).contains("--tags Key=etcd-ops/state,Value=removed"));
            assertTrue(verify(gone).contains("prune-snapshots --cluster " + C + " " + GONE));
        }
    }

    private static World.Snapshot old(World.Snapshot s) {
        return World.Snapshot.of(s.id(), volumeOf(s), s.startAt().minusSeconds(9999))
                .tags(s.tags());
    }

    private static World.Volume volumeOf(World.Snapshot s) {
        return Worlds.named("cilium-and-leases").volume(s.volumeId());
    }

    /** The list of members is right as soon as kops has written it. */
    @Test
    void verify_snapshots_says_which_member_keeps_sets_from_being_whole() {
        try (Cloud cloud = start(Worlds.named("one-volume-gone"))) {
            Harness.Ran ran = Harness.in(cloud).verifySnapshots("--cluster", C);
            assertTrue(ran.refusals().contains("NO_VOLUME main/c"), ran.shown());
        }
    }

    @Test
    void a_backup_does_not_make_missing_volumes_count_as_recreated() {
        try (Cloud cloud = start(deleted())) {
            Harness.Ran ran =
                    Harness.in(cloud).verify("--cluster", C, "--state-store", StateStore.URL);
            ran.mustEnd("lost", 20);
            assertTrue(ran.texts("problems", "code").contains("BACKUPS"), ran.shown());
            assertFalse(ran.texts("problems", "code").contains("MADE_ANEW"), ran.shown());
        }
    }

    @Test
    void a_set_that_is_named_stays() {
        try (Cloud cloud = start(deleted())) {
            String plan = prune(cloud, GONE, "--keep-set", "n1").planId();
            prune(cloud, GONE, "--keep-set", "n1", "--yes", "--plan", plan).mustEnd("done", 0);
            assertTrue(left(cloud).contains("n1 of " + C));
            assertFalse(left(cloud).contains("n2 of " + C));
        }
    }

    /**
     * The volumes of a cluster that lives may be gone, and then its sets are needed more than ever.
     */
    @ParameterizedTest
    @ValueSource(strings = {"a node", "a volume of a pod", "a retired volume"})
    void a_cluster_of_which_anything_is_left_is_not_deleted(String what) {
        World.Volume volume = Worlds.named("three-masters").volumes().get(0).detached();
        String node = Worlds.instanceId(C, "a");
        World world =
                switch (what) {
                    case "a node" ->
                            deleted()
                                    .withInstance(node, i -> i.state("running"))
                                    .plus(volume.untag("Name").attachedTo(node, "/dev/xvda"));
                    case "a volume of a pod" ->
                            deleted().plus(volume.untag("k8s.io/etcd/main").tag("Name", "pvc"));
                    default -> deleted().plus(volume.tag("etcd-ops/retired-by", "n1.1"));
                };
        try (Cloud cloud = start(world)) {
            Harness.Ran ran = prune(cloud, GONE);
            ran.mustEnd("refused", 20);
            assertTrue(ran.errors().contains("QUORUM_IN_DOUBT"), ran.shown());
        }
    }
}
