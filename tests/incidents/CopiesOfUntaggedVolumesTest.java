package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cluster.Clusters;
import cluster.Content;
import cluster.DecisionsTest;
import cluster.Facts;
import cluster.QuorumJudgement;

import history.Position;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import restore.Proposals;

import steps.NextStep;
import steps.Step;

import support.Harness;
import support.RestoreFixture;

import tags.Membership;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Somebody has untagged all volumes, and created copies that lack the control-plane role tag. */
class CopiesOfUntaggedVolumesTest {
    private static final String C = Worlds.CLUSTER;
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final String MAIN_A = Worlds.volumeId(C, "main", "a");
    private static final World SAVED = RestoreFixture.withSet(Worlds.named("three-masters"));
    private static final List<String> ORIGINALS =
            SAVED.snapshots().stream().map(World.Snapshot::volumeId).toList();

    private final RestoreFixture account = RestoreFixture.start(world());
    private final Harness tool = Harness.in(account.cloud()).with(Map.of("KOPS_CLUSTER_NAME", C));

    private static World world() {
        World world = SAVED;
        for (World.Snapshot snapshot : SAVED.snapshots()) {
            World.Volume original = SAVED.volume(snapshot.volumeId()).detached();
            World.Volume copy =
                    original.id(copyOf(original.id()))
                            .fromSnapshot(snapshot.id())
                            .createdAt(Instant.now())
                            .untag("k8s.io/role/control-plane");
            world = world.withVolume(original.id(), v -> original.tags(Map.of())).plus(copy);
        }
        return world;
    }

    private static String copyOf(String original) {
        return Worlds.id("vol", "copy/" + original);
    }

    @AfterEach
    void close() {
        account.close();
    }

    @Test
    void fix_tags_asks_which_volume_is_meant() {
        Harness.Ran ran = tool.fixTags("--yes").mustEnd("refused", 20);
        assertTrue(ran.err().contains("Which one"), ran.shown());
        assertFalse(ran.out().contains("several volumes are tagged"), ran.shown());
        assertFalse(ran.errors().contains("DUPLICATE_NAME"), ran.shown());
    }

    @Test
    void the_question_is_asked_for_one_member_at_a_time() {
        String shown = tool.onTerminal().fixTags().shown();
        assertTrue(shown.lines().count() <= 50, shown);
        assertEquals(
                2,
                shown.lines().filter(line -> line.contains("fix-tags --cluster")).count(),
                shown);
    }

    @Test
    void every_printed_command_is_accepted_and_only_plans() {
        List<String> printed = printed("--volume");
        assertEquals(12, printed.size(), printed.toString());
        printed.forEach(options -> run(options).mustEnd("planned", 0));
    }

    @Test
    void choosing_the_copies_ends_healthy() {
        useCopies();
        tool.verify().mustEnd("healthy", 0);
    }

    @Test
    void choosing_the_originals_ends_healthy() {
        printed("--retire").forEach(options -> run(options + " --yes").mustEnd("done", 0));
        tool.fixTags("--yes").mustEnd("done", 0);
        Harness.Ran ran = tool.verify().mustEnd("healthy", 0);
        assertEquals(MAIN_A, ran.etcd("main").at("/members/0/volumes/0").asString());
    }

    @Test
    void saving_the_volumes_does_not_make_the_choice() {
        tool.snapshotAll();
        assertEquals(12, printed("--volume").size());
    }

    @Test
    void an_original_that_may_have_later_writes_is_not_retired() {
        Harness.Ran ran = tool.fixTags("--volume", MAIN_A, "--retire", "--yes");
        ran.mustEnd("refused", 20);
        assertEquals(Map.of(), tagsOf(MAIN_A));
    }

    @Test
    void an_original_is_not_retired_for_an_empty_volume() {
        for (String original : ORIGINALS) {
            account.deleteVolumes(List.of(copyOf(original)));
            account.makeBlankCopy(SAVED.volume(original));
        }
        tool.fixTags("--volume", MAIN_A, "--retire", "--yes").mustEnd("refused", 20);
        assertEquals(Map.of(), tagsOf(MAIN_A));
    }

    @Test
    void a_replaced_original_can_be_retired_and_rolled_back() {
        useCopies();
        tool.fixTags("--volume", MAIN_A, "--retire", "--yes").mustEnd("done", 0);
        tool.fixTags("--volume", MAIN_A, "--retire", "--yes").mustEnd("unchanged", 0);
        tool.verify().mustEnd("healthy", 0);
        tool.restoreVolume("--rollback", "spare-" + MAIN_A + ".1", "--yes").mustEnd("done", 0);
        assertEquals(Map.of(), tagsOf(MAIN_A));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void after_an_inspection_the_steps_retire_the_copies_only_if_they_are_older(
            boolean isCopyNewer) {
        List<String> words =
                ((Step.Command) stepAfterInspection("one", isCopyNewer ? 12 : 8)).words();
        boolean retiresCopy =
                ORIGINALS.stream().anyMatch(it -> words.contains(copyOf(it)))
                        && words.contains("--retire");
        assertEquals(!isCopyNewer, retiresCopy, words.toString());
    }

    @Test
    void the_steps_ask_which_volume_is_meant_if_the_data_cannot_be_compared() {
        String question = stepAfterInspection("another", 10).does();
        assertTrue(question.matches("which of vol-\\w+ and vol-\\w+ .*"), question);
    }

    private Step stepAfterInspection(String tokenOfCopies, int indexOfCopies) {
        tool.snapshotAll();
        Map<String, Content> read = new HashMap<>();
        for (String etcd : List.of("main", "events")) {
            for (String name : MEMBERS) {
                Membership member = new Membership(etcd, name);
                String original = Worlds.volumeId(C, etcd, name);
                read.put(original, data(member, "one", 10));
                read.put(copyOf(original), data(member, tokenOfCopies, indexOfCopies));
            }
        }
        Facts facts =
                DecisionsTest.facts(RestoreFixture.worldOf(account.cloud())).withContents(read);
        QuorumJudgement judgement = new QuorumJudgement(new Clusters(facts), C, Optional.empty());
        return new NextStep(judgement, Set.of(), Proposals.Options.NONE, true).find().orElseThrow();
    }

    private static Content data(Membership of, String token, int index) {
        return new Content(
                Content.Kind.SOUND,
                token + of.etcd(),
                Optional.of(of),
                MEMBERS,
                Position.ofWal(2, index),
                of.member(),
                MEMBERS,
                Duration.ZERO);
    }

    private void useCopies() {
        printed("--member").forEach(options -> run(options + " --yes").mustEnd("done", 0));
        RestoreFixture.terminateNodes(account.ec2());
        RestoreFixture.startNodes(account.ec2(), C, MEMBERS);
    }

    /** The options of the printed fix-tags commands. The harness adds the region and endpoint. */
    private List<String> printed(String option) {
        return tool.fixTags("-o", "table", "--verbose")
                .out()
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("./jbang fix-tags ") && line.contains(option))
                .map(line -> line.replaceAll("^\\S+ fix-tags | --(region|endpoint-url) \\S+", ""))
                .toList();
    }

    private Harness.Ran run(String options) {
        return tool.fixTags(options.split(" "));
    }

    private Map<String, String> tagsOf(String volume) {
        return RestoreFixture.worldOf(account.cloud()).volume(volume).tags();
    }
}
