package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import practice.Fault;
import practice.World;
import practice.Worlds;
import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

/** When quorum is lost, sound volumes that are left stay as they are, since only they can hold the newest writes. */
@Tag("ci")
class RestoreSurvivorsTest {
    private static final String C = RestoreFixture.C;
    private static final String MAIN_A = TruthTable.vol("main", "a");
    private static final World LOST = RestoreFixture.quorumLost();
    private static final World SNAPSHOTTED = RestoreFixture.withSet(Worlds.named("three-masters"));

    private static List<String> problems(Harness.Ran ran, String code) {
        List<String> codes = ran.texts("problems", "code");
        List<String> summaries = ran.texts("problems", "summary");
        return IntStream.range(0, codes.size()).filter(n -> codes.get(n).equals(code)).mapToObj(summaries::get).toList();
    }

    @Test
    void one_survivor_of_three_gets_one_new_volume_beside_it_and_the_rest_comes_later() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            Harness.Ran quorum = account.restoreKeeping().mustEnd("done", 0);
            assertEquals(1, account.made().size());
            account.oldVolumesMustHaveTheirOldTags();
            String made = account.membersMade().get(0);
            assertEquals(List.of("main: a and " + made + " must elect a leader before other members get volumes"),
                    problems(quorum, "START_ORDER"));
            account.restoreKeeping("--stage", "rest").mustEnd("refused", 20);
            account.startNodes(List.of("a", made));
            account.restoreKeeping("--stage", "rest").mustEnd("done", 0);
            assertEquals(List.of("b", "c"), account.membersMade());
            assertEquals(1, account.found().get("main/a").size());
        }
    }

    /** A run of snapshot-all gives the sets of all clusters one name, so their restores share a name too. */
    @Test
    void a_restore_of_another_cluster_from_the_same_set_costs_no_survivor() {
        World other = Worlds.kops("other.tld", Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main"), new LinkedHashMap<>(
                Map.of("a", Worlds.REGION + "a", "b", Worlds.REGION + "b", "c", Worlds.REGION + "c")));
        World otherLost = RestoreFixture.nodesGone(RestoreFixture.withSet(other))
                .without(Worlds.volumeId("other.tld", "main", "b")).without(Worlds.volumeId("other.tld", "main", "c"));
        try (RestoreFixture account = RestoreFixture.start(LOST.plus(otherLost))) {
            account.restoreCluster("other.tld", "--set", "s1", "--yes").mustEnd("done", 0);
            List<String> made = account.made().stream().map(World.Volume::id).toList();
            Map<String, String> survivor = account.tags().get(MAIN_A);
            account.restoreKeeping().mustEnd("done", 0);
            assertEquals(made.size() + 1, account.made().size());
            assertEquals(survivor, account.tags().get(MAIN_A));
        }
    }

    @Test
    void an_impaired_survivor_is_neither_counted_nor_given_up_unasked() {
        try (RestoreFixture account = RestoreFixture.start(LOST, RestoreFixture.quick().impaired(MAIN_A))) {
            Harness.Ran ran = account.restoreKeeping().mustEnd("refused", 20);
            assertTrue(problems(ran, "SURVIVOR_UNCLEAR").toString().contains("EC2 reports the volume as impaired"), ran.out());
            assertEquals(List.of(), account.made());
            account.restoreKeeping("--discard-survivors").mustEnd("done", 0);
            assertEquals(2, account.made().size());
        }
    }

    /** Otherwise one quorum would form of what was kept and of what was given up, and a rollback could start no node. */
    @Test
    void a_restore_that_began_to_give_the_survivors_up_ends_by_the_same_command_or_is_rolled_back() {
        World whole = RestoreFixture.nodesGone(SNAPSHOTTED);
        for (String[] end : List.of(new String[] {"--set", "s1", "--etcd", "main", "--yes", "--discard-survivors"},
                new String[] {"--rollback", "s1.1", "--yes"})) {
            try (RestoreFixture account = RestoreFixture.start(whole)) {
                account.snapshotAll("s2");
                account.cloud().fault(Fault.nth(2, "DeleteTags", Fault.Kind.DENIED));
                account.restoreKeeping("--etcd", "main", "--discard-survivors").mustEnd("partial", 21);
                for (String[] other : List.of(new String[] {"--set", "s1"}, new String[] {"--set", "s2"},
                        new String[] {"--set", "s2", "--discard-survivors"})) {
                    Harness.Ran ran = account.harness().restoreVolume(RestoreFixture.with(other, "--cluster", C, "--etcd",
                            "main", "--yes")).mustEnd("refused", 20);
                    assertEquals(1, problems(ran, "DISCARD_BEGUN").size(), ran.out());
                }
                account.restoreCluster(C, end).mustEnd("done", 0);
            }
        }
    }

    /** Months may lie between the two. Nobody must be sent back to the old set then. */
    @Test
    void a_restore_that_retired_nothing_before_it_was_stopped_stands_in_no_ones_way() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.cloud().fault(Fault.next("CreateTags", Fault.Kind.DENIED));
            account.restoreKeeping("--etcd", "main", "--discard-survivors").mustEnd("partial", 21);
            assertEquals(2, account.made().size());
            account.restoreKeeping("--etcd", "main").mustEnd("done", 0);
        }
    }

    /** Verify says first of all to run snapshot-all, also where kops update has made all volumes of main anew. */
    @Test
    void volumes_that_were_made_empty_may_hold_the_newest_writes() {
        World anew = SNAPSHOTTED;
        Instant later = SNAPSHOTTED.snapshots().stream().map(World.Snapshot::startAt).max(Instant::compareTo).orElseThrow()
                .plusMillis(1);
        for (String member : List.of("a", "b", "c")) {
            anew = anew.withVolume(TruthTable.vol("main", member), v -> v.id(Worlds.id("vol", "anew/" + member))
                    .createdAt(later));
        }
        try (RestoreFixture account = RestoreFixture.start(anew)) {
            account.snapshotAll("s2");
            account.terminateNodes();
            Harness.Ran proposed = account.harness().restoreVolume("--cluster", C).mustEnd("refused", 20);
            assertEquals(3, problems(proposed, "SURVIVOR_UNCLEAR").size());
            assertEquals(List.of("s2"), proposed.texts("sets", "set").stream().distinct().toList());
            assertEquals(2, problems(proposed, "BLANK_SUSPECT").stream().filter(s -> s.contains("use an older snapshot set")).count());
            Harness.Ran older = account.harness().restoreVolume("--cluster", C, "--set", "s1", "--discard-survivors")
                    .mustEnd("planned", 0);
            assertFalse(older.out().contains("use an older snapshot set"), older.out());
        }
    }

    @Test
    void a_rollback_leaves_the_survivor_alone() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.restoreKeeping().mustEnd("done", 0);
            account.rollBack("s1.1").mustEnd("done", 0);
            account.oldVolumesMustHaveTheirOldTags();
            assertTrue(account.live().contains("main/a") && !account.live().contains("main/b"), account.live()::toString);
        }
    }

    @ParameterizedTest
    @MethodSource("fives")
    void of_five_members_exactly_a_quorum_is_there_afterwards(List<String> lost, int made) {
        World world = RestoreFixture.nodesGone(RestoreFixture.withSet(Worlds.named("five-masters")));
        for (String member : lost) {
            world = world.without(TruthTable.vol("main", member));
        }
        try (RestoreFixture account = RestoreFixture.start(world)) {
            account.restoreKeeping("--etcd", "main").mustEnd("done", 0);
            assertEquals(made, account.made().size());
            assertEquals(3, account.live().stream().filter(m -> m.startsWith("main/")).count());
        }
    }

    static Stream<Arguments> fives() {
        return Stream.of(Arguments.of(List.of("a-1", "b-1", "c-1"), 1), Arguments.of(List.of("a-1", "a-2", "b-1", "c-1"), 2));
    }

    @Test
    void to_go_back_in_time_must_be_asked_for_and_says_what_is_given_up() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            Harness.Ran plan = account.restore("--set", "s1", "--etcd", "main").mustEnd("planned", 0);
            assertTrue(problems(plan, "OVERRIDDEN").stream().anyMatch(said -> said.matches("volume " + MAIN_A
                    + " of main/a may hold writes up to the failure\\. The snapshot set is \\d+ h \\d+ min old")), plan.out());
        }
    }

    // ---- what each reason of the judgement means for the volume that is left

    private static Arguments row(String name, UnaryOperator<World.Volume> edit, String end) {
        return Arguments.of(name, LOST.withVolume(MAIN_A, edit), end);
    }

    private static World heldByNode(String state) {
        String node = Worlds.instanceId(C, "a");
        return LOST.withInstance(node, i -> i.state(state)).withVolume(MAIN_A, v -> v.attachedTo(node, "/dev/xvdu"));
    }

    @Test
    void a_restored_volume_can_be_tagged_while_the_survivor_is_on_a_stopped_node() {
        World stopped = heldByNode("stopped");
        World.Volume ofB = SNAPSHOTTED.volume(TruthTable.vol("main", "b"));
        String snapshot = stopped.snapshots().stream().filter(s -> ofB.id().equals(s.volumeId())).findFirst().orElseThrow().id();
        Instant later = stopped.snapshots().stream().map(World.Snapshot::startAt).max(Instant::compareTo).orElseThrow().plusSeconds(1);
        World.Volume restored = ofB.id(Worlds.id("vol", "restored")).fromSnapshot(snapshot).createdAt(later).detached()
                .untag("k8s.io/etcd/main");
        try (RestoreFixture account = RestoreFixture.start(stopped.plus(restored))) {
            account.harness().fixTags("--cluster", C, "--yes").mustEnd("done", 0);
            assertEquals("b/a,b,c", account.tags().get(restored.id()).get("k8s.io/etcd/main"));
        }
    }

    static Stream<Arguments> left() {
        String ofB = LOST.snapshots().stream().filter(s -> TruthTable.vol("main", "b").equals(s.volumeId())).findFirst()
                .orElseThrow().id();
        return Stream.of(
                row("it is free", v -> v, "kept"),
                Arguments.of("a stopped node holds it", heldByNode("stopped"), "kept"),
                Arguments.of("a running node holds it", heldByNode("running"), "STILL_ATTACHED"),
                row("it lacks a tag", v -> v.untag("k8s.io/role/control-plane").untag("k8s.io/role/master"), "SURVIVOR_UNCLEAR"),
                row("it lacks its etcd tag", v -> v.untag("k8s.io/etcd/main"), "SURVIVOR_UNCLEAR"),
                row("it is in another zone than its siblings", v -> v.zone("eu-central-1b"), "SURVIVOR_UNCLEAR"),
                row("it came from another member's snapshot", v -> v.fromSnapshot(ofB), "retired"),
                row("it has another member's snapshot and zone, and only its tags are wrong",
                        v -> v.fromSnapshot(ofB).zone("eu-central-1b"), "SURVIVOR_UNCLEAR"),
                Arguments.of("another volume claims the member", LOST.plus(LOST.volume(MAIN_A).id(Worlds.id("vol", "second"))),
                        "SURVIVOR_UNCLEAR"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("left")
    void a_volume_that_is_left_is_kept_retired_or_refused(String name, World world, String end) {
        try (RestoreFixture account = RestoreFixture.start(world)) {
            Harness.Ran ran = account.restoreKeeping("--etcd", "main");
            Map<String, String> tags = account.tags().get(MAIN_A);
            if (end.equals("kept") || end.equals("retired")) {
                ran.mustEnd("done", 0);
                assertEquals(end.equals("retired"), tags.containsKey("etcd-ops/retired-by"), ran.shown());
                assertEquals(end.equals("retired") ? 2 : 1, account.made().size());
            } else {
                ran.mustEnd("refused", 20);
                assertTrue(ran.errors().contains(end), ran.shown());
                account.mustBeUnchanged();
            }
        }
    }

    @Test
    void nothing_is_restored_while_a_quorum_of_sound_volumes_is_left() {
        World stopped = SNAPSHOTTED.withInstances(i -> i.state("stopped"));
        try (RestoreFixture account = RestoreFixture.start(stopped)) {
            assertTrue(account.restoreKeeping("--etcd", "main").mustEnd("refused", 20).errors().contains("NOTHING_LOST"));
            assertTrue(account.restoreKeeping().mustEnd("refused", 20).errors().contains("NOTHING_LOST"));
        }
    }

    @Test
    void beside_a_living_quorum_nobody_is_told_to_stop_a_node() {
        try (RestoreFixture account = RestoreFixture.start(SNAPSHOTTED)) {
            Harness.Ran ran = account.restoreKeeping("--etcd", "main").mustEnd("refused", 20);
            assertEquals(List.of("LIVE_QUORUM"), ran.errors());
            account.mustBeUnchanged();
        }
    }

    /** kops update cluster made a blank volume for the third member, and etcd-manager let the member in anew. */
    @Test
    void a_member_that_etcd_manager_replaced_gets_no_volume_from_the_set() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.restoreKeeping("--etcd", "main").mustEnd("done", 0);
            String made = account.membersMade().get(0);
            String third = made.equals("b") ? "c" : "b";
            account.cloud().clock().advance(Duration.ofMinutes(5));
            account.startNodes(List.of("a", made));
            account.makeBlankCopy(SNAPSHOTTED.volume(TruthTable.vol("main", third)));
            Map<String, Map<String, String>> before = account.tags();
            Harness.Ran ran = account.restoreKeeping("--etcd", "main", "--stage", "rest").mustEnd("refused", 20);
            assertTrue(ran.errors().contains("MEMBER_REPLACED"), ran.shown());
            assertEquals(before, account.tags());
        }
    }
}
