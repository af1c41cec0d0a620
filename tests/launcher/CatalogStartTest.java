package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import support.Processes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What somebody notices who starts a command from a catalog: that of a clone, or the one that
 * {@code ./jbang package} writes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CatalogStartTest {
    private LauncherFixture at;

    @BeforeAll
    void a_catalog_whose_first_command_was_started(@TempDir Path folder) throws Exception {
        assumeTrue(LauncherFixture.hasJbang(), "JBang is in no local Maven repository");
        at = new LauncherFixture(folder);
        at.install("0.132.1");
        String stub = Files.readString(at.clone.resolve("scripts/Stub.java"));
        at.write("scripts/Other.java", stub.replace("Stub", "Other"));
        String alias =
                """
                    "%s": {
                      "script-ref": "scripts/%s.java",
                      "description": "Says a word."
                    }\
                """;
        String aliases =
                alias.formatted("stub", "Stub") + ",\n" + alias.formatted("other", "Other");
        at.write("jbang-catalog.json", "{\n  \"aliases\": {\n" + aliases + "\n  }\n}\n");
        Path site = folder.resolve("site");
        Processes.Ended packaged = at.jbang("package", site + "/");
        assertEquals(0, packaged.code(), packaged.err());
        add("ops", site);
        add("sources", at.clone);
        for (String first : List.of("stub@ops", "stub@sources")) {
            Processes.Ended ended = jbang(first, "a b", "it's", "two\nlines");
            assertEquals("first[a b][it's][two\nlines]\n", ended.out(), ended.err());
        }
    }

    private void add(String name, Path folder) throws Exception {
        String catalog = folder.resolve("jbang-catalog.json").toString();
        assertEquals(0, jbang("catalog", "add", "--name", name, catalog).code());
    }

    @AfterAll
    void no_links_are_left() throws Exception {
        if (at != null) {
            at.end();
        }
    }

    private Processes.Ended jbang(String... words) throws Exception {
        return at.run(line(words));
    }

    private String[] line(String... words) {
        List<String> line = new ArrayList<>(List.of(at.bin.resolve("jbang").toString()));
        line.addAll(List.of(words));
        return line.toArray(String[]::new);
    }

    @Test
    void the_second_command_of_a_packaged_catalog_needs_no_build() throws Exception {
        Processes.Ended ended = jbang("other@ops");
        assertEquals("first\n", ended.out(), ended.err());
        assertEquals("", ended.err());
    }

    @ParameterizedTest
    @CsvSource({"ops, 0", "ops, 3", "ops, 255", "sources, 0", "sources, 3", "sources, 255"})
    void the_exit_code_is_that_of_the_command(String catalog, int code) throws Exception {
        assertEquals(code, jbang("stub@" + catalog, "exit", "" + code).code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"stub@ops", "stub@sources"})
    void stdin_and_the_folder_are_those_of_the_command(String stub) throws Exception {
        String line = "echo through | '" + at.bin.resolve("jbang") + "' " + stub + " cat";
        assertEquals("through\n", at.run("sh", "-c", line).out());
        assertEquals(at.temp + "\n", jbang(stub, "folder").out());
        // So that printed command lines begin as this one did.
        assertEquals("null\n", jbang(stub, "launcher").out());
    }

    @ParameterizedTest
    @CsvSource({"ops, INT, 130", "ops, TERM, 143", "sources, INT, 130", "sources, TERM, 143"})
    void a_signal_reaches_the_command_which_ends_before_jbang_does(
            String catalog, String signal, int code) throws Exception {
        String[] line = line("stub@" + catalog, "hang");
        Processes.Started started = Processes.start(at.temp, at.env, line);
        started.awaitErr("hanging", 1);
        started.signal(signal);
        Processes.Ended ended = started.end();
        assertEquals("hook\n", ended.out());
        assertEquals(code, ended.code());
    }

    /** Otherwise a restore could continue after it was killed. */
    @ParameterizedTest
    @ValueSource(strings = {"stub@ops", "stub@sources"})
    void a_command_is_the_process_that_jbang_started(String stub) throws Exception {
        String[] line = line(stub, "hang");
        Processes.Started started = Processes.start(at.temp, at.env, line);
        started.awaitErr("hanging", 1);
        assertEquals(List.of(), started.process().children().toList());
        started.signal("KILL");
        assertEquals(137, started.end().code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"stub@ops", "stub@sources"})
    void without_a_cache_it_still_runs_and_leaves_nothing(String stub) throws Exception {
        String before = at.env.put("XDG_CACHE_HOME", "/proc");
        try {
            Processes.Ended ended = jbang(stub);
            assertEquals("first\n", ended.out(), ended.err());
            assertEquals(0, ended.code());
        } finally {
            at.env.put("XDG_CACHE_HOME", before);
        }
        List<Path> left = LauncherFixture.list(Path.of(at.env.get("TMPDIR")));
        assertFalse(left.toString().contains("etcd-ops."), left.toString());
    }
}
