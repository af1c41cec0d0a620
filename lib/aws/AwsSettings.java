package aws;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import aws.AwsFailure.Kind;
import tags.Characters;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;

/**
 * The user's own settings: variables and AWS files. They are checked before the SDK reads them. The SDK throws exceptions of
 * many kinds over a wrong setting, ignores some, and names neither the variable nor the file.
 */
public final class AwsSettings {
    /** Regions become a part of a host's name. AWS may add a region at any time, so only the form can be checked. */
    private static final Pattern REGION = Pattern.compile("[a-z][a-z0-9]*(-[a-z0-9]+)*");
    private static final Pattern LINE = Pattern.compile("on (line \\d+)");
    /** The AWS CLI reads "name: value" and [profile "name"]. The SDK may skip them silently, and with them a role or an endpoint. */
    private static final Pattern SKIPPED = Pattern.compile("\\w+\\s*:|\\[\\s*profile\\s+[\"']\\S+[\"']");
    /** Only such names are shown: a pasted token that ends with "=" is a name to the SDK too. */
    private static final Pattern KEY = Pattern.compile("(?i)region|services|[a-z0-9.]*_[\\w.]+");
    private static final int HOST_LABEL = 63;
    static final int LAST_PORT = 65_535;
    private static final int SHOWN = 100;
    private static final String DEFAULT = "default";

    /** A variable that the SDK reads in every run. */
    private record Variable(String name, String regex, String otherwise) {
    }

    private static final String YES_OR_NO = "(?i)true|false";
    private static final List<Variable> VARIABLES = List.of(
            new Variable("AWS_MAX_ATTEMPTS", "[1-9]\\d{0,8}", "is not a positive integer"),
            new Variable("AWS_METADATA_SERVICE_TIMEOUT", "(?!0*(\\.0*)?$)\\d{1,5}(\\.\\d{1,9})?", "is not a positive number of seconds"),
            new Variable("AWS_USE_FIPS_ENDPOINT", YES_OR_NO, "is neither true nor false"),
            new Variable("AWS_USE_DUALSTACK_ENDPOINT", YES_OR_NO, "is neither true nor false"),
            new Variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", YES_OR_NO, "is neither true nor false"),
            new Variable("AWS_RETRY_MODE", "(?i)legacy|standard|adaptive", "is not one of legacy, standard, adaptive"),
            new Variable("AWS_DEFAULTS_MODE", "(?i)legacy|standard|in-region|cross-region|mobile|auto",
                    "is not one of legacy, standard, in-region, cross-region, mobile, auto"));
    /** Their values stand in no message. */
    private static final List<String> SECRETS = List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN");
    /** Endpoints of services that only the SDK calls, to get credentials. */
    private static final List<String> ENDPOINTS_OF_OTHERS = List.of(
            "AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL_SSO", "AWS_ENDPOINT_URL_SSO_OIDC", "AWS_ENDPOINT_URL_KMS");

    private AwsSettings() {
    }

    public static boolean isRegion(String value) {
        return value.length() <= HOST_LABEL && REGION.matcher(value).matches();
    }

    /** The regions that the SDK knows. AWS may have opened others since. */
    public static List<String> knownRegions() {
        return Region.regions().stream().filter(region -> !region.isGlobalRegion()).map(Region::id).toList();
    }

