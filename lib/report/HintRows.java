package report;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a hint into sentences and commands. A command follows a colon or stands alone. One with a
 * placeholder, such as {@code NODE}, cannot be pasted and stays in its sentence.
 */
public final class HintRows {
    private static final String PROGRAM =
            "(?:[A-Z_]+=\\S+ |echo \\S+ \\| )*"
                    + "(?:\\. \\S*commands\\.sh|sh \\S*commands\\.sh|aws|kops|kubectl|etcd-manager-ctl"
                    + "|terraform|(?:\\S*/)?jbang)(?=[ ;]|$)";

    /** Commands of the nodes follow the file that has them, behind a semicolon. */
    private static final Pattern COMMAND =
            Pattern.compile(
                    "(?:^|(?<=: ))" + PROGRAM + ".*?(?=$|\\. [A-Z]|; (?!\\w+_\\w+|[A-Z]+=)|\\.$)");

    private static final Pattern SENTENCE =
            Pattern.compile(", | (?:and|or|must|then|shows?|says?) | [A-Z]{2,}(?: |;|$)");

    private HintRows() {}

    public static List<Row> of(String hint) {
        List<Row> rows = new ArrayList<>();
        Matcher command = COMMAND.matcher(hint);
        int from = 0;
        while (command.find()) {
            if (!SENTENCE.matcher(command.group()).find()) {
                prose(hint.substring(from, command.start()), rows);
                rows.add(Row.command(command.group()));
                from = command.end();
            }
        }
        prose(hint.substring(from), rows);
        return rows;
    }

    public static boolean hasCommand(String hint) {
        return of(hint).stream().anyMatch(row -> row.kind() == Row.Kind.COMMAND);
    }

    private static void prose(String text, List<Row> rows) {
        String sentence = text.replaceFirst("^[.;] ?", "").strip();
        if (!sentence.isEmpty()) {
            rows.add(Row.prose(sentence));
        }
    }

    /** The line of {@code next} for a refusal that no command resolves. */
    public static String decision(Problem refusal) {
        String advice = refusal.hint().isEmpty() ? refusal.summary() : refusal.hint();
        if (hasCommand(advice)) {
            advice = "decide whether to run the command in its hint";
        }
        return "# " + RowText.comment(refusal.code() + ": " + advice);
    }
}
