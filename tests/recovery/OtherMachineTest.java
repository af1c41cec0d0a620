package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Worlds;

import scripts.recovery.state.ManagerState;

import support.Harness;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/**
 * An interrupted recovery, as a colleague finds it. {@link KilledRecoveryTest} has every other
 * point.
 */
@Tag("ci")
class OtherMachineTest extends RebuildFixture {
    private static final String NODE_A = Worlds.instanceId(C, "a");

    private String[] goBackUntil(String function, int times) {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        killAt(function, times, command);
        return command;
    }

    @Test
    void days_later_on_new_nodes_it_is_named_and_finished_after_a_confirmation() {
        goBackUntil("switch_member", 1);
        changeMachine();
        account.cloud().clock().advance(Duration.ofDays(3));
        nodes.stored.loseRootVolumes();
        nodes.rebootAll();

        Harness.Ran plan = recover("--yes").mustEnd("refused", 20);
        assertEquals(List.of("LOSS_NOT_CONFIRMED"), plan.errors());
        assertTrue(plan.warnings().contains("RECOVERY_UNFINISHED"), plan.shown());
        assertTrue(plan.out().contains("main has 1 of 3 members switched"), plan.shown());
        assertTrue(plan.next().get(1).contains(" --abort"), plan.shown());
        String screen = screen().toLowerCase(Locale.ROOT);
        Harness.Ran ran = recover("--yes", "--plan", plan.planId()).mustEnd("done", 0);

        List<String> steps = plan.texts("planned_steps", "does");
        assertEquals(steps, ran.texts("steps", "does"));
        for (int n = 1; n <= steps.size(); n++) {
            String row = n + ". " + steps.get(n - 1).toLowerCase(Locale.ROOT);
            assertTrue(screen.contains(row), row + " in " + screen);
        }
        SimulatedNodes.ETCDS.forEach(this::assertWentBack);
        assertLeadsBack(ran);
    }

    @Test
    void an_abort_keeps_every_key() {
        goBackUntil("switch_member", 5);
        continueElsewhere();
        nodes.changes.clear();

        Harness.Ran plan = recover("--abort").mustEnd("planned", 0);
        assertEquals("", calls());
        recover("--abort", "--yes", "--plan", plan.planId()).mustEnd("done", 0);

        assertAborted();
        assertEquals(List.of("NOTHING_TO_ABORT"), recover("--abort", "--yes").errors());
    }

    @Test
    void once_the_new_data_has_served_an_abort_prints_the_way_back() {
        goBackUntil("switch_member", 2);
        nodes.rebootAll();
        nodes.changes.clear();

        Harness.Ran ran = recover("--abort", "--yes").mustEnd("refused", 20);

        assertEquals(List.of("ABORT_REFUSED"), ran.errors());
        String set = ran.json().get("return_set").asString();
        assertTrue(ran.json().at("/undo/0").asString().contains("--to " + set), ran.shown());
        assertEquals(List.of("RECOVERY_UNFINISHED"), recover("--to", "s1", "--yes").errors());
        assertEquals("", calls());
    }

    @Test
    void an_abort_is_refused_if_a_lost_volume_may_have_served_the_new_data() {
        goBackUntil("switch_member", 2);
        disk(main("a")).started.add(disk(main("a")).token());
        loseMain("b");

        assertEquals(List.of("ABORT_REFUSED"), recover("--abort", "--yes").errors());
    }

    @Test
    void after_a_restore_of_volumes_an_abort_names_the_rollback_and_the_bump_stays_owed() {
        startWithOnlyASnapshotSet();
        killAfter("have_mounted", "--yes");
        changeMachine();
        account.cloud().clock().advance(Duration.ofDays(3));

        Harness.Ran refused = recover("--abort", "--yes").mustEnd("refused", 20);
        assertTrue(
                refused.json().at("/undo/0").asString().contains("--rollback "), refused.shown());

        confirmWhatIsProposed();
        assertRestored();
    }

    @Test
    void a_second_operator_is_told_who_is_running_until_the_lock_expires() {
        goBackUntil("pause_etcd", 1);
        changeMachine();
        nodes.changes.clear();

        Harness.Ran ran = recover("--abort", "--yes").mustEnd("refused", 20);
        assertEquals(List.of("CHECK_FAILED lock"), ran.refusals());
        assertTrue(ran.err().matches("(?s).*run by \\S+@\\S+ since \\d{4}-.*"), ran.err());
        assertEquals("", calls());

        account.cloud().clock().advance(Duration.ofMinutes(2));
        recover("--abort").mustEnd("planned", 0);
    }

    @Test
    void a_run_that_has_lost_its_lock_changes_nothing_more() {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        nodes.on("keep_backup")
                .after(call -> {
                    account.cloud().clock().advance(Duration.ofMinutes(2));
                    nodes.stored.takeLock(NODE_A, 100, "run other 1 bob@laptop");
                });
        Harness.Ran ran = recover(command).mustEnd("partial", 21);

        assertTrue(ran.err().contains("taken over, run by bob@laptop"), ran.err());
        assertEquals("keep_backup keep_backup", calls());
    }

    @Test
    void without_a_node_it_says_that_there_is_no_lock() {
        start(LOST.withInstances(node -> node.state("stopped")));

        assertTrue(screen().contains("nothing prevents a second recovery"));
    }

    @Test
    void a_damaged_record_is_named_and_the_state_files_lead_back() {
        goBackUntil("switch_member", 1);
        continueElsewhere();
        nodes.stored.records.replaceAll(
                (place, record) -> edited(record, "\"RUNNING\"", "\"FINISHED\""));

        Harness.Ran plan = recover("--yes").mustEnd("refused", 20);
        assertTrue(
                plan.out().contains(NODE_A + ":/var/lib/etcd-ops/recovery is damaged"),
                plan.shown());
        assertEquals(List.of("staged"), plan.texts("rebuilds", "from"));
        assertTrue(plan.json().get("recovery").isNull(), "no recovery point is guessed");

        recover("--abort", "--yes").mustEnd("done", 0);
        assertAborted();
    }

    @Test
    void a_record_of_a_later_format_is_left_alone() {
        goBackUntil("pause_etcd", 1);
        nodes.stored.records.replaceAll(
                (place, record) -> edited(record, "\"format\":1", "\"format\":2"));
        nodes.changes.clear();

        Harness.Ran ran = recover(confirming("--to", BACKUP)).mustEnd("refused", 20);

        assertTrue(ran.refusals().contains("CHECK_FAILED record"), ran.shown());
        assertEquals("", calls());
    }

    private static String edited(String record, String old, String replacement) {
        String text = new String(Base64.getDecoder().decode(record), StandardCharsets.UTF_8);
        assertTrue(text.contains(old), text);
        byte[] file = text.replace(old, replacement).getBytes(StandardCharsets.UTF_8);
        return Base64.getEncoder().encodeToString(file);
    }

    @Test
    void a_damaged_copy_of_the_old_state_file_is_named() {
        goBackUntil("switch_member", 1);
        disk(main("a")).statesBefore.replaceAll((token, old) -> new ManagerState("", ""));

        Harness.Ran ran = recover("--abort", "--yes").mustEnd("refused", 20);

        assertTrue(
                ran.err().matches("(?s).*state-before-\\S+ on " + main("a") + " is damaged.*"),
                ran.err());
    }
}
