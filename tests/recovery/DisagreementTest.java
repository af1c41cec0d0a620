package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The leader of main has a wrong value. */
@Tag("ci")
class DisagreementTest extends ModelFixture {
    private static final String A = RecoverFixture.main("a");
    private static final String B = RecoverFixture.main("b");
    private static final String C = RecoverFixture.main("c");

    private void startWithWrongLeader(String third) {
        start("CURRENT CURRENT " + third, "MISSING", "OLDER");
        outage.nodes.faults.leader = B;
        outage.nodes.faults.wrong.add(B);
    }

    private void assertAsks(Harness.Ran ran) {
        assertTrue(ran.mustEnd("degraded", 21).errors().contains("MEMBERS_DISAGREE"), ran.shown());
        assertTrue(ran.err().contains(ModelFaults.WRONG_VALUE), "it names the key: " + ran.err());
        assertTrue(ran.next().toString().contains("--to " + A), ran.shown());
        assertEquals(List.of(), ran.texts("steps", "does"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DAMAGED", "NO_VOLUME", "BLANK"})
    void no_member_is_added_while_the_two_others_differ(String third) {
        startWithWrongLeader(third);
        assertAsks(outage.recover());
        assertAsks(outage.recover("--yes"));
        assertEquals(Set.of(B), outage.nodes.faults.wrong);
    }

    @Test
    void a_copy_of_the_leader_is_no_second_vote() {
        startWithWrongLeader("CURRENT");
        outage.nodes.faults.wrong.add(C);
        outage.nodes.faults.filledLater.add(C);
        assertAsks(outage.recover());
    }

    @Test
    void two_independent_members_outvote_the_leader() {
        startWithWrongLeader("CURRENT");
        assertEquals(List.of("MEMBER_DIFFERS"), outage.recover().texts("causes", "code"));
        assertRecovers(Combination.ALL);
        assertEquals(Set.of(), outage.nodes.faults.wrong);
    }

    @Test
    void members_whose_hashes_are_unknown_are_compared_before_one_is_added() {
        startWithWrongLeader("DAMAGED");
        outage.nodes.faults.failures.putAll(Map.of("data_hashes", 1000, "wait_for_members", 1));
        confirm().mustEnd("partial", 21);
        assertTrue(outage.disks.data.get(C).damage().isPresent(), "the third member is untouched");
    }

    @Test
    void the_chosen_member_is_restored_with_the_writes_since_the_plan() {
        startWithWrongLeader("DAMAGED");
        outage.nodes.mayStopApi = true;
        List<String> keys = new ArrayList<>(outage.nodes.keys());
        keys.add("/k/during-the-staging");
        outage.nodes.afterChange =
                function -> {
                    if (function.equals("stage_database") && outage.nodes.mayStopApi) {
                        outage.nodes.acknowledge(keys);
                    }
                    outage.backUpWhenDue(function);
                };
        confirm("--to", A).mustEnd("done", 0);
        assertEquals(keys, outage.keys());
        assertEquals(3, outage.readyApiServers());
    }
}
