package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreProxy;
import support.TruthTable;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The region has been at its quota of snapshots for days, so the latest set is stale. */
class SnapshotQuotaTest {
    private static final World THREE = SetHistory.TWO_ETCDS;
    private static final String RUNBOOK = "scheduled-backups.md, The snapshot quota is reached";

    /** Two of them are from one day, 40 days ago. The oldest is from last year. */
    private static final World STALE = THREE.plus(SetHistory.sets(THREE, 90, 91, 960, 961, 9000));

    private Cloud cloud;
    private RestoreProxy proxy;

    private void start(World world, int room) throws IOException {
        cloud = SetHistory.start(world);
        proxy = new RestoreProxy(cloud.endpoint(), call -> {});
        int quota = world.snapshots().size() + room;
        proxy.refuse(
                "SnapshotLimitExceeded",
                call ->
                        call.matches("(Create|Copy)Snapshots?")
                                && cloud.snapshots().size() >= quota);
    }

    @AfterEach
    void close() {
        proxy.close();
        cloud.close();
    }

    private Harness.Ran run(String line) {
        return Harness.in(cloud)
                .through(proxy.endpoint())
                .with(Map.of("KOPS_CLUSTER_NAME", Worlds.CLUSTER))
                .paste(line);
    }

    /** The command as the table shows it. */
    private static String pruneCommand(Harness.Ran ran) {
        List<String> lines =
                ran.out()
                        .lines()
                        .map(String::strip)
                        .filter(line -> line.startsWith("./jbang prune-snapshots "))
                        .toList();
        assertEquals(1, lines.size(), ran.shown());
        return lines.get(0).replace(" -o table", "");
    }

    /** The command must only plan, and its plan must say what is lost. */
    private void planAndPrune(String command) {
        List<World.Snapshot> before = cloud.snapshots();
        Harness.Ran plan = run(command).mustEnd("planned", 0);
        assertEquals(before, cloud.snapshots());
        assertTrue(plan.texts("problems", "code").contains("GONE_FOR_GOOD"), plan.shown());
        run(plan.next().get(0)).mustEnd("done", 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void the_advice_of_snapshot_all_leads_to_a_new_set_and_keeps_the_oldest(int room)
            throws IOException {
        Integer[] hours = new Integer[26];
        Arrays.setAll(hours, n -> 90 + n);
        start(THREE.plus(SetHistory.sets(THREE, hours)).plus(SetHistory.sets(THREE, 9000)), room);

        Harness.Ran refused = run("snapshot-all -o table");

        assertEquals(room == 0 ? 22 : 21, refused.code(), refused.shown());
        assertTrue(refused.out().contains(RUNBOOK), refused.shown());
        assertTrue(run("snapshot-all").warnings().contains("SnapshotLimitExceeded"));
        planAndPrune(pruneCommand(refused));
        assertTrue(SetHistory.names(cloud.snapshots()).containsAll(Set.of("h90", "h9000")));
        run("snapshot-all").mustEnd("done", 0);
    }

    @Test
    void a_refused_prune_prints_its_own_policy_with_a_longer_max_age() throws IOException {
        start(STALE, 0);

        Harness.Ran refused = run("prune-snapshots --keep-last 3 --max-age 30h --yes -o table");

        assertEquals(20, refused.code(), refused.shown());
        planAndPrune(pruneCommand(refused));
        assertEquals(Set.of("h90", "h91", "h960"), SetHistory.names(cloud.snapshots()));
        run("snapshot-all").mustEnd("done", 0);
    }

    @Test
    void the_copies_in_a_backup_region_have_the_same_way_out() throws IOException {
        World.Snapshot[] copies = SetHistory.copies(SetHistory.sets(THREE, 90, 91, 960));
        start(World.empty("backup", "a backup region", Worlds.REGION).plus(copies), 0);

        planAndPrune(pruneCommand(run("prune-snapshots --keep-last 2 --yes -o table")));

        assertEquals(Set.of("h90", "h91"), SetHistory.names(cloud.snapshots()));
    }

    @Test
    void nobody_is_told_to_prune_while_a_quorum_is_lost() throws IOException {
        start(STALE.without(TruthTable.vol("main", "b")).without(TruthTable.vol("main", "c")), 0);

        assertOnlyTheRunbookIsAdvised();
        Harness.Ran refused = run("prune-snapshots --keep-last 3").mustEnd("refused", 20);
        assertFalse(refused.out().contains("--max-age"), refused.shown());
    }

    @Test
    void nobody_is_told_to_prune_a_cluster_without_sets() throws IOException {
        start(THREE, 0);

        assertOnlyTheRunbookIsAdvised();
    }

    private void assertOnlyTheRunbookIsAdvised() {
        Harness.Ran refused = run("snapshot-all").mustEnd("unknown", 22);
        assertTrue(refused.next().get(0).endsWith(RUNBOOK), refused.shown());
        assertFalse(refused.out().contains("prune-snapshots"), refused.shown());
    }
}
