package cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the words of a command so that sh, bash and zsh pass them on unchanged. Names come from
 * tags that other people can write, and our commands are pasted unread.
 */
public final class CommandWords {
    /** zsh replaces a word that begins with an equals sign. */
    private static final Pattern PLAIN = Pattern.compile("(?!=)[A-Za-z0-9_@%+=:,./-]+");

    /** A table separates a hint's commands from its sentences here, which must not cut a value. */
    private static final Pattern BETWEEN_SENTENCES = Pattern.compile("(?<=[.:;])(?= )");

    /** Their values are names that others chose. */
    private static final Set<String> NAME_OPTIONS =
            Set.of("--cluster", "--etcd", "--member", "--profile", "--to-profile", "--token");

    private CommandWords() {}

    public static String quoted(String word) {
        if (PLAIN.matcher(word).matches()) {
            return word;
        }
        String escaped = word.replace("'", "'\\''");
        return "'" + BETWEEN_SENTENCES.matcher(escaped).replaceAll("''") + "'";
    }

    public static String quoted(List<String> words) {
        return joined(words).stream().map(CommandWords::quoted).collect(Collectors.joining(" "));
    }

    /** An option with its value, to append to a command. */
    public static String option(String name, String value) {
        return " " + quoted(List.of(name, value));
    }

    /** The words that select these etcd clusters. */
    public static List<String> selecting(Collection<String> etcds) {
        return etcds.stream().flatMap(etcd -> Stream.of("--etcd", etcd)).toList();
    }

    /** The options that name a member, for a hint. */
    public static String ofMember(String etcd, String member) {
        return quoted(List.of("--etcd", etcd, "--member", member));
    }

    /**
     * A name that begins with a hyphen would be parsed as an option, unless it is joined to its
     * own: {@code --member=-h}.
     */
    public static List<String> joined(List<String> words) {
        List<String> joined = new ArrayList<>();
        for (String word : words) {
            int last = joined.size() - 1;
            if (word.startsWith("-") && last >= 0 && NAME_OPTIONS.contains(joined.get(last))) {
                joined.set(last, joined.get(last) + "=" + word);
            } else {
                joined.add(word);
            }
        }
        return joined;
    }
}
