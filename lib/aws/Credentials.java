package aws;

import aws.PermanentRefusal.Caller;

import cluster.CommandWords;

import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.services.sso.auth.ExpiredTokenException;
import software.amazon.awssdk.services.sts.model.StsException;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Optional;

/**
 * The credentials of the first source that is configured. If that source fails, no other one is
 * tried. The SDK's default chain would silently go on as another identity (aws/aws-sdk-java#2478).
 */
final class Credentials implements AwsCredentialsProvider {
    static final String NOWHERE = "the AWS SDK found no credentials";

    private static final String WHO_AM_I = "aws sts get-caller-identity";
    private static final String OF_CREDENTIALS =
            "aws_(access_key_id|secret_access_key|session_token)|role_arn|source_profile|sso_.*"
                    + "|credential_process|web_identity_token_file|login_session";

    /** Without a terminal, the AWS CLI would wait for the MFA code on its input. */
    private static final String EXPORT_CREDENTIALS =
            "export AWS_CLI_AUTO_PROMPT=off; exec aws configure export-credentials --profile \"$1\" </dev/null";

    private enum Source {
        KEYS,
        WEB_IDENTITY,
        PROFILE,
        CONTAINER,
        INSTANCE
    }

    /** No credentials came. A retry does not help before the user has signed in. */
    static final class Missing extends SdkClientException {
        private static final long serialVersionUID = 1L;
        final String command;
        final transient List<String> profiles;

        /**
         * @param command signs in, or shows why that fails; empty if nothing is configured
         * @param profiles might be meant instead
         */
        Missing(String message, String command, List<String> profiles) {
            super(SdkClientException.builder().message(message));
            this.command = command;
            this.profiles = profiles;
        }
    }

    private final Endpoints user;
    private final Caller caller;
    private final List<Profile> chain;
    private final Source source;
    private volatile AwsCredentialsProvider signedIn;

    Credentials(Endpoints user, Caller caller) {
        this.user = user;
        this.caller = caller;
        this.chain = AwsSettings.withSources(user.files(), user.profile());
        this.source = caller.profile().isPresent() ? Source.PROFILE : firstConfigured();
    }

