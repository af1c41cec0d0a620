package command;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import aws.AwsSettings;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;
import tags.Characters;
import report.Report;
import tags.EtcdTag;
import tags.ValueForms;

/** The form that an option's value must have. */
public abstract class TextForm implements ITypeConverter<String> {
    private final String regex;
    private final String otherwise;

    /** @param otherwise what is said of another value, such as "is not a volume ID such as vol-0123456789abcdef0" */
    protected TextForm(String regex, String otherwise) {
        this.regex = regex;
        this.otherwise = otherwise;
    }

    @Override
    public String convert(String value) {
        if (!value.matches(regex)) {
            throw wrong(value, otherwise);
        }
        return value;
    }

    private static TypeConversionException wrong(String value, String otherwise) {
        return new TypeConversionException(AwsSettings.shown(value) + " " + otherwise
                + Characters.odd(value).map(what -> ": " + what).orElse(""));
    }

    /** A name that somebody else gave. An empty one is most often a variable of a script that is not set. */
    public static class Name extends TextForm implements Typed.Form {
        public Name() {
            super("(?s).*\\S.*", "is not a valid name");
        }

        @Override
        public List<String> meant(String typed) {
            String bare = Typed.bare(typed);
            return bare.isEmpty() ? List.of() : List.of(bare);
        }
    }

    /** A cluster's name is a DNS name, which people copy from a URL too. A tag may hold any other text. */
    public static final class ClusterName extends Name {
        private static final String LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";
        private static final Pattern DNS = Pattern.compile(LABEL + "(\\." + LABEL + ")*");
        /** kops names the API server api.CLUSTER, and keeps the spec at s3://BUCKET/CLUSTER. */
        private static final Pattern URL = Pattern.compile("(?i)(?:https?://(?:api\\.(?:internal\\.)?)?|s3://[^/]+/)([^/:?#]+).*");

        /** Whether kops takes the name for a cluster (pkg/apis/kops/validation). */
        public static boolean isPossible(String name) {
            return DNS.matcher(name).matches();
        }

        @Override
        public List<String> meant(String typed) {
            String place = URL.matcher(Typed.bare(typed)).replaceFirst("$1").replaceFirst("/$", "");
            return Typed.allFitting(place, ClusterName::isPossible);
        }
    }

    /** EC2 writes the types in small letters. Which there are is left to EC2. */
    public static final class VolumeType extends Name {
        private static final Pattern TYPE = Pattern.compile("([a-z]+(?:\\d+[a-z]*)?)");

        @Override
        public List<String> meant(String typed) {
            return Typed.allFitting(typed, TYPE);
        }
    }

    /** People also take the name from a tag or from a pod: k8s.io/etcd/main, etcd-main. */
    public static final class EtcdName extends Name {
        private static final Pattern NAME = Pattern.compile("(?:(?:k8s\\.io/)?etcd[-/])?(" + String.join("|",
                EtcdTag.KNOWN_ETCDS) + ")");
        private static final Pattern OTHER = Pattern.compile("([a-z0-9-]+)");

        @Override
        public List<String> meant(String typed) {
            return Stream.of(NAME, OTHER).map(form -> Typed.allFitting(typed, form)).filter(names -> !names.isEmpty()).findFirst()
                    .orElseGet(() -> super.meant(typed));
        }
    }

    /** People also name a zone, or write the region in capitals as a variable. */
    public static final class Region implements ITypeConverter<String>, Typed.Form {
        /** A region of AWS, perhaps with what makes a zone of it: eu-central-1a, us-west-2-lax-1a, us-east-1-wl1-bos-wlz-1. */
        private static final Pattern PLACE = Pattern.compile("([a-z]{2,5}(?:-[a-z]+)+-\\d{1,2})"
                + "(?:[a-z]|-[a-z]{3}-\\d{1,2}[a-z]|-wl\\d-[a-z]{3}-wlz-\\d)?");

        @Override
        public String convert(String value) {
            if (!AwsSettings.isRegion(value)) {
                throw wrong(value, "is not a region such as eu-central-1");
            }
            return value;
        }

