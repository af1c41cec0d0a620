package launcher;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import docs.RepositoryTest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.PracticeFixture;

import support.Checkout;
import support.Moto;
import support.Processes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One file that runs every command, on a machine that has Java and reaches no registry. */
@Tag("slow")
class PackageTest {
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
    void a_package_runs_without_the_clone_the_cache_and_jbang() throws Exception {
        Processes.Ended packed = at.jbang("package", "ops.tar.gz");
        assertEquals(0, packed.code(), packed.err());
        Path place = Files.createDirectories(folder.resolve("any where"));
        LauncherFixture.delete(at.clone);
        LauncherFixture.delete(at.cache);
        at.hideJbang();
        String unpack = "tar xzf ops.tar.gz -C 'any where' && cd 'any where' && ";
        assertEquals(0, at.run("sh", "-c", unpack + "true").code());
        at.leaveOnlyCoreutils();
        Processes.Ended ended = at.run(place + "/etcd-ops/stub", "a b");
        assertEquals("first[a b]\n", ended.out(), ended.err());
        assertEquals("", ended.err());
        at.archive();
        String stub = place.resolve("etcd-ops/stub").toString();
        assertEquals(place + "/etcd-ops/\n", at.run(stub, "launcher").out());
        at.env.put("XDG_CACHE_HOME", "/proc");
        at.env.put("TMPDIR", "/proc");
        assertEquals("first\n", at.run(stub).out(), "no cache can be written");
    }

    @Test
    void the_program_etcd_ops_works_through_a_link_on_the_path() throws Exception {
        assertEquals(0, at.jbang("package", "ops.tar.gz").code());
        LauncherFixture.delete(at.clone);
        String install = "tar xzf ops.tar.gz && ln -s \"$PWD/etcd-ops/etcd-ops\" \"$0\"";
        assertEquals(0, at.run("sh", "-c", install, at.bin.toString()).code());

        Processes.Ended ran = at.run("sh", "-c", "cd / && etcd-ops stub 'a b'");
        Processes.Ended listed = at.run("sh", "-c", "cd / && etcd-ops");

        assertEquals("first[a b]\n", ran.out(), ran.err());
        assertTrue(listed.out().contains("/etcd-ops COMMAND --help"), listed.out());
    }

    /**
     * The machine has JBang and a Java, but no compiler is asked and no Maven repository is there.
     */
    @Test
    void a_catalog_on_a_web_server_starts_the_commands_without_a_build() throws Exception {
        Processes.Ended packed = at.jbang("package", "site/");
        assertEquals(0, packed.code(), packed.err());
        LauncherFixture.delete(at.clone);
        LauncherFixture.delete(at.cache);
        at.hideJbang();
        at.install("0.132.1");
        InetSocketAddress free = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpServer server = HttpServer.create(free, 0);
        server.createContext("/", this::serve);
        server.start();
        try {
            String address = "http://127.0.0.1:" + server.getAddress().getPort();
            String jbang = at.bin.resolve("jbang").toString();
            String file = address + "/jbang-catalog.json";
            assertEquals(0, at.run(jbang, "catalog", "add", "--name", "ops", file).code());
            Processes.Ended ended = at.run(jbang, "stub@ops", "a b");
            assertEquals("first[a b]\n", ended.out(), ended.err());
            assertEquals("", ended.err());
        } finally {
            server.stop(0);
        }
        assertFalse(Files.exists(Path.of(at.env.get("JBANG_REPO"))));
    }

    @Test
    void the_catalog_in_a_package_starts_its_commands() throws Exception {
        at.jbang("package", "ops.tar.gz");
        LauncherFixture.delete(at.clone);
        at.hideJbang();
        at.install("0.132.1");

        Processes.Ended ended =
                at.run(
                        "sh",
                        "-c",
                        "tar xzf ops.tar.gz && jbang catalog add --name ops etcd-ops/jbang-catalog.json && jbang stub@ops load picocli.CommandLine && jbang stub@ops a");

        assertEquals("first[a]\n", ended.out(), ended.err());
    }

    /** Java accepts a class-data archive for any jar of the same size and time. */
    @Test
    void a_replaced_package_runs_the_new_code() throws Exception {
        for (String word : List.of("first", "later")) {
            at.writeWord(word);
            at.writeTrainingRun("Class.forName(\"word.Word\");");
            assertEquals(0, at.jbang("package", "ops.tar.gz").code());
            assertEquals(0, at.run("sh", "-c", "rm -rf etcd-ops && tar xzf ops.tar.gz").code());
            for (String run : List.of("first run", "with the archive")) {
                assertEquals(word + "\n", at.run(folder + "/etcd-ops/stub").out(), run);
            }
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Path file = folder.resolve("site" + exchange.getRequestURI().getPath());
            byte[] body = Files.readAllBytes(file);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Test
    void two_machines_make_the_same_bytes() throws Exception {
        at.run("sh", "-c", "'" + at.clone.resolve("jbang") + "' package - >one.tar.gz");
        at.jbang("clear-cache");
        assertEquals(0, at.jbang("package", "two.tar.gz").code());
        byte[] one = Files.readAllBytes(folder.resolve("one.tar.gz"));
        assertArrayEquals(one, Files.readAllBytes(folder.resolve("two.tar.gz")));
    }

    @Test
    void a_file_that_cannot_be_written_is_an_error() throws Exception {
        Processes.Ended ended = at.jbang("package", "no/such/folder.tar.gz");
        assertEquals(1, ended.code(), ended.err());
        assertEquals("", ended.out());
        List<Path> left = LauncherFixture.list(at.cache);
        assertFalse(left.toString().contains("new."), left.toString());
    }

    /** The block of the page, with moto in the place of AWS. */
    @Test
    void the_page_stores_the_commands_and_starts_them_on_another_machine() throws Exception {
        assumeTrue(PracticeFixture.isInstalled("aws"), "aws is not installed: pip install awscli");
        String page = RepositoryTest.read(Checkout.root().resolve("runbooks/README.md"));
        Matcher block =
                Pattern.compile("```shell\n(.*\n\\./jbang package .*)\n(aws .*)\n```")
                        .matcher(page);
        assertTrue(block.find(), "the page has no such lines");
        Path other = Files.createDirectories(folder.resolve("other"));
        try (Moto moto = Moto.start()) {
            Map<String, String> env =
                    Map.of(
                            "AWS_ENDPOINT_URL",
                            moto.endpoint().toString(),
                            "KOPS_STATE_STORE",
                            "s3://kops-state");
            String store = "aws s3 mb s3://kops-state && " + block.group(1);
            Processes.Ended stored = Processes.run(Checkout.root(), env, "sh", "-c", store);
            assertEquals(0, stored.code(), stored.err());
            Processes.Ended started = Processes.run(other, env, "sh", "-c", block.group(2));
            String command = "\"command\" : \"verify-quorum-volumes\"";
            assertTrue(started.out().contains(command), started.out() + started.err());
        }
    }
}
