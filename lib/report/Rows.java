package report;

import java.util.List;

/**
 * Rows below a title.
 *
 * @param title empty for rows that speak for themselves
 */
public record Rows(String title, List<Row> rows) {

    public Rows {
        rows = List.copyOf(rows);
    }

    /** One that speaks for itself. */
    public static Rows of(Row row) {
        return new Rows("", List.of(row));
    }
}
