package aws;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import aws.PermanentRefusal.Caller;
import javax.net.ssl.HttpsURLConnection;
import process.Clock;
import process.Daemon;
import process.Stop;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.sts.StsClient;

/** Where EC2 is and as whom we speak to it. Empty options mean the AWS default chains. */
public final class Connection {
    /** A reply that comes byte by byte passes the read timeout for ever, so an attempt and a call as a whole have a bound too. */
    private static final Duration ATTEMPT = Duration.ofSeconds(60);
    private static final Duration CALL = Duration.ofMinutes(3);

    static {
        // Java keeps 5 connections to a host. Whoever reads blocks has more, and would open each of the others anew.
        System.setProperty("http.maxConnections", "64");
    }

    private static final String OF_EC2 = "AWS_ENDPOINT_URL_EC2";

    private final Region region;
    private final Caller caller;
    private final Transport transport;
    private final AwsCredentialsProvider credentials;
    private final Endpoints endpoints;
    private final AwsCalls calls = new AwsCalls();
    private Stop stop = new Stop();
    private Backoff backoff = new Backoff(stop, what -> { });

    private Connection(Caller caller, Transport transport, AwsCredentialsProvider credentials, Endpoints endpoints) {
        this.region = Region.of(caller.region());
        this.caller = caller;
        this.transport = transport;
        this.credentials = credentials;
        this.endpoints = endpoints;
    }

    /**
     * Finds region and credentials; calls nobody, except the instance metadata service where nothing else names a region.
     *
     * @throws AwsFailure when no region is to be found, or when a setting cannot be used
     */
    public static Connection open(
            Optional<String> region, Optional<String> profile, Optional<URI> endpoint, Map<String, String> env) {
        String name = AwsSettings.profile(profile, env);
        ProfileFile files = AwsSettings.checked(env, name);
        Endpoints endpoints = new Endpoints(endpoint, env, files, name);
        Optional<URI> where = endpoints.of(OF_EC2);
        String found = region.orElseGet(() -> configured(() -> regionOf(profile.isPresent(), endpoints)));
        if (!AwsSettings.isRegion(found)) {
            // The SDK joins an indented line to the value above it. That line may be a secret that was commented out.
            throw AwsFailure.badSetting(AwsFailure.Kind.NO_REGION, "the region",
                    AwsSettings.shown(found.replaceFirst("%0A.*", "\n...")) + " is not a valid region (example: eu-central-1)");
        }
        Proxies.use(env, where.orElseGet(() -> URI.create("https://ec2." + found + ".amazonaws.com")));
        String home = env.getOrDefault("HOME", System.getProperty("user.home"));
        Transport transport = new Transport(CaBundle.of(endpoints).map(bundle -> bundle.sockets(home)));
        endpoints.checkSignIn();
        Caller caller = new Caller(found, profile);
        Credentials credentials = new Credentials(endpoints, caller);
        return new Connection(caller, transport, () -> transport.signIn(credentials::resolveCredentials), endpoints);
    }

    private static boolean hasKeys() {
        return Stream.of(SdkSystemSetting.AWS_ACCESS_KEY_ID, SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)
                .anyMatch(Credentials::isSet);
    }

    /** Makes something of the user's settings. What the SDK throws then is about a setting, of whatever class it is. */
    private static <T> T configured(Supplier<T> made) {
        try {
            return made.get();
        } catch (SdkException | IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
            throw AwsFailure.ofSettings(e);
        }
    }

    /**
     * Makes a client and drops it, calling nobody: a process's first one takes long to load and link, which can pass beside
     * other work.
     */
    public static void warmUp(Optional<URI> endpoint) {
        ProfileFile none = ProfileFile.aggregator().build();
        new Connection(new Caller(Region.EU_CENTRAL_1.id(), Optional.empty()), new Transport(Optional.empty()),
                AnonymousCredentialsProvider.create(), new Endpoints(endpoint, Map.of(), none, "")).forReading().close();
    }

    /** The endpoint that the environment names. Empty for AWS itself. */
    public static Optional<URI> endpointOf(Map<String, String> env) {
        return new Endpoints(Optional.empty(), env, ProfileFile.aggregator().build(), "").of(OF_EC2);
    }

    private static String regionOf(boolean isProfileNamed, Endpoints user) {
        Optional<String> named = AwsSettings.region(isProfileNamed, user.env());
        if (named.isPresent()) {
            return named.get();
        }
        try {
            return DefaultAwsRegionProviderChain.builder().profileFile(user::files).profileName(user.profile()).build()
                    .getRegion().id();
        } catch (SdkException e) {
            return AwsSettings.region(false, user.env()).orElseThrow(() -> user.files().profiles().isEmpty() && !hasKeys()
                    ? AwsFailure.noSettings() : AwsFailure.noRegion("choosing a region"));
        }
    }

