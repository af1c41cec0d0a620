package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

import java.util.List;

/** A go-back is interrupted after its data has served. Its record stays open. */
@Tag("ci")
class RepeatedGoBackTest extends RebuildFixture {
    private String[] command;

    /** After start_etcd, a reboot has brought the API back. */
    private void interruptAfter(String function) {
        start(THREE);
        command = confirming("--to", BACKUP);
        killAt(function, function.equals("start_etcd") ? 2 : 1, command);
        nodes.rebootAll();
    }

    private void deleteTheObjects() {
        nodes.quorum("main").setKeys(List.of("/after-the-mistake"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"start_etcd", "start_api_servers"})
    void the_same_option_is_a_new_go_back_with_its_own_confirmation(String function) {
        interruptAfter(function);
        deleteTheObjects();
        Harness.Ran plan = recover("--to", BACKUP).mustEnd("planned", 0);
        assertTrue(plan.warnings().contains("ALREADY_RESTORED"), plan.shown());
        assertEquals(List.of("LOSS_NOT_CONFIRMED"), recover("--to", BACKUP, "--yes").errors());

        recover("--to", BACKUP, "--yes", "--plan", plan.planId()).mustEnd("done", 0);

        List<String> keys = disk(main("a")).keys();
        assertTrue(
                keys.contains("/early") && !keys.contains("/after-the-mistake"), keys.toString());
    }

    @Test
    void the_old_plan_id_only_finishes_the_old_go_back_and_says_so() {
        interruptAfter("start_api_servers");
        assertTrue(recover(command).mustEnd("done", 0).warnings().contains("ALREADY_RESTORED"));
        assertWentBack("main");
    }

    @Test
    void a_second_go_back_is_not_committed_by_the_first() {
        interruptAfter("start_api_servers");
        killAfter("pause_etcd", confirming("--to", BACKUP));
        assertTrue(recover("--yes").mustEnd("done", 0).warnings().contains("GO_BACK_CANCELLED"));
        assertWentBack("main");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start_etcd", "start_api_servers"})
    void a_later_outage_is_planned_from_the_present_state(String function) {
        interruptAfter(function);
        damage("b", "c");
        assertTrue(recover().texts("rebuilds", "from").contains("member_files"));
        confirmWhatIsProposed();
        assertWentBack("main");
    }
}
