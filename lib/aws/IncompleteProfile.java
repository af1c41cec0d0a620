package aws;

import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the empty or missing setting that keeps a profile from providing credentials. The SDK's own
 * errors rarely name it, and an empty key causes a NullPointerException.
 */
final class IncompleteProfile {
    private static final String ROLE = "role_arn";
    private static final String SOURCE = "source_profile";
    private static final String TOKEN_FILE = "web_identity_token_file";
    private static final String SSO_SESSION = "sso_session";
    private static final List<String> SSO =
            List.of("sso_start_url", "sso_region", "sso_account_id", "sso_role_name");
    private static final List<String> KEYS = List.of("aws_access_key_id", "aws_secret_access_key");

    /** A way to get credentials. A profile uses it if it has all the selecting settings. */
    private record Method(List<String> selecting, List<String> required) {
        static Method of(String... settings) {
            return new Method(List.of(settings), List.of(settings));
        }
    }

    /** In the SDK's order (ProfileCredentialsUtils), followed by the fragments that it ignores. */
    private static final List<Method> METHODS =
            List.of(
                    Method.of(ROLE, TOKEN_FILE),
                    new Method(
                            List.of(SSO_SESSION),
                            Stream.concat(Stream.of(SSO_SESSION), SSO.stream()).toList()),
                    new Method(List.of("sso_start_url"), SSO),
                    new Method(List.of("sso_region"), SSO),
                    new Method(List.of("sso_account_id"), SSO),
                    new Method(List.of("sso_role_name"), SSO),
                    Method.of(ROLE, SOURCE),
                    Method.of(ROLE, "credential_source"),
                    Method.of("login_session"),
                    Method.of("credential_process"),
                    new Method(List.of("aws_session_token"), KEYS),
                    new Method(List.of("aws_access_key_id"), KEYS),
                    new Method(List.of("aws_secret_access_key"), KEYS),
                    new Method(List.of(ROLE), List.of(ROLE, SOURCE)),
                    new Method(List.of(SOURCE), List.of(ROLE)),
                    new Method(List.of("credential_source"), List.of(ROLE)),
                    new Method(List.of(TOKEN_FILE), List.of(ROLE)));

    private IncompleteProfile() {}

    /** The error for this profile or one of its source profiles, if any. */
    static Optional<SignIn.Missing> find(ProfileFile files, String name) {
        return find(files, name, new HashSet<>());
    }

    private static Optional<SignIn.Missing> find(ProfileFile files, String name, Set<String> seen) {
        Map<String, String> settings = settings(files, name);
        List<String> required =
                METHODS.stream()
                        .filter(method -> settings.keySet().containsAll(method.selecting))
                        .findFirst()
                        .map(Method::required)
                        .orElse(List.of());
        for (String setting : required) {
            if (settings.getOrDefault(setting, "").isBlank()) {
                return error(name, (settings.containsKey(setting) ? "an empty " : "no ") + setting);
            }
        }
        if (!required.contains(SOURCE) || !seen.add(name)) {
            return Optional.empty();
        }
        String source = settings.get(SOURCE);
        return files.profile(source).isPresent()
                ? find(files, source, seen)
                : error(
                        name,
                        "a "
                                + SOURCE
                                + " that does not exist: "
                                + AwsSettings.shown(AwsSettings.decodedProfile(source)));
    }

    private static Map<String, String> settings(ProfileFile files, String name) {
        Map<String, String> settings =
                new HashMap<>(files.profile(name).map(Profile::properties).orElse(Map.of()));
        files.getSection("sso-session", settings.getOrDefault(SSO_SESSION, ""))
                .ifPresent(session -> settings.putAll(session.properties()));
        return settings;
    }

    private static Optional<SignIn.Missing> error(String name, String defect) {
        String command = SignIn.with("aws configure list", name);
        return Optional.of(
                new SignIn.Missing(SignIn.shown(name) + " has " + defect, command, List.of()));
    }
}