        @Override
        public List<String> meant(String typed) {
            return Typed.allFitting(typed, PLACE);
        }
    }

    /** A schedule first calls this region at night, so a mistake must show now. It may be newer than the SDK. */
    public static final class DestinationRegion extends TextForm implements Typed.Form {
        public DestinationRegion() {
            super("[a-z]{2,5}(-[a-z]+)+-\\d{1,2}", "is not a region such as eu-west-1");
        }

        @Override
        public List<String> meant(String typed) {
            return new Region().meant(typed);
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
    public static final class LockDays implements ITypeConverter<Integer>, Typed.Form {
        private static final Pattern DAYS = Pattern.compile("0*([1-9]\\d*) ?(?:days?|d)?");

        @Override
        public Integer convert(String value) {
            if (!value.matches("[1-9]\\d{0,4}") || Integer.parseInt(value) > 36_500) {
                throw wrong(value, "is not a number of days from 1 to 36500");
            }
            return Integer.valueOf(value);
        }

        @Override
        public List<String> meant(String typed) {
            return Typed.allFitting(typed, DAYS);
        }
    }

    /** A member's name becomes a part of a DNS name, and no part of a DNS name is longer than 63 characters. */
    public static final class MemberName extends TextForm {
        public MemberName() {
            super("[A-Za-z0-9_-]{1,63}", "is not a valid member name: use up to 63 letters, digits, dashes and underscores");
        }
    }

    /**
     * A set's name becomes a tag value and stands in command lines. A scheduler names the time of a run as RFC 3339 has it, which
     * is written as in the name of a run.
     */
    public static final class SetName extends TextForm implements Typed.Form {
        public SetName() {
            super(ValueForms.SET_NAME, "is not a valid snapshot set name: use up to 64 letters, digits, dots, dashes and underscores, "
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

        /** Every command line that we print has the one form of the name. */
        @Override
        public List<String> meant(String typed) {
            return Typed.allFitting(typed, text -> Typed.fits(this, text)).stream().map(this::convert).toList();
        }
    }

    /** The name of a snapshot set, or of a backup: a time and a number. */
    public static final class SetOrBackupName extends TextForm implements Typed.Form {
        private static final String BACKUP = "(0-kept-)?[-0-9]+T[:0-9]+Z-[\\w.-]+";

        public SetOrBackupName() {
            super(BACKUP, "");
        }

        @Override
        public String convert(String value) {
            return value.matches(BACKUP) ? value : new SetName().convert(value);
        }

        /** aws s3 ls prints a backup as "PRE name/". */
        @Override
        public List<String> meant(String typed) {
            String name = Typed.bare(typed).replaceAll("^PRE +|/$", "");
            return Typed.allFitting(name, text -> Typed.fits(this, text)).stream().map(this::convert).toList();
        }
    }

    /** The AWS console copies an id as an ARN. */
    private abstract static class Id extends TextForm implements Typed.Form {
        private static final Pattern ARN = Pattern.compile("arn:[^\\s,/]*/");

        Id(String regex, String otherwise) {
            super(regex, otherwise);
        }

        @Override
        public List<String> meant(String typed) {
            return Typed.allFitting(ARN.matcher(typed).replaceAll(""), text -> Typed.fits(this, text));
        }
    }

    public static final class VolumeId extends Id {
        public VolumeId() {
            super("vol-([0-9a-f]{8}|[0-9a-f]{17})", "is not a volume ID such as vol-0123456789abcdef0");
        }
    }

    public static final class SnapshotId extends Id {
        public SnapshotId() {
            super("snap-([0-9a-f]{8}|[0-9a-f]{17})", "is not a snapshot ID such as snap-0123456789abcdef0");
        }
    }

    /** A restore is named after its source and counted. */
    public static final class RestoreName extends TextForm {
        public RestoreName() {
            super("[A-Za-z0-9][A-Za-z0-9._-]{0,150}\\.\\d{1,6}", "is not a restore ID such as 20261121T020304Z-7f3a.1");
        }
    }
}
