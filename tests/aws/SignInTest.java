package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;

import ec2.Ec2Queries;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.Processes;
import support.SharedClasses;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What somebody is told whose sign-on has expired, for each form that a profile has. A server on
 * loopback stands in for the services that sign in, and refuses.
 */
@Tag("slow")
class SignInTest {
    private static final String SSO =
            "sso_account_id = 123456789012\nsso_role_name = ops\nsso_region = eu-central-1\n";
    private static final String KEYS = "aws_access_key_id = x\naws_secret_access_key = x\n";
    private static final String ROLE = "role_arn = arn:aws:iam::123456789012:role/ops\n";
    private static final String FAILING = "sh -c 'echo no ticket >&2; exit 3'";

    @TempDir private Path home;
    private HttpServer server;
    private final Map<String, String> profiles = new LinkedHashMap<>();
    private final Map<String, String> expected = new LinkedHashMap<>();
    private final StringBuffer signed = new StringBuffer();
    private final StringBuilder sections = new StringBuilder();

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                call -> {
                    call.getRequestBody().readAllBytes();
                    signed.append(call.getRequestHeaders().getFirst("Authorization"));
                    boolean isToken = call.getRequestURI().getPath().endsWith("token");
                    call.getResponseHeaders()
                            .set(
                                    "x-amzn-ErrorType",
                                    isToken ? "InvalidGrantException" : "UnauthorizedException");
                    byte[] body =
                            "{\"message\":\"Session token not found or invalid\"}"
                                    .getBytes(StandardCharsets.UTF_8);
                    call.sendResponseHeaders(isToken ? 400 : 401, body.length);
                    call.getResponseBody().write(body);
                    call.close();
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void profile(String name, String text, String help) {
        profiles.put(name, text);
        expected.put(name, help);
    }

    /** A token as `aws sso login` leaves it. */
    private void token(String of, Duration lasting, String more) throws Exception {
        Files.createDirectories(home.resolve(".aws/sso/cache"));
        Files.writeString(
                home.resolve(".aws/sso/cache/" + sha1(of) + ".json"),
                "{\"accessToken\":\"t\",\"expiresAt\":\""
                        + Instant.now().plus(lasting).toString().replaceFirst("\\.\\d+", "")
                        + "\",\"region\":\"eu-central-1\",\"startUrl\":\"https://x.example/start\""
                        + more
                        + "}");
    }

    private static String sha1(String text) throws GeneralSecurityException {
        byte[] sum =
                MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
        return String.format("%040x", new BigInteger(1, sum));
    }

    private void session(String name, String profile) {
        sections.append("[sso-session " + name + "]\nsso_region = eu-central-1\n")
                .append("sso_start_url = https://x.example/start\n");
        profile(
                profile,
                SSO + "sso_session = " + name + "\n",
                "aws sso login --profile " + profile);
    }

    private String config() {
        StringBuilder text = new StringBuilder(sections);
        String endpoint = "endpoint_url = http://127.0.0.1:" + server.getAddress().getPort();
        profiles.forEach((name, lines) ->
                text.append("[profile " + name + "]\n" + endpoint + "\n" + lines + "\n"));
        return text.toString();
    }

    @Test
    void whatever_the_sdk_says_the_line_that_signs_in_again_is_named() throws Exception {
        String refreshable =
                ",\"clientId\":\"c\",\"clientSecret\":\"s\",\"refreshToken\":\"r\""
                        + ",\"registrationExpiresAt\":\"2099-01-01T00:00:00Z\"";
        profile(
                "never",
                SSO + "sso_start_url = https://a.example\n",
                "aws sso login --profile never");
        profile("old", SSO + "sso_start_url = https://b.example\n", "aws sso login --profile old");
        token("https://b.example", Duration.ofHours(-1), "");
        profile(
                "away",
                SSO + "sso_start_url = https://c.example\n",
                "aws sso login --profile away");
        token("https://c.example", Duration.ofHours(1), "");
        session("one", "new-never");
        session("two", "new-old");
        token("two", Duration.ofHours(-1), refreshable);
        session("three", "new-bare");
        token("three", Duration.ofHours(-1), "");
        session("four", "new-away");
        token("four", Duration.ofHours(1), refreshable);
        profile("role", ROLE + "source_profile = new-old\n", "aws sso login --profile new-old");
        profile("chain", ROLE + "source_profile = role\n", "aws sso login --profile new-old");
        profile(
                "console",
                "login_session = arn:aws:iam::1:user/u\n",
                "aws login --profile console");
        profile(
                "process",
                "credential_process = " + FAILING + "\n",
                "aws sts get-caller-identity --profile process");
        profile(
                "exported",
                "credential_process = aws configure export-credentials --profile old\n",
                "aws sts get-caller-identity --profile exported");
        profile(
                "missing",
                "credential_process = sh -c 'echo vault: not found >&2; exit 127'\n",
                "aws sts get-caller-identity --profile missing");
        profile("keys", KEYS, "");
        profile(
                "code",
                ROLE + "source_profile = keys\nmfa_serial = arn:aws:iam::1:mfa/u\n",
                "aws sts get-caller-identity --profile code");
        profile(
                "coded",
                ROLE + "source_profile = keys\nmfa_serial = arn:aws:iam::1:mfa/u\n",
                "nothing");
        expected.remove("keys");

        Map<String, String> told = asked();
        Map<String, String> lines = new LinkedHashMap<>();
        told.forEach((profile, text) -> lines.put(profile, text.replaceFirst(".* => ", "")));
        assertEquals(expected, lines, told.toString());
        told.values().stream()
                .filter(text -> !text.endsWith("nothing"))
                .forEach(text ->
                        assertTrue(text.contains(": getting credentials for profile "), text));
        assertTrue(
                told.get("code").matches(".*needs an MFA code.*: no terminal.*"), told.get("code"));
        assertTrue(
                signed.toString().contains("FROM-THE-CLI"), "whose code the AWS CLI has asked for");
        for (String profile : List.of("never", "old", "new-never", "new-bare", "chain")) {
            assertTrue(told.get(profile).contains("SSO session has expired"), told.get(profile));
        }
        assertTrue(told.get("missing").contains("vault: not found"), told.get("missing"));
        assertTrue(told.get("process").contains(": no ticket"), told.get("process"));
    }

    @Test
    void who_may_not_assume_a_role_gets_a_policy_that_allows_it() throws Exception {
        String base = "[profile base]\n" + KEYS + "[profile ops]\nsource_profile = base\n" + ROLE;
        Path file = Files.writeString(home.resolve("config"), base);
        String before = System.setProperty("aws.configFile", file.toString());
        try {
            String policy =
                    new Harness(URI.create("http://127.0.0.1:1"))
                            .verify("--profile", "ops", "--iam-policy")
                            .out();
            assertTrue(policy.contains("\"sts:AssumeRole\""), policy);
            assertTrue(policy.contains("\"arn:aws:iam::123456789012:role/ops\""), policy);
        } finally {
            System.setProperty("aws.configFile", before);
        }
    }

    private String told(String config, String region, String... arguments) throws Exception {
        Path file = Files.writeString(home.resolve("config"), config);
        List<String> command = new ArrayList<>(SharedClasses.java());
        command.add("scripts.VerifyQuorumVolumes");
        command.addAll(List.of(arguments));
        Map<String, String> env =
                Map.of(
                        "AWS_CONFIG_FILE", file.toString(),
                        "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
                        "AWS_ACCESS_KEY_ID", "",
                        "AWS_SECRET_ACCESS_KEY", "",
                        "AWS_REGION", region,
                        "AWS_DEFAULT_REGION", "");
        Processes.Ended ended = Processes.run(home, env, command.toArray(String[]::new));
        assertEquals(22, ended.code(), ended.err());
        return ended.err();
    }

    @Test
    void where_aws_was_never_used_one_message_says_how_to_begin() throws Exception {
        String expected =
                "; to try etcd-ops without AWS: ./jbang game-day\nTry: aws configure sso\n";
        for (String region : List.of("", "eu-central-1")) {
            String told = told("", region, "--cluster", "c.example");
            assertTrue(told.endsWith(expected), told);
        }
    }

    @Test
    void a_mistyped_profile_is_a_question() throws Exception {
        String config = "[profile prod]\n" + KEYS + "[profile staging]\n" + KEYS;
        String told = told(config, "eu-central-1", "--profile", "prdo");
        assertTrue(told.contains("no profile named 'prdo'; known profiles: prod, staging\n"), told);
        assertTrue(told.endsWith("/jbang verify-quorum-volumes --profile prod\n"), told);
        told = told(config, "eu-central-1", "--profile", "test");
        assertTrue(told.endsWith("Try: aws configure list-profiles\n"), told);
        told = told(config, "eu-central-1");
        assertTrue(told.endsWith("Try: aws configure list-profiles\n"), told);
    }

    @Test
    void the_account_is_known_also_where_no_node_is_left() {
        World world = Worlds.named("three-masters");
        Cloud cloud = Cloud.start(world);
        Harness.Ran usual = Harness.in(cloud).verify();
        assertTrue(usual.err().startsWith("Account 123456789012, region "), usual.err());
        assertFalse(cloud.journal().toString().contains("GetCallerIdentity"), "a call for nothing");
        cloud.close();
        for (World.Instance node : world.instances()) {
            world = world.withoutInstance(node.id());
        }
        try (Cloud empty = Cloud.start(world)) {
            Harness.Ran gone = Harness.in(empty).verify();
            assertTrue(gone.err().startsWith("Account 123456789012, region "), gone.err());
            assertEquals("123456789012", gone.json().get("account").asString());
        }
    }

    /** The AWS CLI as far as it gives credentials to other programs. */
    private void installAwsCli() throws IOException {
        Path program = home.resolve("aws");
        Files.writeString(
                program,
                """
                #!/bin/sh
                case $* in
                    'configure export-credentials --profile coded')
                        echo '{"Version":1,"AccessKeyId":"FROM-THE-CLI","SecretAccessKey":"s","SessionToken":"t"}' ;;
                    *' code') read -r code; echo no terminal >&2; exit 255 ;;
                    *) echo no terminal >&2; exit 255 ;;
                esac
                """);
        program.toFile().setExecutable(true);
    }

    /** In a process of its own, since the SDK looks for tokens below HOME. */
    private Map<String, String> asked() throws Exception {
        Path config = Files.writeString(home.resolve("config"), config());
        installAwsCli();
        List<String> command = new ArrayList<>(SharedClasses.java());
        command.add("aws.SignInTest");
        command.addAll(expected.keySet());
        Map<String, String> env =
                Map.of(
                        "HOME",
                        home.toString(),
                        "PATH",
                        home + ":" + System.getenv("PATH"),
                        "AWS_CONFIG_FILE",
                        config.toString(),
                        "AWS_SHARED_CREDENTIALS_FILE",
                        "/dev/null",
                        "AWS_ACCESS_KEY_ID",
                        "",
                        "AWS_SECRET_ACCESS_KEY",
                        "");
        Processes.Ended ended = Processes.run(home, env, command.toArray(String[]::new));
        assertEquals(0, ended.code(), ended.err());
        Map<String, String> told = new LinkedHashMap<>();
        ended.out().lines().forEach(l -> told.put(l.split("\\|", 2)[0], l.split("\\|", 2)[1]));
        return told;
    }

    /** Asks EC2 with each profile, and prints what the user would be told. */
    public static void main(String[] profiles) {
        for (String profile : profiles) {
            String told = "no failure";
            try {
                Connection connection =
                        Connection.open(
                                Optional.of("eu-central-1"),
                                Optional.of(profile),
                                Optional.empty(),
                                System.getenv());
                connection.ask("looking", () -> new Ec2Queries(connection).facts());
            } catch (AwsFailure failure) {
                told =
                        failure.getMessage().replaceFirst("^describing [^:]*", "looking")
                                + " => "
                                + failure.signIn().orElse("nothing");
            }
            System.out.println(profile + "|" + told.replace("\n", " "));
        }
        System.exit(0);
    }
}