    /**
     * @param request ends the pauses between calls
     * @param told is told what is waited for, when AWS is silent for long
     */
    public Connection until(Stop request, Consumer<String> told) {
        stop = request;
        backoff = new Backoff(request, told);
        calls.onSilence = told;
        return this;
    }

    /** Shows the progress of a series of calls, like that of one slow call. */
    public void stillWaiting(String doing) {
        calls.stillWaiting(doing);
    }

    /** Writes a line for each request from now on. */
    public void logTo(Consumer<String> lines) {
        transport.log().writeTo(lines);
    }

    public Stop stop() {
        return stop;
    }

    public Backoff backoff() {
        return backoff;
    }

    public String region() {
        return region.id();
    }

    /** For reads: the SDK repeats what failed in passing. */
    public Ec2Client forReading() {
        return ec2(AwsRetryStrategy::standardRetryStrategy);
    }

    /** For writes: never repeated behind our back. CreateSnapshot(s) takes no client token, so a repeat is a second snapshot. */
    public Ec2Client forWriting() {
        return ec2(AwsRetryStrategy::doNotRetry);
    }

    private Ec2Client ec2(Supplier<RetryStrategy> retries) {
        return client(Ec2Client.builder(), OF_EC2, c -> c.retryStrategy(retries.get()).addExecutionInterceptor(new ReplyCheck())
                .scheduledExecutorService(AwsCalls.TIMER).apiCallAttemptTimeout(ATTEMPT)
                .apiCallTimeout(CALL));
    }

    /** One failed attempt must not fail a check. All of them share one timeout, so that an unreachable KMS hardly delays a restore. */
    KmsClient forKeys() {
        return client(KmsClient.builder(), "AWS_ENDPOINT_URL_KMS", c -> c.scheduledExecutorService(AwsCalls.TIMER).apiCallTimeout(ATTEMPT));
    }

    /**
     * Makes a client of S3, as the same user. The builder comes from outside: this class would load the SDK's module of S3 with
     * itself, and most commands never need it.
     */
    public <B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>, C> C ofS3(B builder, Duration call) {
        return client(builder, "AWS_ENDPOINT_URL_S3", c -> c.apiCallTimeout(call));
    }

    /** The same for Auto Scaling, which only recover needs. */
    public <B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>, C> C ofAutoScaling(B builder) {
        return client(builder, "AWS_ENDPOINT_URL_AUTO_SCALING", c -> c.scheduledExecutorService(AwsCalls.TIMER).apiCallTimeout(ATTEMPT));
    }

    /** Every client of this class is made here. Its profile is named, since the SDK would read the one of the process. */
    private <B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>, C> C client(
            B builder, String variable, Consumer<ClientOverrideConfiguration.Builder> more) {
        return configured(() -> {
            Optional<URI> named = endpoints.of(variable);
            named.ifPresent(builder::endpointOverride);
            return endpoints.building(variable, () -> builder.region(region).credentialsProvider(credentials).httpClient(http(named))
                    .overrideConfiguration(c -> more.accept(c.defaultProfileFile(endpoints.files())
                            .defaultProfileName(endpoints.profile())
                            .addExecutionInterceptor(calls).addExecutionInterceptor(transport.log()))).build());
        });
    }

    /** The account of the user. Everybody may ask this (STS API reference, GetCallerIdentity). Empty where nobody answers. */
    public String account() {
        String variable = "AWS_ENDPOINT_URL_STS";
        if (endpoints.of(variable).isPresent() != endpoints.of(OF_EC2).isPresent()) {
            return ""; // of an emulator and AWS, one would be asked about the other
        }
        try (StsClient sts = client(StsClient.builder(), variable, c -> c.retryStrategy(AwsRetryStrategy.doNotRetry())
                .apiCallTimeout(Transport.CONNECT))) {
            return askOnce("getting the account id", () -> sts.getCallerIdentity().account());
        } catch (AwsFailure untold) {
            return "";
        }
    }

    /** Reads the blocks of snapshots, as the same user. The SDK's module for them has no more to offer than signed requests. */
    public SignedReads ofEbs() {
        Optional<URI> named = endpoints.of("AWS_ENDPOINT_URL_EBS");
        URI endpoint = named.orElseGet(() -> endpoints.ofAws("ebs", region));
        return new SignedReads(http(named), credentials, endpoint, region.id());
    }

    /** @param doing what is being done and on which resource, such as "reading s3://kops-state" */
    public <T> T ask(String doing, Supplier<T> call) {
        return backoff.get(() -> askOnce(doing, call));
    }

