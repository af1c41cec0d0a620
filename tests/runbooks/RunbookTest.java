package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import etcd.EtcdProgram;
import node.PracticeCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;
import practice.CommandRunner;
import practice.Settings;
import practice.World;
import practice.Worlds;
import docs.RepositoryTest;
import etcd.EtcdManagers;
import practice.PracticeFixture;
import support.Checkout;
import support.Processes;

/**
 * Runs the commands of every page from the world that the page names, top to bottom in one shell. Compares the output with
 * the page. With {@code BLESS=1} in the environment, a page with other output is rewritten, and the test still fails.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class RunbookTest {
    private static final boolean BLESS = "1".equals(System.getenv("BLESS"));
    private static final String QUORUM_LOST = "runbooks/quorum-lost.md";
    private static final Path INDEX = Checkout.root().resolve("runbooks/README.md");
    private static final Map<String, String> TOOLS = Map.of("etcd", "apt-get install etcd-server",
            "etcdctl", "apt-get install etcd-client", "aws", "pip install awscli", "jq", "apt-get install jq",
            "curl", "apt-get install curl");

    /** How many commands got an answer that was recorded, and how many one that was taken from a source, by program. */
    private static final Map<String, Map<String, Integer>> BY_STAND_INS = new TreeMap<>(
            Map.of("recorded", new TreeMap<>(), "source", new TreeMap<>()));
    private static int partsDone;
    private static int commands;
    /** How many commands ran on practice nodes, which run the real etcd-manager. */
    private static int onNodes;
    /** Why nodes run an imitation of etcd-manager here; empty where they do not. */
    private static String imitation = "";

    @TempDir
    Path folder;

    static Stream<RunbookPage.Part> parts() {
        return RunbookPage.all().flatMap(page -> page.parts().stream());
    }

    /** All parts, or those whose page has the word {@code PAGE} of the environment in its name. */
    private static Stream<RunbookPage.Part> wantedParts() {
        return parts().filter(part -> part.page().contains(System.getenv().getOrDefault("PAGE", "")));
    }

    static Stream<RunbookPage.Part> quorumLost() {
        return wantedParts().filter(part -> part.page().equals(QUORUM_LOST));
    }

    static Stream<RunbookPage.Part> otherPages() {
        return wantedParts().filter(part -> !part.page().equals(QUORUM_LOST));
    }

    /** JBang prints on stderr while a build runs; these lines must not stand in the output of a page. */
    @BeforeAll
    static void scripts_are_built() throws Exception {
        Processes.Ended ended = Processes.run(Checkout.root(), "./jbang", "verify-quorum-volumes", "--version");
        assertEquals(0, ended.code(), ended.err());
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("quorumLost")
    @Tag("ci")
    void quorum_lost_shows_what_it_says(RunbookPage.Part part) throws Exception {
        a_page_shows_what_it_says(part);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("otherPages")
    void a_page_shows_what_it_says(RunbookPage.Part part) throws Exception {
        assertFalse(part.commands().isEmpty(), part + " names a world and has no block");
        mustHaveTools(part);
        World world = Worlds.named(part.world());
        Settings settings = Settings.defaults().snapshotTakes(Duration.ofSeconds(1));
        Optional<Path> manager = etcdManager(part);
        try (PracticeCluster bench = part.etcd()
                ? PracticeCluster.withEtcd(world, settings, Optional.empty(), manager, manager.isEmpty() ? "" : part.version(),
                        said -> { })
                : PracticeCluster.open(world, settings)) {
            Map<String, String> env = new CommandRunner(bench.cloud(), world, bench.environment(Worlds.CLUSTER)).settings();
            if (!part.incident().isEmpty()) {
                List<String> said = RunbookShell.run(List.of("sh " + part.incident()), env,
                        Files.createDirectory(folder.resolve("incident"))).answers().get(0);
                assertFalse(String.join("\n", said).contains("[exit "), part.incident() + " failed:\n" + String.join("\n", said));
            }
            RunbookShell.Session session = RunbookShell.paste(
                    part.commands().stream().map(RunbookPage.Command::text).toList(), env, folder);
            compare(part, session.answers());
            count(part, session.standIns());
        }
    }

    private Optional<Path> etcdManager(RunbookPage.Part part) throws Exception {
        if (!part.runs().equals("etcd-manager")) {
            return Optional.empty();
        }
        try {
            Optional<Path> manager = Optional.of(EtcdManagers.needs(EtcdManagers.NEWEST));
            assumeTrue(EtcdProgram.installed().stream().anyMatch(etcd -> etcd.version().startsWith(part.version())),
                    "etcd " + part.version() + " is not on the PATH");
            return manager;
        } catch (TestAbortedException lacks) {
            imitation = lacks.getMessage();
            return Optional.empty();
        }
    }

    private static void mustHaveTools(RunbookPage.Part part) {
        String typed = part.commands().stream().map(RunbookPage.Command::text).collect(Collectors.joining("\n"))
                + (part.incident().isEmpty() ? "" : RepositoryTest.read(Checkout.root().resolve(part.incident())));
        TOOLS.forEach((tool, get) -> {
            boolean isUsed = switch (tool) {
                case "etcd" -> part.etcd();
                case "aws", "curl", "jq" -> typed.contains("runbooks/commands.sh") || typed.contains(tool + " ");
                default -> typed.contains(tool + " ");
            };
            assumeTrue(!isUsed || PracticeFixture.isInstalled(tool), part + " needs " + tool + ": " + get);
        });
    }

    private static synchronized void compare(RunbookPage.Part part, List<List<String>> answers) throws IOException {
        String wrong = "";
        List<List<String>> blessed = new ArrayList<>();
        int reached = 0;
        for (RunbookPage.Block block : part.blocks()) {
            List<String> got = new ArrayList<>();
            for (int n = 0; n < block.commands().size() && reached < answers.size(); n++) {
                got.addAll(answers.get(reached++));
            }
            OptionalInt line = RunbookOutput.mismatch(block.shown(), got);
            blessed.add(line.isEmpty() ? block.shown() : RunbookOutput.blessed(block.shown(), got));
            if (wrong.isEmpty() && line.isPresent()) {
                wrong = told(part.page(), block, line.getAsInt(), got);
            }
        }
        if (!wrong.isEmpty() && BLESS) {
            RunbookPage.read(part.page()).rewrite(part.blocks(), blessed);
        }
        assertTrue(wrong.isEmpty(), wrong + (BLESS ? "\nThe page was rewritten: read it, then run without BLESS" : ""));
    }

    private static String told(String page, RunbookPage.Block block, int line, List<String> got) {
        boolean isMore = line >= block.shown().size();
        return page + ":" + (block.end() + (block.shown().isEmpty() ? 0 : 3 + line)) + ": expected: "
                + (isMore ? "(no more lines)" : block.shown().get(line)) + "\nof\n" + block.text() + "\ngot\n"
                + String.join("\n", got);
    }

    private static synchronized void count(RunbookPage.Part part, Map<Integer, List<String>> standIns) {
        standIns.forEach((command, calls) -> {
            calls.stream().filter(call -> call.startsWith("refused: ")).findFirst().ifPresent(call -> fail(part.page() + ":"
                    + part.commands().get(command).line() + ": no stand-in knows " + call.substring("refused: ".length())));
            calls.stream().filter(call -> !call.equals("node")).findFirst().ifPresentOrElse(call -> {
                String[] kindAndProgram = call.split(" ", 2);
                BY_STAND_INS.get(kindAndProgram[0]).merge(kindAndProgram[1], 1, Integer::sum);
            }, () -> onNodes++);
        });
        partsDone++;
        commands += part.commands().size();
    }

    private static String told(Map<String, Integer> byProgram) {
        return byProgram.isEmpty() ? "0" : byProgram.values().stream().mapToInt(n -> n).sum() + byProgram.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue()).collect(Collectors.joining(", ", " (", ")"));
    }

    /** The index counts the executed commands. It is only held to the count when every part ran, with the real etcd-manager. */
    @AfterAll
    static void the_index_says_what_was_really_executed() throws IOException {
        String recorded = told(BY_STAND_INS.get("recorded"));
        String source = told(BY_STAND_INS.get("source"));
        int executed = commands - BY_STAND_INS.values().stream().flatMap(each -> each.values().stream()).mapToInt(n -> n).sum();
        String counts = "runbooks: " + commands + " commands, " + executed + " executed (" + onNodes + " on nodes), " + recorded
                + " by recording, " + source + " by source";
        System.err.println(counts + (imitation.isEmpty() ? "" : "; nodes run an imitation of etcd-manager: " + imitation));
        if (partsDone == parts().count() && imitation.isEmpty()) {
            String index = RepositoryTest.read(INDEX);
            if (BLESS) {
                Files.writeString(INDEX, index.replaceAll("(?m)^runbooks: .*$", counts));
            }
            assertTrue(index.contains("\n" + counts + "\n"), INDEX + " must say\n" + counts);
        }
    }
}
