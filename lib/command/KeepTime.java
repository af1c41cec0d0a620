package command;

import cluster.Plural;

import picocli.CommandLine.ITypeConverter;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses how long snapshots are kept. In restic's retention flags, {@code 7m} means seven months,
 * and in our other options seven minutes. Only the shorter reading can lose a backup, so {@code 1m}
 * to {@code 24m} are months here.
 */
public final class KeepTime implements ITypeConverter<Duration> {
    private static final Pattern MONTHS = Pattern.compile("0*([1-9]|1\\d|2[0-4])[\\s\\p{Z}]*m");
    private static final Duration LONGEST_MONTH = Duration.ofDays(31);

    @Override
    public Duration convert(String value) {
        Matcher months = MONTHS.matcher(value);
        return months.matches()
                ? LONGEST_MONTH.multipliedBy(Long.parseLong(months.group(1)))
                : new DurationForm().convert(value);
    }

    /** As the value of an option. */
    public static String unambiguous(Duration duration) {
        return DurationForm.shortest(duration).replaceFirst("m$", "min");
    }

    /** Such as "7 minutes". */
    public static String inWords(Duration duration) {
        String[] numberAndUnit = DurationForm.shortest(duration).split("(?<=\\d)(?=\\D)");
        Map<String, String> units =
                Map.of("d", "day", "h", "hour", "m", "minute", "s", "second", "ms", "millisecond");
        return Plural.of(Long.parseLong(numberAndUnit[0]), units.get(numberAndUnit[1]));
    }
}
