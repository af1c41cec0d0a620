package report;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Cloud;
import practice.PracticeFixture;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;
import support.TruthTableRow;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A refusal fits 50 lines of 80 columns, and ends in a command or a decision. */
class RefusalScreensTest {
    private static final int MOST_LINES = 50;
    private static final int COLUMNS = 80;
    private static final String MARKER = "/control/etcd-cluster-created";
    private static final World THREE = Worlds.named("three-masters");
    private static final List<String> COMMANDS =
            List.of(
                    "verify-quorum-volumes",
                    "snapshot-all --dry-run",
                    "fix-tags",
                    "restore-volume",
                    "restore-volume --set old --etcd main",
                    "restore-volume --set old --etcd main,events --discard-survivors",
                    "restore-volume --etcd main --discard-survivors",
                    "restore-volume --etcd main --member c --empty",
                    "restore-volume --rollback old.1");

    /** Each member has a newer volume, and the old one has lost its tags or still has them. */
    private static World withTwoVolumesEach(World world, boolean areOldOnesTagged) {
        World twice = RestoreFixture.nodesGone(world);
        for (World.Volume old : twice.volumes()) {
            Instant later = old.createdAt().plus(Duration.ofDays(30));
            World.Volume newer = old.id(Worlds.id("vol", "new " + old.id())).createdAt(later);
            twice = twice.plus(newer);
            if (!areOldOnesTagged) {
                twice = twice.withVolume(old.id(), v -> v.untag("k8s.io/role/master"));
            }
        }
        return twice;
    }

    static Stream<Arguments> longest() {
        World fourEtcds = Worlds.named("cilium-and-leases");
        World deleted = RestoreFixture.nodesGone(THREE);
        for (World.Volume volume : deleted.volumes()) {
            deleted = deleted.without(volume.id());
        }
        return Stream.of(
                scenario("two volumes each", withTwoVolumesEach(THREE, true)),
                scenario("old volumes lack a tag", withTwoVolumesEach(THREE, false)),
                scenario("24 volumes", withTwoVolumesEach(fourEtcds, false)),
                scenario("five members", Worlds.named("five-masters")),
                scenario("deleted", deleted),
                scenario(
                        TruthTable.row(
                                "only copies of older snapshots are from between the replacements")));
    }

    private static Arguments scenario(String name, World world) {
        return Arguments.of(name, world, Settings.defaults(), "");
    }

    private static Arguments scenario(TruthTableRow row) {
        return Arguments.of(row.name(), row.world(), row.settings(), String.join(" ", row.args()));
    }

    static Stream<Arguments> all() {
        return Stream.concat(
                Worlds.all().stream().map(world -> scenario(world.name(), world)),
                TruthTable.stream().map(RefusalScreensTest::scenario));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("longest")
    void the_longest_refusals_fit(String name, World world, Settings settings, String options) {
        Instant taken = Instant.parse("2026-02-04T10:00:00Z");
        List<Executable> checks = new ArrayList<>();
        try (Cloud cloud = Cloud.start(world.plus(Worlds.set("old", THREE, taken)), settings)) {
            for (String command : COMMANDS) {
                String line = command + " --state-store " + StateStore.URL + " " + options;
                Harness.Ran ran = onTerminal(cloud, line.strip());
                if (ran.code() == 20) {
                    checks.add(() -> assertFitsAndLeadsOn(command, ran));
                }
            }
        }
        assertFalse(checks.isEmpty());
        assertAll(checks);
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @MethodSource("all")
    void every_refusal_fits(String name, World world, Settings settings, String options) {
        the_longest_refusals_fit(name, world, settings, options);
    }

    private static Harness.Ran onTerminal(Cloud cloud, String line) {
        return Harness.in(cloud).onTerminal().paste(line + " --cluster " + Worlds.CLUSTER);
    }

    private static void assertFitsAndLeadsOn(String command, Harness.Ran ran) {
        String shown = command + "\n" + ran.shown();
        int lines = ran.shown().lines().mapToInt(line -> 1 + (line.length() - 1) / COLUMNS).sum();
        assertTrue(lines <= MOST_LINES, lines + " lines: " + shown);
        assertFalse(shown.contains("docs/codes.md") || shown.contains("not_reached"), shown);
        String lastBlock = shown.substring(shown.lastIndexOf("\n\n") + 2);
        assertTrue(lastBlock.matches("(?s)(Next|Or by hand)\n  \\S.*"), shown);
    }

    @Test
    void no_finding_repeats_an_id_and_verbose_leaves_nothing_out() {
        World world = withTwoVolumesEach(THREE, true);
        try (Cloud cloud = Cloud.start(world)) {
            String all = onTerminal(cloud, "fix-tags --verbose").out();
            String head = all.substring(all.indexOf("error  DUPLICATE_MEMBER"));
            head = head.substring(0, head.indexOf("several volumes"));

            List<String> ids =
                    Pattern.compile("vol-\\w+")
                            .matcher(head)
                            .results()
                            .map(MatchResult::group)
                            .sorted()
                            .toList();

            assertEquals(world.volumes().stream().map(World.Volume::id).sorted().toList(), ids);
        }
    }

    @Test
    void the_recycle_bin_and_each_missing_marker_stay_on_the_screen() throws Exception {
        World world = Worlds.named("quorum-lost");
        for (String etcd : List.of("main", "events")) {
            world = world.withoutObjects(StateStore.backups(Worlds.CLUSTER, etcd) + MARKER);
        }
        try (Cloud cloud = Cloud.start(world, Settings.defaults().recycleBin(Duration.ofDays(7)))) {
            for (World.Volume volume : world.volumes()) {
                PracticeFixture.send(
                        cloud, "Action=DeleteVolume&VolumeId=" + volume.id(), "practice");
            }

            String shown =
                    onTerminal(cloud, "verify-quorum-volumes --state-store " + StateStore.URL)
                            .out();

            assertTrue(shown.contains("warning  IN_RECYCLE_BIN"), shown);
            assertTrue(
                    shown.contains("/main" + MARKER) && shown.contains("/events" + MARKER), shown);
        }
    }

    @Test
    void changes_that_were_not_reached_need_verbose() {
        try (Cloud cloud = Cloud.start(RestoreFixture.withSet(THREE))) {
            String line = "restore-volume --etcd main --member c --empty";

            assertFalse(onTerminal(cloud, line).out().contains("not_reached"));
            assertTrue(onTerminal(cloud, line + " --verbose").out().contains("not_reached"));
        }
    }
}
