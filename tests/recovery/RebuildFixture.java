package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Outages that only a rebuild ends, and the checks of its result. */
abstract class RebuildFixture extends DisksFixture {
    static final World SURVIVOR = THREE.without(main("b")).without(main("c"));
    static final World NO_VOLUME = SURVIVOR.without(main("a"));
    static final World.StoredObject DATA = object("/main/.*/etcd.backup.gz");
    static final String BACKUP = DATA.key().split("/")[4];

    static World.StoredObject object(String keyEnd) {
        return THREE.objects().stream().filter(o -> o.key().matches(".*" + keyEnd)).findAny().get();
    }

    static World with(World world, World.StoredObject old, String text) {
        return world.withoutObjects(old.url())
                .plus(new World.StoredObject(old.bucket(), old.key(), text, old.at()));
    }

    Set<String> tokensOfMain() {
        return disks.volumes("main").stream()
                .map(volume -> disks.tokens.get(volume.id()))
                .collect(Collectors.toSet());
    }

    void assertRestored() {
        assertEquals(1, tokensOfMain().size());
        assertNotEquals(Set.of(NodesWithDisks.OLD), tokensOfMain());
        assertEquals(Set.of(), disks.stoppedApiServers);
    }

    void startWithOnlyASnapshotSet() {
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        start(NO_VOLUME.plus(Worlds.set("night-1", THREE, yesterday)));
    }

    World.Snapshot startWithOnlyOneSnapshot() {
        World.Snapshot lone =
                Stream.of(Worlds.set("night-1", THREE, Instant.now().minusSeconds(600)))
                        .filter(snapshot -> snapshot.volumeId().equals(main("b")))
                        .findAny()
                        .orElseThrow();
        start(NO_VOLUME.plus(lone));
        return lone;
    }

    /** Every member has exactly these keys, and every program runs. */
    void assertKeys(String etcd, Set<String> first, Set<String> more) {
        Set<String> expected = new TreeSet<>(first);
        expected.addAll(more);
        assertEquals(3, disks.volumes(etcd).size());
        for (World.Volume volume : disks.volumes(etcd)) {
            assertEquals(expected, new TreeSet<>(disks.keys(volume.id())), etcd + " " + calls());
        }
        assertEquals(Set.of(), disks.stoppedManagers);
        assertEquals(Set.of(), disks.stoppedApiServers);
    }

    void assertNoKeyLost(String etcd) {
        assertKeys(etcd, NodesWithDisks.ALL_KEYS, disks.data.acknowledged(etcd));
    }

    void assertAborted() {
        NodesWithDisks.ETCDS.forEach(this::assertNoKeyLost);
        account.cloud().volumes().forEach(v -> assertEquals(Set.of(), disks.staged(v.id())));
    }

    /** It has the keys of the backup, and all that were written since the new data first served. */
    void assertWentBack(String etcd) {
        String token = disks.tokens.get(disks.volumes(etcd).get(0).id());
        assertNotEquals(NodesWithDisks.OLD, token);
        Set<String> later = disks.data.acknowledged(etcd);
        later.removeAll(disks.data.acknowledged(etcd, NodesWithDisks.OLD));
        assertKeys(etcd, SimulatedData.BACKED_UP, later);
    }

    /** The set that the report offers has one etcd cluster, with all that the old data accepted. */
    void assertLeadsBack(Harness.Ran ran) {
        disks.noteSnapshots();
        for (JsonNode rebuild : ran.json().get("rebuilds")) {
            String etcd = rebuild.get("etcd").asText();
            String set = rebuild.get("return_set").asText();
            Set<String> keys = new HashSet<>(NodesWithDisks.ALL_KEYS);
            keys.addAll(disks.data.acknowledged(etcd, NodesWithDisks.OLD));
            List<Map.Entry<String, Set<String>>> saved =
                    account.cloud().snapshots().stream()
                            .filter(snapshot -> set.equals(snapshot.tags().get("etcd-ops/set")))
                            .filter(snapshot -> etcd.equals(snapshot.tags().get("etcd-ops/etcd")))
                            .map(snapshot -> disks.snapshots.get(snapshot.id()))
                            .toList();
            assertEquals(
                    List.of(NodesWithDisks.OLD),
                    saved.stream().map(Map.Entry::getKey).distinct().toList());
            assertTrue(
                    saved.stream().anyMatch(each -> each.getValue().equals(keys)),
                    saved + " " + keys);
            assertTrue(ran.json().get("undo").toString().contains("--to " + set), ran.shown());
        }
    }
}
