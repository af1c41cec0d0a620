///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION The project's own tests
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates the arguments of {@code ./jbang test} into Maven calls and prints the totals. */
public final class MavenTests {
    private static final int FAILED = 1;
    private static final int NONE_RAN = 2;

    private static final String HELP =
            """
            Usage: %s test [WORD... | --all | --rest | --ci]

              (nothing)  the everyday tests, which need only a JDK and Maven
              WORD...    the tests whose Class.method contains one of the words
              --all      every test
              --rest     every test except the everyday tests
              --ci       the tests that .ci/run adds to the everyday tests

            Exit codes: 0 all passed, 1 a test failed, 2 no test ran
            """;

    /** Surefire's closing line. The line for a single class continues with its duration. */
    private static final Pattern TOTALS =
            Pattern.compile(
                    "Tests run: (\\d+), Failures: (\\d+), Errors: (\\d+), Skipped: (\\d+)$");

    private static final Stage BUILD = Stage.of("test-compile");
    private static final Stage ALONE =
            Stage.of("surefire:test", "-Dgroups=alone", "-DexcludedGroups=", "-DforkCount=1");

    /** The arguments of Maven calls that run at the same time. */
    private record Stage(List<List<String>> calls) {
        static Stage of(String... arguments) {
            return new Stage(List.of(List.of(arguments)));
        }
    }

    private final Path root;
    private int passed;
    private int failed;
    private int skipped;

    private MavenTests(Path root) {
        this.root = root;
    }

    public static void main(String[] args) throws InterruptedException {
        String launcher = System.getenv().getOrDefault("ETCD_OPS_LAUNCHER", "jbang");
        if (List.of(args).contains("-h") || List.of(args).contains("--help")) {
            System.out.print(HELP.formatted(launcher));
            return;
        }
        List<Stage> stages = stages(List.of(args));
        if (stages.isEmpty()) {
            exit("unknown arguments: " + String.join(" ", args), launcher + " test --help");
        }
        Optional<Path> root = checkout();
        if (root.isEmpty()) {
            exit("the tests need a checkout", "git clone, then run this command in the clone");
        }
        MavenTests tests = new MavenTests(root.get());
        try {
            // After a compile error, the next stages would test the classes of an earlier build.
            tests.run(stages.get(0));
            boolean isBuilt = tests.failed == 0;
            for (int n = 1; isBuilt && n < stages.size(); n++) {
                tests.run(stages.get(n));
            }
        } catch (IOException failure) {
            exit("running Maven: " + failure.getMessage(), "sudo apt-get install maven");
        }
        System.exit(tests.printTotals());
    }

    /** Empty if the arguments are invalid. */
    private static List<Stage> stages(List<String> args) {
        return switch (String.join(" ", args)) {
            case "" -> List.of(Stage.of("test"));
            case "--ci" -> List.of(BUILD, sideBySide("ci", "1.5C"));
            case "--all" -> List.of(BUILD, sideBySide("none() | any()", "1C"), ALONE);
            case "--rest" -> List.of(BUILD, sideBySide("any()", "1C"), ALONE);
            default -> {
                if (args.stream().anyMatch(word -> word.startsWith("-"))) {
                    yield List.of();
                }
                String test =
                        "-Dtest="
                                + args.stream()
                                        .map(MavenTests::patternFor)
                                        .collect(Collectors.joining(","));
                yield List.of(Stage.of("test", test, "-DforkCount=1"));
            }
        };
    }

    /** Tests on nodes wait for minutes, so they start at once and run alongside the others. */
    private static Stage sideBySide(String tags, String forks) {
        List<String> onNodes =
                List.of(
                        "surefire:test",
                        "-Dgroups=nodes & (" + tags + ")",
                        "-DexcludedGroups=",
                        "-DforkCount=1",
                        "-DtempDir=surefire-nodes",
                        "-Djunit.jupiter.execution.parallel.mode.classes.default=concurrent",
                        "-Djunit.jupiter.execution.parallel.config.fixed.parallelism=2");
        List<String> others =
                List.of(
                        "surefire:test",
                        "-Dgroups=" + tags,
                        "-DexcludedGroups=nodes,alone",
                        "-DforkCount=" + forks);
        return new Stage(List.of(onNodes, others));
    }

