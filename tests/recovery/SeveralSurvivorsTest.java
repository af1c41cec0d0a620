package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.EtcdData;
import nodes.Host;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import support.Harness;

import java.util.ArrayList;
import java.util.List;

/** A switch keeps the data of one survivor, so the others must be compared with it. */
@Tag("ci")
class SeveralSurvivorsTest extends ModelFixture {
    private static final String TWO_OF_FIVE = "CURRENT CURRENT NO_VOLUME NO_VOLUME NO_VOLUME";

    private void writeOnlyOn(String member, int hour) {
        List<String> keys = new ArrayList<>(Combination.keys(Combination.ALL));
        keys.addAll(
                List.of(
                        "/registry/configmaps/" + member,
                        EtcdData.lease(ModelOutage.timeOf(hour))));
        change(member, data -> data.with(keys));
    }

    @Test
    void one_with_other_writes_is_named() {
        start(TWO_OF_FIVE, "MISSING", "OLDER");
        writeOnlyOn("a-1", 8);
        writeOnlyOn("a-2", 9);

        Harness.Ran ran = outage.recover("--yes").mustEnd("refused", 20);

        assertEquals(List.of(RecoverFixture.main("a-1")), ran.texts("excluded_copies", "name"));
    }

    @Test
    void the_longer_WAL_wins_if_both_report_the_same_commit_index() {
        start(TWO_OF_FIVE, "MISSING", "MISSING");
        change("a-1", data -> data.with(Combination.keys(6)));
        outage.nodes.members("main").forEach(member -> member.pod().hasServed = true);
        Host follower = outage.nodes.member("main", "a-2").host();
        follower.reported.add(
                "main.status=[{\"Status\":{\"header\":{\"revision\":7},\"raftIndex\":6}}]");
        outage.nodes.on("pause_etcd").after(call -> follower.reported.clear());

        outage.recover("--yes").mustEnd("done", 0);

        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Test
    void one_that_is_empty_once_it_is_mounted_stops_the_run() {
        start("BEHIND NO_VOLUME LATE_NODE NO_VOLUME NO_VOLUME", "OLDER", "OLDER");
        disk("b-1").lacksSuperblock = true;

        Harness.Ran ran = confirm().mustEnd("partial", 21);

        assertTrue(ran.errors().contains("LOSS_NOT_CONFIRMED"), ran.shown());
        assertFalse(outage.nodes.changes.contains("stage_database"));
    }

    @Test
    void a_plain_yes_does_not_give_up_the_last_volume() {
        outage =
                new ModelOutage(
                        Combination.parse(
                                "CURRENT NO_VOLUME NO_VOLUME set=MISSING backup=OLDER damage=DATABASE"),
                        home,
                        world ->
                                world.withVolume(
                                        RecoverFixture.main("a"),
                                        volume -> volume.detached().state("error")));

        assertTrue(
                outage.recover("--yes")
                        .mustEnd("refused", 20)
                        .errors()
                        .contains("LOSS_NOT_CONFIRMED"));
    }
}
