package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.TruthTable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** main and events are recovered one after the other. The second undo leaves main alone. */
@Tag("ci")
class UndoInTurnTest extends RebuildFixture {
    private static List<String> events() {
        return Stream.of("a", "b", "c").map(member -> TruthTable.vol("events", member)).toList();
    }

    private void detach(List<String> volumes) {
        volumes.forEach(id -> account.ec2().detachVolume(request -> request.volumeId(id)));
    }

    /** They are newer than the snapshot set, so they would be restored instead. */
    private void damageBackupsOfEvents() {
        for (String key : account.cloud().objects().keySet()) {
            if (key.contains("/events/") && key.endsWith("etcd.backup.gz")) {

                account.cloud()
                        .put(new World.StoredObject("my-kops-state", key, "", Instant.now()));
            }
        }
    }

    @Test
    void the_rollback_that_an_abort_names() {
        startWithOnlyASnapshotSet();
        confirmWhatIsProposed();
        Set<String> mainA = account.found().get("main/a");
        account.cloud().clock().advance(Duration.ofHours(2));
        account.cloud().snapshots().stream()
                .filter(snapshot -> !"night-1".equals(snapshot.tags().get("etcd-ops/set")))
                .forEach(snapshot -> account.cloud().deleteSnapshot(Worlds.REGION, snapshot.id()));
        detach(events());
        account.deleteVolumes(events());
        damageBackupsOfEvents();
        killAfter("have_mounted", confirming());

        Harness.Ran refused = recover("--abort", "--yes").mustEnd("refused", 20);

        assertEquals(3, refused.json().get("undo").size(), refused.shown());
        detach(
                account.cloud().volumes().stream()
                        .filter(volume -> volume.tags().containsKey("k8s.io/etcd/events"))
                        .filter(volume -> volume.state().equals("in-use"))
                        .map(World.Volume::id)
                        .toList());
        refused.json()
                .get("undo")
                .forEach(line -> harness().paste(line.asString() + " --yes").mustEnd("done", 0));
        assertEquals(mainA, account.found().get("main/a"));
        assertFalse(account.found().keySet().toString().contains("events"));
    }
}
