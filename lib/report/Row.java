package report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One thing that a report says, and what belongs below it. A terminal and a page show the same
 * rows.
 *
 * @param cells one, unless the row holds facts
 */
public record Row(Kind kind, List<Cell> cells, List<Row> below) {

    public enum Kind {
        /** Facts side by side, such as a member and its volume. */
        FACTS,
        /** A label, and sentences that are wrapped in a column of their own. */
        LABELLED,
        /** Sentences, which may be broken anywhere. */
        PROSE,
        /**
         * Sentences among commands. To a shell they are a comment, so that all can be pasted at
         * once.
         */
        COMMENT,
        /**
         * A command whose turn comes later. To a shell it is a comment, so that whoever pastes all
         * lines at once takes the first step alone.
         */
        LATER,
        /** A command that must not run when its block is pasted. Its words are quoted. */
        COMMENTED_OUT,
        /** A line to paste, which is never broken, and before which nothing stands. */
        COMMAND
    }

    /** A word or a few, in the colour of a tone. */
    public record Cell(Tone tone, String text) {}

    public Row {
        cells = List.copyOf(cells);
        below = List.copyOf(below);
    }

    /** Empty texts are left out. */
    public static Row of(String... texts) {
        return new Row(Kind.FACTS, List.of(), List.of()).and(Tone.PLAIN, texts);
    }

    /** A row that begins with a word in the colour of a tone. */
    public static Row of(Tone tone, String word) {
        return new Row(Kind.FACTS, List.of(), List.of()).and(tone, word);
    }

    public static Row prose(String text) {
        return new Row(Kind.PROSE, List.of(new Cell(Tone.PLAIN, text)), List.of());
    }

    public static Row labelled(String label, String text) {
        return new Row(Kind.LABELLED, List.of(), List.of()).and(label, text);
    }

    public static Row commentedOut(String line) {
        return new Row(Kind.COMMENTED_OUT, List.of(new Cell(Tone.PLAIN, line)), List.of());
    }

    /** A line of a report's {@code next}: a command, or a comment for a person. */
    public static Row line(String line) {
        return line.startsWith("# ") ? comment(line.substring(2)) : command(line);
    }

    public static Row comment(String text) {
        return new Row(Kind.COMMENT, List.of(new Cell(Tone.PLAIN, text)), List.of());
    }

    public static Row later(String line) {
        return new Row(Kind.LATER, List.of(new Cell(Tone.PLAIN, line)), List.of());
    }

    public static Row command(String line) {
        return new Row(Kind.COMMAND, List.of(new Cell(Tone.PLAIN, line)), List.of());
    }

    public Row and(String... texts) {
        return and(Tone.PLAIN, texts);
    }

    public Row and(Tone tone, String... texts) {
        List<Cell> all = new ArrayList<>(cells);
        for (String text : texts) {
            if (!text.isEmpty()) {
                all.add(new Cell(tone, text));
            }
        }
        return new Row(kind, all, below);
    }

    public Row with(List<Row> rows) {
        return new Row(kind, cells, rows);
    }

    public String text() {
        return cells.get(0).text();
    }

    /** When a command that is commented out applies. */
    public Optional<String> label() {
        return cells.stream().skip(1).map(Cell::text).findFirst();
    }
}
