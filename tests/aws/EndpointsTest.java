package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;

import ec2.Ec2Queries;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import software.amazon.awssdk.services.s3.S3Client;

import support.RecordingProxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which server each client asks, with profiles in files. Two servers on loopback refuse all that
 * they are asked, and a proxy on loopback hears what is meant for AWS.
 */
class EndpointsTest {
    private static final String SERVICES =
            """
            [services mixed]
            s3 =
              endpoint_url = http://B
            ebs =
              endpoint_url = http://B
            """;

    private final Map<String, Set<String>> asked = new HashMap<>();
    private final Map<String, HttpServer> servers = new HashMap<>();
    private final Map<String, String> before = new HashMap<>();
    private RecordingProxy proxy;
    @TempDir private Path folder;

    @BeforeEach
    void start() throws IOException {
        for (String name : List.of("A", "B")) {
            HttpServer server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            Set<String> services = new ConcurrentSkipListSet<>();
            server.createContext(
                    "/",
                    call -> {
                        String signed =
                                String.valueOf(call.getRequestHeaders().getFirst("Authorization"));
                        services.add(signed.replaceAll("(?s).*/([a-z0-9]+)/aws4_request.*", "$1"));
                        byte[] no =
                                "<Response><Errors><Error><Code>No</Code></Error></Errors></Response>"
                                        .getBytes(StandardCharsets.UTF_8);
                        call.sendResponseHeaders(400, no.length);
                        call.getResponseBody().write(no);
                        call.close();
                    });
            server.start();
            servers.put(name, server);
            asked.put(name, services);
        }
        proxy = RecordingProxy.start();
    }

    @AfterEach
    void stop() throws IOException {
        servers.values().forEach(server -> server.stop(0));
        proxy.close();
        before.forEach(System::setProperty);
    }

    private String filled(String text) {
        String filled = text;
        for (Map.Entry<String, HttpServer> server : servers.entrySet()) {
            filled =
                    filled.replace(
                            "http://" + server.getKey(),
                            "http://127.0.0.1:" + server.getValue().getAddress().getPort());
        }
        return filled;
    }

    private void config(String text) throws IOException {
        Path config = Files.writeString(folder.resolve("config"), filled(text));
        before.putIfAbsent("aws.configFile", System.getProperty("aws.configFile"));
        System.setProperty("aws.configFile", config.toString());
    }

    private Connection open(Optional<String> profile, Map<String, String> more) {
        Map<String, String> env =
                new HashMap<>(Map.of("HTTPS_PROXY", "http://me:x@" + proxy.place()));
        more.forEach((name, value) -> env.put(name, filled(value)));
        return Connection.open(Optional.of("eu-none-1"), profile, Optional.empty(), env);
    }

    private static void askAll(Connection connection) {
        Duration soon = Duration.ofSeconds(5);
        assertThrows(AwsFailure.class, () -> new Ec2Queries(connection).facts());
        new KeyStates(connection).unusable(List.of("arn:aws:kms:eu-none-1:123456789012:key/k"));
        assertThrows(
                AwsFailure.class,
                () ->
                        connection.ask(
                                "listing", connection.ofS3(S3Client.builder(), soon)::listBuckets));
        assertThrows(
                AwsFailure.class,
                () ->
                        connection.ask(
                                "reading",
                                () ->
                                        connection
                                                .ofEbs()
                                                .get(
                                                        "/snapshots/snap-1/blocks",
                                                        Map.of(),
                                                        (reply, body) -> reply)));
    }

