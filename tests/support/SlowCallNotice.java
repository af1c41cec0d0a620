package support;

import java.util.regex.Pattern;

/**
 * The line that a command prints when an AWS call takes five seconds of wall time. Any call can
 * take that long on a busy machine, so the line is removed from output before tests compare it.
 * RepliesTest and SlowCallsTest cover the line itself.
 */
public final class SlowCallNotice {
    private static final Pattern LINE = Pattern.compile("(?m)^Still waiting for AWS: .*\n?");

    private SlowCallNotice() {}

    public static String removedFrom(String output) {
        return LINE.matcher(output).replaceAll("");
    }
}
