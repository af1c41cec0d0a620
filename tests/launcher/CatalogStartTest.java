package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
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

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import support.Await;
import support.Processes;

/**
 * What somebody notices who starts a command from a catalog: that of a clone, or the one that
 * {@code ./jbang package} writes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CatalogStartTest {
    private static final String HEAD =
            """
            //MAIN report.Start
            //FILES etcd-ops-command=Stub.java
            //SOURCES ../lib/cli/package-info.java ../lib/launcher/TrainingRun.java
            //SOURCES ../lib/report/Start.java ../lib/report/ClassArchive.java
            //SOURCES ../lib/report/OwnCache.java ../lib/report/Relay.java
            """;

    private LauncherFixture at;

    @BeforeAll
    void a_catalog_whose_first_command_was_started(@TempDir Path folder) throws Exception {
        assumeTrue(LauncherFixture.hasJbang(), "JBang is in no local Maven repository");
        at = new LauncherFixture(folder);
        at.install("0.132.1");
        at.env.put("ETCD_OPS_LAUNCHER", ""); // The launcher that runs the tests has set it.
        String stub = Files.readString(at.clone.resolve("scripts/Stub.java"));
        String other = HEAD + stub.replace("public class Stub", "public final class Stub");
        at.write("scripts/Stub.java", other);
        at.write("scripts/Other.java", other.replace("Stub", "Other"));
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
        assertEquals(0, at.jbang("package", site + "/").code());
        add("ops", site);
        add("sources", at.clone);
        for (String first : List.of("stub@ops", "stub@sources")) {
            Processes.Ended ended = jbang(first, "a b", "it's", "two\nlines");
            assertEquals("first[a b][it's][two\nlines]\n", ended.out(), ended.err());
        }
        Await.until("the archive", () -> archive().isPresent());
    }

    private void add(String name, Path folder) throws Exception {
        String catalog = folder.resolve("jbang-catalog.json").toString();
        assertEquals(0, jbang("catalog", "add", "--name", name, catalog).code());
    }

    /** That of the commands which JBang has built. */
    private Optional<Path> archive() throws IOException {
        for (Path folder : LauncherFixture.list(at.cache)) {
            if (folder.getFileName().toString().startsWith("libraries-")) {
                return LauncherFixture.list(folder).stream()
                        .filter(LauncherFixture::isArchive)
                        .findFirst();
            }
        }
        return Optional.empty();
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
    void the_second_command_needs_no_build_either() throws Exception {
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
        assertEquals("\n", jbang(stub, "launcher").out());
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

    /** Java 17 would abort on it. */
    @Test
    void an_archive_that_was_cut_short_or_is_gone_changes_nothing() throws Exception {
        Path archive = archive().orElseThrow();
        assertTrue(archive.toFile().setWritable(true));
        Path whole = Files.copy(archive, at.temp.resolve("whole"));
        try (FileChannel channel = FileChannel.open(archive, StandardOpenOption.WRITE)) {
            channel.truncate(1_000_000);
        }
        assertEquals("first\n", jbang("stub@sources").out());
        Files.delete(archive);
        assertEquals("first\n", jbang("stub@sources").out());
        Files.move(whole, archive);
    }

    /** Else a restore would go on that somebody has killed. */
    @ParameterizedTest
    @ValueSource(strings = {"stub@ops", "stub@sources"})
    void a_command_ends_with_the_process_that_jbang_started(String stub) throws Exception {
        String[] line = line(stub, "hang");
        Processes.Started started = Processes.start(at.temp, at.env, line);
        started.awaitErr("hanging", 1);
        ProcessHandle second = started.process().children().findFirst().orElseThrow();
        started.signal("KILL");
        assertEquals(137, started.end().code());
        Await.until("the end of the command", () -> !second.isAlive());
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