    /** Surefire's pattern for the tests whose Class.method contains the word. */
    private static String patternFor(String word) {
        if (word.contains(".")) {
            return "*" + word.replace('.', '#') + "*";
        }
        return "*" + word + "*,*Test#*" + word + "*";
    }

    /** The checkout of the launcher that was typed, or else the one around this directory. */
    private static Optional<Path> checkout() {
        return Stream.of(System.getenv().getOrDefault("JBANG_LAUNCH_CMD", ""), "")
                .map(start -> Path.of(start).toAbsolutePath())
                .flatMap(start -> Stream.iterate(start, at -> at != null, Path::getParent))
                .filter(folder -> Files.exists(folder.resolve("tests/MavenTests.java")))
                .findFirst();
    }

    private void run(Stage stage) throws IOException, InterruptedException {
        List<Thread> followers = new ArrayList<>();
        for (List<String> arguments : stage.calls()) {
            Process maven = startMaven(arguments);
            followers.add(new Thread(() -> follow(maven)));
        }
        followers.forEach(Thread::start);
        for (Thread follower : followers) {
            follower.join();
        }
    }

    private Process startMaven(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("mvn", "-B", "--no-transfer-progress"));
        command.addAll(List.of("-f", "tests/pom.xml"));
        command.addAll(List.of("-DfailIfNoTests=false", "-Dsurefire.failIfNoSpecifiedTests=false"));
        command.addAll(arguments);
        if (System.getenv("LIVES") != null) {
            command.add("-Djunit.jupiter.execution.timeout.default=1d");
        }
        ProcessBuilder builder = new ProcessBuilder(command).directory(root.toFile());
        // Tests see the same environment here as under plain Maven or an IDE.
        builder.environment().keySet().removeAll(List.of("ETCD_OPS_LAUNCHER", "JBANG_LAUNCH_CMD"));
        // The optimizing compiler costs more than it saves in a short build.
        builder.environment().putIfAbsent("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        Process maven = builder.redirectErrorStream(true).start();
        Runtime.getRuntime().addShutdownHook(new Thread(maven::destroy));
        return maven;
    }

    private void follow(Process maven) {
        int failures = maven.inputReader().lines().mapToInt(this::forward).sum();
        // A compile error or a crashed JVM is a failure that no total reports.
        if (maven.onExit().join().exitValue() != 0 && failures == 0) {
            count(0, 1, 0);
        }
    }

    /** Returns the number of failures that the line reports. */
    private int forward(String line) {
        System.err.println(line);
        Matcher totals = TOTALS.matcher(line);
        if (!totals.find()) {
            return 0;
        }
        int newlyFailed = Integer.parseInt(totals.group(2)) + Integer.parseInt(totals.group(3));
        int newlySkipped = Integer.parseInt(totals.group(4));
        count(
                Integer.parseInt(totals.group(1)) - newlyFailed - newlySkipped,
                newlyFailed,
                newlySkipped);
        return newlyFailed;
    }

    private synchronized void count(int newlyPassed, int newlyFailed, int newlySkipped) {
        passed += newlyPassed;
        failed += newlyFailed;
        skipped += newlySkipped;
    }

    /** Returns the exit code. */
    private int printTotals() {
        String skips = skipped == 0 ? "" : ", " + skipped + " skipped";
        System.out.println(passed + " passed, " + failed + " failed" + skips);
        if (failed > 0) {
            return FAILED;
        }
        return passed == 0 ? NONE_RAN : 0;
    }

    private static void exit(String error, String tryCommand) {
        System.err.println("Error: " + error + "\nTry: " + tryCommand);
        System.exit(NONE_RAN);
    }
}