    /** What was meant for AWS, by service. */
    private Set<String> atAws() {
        return proxy.heard()
                .lines()
                .filter(line -> line.startsWith("CONNECT "))
                .map(line -> line.replaceAll("CONNECT ([a-z0-9]+)[.-].*", "$1"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> services(String words) {
        return Stream.of(words.split(" "))
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static final String PROFILES =
            """
            [default]
            endpoint_url = http://A
            [profile local]
            endpoint_url = http://B
            aws_access_key_id = x
            aws_secret_access_key = x
            [profile prod]
            aws_access_key_id = x
            aws_secret_access_key = x
            [profile mixed]
            endpoint_url = http://A
            services = mixed
            aws_access_key_id = x
            aws_secret_access_key = x
            [profile fips]
            endpoint_url = http://A
            ignore_configured_endpoint_urls = true
            use_fips_endpoint = true
            aws_access_key_id = x
            aws_secret_access_key = x
            [profile aws]
            endpoint_url = http://A
            ignore_configured_endpoint_urls = true
            aws_access_key_id = x
            aws_secret_access_key = x
            """;

    private static final String ROWS =
            """
            ''    | ''                                                    | ec2 kms s3 ebs | ''             | ''
            local | ''                                                    | ''             | ec2 kms s3 ebs | ''
            prod  | ''                                                    | ''             | ''             | ec2 kms s3 ebs
            mixed | ''                                                    | ec2 kms        | s3 ebs         | ''
            fips  | ''                                                    | ''             | ''             | ec2 kms s3 ebs
            aws   | ''                                                    | ''             | ''             | ec2 kms s3 ebs
            mixed | AWS_ENDPOINT_URL=http://B                             | ''             | ec2 kms s3 ebs | ''
            mixed | AWS_ENDPOINT_URL_S3=http://A                          | ec2 kms s3     | ebs            | ''
            prod  | AWS_ENDPOINT_URL=http://A AWS_ENDPOINT_URL_KMS=http://B | ec2 s3 ebs   | kms            | ''
            prod  | AWS_ENDPOINT_URL=http://A AWS_ENDPOINT_URL_EC2=       | ec2 kms s3 ebs | ''             | ''
            local | AWS_ENDPOINT_URL_KMS= AWS_ENDPOINT_URL_STS=           | ''             | ec2 kms s3 ebs | ''
            local | AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true AWS_ENDPOINT_URL=http://A | '' | ''            | ec2 kms s3 ebs
            aws   | AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false             | ec2 kms s3 ebs | ''             | ''
            ''    | AWS_PROFILE=local                                     | ''             | ec2 kms s3 ebs | ''
            ''    | AWS_DEFAULT_PROFILE=local                             | ''             | ec2 kms s3 ebs | ''
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = ROWS)
    void a_service_is_asked_where_the_profile_says(
            String profile, String env, String atA, String atB, String atAws) throws IOException {
        config(PROFILES + SERVICES);
        Map<String, String> more = new HashMap<>();
        services(env).forEach(pair -> more.put(pair.split("=")[0], pair.split("=", 2)[1]));
        askAll(open(Optional.of(profile).filter(p -> !p.isEmpty()), more));
        assertEquals(
                List.of(services(atA), services(atB), services(atAws)),
                List.of(asked.get("A"), asked.get("B"), atAws()));
    }

    /** The SDK makes this client by itself. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    endpoint_url = http://B                                           | sts | ''
                    region = eu-west-1                                                | ''  | sts
                    endpoint_url = http://B!ignore_configured_endpoint_urls = true    | ''  | sts
                    """)
    void a_role_is_assumed_where_its_profile_says(String more, String atB, String atAws)
            throws IOException {
        config(
                """
                [default]
                endpoint_url = http://A
                [profile base]
                aws_access_key_id = x
                aws_secret_access_key = x
                [profile role]
                role_arn = arn:aws:iam::123456789012:role/ops
                source_profile = base
                """
                        + more.replace("!", "\n")
                        + "\n");
        Connection connection = open(Optional.of("role"), Map.of());
        assertThrows(AwsFailure.class, () -> new Ec2Queries(connection).facts());
        assertEquals(
                List.of(Set.of(), services(atB), services(atAws)),
                List.of(asked.get("A"), asked.get("B"), atAws()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    endpoint_url = localhost:4566 | localhost:4566' is not a valid endpoint URL
                    services = none               | no section [services none]
                    """)
    void a_profile_with_a_wrong_endpoint_never_means_aws(String line, String why)
            throws IOException {
        config("[profile local]\n" + line + "\n");
        AwsFailure failure =
                assertThrows(AwsFailure.class, () -> open(Optional.of("local"), Map.of()));
        assertTrue(failure.getMessage().contains(why), failure.getMessage());
    }

    @Test
    void the_command_line_goes_before_everything() throws IOException {
        config(PROFILES + SERVICES);
        Connection connection =
                Connection.open(
                        Optional.of("eu-none-1"),
                        Optional.of("aws"),
                        Optional.of(java.net.URI.create(filled("http://B"))),
                        Map.of("AWS_ENDPOINT_URL_S3", filled("http://A")));
        askAll(connection);
        assertEquals(services("ec2 kms s3 ebs"), asked.get("B"));
        assertEquals(Set.of(), asked.get("A"));
    }

    @Test
    void an_endpoint_in_a_system_property_never_means_aws() throws IOException {
        config(
                """
                [profile base]
                aws_access_key_id = x
                aws_secret_access_key = x
                [profile role]
                role_arn = arn:aws:iam::123456789012:role/ops
                source_profile = base
                """);
        System.setProperty("aws.endpointUrl", filled("http://B"));
        try {
            for (String profile : List.of("base", "role")) {
                Connection connection = open(Optional.of(profile), Map.of());
                assertThrows(AwsFailure.class, () -> new Ec2Queries(connection).facts());
            }
        } finally {
            System.clearProperty("aws.endpointUrl");
        }
        assertEquals(List.of(services("ec2 sts"), Set.of()), List.of(asked.get("B"), atAws()));
    }
}
