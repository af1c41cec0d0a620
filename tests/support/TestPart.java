package support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parts of the test suite, in the order of {@code ./jbang test --all}. A part lists packages
 * and classes. A listed class does not belong to the part of its package.
 */
public enum TestPart {
    COMMANDS(
            Pace.PER_CORE,
            "advice aws cluster command docs history incidents output released report restore"
                    + " scripts steps store support tags"),
    INSPECT(Pace.PER_CORE, "etcd image inspect GoBackCostTest RestoreObjectsTest"),
    SCHEDULE(
            Pace.PER_CORE,
            "ScheduledTest ScheduledContainerTest ScheduledCopiesTest ScheduledSnapshotsTest ScheduledInCompanyTest"
                    + " ScheduleEditsTest ScheduleUpgradeTest"),
    YEAR(Pace.PER_CORE, "year"),
    LAUNCHER(Pace.PER_CORE, "launcher"),
    SIMULATOR(Pace.PER_CORE, "disk gameday practice referee"),
    HISTORIES(Pace.PER_CORE, "checks lives"),
    SHELL(Pace.PER_CORE, "runbooks"),
    RECOVER(Pace.PER_CORE, "nodes recovery"),
    RECOVER_RANDOM(
            Pace.PER_CORE,
            "CombinationsTest ComplicationsTest DamagedFilesTest EarlierActionsInModelTest"
                    + " CopyGridTest EarlierActionsTest FaultsDuringRecoveryTest"
                    + " LaterCopyGridTest RestoredLongAgoTest SalvageTest"),
    NODES_LOST(Pace.TWO_CLUSTERS, "AutoScalingOnNodesTest RebuildOnNodesTest RecoverOnNodesTest"),
    NODES_DAMAGED(
            Pace.TWO_CLUSTERS,
            "CausesOnNodesTest CombinationsOnNodesTest DamagedFilesOnNodesTest"
                    + " FailedVolumesOnNodesTest"),
    NODES_SERVING(
            Pace.TWO_CLUSTERS,
            "BackupsOnNodesTest RealNodesTest ServingOnNodesTest UpgradeOnNodesTest"),
    RUNBOOKS(Pace.TWO_CLUSTERS, "RunbookTest"),
    MANUAL_RECOVERY(
            Pace.TWO_CLUSTERS,
            "BlockedMemberOnNodesTest EtcdManagerRemediesTest RestoreByHandOnNodesTest"
                    + " RunbookSequencesTest"),
    GAME_DAYS(Pace.TWO_CLUSTERS, "EtcdManagerDaysTest EtcdManagerLivesTest"),
    KUBERNETES(Pace.ALONE, "KubernetesRecoveryTest RealNodeTest");

    /** How many of a part's tests run at once. */
    public enum Pace {
        PER_CORE,
        /** For tests tagged {@code nodes}. */
        TWO_CLUSTERS,
        /** For tests tagged {@code alone}. */
        ALONE
    }

    private final Pace pace;
    private final List<String> names;

    TestPart(Pace pace, String names) {
        this.pace = pace;
        this.names = List.of(names.split(" "));
    }

    public static Optional<TestPart> named(String name) {
        return Stream.of(values()).filter(part -> part.toString().equals(name)).findFirst();
    }

    public Pace pace() {
        return pace;
    }

    /** Its test classes in this checkout, such as {@code aws.RepliesTest}. */
    public List<String> classes(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve("tests"), 2)) {
            return files.filter(file -> file.toString().endsWith("Test.java"))
                    .filter(this::has)
                    .map(file -> packageOf(file) + "." + classOf(file))
                    .sorted()
                    .toList();
        }
    }

    private boolean has(Path file) {
        boolean isListed = Stream.of(values()).anyMatch(part -> part.names.contains(classOf(file)));
        return names.contains(isListed ? classOf(file) : packageOf(file));
    }

    private static String packageOf(Path file) {
        return file.getParent().getFileName().toString();
    }

    private static String classOf(Path file) {
        return file.getFileName().toString().replace(".java", "");
    }

    /** The name for {@code --part}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
