package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import disk.Tiers;
import etcd.EtcdProgram;
import node.PracticeCluster;
import node.Writer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import practice.World;
import practice.Worlds;
import support.Harness;
import support.Incident;
import support.RestoreFixture;

/** Real etcd on volumes that outlived the loss of quorum, beside the newest snapshots of lost members. */
@Tag("slow")
class SurvivorsTest {
    private static final String PREFIX = "/load/";
    private static final List<String> THREE = List.of("a", "b", "c");
    private static final List<String> FIVE = List.of("a-1", "a-2", "b-1", "b-2", "c-1");

    @TempDir
    private Path folder;

    /** The members, those whose volumes survive, and those of them whose node was lost long before. */
    static Stream<Arguments> losses() {
        return Stream.of(Arguments.of("three-masters", THREE, List.of("a"), List.of()),
                Arguments.of("five-masters", FIVE, List.of("a-1", "b-1"), List.of("b-1")));
    }

    @ParameterizedTest
    @MethodSource("losses")
    void every_acknowledged_write_is_there_though_the_set_is_older(
            String world, List<String> members, List<String> survivors, List<String> lostBefore) throws Exception {
        try (Incident incident = incident(Worlds.named(world))) {
            Writer writer = write(incident, members, 100);
            Harness tool = new Harness(incident.cluster.cloud().endpoint());
            assertEquals(0, tool.snapshotAll("--set", "old").code());
            lostBefore.forEach(incident::terminate);
            acked(writer, 100);
            writer.close();
            incident.mustServe(names(members.stream().filter(m -> !lostBefore.contains(m)).toList())); // none lags behind
            Instant set = newestStart(incident, members);
            incident.destroy(members.stream().filter(m -> !survivors.contains(m)).toList());

            Set<String> found = restored(incident, tool, members, survivors);
            List<String> lost = writer.ackedBefore(Instant.MAX).stream().filter(key -> !found.contains(key)).toList();
            assertEquals(List.of(), lost);
            int before = writer.ackedBefore(set).size();
            System.err.println("survivors of " + world + ": " + found.size() + " of " + writer.acks().size()
                    + " keys, the set alone has about " + before);
            assertTrue(before < found.size(), before + " keys are in the set");
        }
    }

    @Test
    void a_survivor_whose_node_was_lost_long_before_brings_no_less_than_the_set() throws Exception {
        try (Incident incident = incident(Worlds.named("three-masters"))) {
            Writer writer = write(incident, THREE, 50);
            incident.terminate("a");
            acked(writer, 50);
            Harness tool = new Harness(incident.cluster.cloud().endpoint());
            tool.snapshotAll("--set", "old");
            Instant set = newestStart(incident, List.of("b", "c")); // that of a holds no write since a left
            acked(writer, 50);
            writer.close();
            incident.destroy(List.of("b", "c"));

            Set<String> found = restored(incident, tool, THREE, List.of("a"));
            List<String> inSet = writer.ackedBefore(set);
            assertTrue(inSet.size() >= 100, inSet.size() + " keys were acknowledged before the set");
            assertEquals(List.of(), inSet.stream().filter(key -> !found.contains(key)).toList());
        }
    }

    /** The survivor knows member a by a new id. The old a and the old b would elect a leader without the survivor. */
    @Test
    void a_member_that_has_rejoined_since_the_set_is_not_restored_from_it() throws Exception {
        try (Incident incident = incident(Worlds.named("three-masters"))) {
            Harness tool = new Harness(incident.cluster.cloud().endpoint());
            String[] main = {"--cluster", Worlds.CLUSTER, "--etcd", "main", "--yes"};
            write(incident, THREE, 50).close();
            tool.snapshotAll("--set", "old").mustEnd("done", 0);
            incident.terminate("a");
            incident.deleteVolume(Worlds.volumeId(Worlds.CLUSTER, "main", "a"));
            Harness.Ran empty = tool.restoreVolume(RestoreFixture.with(main, "--member", "a", "--empty")).mustEnd("done", 0);
            incident.node("a");
            incident.mustServe(Incident.MAIN);
            Writer since = Incident.write("/since/", incident.mainUrls());
            acked(since, 50);
            since.close();
            incident.mustServe(Incident.MAIN);
            incident.destroy(List.of("b"));
            incident.deleteVolume(empty.texts("changes", "resource").get(0));
            tool.snapshotAll("--set", "left");

            String[] restore = RestoreFixture.with(main, "--set", "old", "--inspect");
            assertEquals(List.of("b"), made(tool.restoreVolume(restore).mustEnd("done", 0)));
            List.of("b", "c").forEach(incident::node);
            incident.mustServe(names(List.of("b", "c")));
            assertTrue(incident.etcd("etcd-b").keys("/since/").containsAll(since.ackedBefore(Instant.MAX)));
            Harness.Ran rest = tool.restoreVolume(RestoreFixture.with(restore, "--stage", "rest")).mustEnd("refused", 20);
            assertTrue(rest.errors().contains("MEMBER_REPLACED"), rest.shown());
            assertTrue(rest.next().getFirst().contains("one-member-volume-lost.md"), rest.shown());
        }
    }

