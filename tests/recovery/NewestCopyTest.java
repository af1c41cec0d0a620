package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Call;
import nodes.Hook;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import scripts.recovery.nodes.NodeCommands.Exit;

import support.Harness;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Which copy recover chooses, and what it says about it, in histories that {@link CombinationsTest}
 * lacks.
 */
class NewestCopyTest extends ModelFixture {
    private static final String ALL_LOST = "NO_VOLUME NO_VOLUME NO_VOLUME";

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"main", "restored-under-a-new-token"})
    void a_go_back_is_not_undone_by_the_snapshots_from_before_it(String token) {
        start(ALL_LOST, "NEWER", "MISSING");
        outage.nodes.watcher().assumeGoBack();
        List<String> keys = List.of("/k/1", "/k/since");
        backUp(outage.data(token, "", 0).with(keys), ModelOutage.timeOf(9));
        confirm().mustEnd("done", 0);
        assertEquals(keys, outage.keys());
    }

    @Tag("ci")
    @Test
    void a_member_that_missed_a_go_back_does_not_undo_it() {
        start("CURRENT NO_VOLUME NO_VOLUME", "MISSING", "MISSING");
        backUp(outage.data("restored-under-a-new-token", "", 1), ModelOutage.timeOf(9));
        assertEquals(List.of("HISTORIES_DIFFER"), outage.recover().mustEnd("refused", 20).errors());
    }

    @Tag("ci")
    @Test
    void a_recent_snapshot_of_a_member_that_stopped_long_ago_does_not_win() {
        World.Snapshot stale =
                Stream.of(Worlds.set("today", RecoverFixture.THREE, ModelOutage.timeOf(10)))
                        .filter(each -> each.volumeId().equals(RecoverFixture.main("a")))
                        .findAny()
                        .orElseThrow();
        outage =
                new ModelOutage(
                        Combination.parse(ALL_LOST + " set=MISSING backup=NEWER damage=WAL"),
                        home,
                        world -> world.plus(stale));
        outage.volumes.put(stale.id(), outage.data("main", "a", 1));
        assertRecovers(5);
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(ints = {1, Combination.ALL})
    void snapshots_of_a_restore_that_was_rolled_back_do_not_win(int keysAtRollback) {
        Instant longAgo = ModelOutage.BEGUN.minus(Duration.ofDays(30));
        World.Snapshot[] old = Worlds.set("old", RecoverFixture.THREE, longAgo);
        Combination faults = Combination.parse(ALL_LOST + " set=NEWER backup=MISSING damage=WAL");
        outage = new ModelOutage(faults, home, world -> world.plus(old));
        outage.account.restore("--set", "old", "--etcd", "main", "--yes").mustEnd("done", 0);
        for (World.Volume volume : outage.account.made()) {
            String member = volume.tags().get("etcd-ops/member");
            outage.volumes.put(volume.id(), outage.data("main", member, keysAtRollback));
        }
        outage.account.snapshotAll("mistake");
        outage.account.rollBack("old.1").mustEnd("done", 0);

        Harness.Ran named = outage.recover("--to", "mistake");
        assertEquals(
                30,
                Duration.ofSeconds(named.json().at("/recovery/age_s").asLong()).toDays(),
                named.shown());
        assertTrue(screen().contains("30d old rolled back"));
        assertEquals(
                keysAtRollback > faults.keysInSet(),
                outage.recover().warnings().contains("NEWEST_SET"));
        assertRecovers(faults.keysInSet());
    }

    @Tag("ci")
    @Test
    void old_backups_are_not_read() {
        start(ALL_LOST, "MISSING", "NEWER");
        IntStream.range(0, 30)
                .forEach(n -> backUp(outage.data("main", "", 0), ModelOutage.timeOf(-n)));
        assertEquals(
                1,
                outage.recover().errLines().stream()
                        .filter(line -> line.startsWith("Reading s3:"))
                        .count());
    }

    @Tag("ci")
    @Test
    void a_plain_yes_refuses_and_prints_the_command_for_the_same_plan() {
        start("DAMAGED", "OLDER", "NEWER");
        change("a", data -> data.damaged(Combination.Damage.BOTH.parts()));
        Harness.Ran plan = outage.recover();

        Harness.Ran refused = outage.recover("--yes").mustEnd("refused", 20);

        assertEquals(List.of(), outage.nodes.changes);
        assertEquals(plan.next(), refused.next());
        outage.recover("--yes", "--plan", refused.planId()).mustEnd("done", 0);
        assertEquals(Combination.keys(5), outage.keys());
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_plain_yes_finishes_around_a_survivor_with_a_set_and_without_the_other_nodes(
            boolean hasFailedVolume) {
        Combination faults =
                Combination.parse("CURRENT LATE_NODE LATE_NODE set=OLDER backup=OLDER damage=WAL");
        String b = RecoverFixture.main("b");
        String c = RecoverFixture.main("c");
        outage =
                new ModelOutage(
                        faults,
                        home,
                        world ->
                                hasFailedVolume
                                        ? world.withVolume(c, volume -> volume.state("error"))
                                        : world.without(b).without(c));

        outage.recover("--yes").mustEnd("done", 0);

        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Tag("ci")
    @Test
    void the_plan_and_the_result_say_what_the_WAL_saves() {
        start("DAMAGED", "MISSING", "OLDER");
        String screen = outage.recover("-o", "table").out().replaceAll("\\s+", " ");
        assertTrue(
                screen.contains(
                        "plus 6 later writes from the WAL of a, which was read to its end Data loss None."),
                screen);
        JsonNode result = confirm().mustEnd("done", 0).json();
        assertEquals(6, result.at("/rebuilds/0/salvage/later_writes").asInt());
        assertEquals("none", result.at("/recovery/data_loss").asString());
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Tag("ci")
    @Test
    void a_backup_that_the_WAL_does_not_continue_is_restored_alone_with_its_loss() {
        start("DAMAGED", "MISSING", "MISSING");
        backUp(
                outage.data("main", "", 0).with(List.of("/k/1", "/k/abandoned")),
                ModelOutage.timeOf(2));
        Harness.Ran plan = outage.recover();
        assertTrue(plan.warnings().contains("WRITES_NOT_SAVED"), plan.shown());
        assertEquals(
                "all_since_snapshot",
                confirm().mustEnd("done", 0).json().at("/recovery/data_loss").asString());
        assertEquals(List.of("/k/1", "/k/abandoned"), outage.keys());
    }

    @Tag("ci")
    @Test
    void the_backup_of_another_cluster_is_restored_alone_and_only_by_name() {
        start("DAMAGED", "MISSING", "MISSING");
        backUp(outage.data("other", "", 2), ModelOutage.timeOf(2));
        String name = ModelOutage.timeOf(2) + "-000001";
        assertTrue(
                outage.recover().mustEnd("refused", 20).next().toString().contains("--to " + name));
        Harness.Ran ran =
                outage.recover(
                                "--to",
                                name,
                                "--yes",
                                "--plan",
                                outage.recover("--to", name).planId())
                        .mustEnd("done", 0);
        assertEquals("all_since_snapshot", ran.json().at("/recovery/data_loss").asString());
        assertEquals(Combination.keys(2), outage.keys());
    }

    @Tag("ci")
    @Test
    void after_a_failed_replay_the_next_best_copy_needs_a_new_confirmation() {
        start("DAMAGED", "MISSING", "OLDER");
        outage.nodes.on("replay_member").instead(call -> Exit.COPY_UNUSABLE);
        String[] command = {"--yes", "--plan", outage.recover().planId()};
        outage.recover(command).mustEnd("partial", 21);
        assertTrue(
                outage.recover(command)
                        .mustEnd("refused", 20)
                        .errors()
                        .contains("LOSS_NOT_CONFIRMED"));
        assertRecovers(1);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "NO_NODE NO_VOLUME BEHIND",
                "DAMAGED DAMAGED BEHIND",
                "CURRENT FOREIGN BLANK",
                "CURRENT DAMAGED LATE_NODE"
            })
    void a_recovery_that_is_killed_after_any_change_on_a_node_keeps_the_promise(String members)
            throws Exception {
        Combination faults =
                Combination.parse(members + " set=MISSING backup=OLDER damage=DATABASE");
        Kills.atEveryPoint(
                5,
                changes -> {
                    close();
                    outage = new ModelOutage(faults, Files.createTempDirectory(home, "operator"));
                    boolean wasKilled = isKilledAfter(changes, faults);
                    if (wasKilled) {
                        new Operator(faults, outage).recoverAndJudge();
                    }
                    return wasKilled;
                });
    }

    /**
     * The absent node does not return in this run, so that the next one begins in the same outage.
     */
    private boolean isKilledAfter(int changes, Combination faults) {
        Hook kill = outage.nodes.on(Call::changes).nth(changes).after(call -> outage.nodes.kill());
        for (int run = 0;
                run <= faults.count(Combination.Condition.NO_NODE) && !kill.hasApplied();
                run++) {
            outage.nodes.unlessKilled(this::confirm);
        }
        kill.remove();
        return kill.hasApplied();
    }
}
