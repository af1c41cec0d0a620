package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The launcher with stubs for what macOS does differently. */
@Tag("ci")
class MacTest {
    @TempDir private Path folder;
    private LauncherFixture at;

    @BeforeEach
    void imitate() throws IOException {
        at = new LauncherFixture(folder);
        at.env.put("OSTYPE", "darwin24");
        at.env.put("ETCD_OPS_ARCHIVE", "never");
    }

    @AfterEach
    void end() throws IOException {
        at.end();
    }

    @Test
    void a_cache_with_extended_attributes_is_used() throws Exception {
        Path ls = at.bin.resolve("ls").toRealPath();
        Files.delete(at.bin.resolve("ls"));
        at.writeProgram("ls", "#!/bin/sh\n" + ls + " \"$@\" | sed 's/^drwx------/&@/'\n");

        assertEquals("first\n", at.stub().out());
        assertEquals(1, at.builds().size());
        assertEquals("", at.stub().err());
    }

    @Test
    void without_a_JDK_it_names_Homebrew() throws Exception {
        Files.delete(at.bin.resolve("java"));
        at.env.merge("PATH", ":/usr/bin", String::concat);
        at.writeProgram(
                "java_home", "#!/bin/sh\necho 'Unable to locate a Java Runtime.' >&2; exit 1\n");

        String told = at.stub().err();

        assertTrue(
                told.startsWith("Error: Java not found") && told.contains("Try: brew install"),
                told);
    }
}
