package lives;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import docs.RepositoryTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import steps.Section;

import support.Checkout;
import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import tags.OwnTags;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Somebody who understands nothing pastes the first line of {@code next}, again and again. Nodes do
 * what nodes do.
 */
class FollowedStepsTest {
    private static final int MOST_LINES = 15;
    private static final int LIVES = Integer.parseInt(System.getenv().getOrDefault("LIVES", "20"));
    private static final String VERIFY =
            "./jbang verify-quorum-volumes --cluster " + Worlds.CLUSTER;
    private static final Pattern ON_NODES =
            Pattern.compile(
                    "(?:AWS_\\S+ )*(?:ETCD=('[^']*'|\\S+) )?KOPS_CLUSTER_NAME=\\S+ sh"
                            + " runbooks/commands\\.sh (\\w+) (.*)");
    private static final Pattern PAGE =
            Pattern.compile("# Read (\\S+\\.md), ([^:]+): ([^?*()'\"&|<>;]+)");

    static Stream<Arguments> accountsThatNeedNobody() {
        World healthy = Worlds.named("three-masters");
        World lost =
                RestoreFixture.nodesGone(RestoreFixture.withSet(Worlds.named("single-master")));
        return Stream.of(
                Arguments.of("a quorum is lost with its nodes", RestoreFixture.quorumLost()),
                Arguments.of("one volume is gone", Worlds.named("one-volume-gone")),
                Arguments.of("two volumes have lost a tag", Worlds.named("tags-wrong")),
                Arguments.of("all nodes are gone", Worlds.named("nodes-gone")),
                Arguments.of(
                        "one volume is gone, and there is a set",
                        RestoreFixture.withSet(healthy).without(TruthTable.vol("main", "c"))),
                Arguments.of(
                        "the only member is lost with its node",
                        lost.without(TruthTable.vol("main", "a"))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("accountsThatNeedNobody")
    @Tag("ci")
    void the_first_line_leads_home(String what, World world) {
        try (RestoreFixture account = RestoreFixture.start(world)) {
            List<String> pasted = follow(account);
            assertEquals("healthy", account.verify().outcome(), String.join("\n", pasted));
        }
    }

    /** The nodes here are those of today's kops, and find no volumes of kops 1.8. */
    static Stream<Arguments> accounts() {
        List<Arguments> accounts = new ArrayList<>();
        TruthTable.rows().forEach(row -> accounts.add(Arguments.of(row.name(), row.world())));
        Worlds.all().forEach(world -> accounts.add(Arguments.of("world " + world.name(), world)));
        accounts.removeIf(row -> {
            World world = (World) row.get()[1];
            return world.volumes().stream().noneMatch(v -> isOfToday(v.tags()));
        });
        for (int seed = 0; seed < LIVES; seed++) {
            if (seed % 4 == 0) {
                continue; // These have five members, in more zones than the practice cloud has.
            }
            World world = HistoriesTest.accountAfter(seed, seed % 25);
            accounts.add(Arguments.of("life " + seed, world));
        }
        return accounts.stream();
    }

    private static boolean isOfToday(Map<String, String> tags) {
        return tags.containsKey("k8s.io/role/control-plane");
    }

    /** No circle and no dead end: where nobody but a person can decide, the line names the page. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("accounts")
    @Tag("slow")
    void the_first_line_leads_home_or_to_a_page(String what, World world) {
        try (RestoreFixture account = RestoreFixture.start(world)) {
            List<String> pasted = follow(account);
            String last = pasted.isEmpty() ? "" : pasted.get(pasted.size() - 1);
            if (account.verify().outcome().equals("healthy")) {
                return;
            }
            Matcher page = PAGE.matcher(last);
            assertTrue(page.matches(), last);
            String text = RepositoryTest.read(Checkout.root().resolve(page.group(1)));
            assertTrue(text.matches("(?s).*\n#+ " + Pattern.quote(page.group(2)) + "\n.*"), last);
        }
    }

    /**
     * Member a-2 has older data than the others, and its node runs in the zone of a-1. A line for
     * the nodes of that zone would start it too early.
     */
    @Test
    @Tag("ci")
    void no_line_starts_a_member_with_older_data_beside_the_first() {
        World world = RestoreFixture.nodesGone(Worlds.named("five-masters"));
        world = world.without(TruthTable.vol("main", "b-2"));
        for (String member : List.of("a-1", "b-1", "c-1", "a-2")) {
            String id = TruthTable.vol("main", member);
            Instant made = Instant.now().minusSeconds(60);
            Instant data = made.minusSeconds(member.equals("a-2") ? 7200 : 60);
            String snapshot = Worlds.id("snap", member);
            world = world.plus(World.Snapshot.of(snapshot, world.volume(id), data));
            world = world.withVolume(id, v -> v.fromSnapshot(snapshot).createdAt(made));
            world = world.withVolume(id, v -> v.tag(OwnTags.RESTORE, "night.1"));
            world = world.withVolume(id, v -> v.tag(OwnTags.STATE, OwnTags.LIVE));
        }
        try (Cloud cloud = Cloud.start(world)) {
            List<String> way =
                    Harness.in(cloud)
                            .verify("--etcd", "main")
                            .json()
                            .get("way")
                            .findValuesAsString("line");
            // Only the WALs can show that the order does not matter.
            assertEquals(1, way.size(), way::toString);
            assertTrue(way.getFirst().contains(Section.READ_VOLUMES.heading()), way::toString);
        }
    }

    /**
     * The lines, until the cluster is healthy or a line names a page that needs a person or data.
     */
    private static List<String> follow(RestoreFixture account) {
        List<String> pasted = new ArrayList<>();
        Harness.Ran ran = run(account.harness(), VERIFY);
        while (!ran.outcome().equals("healthy")) {
            String before = String.join("\n", pasted);
            assertTrue(pasted.size() < MOST_LINES, "not home after\n" + before);
            assertFalse(ran.next().isEmpty(), "no line after\n" + before + "\n" + ran.shown());
            String line = ran.next().getFirst();
            pasted.add(line);
            if (runsOnNodes(account, line)) {
                line = VERIFY;
            } else if (line.startsWith("# ")) {
                if (!followSection(account, line)) {
                    return pasted;
                }
                line = VERIFY;
            }
            ran = run(account.harness(), line);
        }
        return pasted;
    }

    /** Returns false if it needs a person, or the data. */
    private static boolean followSection(RestoreFixture account, String line) {
        String found = line.substring(line.indexOf(": "));
        List<String> etcds = Runbooks.all(Runbooks.ETCD, found);
        NodeCommands nodes = nodes(account);
        String restore =
                "./jbang restore-volume --cluster "
                        + Worlds.CLUSTER
                        + " --etcd "
                        + String.join(",", etcds);
        switch (Runbooks.procedureOf(line).orElse(Section.READ_VOLUMES)) {
            case RESTORE -> {
                nodes.run("stop_etcd", etcds, nodes.running());
                apply(account, restore);
            }
            case REPLACE_MEMBER ->
                    apply(account, restore + " --empty --member " + words(found).get(2));
            case START_QUORUM, START_ALL -> nodes.run("start_all", etcds, nodes.running());
            case START_NODES -> nodes.run("start_nodes", etcds, Runbooks.all(Runbooks.ZONE, found));
            case DETACH_UNUSED ->
                    nodes.run("detach_unused", etcds, Runbooks.all(Runbooks.NODE, found));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void apply(RestoreFixture account, String command) {
        run(account.harness(), command).next().forEach(line -> runsOnNodes(account, line));
        String apply = run(account.harness(), command).mustEnd("planned", 0).next().getFirst();
        run(account.harness(), apply).mustEnd("done", 0);
    }

    /** Runs the line if it calls a shell function. */
    private static boolean runsOnNodes(RestoreFixture account, String line) {
        Matcher call = ON_NODES.matcher(line);
        if (call.matches()) {
            List<String> etcds = words(call.group(1) == null ? "main" : call.group(1));
            nodes(account).run(call.group(2), etcds, words(call.group(3)));
        }
        return call.matches();
    }

    private static NodeCommands nodes(RestoreFixture account) {
        return new NodeCommands(account.ec2(), Worlds.CLUSTER);
    }

    private static List<String> words(String text) {
        return List.of(text.replace("'", "").split(" "));
    }

    private static Harness.Ran run(Harness harness, String line) {
        // These volumes hold no bytes that could be read.
        String meant = line.replace(" --inspect", "").replaceFirst(" --endpoint-url \\S+", "");
        String[] words = meant.replace("'", "").split(" ");
        String[] arguments = Arrays.copyOfRange(words, 2, words.length);
        return switch (words[1]) {
            case "verify-quorum-volumes" -> harness.verify(arguments);
            case "snapshot-all" -> harness.snapshotAll(arguments);
            case "fix-tags" -> harness.fixTags(arguments);
            case "restore-volume" -> harness.restoreVolume(arguments);
            default -> throw new AssertionError(line);
        };
    }
}
