package html;

import static html.Markup.escaped;

import report.Row;
import report.RowText;
import report.Rows;
import report.Tone;

import java.util.List;

/** The rows of a table as a part of a page. */
public record RowsBlock(Rows table) implements Block {
    @Override
    public String html() {
        return Markup.section(table.title(), list(table.rows()));
    }

    private static String list(List<Row> rows) {
        StringBuilder items = new StringBuilder();
        for (Row row : rows) {
            String below = row.below().isEmpty() ? "" : "\n" + list(row.below());
            items.append("<li>").append(one(row)).append(below).append("</li>\n");
        }
        return "<ul class=\"rows\">\n" + items + "</ul>\n";
    }

    private static String one(Row row) {
        return switch (row.kind()) {
            case PROSE -> "<p class=\"prose\">" + Markup.withIds(row.text()) + "</p>";
            case COMMENT -> "<p>" + Markup.withPages(RowText.comment(row.text())) + "</p>";
            case COMMAND -> command(row.text());
            case LATER -> folded("Command, once this step is due", row.text());
            case COMMENTED_OUT -> folded(row.label().orElse("Command"), row.text());
            case LABELLED ->
                    "<p><b>"
                            + escaped(row.text())
                            + "</b> "
                            + Markup.withIds(row.cells().get(1).text())
                            + "</p>";
            case FACTS -> {
                List<String> cells = row.cells().stream().map(RowsBlock::cell).toList();
                yield "<p class=\"row\">" + String.join(" ", cells) + "</p>";
            }
        };
    }

    /**
     * A browser does not copy what is folded, so a pasted section runs only the steps that are due.
     */
    private static String folded(String label, String line) {
        return "<details><summary>" + escaped(label) + "</summary>" + command(line) + "</details>";
    }

    private static String command(String line) {
        // A browser would break an option between its hyphens.
        String text = escaped(line).replaceAll("(?<= )--[a-z-]+", "<span class=\"id\">$0</span>");
        return "<code class=\"command\">" + text + "</code>";
    }

    private static String cell(Row.Cell cell) {
        if (cell.tone() == Tone.PLAIN) {
            return "<span>" + Markup.withIds(cell.text()) + "</span>";
        }
        return "<span class=\"word "
                + cell.tone().cssClass()
                + "\">"
                + Markup.dot(cell.tone())
                + " "
                + escaped(cell.text())
                + "</span>";
    }
}
