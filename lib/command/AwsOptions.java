package command;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import aws.AwsSettings;
import aws.Connection;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import cluster.CommandWords;
import tags.Generation;

/** The options that say where AWS is, as whom it is asked, and which readers must be satisfied. */
public final class AwsOptions {
    @Option(names = "--region", paramLabel = "REGION", converter = TextForm.Region.class,
            description = "the AWS region (default: from the AWS environment variables or config files)")
    private String region;

    @Option(names = "--profile", paramLabel = "NAME", converter = TextForm.Name.class,
            description = "the AWS profile to use")
    private String profile;

    @Option(names = "--endpoint-url", paramLabel = "URL", converter = Endpoint.class,
            description = "a custom EC2 endpoint, such as the local AWS simulator (default: AWS_ENDPOINT_URL)")
    private URI endpoint;

    @Option(names = "--kops-version", paramLabel = "X.Y", converter = KopsVersion.class,
            description = "the kops version that the volume tags must work with (default: detected from the current volumes)")
    private AskedVersion version;

    @Option(names = "--debug", description = "log each AWS request to stderr: action, status, duration and request ID")
    private boolean isDebug;

    /** {@link ReportingCommand} answers it. */
    @Option(names = "--iam-policy", description = "print a least-privilege IAM policy for the command and exit")
    private boolean printsPolicy;

    /** The region in use, if the AWS CLI would choose another one from the same settings. */
    private Optional<String> disputedRegion = Optional.empty();

    private record AskedVersion(String text, Generation generation) {
    }

    boolean isDebug() {
        return isDebug;
    }

    Connection connect(Map<String, String> env) {
        Connection opened = Connection.open(Optional.ofNullable(region), Optional.ofNullable(profile), Optional.ofNullable(endpoint), env);
        disputedRegion = ignoredRegion(env, opened.region()).map(ignored -> opened.region());
        return opened;
    }

    /** AWS_DEFAULT_REGION, if the profile's region is used instead. In the AWS CLI the variable wins (aws/aws-cli#409). */
    Optional<String> ignoredRegion(Map<String, String> env, String used) {
        return AwsSettings.region(false, env).filter(named -> region == null && !named.equals(used));
    }

    /** The options for the AWS CLI, which must use the same region as this run. */
    String forAwsCli() {
        return whereAgain(disputedRegion.orElse(region), Optional.empty());
    }

    /** The same, in another region and perhaps with another profile. */
    Connection connect(Map<String, String> env, String otherRegion, Optional<String> otherProfile) {
        return Connection.open(Optional.of(otherRegion), otherProfile.or(() -> Optional.ofNullable(profile)),
                Optional.ofNullable(endpoint), env);
    }

    /** The region that options and environment name; {@code *} where nobody would know without asking. */
    String region(CommandLine command, Map<String, String> env) {
        return Optional.ofNullable(region).or(() -> TextForm.Region.ofVariables(command, profile != null, env)).orElse("*");
    }

    /** The profile that options and environment name. */
    String profile(Map<String, String> env) {
        return AwsSettings.profile(Optional.ofNullable(profile), env);
    }

    /** The roles that the profile assumes. */
    List<String> roles(Map<String, String> env) {
        return AwsSettings.roles(Optional.ofNullable(profile), env);
    }

    Optional<Generation> generation() {
        return Optional.ofNullable(version).map(AskedVersion::generation);
    }

    /** The version as words, for a command that must judge alike. */
    String versionAgain() {
        return again("--kops-version", version == null ? null : version.text);
    }

    /** The other options as words, for a command line that speaks to the same AWS. */
    String whereAgain() {
        return whereAgain(region, Optional.empty());
    }

    String whereAgain(String otherRegion, Optional<String> otherProfile) {
        return again("--region", otherRegion) + again("--profile", otherProfile.orElse(profile))
                + again("--endpoint-url", endpoint);
    }

    /** The same as variables, for programs that take no options of ours. */
    public Map<String, String> asVariables(Map<String, String> env) {
        Map<String, String> variables = new TreeMap<>();
        Optional.ofNullable(region).or(() -> disputedRegion).ifPresent(name -> variables.put("AWS_REGION", name));
        Optional.ofNullable(profile).ifPresent(name -> variables.put("AWS_PROFILE", name));
        // In the AWS CLI these outrank AWS_PROFILE, so runbooks/commands.sh must be told to pass --profile.
        for (String rival : List.of("AWS_ACCESS_KEY_ID", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_DEFAULT_PROFILE")) {
            if (profile != null && env.containsKey(rival)) {
                variables.put("ETCD_OPS_PROFILE", profile);
            }
        }
        Optional.ofNullable(endpoint).ifPresent(url -> variables.put("AWS_ENDPOINT_URL", url.toString()));
        return variables;
    }

    /** All of these options, for another command that runs in this process. */
    public List<String> asArguments() {
        List<String> words = new ArrayList<>(isDebug ? List.of("--debug") : List.of());
        Optional.ofNullable(region).ifPresent(name -> words.add("--region=" + name));
        Optional.ofNullable(profile).ifPresent(name -> words.add("--profile=" + name));
        Optional.ofNullable(endpoint).ifPresent(url -> words.add("--endpoint-url=" + url));
        Optional.ofNullable(version).ifPresent(asked -> words.add("--kops-version=" + asked.text));
        return words;
    }

    private static String again(String option, Object value) {
        return value == null ? "" : CommandWords.option(option, value.toString());
    }

    /** The endpoint among arguments that are not parsed yet. */
    static Optional<URI> endpointIn(String[] args) {
        List<String> words = List.of(args);
        int option = words.indexOf("--endpoint-url");
        return option < 0 || option + 1 == args.length ? Optional.empty() : Optional.of(new Endpoint().convert(args[option + 1]));
    }

    static final class Endpoint implements ITypeConverter<URI> {
        @Override
        public URI convert(String value) {
            return AwsSettings.endpoint(value).orElseThrow(() -> new TypeConversionException(
                    AwsSettings.shown(value) + " is not a URL such as http://127.0.0.1:4566"));
        }
    }

    static final class KopsVersion implements ITypeConverter<AskedVersion> {
        @Override
        public AskedVersion convert(String value) {
            try {
                return new AskedVersion(value, Generation.ofKopsVersion(value));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
