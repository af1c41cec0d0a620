package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares the parts with the tests that JUnit finds, and with the places that list them. */
class TestPartTest {
    private static final Path ROOT = Checkout.root();
    private static final Map<String, Set<TestTag>> TAGS_BY_CLASS = new TreeMap<>();

    @BeforeAll
    static void discover() {
        Set<Path> classes = Set.of(ROOT.resolve("target/test-classes"));
        TestPlan plan =
                LauncherFactory.create()
                        .discover(
                                LauncherDiscoveryRequestBuilder.request()
                                        .selectors(DiscoverySelectors.selectClasspathRoots(classes))
                                        .build());
        for (TestIdentifier engine : plan.getRoots()) {
            for (TestIdentifier test : plan.getChildren(engine)) {
                ClassSource source = (ClassSource) test.getSource().orElseThrow();
                TAGS_BY_CLASS.put(source.getClassName(), test.getTags());
            }
        }
    }

    @Test
    void every_test_is_in_exactly_one_part() throws IOException {
        List<String> inParts = new ArrayList<>();
        for (TestPart part : TestPart.values()) {
            inParts.addAll(part.classes(ROOT));
        }

        List<String> missing = new ArrayList<>();
        for (String test : TAGS_BY_CLASS.keySet()) {
            if (!inParts.remove(test)) {
                missing.add(test);
            }
        }

        assertEquals(List.of(), missing, "in no part");
        assertEquals(List.of(), inParts, "in a second part, or without a test");
    }

    @Test
    void every_part_has_tests_and_runs_them_as_their_tags_demand() throws IOException {
        for (TestPart part : TestPart.values()) {
            assertFalse(part.classes(ROOT).isEmpty(), part + " is empty");
            for (String test : part.classes(ROOT)) {
                assertEquals(paceFor(TAGS_BY_CLASS.get(test)), part.pace(), test + " in " + part);
            }
        }
    }

    private static TestPart.Pace paceFor(Set<TestTag> tags) {
        if (tags.contains(TestTag.create("alone"))) {
            return TestPart.Pace.ALONE;
        }
        boolean bootsNodes = tags.contains(TestTag.create("nodes"));
        return bootsNodes ? TestPart.Pace.TWO_CLUSTERS : TestPart.Pace.PER_CORE;
    }

    @Test
    void the_table_for_contributors_lists_every_part() throws IOException {
        String page = Files.readString(ROOT.resolve("CONTRIBUTING.md"));
        String table = page.substring(page.indexOf("| Part |")).split("\n\n")[0];

        List<String> rows =
                Pattern.compile("\n\\| `([a-z-]+)`")
                        .matcher(table)
                        .results()
                        .map(row -> row.group(1))
                        .toList();

        assertEquals(Stream.of(TestPart.values()).map(String::valueOf).toList(), rows);
    }

    @Test
    void the_nightly_workflow_runs_every_part_that_boots_no_nodes() throws IOException {
        Object node = new Yaml().load(Files.readString(ROOT.resolve(".github/workflows/test.yml")));
        for (String key : List.of("jobs", "nightly", "strategy", "matrix", "part")) {
            node = ((Map<?, ?>) node).get(key);
        }

        assertEquals(
                Stream.of(TestPart.values())
                        .filter(part -> part.pace() == TestPart.Pace.PER_CORE)
                        .map(String::valueOf)
                        .toList(),
                node);
    }
}
