package report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Rows on a terminal: sentences and facts fit its width, and a command stays one line. */
public final class RowText {
    /**
     * A time stays with its unit. No wrapped line starts with a program's name, because a pasted
     * "do not run terraform apply" must not run it.
     */
    private static final Pattern BETWEEN_WORDS =
            Pattern.compile(
                    "(?:(?<!\\d) | (?!(?:s|min|h)\\b))"
                            + "(?!(?:aws|kops|kubectl|terraform|etcd-manager-ctl|sh) )");

    /** The longest label and two spaces. */
    private static final int LABEL_WIDTH = 16;

    private static final int DEEPER = 2;
    private static final Pattern RUNS = Pattern.compile("[;|&`$<>]");

    private final PrintWriter out;
    private final boolean colour;
    private final int width;
    private boolean isBelowVerdict;
    private boolean isBelowOneLine;

    public RowText(PrintWriter out, boolean colour, int width) {
        this.out = out;
        this.colour = colour;
        this.width = width;
    }

    /** The first line of a screen, without a blank line above it. */
    public void headline(Row row) {
        facts(row.cells(), 0, List.of());
    }

    /**
     * Blocks are separated by a blank line, but a one-line verdict stays with the verdict before
     * it.
     */
    public void print(Rows rows) {
        boolean isVerdict =
                rows.title().isEmpty()
                        && rows.rows().stream().allMatch(row -> row.kind() == Row.Kind.FACTS);
        boolean isOneLine = rows.rows().stream().allMatch(row -> row.below().isEmpty());
        if (!isVerdict || !isBelowVerdict || !isOneLine && !isBelowOneLine) {
            out.println();
        }
        isBelowVerdict = isVerdict;
        isBelowOneLine = isOneLine;
        if (!rows.title().isEmpty()) {
            out.println(rows.title());
        }
        print(rows.rows(), rows.title().isEmpty() ? 0 : DEEPER);
    }

    public void print(Table table) {
        List<Integer> starts = table.starts(width);
        out.println();
        columns(table.header(), starts);
        table.rows().forEach(row -> columns(row, starts));
        isBelowVerdict = false;
    }

    private void columns(Row row, List<Integer> starts) {
        // TerminalText colours and escapes only whole lines.
        StringBuilder line = new StringBuilder();
        int at = 0;
        for (int n = 0; n < row.cells().size(); n++) {
            Row.Cell cell = row.cells().get(n);
            int start = starts.get(n);
            for (String part : broken(cell.text(), width - start)) {
                if (n > 0 && at >= start) {
                    out.println(line.toString());
                    line.setLength(0);
                    at = 0;
                }
                line.append(" ".repeat(start - at) + painted(new Row.Cell(cell.tone(), part)));
                at = start + part.length();
            }
        }
        out.println(line.toString());
        print(row.below(), 2 * DEEPER);
    }

    private void print(List<Row> rows, int indent) {
        // The rows without a title are heads, each with a paragraph of its own.
        List<Integer> widths = indent == 0 ? List.of() : widths(rows);
        for (Row row : rows) {
            switch (row.kind()) {
                case FACTS -> facts(row.cells(), indent, widths);
                case LABELLED -> labelled(row, indent);
                case COMMENTED_OUT ->
                        out.println(
                                " ".repeat(indent)
                                        + "# "
                                        + row.label().map(label -> label + ": ").orElse("")
                                        + row.text());
                case PROSE -> prose(row.text(), " ".repeat(indent));
                case COMMENT -> prose(comment(row.text()), " ".repeat(indent) + "# ");
                case LATER -> later(row.text(), " ".repeat(indent));
                case COMMAND -> out.println(" ".repeat(indent) + row.text());
            }
            print(row.below(), indent + DEEPER);
        }
    }

    /** How wide each column is, so that what belongs together stands below each other. */
    private static List<Integer> widths(List<Row> rows) {
        List<Integer> widths = new ArrayList<>();
        for (Row row : rows) {
            for (int n = 0; n < row.cells().size() - 1; n++) {
                int length = row.cells().get(n).text().length();
                if (n == widths.size()) {
                    widths.add(length);
                }
                widths.set(n, Math.max(widths.get(n), length));
            }
        }
        return widths;
    }

    private void facts(List<Row.Cell> row, int indent, List<Integer> widths) {
        List<Row.Cell> cells = new ArrayList<>();
        for (Row.Cell cell : row) {
            broken(cell.text(), width - indent - 2 * DEEPER)
                    .forEach(line -> cells.add(new Row.Cell(cell.tone(), line)));
        }
        StringBuilder line = new StringBuilder(" ".repeat(indent));
        int at = indent;
        for (int n = 0; n < cells.size(); n++) {
            Row.Cell cell = cells.get(n);
            int length = cell.text().length();
            if (n > 0 && at + length > width) {
                out.println(line.toString().stripTrailing());
                at = indent + 2 * DEEPER;
                line = new StringBuilder(" ".repeat(at));
            }
            int padded = n < widths.size() ? Math.max(widths.get(n), length) : length;
            line.append(painted(cell)).append(" ".repeat(padded - length + 2));
            at += padded + 2;
        }
        out.println(line.toString().stripTrailing());
    }

    /**
     * Where zsh takes no comments, it would run what follows such a sign. The step is named above.
     */
    private void later(String line, String before) {
        if (!RUNS.matcher(line).find()) {
            out.println(before + "#    " + line);
        }
    }

    /**
     * Not every shell ignores a comment that is pasted, and none of them shall find a file or a
     * quote in it.
     */
    public static String comment(String text) {
        return text.replace('\'', '\u2019').replaceAll("[\"`$<>|&;()*?!\\[\\]{}\\\\~]", "");
    }

    private void labelled(Row row, int indent) {
        String label = row.text();
        for (String line : broken(row.cells().get(1).text(), width - indent - LABEL_WIDTH)) {
            out.println(" ".repeat(indent) + String.format("%-" + LABEL_WIDTH + "s", label) + line);
            label = "";
        }
    }

    private void prose(String text, String before) {
        broken(text, width - before.length()).forEach(line -> out.println(before + line));
    }

    /** A line that continues with this further indentation if it is too long. */
    public static List<String> hanging(String line, int width, int hanging) {
        String text = line.stripLeading();
        String indent = " ".repeat(line.length() - text.length());
        String first = broken(text, width - indent.length()).get(0);
        List<String> lines = new ArrayList<>(List.of(indent + first));
        String rest = text.substring(first.length()).strip();
        if (!rest.isEmpty()) {
            String deeper = indent + " ".repeat(hanging);
            broken(rest, width - deeper.length()).forEach(part -> lines.add(deeper + part));
        }
        return lines;
    }

    /** Lines of this length, or of one long word. */
    public static List<String> broken(String text, int length) {
        List<String> lines = new ArrayList<>();
        String line = "";
        for (String word : BETWEEN_WORDS.split(text)) {
            if (!line.isEmpty() && TerminalText.columns(line + " " + word) > length) {
                lines.add(line);
                line = "";
            }
            line += (line.isEmpty() ? "" : " ") + word;
        }
        lines.add(line);
        return lines;
    }

    private String painted(Row.Cell cell) {
        boolean isPlain = cell.tone() == Tone.PLAIN;
        return TerminalText.painted(colour && !isPlain, cell.text(), cell.tone().colour());
    }
}
