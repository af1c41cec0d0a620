package command;

import cluster.Plural;
import cluster.Problem;
import cluster.ProblemCode;

import picocli.CommandLine.ITypeConverter;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How long snapshots are kept. In restic's retention flags, {@code 7m} means seven months.
 *
 * @param duration with {@code m} read as minutes
 * @param mayBeMonths whether it was typed as {@code 1m} to {@code 24m}
 */
public record KeepTime(Duration duration, boolean mayBeMonths) {
    private static final Pattern MINUTES_OR_MONTHS =
            Pattern.compile("\\+?0*([1-9]|1\\d|2[0-4])[\\s\\p{Z}]*m\\.?");

    public static final class Form implements ITypeConverter<KeepTime>, Typed.Form {
        @Override
        public KeepTime convert(String value) {
            return new KeepTime(
                    new DurationForm().convert(value), MINUTES_OR_MONTHS.matcher(value).matches());
        }

        /** A printed command must mean the same as the typed one. */
        @Override
        public List<String> meant(String typed) {
            String text = new DurationForm().meant(typed).get(0);
            boolean becameAmbiguous =
                    MINUTES_OR_MONTHS.matcher(text).matches()
                            && !MINUTES_OR_MONTHS.matcher(Typed.bare(typed)).matches();
            return List.of(becameAmbiguous ? text + "in" : text);
        }
    }

    /** It covers both readings, whichever months these are. */
    public Duration longest() {
        return mayBeMonths ? Duration.ofDays(31 * duration.toMinutes()) : duration;
    }

    /**
     * @param taken the reading that the command uses
     */
    public Optional<Problem> ambiguity(String option, Duration taken) {
        long count = duration.toMinutes();
        String summary =
                "%s %dm could mean %s or %s. It is read as %s."
                        .formatted(
                                option,
                                count,
                                Plural.of(count, "minute"),
                                Plural.of(count, "month"),
                                inWords(taken));
        String hint = "write %s %dmin or %s %dd".formatted(option, count, option, 30 * count);
        return mayBeMonths
                ? Optional.of(Problem.warning(ProblemCode.UNIT_AMBIGUOUS, "", summary, hint))
                : Optional.empty();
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
