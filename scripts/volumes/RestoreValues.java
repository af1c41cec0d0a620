package scripts.volumes;

import command.TextForm;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import restore.RestoreRequest.Stage;

/** Parses the option values that only a restore has. */
public final class RestoreValues {
    private RestoreValues() {}

    /** Only EC2 knows which zones exist. */
    public static final class Zone extends TextForm {
        Zone() {
            super(
                    "[a-z]{2,5}(-[a-z0-9]+)+[a-z0-9]",
                    "is not an availability zone such as eu-central-1a");
        }
    }

    /** The forms that EC2 accepts (API reference, CreateVolume, KmsKeyId). */
    public static final class KmsKey extends TextForm {
        KmsKey() {
            super(
                    "arn:aws[a-z-]*:kms:[a-z0-9-]+:\\d{12}:(key|alias)/[\\w/-]+|alias/[\\w/-]+|(mrk-)?[0-9a-f-]{32,36}",
                    "is not the ARN, id or alias of a KMS key");
        }
    }

    /** EBS accepts 100 to 300 MiB/s (EC2 API reference, CreateVolume). */
    public static final class Rate implements ITypeConverter<Integer> {
        Rate() {}

        @Override
        public Integer convert(String value) {
            if (value.matches("[12]\\d\\d|300")) {
                return Integer.valueOf(value);
            }
            throw new TypeConversionException(
                    "'" + value + "' is not a rate from 100 to 300 MiB/s");
        }
    }

    /** The stages are lower case on the command line. */
    public static final class StageName implements ITypeConverter<Stage> {
        StageName() {}

        @Override
        public Stage convert(String value) {
            for (Stage stage : Stage.values()) {
                if (stage.word().equalsIgnoreCase(value)) {
                    return stage;
                }
            }
            throw new TypeConversionException("'" + value + "' is not one of quorum, rest, all");
        }
    }
}
