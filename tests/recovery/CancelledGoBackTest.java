package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

import java.util.List;
import java.util.Set;

/** An interrupted restore does not discard data later on the strength of its old confirmation. */
@Tag("ci")
class CancelledGoBackTest extends RebuildFixture {
    private String[] interruptAfter(String function) {
        start(THREE);
        String[] command = confirming("--to", BACKUP);
        killAfter(function, command);
        return command;
    }

    @Test
    void a_later_outage_is_recovered_from_the_survivor() {
        interruptAfter("pause_etcd");
        nodes.rebootAll();
        loseMain("b", "c");
        assertTrue(recover("--yes").code() >= 20);
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals(List.of("member_files"), ran.texts("rebuilds", "from"));
        assertNoKeyLost("main");
    }

    @Test
    void without_the_same_option_the_stopped_cluster_returns_to_its_old_data() {
        interruptAfter("pause_etcd");
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertEquals(Set.of(OLD), tokensOfMain());
        assertEquals(Set.of(), stoppedApiServers());
        assertTrue(ran.warnings().contains("GO_BACK_CANCELLED"), ran.shown());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void after_the_first_switch_it_asks_again_only_if_the_old_data_has_served(boolean hasServed) {
        interruptAfter("switch_member");
        if (hasServed) {
            nodes.rebootAll();
            assertEquals(List.of("LOSS_NOT_CONFIRMED"), recover("--yes").errors());
        }
        recover(hasServed ? confirming() : new String[] {"--yes"}).mustEnd("done", 0);
        assertRestored();
    }

    @Test
    void a_restore_that_the_planner_chose_continues_with_a_plain_yes() {
        start(NO_VOLUME);
        killAfter("pause_etcd", confirming());
        recover("--yes").mustEnd("done", 0);
        assertRestored();
    }
}
