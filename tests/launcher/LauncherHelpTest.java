package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.PracticeFixture;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;

/**
 * What {@code ./jbang} says without building anything: help, mistakes in a command, and a damaged
 * launcher.
 */
@Tag("slow")
class LauncherHelpTest {
    @TempDir private Path folder;
    private LauncherFixture at;

    @BeforeEach
    void a_clone_without_java_and_jbang() throws IOException {
        at = new LauncherFixture(folder);
        at.hideJbang();
        Files.delete(at.bin.resolve("java"));
    }

    @AfterEach
    void no_links_are_left() throws IOException {
        at.end();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " help", " --help", " -h"})
    void it_lists_the_commands_and_needs_neither_java_nor_jbang(String asked) throws Exception {
        Processes.Ended ended = at.typed("./jbang" + asked);
        String expected =
                """
                etcd-ops commands:
                  stub                   Says a word; and more.

                Help for a command: ./jbang COMMAND --help
                Other arguments are passed to JBang. Help for JBang: ./jbang run --help

                The cache %s is empty.
                To clear the cache: ./jbang clear-cache
                """;
        assertEquals(expected.formatted(at.cache), ended.out());
        assertEquals("", ended.err());
        assertEquals(0, ended.code());
    }

    @Test
    void a_launcher_in_a_folder_with_a_space_names_itself_so_that_it_can_be_pasted()
            throws Exception {
        String line = "To clear the cache: '" + at.clone.resolve("jbang") + "' clear-cache\n";
        String out = at.jbang().out();
        assertTrue(out.contains(line), out);
    }

    /** The commands of the real catalog. What JBang knows is never taken for a mistake. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "verify                   | verify-quorum-volumes or verify-snapshots |"
                        + " verify-quorum-volumes",
                "verfy-snapshots          | verify-snapshots    | verify-snapshots",
                "resotre-volume -o 'a b'  | restore-volume      | restore-volume -o 'a b'",
                "restore-volumes          | restore-volume      | restore-volume",
                "fix_tags --yes           | fix-tags            | fix-tags --yes",
                "FixTags                  | fix-tags            | fix-tags",
                "snapshot                 | snapshot-all        | snapshot-all",
                "packge                   | package             | package",
            },
            quoteCharacter = '"')
    void a_mistyped_command_is_answered_with_what_was_meant(String typed, String meant, String line)
            throws Exception {
        Path catalog = Checkout.root().resolve("jbang-catalog.json");
        at.write("jbang-catalog.json", Files.readString(catalog));
        Processes.Ended ended = at.typed("./jbang " + typed);
        String said = "Error: unknown command %s. Did you mean %s?\nTry: ./jbang %s\n";
        assertEquals(said.formatted(typed.split(" ")[0], meant, line), ended.err());
        assertEquals("", ended.out());
        assertEquals(2, ended.code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"edit", "stab", "stubs.java", "stubs@else", "--stubs", "stubbed"})
    void what_jbang_may_know_is_for_jbang(String typed) throws Exception {
        at.write("stubbed", "");
        at.write(".jbang/jbang-catalog.json", "{\"aliases\": {\"stab\": {}}}");
        Processes.Ended ended = at.typed("./jbang " + typed);
        assertTrue(ended.err().startsWith("Error: Java not found: "), ended.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"package --help", "package -h", "clear-cache --help", "help clear-cache"})
    void a_command_of_the_launcher_has_help_and_does_nothing_then(String typed) throws Exception {
        Files.createDirectories(at.cache.resolve("kept"));
        Processes.Ended ended = at.typed("./jbang " + typed);
        assertTrue(ended.out().startsWith("Usage: ./jbang "), ended.out() + ended.err());
        assertEquals(0, ended.code());
        assertTrue(Files.exists(at.cache.resolve("kept")));
        assertFalse(Files.exists(at.clone.resolve("--help")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"package --hepl", "package a b", "clear-cache all"})
    void a_word_that_they_do_not_take_is_wrong_usage(String typed) throws Exception {
        Files.createDirectories(at.cache.resolve("kept"));
        Processes.Ended ended = at.typed("./jbang " + typed);
        String command = typed.split(" ")[0];
        List<String> lines = ended.err().lines().toList();
        assertEquals("Error: invalid arguments for " + command, lines.get(0));
        assertEquals("Try: ./jbang " + command + " --help", lines.get(1));
        assertEquals(2, ended.code());
        assertTrue(Files.exists(at.cache.resolve("kept")));
    }

    @Test
    void a_java_without_a_compiler_is_two_lines() throws Exception {
        Path jre = Files.createDirectories(folder.resolve("jre/bin")).getParent();
        Files.writeString(jre.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        Files.writeString(jre.resolve("bin/java"), "#!/bin/sh\nexit 1\n");
        assertTrue(jre.resolve("bin/java").toFile().setExecutable(true));
        at.env.put("JAVA_HOME", jre.toString());
        Processes.Ended ended = at.typed("./jbang stub");
        assertTrue(
                ended.err().startsWith("Error: " + jre + "/bin/java is not part of a JDK: javac"),
                ended.err());
        assertTrue(ended.err().contains("\nTry: sudo apt-get install openjdk-25-jdk"), ended.err());
        assertEquals(1, ended.code());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_older_java_is_two_lines(boolean hasCache) throws Exception {
        Path jdk = Files.createDirectories(folder.resolve("jdk/bin")).getParent();
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"21.0.7\"\n");
        Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\nexit 1\n");
        assertTrue(jdk.resolve("bin/java").toFile().setExecutable(true));
        at.env.put("JAVA_HOME", jdk.toString());
        at.write("start", ""); // A package starts Java without a build.
        at.write("commands.json", LauncherFixture.catalog("scripts/Stub.java"));
        if (!hasCache) {
            at.env.put("XDG_CACHE_HOME", "/proc");
            at.env.put("TMPDIR", "/proc");
        }
        Processes.Ended ended = at.typed("./jbang stub");
        assertEquals(
                """
                Error: %s/bin/java is too old: Java 25 or newer is required
                Try: sudo apt-get install openjdk-25-jdk-headless, or set JAVA_HOME to a JDK 25 or newer
                """
                        .formatted(jdk),
                ended.err());
        assertEquals(1, ended.code());
    }

    /** Whoever pastes a quoted line, "> ./jbang ...", has a shell empty the file. */
    @Test
    void a_launcher_that_was_cut_short_is_no_answer() throws Exception {
        Path launcher = at.clone.resolve("jbang");
        String whole = Files.readString(launcher);
        // Behind the brace, and as far from it as a disk that was full would have cut.
        for (int length = "#!/bin/sh\n{".length(); length < whole.length() - 2; length += 97) {
            Files.delete(launcher);
            Files.writeString(launcher, whole.substring(0, length));
            for (String shell : List.of("sh", "bash")) {
                Processes.Ended ended = at.typed(shell + " ./jbang");
                assertNotEquals(0, ended.code(), length + " characters: " + ended.out());
                assertEquals("", ended.out());
            }
        }
    }

    @Test
    void a_shell_cannot_empty_a_launcher_that_has_run() throws Exception {
        at.typed("./jbang help");
        assertEquals(
                List.of(),
                Files.getPosixFilePermissions(at.clone.resolve("jbang")).stream()
                        .filter(p -> p.name().endsWith("_WRITE"))
                        .map(PosixFilePermission::name)
                        .toList());
    }

    @Test
    void the_runbooks_take_no_silence_for_an_answer() throws Exception {
        assumeTrue(PracticeFixture.isInstalled("jq"), "jq is not installed: apt-get install jq");
        String commands = Files.readString(Checkout.root().resolve("runbooks/commands.sh"));
        at.write("runbooks/commands.sh", commands);
        Files.delete(at.clone.resolve("jbang"));
        at.write("jbang", "");
        at.write("silence.json", "");
        String load = ". runbooks/commands.sh && as_planned silence.json";
        Map<String, String> home = Map.of("HOME", folder.toString());
        Processes.Ended ended = Processes.run(at.clone, home, "bash", "-c", load);
        assertEquals("--plan none\n", ended.out());
        assertTrue(ended.err().startsWith("./jbang is missing or empty"), ended.err());
    }

    @Test
    void the_simulator_and_the_tests_are_listed_below_the_real_commands() throws Exception {
        String list = Processes.run(Checkout.root(), "./jbang").out();

        String group = list.split("need no AWS account:\n")[1].split("\n\n")[0];

        assertEquals(
                List.of("practice-cloud", "game-day", "test"),
                group.lines().map(line -> line.split(" ")[2]).filter(it -> !it.isEmpty()).toList());
    }
}
