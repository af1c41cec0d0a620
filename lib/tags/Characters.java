package tags;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A value as a text for people, in which every character can be told from others. Two words may
 * look equal, and a program takes them for different.
 */
public final class Characters {
    private static final Pattern LATIN_LETTER = Pattern.compile("[A-Za-z]");

    private static final Pattern BLANKS = Pattern.compile("[\\s\\p{Z}\\p{Cf}]");

    private static final Pattern AT_ENDS =
            Pattern.compile("^[\\s\\p{Zs}\\p{Cf}]+|[\\s\\p{Zs}\\p{Cf}]+\\z");

    private Characters() {}

    /** The value without white space and other characters that cannot be seen. */
    public static String withoutBlanks(String value) {
        return BLANKS.matcher(value).replaceAll("");
    }

    /**
     * The value without the spaces that a paste leaves at its ends, also no-break and zero-width
     * ones.
     */
    public static String trimmed(String value) {
        // The pattern is slow, and nearly every value is plain.
        boolean isPlain =
                !value.isEmpty()
                        && Character.isLetterOrDigit(value.charAt(0))
                        && Character.isLetterOrDigit(value.charAt(value.length() - 1));
        return isPlain ? value : AT_ENDS.matcher(value).replaceAll("");
    }

    /** The value in quotes, with what cannot be seen as an escape, and the first such character. */
    public static String shown(String value) {
        return "'" + visible(value) + "'" + odd(value).map(what -> " (" + what + ")").orElse("");
    }

    /** The same, where a value in which every character can be seen needs no quotes. */
    public static String beside(String value) {
        return odd(value).isPresent() ? shown(value) : value;
    }

    /** The value with an escape for each character that is unseen or looks like another one. */
    public static String visible(String value) {
        StringBuilder visible = new StringBuilder();
        value.codePoints()
                .forEach(c -> {
                    if (isOdd(c, value)) {
                        for (char unit : Character.toChars(c)) {
                            visible.append(String.format("\\u%04x", (int) unit));
                        }
                    } else {
                        visible.appendCodePoint(c);
                    }
                });
        return visible.toString();
    }

    /** Which character is the odd one, such as "character 5 is CYRILLIC SMALL LETTER A". */
    public static Optional<String> odd(String value) {
        int[] all = value.codePoints().toArray();
        for (int n = 0; n < all.length; n++) {
            boolean isEnd = n == 0 || n == all.length - 1;
            if (isOdd(all[n], value) || isEnd && all[n] == ' ') {
                return Optional.of("character " + (n + 1) + " is " + Character.getName(all[n]));
            }
        }
        return Optional.empty();
    }

    /** Letters of another alphabet are odd only among Latin ones. */
    private static boolean isOdd(int c, String value) {
        boolean isBlank = Character.isSpaceChar(c) && c != ' ';
        boolean isControl = Character.isISOControl(c) || Character.getType(c) == Character.FORMAT;
        boolean isLatin = Character.UnicodeScript.of(c) == Character.UnicodeScript.LATIN;
        boolean isForeign = Character.isLetter(c) && !isLatin && LATIN_LETTER.matcher(value).find();
        return isBlank
                || isControl
                || isForeign
                || Character.getType(c) == Character.DASH_PUNCTUATION && c != '-';
    }
}
