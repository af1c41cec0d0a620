package gameday;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;
import node.PracticeCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import practice.CommandRunner;
import practice.Settings;
import practice.World;
import practice.Worlds;
import output.Console;
import docs.RepositoryTest;
import runbooks.RunbookShell;
import scripts.GameDay;
import support.Checkout;
import support.EtcdManagers;
import support.Harness;

/**
 * Every game day with the newest real etcd-manager. ETCD_MANAGER_DAYS selects days by name, separated by commas, or {@code all}.
 * These also run with the older etcd-manager.
 */
@Tag("nodes")
@Execution(ExecutionMode.CONCURRENT)
class EtcdManagerDaysTest {
    private static final String WISHED = System.getenv().getOrDefault("ETCD_MANAGER_DAYS", "");

    @TempDir
    private static Path folder;

    private static boolean isWished(String name) {
        return WISHED.isEmpty() || List.of(WISHED.split(",")).contains("all") || List.of(WISHED.split(",")).contains(name);
    }

    private static Stream<String> versions() {
        return WISHED.isEmpty() ? Stream.of(EtcdManagers.NEWEST) : Stream.of(EtcdManagers.NEWEST, EtcdManagers.OLDER);
    }

    static Stream<String> versionsForBackup() {
        return isWished("backup") ? versions() : Stream.empty();
    }

    /** Both versions of etcd-manager; the older one does not replace an empty member by itself. */
    static Stream<Arguments> days() {
        return Scenarios.all().stream().map(Scenario::name)
                .filter(EtcdManagerDaysTest::isWished)
                .flatMap(name -> versions()
                        .filter(version -> version.equals(EtcdManagers.NEWEST)
                                || !List.of("survivor", "blank-third", "one-member").contains(name))
                        .map(version -> Arguments.of(name, version)));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("days")
    void with_the_real_etcd_manager_each_scenario_comes_to_its_end(String scenario, String version) throws Exception {
        Path manager = EtcdManagers.needs(version);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = new GameDay().run(new String[] {"--scenario", scenario, "--etcd-manager", manager.toString(),
                "--etcd-version", EtcdManagers.etcd(version), "-o", "json"},
                new Console(new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8), false, false, System.getenv(),
                        InstantSource.system()));
        String said = err.toString(StandardCharsets.UTF_8);
        assertEquals(0, code, said);
        JsonNode proof = new Harness.Ran(code, out.toString(StandardCharsets.UTF_8), said).json().get("proof");
        assertEquals(manager.getFileName().toString(), proof.get("etcd_manager").asString());
        assertTrue(proof.get("looked_again_after_ms").asInt() > 60_000, proof.toString());
    }

    /** The command of restore-s3-backup.md, after two members got blank volumes. */
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("versionsForBackup")
    void the_runbook_restores_a_backup_to_all_members(String version) throws Exception {
        Path manager = EtcdManagers.needs(version);
        Path ctl = EtcdManagers.ctl(version, folder);
        Matcher line = Pattern.compile("\n(restore_backup )\\S+\n").matcher(
                RepositoryTest.read(Checkout.root().resolve("runbooks/restore-s3-backup.md")));
        assertTrue(line.find(), "the page has no such line");
        World world = Worlds.named("three-masters");
        try (PracticeCluster cluster = PracticeCluster.withEtcd(world, Settings.defaults(), Optional.empty(),
                Optional.of(manager), EtcdManagers.etcd(version), said -> { })) {
            List<String> said = RunbookShell.run(List.of(
                    "PATH=" + ctl + ":$PATH",
                    ". runbooks/commands.sh && . tests/rehearsal/incidents/.incident && export BACKUPS=$(backup_store)",
                    "newest() { etcd-manager-ctl --backup-store=$BACKUPS list-backups 2>/dev/null | tail -n 1; }",
                    "is_new() { [ \"$(newest)\" != \"$old\" ]; }",
                    "etcdctl put /registry/namespaces/shop 'before the backup' && old=$(newest)",
                    // A new leader takes a backup at once.
                    "on_node $(nodes eu-central-1a) end_pods etcd-manager-main && wait_until 600 is_new",
                    "etcdctl put /registry/namespaces/too-late 'after the backup'",
                    "lose b c && blank_volume b && blank_volume c",
                    line.group(1) + "$(newest)",
                    "etcdctl get --prefix --keys-only /registry/",
                    "etcd-manager-ctl --backup-store=$BACKUPS list-commands 2>/dev/null"),
                    new CommandRunner(cluster.cloud(), world, cluster.environment(Worlds.CLUSTER)).settings(),
                    Files.createDirectory(folder.resolve("backup-" + version))).answers().stream()
                    .map(lines -> String.join("\n", lines)).toList();
            assertFalse(said.toString().contains("[exit "), said.toString());
            assertEquals("/registry/namespaces/shop", said.get(said.size() - 2).strip(), said.toString());
            assertEquals(1, said.get(said.size() - 1).lines().count(), "the command is done: " + said);
        }
    }
}
