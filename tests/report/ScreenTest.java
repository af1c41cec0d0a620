package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Whoever looks at a cluster or plans a restore reads the answer without scrolling. */
class ScreenTest {
    private static final int MOST_LINES = 34;
    private static final int ROWS = 24;
    private static final int COLUMNS = 80;
    private static final World LOST = Worlds.named("quorum-lost");

    private static String main(String member) {
        return Worlds.volumeId(Worlds.CLUSTER, "main", member);
    }

    static Stream<Arguments> planned() {
        return Stream.of(
                Arguments.of("no volume is left", LOST.without(main("a")), 2, ""),
                Arguments.of("what is left is given up", LOST, 2, "--discard-survivors"));
    }

    private static String[] line(String... options) {
        List<String> line = new ArrayList<>(List.of("--cluster", Worlds.CLUSTER, "-o", "table"));
        line.addAll(List.of(options));
        line.removeIf(String::isEmpty);
        return line.toArray(String[]::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("planned")
    void a_plan_over_two_volumes_fits(String name, World world, int made, String option) {
        try (Cloud cloud = Cloud.start(world)) {
            Harness.Ran ran = Harness.in(cloud).restoreVolume(line(option));
            List<String> shown = new ArrayList<>(ran.errLines());
            shown.addAll(ran.out().lines().toList());
            assertTrue(shown.size() <= MOST_LINES, shown.size() + " lines:\n" + ran.out());
            assertEquals(
                    made,
                    shown.stream()
                            .filter(line -> line.contains(" GiB gp3, encrypted, in "))
                            .count(),
                    ran.out());
            assertTrue(shown.get(shown.size() - 1).contains("--set night-1 --yes --plan "));
        }
    }

    /** What is left out can be had. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("planned")
    void with_verbose_every_tag_and_every_reason_is_shown(
            String name, World world, int made, String option) {
        try (Cloud cloud = Cloud.start(world)) {
            String all = Harness.in(cloud).restoreVolume(line(option, "--verbose")).out();
            for (String part :
                    List.of("+ k8s.io/role/master=1", "kms_key=", "NO_VOLUME", "NODES")) {
                assertTrue(all.contains(part), part + " in\n" + all);
            }
        }
    }

    static Stream<World> lost() {
        World fleet = Worlds.fleet(20);
        for (String member : List.of("b", "c")) {
            fleet = fleet.without(Worlds.volumeId("k008.mycompany.tld", "main", member));
        }
        return Stream.of(LOST, fleet);
    }

    /** With the prompt that follows. Above it only the account may have left the screen. */
    @ParameterizedTest
    @MethodSource("lost")
    void the_verdict_and_the_next_line_are_on_one_screen(World world) {
        try (Cloud cloud = Cloud.start(world)) {
            Harness.Ran ran = Harness.in(cloud).onTerminal().verify();
            // A real one needs no options to be found again.
            String shown = ran.out().replaceAll(" --region \\S+ --endpoint-url \\S+", "");
            int rows = shown.lines().mapToInt(line -> 1 + (line.length() - 1) / COLUMNS).sum();
            assertTrue(rows < ROWS, rows + " rows:\n" + shown);
            assertTrue(shown.contains("# Read runbooks/"), shown);
        }
    }

    @Test
    void a_failure_is_said_once_on_a_terminal() {
        Harness user = new Harness(null).with(Map.of("HTTPS_PROXY", "http://127.0.0.1:1"));
        Harness.Ran ran = user.onTerminal().verify();
        assertEquals("", ran.out());
        assertTrue(ran.err().matches("(?s)Error: .*\nTry: [^\n]+\n"), ran.err());
        String line = user.verify("-o", "line").out();
        assertTrue(line.startsWith("UNKNOWN verify-quorum-volumes: describing volumes "), line);
        String written = user.verify("-o", "table").out();
        assertTrue(written.startsWith("UNKNOWN  verify-quorum-volumes in "), written);
    }
}
