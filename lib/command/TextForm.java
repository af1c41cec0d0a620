package command;

import aws.AwsSettings;

import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

import report.Report;

import tags.Characters;
import tags.ValueForms;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The form that an option's value must have. Only letter case is corrected. Any other mistake is a
 * usage error that shows the form.
 */
public abstract class TextForm implements ITypeConverter<String> {
    /** Splits a list. It matches only between values, so "," is an error and not an empty list. */
    public static final String LIST = "(?<=\\w)[,\\s]+(?=\\w)";

    private static final String PLAIN = "[\\w.:/@+=-]*";
    private static final String PUNCTUATION = "[\"'`<>()\\[\\],;\\p{Pi}\\p{Pf}\\u201a\\u201e]";
    private static final String LOOKALIKE = "[\\p{Cf}\\p{Z}\\p{Pd}&&[^ -]]";

    /**
     * Names come from tags and files, and printed commands repeat them, so nearly any text is one.
     * These are not: a plain name in quotes or brackets, a URL, and a text with characters that
     * only a paste brings.
     */
    private static final String NAME =
            "(?s)(?!%1$s+%2$s%1$s*$|%2$s%1$s+$|\\w+://|.*%3$s).*\\S.*"
                    .formatted(PUNCTUATION, PLAIN, LOOKALIKE);

    private static final String AWS_REGION = "[a-z]{2,5}(-[a-z]+)+-\\d{1,2}";

    private final String regex;
    private final String otherwise;

    /**
     * @param otherwise what is said of another value, such as "is not a volume ID such as
     *     vol-0123456789abcdef0"
     */
    protected TextForm(String regex, String otherwise) {
        this.regex = regex;
        this.otherwise = otherwise;
    }

    @Override
    public String convert(String value) {
        if (value.matches(regex)) {
            return value;
        }
        // In lower case, an S3 prefix or a KMS alias would name something else.
        if (!value.contains("/") && value.toLowerCase(Locale.ROOT).matches(regex)) {
            return value.toLowerCase(Locale.ROOT);
        }
        throw wrong(value, otherwise);
    }

    private static String read(
            CommandLine command, String variable, String value, UnaryOperator<String> form) {
        try {
            return form.apply(value);
        } catch (TypeConversionException wrong) {
            throw new ParameterException(command, variable + ": " + wrong.getMessage());
        }
    }

    private static String lowerCaseIf(String regex, String value) {
        String lower = value.toLowerCase(Locale.ROOT);
        return lower.matches(regex) ? lower : value;
    }

    private static TypeConversionException wrong(String value, String otherwise) {
        String odd = Characters.odd(value).map(what -> ": " + what).orElse("");
        return new TypeConversionException(AwsSettings.shown(value) + " " + otherwise + odd);
    }

    /** A name that somebody else gave. An empty one is most often an unset shell variable. */
    public static final class Name extends TextForm {
        public Name() {
            super(NAME, "is not a valid name: give only the name, without quotes");
        }
    }

    /** kops requires a DNS name, but a tag may hold any other text. */
    public static final class ClusterName extends TextForm {
        private static final String LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";
        private static final String DNS = LABEL + "(\\." + LABEL + ")*";

        public ClusterName() {
            super("(?![\\w.-]+[./]$)" + NAME, "is not a cluster name such as k8s.mycompany.tld");
        }

        /** Whether kops takes the name for a cluster (pkg/apis/kops/validation). */
        public static boolean isPossible(String name) {
            return name.matches(DNS);
        }

        /** Reads the variable that kops itself reads. A wrong value is a usage error. */
        public static Optional<String> ofVariable(CommandLine command, Map<String, String> env) {
            return Optional.of(env.getOrDefault("KOPS_CLUSTER_NAME", "").strip())
                    .filter(name -> !name.isEmpty())
                    .map(name ->
                            read(command, "KOPS_CLUSTER_NAME", name, new ClusterName()::convert));
        }

        @Override
        public String convert(String value) {
            return lowerCaseIf(DNS, super.convert(value));
        }
    }

    public static final class EtcdName extends TextForm {
        public EtcdName() {
            super(NAME, "is not the name of an etcd cluster, such as main");
        }

        @Override
        public String convert(String value) {
            return lowerCaseIf("[a-z0-9-]+", super.convert(value));
        }
    }

