package launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import practice.Cloud;
import practice.Worlds;
import report.Report;
import support.Caches;
import support.Checkout;
import support.Processes;

/** A user without a clone adds the catalog once and runs `jbang verify-quorum-volumes@ops` from any folder. */
class CatalogTest {
    private static final Path ROOT = Checkout.root();
    private static final String OURS = ROOT.resolve("jbang").toString();
    /** As JBang's own launcher does. Ours would be named in the lines that are printed. */
    private static final String INSTALLED = """
            #!/bin/sh
            export JBANG_LAUNCH_CMD="$0"
            output=$(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' dev.jbang.Main "$@")
            code=$?
            [ $code != 255 ] || eval "exec $output"
            printf '%%s\\n' "$output"
            exit $code
            """;

    private static final Pattern PAGE = Pattern.compile("[^ \"]*runbooks/([a-z0-9-]+)\\.md");

    @TempDir
    private Path folder;

    /** {@code jar} takes a main class without a package only where no library is a module. */
    @Test
    @Tag("slow")
    void an_alias_runs_from_a_catalog_on_disk_and_from_a_fat_jar() throws Exception {
        runsFrom(ROOT.resolve("jbang-catalog.json").toString());
        Map<String, String> env = Map.of("JBANG_DIR", folder.resolve("jbang dir").toString());
        Processes.Ended made = Processes.run(folder, env, jbang(), "export", "fatjar", "-O", "one.jar", "verify-quorum-volumes@ops");
        assertEquals(0, made.code(), made.err());
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        Processes.Ended ended = Processes.run(folder, java, "-jar", "one.jar", "--help");
        assertEquals(0, ended.code(), ended.err());
        assertTrue(ended.out().startsWith("Usage: verify-quorum-volumes "), ended.out());
        Processes.Ended wrong = Processes.run(folder, java, "-jar", "one.jar", "--no-such");
        assertEquals(2, wrong.code());
        assertTrue(wrong.err().contains("Try: java -jar one.jar --help"), wrong.err());
    }

