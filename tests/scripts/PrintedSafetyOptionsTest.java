package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import picocli.CommandLine;

import practice.Cloud;
import practice.Fault;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A command that prints itself again keeps every retention and protection option. */
class PrintedSafetyOptionsTest {
    private static final String C = Worlds.CLUSTER;
    private static final String PRUNE = "prune-snapshots";
    private static final String COPY = "copy-snapshots";
    private static final String SNAPSHOT = "snapshot-all";
    private static final String VERIFY = "verify-snapshots";
    private static final World EMPTY = World.empty("empty", "nothing", Worlds.REGION);
    private static final World THREE = Worlds.named("three-masters");

    private static final Map<String, List<String>> OPTIONS =
            Map.of(
                    PRUNE,
                    List.of(
                            "--keep-last 2",
                            "--keep-hourly 1",
                            "--keep-daily=1",
                            "--keep-weekly 1",
                            "--keep-monthly 1",
                            "--keep-within 30min",
                            "--keep-set h1",
                            "--keep-set h3",
                            "--max-delete 3",
                            "--max-age 5h"),
                    COPY,
                    List.of("--lock 7", "--kms-key alias/backups"),
                    SNAPSHOT,
                    List.of("--lock 7", "--max-skew 30s", "--keep-for 7d"),
                    VERIFY,
                    List.of(
                            "--max-age 5h",
                            "--max-skew 30s",
                            "--max-backup-age 5h",
                            "--state-store s3://my-kops-state"));

    /** A run, the exit code that shows it took the intended path, and what AWS does to it. */
    record Run(String command, String words, World world, int exit, Consumer<Cloud> setUp) {
        Run(String command, String words, World world, int exit) {
            this(command, words, world, exit, cloud -> {});
        }

        @Override
        public String toString() {
            return command + " " + words + " exits " + exit;
        }
    }

    private static World withSets(World world) {
        World with = world;
        for (int hours = 1; hours <= 5; hours++) {
            with = with.plus(CopyRetentionTest.set(hours));
        }
        return with;
    }

    private static Consumer<Cloud> denying(String action) {
        return cloud -> cloud.fault(Fault.next(1000, action, Fault.Kind.DENIED));
    }

    static Stream<Run> runs() {
        World live = withSets(THREE);
        World gone = withSets(EMPTY);
        World copies = CopyRetentionTest.backupRegion(1, 2, 3, 4, 5);
        Consumer<Cloud> oneSnapshotFails =
                cloud -> cloud.fault(Fault.next("CreateSnapshots", Fault.Kind.DENIED));
        return Stream.of(
                new Run(PRUNE, "", live, 0),
                new Run(PRUNE, "", copies, 0),
                new Run(PRUNE, "--yes", gone, 20),
                new Run(PRUNE, "--deleted-cluster", gone, 0),
                new Run(PRUNE, "--yes --plan 000000000000", live, 20),
                new Run(PRUNE, "--keep-set hh2 --yes", live, 20),
                new Run(PRUNE, "--yes", live, 21, denying("DeleteSnapshot")),
                new Run(PRUNE, "--yes", live, 22, denying("DescribeVolumes")),
                new Run(COPY, "--to-region eu-west-1", live, 0),
                new Run(COPY, "--to-region eu-west-1 --set hh2", live, 20),
                new Run(COPY, "--to-region eu-west-1 --yes --plan 000000000000", live, 20),
                new Run(COPY, "--to-region eu-west-1 --yes", live, 22, denying("CopySnapshot")),
                new Run(SNAPSHOT, "--dry-run", THREE, 0),
                new Run(SNAPSHOT, "", THREE, 21, oneSnapshotFails),
                new Run(SNAPSHOT, "", THREE, 22, denying("CreateSnapshots")),
                new Run(VERIFY, "", live, 22, denying("DescribeVolumes")));
    }

    @ParameterizedTest
    @MethodSource("runs")
    void a_printed_command_keeps_the_options(Run run) {
        List<String> options = OPTIONS.get(run.command());
        String typed = "--cluster " + C + " -o table " + String.join(" ", options);
        try (Cloud cloud = Cloud.start(run.world(), RestoreFixture.quick())) {
            run.setUp().accept(cloud);
            Harness.Ran ran = run(cloud, run.command(), typed + " " + run.words());
            assertEquals(run.exit(), ran.code(), ran.shown());
            List<String> printed = printed(ran, run.command());
            assertFalse(printed.isEmpty(), ran.shown());
            for (String command : printed) {
                for (String option : options) {
                    assertTrue((command + " ").contains(option + " "), option + " in " + command);
                }
            }
        }
    }

    @Test
    void the_test_covers_every_such_option() {
        Map<String, Object> commands =
                Map.of(
                        PRUNE, new PruneSnapshots(),
                        COPY, new CopySnapshots(),
                        SNAPSHOT, new SnapshotAll(),
                        VERIFY, new VerifySnapshots());
        List<String> untested = new ArrayList<>();
        commands.forEach((name, command) -> {
            String tested = String.join(" ", OPTIONS.get(name));
            new CommandLine(command)
                    .getCommandSpec().optionsMap().keySet().stream()
                            .filter(option -> option.matches("--(keep|max|lock|kms).*"))
                            .filter(option -> !tested.contains(option))
                            .forEach(untested::add);
        });
        assertEquals(List.of(), untested);
    }

    @Test
    void a_guessed_option_is_not_offered_with_yes() {
        try (Cloud cloud = Cloud.start(THREE, RestoreFixture.quick())) {
            Harness.Ran ran =
                    run(cloud, PRUNE, "--cluster " + C + " --keep-last 2 --min-age 7d --yes");
            String guess = printed(ran, PRUNE).get(0);
            assertTrue(ran.err().contains("Did you mean --max-age?"), ran.err());
            assertFalse(guess.contains("--yes"), guess);
        }
    }

    private static List<String> printed(Harness.Ran ran, String command) {
        return ran.shown().lines().filter(line -> line.contains("jbang " + command)).toList();
    }

    private static Harness.Ran run(Cloud cloud, String command, String typed) {
        String[] words = typed.strip().split(" ");
        Harness harness = Harness.in(cloud);
        return switch (command) {
            case PRUNE -> harness.prune(words);
            case COPY -> harness.copySnapshots(words);
            case SNAPSHOT -> harness.snapshotAll(words);
            default -> harness.verifySnapshots(words);
        };
    }
}
