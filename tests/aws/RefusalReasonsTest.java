package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.StateStore;
import practice.Worlds;

import support.Harness;
import support.Processes;
import support.SharedClasses;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A server on loopback refuses as STS or S3 does. The report names what refused, and its advice
 * fits.
 */
class RefusalReasonsTest {
    private static final String ROLE = "arn:aws:iam::123456789012:role/ops";

    @TempDir private Path home;
    private final Cloud cloud = Cloud.start(Worlds.named("three-masters"));
    private HttpServer server;

    @AfterEach
    void close() {
        server.stop(0);
        cloud.close();
    }

    private String refusing(String xml) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                call -> {
                    call.getRequestBody().readAllBytes();
                    byte[] body = xml.getBytes(StandardCharsets.UTF_8);
                    call.sendResponseHeaders(403, body.length);
                    call.getResponseBody().write(body);
                    call.close();
                });
        server.start();
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static String error(String code, String message) {
        return "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>";
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"other", "default"})
    void a_refused_service_account_is_named_and_no_profile_replaces_it(String profile)
            throws Exception {
        String reason = "Not authorized to perform sts:AssumeRoleWithWebIdentity";
        String keys = "[" + profile + "]\naws_access_key_id = x\naws_secret_access_key = x\n";
        Map<String, String> env =
                new HashMap<>(
                        Map.of(
                                "AWS_ACCESS_KEY_ID",
                                "",
                                "AWS_SECRET_ACCESS_KEY",
                                "",
                                "AWS_REGION",
                                Worlds.REGION,
                                "AWS_ROLE_ARN",
                                ROLE));
        env.put("AWS_ENDPOINT_URL", cloud.endpoint().toString());
        env.put(
                "AWS_ENDPOINT_URL_STS",
                refusing("<ErrorResponse>" + error("AccessDenied", reason) + "</ErrorResponse>"));
        env.put(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                Files.writeString(home.resolve("token"), "s3cr3t").toString());
        env.put(
                "AWS_SHARED_CREDENTIALS_FILE",
                Files.writeString(home.resolve("keys"), keys).toString());
        List<String> command = new ArrayList<>(SharedClasses.java());
        command.add("scripts.VerifyQuorumVolumes");

        Processes.Ended ended = Processes.run(home, env, command.toArray(String[]::new));

        assertEquals(22, ended.code(), ended.err());
        for (String expected : List.of("getting credentials", ROLE, reason, "trust policy")) {
            assertTrue(ended.err().contains(expected), ended.err());
            assertTrue(ended.out().contains(expected), ended.out());
        }
        assertFalse(ended.toString().contains("s3cr3t"));
    }

    @ParameterizedTest
    @CsvSource({
        "AccessDenied, Access Denied, s3:ListBucket",
        "KMS.DisabledException, The key is disabled, KMS key is enabled",
        "AccessDenied, no identity-based policy allows the kms:Decrypt action, allow kms:Decrypt",
        "AccessDenied, no resource-based policy allows the kms:Decrypt action, key policy",
        "AccessDenied, no permissions boundary allows the s3:GetObject action, Ask the owner",
        "ExpiredToken, The provided token has expired, credentials"
    })
    void only_a_denial_by_S3_asks_for_its_permissions(String code, String message, String advice)
            throws IOException {
        Map<String, String> env =
                Map.of(
                        "AWS_ENDPOINT_URL",
                        cloud.endpoint().toString(),
                        "AWS_ENDPOINT_URL_S3",
                        refusing(error(code, message)));
        String report =
                new Harness(null)
                        .with(env)
                        .verifySnapshots("--state-store", StateStore.URL, "--max-backup-age", "2h")
                        .out();
        assertTrue(report.contains(message) && report.contains(advice), report);
        assertEquals(advice.equals("s3:ListBucket"), report.contains("s3:ListBucket"), report);
    }
}
