///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION The project's own tests
//JAVA 25+
//SOURCES support/TestPart.java
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC

import support.TestPart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    private static final String LAUNCHER =
            System.getenv().getOrDefault("ETCD_OPS_LAUNCHER", "jbang");

    private static final String HELP =
            """
            Usage: %s test [WORD... | --part NAME | --all | --rest | --ci]

              (nothing)    the everyday tests, which need only a JDK and Maven
              WORD...      the tests whose Class.method contains one of the words
              --part NAME  one part of the tests; CONTRIBUTING.md describes them
              --all        every part, one after the other
              --rest       the same without the everyday tests
              --ci         the tests that .ci/run adds to the everyday tests

            Parts:
            %s

            Exit codes: 0 all passed, 1 a test failed, 2 no test ran
            """;

    /** Surefire's closing line. The line for a single class continues with its duration. */
    private static final Pattern TOTALS =
            Pattern.compile(
                    "Tests run: (\\d+), Failures: (\\d+), Errors: (\\d+), Skipped: (\\d+)$");

    private static final List<String> BUILD = List.of("test-compile");
    private static final List<String> TWO_CLASSES_AT_ONCE =
            List.of(
                    "-DforkCount=1",
                    "-Djunit.jupiter.execution.parallel.mode.classes.default=concurrent");
    private static final String EVERY_TEST = "none() | any()";
    private static final String TAGGED = "any()";

    private record Totals(int passed, int failed, int skipped) {
        static final Totals NONE = new Totals(0, 0, 0);

        Totals plus(Totals other) {
            return new Totals(
                    passed + other.passed, failed + other.failed, skipped + other.skipped);
        }

        int exitCode() {
            if (failed > 0) {
                return FAILED;
            }
            return passed == 0 ? NONE_RAN : 0;
        }

        @Override
        public String toString() {
            String skips = skipped == 0 ? "" : ", " + skipped + " skipped";
            return passed + " passed, " + failed + " failed" + skips;
        }
    }

    private final Path root;

    private MavenTests(Path root) {
        this.root = root;
    }

    public static void main(String[] args) {
        if (List.of(args).contains("-h") || List.of(args).contains("--help")) {
            System.out.print(HELP.formatted(LAUNCHER, partNames()));
            return;
        }
        Optional<Path> root = checkout();
        if (root.isEmpty()) {
            exit("the tests need a checkout", "git clone, then run this command in the clone");
        }
        try {
            Totals totals = new MavenTests(root.get()).run(List.of(args));
            System.out.println(totals);
            System.exit(totals.exitCode());
        } catch (IOException failure) {
            exit("running Maven: " + failure.getMessage(), "install Maven 3.10 or later");
        }
    }

    private Totals run(List<String> args) throws IOException {
        String line = String.join(" ", args);
        if (line.matches("--part([ =].*)?")) {
            return runParts(List.of(part(line.replaceFirst("--part.?", ""))), EVERY_TEST);
        }
        return switch (line) {
            case "" -> follow(startMaven(List.of("test")));
            case "--ci" -> runCi();
            case "--all" -> runParts(List.of(TestPart.values()), EVERY_TEST);
            case "--rest" -> runParts(List.of(TestPart.values()), TAGGED);
            default -> runMatching(args);
        };
    }

    private static TestPart part(String name) {
        Optional<TestPart> part = TestPart.named(name);
        if (part.isEmpty()) {
            exit(
                    "no part is named '" + name + "'. The parts are:\n" + partNames(),
                    LAUNCHER + " test --part " + TestPart.COMMANDS);
        }
        return part.get();
    }

    private static String partNames() {
        return Stream.of(TestPart.values())
                .map(part -> "  " + part)
                .collect(Collectors.joining("\n"));
    }

    private Totals runParts(List<TestPart> parts, String tags) throws IOException {
        Totals all = follow(startMaven(BUILD));
        if (all.failed() > 0) {
            return all; // Surefire would test the classes of an earlier build.
        }
        for (TestPart part : parts) {
            long start = System.nanoTime();
            Totals totals = follow(startMaven(callFor(part, tags)));
            Duration time = Duration.ofNanos(System.nanoTime() - start);
            System.out.printf(
                    "%s: %s in %d min %d s%n",
                    part, totals, time.toMinutes(), time.toSecondsPart());
            all = all.plus(totals);
        }
        return all;
    }

    private List<String> callFor(TestPart part, String tags) throws IOException {
        List<String> call = new ArrayList<>(List.of("surefire:test", "-Dgroups=" + tags));
        call.add("-Dtest=" + String.join(",", part.classes(root)));
        call.addAll(
                switch (part.pace()) {
                    case PER_CORE -> List.of("-DforkCount=1C");
                    case TWO_CLUSTERS -> TWO_CLASSES_AT_ONCE;
                    case ALONE -> List.of("-DforkCount=1");
                });
        return call;
    }

    /** Two clusters keep two cores busy, so the other tests run after them. */
    private Totals runCi() throws IOException {
        Totals build = follow(startMaven(BUILD));
        if (build.failed() > 0) {
            return build;
        }
        List<String> onNodes = new ArrayList<>(List.of("surefire:test", "-Dgroups=nodes & ci"));
        onNodes.add("-DexcludedGroups=");
        onNodes.addAll(TWO_CLASSES_AT_ONCE);
        Totals ofNodes = follow(startMaven(onNodes));
        List<String> others =
                List.of(
                        "surefire:test",
                        "-Dgroups=ci",
                        "-DexcludedGroups=nodes,alone",
                        "-DforkCount=1.5C");
        return follow(startMaven(others)).plus(ofNodes);
    }

    private Totals runMatching(List<String> words) throws IOException {
        if (words.stream().anyMatch(word -> word.startsWith("-"))) {
            exit("unknown arguments: " + String.join(" ", words), LAUNCHER + " test --help");
        }
        String tests = words.stream().map(MavenTests::patternFor).collect(Collectors.joining(","));
        return follow(startMaven(List.of("test", "-Dtest=" + tests, "-DforkCount=1")));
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

    /** Forwards Maven's output until it ends. */
    private static Totals follow(Process maven) {
        Totals totals =
                maven.inputReader()
                        .lines()
                        .peek(System.err::println)
                        .map(MavenTests::totalsIn)
                        .reduce(Totals.NONE, Totals::plus);
        // A compile error or a crashed JVM is a failure that no total reports.
        if (maven.onExit().join().exitValue() != 0 && totals.failed() == 0) {
            return totals.plus(new Totals(0, 1, 0));
        }
        return totals;
    }

    private static Totals totalsIn(String line) {
        Matcher totals = TOTALS.matcher(line);
        if (!totals.find()) {
            return Totals.NONE;
        }
        int failed = Integer.parseInt(totals.group(2)) + Integer.parseInt(totals.group(3));
        int skipped = Integer.parseInt(totals.group(4));
        return new Totals(Integer.parseInt(totals.group(1)) - failed - skipped, failed, skipped);
    }

    private static void exit(String error, String tryCommand) {
        System.err.println("Error: " + error + "\nTry: " + tryCommand);
        System.exit(NONE_RAN);
    }
}
