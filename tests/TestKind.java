import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Kinds of test classes. They say what runs every day, and what may run side by side. */
enum TestKind {
    RULES(
            "rules and tables",
            true,
            Pace.COMPUTES,
            """
            DecisionsTest EtcdLogTest HistoriesTest JudgedTest LauncherTest RepositoryTest
            RestoreChoiceTest RestoreDecisionsTest RunbookFormTest StartOrderTest
            TagsAndSetsTablesTest WordsTest WrittenDecisionsTest
            """),
    COMMANDS("commands against the practice cloud", true, Pace.COMPUTES, ""),
    LAUNCHER(
            "the launcher and this program",
            false,
            Pace.COMPUTES,
            """
            CatalogStartTest CatalogTest JbangBootstrapTest JbangFetchTest LauncherHelpTest PackageTest RunTestsTest StyleTest TestBuildTest TrainingRunTest
            """),
    SURROUNDINGS(
            "files, streams, terminals and policies",
            false,
            Pace.COMPUTES,
            """
            CommandLineTest CompletionTest FuzzTest IamPolicyTest OutputFileTest PageTest
            PrintedTextTest ProvedByDataTest ScheduledSnapshotsTest ScheduledTest StreamsTest
            UntrustedTagsTest UserErrorsTest
            """),
    CLOUD(
            "the practice cloud beside moto",
            false,
            Pace.COMPUTES,
            """
            EbsDirectTest JournalTest MotoTest PracticeCloudTest PracticeFaultsTest
            PracticeInstancesTest PracticeS3Test PracticeVolumesTest PracticeWebPagesTest
            RefereeMutantTest RefereeTest
            """),
    ETCD(
            "real etcd and game days",
            false,
            Pace.WAITS,
            """
            DiskTest EtcdManagerDaysTest EtcdManagerLivesTest
            EtcdManagerRemediesTest ExportTest Ext4ImagesTest GameDayTest
            InspectImagesTest PracticeEtcdTest QuorumFromSnapshotsTest SurvivorsTest
            """),
    PAGES(
            "runbooks and other pages",
            false,
            Pace.WAITS,
            """
            NodeAccessTest ReadmeTest RunbookCommandsTest RunbookSafetyTest RunbookTest
            SimulatedNodeTest
            """),
    KUBERNETES("real kubelets", false, Pace.ALONE, "KubernetesRecoveryTest RealNodeTest");

    /** What a class does most of the time. */
    enum Pace {
        /** One class for each processor. */
        COMPUTES,
        /** Many classes beside those that compute. */
        WAITS,
        /** Nothing else at the same time. */
        ALONE
    }

    /** Where nothing is known of an earlier run, as in CI, these begin first. */
    static final Set<String> LONG =
            Set.of(
                    "EtcdManagerRemediesTest",
                    "GameDayTest",
                    "QuorumFromSnapshotsTest",
                    "RefereeTest",
                    "RunbookTest");

    /** Long tests of everyday classes, and everyday tests of the others. */
    private static final Map<String, List<String>> EXCEPTIONS =
            Map.of(
                    "CopySnapshotsTest", List.of("a_set_comes_into_another_account"),
                    "JbangBootstrapTest", List.of("arguments_pass_unchanged", "an_edited_source"),
                    "PruneSnapshotsTest", List.of("killed_at_any_call"));

    private final String title;
    private final boolean isEveryday;
    private final Pace pace;
    private final Set<String> classes;

    TestKind(String title, boolean isEveryday, Pace pace, String classes) {
        this.title = title;
        this.isEveryday = isEveryday;
        this.pace = pace;
        this.classes = classes.isBlank() ? Set.of() : Set.of(classes.strip().split("\\s+"));
    }

    /** A class that stands nowhere tests a command, as most do. */
    static TestKind of(String type) {
        return Arrays.stream(values())
                .filter(kind -> kind.classes.contains(type))
                .findFirst()
                .orElse(COMMANDS);
    }

    /**
     * Words of {@code Class.method}: these tests are everyday tests if the others of the class are
     * not.
     */
    static List<String> exceptions(String type) {
        return EXCEPTIONS.getOrDefault(type, List.of());
    }

    static String leftOut() {
        return Arrays.stream(values())
                .filter(kind -> !kind.isEveryday)
                .map(kind -> kind.title)
                .collect(Collectors.joining(", "));
    }

    Set<String> classes() {
        return classes;
    }

    String title() {
        return title;
    }

    boolean isEveryday() {
        return isEveryday;
    }

    Pace pace() {
        return pace;
    }
}