    /** Etcd starts with both, and never serves. */
    @Test
    void a_set_that_a_restore_went_back_behind_joins_no_volume_of_that_restore() throws Exception {
        try (Incident incident = incident(Worlds.named("three-masters"))) {
            Harness tool = new Harness(incident.cluster.cloud().endpoint());
            Writer before = write(incident, THREE, 50);
            assertEquals(0, tool.snapshotAll("--set", "good").code());
            acked(before, 200);
            assertEquals(0, tool.snapshotAll("--set", "given-up").code());
            before.close();
            gone(incident);
            String[] main = {"--cluster", Worlds.CLUSTER, "--etcd", "main"};
            String[] back = RestoreFixture.with(main, "--set", "good", "--discard-survivors", "--yes");
            List<String> first = made(tool.restoreVolume(back).mustEnd("done", 0));
            first.forEach(incident::node);
            incident.mustServe(names(first));
            Writer since = Incident.write("/since/", incident.urls(names(first)));
            acked(since, 100);
            since.close();
            gone(incident);
            incident.deleteVolume(incident.ec2.describeVolumes(r -> r.filters(f -> f.name("tag:etcd-ops/state").values("live"),
                    f -> f.name("tag:etcd-ops/member").values(first.get(1)))).volumes().get(0).volumeId());

            Harness.Ran refused = tool.restoreVolume(RestoreFixture.with(main, "--set", "given-up", "--yes"));
            assertTrue(refused.mustEnd("refused", 20).texts("problems", "code").contains("GIVEN_UP"), refused.out());
            assertEquals(Set.of("good"), Set.copyOf(tool.restoreVolume(main).mustEnd("planned", 0).texts("sets", "set")));
            tool.restoreVolume(RestoreFixture.with(main, "--set", "good", "--yes")).mustEnd("done", 0);
            first.forEach(incident::node);
            incident.mustServe(names(first));
            assertTrue(incident.etcd("etcd-" + first.get(0)).keys("/since/").containsAll(since.ackedBefore(Instant.MAX)));
        }
    }

    private static void gone(Incident incident) {
        incident.destroy(List.of());
        assertTrue(PracticeCluster.until(Incident.SOON, () -> incident.ec2.describeVolumes().volumes().stream()
                .allMatch(v -> v.attachments().isEmpty())));
    }

    private Incident incident(World world) throws Exception {
        List<EtcdProgram> etcds = EtcdProgram.installed();
        assumeFalse(etcds.isEmpty(), "etcd is not installed: apt-get install etcd-server");
        return new Incident(at -> Tiers.best(at).disks(), etcds.get(0), folder, world);
    }

    private static Writer write(Incident incident, List<String> members, int keys) {
        incident.mustServe(names(members));
        Writer writer = Incident.write(PREFIX, incident.urls(names(members)));
        acked(writer, keys);
        return writer;
    }

    private static void acked(Writer writer, int more) {
        int before = writer.acks().size();
        assertTrue(PracticeCluster.until(Incident.SOON, () -> writer.acks().size() >= before + more),
                () -> writer.acks().size() - before + " of " + more + " writes were acknowledged");
    }

    private static Instant newestStart(Incident incident, List<String> members) {
        return Incident.newestStart(incident.ec2.describeSnapshots(r -> r.ownerIds("self")
                .filters(f -> f.name("tag:etcd-ops/etcd").values("main"), f -> f.name("tag:etcd-ops/member").values(members)))
                .snapshots());
    }

    /** Restores a quorum around the survivors, then the rest. Returns the keys that etcd has at the end. */
    private static Set<String> restored(Incident incident, Harness tool, List<String> members, List<String> survivors)
            throws Exception {
        String[] restore = {"--cluster", Worlds.CLUSTER, "--etcd", "main", "--set", "old", "--yes"};
        Harness.Ran quorum = tool.restoreVolume(restore).mustEnd("done", 0);
        List<String> first = Stream.concat(survivors.stream(), made(quorum).stream()).toList();
        assertEquals(members.size() / 2 + 1, first.size(), quorum.out());
        first.forEach(incident::node);
        incident.mustServe(names(first));
        made(tool.restoreVolume(RestoreFixture.with(restore, "--stage", "rest")).mustEnd("done", 0)).forEach(incident::node);
        incident.mustServe(names(members));
        return new HashSet<>(incident.etcd("etcd-" + first.get(0)).keys(PREFIX));
    }

    private static List<String> names(List<String> members) {
        return members.stream().map(m -> "etcd-" + m).toList();
    }

    private static List<String> made(Harness.Ran ran) {
        return StreamSupport.stream(ran.json().get("changes").spliterator(), false)
                .filter(c -> c.get("action").asString().equals("create_volume")).map(c -> c.get("member").asString()).toList();
    }
}
