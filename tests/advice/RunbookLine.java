package advice;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import runbooks.RunbookPage;

import support.Processes;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A command line that calls AWS, from a block or a sentence of a runbook. */
record RunbookLine(String text) {
    /** Stands for the id of the plan that the line shows without --yes. */
    static final String PLAN = "PLAN";

    private static final Pattern LINE = Pattern.compile("\\./jbang ([a-z][^`\n]*)");

    /** They call no AWS API, or only name a command that needs arguments. */
    private static final String WITHOUT_CALLS =
            "(scheduled|package|game-day)\\b.*|.*--(version|iam-policy).*|inspect-snapshot";

    /** What the runbooks read from earlier reports. */
    private static final String FUNCTIONS =
            """
            set -eu
            as_planned() { echo "${PLANNED_SET:+--set $SET}" --yes --plan PLAN; }
            backup_store() { echo "$BACKUP_STORE"; }
            jq() { case $* in *.sets*) echo "$SET" ;; *.restore*) echo "$RESTORE" ;; esac; }
            """;

    /** The words that a sentence leaves to the reader, and the variables that stand for them. */
    private static final Map<String, String> PLACEHOLDERS =
            Map.of(
                    "\"\\$TRIAL.invalid\"| NAME\\b", " \\$KOPS_CLUSTER_NAME",
                    " s3://BUCKET", " \\$KOPS_STATE_STORE",
                    " SET\\b", " \\$SET",
                    " SNAP(SHOT)?\\b(\\.\\.\\.)?", " \\$SNAP",
                    " vol-\\.\\.\\.", " \\$VOLUME",
                    " i-\\.\\.\\.", " \\$NODE");

    static List<RunbookLine> all() {
        return RunbookPage.all()
                .filter(page -> page.name().startsWith("runbooks/"))
                .flatMap(page -> in(String.join("\n", page.lines())))
                .filter(text -> !text.matches(WITHOUT_CALLS))
                .distinct()
                .sorted()
                .map(RunbookLine::new)
                .toList();
    }

    private static Stream<String> in(String page) {
        String commands =
                page.replaceAll("(?s)```text.*?```", "")
                        .replaceAll("\\\\\n\\s*", "")
                        .replaceAll("\\$\\(\\./jbang [^|]*\\| ", "\\$(");
        return LINE.matcher(commands)
                .results()
                .map(match -> match.group(1).replaceFirst("( &&| \\|| >|;).*", ""))
                .map(line -> line.replaceAll(" (-o table|--report \\S+|--profile \\S+)", ""))
                .map(line -> line.replaceAll("--plan \"\\$\\(.*\\)\"", "--plan " + PLAN))
                .map(line -> line.replaceAll("as_planned \\S+\"", "as_planned"))
                .map(line -> line.replace(":?}", "}").replaceAll("\\$\\{(\\w+)}", "\\$$1"))
                .map(line -> line.replaceAll("\\$(SAVED|POINT)", "\\$SET"));
    }

    /** As the shell expands it. A variable without a value fails the test. */
    List<String> words(Map<String, String> values) {
        String line = text;
        for (Map.Entry<String, String> placeholder : PLACEHOLDERS.entrySet()) {
            line = line.replaceAll(placeholder.getKey(), placeholder.getValue());
        }
        String settings =
                values.entrySet().stream()
                        .map(value -> value.getKey() + "='" + value.getValue() + "'\n")
                        .collect(Collectors.joining());
        String planned =
                text.startsWith("restore-volume") && !text.matches(".*--(empty|rollback).*")
                        ? "1"
                        : "";
        String script =
                settings + "PLANNED_SET=" + planned + "\n" + FUNCTIONS + "printf '%s\\n' " + line;
        Processes.Ended shell =
                assertDoesNotThrow(() -> Processes.run(Path.of("/"), "sh", "-c", script));
        assertEquals("", shell.err(), text);
        return shell.out().lines().toList();
    }

    @Override
    public String toString() {
        return text;
    }
}
