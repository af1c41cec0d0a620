package aws;

import aws.AwsFailure.Kind;

import software.amazon.awssdk.awscore.endpoint.DualstackEnabledProvider;
import software.amazon.awssdk.awscore.endpoint.FipsEnabledProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.EndpointTag;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.ServiceEndpointKey;
import software.amazon.awssdk.regions.ServiceMetadata;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Where each service is for one user. What is named first wins: the command line, the variable of
 * the service, AWS_ENDPOINT_URL, the services section of the profile, its endpoint_url (AWS SDKs
 * and Tools Reference Guide, "Service-specific endpoints"). Nothing is asked of another profile:
 * whoever names a profile may mean a real account, or an emulator.
 */
record Endpoints(Optional<URI> option, Map<String, String> env, ProfileFile files, String profile) {
    static final String OF_ALL = "AWS_ENDPOINT_URL";
    private static final String IGNORE = "ignore_configured_endpoint_urls";
    private static final String IGNORE_PROPERTY =
            SdkSystemSetting.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS.property();

    /** The system properties and variables of the services that the SDK asks for credentials. */
    private static final Map<String, String> OF_SIGN_IN =
            Map.of(
                    "aws.endpointUrlSts", "AWS_ENDPOINT_URL_STS",
                    "aws.endpointUrlSso", "AWS_ENDPOINT_URL_SSO",
                    "aws.endpointUrlSsoOidc", "AWS_ENDPOINT_URL_SSO_OIDC",
                    "aws.endpointUrlSignin", "AWS_ENDPOINT_URL_SIGNIN");

    /** What the AWS files say of the profile, if they know it. */
    Optional<Profile> said() {
        return files.profile(profile);
    }

    /**
     * The endpoint of a service. Empty for AWS itself.
     *
     * @param variable names the service as the environment does, such as AWS_ENDPOINT_URL_EC2
     * @throws AwsFailure for what is no URL: a rehearsal must never reach a real account because of
     *     a typing error
     */
    Optional<URI> of(String variable) {
        if (option.isPresent() || areIgnored()) {
            return option;
        }
        for (String name : List.of(variable, OF_ALL)) {
            if (env.containsKey(name) && !isCleared(env, name)) {
                return Optional.of(url(Kind.BAD_ENDPOINT, name, env.get(name)));
            }
        }
        return ofProfile(variable);
    }

    /**
     * Whether a service's variable is empty, which the AWS CLI reads as unset (botocore,
     * ConfiguredEndpointProvider). An empty AWS_ENDPOINT_URL is refused instead, because it is what
     * a rehearsal gets from a simulator that did not start.
     */
    static boolean isCleared(Map<String, String> env, String variable) {
        return !variable.equals(OF_ALL) && "".equals(env.get(variable));
    }

    /** Whether neither environment nor profile may name an endpoint. */
    private boolean areIgnored() {
        if (option.isPresent()) {
            return false;
        }
        String variable = IGNORE.toUpperCase(Locale.ROOT);
        String value = env.getOrDefault("AWS_" + variable, "");
        if (value.isEmpty()) {
            value = said().flatMap(p -> p.property(IGNORE)).orElse("");
        }
        return value.equalsIgnoreCase("true");
    }

    /** The endpoint of AWS itself, for a service that is asked without a client of the SDK. */
    URI ofAws(String prefix, Region region) {
        List<EndpointTag> kind = new ArrayList<>();
        if (FipsEnabledProvider.builder()
                .profileFile(() -> files)
                .profileName(profile)
                .build()
                .isFipsEnabled()
                .orElse(false)) {
            kind.add(EndpointTag.FIPS);
        }
        if (DualstackEnabledProvider.builder()
                .profileFile(() -> files)
                .profileName(profile)
                .build()
                .isDualstackEnabled()
                .orElse(false)) {
            kind.add(EndpointTag.DUALSTACK);
        }
        ServiceEndpointKey key = ServiceEndpointKey.builder().region(region).tags(kind).build();
        return URI.create("https://" + ServiceMetadata.of(prefix).endpointFor(key));
    }

    private Optional<URI> ofProfile(String variable) {
        String service = variable.substring(OF_ALL.length() + 1).toLowerCase(Locale.ROOT);
        String ofService = service + "." + ProfileProperty.ENDPOINT_URL;
        // The SDK for Java reads the service's endpoint from the profile itself too.
        return said().flatMap(p -> p.property("services"))
                .map(this::section)
                .flatMap(section -> section.property(ofService))
                .or(() -> said().flatMap(p -> p.property(ofService)))
                .or(() -> said().flatMap(p -> p.property(ProfileProperty.ENDPOINT_URL)))
                .map(value -> url(Kind.BAD_PROFILE, "profile " + profile, value));
    }

    /**
     * The AWS CLI refuses a section that is not there too: the profile was to ask another endpoint
     * than AWS.
     */
    private Profile section(String name) {
        return files.getSection("services", name)
                .orElseThrow(() ->
                        AwsFailure.badSetting(
                                Kind.BAD_PROFILE,
                                "profile " + profile,
                                "the AWS config files have no section [services " + name + "]"));
    }

    /**
     * @param kind BAD_ENDPOINT for what --endpoint-url overrides in every call
     */
    static URI url(Kind kind, String setting, String value) {
        return AwsSettings.endpoint(value)
                .orElseThrow(() ->
                        AwsFailure.badSetting(
                                kind,
                                setting,
                                AwsSettings.shown(value)
                                        + " is not a valid endpoint URL (example:"
                                        + " http://127.0.0.1:4566)"));
    }

    /** Reports an invalid endpoint of a sign-in service before any call is made. */
    void checkSignIn() {
        OF_SIGN_IN.values().forEach(this::of);
    }

    /** Builds the client of a service, which has its endpoint already if {@link #of} names one. */
    <T> T building(String variable, Supplier<T> client) {
        return withProperties(List.of(variable), new HashMap<>(), client);
    }

    /**
     * Gets the first credentials. For roles and SSO the SDK builds clients of its own, which only
     * system properties can configure. Without a region they ignore any endpoint, and call AWS.
     */
    <T> T signingIn(String region, Supplier<T> credentials) {
        Map<String, String> properties = new HashMap<>();
        OF_SIGN_IN.forEach((property, variable) ->
                of(variable).ifPresent(url -> properties.put(property, url.toString())));
        if (SdkSystemSetting.AWS_REGION.getStringValue().orElse("").isBlank()) {
            properties.put(SdkSystemSetting.AWS_REGION.property(), region);
        }
        return withProperties(OF_SIGN_IN.values(), properties, credentials);
    }

    /** The properties are set only for this call, because one process may use two profiles. */
    private <T> T withProperties(
            Collection<String> variables, Map<String, String> properties, Supplier<T> call) {
        // The SDK would take an empty variable for a URL. Otherwise it must read its own settings,
        // or an endpoint in a system property would lead to AWS.
        boolean isOnlyCleared =
                variables.stream().anyMatch(variable -> isCleared(env, variable))
                        && variables.stream().allMatch(variable -> of(variable).isEmpty());
        properties.put(IGNORE_PROPERTY, String.valueOf(areIgnored() || isOnlyCleared));
        properties.put(ProfileFileSystemSetting.AWS_PROFILE.property(), profile);
        synchronized (Endpoints.class) {
            Map<String, String> before = new HashMap<>();
            properties.forEach((name, value) -> before.put(name, System.setProperty(name, value)));
            try {
                return call.get();
            } finally {
                before.forEach((name, old) -> System.getProperties().compute(name, (_, _) -> old));
            }
        }
    }
}
