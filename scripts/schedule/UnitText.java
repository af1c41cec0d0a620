package scripts.schedule;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes values so that systemd reads them back unchanged (systemd.syntax(7), "Quoting";
 * systemd.service(5), "Command lines"; systemd.unit(5), "Specifiers").
 */
final class UnitText {
    private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");
    private static final Pattern ESCAPED = Pattern.compile("[%\\\\'\\p{Cntrl}]");

    /** systemd rejects these in a program's path, even if escaped, and does not undo $$ there. */
    private static final Pattern NOT_IN_PROGRAM = Pattern.compile("[\"'\\\\$\\p{Cntrl}]");

    private UnitText() {}

    /**
     * For ExecStart, the only setting here that expands variables.
     *
     * @param words begin with an absolute path: /usr/bin/env, or the launcher, which is a sh script
     */
    static String command(List<String> words) {
        String shell = NOT_IN_PROGRAM.matcher(words.get(0)).find() ? "/bin/sh " : "";
        return words.stream()
                .map(word -> word(word).replace("$", "$$"))
                .collect(Collectors.joining(" ", shell, ""));
    }

    /** One item of a list, such as an assignment in Environment. */
    static String word(String word) {
        return PLAIN.matcher(word).matches() ? text(word) : "'" + text(word) + "'";
    }

    /** Stays on its line, and has no specifier. */
    static String text(String text) {
        return ESCAPED.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(escaped(found.group().charAt(0))));
    }

    private static String escaped(char special) {
        return switch (special) {
            case '%' -> "%%";
            case '\\', '\'' -> "\\" + special;
            default -> "\\x%02x".formatted((int) special);
        };
    }
}
