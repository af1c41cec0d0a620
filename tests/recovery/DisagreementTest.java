package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Disk;
import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

import java.time.Duration;
import java.util.List;

/** The leader of main has a wrong value. */
@Tag("ci")
class DisagreementTest extends ModelFixture {
    @Test
    void a_damaged_member_that_is_ahead_of_the_quorum_is_not_replaced_without_a_question() {
        start("CURRENT CURRENT DAMAGED", "MISSING", "OLDER");
        List.of("a", "b").forEach(member -> change(member, data -> data.with(Combination.keys(2))));
        change("c", data -> data.damaged(Combination.Damage.WAL.parts()));
        Harness.Ran asked = outage.recover().mustEnd("degraded", 21);
        assertTrue(asked.errors().contains("MEMBERS_DISAGREE"), asked.shown());
        assertTrue(
                asked.next().toString().contains("--to " + RecoverFixture.main("c")),
                asked.shown());

        outage.mayStopApi = true;
        confirm("--to", RecoverFixture.main("c")).mustEnd("done", 0);
        assertEquals(Combination.keys(6), outage.keys());
    }

    private static final String A = RecoverFixture.main("a");

    private void startWithWrongLeader(String third) {
        start("CURRENT CURRENT " + third, "MISSING", "OLDER");
        disk("b").hasWrongValue = true;
    }

    private List<String> wrongMembers() {
        return outage.nodes.members("main").stream()
                .filter(member -> member.disk().hasWrongValue)
                .map(Member::name)
                .toList();
    }

    private void assertAsks(Harness.Ran ran) {
        assertTrue(ran.mustEnd("degraded", 21).errors().contains("MEMBERS_DISAGREE"), ran.shown());
        assertFalse(ran.errors().contains("ETCD_SILENT"), ran.shown());
        assertTrue(ran.err().contains(Disk.WRONG_VALUE), "it names the key: " + ran.err());
        assertTrue(ran.next().toString().contains("--to " + A), ran.shown());
        assertEquals(List.of(), ran.texts("steps", "does"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DAMAGED", "NO_VOLUME", "BLANK"})
    void no_member_is_added_while_the_two_others_differ(String third) {
        startWithWrongLeader(third);
        assertAsks(outage.recover());
        assertAsks(outage.recover("--yes"));
        assertEquals(List.of("b"), wrongMembers());
    }

    @Test
    void a_copy_of_the_leader_is_no_second_vote() {
        startWithWrongLeader("CURRENT");
        disk("c").hasWrongValue = true;
        disk("c").isFilledLater = true;
        assertAsks(outage.recover());
    }

    @Test
    void a_member_that_joined_long_ago_or_at_an_unknown_time_is_no_second_vote() {
        startWithWrongLeader("CURRENT");
        disk("b").hasWrongValue = false;
        disk("a").hasWrongValue = true;
        disk("c").isFilledLater = true;
        assertAsks(outage.recover());

        String eightDaysLater = "time=" + Duration.ofDays(8).toSeconds();
        outage.nodes.hosts().forEach(host -> host.reported.add(eightDaysLater));
        assertAsks(outage.recover());

        outage.nodes.hosts().forEach(host -> host.reported.add("main.created=0"));
        assertAsks(outage.recover());
    }

    @Test
    void two_independent_members_outvote_the_leader() {
        startWithWrongLeader("CURRENT");
        assertEquals(List.of("MEMBER_DIFFERS"), outage.recover().texts("causes", "code"));
        assertRecovers(Combination.ALL);
        assertEquals(List.of(), wrongMembers());
    }

    @Test
    void members_whose_hashes_are_unknown_are_compared_before_one_is_added() {
        startWithWrongLeader("DAMAGED");
        outage.nodes.on("data_hashes").fail();
        outage.nodes.on("wait_for_members").nth(1).fail();
        confirm().mustEnd("partial", 21);
        assertTrue(disk("c").isDamaged(), "the third member is untouched");
    }

    @Test
    void the_chosen_member_is_restored_with_the_writes_since_the_plan() {
        startWithWrongLeader("DAMAGED");
        outage.mayStopApi = true;
        outage.nodes
                .on("stage_database")
                .nth(1)
                .after(call -> outage.main().put("/k/during-the-staging"));
        confirm("--to", A).mustEnd("done", 0);
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
        assertTrue(outage.main().writes().contains("/k/during-the-staging"));
        assertTrue(outage.main().keys().containsAll(outage.main().writes()), "no write is lost");
        assertEquals(3, outage.readyApiServers());
    }
}
