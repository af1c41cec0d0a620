package cluster;

import java.util.regex.Pattern;

/** Writes a value so that sh, bash and zsh read it as one word, whatever it contains. */
public final class ShellWord {
    /** zsh replaces a word that begins with an equals sign. */
    private static final Pattern PLAIN = Pattern.compile("(?!=)[A-Za-z0-9_@%+=:,./-]+");

    /** A table separates a hint's commands from its sentences here, which must not cut a value. */
    private static final Pattern BETWEEN_SENTENCES = Pattern.compile("(?<=[.:;])(?= )");

    private ShellWord() {}

    public static String of(String value) {
        if (PLAIN.matcher(value).matches()) {
            return value;
        }
        String escaped = value.replace("'", "'\\''");
        return "'" + BETWEEN_SENTENCES.matcher(escaped).replaceAll("''") + "'";
    }
}
