package command;

import aws.AwsSettings;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses durations in options: {@code 90s}, {@code 15m}, {@code 26h}, {@code 7d}, and as people
 * write them: {@code 1h30m}, {@code 26 hours}, {@code PT26H}. A capital M alone may mean months, so
 * it is rejected.
 */
public final class DurationForm implements ITypeConverter<Duration> {
    /** ISO 8601 durations, without months and years. */
    private static final Pattern ISO =
            Pattern.compile(
                    "(?i)P(?=.)(?:(\\d{1,9})W)?(?:(\\d{1,9})D)?"
                            + "(?:T(?=.)(?:(\\d{1,9})H)?(?:(\\d{1,9})M)?(?:(\\d{1,9})S)?)?()");

    private static final String BETWEEN_PARTS = "(?:(?:[,\\s\\p{Z}]|and )+(?=\\d))?";

    private static final Pattern WORDS =
            Pattern.compile(
                    "(?=.)"
                            + part("(?i:w|weeks?)")
                            + part("(?i:d|days?)")
                            + part("(?i:h|hrs?|hours?)")
                            + part("(?:m|(?i:mins?|minutes?))")
                            + part("(?i:s|secs?|seconds?)")
                            + part("ms"));

    /** What the groups of both patterns count. */
    private static final List<Duration> UNITS =
            List.of(
                    Duration.ofDays(7),
                    Duration.ofDays(1),
                    Duration.ofHours(1),
                    Duration.ofMinutes(1),
                    Duration.ofSeconds(1),
                    Duration.ofMillis(1));

    private static final List<String> NAMES = List.of("w", "d", "h", "m", "s", "ms");

    private static String part(String unit) {
        return "(?:(\\d{1,9})[\\s\\p{Z}]*" + unit + "(?![A-Za-z])" + BETWEEN_PARTS + ")?";
    }

    /** Such as 1.5h. With more digits the point may be a thousands separator. */
    private static final Pattern DECIMAL =
            Pattern.compile("(\\d{1,6}\\.\\d{1,2})([\\s\\p{Z}]*[A-Za-z]+)");

    /** Timers count nanoseconds, which overflow after 292 years. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    @Override
    public Duration convert(String value) {
        return convert(value, "90s, 15m, 26h, 1h30m or 7d");
    }

    static Duration convert(String value, String examples) {
        Duration duration = parse(value).orElseThrow(() -> invalid(value, examples));
        if (duration.compareTo(LONGEST) > 0) {
            throw new TypeConversionException(
                    AwsSettings.shown(value) + " is longer than the limit of " + shortest(LONGEST));
        }
        return duration;
    }

    static TypeConversionException invalid(String value, String examples) {
        return new TypeConversionException(
                AwsSettings.shown(value) + " is not a duration such as " + examples);
    }

    private static Optional<Duration> parse(String value) {
        Matcher decimal = DECIMAL.matcher(value);
        if (decimal.matches()) {
            BigDecimal number = new BigDecimal(decimal.group(1));
            return parse("1" + decimal.group(2))
                    .map(unit -> BigDecimal.valueOf(unit.toMillis()).multiply(number).longValue())
                    .map(Duration::ofMillis);
        }
        return Stream.of(WORDS.matcher(value), ISO.matcher(value))
                .filter(Matcher::matches)
                .findFirst()
                .map(DurationForm::sum);
    }

    private static Duration sum(Matcher form) {
        Duration sum = Duration.ZERO;
        for (int n = 0; n < UNITS.size(); n++) {
            String number = form.group(n + 1);
            if (number != null && !number.isEmpty()) {
                sum = sum.plus(UNITS.get(n).multipliedBy(Long.parseLong(number)));
            }
        }
        return sum;
    }

    public static String shortest(Duration duration) {
        int unit = 1; // the short form has no weeks
        while (duration.toMillis() % UNITS.get(unit).toMillis() != 0) {
            unit++;
        }
        return duration.toMillis() / UNITS.get(unit).toMillis() + NAMES.get(unit);
    }
}
