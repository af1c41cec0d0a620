package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import image.KeyCopy;

import nodes.EtcdData;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** etcd-manager has copied some or all keys of a backup into a new main. */
@Tag("ci")
class PartialRestoreTest extends ModelFixture {
    private static final List<String> ALL = List.of("a", "b", "c");
    private static final List<String> OWN =
            List.of(
                    EtcdData.kubeSystem("own", ModelOutage.timeOf(0)),
                    KeyCopy.KUBE_PUBLIC,
                    "/registry/services/specs/default/kubernetes",
                    KeyCopy.COMPACTION_KEY,
                    "/registry/secrets/shop/key",
                    "/registry/statefulsets/shop/db",
                    "/registry/pods/shop/db-0",
                    "/registry/configmaps/shop/db");
    private static final List<String> SORTED =
            OWN.stream().sorted(Comparator.comparing(EtcdData::nameOf)).toList();

    @BeforeEach
    void startKubernetesCluster() {
        start("CURRENT CURRENT CURRENT", "MISSING", "MISSING");
        replace("first", OWN, 0);
        emptyTrashcans();
        backUp(outage.main().leader().orElseThrow(), ModelOutage.timeOf(3));
        outage.nodes.isReset = data -> !data.keys().containsAll(OWN);
    }

    private void replace(String token, List<String> keys, int hour) {
        outage.mayStopApi = true;
        outage.nodes.plane().replaceMain(token, keys, ModelOutage.timeOf(hour), ALL);
    }

    private void emptyTrashcans() {
        ALL.forEach(member -> disk(member).trashcan.clear());
    }

    /** etcd-manager backs up what it has copied. */
    private void restore(int keys, int hour, String... writtenLater) {
        List<String> all = new ArrayList<>(SORTED.subList(0, keys));
        all.addAll(List.of(writtenLater));
        replace("restore-at-" + hour, all, hour);
        backUp(outage.main().leader().orElseThrow(), ModelOutage.timeOf(hour).plusSeconds(60));
    }

    private void assertEveryKeyReturns() {
        Harness.Ran plan = outage.recover().mustEnd("lost", 20);
        assertTrue(plan.out().contains("only a part of a backup"), plan.shown());
        outage.recover("--yes", "--plan", plan.planId()).mustEnd("done", 0);
        assertEquals(OWN, outage.keys());
        assertNoResetIsReported();
    }

    private void assertNoResetIsReported() {
        Harness.Ran ran = outage.recover();
        assertFalse(ran.out().contains("CLUSTER_RESET"), ran.shown());
        assertFalse(ran.err().contains("Reading vol-"), "no database is copied");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5, 7})
    void a_restore_that_ended_early_is_undone(int keys) {
        restore(keys, 8);
        assertEveryKeyReturns();
    }

    @Test
    void the_writes_of_API_servers_do_not_hide_it() {
        restore(4, 8, "/registry/masterleases/a", OWN.get(2), KeyCopy.COMPACTION_KEY);
        assertTrue(screen().contains("has accepted 3 writes since"), screen());
        assertEveryKeyReturns();
    }

    @Test
    void the_trashcans_of_earlier_attempts_do_not_outrank_the_complete_one() {
        restore(6, 7);
        restore(4, 8);
        restore(5, 9);
        assertEveryKeyReturns();
    }

    @Test
    void the_API_stays_off() {
        restore(4, 8);
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);
        assertTrue(
                outage.recover("--yes").mustEnd("refused", 20).errors().contains("CLUSTER_RESET"));
        assertEquals(0, outage.readyApiServers());
    }

    @Test
    void a_finished_restore_is_healthy_also_after_a_failed_attempt() {
        restore(4, 7);
        restore(OWN.size(), 8);
        assertNoResetIsReported();
    }

    @Test
    void without_a_trashcan_the_operator_chooses_a_backup() {
        restore(4, 8);
        emptyTrashcans();

        Harness.Ran ran = outage.recover().mustEnd("lost", 20);
        assertTrue(ran.next().get(0).contains("list-snapshots"), ran.shown());
        confirm("--to", ModelOutage.timeOf(3) + "-000001").mustEnd("done", 0);

        assertEquals(OWN, outage.keys());
    }

    @Test
    void the_operator_can_keep_the_part() {
        restore(4, 8);
        outage.nodes.isReset = data -> false;
        emptyTrashcans();
        ALL.forEach(member -> disk(member).accepted = disk(member).token());
        assertNoResetIsReported();
    }

    @Test
    void keys_that_cannot_be_listed_are_not_taken_for_complete() {
        restore(4, 8);
        outage.nodes.on("list_keys").fail();
        assertTrue(outage.recover().mustEnd("refused", 20).errors().contains("COPY_UNREAD"));
    }
}
