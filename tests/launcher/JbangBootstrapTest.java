package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import support.Await;
import support.Processes;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * {@code ./jbang} builds all commands at the first run, and later only starts them. The first run
 * is made once, and {@link #built} brings back what it left.
 */
@Tag("slow")
class JbangBootstrapTest {
    private static final String[] ARGUMENTS = {
        "a b", "", "it's \"quoted\"", "@file", "$HOME *", "two\nlines", "-x"
    };
    private static final String PASSED = "first[" + String.join("][", ARGUMENTS) + "]\n";

    /** The cache remembers where a clone is, so every test has the same folder in here. */
    @TempDir private static Path shared;

    private LauncherFixture at;

    @BeforeEach
    void a_clone_in_a_folder_with_a_space() throws IOException {
        assumeTrue(LauncherFixture.hasJbang(), "JBang is in no local Maven repository");
        at = new LauncherFixture(Files.createDirectories(shared.resolve("now")));
    }

    @AfterEach
    void the_next_test_begins_anew() throws IOException {
        at.end();
    }

    /** Everything is as after a first run, with its archive. */
    private void built() throws Exception {
        Path left = shared.resolve("first run");
        if (Files.exists(left)) {
            LauncherFixture.copy(left, at.cache);
            return;
        }
        assertEquals(PASSED, at.stub(ARGUMENTS).out());
        at.archive();
        LauncherFixture.copy(at.cache, left);
    }

    /** JBang cannot be had, so that nothing can be built. */
    private Processes.Ended stubWithoutBuild(String... arguments) throws Exception {
        Files.deleteIfExists(at.cache.resolve(LauncherFixture.JBANG));
        at.hideJbang();
        return at.stub(arguments);
    }

    @Test
    void arguments_pass_unchanged_on_the_first_run_and_on_later_ones() throws Exception {
        built(); // and fails if they did not pass
        Processes.Ended ended = stubWithoutBuild(ARGUMENTS);
        assertEquals(PASSED, ended.out(), ended.err());
        assertEquals("", ended.err());
        assertEquals(0, ended.code());
    }

    @Test
    void exit_codes_stdin_and_the_folder_pass() throws Exception {
        built();
        assertEquals(42, at.stub("exit", "42").code());
        assertEquals(255, at.stub("exit", "255").code());
        String jbang = "'" + at.clone.resolve("jbang") + "'";
        assertEquals(
                "through\n", at.run("sh", "-c", "echo through | " + jbang + " stub cat").out());
        assertEquals(at.temp + "\n", at.stub("folder").out());
    }

    @Test
    void the_first_run_leaves_the_folder_and_stdout_alone() throws Exception {
        Processes.Ended ended = at.stub("folder");
        assertEquals(at.temp + "\n", ended.out());
        assertTrue(ended.err().startsWith("Building the commands"), ended.err());
    }

    @Test
    void a_link_to_the_launcher_is_the_launcher() throws Exception {
        built();
        Path link = Files.createSymbolicLink(at.temp.resolve("ops"), at.clone.resolve("jbang"));
        assertEquals("first\n", at.run(link.toString(), "stub").out());
    }

    @Test
    void a_link_with_the_name_of_a_command_is_the_command() throws Exception {
        built();
        Path link = Files.createSymbolicLink(at.temp.resolve("stub"), at.clone.resolve("jbang"));
        assertEquals("first[a b]\n", at.run(link.toString(), "a b").out());
        assertEquals(at.temp + "/\n", at.run(link.toString(), "launcher").out());
    }

    @Test
    void the_program_learns_how_the_launcher_was_typed() throws Exception {
        built();
        assertEquals("./jbang\n", at.typed("./jbang stub launcher").out());
        assertEquals(at.clone.resolve("jbang") + "\n", at.stub("launcher").out());
    }

    @Test
    void the_completion_script_is_generated_by_the_build_and_printed_without_java()
            throws Exception {
        String aliases = LauncherFixture.catalog("scripts/Completion.java");
        at.write("jbang-catalog.json", aliases.replace("stub", "completion"));
        at.env.put("JBANG_APP_JAVA_OPTIONS", "--no-such-option");
        assertEquals("first[bash]\n", at.jbang("completion", "zsh").out());
        assertEquals(1, at.jbang("completion", "--help").code(), "this one starts Java");
    }

    @Test
    void an_interrupt_reaches_the_programs_own_hook() throws Exception {
        built();
        String jbang = at.clone.resolve("jbang").toString();
        Processes.Started started = Processes.start(at.temp, at.env, jbang, "stub", "hang");
        started.awaitErr("hanging", 1);
        started.signal("INT");
        Processes.Ended ended = started.end();
        assertEquals(130, ended.code());
        assertEquals("hook\n", ended.out());
    }

    @Test
    void an_edited_source_is_noticed_even_when_its_time_is_put_back() throws Exception {
        built();
        Path word = at.clone.resolve("lib/word/Word.java");
        FileTime before = Files.getLastModifiedTime(word);
        at.writeWord("other");
        Files.setLastModifiedTime(word, before);
        assertEquals("other\n", at.stub().out());
        at.writeWord("first");
        assertEquals("first\n", stubWithoutBuild().out(), "the state before is still there");
    }

    @Test
    void a_new_source_and_another_catalog_are_noticed() throws Exception {
        built();
        at.write("lib/word/Another.java", "package word;\nclass Another { }\n");
        assertEquals(1, stubWithoutBuild().code());
        Files.delete(at.clone.resolve("lib/word/Another.java"));
        assertEquals(0, stubWithoutBuild().code());
        at.write("jbang-catalog.json", LauncherFixture.catalog("scripts/Stub.java") + "\n");
        assertEquals(1, stubWithoutBuild().code());
    }

    @Test
    void a_source_that_does_not_compile_says_so_on_stderr_and_ends_with_1() throws Exception {
        built();
        at.writeWord("\"");
        Processes.Ended ended = at.stub();
        assertEquals(1, ended.code());
        assertEquals("", ended.out());
        assertTrue(ended.err().contains("Word.java"), ended.err());
        assertEquals(1, at.builds().size());
    }

    @Test
    void the_archive_holds_the_commands() throws Exception {
        built();
        Path classes = at.temp.resolve("classes.txt");
        at.env.put("JBANG_JAVA_OPTIONS", "-Xlog:class+load:file=" + classes);
        at.stub();
        List<String> archived = new ArrayList<>();
        for (String line : Files.readAllLines(classes)) {
            if (line.contains("source: shared objects file")) {
                archived.add(line.replaceFirst("^(\\[[^]]*\\])+ (\\S+) .*", "$2"));
            }
        }
        assertTrue(archived.contains("scripts.Stub"), archived.size() + " classes");
    }

    @Test
    void the_first_run_does_not_wait_for_the_archive() throws Exception {
        at.archiveInBackground();
        Path hold = Files.createFile(at.temp.resolve("hold"));
        String wait = "while (new java.io.File(\"%s\").exists()) { Thread.onSpinWait(); }";
        at.writeTrainingRun(wait.formatted(hold));
        assertEquals("first\n", at.stub().out());
        assertEquals(
                0,
                LauncherFixture.list(at.build()).stream()
                        .filter(LauncherFixture::isArchive)
                        .count());
        assertTrue(Files.exists(at.build().resolve("tried")), "it was started");
    }

    @Test
    void an_archive_that_could_not_be_made_is_tried_again_in_another_hour() throws Exception {
        built();
        Path build = at.build();
        Files.delete(at.archive());
        assertEquals("first\n", at.stub().out());
        Files.writeString(build.resolve("tried"), "2026-01-01-00\n");
        at.stub();
        at.archive();
    }

    @Test
    void an_archive_with_which_java_aborts_is_never_used() throws Exception {
        at.writeTrainingRun(
                """
                var runtime = java.lang.management.ManagementFactory.getRuntimeMXBean();
                if (runtime.getInputArguments().toString().contains("-XX:AOTCache=")) {
                    Runtime.getRuntime().halt(134);
                }
                """);
        assertEquals("first\n", at.stub().out());
        assertTrue(Files.exists(at.build().resolve("tried")), "it was started");
        assertFalse(LauncherFixture.list(at.build()).stream().anyMatch(LauncherFixture::isArchive));
    }

    @Test
    void a_cut_or_garbled_archive_does_no_harm() throws Exception {
        built();
        Path archive = at.archive();
        byte[] whole = Files.readAllBytes(archive);
        byte[] garbage = new byte[whole.length];
        new Random(1).nextBytes(garbage);
        for (byte[] bad : List.of(Arrays.copyOf(whole, whole.length / 2), garbage)) {
            Files.delete(archive);
            Files.write(archive, bad);
            Processes.Ended ended = at.stub();
            assertEquals("first\n", ended.out(), ended.err());
            assertEquals(0, ended.code());
        }
    }

    @Test
    void what_was_used_longest_ago_goes_first_when_the_cache_is_too_large() throws Exception {
        built();
        // Enough for two of 100 MB, for the new one, and for its archive.
        at.env.put("ETCD_OPS_CACHE_MB", "400");
        for (String days : List.of("2", "4", "1", "3")) {
            Path old = Files.createDirectories(at.cache.resolve(days));
            Files.createFile(old.resolve("start"));
            Path used = Files.createFile(old.resolve("used"));
            Instant then = Instant.now().minus(Duration.ofDays(Long.parseLong(days)));
            Files.setLastModifiedTime(used, FileTime.from(then));
            // A file of holes has no size on disk.
            Files.write(old.resolve("1.AOTCache"), new byte[100 << 20]);
        }
        Files.createDirectories(at.cache.resolve("new.1")); // a killed run left this
        at.writeWord("other");
        assertEquals("other\n", at.stub().out());
        List<String> left = at.builds().stream().map(b -> b.getFileName().toString()).toList();
        assertEquals(List.of("1", "2"), left.stream().filter(name -> name.length() == 1).toList());
        assertFalse(Files.exists(at.cache.resolve("new.1")));
        at.env.put("ETCD_OPS_CACHE_MB", "0");
        at.writeWord("third");
        assertEquals("third\n", at.stub().out());
        assertEquals(1, at.builds().size());
    }

    /** The archives of quick edits come when their builds are counted, and one build never ran. */
    @Test
    void the_cache_stays_below_400_mb_after_any_number_of_edits() throws Exception {
        at.archiveInBackground();
        Path hold = Files.createFile(at.temp.resolve("hold"));
        String pause = "java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);";
        String wait = "while (new java.io.File(\"%s\").exists()) { " + pause + " }";
        at.writeTrainingRun(wait.formatted(hold));
        for (int edit = 1; edit <= 5; edit++) {
            at.writeWord("edit " + edit);
            Processes.Ended ended = edit == 1 ? at.jbang("package", "all.tar.gz") : at.stub();
            assertEquals(0, ended.code(), ended.err());
        }
        for (Path build : at.builds()) {
            // The archive of a stub is small.
            Files.write(build.resolve("ballast"), new byte[90 << 20]);
        }
        assertEquals(5, at.builds().size());
        Files.delete(hold);
        Await.until("less than 400 MB", () -> at.builds().size() < 4);
        assertEquals("edit 5\n", at.stub().out());
    }

    @Test
    void four_at_once_on_a_cold_cache_all_succeed() throws Exception {
        List<Processes.Started> all = new ArrayList<>();
        String jbang = at.clone.resolve("jbang").toString();
        for (int i = 0; i < 4; i++) {
            all.add(Processes.start(at.temp, at.env, jbang, "stub", "" + i));
        }
        for (int i = 0; i < 4; i++) {
            Processes.Ended ended = all.get(i).end();
            assertEquals("first[" + i + "]\n", ended.out(), ended.err());
        }
        assertFalse(Files.exists(at.cache.resolve("lock")));
    }

    @Test
    void the_lock_of_a_killed_run_holds_nobody() throws Exception {
        built();
        Process gone = new ProcessBuilder("true").start();
        gone.waitFor();
        Files.createSymbolicLink(at.cache.resolve("lock"), Path.of(Long.toString(gone.pid())));
        at.writeWord("other");
        assertEquals("other\n", at.stub().out());
    }

    @Test
    void a_lock_from_another_container_is_named_and_taken_over_once_it_is_old() throws Exception {
        built();
        Path lock =
                Files.createSymbolicLink(
                        at.cache.resolve("lock"), Path.of("" + ProcessHandle.current().pid()));
        at.writeWord("other");
        Processes.Started waiting =
                Processes.start(at.temp, at.env, at.clone.resolve("jbang").toString(), "stub");
        waiting.awaitErr("If none is running, delete " + lock, 1);
        at.run("touch", "-h", "-t", "202601010000", lock.toString());
        assertEquals("other\n", waiting.end().out());
    }

    @Test
    void a_shim_that_turns_to_an_older_java_is_refused_although_the_commands_are_built()
            throws Exception {
        Path old = Files.createDirectories(at.temp.resolve("old/bin")).getParent();
        Files.writeString(old.resolve("release"), "JAVA_VERSION=\"17.0.9\"\n");
        Files.writeString(
                old.resolve("bin/java"),
                "#!/bin/sh\necho '    java.home = %s' >&2\n".formatted(old));
        assertTrue(old.resolve("bin/java").toFile().setExecutable(true));
        Path shim = Files.createDirectories(at.temp.resolve("shims/bin")).resolve("java");
        at.writeProgram("manager", "#!/bin/sh\nexec \"$CHOSEN/bin/${0##*/}\" \"$@\"\n");
        Files.createSymbolicLink(shim, at.bin.resolve("manager"));
        at.env.put("JAVA_HOME", at.temp.resolve("shims").toString());

        at.env.put("CHOSEN", System.getProperty("java.home"));
        assertEquals("first\n", at.stub().out());
        at.env.put("CHOSEN", old.toString());
        assertTrue(at.stub().err().contains(old + "/bin/java is too old"));
    }

    @Test
    void a_warm_run_needs_no_network_and_nothing_of_jbang() throws Exception {
        built();
        LauncherFixture.delete(at.temp.resolve("jbang dir"));
        String path = "PATH=" + System.getenv("PATH");
        assumeTrue(
                at.run("/usr/bin/env", path, "unshare", "-n", "true").code() == 0,
                "unshare -n is not permitted here: run as root, apt-get install util-linux");
        String jbang = at.clone.resolve("jbang").toString();
        String own = "PATH=" + at.bin;
        Processes.Ended ended =
                at.run("/usr/bin/env", path, "unshare", "-n", "/usr/bin/env", own, jbang, "stub");
        assumeTrue(!ended.err().startsWith("unshare: "), ended.err()); // Namespaces are scarce.
        assertEquals("first\n", ended.out(), ended.err());
    }

    @Test
    void without_a_writable_cache_it_still_runs() throws Exception {
        at.env.put("XDG_CACHE_HOME", "/proc");
        assertEquals("first\n", at.stub().out());
        assertEquals(
                1, LauncherFixture.list(at.otherCache).stream().filter(Files::isDirectory).count());
        at.env.put("TMPDIR", "/proc");
        Processes.Ended ended = at.stub();
        assertEquals("first\n", ended.out(), ended.err());
        assertEquals(0, ended.code());
    }

    @Test
    void a_full_cache_changes_neither_stdout_nor_the_code() throws Exception {
        Path full = Files.createDirectories(at.temp.resolve("full"));
        List<String> mount = List.of("mount", "-t", "tmpfs", "-o", "size=64k,mode=700", "none");
        List<String> command = new ArrayList<>(mount);
        command.add(full.toString());
        assumeTrue(
                new ProcessBuilder(command).start().waitFor() == 0,
                "a small file system cannot be mounted: run as root, apt-get install mount");
        try {
            at.env.put("XDG_CACHE_HOME", full.toString());
            for (int run = 0; run < 2; run++) {
                Processes.Ended ended = at.stub("exit", "3");
                assertEquals(3, ended.code(), ended.err());
                assertEquals("", ended.out());
            }
        } finally {
            new ProcessBuilder("umount", full.toString()).start().waitFor();
        }
    }

    @Test
    void what_another_user_could_have_written_is_not_run() throws Exception {
        built();
        Path start = at.build().resolve("start");
        Files.writeString(start, Files.readString(start) + "echo poisoned\n");
        assertTrue(at.stub().out().contains("poisoned"), "it is read while the folder is ours");
        Files.setPosixFilePermissions(at.cache, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertEquals("first\n", at.stub().out());
    }

    @Test
    void clear_cache_empties_both_caches_and_a_command_runs_after_it() throws Exception {
        built();
        fill(at.otherCache, 100_000);
        String listed = at.typed("./jbang").out();
        assertTrue(listed.contains("The cache " + at.otherCache + " uses 1"), listed);
        Processes.Ended ended = at.typed("./jbang clear-cache");
        String each = "Cleared %s: \\d+ [KM]B freed\\.\n";
        String both = each.formatted(at.cache) + each.formatted(at.otherCache);
        assertTrue(ended.out().matches(both), ended.out());
        assertEquals("", ended.err());
        assertEquals(List.of(), LauncherFixture.list(at.cache));
        assertEquals(List.of(), LauncherFixture.list(at.otherCache));
        String nothing = "Nothing to clear: the cache " + at.cache + " is empty.\n";
        assertEquals(nothing, at.typed("./jbang clear-cache").out());
        assertEquals("first\n", at.stub().out());
    }

    @Test
    void clear_cache_leaves_a_folder_that_others_can_write() throws Exception {
        fill(at.cache, 1);
        Files.setPosixFilePermissions(at.cache, PosixFilePermissions.fromString("rwxrwxrwx"));
        Processes.Ended ended = at.typed("./jbang clear-cache");
        String line = "Not cleared: " + at.cache + " is not private to this user.\n";
        assertEquals(line, ended.out());
        assertEquals(1, LauncherFixture.list(at.cache).size());
    }

    private static void fill(Path cache, int bytes) throws IOException {
        Files.createDirectories(cache);
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rwx------"));
        try (RandomAccessFile file = new RandomAccessFile(cache.resolve("file").toFile(), "rw")) {
            file.write(new byte[bytes]);
        }
    }
}