    /** The endpoint that a URL names. Empty where the value is no URL of scheme, host and port alone. */
    public static Optional<URI> endpoint(String value) {
        if (!value.matches("https?://[^/?#@\\s]+/?")) {
            return Optional.empty();
        }
        try {
            URI uri = new URI(value);
            return uri.getHost() != null && hasGoodPort(uri) ? Optional.of(uri) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** A URL needs no port, but then no colon either. */
    private static boolean hasGoodPort(URI uri) {
        if (uri.getPort() == -1) {
            return !uri.getRawAuthority().endsWith(":");
        }
        return uri.getPort() > 0 && uri.getPort() <= LAST_PORT;
    }

    /** A wrong value as a message may show it, on one line: no password of a URL, no page of text. */
    public static String shown(String value) {
        int at = value.lastIndexOf('@');
        String safe = at > value.indexOf(':') && value.contains(":") ? "***" + value.substring(at) : value;
        String cut = safe.length() <= SHOWN ? safe : safe.substring(0, SHOWN - 3) + "...";
        return "'" + Characters.visible(cut.replace("\r", "\\r").replace("\n", "\\n")) + "'";
    }

    /** The profile that is meant. AWS_DEFAULT_PROFILE is what the AWS CLI and kops read too, and the SDK for Java does not. */
    public static String profile(Optional<String> option, Map<String, String> env) {
        return option.or(() -> first(env, "AWS_PROFILE", "AWS_DEFAULT_PROFILE")).orElse(DEFAULT);
    }

    /**
     * The region that the environment names. AWS_DEFAULT_REGION is what the AWS CLI reads and the SDK for Java does not; who sets
     * it means it. The region of a profile that is named goes before it.
     */
    public static Optional<String> region(boolean isProfileNamed, Map<String, String> env) {
        return isProfileNamed ? first(env, "AWS_REGION") : first(env, "AWS_REGION", "AWS_DEFAULT_REGION");
    }

    /** The first of these variables that is set to something. */
    private static Optional<String> first(Map<String, String> env, String... names) {
        return Stream.of(names).map(name -> env.getOrDefault(name, "").strip()).filter(value -> !value.isEmpty()).findFirst();
    }

    /** The roles that are assumed one after the other for a profile. Empty where the AWS files cannot be read. */
    public static List<String> roles(Optional<String> option, Map<String, String> env) {
        String name = profile(option, env);
        try {
            return withSources(checked(env, name), name).stream().flatMap(p -> p.property(ProfileProperty.ROLE_ARN).stream()).toList();
        } catch (AwsFailure unread) {
            return List.of();
        }
    }

    /** A profile, its source_profile, and so on. */
    static List<Profile> withSources(ProfileFile files, String name) {
        List<Profile> chain = new ArrayList<>();
        Optional<Profile> next = files.profile(name);
        while (next.isPresent() && !chain.contains(next.get())) {
            chain.add(next.get());
            next = next.get().property(ProfileProperty.SOURCE_PROFILE).flatMap(files::profile);
        }
        return chain;
    }

    /**
     * The profiles of both AWS files, each with what either says of it.
     *
     * @throws AwsFailure for the first variable, file or profile that cannot be used
     */
    static ProfileFile checked(Map<String, String> env, String profile) {
        for (Variable variable : VARIABLES) {
            String value = env.get(variable.name);
            if (value != null && value.isEmpty() && variable.regex.equals(YES_OR_NO)) {
                setOff(variable.name);
            } else if (value != null && !value.matches(variable.regex)) {
                throw AwsFailure.badSetting(Kind.BAD_VARIABLE, variable.name, shown(value) + " " + variable.otherwise);
            }
        }
        for (String name : SECRETS) {
            if (!env.getOrDefault(name, "").matches("[!-~]*")) {
                throw AwsFailure.badSetting(Kind.BAD_VARIABLE, name,
                        "the value contains a space, a line break or another invalid character");
            }
        }
        for (String name : ENDPOINTS_OF_OTHERS) {
            if (env.containsKey(name) && !Endpoints.isCleared(env, name)) {
                Endpoints.url(Kind.BAD_VARIABLE, name, env.get(name));
            }
        }
        ProfileFile config = read(ProfileFileLocation.configurationFilePath(), ProfileFile.Type.CONFIGURATION);
        ProfileFile credentials = read(ProfileFileLocation.credentialsFilePath(), ProfileFile.Type.CREDENTIALS);
        ProfileFile both = ProfileFile.aggregator().addFile(credentials).addFile(config).build();
        if (!profile.equals(DEFAULT) && both.profile(profile).isEmpty()) {
            throw AwsFailure.noProfile(profile, both.profiles().keySet());
        }
        for (Profile used : withSources(both, profile)) {
            refuseCapitals("profile ", used);
            used.property("services").flatMap(name -> both.getSection("services", name)).ifPresent(it -> refuseCapitals("services ", it));
        }
        return both;
    }

    /** The AWS CLI reads ROLE_ARN as role_arn. The SDK ignores it, and would use other credentials. */
    private static void refuseCapitals(String kind, Profile section) {
        for (String key : section.properties().keySet()) {
            if (!key.equals(key.toLowerCase(Locale.ROOT)) && KEY.matcher(key).matches()) {
                throw AwsFailure.badSetting(Kind.BAD_PROFILE, kind + section.name(), "write " + shown(key) + " in lower case");
            }
        }
    }

    /** The AWS CLI takes an empty value for no. The SDK refuses it, and asks the property of the process first. */
    private static void setOff(String variable) {
        Stream.of(SdkSystemSetting.values()).filter(setting -> variable.equals(setting.environmentVariable()))
                .forEach(setting -> System.setProperty(setting.property(), "false"));
    }

    /**
     * Of a broken file only the number of the line is said: the line may hold a password. The SDK takes for missing what is no
     * regular file. People write /dev/null for a file that shall not be read.
     */
    private static ProfileFile read(Path path, ProfileFile.Type type) {
        if (path.toString().isEmpty() || path.equals(Path.of("/dev/null")) || !Files.exists(path)) {
            return ProfileFile.aggregator().build();
        }
        if (!Files.isRegularFile(path)) {
            throw AwsFailure.badSetting(Kind.BAD_PROFILE, path.toString(), "not a regular file");
        }
        try {
            List<String> lines = Files.readAllLines(path, StandardCharsets.ISO_8859_1);
            for (int i = 0; i < lines.size(); i++) {
                if (SKIPPED.matcher(lines.get(i)).lookingAt()) {
                    throw wrongLine(path, "line " + (i + 1));
                }
            }
            return ProfileFile.builder().content(path).type(type).build();
        } catch (IOException unread) {
            throw AwsFailure.badSetting(Kind.BAD_PROFILE, path.toString(), "the file cannot be read");
        } catch (IllegalArgumentException e) {
            Matcher line = LINE.matcher(String.valueOf(e.getMessage()));
            throw wrongLine(path, line.find() ? line.group(1) : "a line");
        }
    }

    private static AwsFailure wrongLine(Path path, String line) {
        return AwsFailure.badSetting(Kind.BAD_PROFILE, path.toString(),
                line + " is neither [NAME] nor NAME = VALUE; do not indent or quote names, and save the file as UTF-8 without a byte-order mark");
    }
}
