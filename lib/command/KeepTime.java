package command;

import cluster.Plural;

import picocli.CommandLine.ITypeConverter;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses how long snapshots are kept. In restic's retention flags, {@code 7m} means seven months,
 * and in our other options seven minutes. Only the shorter reading can lose a backup, so {@code m}
 * is always months here.
 */
public final class KeepTime implements ITypeConverter<Duration> {
    private static final Pattern MONTHS =
            Pattern.compile("(\\d{1,3}(?:\\.\\d{1,2})?)[\\s\\p{Z}]*m");
    private static final Pattern HAS_MONTHS = Pattern.compile("\\d[\\s\\p{Z}]*m(?![A-Za-z])");
    private static final String EXAMPLES = "30d, 6m (months) or 90min";
    private static final int DAYS_OF_LONGEST_MONTH = 31;

    @Override
    public Duration convert(String value) {
        Matcher months = MONTHS.matcher(value);
        if (months.matches()) {
            return DurationForm.convert(months.group(1) + "d", EXAMPLES)
                    .multipliedBy(DAYS_OF_LONGEST_MONTH);
        }
        if (HAS_MONTHS.matcher(value).find()) {
            throw DurationForm.invalid(value, EXAMPLES);
        }
        return DurationForm.convert(value, EXAMPLES);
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