    /** Only EC2 knows which types exist. */
    public static final class VolumeType extends TextForm {
        public VolumeType() {
            super("[a-z][a-z0-9-]*", "is not a volume type such as gp3");
        }
    }

    /** A custom endpoint may have a region of any name, but a zone is always a mistake. */
    public static final class Region implements ITypeConverter<String> {
        /** For a region that is written into a policy or schedule, where no call would fail. */
        public static Optional<String> ofVariables(
                CommandLine command, boolean isProfileNamed, Map<String, String> env) {
            String variables = "AWS_REGION or AWS_DEFAULT_REGION";
            return AwsSettings.region(isProfileNamed, env)
                    .map(name -> read(command, variables, name, new Region()::convert));
        }

        @Override
        public String convert(String value) {
            String region = lowerCaseIf(AWS_REGION, value);
            boolean isZone = region.matches(AWS_REGION + "[a-z-].*");
            if (isZone || !AwsSettings.isRegion(region)) {
                throw wrong(value, "is not a region such as eu-central-1");
            }
            return region;
        }
    }

    /**
     * A schedule first calls this region at night, so a mistake must show now. It may be newer than
     * the SDK.
     */
    public static final class DestinationRegion extends TextForm {
        public DestinationRegion() {
            super(AWS_REGION, "is not a region such as eu-west-1");
        }
    }

    /** How much of something is wanted. */
    public static final class Amount implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String value) {
            if (!value.matches("[1-9]\\d{0,8}")) {
                throw wrong(value, "is not a positive integer");
            }
            return Integer.valueOf(value);
        }
    }

    /** For how long a snapshot can be locked (EC2 API reference, LockSnapshot). */
    public static final class LockDays implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String value) {
            String days = value.replaceFirst("(?i) ?(d|days?)$", "");
            if (!days.matches("[1-9]\\d{0,4}") || Integer.parseInt(days) > 36_500) {
                throw wrong(value, "is not a number of days from 1 to 36500");
            }
            return Integer.valueOf(days);
        }
    }

    /** A member's name becomes a label of a DNS name, which has at most 63 characters. */
    public static final class MemberName extends TextForm {
        public MemberName() {
            super(
                    "[A-Za-z0-9_-]{1,63}",
                    "is not a valid member name: use up to 63 letters, digits, dashes and underscores");
        }
    }

    /**
     * A set's name becomes a tag value and appears in command lines. A scheduler passes the time of
     * its run in RFC 3339, which is converted to the name of a run.
     */
    public static final class SetName extends TextForm {
        public SetName() {
            super(
                    ValueForms.SET_NAME,
                    "is not a valid snapshot set name: use up to 64 letters, digits, dots, dashes and underscores, "
                            + "or a time such as 2026-11-21T02:00:00Z");
        }

        @Override
        public String convert(String value) {
            try {
                return Report.RUN_TIME.format(OffsetDateTime.parse(value));
            } catch (DateTimeParseException noTime) {
                return super.convert(value);
            }
        }
    }

    /** The name of a snapshot set, or of a backup: a time and a number. */
    public static final class SetOrBackupName implements ITypeConverter<String> {
        private static final String BACKUP = "(0-kept-)?[-0-9]+T[:0-9]+Z-[\\w.-]+";

        @Override
        public String convert(String value) {
            return value.matches(BACKUP) ? value : new SetName().convert(value);
        }
    }

    public static final class VolumeId extends TextForm {
        public VolumeId() {
            super(
                    "vol-([0-9a-f]{8}|[0-9a-f]{17})",
                    "is not a volume ID such as vol-0123456789abcdef0");
        }
    }

    public static final class SnapshotId extends TextForm {
        public SnapshotId() {
            super(
                    "snap-([0-9a-f]{8}|[0-9a-f]{17})",
                    "is not a snapshot ID such as snap-0123456789abcdef0");
        }
    }

    /** A restore is named after its source and counted. */
    public static final class RestoreName extends TextForm {
        public RestoreName() {
            super(
                    "[A-Za-z0-9][A-Za-z0-9._-]{0,150}\\.\\d{1,6}",
                    "is not a restore ID such as 20261121T020304Z-7f3a.1");
        }
    }
}
