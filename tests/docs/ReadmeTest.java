package docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import support.Checkout;
import support.Harness;
import support.Processes;

/** Runs the {@code sh} blocks of the reference pages, and checks that the output below each is an excerpt of the real output. */
@Tag("slow")
public class ReadmeTest {
    private static final List<String> PAGES = List.of("docs/commands.md", "tests/rehearsal/README.md");
    private static final Pattern FENCE = Pattern.compile("(?ms)^```(\\w+)\\n(.*?)^```$");
    private static final Pattern OURS = Pattern.compile(
            "\\./jbang (fix-tags|restore-volume|snapshot-all|verify-quorum-volumes)([^\n|&]*)");
    private static final Pattern OPTION = Pattern.compile("--[a-z-]+");

    /** A block of commands, and what it should show; empty when the page shows nothing. */
    record Step(String page, int line, String commands, String shown) {
        @Override
        public String toString() {
            return page + ":" + line;
        }
    }

    private record Block(int line, String language, String text) {
    }

    private static List<Block> blocks(String name) {
        String page = RepositoryTest.read(Checkout.root().resolve(name));
        return FENCE.matcher(page).results().map(m -> new Block(
                (int) page.substring(0, m.start()).lines().count() + 1, m.group(1), m.group(2))).toList();
    }

    static List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        for (String page : PAGES) {
            List<Block> blocks = blocks(page);
            for (int n = 0; n < blocks.size(); n++) {
                if (blocks.get(n).language().equals("sh")) {
                    boolean shows = n + 1 < blocks.size() && blocks.get(n + 1).language().equals("text");
                    steps.add(new Step(page, blocks.get(n).line(), blocks.get(n).text(),
                            shows ? blocks.get(n + 1).text() : ""));
                }
            }
        }
        return steps;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("steps")
    void a_block_shows_what_the_page_shows(Step step) throws Exception {
        assertFalse(step.shown().isEmpty(), step + " shows nothing");
        Processes.Ended ended = Processes.run(Checkout.root(), "sh", "-c", step.commands());
        assertEquals(Optional.empty(), OutputExcerpt.missingLine(step.shown().lines().toList(), ended.out().lines().toList()),
                step + " printed:\n" + ended.out() + ended.err());
    }

    @Test
    void every_page_has_a_block_that_is_run() {
        assertEquals(PAGES, steps().stream().map(Step::page).distinct().toList());
    }

    @Test
    void every_option_that_a_block_gives_to_an_incident_command_exists() {
        Harness harness = new Harness(null);
        Map<String, String> help = Map.of("fix-tags", harness.fixTags("--help").out(),
                "restore-volume", harness.restoreVolume("--help").out(),
                "snapshot-all", harness.snapshotAll("--help").out(),
                "verify-quorum-volumes", harness.verify("--help").out());
        Map<String, Integer> lines = new HashMap<>();
        for (String page : PAGES) {
            for (Block block : blocks(page)) {
                Matcher ours = OURS.matcher(block.text());
                while (ours.find()) {
                    lines.merge(ours.group(1), 1, Integer::sum);
                    OPTION.matcher(ours.group(2)).results().forEach(option -> assertTrue(
                            Pattern.compile(option.group() + "\\b").matcher(help.get(ours.group(1))).find(),
                            page + ": " + ours.group()));
                }
            }
        }
        assertEquals(help.keySet(), lines.keySet());
    }
}
