package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import support.Processes;
import support.RecordingProxy;
import support.SharedClasses;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Which access key signs the calls to EC2. One server on loopback mocks EC2, STS, SSO and a
 * container's agent, and a proxy on loopback catches whatever is meant for AWS.
 */
@Tag("slow")
class CredentialsTest {
    private static final String CONFIG =
            """
            [default]
            output = json
            [profile keys]
            aws_access_key_id = PROFILE
            aws_secret_access_key = x
            [profile role]
            role_arn = arn:aws:iam::123456789012:role/ops
            source_profile = keys
            [profile refused]
            role_arn = arn:aws:iam::123456789012:role/refused
            source_profile = keys
            [profile web]
            role_arn = arn:aws:iam::123456789012:role/ops
            web_identity_token_file = token
            [profile sso]
            sso_session = company
            sso_account_id = 123456789012
            sso_role_name = ops
            [sso-session company]
            sso_start_url = https://portal.invalid/start
            sso_region = eu-central-1
            [profile process]
            credential_process = echo '{"Version":1,"AccessKeyId":"PROCESS","SecretAccessKey":"x"}'
            [profile both]
            aws_access_key_id = BOTH
            aws_secret_access_key = x
            credential_process = echo '{"Version":1,"AccessKeyId":"PROCESS","SecretAccessKey":"x"}'
            [profile own]
            role_arn = arn:aws:iam::123456789012:role/ops
            source_profile = own
            aws_access_key_id = OWN
            aws_secret_access_key = x
            [profile chained]
            role_arn = arn:aws:iam::123456789012:role/ops
            source_profile = own
            [profile spaced]
            sso_session = my company
            sso_account_id = 123456789012
            sso_role_name = ops
            [sso-session 'my company']
            sso_start_url = https://portal.invalid/start
            sso_region = eu-central-1
            [profile failing]
            credential_process = false
            [profile half]
            aws_secret_access_key = x
            """;

    /** The SSO token has expired, and can be refreshed. */
    private static final String SSO_TOKEN =
            """
            {"accessToken":"old","expiresAt":"2020-01-01T00:00:00Z","region":"eu-central-1",
             "startUrl":"https://portal.invalid/start","clientId":"c","clientSecret":"s",
             "refreshToken":"r","registrationExpiresAt":"2999-01-01T00:00:00Z"}
            """;

    private static final String ASSUMED =
            """
            <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%1$s</AccessKeyId>
            <SecretAccessKey>x</SecretAccessKey><SessionToken>t</SessionToken>
            <Expiration>2999-01-01T00:00:00Z</Expiration></Credentials>
            <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/ops/s</Arn></AssumedRoleUser>
            </%1$sResult></%1$sResponse>
            """;

    /** Each service reads its own fields. */
    private static final String JSON =
            """
            {"accessToken":"new","expiresIn":3600,
             "roleCredentials":{"accessKeyId":"SSO","secretAccessKey":"x","sessionToken":"t",
                                "expiration":32472144000000},
             "AccessKeyId":"CONTAINER","SecretAccessKey":"x","Token":"t",
             "Expiration":"2999-01-01T00:00:00Z"}
            """;

    private static final String DENIED =
            "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>";

