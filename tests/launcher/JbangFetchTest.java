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

import report.Report;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Where {@code ./jbang} finds JBang, and what it says when there is none. */
@Tag("slow")
class JbangFetchTest {
    @TempDir private Path folder;
    private LauncherFixture at;

    @BeforeEach
    void a_clone() throws IOException {
        assumeTrue(LauncherFixture.hasJbang(), "JBang is in no local Maven repository");
        at = new LauncherFixture(folder);
    }

    @AfterEach
    void no_links_are_left() throws IOException {
        at.end();
    }

    @Test
    void anything_but_a_command_is_for_jbang() throws Exception {
        assertEquals("0.132.1\n", at.jbang("--version").err());
        String script = at.clone.resolve("scripts/Stub.java").toString();
        assertEquals("first[a b]\n", at.jbang(script, "a b").out());
        assertEquals(2, at.jbang("no-such-alias").code());
        assertEquals(2, at.jbang("aliases").code());
    }

    @Test
    void the_version_of_etcd_ops_is_printed_in_a_clone_and_in_a_package() throws Exception {
        String report = Files.readString(Checkout.root().resolve("lib/report/Report.java"));
        String constant =
                report.lines().filter(l -> l.contains("TOOL_VERSION =")).findFirst().orElseThrow();
        at.write(
                "lib/report/Report.java", "package report;\nclass Report {\n" + constant + "\n}\n");
        String version = "etcd-ops " + Report.TOOL_VERSION + "\n";
        assertEquals(new Processes.Ended(0, version, "0.132.1\n"), at.jbang("--version"));

        assertEquals(0, at.jbang("package", "ops.tar.gz").code());
        assertEquals(0, at.run("tar", "xzf", "ops.tar.gz").code());
        at.leaveOnlyCoreutils();
        assertEquals(new Processes.Ended(0, version, ""), at.run("etcd-ops/jbang", "-V"));
    }

    @Test
    void a_repository_that_is_named_serves_where_there_is_no_maven() throws Exception {
        at.env.put("ETCD_OPS_MAVEN_REPO", LauncherFixture.repository());
        at.hideJbang();
        assertEquals("0.132.1\n", at.jbang("--version").err());
    }

    @Test
    void a_jar_with_another_checksum_is_refused_in_two_lines() throws Exception {
        at.env.put("ETCD_OPS_MAVEN_REPO", at.repositoryWith("not JBang"));
        at.hideJbang();
        assertRefused("SHA-256");
        assertFalse(Files.exists(at.cache.resolve(LauncherFixture.JBANG)));
    }

    @Test
    void no_jbang_and_no_maven_is_two_lines() throws Exception {
        at.hideJbang();
        assertRefused("or newer is not on the PATH");
    }

    @Test
    void no_java_is_two_lines() throws Exception {
        Files.delete(at.bin.resolve("java"));
        assertRefused("Java not found");
    }

    @Test
    void an_installed_jbang_serves_where_there_is_no_maven() throws Exception {
        at.install("0.132.1");
        at.hideJbang();
        assertEquals("0.132.1\n", at.jbang("--version").err());
        assertFalse(Files.exists(at.cache.resolve(LauncherFixture.JBANG)));
    }

    @Test
    void an_installed_jbang_that_is_too_old_is_passed_over() throws Exception {
        at.install("0.99.2");
        at.hideJbang();
        assertRefused("or newer is not on the PATH");
    }

    private void assertRefused(String because) throws Exception {
        Processes.Ended ended = at.stub();
        assertEquals(1, ended.code(), ended.err());
        assertEquals("", ended.out());
        List<String> lines = ended.err().lines().filter(l -> !l.startsWith("Building")).toList();
        assertEquals(2, lines.size(), ended.err());
        assertTrue(lines.get(0).startsWith("Error: "), lines.get(0));
        assertTrue(lines.get(0).contains(because), lines.get(0));
        assertTrue(lines.get(1).startsWith("Try: "), lines.get(1));
    }
}
