package report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Aligned columns under a header. The last column wraps, and a name that is too long for its column
 * moves the rest of its row to the next line.
 *
 * @param nameColumn the index of the column that shrinks to fit the terminal
 */
public record Table(Row header, List<Row> rows, int nameColumn) {
    /** The most that the last column takes from the names, and the least that they keep. */
    private static final int RESERVED = 11;

    /** The position at which each column starts. */
    List<Integer> starts(int width) {
        int last = header.cells().size() - 1;
        int[] widths = IntStream.rangeClosed(0, last).map(this::widest).toArray();
        widths[last] = Math.min(widths[last], RESERVED);
        int free = width - IntStream.of(widths).sum();
        int gap = free >= 2 * last ? 2 : 1;
        int excess = gap * last - free;
        if (excess > 0) {
            widths[nameColumn] = Math.max(RESERVED, widths[nameColumn] - excess);
        }
        List<Integer> starts = new ArrayList<>(List.of(0));
        for (int n = 0; n < last; n++) {
            starts.add(starts.get(n) + widths[n] + gap);
        }
        return starts;
    }

    private int widest(int column) {
        return Stream.concat(Stream.of(header), rows.stream())
                .map(Row::cells)
                .filter(cells -> column < cells.size())
                .mapToInt(cells -> cells.get(column).text().length())
                .max()
                .orElseThrow();
    }
}