    private Source firstConfigured() {
        if (isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID)) {
            return Source.KEYS;
        }
        // In the AWS CLI, only a profile's role comes before a pod's (botocore,
        // create_credential_resolver).
        boolean assumesRole =
                chain.stream()
                        .limit(1)
                        .anyMatch(it -> has(it, "role_arn") && !has(it, "web_identity_token_file"));
        if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE) && !assumesRole) {
            return Source.WEB_IDENTITY;
        }
        if (chain.stream().anyMatch(profile -> has(profile, OF_CREDENTIALS))) {
            return Source.PROFILE;
        }
        boolean isInContainer =
                isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)
                        || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI);
        return isInContainer ? Source.CONTAINER : Source.INSTANCE;
    }

    static boolean isSet(SdkSystemSetting setting) {
        return setting.getStringValue().filter(value -> !value.isBlank()).isPresent();
    }

    private static boolean has(Profile profile, String regex) {
        return profile.properties().keySet().stream().anyMatch(key -> key.matches(regex));
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return signedIn != null
                    ? signedIn.resolveCredentials()
                    : user.signingIn(caller.region(), this::signIn);
        } catch (RuntimeException failure) {
            throw explained(failure);
        }
    }

    private AwsCredentials signIn() {
        AwsCredentialsProvider provider = signedIn != null ? signedIn : provider();
        AwsCredentials credentials = provider.resolveCredentials();
        signedIn = provider;
        return credentials;
    }

    private AwsCredentialsProvider provider() {
        return switch (source) {
            case KEYS ->
                    System.getProperty(SdkSystemSetting.AWS_ACCESS_KEY_ID.property()) != null
                            ? SystemPropertyCredentialsProvider.create()
                            : EnvironmentVariableCredentialsProvider.create();
            case WEB_IDENTITY -> WebIdentityTokenFileCredentialsProvider.create();
            case PROFILE -> ofProfile();
            case CONTAINER -> ContainerCredentialsProvider.create();
            case INSTANCE ->
                    InstanceProfileCredentialsProvider.builder()
                            .profileFile(user.files())
                            .profileName(user.profile())
                            .build();
        };
    }

    private AwsCredentialsProvider ofProfile() {
        if (needsMfaCode() || differsInCli()) {
            return ProcessCredentialsProvider.builder()
                    .command(List.of("sh", "-c", EXPORT_CREDENTIALS, "sh", user.profile()))
                    .build();
        }
        chain.forEach(Credentials::refuseSkippedRole);
        return ProfileCredentialsProvider.builder()
                .profileFile(user.files())
                .profileName(user.profile())
                .build();
    }

    /** The SDK never asks for the code. Any call of the AWS CLI does, and caches the session. */
    private boolean needsMfaCode() {
        return chain.stream().anyMatch(it -> has(it, "role_arn") && has(it, "mfa_serial"));
    }

    /**
     * Whether the SDK would take another identity than the AWS CLI, or none. The CLI prefers the
     * keys in the credentials file to a process, and those of a source profile to its role. The SDK
     * also skips an SSO session with a space in its name.
     */
    private boolean differsInCli() {
        for (Profile profile : chain) {
            boolean isSource =
                    chain.stream()
                            .anyMatch(it ->
                                    it.property("source_profile")
                                            .equals(Optional.of(profile.name())));
            boolean hasOther =
                    has(profile, "credential_process|login_session")
                            || isSource && has(profile, "role_arn");
            if (has(profile, "aws_access_key_id") && hasOther
                    || profile.property("sso_session").orElse("").contains(" ")) {
                return true;
            }
        }
        return false;
    }

    /** The SDK would use the profile's keys or SSO session without assuming the role. */
    private static void refuseSkippedRole(Profile profile) {
        boolean isAssumed =
                has(profile, "web_identity_token_file")
                        || has(profile, "source_profile|credential_source")
                                && !has(profile, "sso_(session|start_url)");
        if (!isAssumed && !profile.property("role_arn").orElse("").isEmpty()) {
            throw new IllegalArgumentException(
                    "the role_arn of '%s' needs a source_profile that has the keys or SSO settings"
                            .formatted(profile.name()));
        }
    }

    private RuntimeException explained(RuntimeException failure) {
        String role = SdkSystemSetting.AWS_ROLE_ARN.getStringValue().orElse("of the web identity");
        return switch (source) {
            case KEYS -> missing("AWS_ACCESS_KEY_ID", failure, WHO_AM_I);
            // A refresh that fails during a run may be retried.
            case WEB_IDENTITY ->
                    signedIn != null ? failure : missing("the role " + role, failure, WHO_AM_I);
            case PROFILE -> explainedForProfile(failure);
            case CONTAINER -> missing("the container's role", failure, WHO_AM_I);
            case INSTANCE ->
                    new Missing(NOWHERE, "", List.copyOf(user.files().profiles().keySet()));
        };
    }

    private RuntimeException explainedForProfile(RuntimeException failure) {
        Throwable root = AwsFailure.root(failure);
        boolean isOfNetwork = root instanceof IOException && !(root instanceof FileSystemException);
        if (isOfNetwork || failure instanceof StsException) {
            return failure; // Signing in again does not help.
        }
        String name = "profile " + user.profile();
        String check = WHO_AM_I + CommandWords.option("--profile", user.profile());
        if (needsMfaCode()) {
            return missing(name + ", which needs an MFA code and AWS CLI 2", failure, check);
        }
        for (Profile profile : chain) {
            if (has(profile, "sso_(session|start_url)|login_session")) {
                String login = has(profile, "sso_.*") ? "aws sso login" : "aws login";
                return missing(
                        name, failure, login + CommandWords.option("--profile", profile.name()));
            }
        }
        return missing(differsInCli() ? name + ", which needs AWS CLI 2" : name, failure, check);
    }

    private Missing missing(String of, RuntimeException failure, String command) {
        String doing = "getting credentials for " + of;
        Throwable root = AwsFailure.root(failure);
        if (root instanceof AwsServiceException reply) {
            return new Missing(
                    AwsFailure.of(doing, reply, caller).getMessage(), command, List.of());
        }
        // For a missing file, the message is only its path.
        String said = root instanceof IOException ? root.toString() : root.getMessage();
        String why =
                failure instanceof ExpiredTokenException
                        ? "the SSO session has expired or was never started"
                        : AwsFailure.oneLine(said)
                                .replaceFirst(": ProfileFile\\(.*", "")
                                .replaceFirst(".*credentialsJson.*", "the process printed nothing");
        return new Missing(doing + ": " + why, command, List.of());
    }
}
