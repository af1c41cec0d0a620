package command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import practice.Cloud;
import practice.Worlds;
import output.Launcher;
import support.Checkout;
import support.Harness;
import support.Processes;

/** Command lines that we print start as the user started the command, so that they can be pasted. */
class LauncherTest {
    @TempDir
    private Path folder;

    private static final String STARTS = """
            ETCD_OPS_LAUNCHER | ./jbang              | ./jbang %s
            ETCD_OPS_LAUNCHER | /opt/etcd-ops/jbang  | /opt/etcd-ops/jbang %s
            ETCD_OPS_LAUNCHER | /opt/my clone/jbang  | '/opt/my clone/jbang' %s
            ETCD_OPS_LAUNCHER | /opt/etcd-ops/       | /opt/etcd-ops/%s
            ETCD_OPS_LAUNCHER | /opt/my clone/       | '/opt/my clone/'%s
            ETCD_OPS_LAUNCHER | /                    | %s
            JBANG_LAUNCH_CMD  | /usr/local/bin/jbang | jbang %s@ops
            NONE              | -                    | ./jbang %s
            """;

    private static Harness started(String variable, String value) {
        return new Harness(null).with(Map.of(variable, value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = STARTS)
    void a_wrong_command_line_names_the_help_that_can_be_had(String variable, String value, String line) {
        Harness.Ran ran = started(variable, value).fixTags();
        assertEquals(2, ran.code());
        assertEquals("Try: " + line.formatted("fix-tags") + " --help", ran.errLines().get(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = STARTS)
    void the_help_shows_its_examples_with_it(String variable, String value, String line) {
        Harness.Ran ran = started(variable, value).restoreVolume("--help");
        List<String> examples = ran.out().lines().filter(l -> l.startsWith("  " + line.formatted("restore-volume"))).toList();
        assertEquals(2, examples.size(), ran.out());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = STARTS)
    void next_has_whole_command_lines_of_it(String variable, String value, String line) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("tags-wrong"))) {
            Harness.Ran ran = Harness.in(cloud).with(Map.of(variable, value)).verify();
            assertTrue(ran.json().get("next").get(0).asString().startsWith(line.formatted("fix-tags") + " --cluster "),
                    ran.out());
            assertFalse(line.startsWith("jbang") && ran.out().contains("./jbang"), ran.out());
        }
    }

    /** Each file is one in which JBang looks, and what follows the command's name then. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "home/.jbang/jbang-catalog.json  | {'catalogs': {'x': {}, 'sre': {'description': 'etcd-ops: bring'}}} | @sre",
        "home/work/jbang-catalog.json    | {'catalogs': {'sre': {'description': 'etcd-ops: bring'}}}          | @sre",
        "home/work/jbang-catalog.json    | {'description': 'etcd-ops: bring', 'aliases': {}}                  | ''",
        "home/work/jbang-catalog.json    | {'description': 'of somebody else'}                                | @ops",
        "home/.jbang/jbang-catalog.json  | damaged                                                            | @ops"})
    void a_printed_line_has_the_name_that_jbang_knows_the_catalog_by(String file, String text, String name) throws Exception {
        Path path = folder.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text.replace('\'', '"'));
        Harness.Ran ran = new Harness(null).with(Map.of("JBANG_LAUNCH_CMD", "/usr/bin/jbang", "HOME", folder.resolve("home").toString(),
                "PWD", folder.resolve("home/work/logs").toString())).fixTags();
        assertEquals("Try: jbang fix-tags" + name + " --help", ran.errLines().get(1));
    }

    /** Each start, the file or URL that our catalog is known by, and where the user then finds a page. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "./jbang | - | runbooks/none.md", "../ops/jbang | - | ../ops/runbooks/none.md",
        "/opt/etcd-ops/jbang | - | /opt/etcd-ops/runbooks/none.md", "/opt/etcd-ops/ | - | /opt/etcd-ops/runbooks/none.md",
        "/ | /opt/e/jbang | /opt/e/runbooks/none.md", "/usr/bin/jbang | /opt/e/jbang | /opt/e/runbooks/none.md",
        "'' | /srv/ops/jbang-catalog.json | /srv/ops/runbooks/none.md",
        "'' | https://example.com/ops/v1/jbang-catalog.json | https://example.com/ops/v1/runbooks/none.md"})
    void a_page_is_named_by_where_it_lies(String typed, String place, String page) throws Exception {
        Files.createDirectories(folder.resolve(".jbang"));
        Files.writeString(folder.resolve(".jbang/jbang-catalog.json"),
                "{\"catalogs\": {\"ops\": {\"catalog-ref\": \"" + place + "\", \"description\": \"etcd-ops: x\"}}}");
        Map<String, String> env = new HashMap<>(Map.of("ETCD_OPS_LAUNCHER", typed, "HOME", folder.toString()));
        if (!place.equals("-")) {
            env.put("JBANG_LAUNCH_CMD", typed.isEmpty() ? "/usr/bin/jbang" : place);
        }
        assertEquals(page, Launcher.pathOf("runbooks/none.md", env));
    }

    /** Who runs our commands from a URL has no file of ours. */
    @Test
    void a_line_for_nodes_fetches_what_it_needs_from_a_url() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            byte[] file = Files.readAllBytes(Checkout.root().resolve(exchange.getRequestURI().getPath().substring(1)));
            exchange.sendResponseHeaders(200, file.length);
            exchange.getResponseBody().write(file);
            exchange.close();
        });
        server.start();
        try {
            String catalog = "http://127.0.0.1:" + server.getAddress().getPort() + "/jbang-catalog.json";
            Files.writeString(Files.createDirectories(folder.resolve(".jbang")).resolve("jbang-catalog.json"),
                    "{\"catalogs\": {\"ops\": {\"catalog-ref\": \"" + catalog + "\"}}}");
            Map<String, String> env = Map.of("JBANG_LAUNCH_CMD", "/usr/bin/jbang", "HOME", folder.toString());
            String line = Launcher.functionCall("KOPS_CLUSTER_NAME=c", "printenv KOPS_CLUSTER_NAME", env);
            Processes.Ended ended = Processes.run(folder, Map.of("EVIDENCE", folder.toString()), "sh", "-c", line);
            assertEquals("c\n", ended.out(), ended.err());
        } finally {
            server.stop(0);
        }
    }
}
