package report;

import java.util.List;
import java.util.stream.Collectors;

import cluster.NameOptions;
import cluster.ShellWord;

/**
 * Words as a POSIX shell takes them back: names come from tags, which anybody who may tag could have written, and a command
 * line of ours is pasted unread.
 */
public final class CommandWords {
    private CommandWords() {
    }

    public static String quoted(List<String> words) {
        return NameOptions.joined(words).stream().map(CommandWords::quoted).collect(Collectors.joining(" "));
    }

    /** An option with its value, to append to a command. */
    public static String option(String name, String value) {
        return " " + quoted(List.of(name, value));
    }

    public static String quoted(String word) {
        return ShellWord.of(word);
    }
}