    @TempDir private Path home;
    private final Set<String> signers = new ConcurrentSkipListSet<>();
    private HttpServer server;
    private RecordingProxy proxy;

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        proxy = RecordingProxy.start();
        Files.writeString(home.resolve("config"), CONFIG);
        Files.writeString(home.resolve("token"), "token");
        byte[] session = "company".getBytes(StandardCharsets.UTF_8);
        String name = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(session));
        Path cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
        Files.writeString(cache.resolve(name + ".json"), SSO_TOKEN);
    }

    @AfterEach
    void stop() throws IOException {
        server.stop(0);
        proxy.close();
    }

    private void answer(HttpExchange call) throws IOException {
        try (call) {
            String body = new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String action = body.replaceFirst("(?s)^Action=(\\w+).*", "$1");
            boolean isOfEc2 = action.startsWith("Describe");
            if (isOfEc2) {
                String signature = call.getRequestHeaders().getFirst("Authorization");
                signers.add(signature.replaceFirst(".*Credential=(\\w+)/.*", "$1"));
            }
            boolean isRefused = isOfEc2 || body.contains("refused");
            String reply = action.startsWith("AssumeRole") ? ASSUMED.formatted(action) : JSON;
            call.sendResponseHeaders(isRefused ? 403 : 200, 0);
            call.getResponseBody()
                    .write((isRefused ? DENIED : reply).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Only options name the region and the endpoint. The container's role is always available. */
    private String verify(String settings) throws Exception {
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        Map<String, String> env = new HashMap<>();
        env.put("HOME", home.toString());
        env.put("AWS_CONFIG_FILE", home.resolve("config").toString());
        env.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", url + "/container");
        env.put("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/ops");
        env.put("https_proxy", "http://" + proxy.place());
        env.put("no_proxy", "");
        List<String> command = new ArrayList<>(List.of("env", "-u", "AWS_REGION"));
        command.addAll(SharedClasses.java());
        command.addAll(List.of("scripts.VerifyQuorumVolumes", "--region=eu-central-1"));
        command.add("--endpoint-url=" + url);
        env.put("AWS_ACCESS_KEY_ID", "");
        for (String word : settings.split(" ")) {
            if (word.startsWith("--")) {
                command.add(word);
            } else {
                env.put(word.split("=")[0], word.split("=", 2)[1]);
            }
        }
        Processes.Ended ended = Processes.run(home, env, command.toArray(String[]::new));
        assertEquals(22, ended.code(), ended.err());
        assertEquals("", proxy.heard(), "nothing is meant for AWS");
        return ended.err();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --profile=keys AWS_ACCESS_KEY_ID=EXPORTED                    | PROFILE
                    AWS_ACCESS_KEY_ID=EXPORTED AWS_WEB_IDENTITY_TOKEN_FILE=token | EXPORTED
                    AWS_WEB_IDENTITY_TOKEN_FILE=token AWS_PROFILE=keys           | AssumeRoleWithWebIdentity
                    AWS_WEB_IDENTITY_TOKEN_FILE=token AWS_PROFILE=role           | AssumeRole
                    AWS_PROFILE=role                                             | AssumeRole
                    --profile=role AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true      | AssumeRole
                    --profile=web                                                | AssumeRoleWithWebIdentity
                    AWS_DEFAULT_PROFILE=sso                                      | SSO
                    AWS_PROFILE=process                                          | PROCESS
                    AWS_PROFILE=default                                          | CONTAINER
                    """)
    void the_first_configured_source_signs(String settings, String key) throws Exception {
        String told = verify(settings);
        assertEquals(Set.of(key), signers, told);
    }

    @ParameterizedTest
    @ValueSource(strings = {"both", "own", "chained", "spaced"})
    void the_aws_cli_is_asked_about_a_profile_that_the_sdk_reads_differently(String profile)
            throws Exception {
        Path aws = Files.createDirectory(home.resolve("bin")).resolve("aws");
        Files.writeString(
                aws,
                """
                #!/bin/sh
                echo '{"Version":1,"AccessKeyId":"CLI_'"$4"'","SecretAccessKey":"x"}'
                """);
        String settings =
                "AWS_PROFILE=%s PATH=%s:/usr/bin:/bin".formatted(profile, aws.getParent());
        assertTrue(aws.toFile().setExecutable(true));
        String told = verify(settings);
        assertEquals(Set.of("CLI_" + profile), signers, told);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    AWS_ACCESS_KEY_ID=EXPORTED AWS_SECRET_ACCESS_KEY= | AWS_SECRET_ACCESS_KEY
                    AWS_WEB_IDENTITY_TOKEN_FILE=lost AWS_PROFILE=keys | NoSuchFileException: lost
                    AWS_PROFILE=refused                               | AccessDenied
                    AWS_PROFILE=failing                               | non-zero exit value (1)
                    AWS_PROFILE=half                                  | no credentials for profile 'half'
                    """)
    void no_other_source_replaces_one_that_fails(String settings, String cause) throws Exception {
        String told = verify(settings);
        assertEquals(Set.of(), signers, told);
        assertTrue(told.contains(cause), told);
    }
}
