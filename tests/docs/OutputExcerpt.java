package docs;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks that the output shown on a page is an excerpt of real output: its lines must occur in the
 * same order. A line {@code ...} marks omitted lines, and {@code " ..."} the omitted end of a line.
 */
public final class OutputExcerpt {
    private static final String OMITTED = "...";

    /** Values that differ from run to run. */
    private static final Pattern VARIABLE =
            Pattern.compile(
                    String.join(
                            "|",
                            "(?<=\\b(?:vol|snap|i)-)[0-9a-f]{17}",
                            "(?<=plan )[0-9a-f]{12}",
                            "\\b\\d{8}T\\d{6}Z(?:-[0-9a-f]{4})?",
                            "\\b\\d{4}-\\d\\d-\\d\\d(?:[T ]\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?Z?)?",
                            "(?<= \\d\\d:\\d\\d:\\d\\d) +\\d+(?= )", // a size in aws s3 ls
                            "(?<=-)\\d{8}-\\d{6}\\b", // in a snapshot set name
                            "(?<=Z-)\\d{6}\\b",
                            "\\b\\d+(?:\\.\\d+)? ?(?:ms|s|min|m|h|d|(?:second|minute|hour|day)s?)\\b",
                            "\\b\\d+(?:\\.\\d+)? ?(?:bytes|[kKMG]i?B)\\b",
                            "(?<=revision )\\d+",
                            "(?<=127\\.0\\.0\\.1:)\\d+",
                            "/tmp/\\S+"));

    private OutputExcerpt() {}

    /** The first line of the excerpt that the output lacks. */
    public static Optional<String> missingLine(List<String> excerpt, List<String> output) {
        List<String> rest = output.stream().map(OutputExcerpt::normalized).toList();
        int position = 0;
        for (String line : excerpt) {
            String wanted = normalized(line);
            if (wanted.isEmpty() || wanted.equals(OMITTED)) {
                continue;
            }
            while (position < rest.size() && !matches(wanted, rest.get(position))) {
                position++;
            }
            if (position == rest.size()) {
                return Optional.of(line);
            }
            position++;
        }
        return Optional.empty();
    }

    private static boolean matches(String wanted, String line) {
        return wanted.endsWith(" " + OMITTED)
                ? line.startsWith(wanted.substring(0, wanted.length() - OMITTED.length()).strip())
                : line.equals(wanted);
    }

    /** Spaces are collapsed, because the width of a column depends on its values. */
    private static String normalized(String line) {
        return VARIABLE.matcher(line).replaceAll("*").strip().replaceAll(" +", " ");
    }
}