    @Test
    @Tag("slow")
    void the_catalog_example_of_the_readme_prints_what_it_shows() throws Exception {
        MatchResult example = Pattern.compile("```shell\n(jbang catalog add [^`]+)```\n\n```text\n([^`]+)```")
                .matcher(Files.readString(ROOT.resolve("README.md"))).results().findFirst().orElseThrow();
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Map<String, String> env = Map.of("JBANG_DIR", folder.resolve("jbang dir").toString(),
                    "AWS_ENDPOINT_URL", cloud.endpoint().toString(),
                    "PATH", Path.of(jbang()).getParent() + ":" + System.getenv("PATH"));
            Processes.Ended ended = Processes.run(ROOT, env, "sh", "-ec", example.group(1));
            assertEquals(example.group(2), ended.out().stripLeading(), ended.err());
        }
    }

    @Test
    @Tag("ci")
    void an_alias_runs_from_a_catalog_over_plain_http() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", CatalogTest::serve);
        server.start();
        try {
            runsFrom("http://127.0.0.1:" + server.getAddress().getPort() + "/jbang-catalog.json");
        } finally {
            server.stop(0);
        }
    }

    @Test
    @Tag("slow")
    void a_packed_catalog_has_the_pages_that_its_commands_name() throws Exception {
        assertEquals(0, Processes.run(folder, OURS, "package", "site/").code());
        runsFrom(folder.resolve("site/jbang-catalog.json").toString());
        assertTrue(Files.exists(folder.resolve("site/runbooks/commands.sh")));
        Processes.Ended byHand = Processes.run(folder, "java", "-jar", "site/etcd-ops.jar", "restore-volume", "--help");
        assertTrue(byHand.out().startsWith("Usage: restore-volume "), byHand.out() + byHand.err());
        Processes.Ended zipped = Processes.run(folder, "java", "-jar", "site/etcd-ops.jar", "scheduled", "--zip", "code.zip");
        assertEquals(0, zipped.code(), zipped.err());
    }

    @Test
    @Tag("ci")
    void a_packed_archive_runs_a_command() throws Exception {
        assertEquals(0, Processes.run(folder, OURS, "package", "ops.tar.gz").code());
        assertEquals(0, Processes.run(folder, "tar", "xzf", "ops.tar.gz").code());
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Map<String, String> env = Map.of("AWS_ENDPOINT_URL", cloud.endpoint().toString(),
                    "XDG_CACHE_HOME", "/proc", "TMPDIR", "/proc"); // No cache: nothing may outlive the test.
            Processes.Ended ended = Processes.run(folder, env, "etcd-ops/verify-quorum-volumes", "-o", "line");
            assertTrue(ended.out().startsWith("HEALTHY "), ended.out() + ended.err());
            assertVersion(Processes.run(folder, env, "etcd-ops/recover", "--version"));
        }
    }

    /** This script includes other scripts, so JBang has several main classes to choose from. */
    @Test
    @Tag("slow")
    void a_script_runs_by_its_path() throws Exception {
        Map<String, String> env = Map.of("JBANG_DIR", folder.resolve("jbang dir").toString());
        Processes.Ended ended = Processes.run(folder, env, jbang(), ROOT + "/scripts/Scheduled.java", "--help");
        assertTrue(ended.out().startsWith("Usage: scheduled "), ended.out() + ended.err());
    }

    /** A JBang that was installed, and not by us. */
    private String jbang() throws Exception {
        Path program = folder.resolve("jbang");
        if (!Files.exists(program)) {
            assertEquals(0, Processes.run(folder, OURS, "version").code()); // fetches JBang
            try (Stream<Path> files = Files.list(Caches.ofLauncher())) {
                Path jar = files.filter(f -> f.getFileName().toString().matches("jbang-[\\d.]+\\.jar")).findFirst().orElseThrow();
                Files.writeString(program, String.format(INSTALLED, jar));
            }
            assertTrue(program.toFile().setExecutable(true));
        }
        return program.toString();
    }

    private void runsFrom(String catalog) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("two-volumes-gone"))) {
            Map<String, String> env = Map.of("JBANG_DIR", folder.resolve("jbang dir").toString(),
                    "AWS_ENDPOINT_URL", cloud.endpoint().toString());
            Processes.Ended added = Processes.run(folder, env, jbang(), "catalog", "add", "--name", "ops", catalog);
            assertEquals(0, added.code(), added.err());
            Processes.Ended ended = Processes.run(folder, env, jbang(), "verify-quorum-volumes@ops", "--etcd", "main");
            assertEquals(20, ended.code(), ended.err());
            JsonNode report = new ObjectMapper().readTree(ended.out());
            assertEquals("lost", report.get("outcome").asString());
            assertTrue(pages(ended.out()).containsAll(List.of("restore-s3-backup", "quorum-lost")), ended.out());
            String hint = Processes.run(folder, env, jbang(), "verify-quorum-volumes@ops", "--no-such").err();
            assertTrue(hint.contains("Try: jbang verify-quorum-volumes@ops "), hint);
            assertVersion(Processes.run(folder, env, jbang(), "verify-quorum-volumes@ops", "--version"));
        }
    }

    private static void assertVersion(Processes.Ended ended) {
        assertTrue(ended.out().strip().endsWith(" " + Report.TOOL_VERSION), ended.out() + ended.err());
    }

    /** The pages that a report names, each of which can be opened from here. */
    private static List<String> pages(String report) throws IOException {
        List<String> pages = new ArrayList<>();
        String here = ROOT.toString(); // may have a space
        for (MatchResult page : PAGE.matcher(report.replace(here, "ROOT")).results().toList()) {
            String address = page.group().replace("ROOT", here);
            String text = address.startsWith("http") ? new String(URI.create(address).toURL().openStream().readAllBytes(), UTF_8)
                    : Files.readString(Path.of(address));
            assertTrue(text.startsWith("# "), address);
            pages.add(page.group(1));
        }
        return pages;
    }

    private static void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Path file = ROOT.resolve(exchange.getRequestURI().getPath().substring(1)).normalize();
            boolean found = file.startsWith(ROOT) && Files.isRegularFile(file);
            byte[] body = found ? Files.readAllBytes(file) : new byte[0];
            exchange.sendResponseHeaders(found ? 200 : 404, found ? body.length : -1);
            exchange.getResponseBody().write(body);
        }
    }
}