    /** The same without {@link Backoff}, for a call that is not worth a wait, or whose caller must check before it repeats it. */
    public <T> T askOnce(String doing, Supplier<T> call) {
        return calls.make(doing, call, stop.clock(), caller);
    }

    /** The same for a read that the SDK does not repeat by itself: it is made again while it fails in passing. */
    public <T> T askAgain(String doing, Supplier<T> call) {
        return Retries.asked(stop, () -> ask(doing, call));
    }

    /** Begins calls at once, beside those that follow. The result waits for them, and throws what they have thrown. */
    public static <T> Supplier<T> beside(Supplier<T> calls) {
        CompletableFuture<T> begun = CompletableFuture.supplyAsync(calls, task -> Daemon.of("aws-calls", task).start());
        return () -> {
            try {
                return begun.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
            }
        };
    }

    /** Java's 150 root certificates are loaded once for all clients; plain HTTP, to an emulator, is spared that. */
    private SdkHttpClient http(Optional<URI> endpoint) {
        if (endpoint.filter(e -> e.getScheme().equals("http")).isEmpty()) {
            HttpsURLConnection.getDefaultSSLSocketFactory();
        }
        return new BufferedReads(transport);
    }

    /**
     * Makes the calls to AWS: turns whatever is thrown into an {@link AwsFailure}, and tells when AWS is silent for long. As an
     * interceptor it learns when a request was sent. What is thrown after that is about the reply. Before that it is about a setting.
     */
    private static final class AwsCalls implements ExecutionInterceptor {
        private static final Duration SILENCE = Duration.ofSeconds(5);

        /** One thread for every client of the process. A client of the SDK would make five of its own, and keep them. */
        static final ScheduledExecutorService TIMER = timer();

        private final ThreadLocal<Boolean> isSent = ThreadLocal.withInitial(() -> false);
        /** Who is told what is waited for, once a call has taken five seconds. */
        private volatile Consumer<String> onSilence = what -> { };

        private static ScheduledExecutorService timer() {
            ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> Daemon.of("aws-timer", task));
            timer.setRemoveOnCancelPolicy(true);
            return timer;
        }

        void stillWaiting(String doing) {
            onSilence.accept("Still waiting for AWS: " + doing);
        }

        @Override
        public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes attributes) {
            isSent.set(true);
        }

        /** @param doing what is being done and on which resource, such as "describing volumes of eu-central-1" */
        <T> T make(String doing, Supplier<T> call, Clock clock, Caller caller) {
            Future<?> notice = clock.schedule(TIMER, () -> stillWaiting(doing), SILENCE);
            isSent.set(false);
            try {
                return call.get();
            } catch (SdkException e) {
                throw AwsFailure.of(doing, e, caller);
            } catch (RuntimeException e) {
                if (String.valueOf(e.getMessage()).contains("in message header")) { // what follows there is the secret itself
                    throw AwsFailure.ofProfile(doing, new IllegalArgumentException("the credentials contain an invalid character"));
                }
                if (isSent.get()) {
                    throw AwsFailure.garbled(doing, "part of the response cannot be parsed" + (e.getMessage() == null ? "" : ": "
                            + e.getMessage()));
                }
                throw isOfProfile(e) ? AwsFailure.ofProfile(doing, e) : e;
            } finally {
                notice.cancel(false);
            }
        }

        /** The SDK throws these for a profile that it cannot use. */
        private static boolean isOfProfile(RuntimeException e) {
            return e instanceof UncheckedIOException || e instanceof IllegalStateException || e instanceof IllegalArgumentException;
        }
    }

    /**
     * Sends reads in a way that keeps the body of a 401, which says what is wrong with the credentials. Where a request has a
     * Content-Length, the SDK streams the request, and Java drops the body of a 401 to a streamed request (HttpURLConnection,
     * HttpRetryException). Java may send other requests twice, so writes stay streamed.
     */
    private record BufferedReads(SdkHttpClient client) implements SdkHttpClient {
        private static final byte[] READ = "Action=Describe".getBytes(StandardCharsets.US_ASCII);

        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            if (!isRead(request)) {
                return client.prepareRequest(request);
            }
            SdkHttpRequest unmeasured = request.httpRequest().toBuilder().removeHeader("Content-Length").build();
            return client.prepareRequest(HttpExecuteRequest.builder().request(unmeasured)
                    .contentStreamProvider(request.contentStreamProvider().orElseThrow())
                    .metricCollector(request.metricCollector().orElse(null)).build());
        }

        private static boolean isRead(HttpExecuteRequest request) {
            if (request.contentStreamProvider().isEmpty()) {
                return false;
            }
            try (InputStream body = request.contentStreamProvider().get().newStream()) {
                return Arrays.equals(body.readNBytes(READ.length), READ);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            client.close();
        }

        @Override
        public String clientName() {
            return client.clientName();
        }
    }
}
