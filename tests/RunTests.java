///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION The project's own tests
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
//SOURCES TestBuild.java
//SOURCES TestClasses.java
//SOURCES TestCompiler.java
//SOURCES TestEvent.java
//SOURCES TestKind.java
//SOURCES TestListener.java
//SOURCES TestProcess.java
//SOURCES TestReport.java
//SOURCES TestSchedule.java
//SOURCES TestTask.java
//SOURCES TestWorker.java
//DEPS org.junit.jupiter:junit-jupiter:6.1.3
//DEPS org.junit.platform:junit-platform-launcher:6.1.3
// What follows is for the tests and what they test. This program compiles them itself.
//DEPS software.amazon.awssdk:ec2:2.59.7@fatjar
//DEPS software.amazon.awssdk:aws-query-protocol:2.59.7
//DEPS software.amazon.awssdk:url-connection-client:2.59.7
//DEPS software.amazon.awssdk:sts:2.59.7@fatjar
//DEPS software.amazon.awssdk:kms:2.59.7@fatjar
//DEPS software.amazon.awssdk:sso:2.59.7@fatjar
//DEPS software.amazon.awssdk:ssooidc:2.59.7@fatjar
//DEPS software.amazon.awssdk:signin:2.59.7@fatjar
//DEPS software.amazon.awssdk:aws-json-protocol:2.59.7
//DEPS software.amazon.awssdk:s3:2.59.7@fatjar
//DEPS software.amazon.awssdk:aws-xml-protocol:2.59.7
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-nop:2.0.20
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1
//DEPS com.fasterxml.jackson.core:jackson-core:2.23.1
//DEPS com.fasterxml.jackson.core:jackson-annotations:2.23

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Compiles the tests and runs them, several classes at a time. Ends with the counts alone on
 * stdout, and 0; 1 when a test failed; 2 when none ran. A test that hangs or ends its JVM has
 * failed.
 */
public final class RunTests {
    /**
     * Beside all other tests on two processors, one that builds a catalog has taken 20 minutes.
     * Whoever sets LIVES may want a run that takes many hours.
     */
    static final Duration LONGEST =
            System.getenv("LIVES") == null ? Duration.ofMinutes(40) : Duration.ofDays(1);

    static final int NONE_RAN = 2;

    private static final String HELP =
            """
            Usage: LAUNCHER test [WORD... | --all | --rest]

              (nothing)  the everyday run: decisions, and every command against the practice cloud
              WORD...    the tests whose Class.method holds one of the words
              --all      every test, with real etcd, every page and every game day
              --rest     what the everyday run leaves out

            Exit codes: 0 all passed, 1 a test failed, 2 none ran\
            """;

    private final Path root;
    private final TestClasses classes;
    private final TestReport report = new TestReport(System.out, System.err);

    private RunTests(Path root) throws Exception {
        this.root = root;
        this.classes = TestClasses.below(root);
    }

    public static void main(String[] args) throws Exception {
        RunTests run = new RunTests(root());
        String option = args.length == 0 ? "" : args[0];
        if (!option.startsWith("-")) {
            run.run(args.length == 0 ? run.everyday() : run.classes.holding(List.of(args)));
        } else if (option.equals("--here")) {
            run.runHere(run.classes.holding(Arrays.asList(args).subList(1, args.length)));
        } else if (option.equals("--all") && args.length == 1) {
            run.run(run.classes.holding(List.of()));
        } else if (option.equals("--rest") && args.length == 1) {
            run.run(run.classes.rest());
        } else if (option.matches("-h|--help")) {
            System.out.println(HELP.replace("LAUNCHER", launcher()));
            return;
        } else {
            String given = String.join(" ", args);
            System.err.println(
                    "Error: the tests know no " + given + "\nTry: " + launcher() + " test --help");
            System.exit(NONE_RAN);
        }
        System.exit(run.report.end());
    }

    private List<TestTask> everyday() {
        report.addNote("Left out: " + TestKind.leftOut() + ".");
        report.addNote("To run everything: " + launcher() + " test --all");
        return classes.everyday();
    }

    /**
     * In this JVM, with the classes that it has: those of {@code tests/bench/mutants} hold a
     * mistake.
     */
    private void runHere(List<TestTask> tasks) {
        keepAwayFromAws();
        for (TestTask task : tasks) {
            TestListener.run(task, LONGEST, event -> report.accept(task, event));
        }
    }

    private void run(List<TestTask> tasks) throws Exception {
        report.begin(tasks.size());
        if (tasks.isEmpty()) {
            return;
        }
        String own =
                Path.of(RunTests.class.getProtectionDomain().getCodeSource().getLocation().toURI())
                        .toString();
        String libraries =
                System.getProperty("java.class.path").replace(own + File.pathSeparator, "");
        // The launcher and JBang keep this program where only its user can write.
        Path cache = Path.of(own).resolveSibling("tests");
        TestBuild build = new TestBuild(root, cache, libraries);
        String compiled;
        try {
            compiled = build.classes(tasks.stream().map(TestTask::source).toList()).toString();
        } catch (TestCompiler.Refused refused) {
            report.refused(refused.getMessage());
            return;
        }
        String classPath = String.join(File.pathSeparator, compiled, libraries, own);
        TestSchedule schedule =
                new TestSchedule(
                        givesWay -> TestProcess.start(root, classPath, LONGEST, givesWay),
                        report,
                        cache.resolve("times"));
        schedule.run(tasks);
    }

    /** The checkout of the launcher that was typed, or else the one where we are. */
    private static Path root() {
        Path launcher =
                Path.of(System.getenv().getOrDefault("JBANG_LAUNCH_CMD", "")).toAbsolutePath();
        for (Path from : List.of(launcher, Path.of("").toAbsolutePath())) {
            for (Path folder = from; folder != null; folder = folder.getParent()) {
                if (Files.exists(folder.resolve("tests/RunTests.java"))) {
                    return folder;
                }
            }
        }
        System.err.println(
                "Error: the tests need their checkout\n"
                        + "Try: git clone, and this command in the clone");
        System.exit(NONE_RAN);
        throw new IllegalStateException();
    }

    private static String launcher() {
        return System.getenv().getOrDefault("ETCD_OPS_LAUNCHER", "jbang");
    }

    /**
     * Scripts run inside this process find these before any profile of the person at the keyboard.
     */
    static void keepAwayFromAws() {
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        System.setProperty("aws.region", "eu-central-1");
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", "/nonexistent");
        System.setProperty("aws.sharedCredentialsFile", "/nonexistent");
    }
}
