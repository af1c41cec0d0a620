package runbooks;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import docs.OutputExcerpt;
import docs.RepositoryTest;

import etcd.EtcdProgram;

import node.PracticeCluster;
import node.Programs;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

import practice.CommandRunner;
import practice.PracticeFixture;
import practice.Settings;
import practice.World;
import practice.Worlds;

import support.BootedCluster;
import support.Checkout;
import support.EtcdManagers;
import support.Processes;
import support.RecoveryRules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the commands of every page in one shell, starting from the scenario that the page names, and
 * checks their exit codes and output. Incident pages run in another region and cluster than they
 * show, and {@link BothChecks} must pass afterwards. The full output is saved in {@code
 * target/runbooks}.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("nodes")
class RunbookTest {
    /** For two outages, it also runs without the real etcd-manager. */
    private static final String MAIN_PAGE = "runbooks/quorum-lost.md";

    private static final Map<String, String> TOOLS =
            Map.of(
                    "etcd",
                    "apt-get install etcd-server",
                    "etcdctl",
                    "apt-get install etcd-client",
                    "aws",
                    "pip install awscli",
                    "jq",
                    "apt-get install jq",
                    "curl",
                    "apt-get install curl");

    /** Simulated nodes have no shell. */
    private static final Pattern NEEDS_SHELL =
            Pattern.compile("jbang recover|mount_points|log_here|probe_volumes|--failed|\\$NODES");

    @TempDir Path folder;

    static Stream<RunbookPage.Part> parts() {
        return Stream.concat(
                RunbookPage.all().flatMap(page -> page.parts().stream()),
                QuorumLostOutages.parts());
    }

    /**
     * All parts, or those whose page matches the regular expression in the variable {@code PAGE}.
     */
    private static Stream<RunbookPage.Part> wantedParts() {
        Predicate<String> isWanted =
                Pattern.compile(System.getenv().getOrDefault("PAGE", "")).asPredicate();
        List<RunbookPage.Part> wanted =
                parts().filter(part -> isWanted.test(part.toString())).toList();
        assertFalse(wanted.isEmpty(), "no page matches PAGE");

        return wanted.stream();
    }

    private static boolean isForCi(RunbookPage.Part part) {
        return part.page().equals(MAIN_PAGE)
                && part.incident().matches(".*/(quorum-lost|volumes-read-only)\\.sh");
    }

    static Stream<RunbookPage.Part> mainPages() {
        return wantedParts().filter(RunbookTest::isForCi);
    }

    static Stream<RunbookPage.Part> otherPages() {
        return wantedParts().filter(part -> !isForCi(part) && !leadsToManualRestore(part));
    }

