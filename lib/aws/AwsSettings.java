package aws;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import aws.AwsFailure.Kind;
import tags.Characters;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;

/**
 * The user's own settings: variables and AWS files. They are checked before the SDK reads them. The SDK throws exceptions of
 * many kinds over a wrong setting, ignores some, and names neither the variable nor the file.
 */
public final class AwsSettings {
    /** Regions become a part of a host's name. AWS may add a region at any time, so only the form can be checked. */
    private static final Pattern REGION = Pattern.compile("[a-z][a-z0-9]*(-[a-z0-9]+)*");
    private static final Pattern LINE = Pattern.compile("on line (\\d+)");
    private static final Pattern NOT_FOR_SDK = Pattern.compile("[^\\w/.@:+-]");
    private static final Pattern ENCODED = Pattern.compile("%(\\p{XDigit}{4})");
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

    /** The SDK ignores a profile whose name has another character, such as a space. So it only sees encoded names. */
    static String encodedProfile(String name) {
        return NOT_FOR_SDK.matcher(name).replaceAll(found -> String.format("%%%04x", (int) found.group().charAt(0)));
    }

    static String decodedProfile(String name) {
        return ENCODED.matcher(name).replaceAll(found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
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
        List<String> roles = new ArrayList<>();
        try {
            String name = encodedProfile(profile(option, env));
            ProfileFile files = checked(env, name);
            Set<String> seen = new HashSet<>();
            while (seen.add(name)) {
                Optional<Profile> profile = files.profile(name);
                profile.flatMap(p -> p.property(ProfileProperty.ROLE_ARN)).ifPresent(roles::add);
                name = profile.flatMap(p -> p.property(ProfileProperty.SOURCE_PROFILE)).orElse(name);
            }
            return roles;
        } catch (AwsFailure unread) {
            return List.of();
        }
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
        List<Path> files = Endpoints.ProcessSettings.files();
        ProfileFile config = read(files.get(0), ProfileFile.Type.CONFIGURATION);
        ProfileFile credentials = read(files.get(1), ProfileFile.Type.CREDENTIALS);
        ProfileFile both = ProfileFile.aggregator().addFile(credentials).addFile(config).build();
        if (!profile.equals(DEFAULT) && both.profile(profile).isEmpty()) {
            throw AwsFailure.noProfile(decodedProfile(profile),  both.profiles().keySet());
        }
        return both;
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
        String wrong = Files.isRegularFile(path) ? "the file cannot be read" : "not a regular file";
        try {
            if (Files.isRegularFile(path) && Files.isReadable(path)) {
                byte[] content = Files.readAllBytes(path);
                Optional<String> encoding = AwsFile.foreignEncoding(content);
                if (encoding.isPresent()) {
                    throw AwsFailure.badSetting(Kind.BAD_PROFILE, path.toString(), "the file is saved as " + encoding.get()
                            + ", which the AWS CLI cannot read either; save it as UTF-8 without a byte-order mark");
                }
                String text = AwsFile.forSdk(new String(content, StandardCharsets.UTF_8), type);
                return ProfileFile.builder().content(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8))).type(type)
                        .build();
            }
        } catch (IOException unread) {
            throw AwsFailure.badSetting(Kind.BAD_PROFILE, path.toString(), wrong);
        } catch (IllegalArgumentException e) { // for a form
            Matcher line = LINE.matcher(String.valueOf(e.getMessage()));
            wrong = line.find() ? "line " + line.group(1) + " is neither [NAME] nor NAME = VALUE" : wrong;
        }
        throw AwsFailure.badSetting(Kind.BAD_PROFILE, path.toString(), wrong);
    }

    /**
     * A file of AWS settings, written so that the SDK reads in it what the AWS CLI reads. The CLI takes
     * keys in capitals, keys that are indented, "key: value" and quoted names of profiles (botocore,
     * configloader.py, over Python's configparser). The SDK for Java takes none of them.
     */
    private static final class AwsFile {
        private static final Pattern SECTION =
                Pattern.compile("\\[\\s*([a-z-]+)\\s+([\"']?)(.+?)\\2\\s*](.*)");
        private static final Pattern PROPERTY = Pattern.compile("([^=:\\s\\[][^=:]*?)\\s*[=:]\\s*(.*)");

        /** A habit from other files. The AWS CLI takes the quotes for a part of the name. */
        private static final Pattern QUOTED_REGION =
                Pattern.compile("(?i)((?:sso_)?region = )([\"'])(.*)\\2");

        private static final Pattern INDENT = Pattern.compile("^\\s*");

        private final List<String> lines = new ArrayList<>();
        private final ProfileFile.Type type;
        private boolean isInProperty;
        private int indent;

        private AwsFile(ProfileFile.Type type) {
            this.type = type;
        }

        /** The same lines, so that the SDK names the right one when it refuses a line. */
        static String forSdk(String text, ProfileFile.Type type) {
            AwsFile file = new AwsFile(type);
            text.lines().forEach(file::add);
            return String.join("\n", file.lines);
        }

        private void add(String line) {
            String bare = line.strip();
            if (bare.isEmpty() || bare.startsWith("#") || bare.startsWith(";")) {
                lines.add("");
                return;
            }
            Matcher blanks = INDENT.matcher(line);
            int here = blanks.find() ? blanks.end() : 0;
            if (isInProperty && here > indent) {
                lines.add(line); // goes on with the value above
                return;
            }
            indent = here;
            Matcher section = SECTION.matcher(bare);
            Matcher property = PROPERTY.matcher(bare);
            isInProperty = property.matches();
            if (isInProperty) {
                String key = property.group(1).toLowerCase(Locale.ROOT);
                String value = key.equals(ProfileProperty.SOURCE_PROFILE) ? encodedProfile(withoutComment(property.group(2))) : property.group(2);
                lines.add(QUOTED_REGION.matcher(key + " = " + value).replaceFirst("$1$3"));
            } else if (type == ProfileFile.Type.CREDENTIALS && bare.startsWith("[") && bare.contains("]")) {
                lines.add("[" + encodedProfile(bare.substring(1, bare.indexOf(']')).strip()) + "]");
            } else if (section.matches()) {
                String name = section.group(1).equals("profile") ? encodedProfile(section.group(3)) : section.group(3);
                lines.add("[" + section.group(1) + " " + name + "]" + section.group(4));
            } else {
                lines.add(bare);
            }
        }

        private static String withoutComment(String value) {
            return value.replaceFirst("\\s+[#;].*", "");
        }

        /** The encoding that neither the AWS CLI nor the SDK reads, where a file has one. */
        static Optional<String> foreignEncoding(byte[] content) {
            int first = content.length > 0 ? content[0] & 0xff : 0;
            int second = content.length > 1 ? content[1] & 0xff : 0;
            int mark = first << 8 | second;
            if (mark == 0xfffe || mark == 0xfeff) {
                return Optional.of("UTF-16");
            }
            if (first == 0xef && second == 0xbb) {
                return Optional.of("UTF-8 with a byte-order mark");
            }
            boolean hasZero = content.length > 1 && (first == 0 || second == 0);
            return hasZero ? Optional.of("UTF-16") : Optional.empty();
        }
    }
}
