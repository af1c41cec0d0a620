package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Disk;
import nodes.EtcdData;
import nodes.StoredBackups;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import recovery.GridCell.LaterCopy;

import support.Harness;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** The cluster has served after its last trashcan, or after its last restorable copy. */
@Tag("ci")
class CopiesBeforeResetTest {
    private static final String LAST_WRITE = "/k/later";

    private GridOutage outage;
    private ModelOutage model;

    @BeforeEach
    void startCluster(@TempDir Path home) {
        outage = new GridOutage(GridCell.parse("1 none none intact wiped five_minutes ours"), home);
        model = outage.model;
        model.main().setKeys(outage.ownKeys(2));
        outage.backUp();
    }

    @AfterEach
    void close() {
        outage.close();
    }

    /** Leaves a trashcan, as an upgrade or restore-backup does. */
    private void restoreOwnKeys(String token) {
        outage.nextHour();
        outage.restore(token, outage.ownKeys(2));
    }

    private void resetWithTrashcan() {
        outage.restore("reset", GridOutage.newCluster("reset", outage.nextHour().plusSeconds(60)));
        outage.backUp();
    }

    /** Returns the id of the only copy that has it. */
    private String saveLastWrite(LaterCopy kind) {
        model.main().put(LAST_WRITE);
        List<String> names = outage.take(kind);
        return names.get(names.size() - 1);
    }

    private void wipeAndTakeSnapshots() {
        outage.wipe();
        outage.takeSnapshots();
    }

    private void assertIsOfferedAndRestored(String snapshot) {
        Harness.Ran plan = model.recover();
        assertTrue(plan.out().contains("add --to " + snapshot), plan.summary());

        String planId = model.recover("--to", snapshot).planId();
        model.recover("--to", snapshot, "--yes", "--plan", planId).mustEnd("done", 0);
        assertHasLastWrite();
    }

    private void assertHasLastWrite() {
        assertTrue(model.main().keys().contains(LAST_WRITE), model.main().keys().toString());
    }

    @Test
    void a_snapshot_of_the_new_cluster_does_not_hide_a_damaged_one() {
        restoreOwnKeys("upgraded");
        outage.backUp();
        String snapshot = saveLastWrite(LaterCopy.SET_OF_DAMAGED_MEMBERS);
        wipeAndTakeSnapshots();

        assertIsOfferedAndRestored(snapshot);
    }

    @Test
    void a_reset_that_was_repaired_does_not_date_the_present_one() {
        resetWithTrashcan();
        restoreOwnKeys("restored");
        outage.backUp();
        String snapshot = saveLastWrite(LaterCopy.SET_OF_DAMAGED_MEMBERS);
        wipeAndTakeSnapshots();

        assertIsOfferedAndRestored(snapshot);
    }

    @Test
    void a_trashcan_has_not_replaced_a_snapshot_from_after_its_move() {
        restoreOwnKeys("upgraded");
        String snapshot = saveLastWrite(LaterCopy.SET_OF_DAMAGED_MEMBERS);
        wipeAndTakeSnapshots();

        Harness.Ran plan = model.recover();

        assertTrue(plan.texts("excluded_copies", "name").contains(snapshot), plan.summary());
    }

    @Test
    void an_unfinished_restore_after_a_wipe_does_not_hide_the_latest_backup() {
        restoreOwnKeys("upgraded");
        saveLastWrite(LaterCopy.BACKUP);
        List<String> namespaces =
                outage.ownKeys(0).stream()
                        .limit(2)
                        .sorted(Comparator.comparing(EtcdData::nameOf))
                        .toList();
        outage.nextHour();
        outage.startEmpty("unfinished", namespaces, List.of("a"));
        outage.backUp();
        outage.backUp();
        outage.backUp();
        model.mayStopApi = true;

        Harness.Ran plan = model.recover();

        long downloads = plan.err().lines().filter(line -> line.startsWith("Reading s3:")).count();
        assertEquals(3, downloads, "one backup of each etcd cluster\n" + plan.err());
        model.recover("--yes", "--plan", plan.planId()).mustEnd("done", 0);
        assertHasLastWrite();
    }

    @Test
    void a_damaged_snapshot_of_the_new_cluster_does_not_change_the_plan() {
        outage.restore("reset", GridOutage.newCluster("reset", outage.nextHour().plusSeconds(60)));
        saveLastWrite(LaterCopy.SET_OF_DAMAGED_MEMBERS);

        Harness.Ran plan = model.recover();
        outage.backUp();

        assertFalse(plan.warnings().contains("WRITES_NOT_SAVED"), plan.summary());
        assertEquals(plan.planId(), model.recover().planId());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_go_back_names_the_last_snapshot_from_before_a_reset(boolean isWiped) {
        String backup = StoredBackups.in(model.account.cloud()).get(0).id();
        String snapshot = saveLastWrite(LaterCopy.OUR_SET);
        if (isWiped) {
            outage.wipe();
        } else {
            resetWithTrashcan();
        }
        outage.takeSnapshots();
        model.nodes.member("main", "a").disk().trashcan.replaceAll(CopiesBeforeResetTest::damaged);

        Harness.Ran plan = model.recover("--to", backup);

        assertTrue(plan.texts("excluded_copies", "name").contains(snapshot), plan.summary());
    }

    private static Disk.Trash damaged(Disk.Trash trash) {
        return new Disk.Trash(
                trash.data().damaged(Combination.Damage.BOTH.parts()), trash.movedAt());
    }
}