    /**
     * JBang prints on stderr while a build runs; these lines must not stand in the output of a
     * page.
     */
    @BeforeAll
    static void scripts_are_built() throws Exception {
        Processes.Ended ended =
                Processes.run(Checkout.root(), "./jbang", "verify-quorum-volumes", "--version");
        assertEquals(0, ended.code(), ended.err());
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("mainPages")
    @Tag("ci")
    void a_lost_quorum_is_recovered_as_the_page_says(RunbookPage.Part part) throws Exception {
        a_page_shows_what_it_says(part);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("otherPages")
    void a_page_shows_what_it_says(RunbookPage.Part part) throws Exception {
        boolean isIncident = RunbookPage.read(part.page()).isForIncidents();
        Site site = isIncident ? Site.OTHER : Site.SAMPLE;
        follow(site.edited(part), site, folder, isIncident);
    }

    private static boolean leadsToManualRestore(RunbookPage.Part part) {
        return part.incident().endsWith("volumes-in-error.sh");
    }

    static Stream<RunbookPage.Part> failedVolumes() {
        return wantedParts().filter(RunbookTest::leadsToManualRestore);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("failedVolumes")
    void the_manual_restore_replaces_volumes_in_the_state_error(RunbookPage.Part part)
            throws Exception {
        List<RunbookPage.Block> blocks = new ArrayList<>(part.blocks());
        blocks.addAll(manualRestore("FAILED="));
        a_page_shows_what_it_says(part.with(part.incident(), blocks));
    }

    /** The newest snapshot of b is ruined too, so step 5 is refused. */
    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("failedVolumes")
    void the_same_blocks_replace_volumes_that_ec2_does_not_mark(RunbookPage.Part part)
            throws Exception {
        List<RunbookPage.Block> blocks = new ArrayList<>(part.blocks());
        blocks.set(1, blocks.get(1).showing("DONE  " + Worlds.CLUSTER + " ..."));
        String probed = "main/c i-0ecd0ae1183bb3426 vol-08b858d7fb31c3f5f io_errors";
        blocks.set(
                2,
                blocks.get(2)
                        .showing("VOLUME_UNUSABLE DATA_UNFIT", probed, "main has NO quorum")
                        .exiting(21));
        blocks.addAll(manualRestore("FAILED='--failed vol-08b858d7fb31c3f5f'"));
        blocks.remove(blocks.size() - 1);
        RunbookPage.Block rest = blocks.remove(blocks.size() - 1);
        blocks.add(rest.showing("error MEMBER_DAMAGED ...").exiting(20));
        blocks.add(RunbookPage.Block.of("start_api_servers $(nodes)"));
        blocks.addAll(emptyVolumeFor("b"));
        a_page_shows_what_it_says(part.with(part.incident().replace("in-error", "ruined"), blocks));
    }

    /** Step 1 is skipped, and step 2 may name another snapshot set than the page shows. */
    private static List<RunbookPage.Block> manualRestore(String failed) {
        List<RunbookPage.Block> steps = new ArrayList<>();
        steps.add(RunbookPage.Block.of("ETCDS=main SET= DISCARD= FAILED="));
        steps.add(RunbookPage.Block.of(failed));

        steps.add(
                ManualRestore.REVIEW
                        .block()
                        .showing(
                                "Recovery point Survivor a, ...",
                                "Retires the main volumes of b, c"));
        steps.addAll(ManualRestore.STOP.upTo(ManualRestore.APPLY));
        steps.add(ManualRestore.START_QUORUM.block().showing("Before the stop: revision ..."));
        steps.addAll(ManualRestore.READ_LAST_KEY.upTo(ManualRestore.START_ALL));
        return steps;
    }

    private static List<RunbookPage.Block> emptyVolumeFor(String member) {
        List<RunbookPage.Block> steps =
                new ArrayList<>(
                        RunbookPage.read("runbooks/one-member-volume-lost.md")
                                .section("Manual procedure"));
        steps.set(0, steps.get(0).showing("-- " + member + " no volume").exiting(21));
        steps.set(1, RunbookPage.Block.of("MEMBER=" + member));
        steps.set(2, steps.get(2).showing("planned main " + member + " a new volume"));
        steps.set(3, steps.get(3).showing("main has a leader: ..."));
        return steps;
    }

    /** Sets up an incident, pastes the blocks that repair it, and checks their output. */
    static void follow(RunbookPage.Part part, Site site, Path folder) throws Exception {
        follow(part, site, folder, true);
    }

    private static void follow(RunbookPage.Part part, Site site, Path folder, boolean isIncident)
            throws Exception {
        assertFalse(part.commands().isEmpty(), part + " names a world and has no block");
        mustHaveTools(part);
        World world = site.world(part.world());
        Optional<Path> manager = etcdManager(part);
        try (PracticeCluster bench = start(part, world, manager)) {
            Map<String, String> env =
                    new HashMap<>(
                            new CommandRunner(
                                            bench.cloud(), world, bench.environment(site.cluster()))
                                    .settings());
            env.put("KOPS_CLUSTER_NAME", site.cluster());
            env.put("EVIDENCE", Files.createDirectory(folder.resolve("evidence")).toString());
            if (!part.incident().isEmpty()) {
                List<String> said =
                        RunbookShell.run(
                                        List.of("sh " + part.incident()),
                                        env,
                                        Files.createDirectory(folder.resolve("incident")))
                                .answers()
                                .get(0);
                assertFalse(
                        String.join("\n", said).contains("[exit "),
                        part.incident() + " failed:\n" + String.join("\n", said));
            }
            RunbookShell.Session session =
                    RunbookShell.paste(
                            part.commands().stream().map(RunbookPage.Command::text).toList(),
                            env,
                            folder);
            compare(part, session.answers());
            checkStubs(part, session.standIns());
            if (part.commands().stream()
                    .anyMatch(command -> command.text().contains("jbang recover"))) {
                checkApi(env, folder);
            }
            if (isIncident) {
                BothChecks checks = new BothChecks(part, env, folder);
                if (manager.isEmpty()) {
                    checks.addBackups();
                }
                checks.mustPass(transcriptFile(part, "-checks"));
            }
        }
    }

    static void checkApi(Map<String, String> env, Path folder) throws Exception {
        List<String> commands = List.of(". runbooks/commands.sh", RecoveryRules.ASK_NODES);
        List<String> answer =
                RunbookShell.run(commands, env, Files.createDirectory(folder.resolve("rules")))
                        .answers()
                        .get(1);
        RecoveryRules.checkApi(RecoveryRules.factsOf(answer), answer.toString());
    }

    private static PracticeCluster start(RunbookPage.Part part, World world, Optional<Path> manager)
            throws Exception {
        if (manager.isPresent()) {
            return BootedCluster.start(world, manager.get(), part.version());
        }
        Settings settings = Settings.defaults().snapshotTakes(Duration.ofSeconds(1));
        return part.etcd()
                ? PracticeCluster.withEtcd(
                        world, settings, Optional.empty(), Optional.empty(), "", said -> {})
                : PracticeCluster.open(world, settings);
    }

    private static Optional<Path> etcdManager(RunbookPage.Part part) throws Exception {
        if (!part.runs().equals("etcd-manager")) {
            return Optional.empty();
        }
        try {
            Optional<Path> manager = Optional.of(EtcdManagers.needs(EtcdManagers.NEWEST));
            assumeTrue(
                    EtcdProgram.installed().stream()
                            .anyMatch(etcd -> etcd.version().startsWith(part.version())),
                    "etcd " + part.version() + " is not on the PATH");
            return manager;
        } catch (TestAbortedException lacks) {
            if (isForCi(part) && Programs.lacks().isEmpty()) {
                return Optional.of(BootedCluster.STUB_MANAGER);
            }
            if (part.commands().stream().map(c -> c.text()).anyMatch(NEEDS_SHELL.asPredicate())) {
                throw lacks;
            }
            System.err.println(part + " runs on simulated nodes: " + lacks.getMessage());
            return Optional.empty();
        }
    }

    static void mustHaveTools(RunbookPage.Part part) {
        String typed =
                part.commands().stream()
                                .map(RunbookPage.Command::text)
                                .collect(Collectors.joining("\n"))
                        + (part.incident().isEmpty()
                                ? ""
                                : RepositoryTest.read(
                                        Checkout.root().resolve(part.incident().split(" ")[0])));
        TOOLS.forEach((tool, get) -> {
            boolean isUsed =
                    switch (tool) {
                        case "etcd" -> part.etcd();
                        case "aws", "curl", "jq" ->
                                typed.contains("runbooks/commands.sh")
                                        || typed.contains(tool + " ");
                        default -> typed.contains(tool + " ");
                    };
            assumeTrue(
                    !isUsed || PracticeFixture.isInstalled(tool),
                    part + " needs " + tool + ": " + get);
        });
    }

    static void compare(RunbookPage.Part part, List<List<String>> answers) throws IOException {
        List<Executable> checks = new ArrayList<>();
        Iterator<List<String>> remaining = answers.iterator();
        StringBuilder transcript = new StringBuilder();
        for (RunbookPage.Block block : part.blocks()) {
            List<String> output = new ArrayList<>();
            for (int n = 0; n < block.commands().size() && remaining.hasNext(); n++) {
                output.addAll(remaining.next());
            }
            String session = "$ " + block.text() + "\n" + String.join("\n", output) + "\n\n";
            transcript.append(session);
            String context = part.page() + ":" + block.end() + "\n" + session;
            Optional<String> missing = OutputExcerpt.missingLine(block.shown(), output);
            checks.add(
                    () -> assertEquals(block.failures(), RunbookShell.failures(output), context));
            checks.add(() ->
                    assertTrue(
                            missing.isEmpty(),
                            () -> "No line '" + missing.get() + "' at " + context));
        }
        Files.writeString(transcriptFile(part, ""), transcript);
        assertAll(checks);
    }

    private static Path transcriptFile(RunbookPage.Part part, String suffix) throws IOException {
        Path transcripts = Files.createDirectories(Checkout.root().resolve("target/runbooks"));
        String name =
                Path.of(part.toString()).getFileName().toString().replaceAll("\\.md|[: ]", "-");
        return transcripts.resolve(name + suffix + ".txt");
    }

    private static void checkStubs(RunbookPage.Part part, Map<Integer, List<String>> stubCalls) {
        List<String> refused =
                stubCalls.values().stream()
                        .flatMap(List::stream)
                        .filter(call -> call.startsWith("refused: "))
                        .toList();
        assertEquals(List.of(), refused, part + " makes calls that no stub implements");
    }
}
