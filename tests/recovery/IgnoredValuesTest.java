package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.util.List;
import java.util.Map;

/** A name or version that nobody could have made is reported, and holds up nothing. */
@Tag("ci")
class IgnoredValuesTest extends RecoverFixture {
    private static final String NAME = "z$(touch x)";

    @ParameterizedTest
    @CsvSource({
        "etcd-ops/etcd, z$(touch /run/x)",
        "etcd-ops/etcd, zzz",
        "etcd-ops/zone, i-0123",
        "etcd-ops/source-volume, *"
    })
    void a_damaged_member_is_recovered_despite_the_tag_of_a_snapshot(String key, String value) {
        start(HEALTHY);
        account.tag(HEALTHY.snapshots().get(0).id(), key, value);

        assertReportedAndRecovered();
    }

    @Test
    void a_damaged_member_is_recovered_despite_a_volume_of_an_impossible_etcd_cluster() {
        // A node would print this name before a field of its own, and so report a failed root
        // volume.
        start(HEALTHY.plus(stray("k8s.io/etcd/root_failed=x")));

        assertReportedAndRecovered();
    }

    @Test
    void a_damaged_member_is_recovered_despite_a_name_in_the_spec() {
        World.StoredObject spec = file(".spec");
        String added = "etcdClusters:\n  - name: " + NAME + "\n";
        start(with(HEALTHY, spec, spec.text().replace("etcdClusters:\n", added)));

        assertReportedAndRecovered();
    }

    @Test
    void a_damaged_member_is_recovered_despite_the_version_in_a_control_file() {
        World.StoredObject spec = file("events/control/etcd-cluster-spec");
        start(with(HEALTHY, spec, spec.text().replace(StateStore.ETCD_VERSION, "3.5." + NAME)));

        assertReportedAndRecovered();
    }

    private void assertReportedAndRecovered() {
        damage("b");

        String table = screen();
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);

        assertTrue(table.contains("is ignored, because"), table);
        assertTrue(ran.warnings().contains("VALUE_IGNORED"), ran.summary());
        assertEquals(List.of("main", "events"), ran.texts("etcd_clusters", "etcd"));
        assertNoKeyLost("main");
    }

    @Test
    void a_snapshot_is_still_restored_by_the_etcd_tag_of_its_volume() {
        start(RestoreFixture.quorumLost());
        account.now().snapshots().forEach(one -> account.tag(one.id(), "etcd-ops/etcd", NAME));

        Harness.Ran sets = harness().verifySnapshots();
        account.restoreKeeping().mustEnd("done", 0);

        assertEquals(List.of("restorable", "restorable"), sets.texts("sets", "verdict"));
        assertEquals("degraded", account.verify().outcome());
    }

    @Test
    void a_volume_with_an_ignored_key_is_still_snapshotted() {
        World.Volume mistyped = stray("k8s.io/etcd/main ");
        start(THREE.plus(mistyped));

        account.snapshotAll("s2");

        List<World.Snapshot> taken = account.now().snapshots();
        assertTrue(taken.stream().anyMatch(one -> one.volumeId().equals(mistyped.id())));
        assertTrue(account.verify().mustEnd("healthy", 0).warnings().contains("VALUE_IGNORED"));
    }

    @Test
    void an_unusual_but_plain_etcd_name_keeps_working() {
        String key = "k8s.io/etcd/my_etcd.2";
        World world = THREE;
        for (String member : List.of("a", "b", "c")) {
            World.Volume volume =
                    stray(key).id("vol-0123abc" + member).zone(Worlds.REGION + member);
            world = world.plus(volume.tag(key, member + "/a,b,c"));
        }
        start(world);
        account.snapshotAll("s2");
        account.deleteVolumes(List.of("vol-0123abca", "vol-0123abcb", "vol-0123abcc"));

        Harness.Ran ran = harness().restoreVolume("--set", "s2", "--etcd", "my_etcd.2", "--yes");

        assertFalse(ran.mustEnd("done", 0).warnings().contains("VALUE_IGNORED"));
        assertTrue(account.made().get(0).tags().get(key).endsWith("/a,b,c"), ran.shown());
    }

    @ParameterizedTest
    @CsvSource({"*.mycompany.tld", "k?s.mycompany.tld"})
    void a_wildcard_in_the_name_of_a_cluster_selects_no_snapshot(String pattern) {
        start(World.empty("copies", "", Worlds.REGION).plus(HEALTHY.snapshots().get(0)));

        Harness.Ran ran = harness().prune("--cluster", pattern, "--deleted-cluster");

        assertEquals(20, ran.code(), ran.shown());
        assertTrue(ran.json().path("changes").isEmpty(), ran.shown());
    }

    private static World.StoredObject file(String end) {
        return HEALTHY.objects().stream().filter(one -> one.key().endsWith(end)).findAny().get();
    }

    /** An unattached volume that has the cluster's tags and this key, but no Name. */
    private static World.Volume stray(String key) {
        Map<String, String> tags =
                Map.of(
                        "KubernetesCluster",
                        C,
                        "kubernetes.io/cluster/" + C,
                        "owned",
                        "k8s.io/role/master",
                        "1",
                        "k8s.io/role/control-plane",
                        "1");
        return THREE.volume(main("a")).id("vol-0123abcd").detached().tags(tags).tag(key, "a/a");
    }
}
