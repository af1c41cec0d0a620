package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import practice.Cloud;
import practice.Worlds;
import support.Await;
import support.Harness;
import support.Processes;

/** A reply counts only when it is the reply: nothing is concluded from any other, and nothing is changed after one. */
@Tag("slow")
public class RepliesTest {
    private static final String NS = " xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\"";
    private static final String ID = "<requestId>00000000-0000-0000-0000-000000000000</requestId>";

    /** A reply with status 200 or 204 that is no reply to DescribeVolumes. */
    record Reply(String name, int status, String body) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Reply> noReplies() {
        return Stream.of(
                new Reply("an empty body", 200, ""),
                new Reply("no content", 204, ""),
                new Reply("a login page", 200, "<!DOCTYPE html><html><body>Please log in</body></html>"),
                new Reply("a page that is XML", 200, "<html><body>Please log in</body></html>"),
                new Reply("an error element", 200, "<Response><Errors><Error><Code>Oops</Code></Error></Errors></Response>"),
                new Reply("another action's document", 200, "<DescribeSnapshotsResponse" + NS + ">" + ID
                        + "<snapshotSet/></DescribeSnapshotsResponse>"),
                new Reply("no request id", 200, "<DescribeVolumesResponse" + NS + "><volumeSet/></DescribeVolumesResponse>"),
                new Reply("a blank request id", 200, "<DescribeVolumesResponse" + NS
                        + "><requestId> </requestId><volumeSet/></DescribeVolumesResponse>"),
                new Reply("a document that is cut short", 200, "<DescribeVolumesResponse" + NS + ">" + ID + "<volumeSet>"),
                new Reply("a document with more behind it", 200, "<DescribeVolumesResponse" + NS + ">" + ID
                        + "<volumeSet/></DescribeVolumesResponse><more/>"),
                new Reply("JSON", 200, "{\"Volumes\": []}"),
                new Reply("a volume without an id", 200, "<DescribeVolumesResponse" + NS + ">" + ID
                        + "<volumeSet><item><status>available</status></item></volumeSet></DescribeVolumesResponse>"),
                new Reply("a volume with a tag without a key", 200, "<DescribeVolumesResponse" + NS + ">" + ID
                        + "<volumeSet><item><volumeId>vol-0123456789abcdef0</volumeId>"
                        + "<createTime>2026-01-01T00:00:00.000Z</createTime><tagSet><item><value>a</value></item></tagSet></item>"
                        + "</volumeSet></DescribeVolumesResponse>"),
                new Reply("a volume without a time", 200, "<DescribeVolumesResponse" + NS + ">" + ID
                        + "<volumeSet><item><volumeId>vol-0123456789abcdef0</volumeId></item></volumeSet>"
                        + "</DescribeVolumesResponse>"));
    }

    /** An endpoint that answers one action with something of its own, and has a practice cloud answer the rest. */
    public static final class Between implements AutoCloseable {
        private static final HttpClient CLIENT = HttpClient.newHttpClient();

        private final List<String> actions = new CopyOnWriteArrayList<>();
        private final Cloud cloud;
        private final HttpServer server;

        public interface Answer {
            void to(HttpExchange exchange, String form) throws Exception;
        }

        public Between(Cloud cloud, String action, Answer answer) throws IOException {
            this.cloud = cloud;
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.setExecutor(Executors.newCachedThreadPool());
            server.createContext("/", exchange -> {
                byte[] form = exchange.getRequestBody().readAllBytes();
                String text = new String(form, StandardCharsets.UTF_8);
                String target = exchange.getRequestHeaders().getFirst("X-Amz-Target"); // KMS is asked in JSON
                String asked = target != null ? target.replaceFirst(".*\\.", "")
                        : text.replaceFirst("^(?:.*&)?Action=(\\w+).*$", "$1");
                actions.add(asked);
                if (asked.equals(action)) {
                    try {
                        answer.to(exchange, text);
                    } catch (Exception e) {
                        throw new IOException(e);
                    }
                } else {
                    forward(cloud, exchange, form);
                }
                exchange.close();
            });
            server.start();
        }

        public static void forward(Cloud cloud, HttpExchange exchange, byte[] form) throws IOException {
            HttpRequest.Builder request = HttpRequest.newBuilder(cloud.endpoint())
                    .POST(HttpRequest.BodyPublishers.ofByteArray(form));
            List.of("Content-type", "Authorization", "X-amz-date", "X-amz-target").forEach(name ->
                    exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> request.header(name, value)));
            try {
                HttpResponse<byte[]> reply = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
                exchange.sendResponseHeaders(reply.statusCode(), reply.body().length);
                exchange.getResponseBody().write(reply.body());
            } catch (InterruptedException stopped) {
                throw new IOException(stopped);
            }
        }

        public URI endpoint() {
            return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        }

        /** Runs commands against this endpoint. */
        Harness harness() {
            return Harness.in(cloud).through(endpoint());
        }

        List<String> writes() {
            return actions.stream().filter(a -> !a.matches("(Describe|List|Get).*")).toList();
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    private static void assertNothingConcluded(Harness.Ran ran, Between endpoint) {
        assertEquals(22, ran.code(), ran.err() + ran.out());
        assertEquals("unknown", ran.json().get("outcome").asString());
        assertEquals(List.of("GARBLED_REPLY"), ran.texts("problems", "code"), ran.out());
        assertEquals(0, ran.json().get("etcd_clusters").size(), ran.out());
        assertTrue(ran.err().lines().anyMatch(l -> l.startsWith("Error: describing volumes in eu-central-1: GARBLED_REPLY")),
                ran.err());
        assertEquals(List.of(), endpoint.writes());
    }

    @ParameterizedTest
    @MethodSource("noReplies")
    void verify_concludes_nothing_from_what_is_no_reply(Reply reply) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"));
             Between endpoint = new Between(cloud, "DescribeVolumes", (x, form) -> send(x, reply.status(), reply.body()))) {
            assertNothingConcluded(endpoint.harness().verify(), endpoint);
        }
    }

    @ParameterizedTest
    @MethodSource("noReplies")
    void a_restore_makes_nothing_after_what_is_no_reply(Reply reply) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"));
             Between endpoint = new Between(cloud, "DescribeVolumes", (x, form) -> send(x, reply.status(), reply.body()))) {
            assertNothingConcluded(endpoint.harness().restoreVolume("--cluster", Worlds.CLUSTER, "--set", "night-1",
                    "--yes"), endpoint);
        }
    }

    /** The JDK's parser would print a line of its own on stderr. */
    @Test
    void a_reply_with_bytes_that_are_no_text_is_an_error_of_two_lines() throws Exception {
        byte[] bytes = ("<DescribeVolumesResponse" + NS + ">" + ID + "<x>\u00e9</x></DescribeVolumesResponse>")
                .getBytes(StandardCharsets.ISO_8859_1);
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"));
             Between endpoint = new Between(cloud, "DescribeVolumes", (x, form) -> {
                 x.sendResponseHeaders(200, bytes.length);
                 x.getResponseBody().write(bytes);
             })) {
            Processes.Ended ended = Harness.process(endpoint.endpoint(), "VerifyQuorumVolumes").end();
            assertEquals(22, ended.code(), ended.err());
            assertTrue(ended.err().matches("Error: .*GARBLED_REPLY.*\nTry: .*\n"), ended.err());
        }
    }

    @Test
    void a_session_token_that_aws_repeats_is_not_shown() throws Exception {
        String token = "FwoGZXIvYXdzE".repeat(30);
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"));
             Between endpoint = new Between(cloud, "DescribeVolumes", (x, form) -> send(x, 403, "<Response><Errors><Error><Code>"
                     + "SignatureDoesNotMatch</Code><Message>The canonical string should have been POST x-amz-security-token:"
                     + token + "</Message></Error></Errors></Response>"))) {
            Harness.Ran ran = endpoint.harness().verify();
            assertEquals(22, ran.code(), ran.shown());
            assertTrue(ran.err().contains("x-amz-security-token:***") && !ran.shown().contains("FwoGZXIvYXdzE"), ran.shown());
        }
    }

    @Test
    void nothing_is_concluded_from_a_number_that_is_none() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"));
             Between endpoint = new Between(cloud, "DescribeSnapshots", (x, form) -> send(x, 200, "<DescribeSnapshotsResponse"
                     + NS + ">" + ID + "<snapshotSet><item><snapshotId>snap-0123456789abcdef0</snapshotId><progress>99999999999%"
                     + "</progress></item></snapshotSet></DescribeSnapshotsResponse>"))) {
            Harness.Ran ran = endpoint.harness().restoreVolume("--cluster", Worlds.CLUSTER, "--set", "night-1");
            ran.mustEnd("unknown", 22);
            assertEquals(List.of("GARBLED_REPLY"), ran.texts("problems", "code"), ran.out());
        }
    }

    @ParameterizedTest
    @MethodSource("tokens")
    void a_list_that_does_not_end_is_given_up(String first, String second) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"));
             Between endpoint = new Between(cloud, "DescribeVolumes", (x, form) -> send(x, 200, "<DescribeVolumesResponse" + NS
                     + ">" + ID + "<volumeSet/><nextToken>" + (form.contains("NextToken") ? second : first)
                     + "</nextToken></DescribeVolumesResponse>"))) {
            assertNothingConcluded(endpoint.harness().verify(), endpoint);
        }
    }

    static Stream<org.junit.jupiter.params.provider.Arguments> tokens() {
        return Stream.of(org.junit.jupiter.params.provider.Arguments.of("again", "again"),
                org.junit.jupiter.params.provider.Arguments.of(" ", " "),
                org.junit.jupiter.params.provider.Arguments.of("one", "two"));
    }

    @Test
    void a_list_of_ever_new_tokens_is_given_up() throws Exception {
        int[] page = {0};
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"));
             Between endpoint = new Between(cloud, "DescribeVolumes", (x, form) -> send(x, 200, "<DescribeVolumesResponse" + NS
                     + ">" + ID + "<volumeSet/><nextToken>" + page[0]++ + "</nextToken></DescribeVolumesResponse>"))) {
            assertNothingConcluded(endpoint.harness().verify(), endpoint);
        }
    }

    @Test
    void a_body_without_an_end_is_given_up() throws Exception {
        byte[] spaces = " ".repeat(1 << 20).getBytes(StandardCharsets.UTF_8);
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"));
             Between endpoint = new Between(cloud, "DescribeVolumes", (x, form) -> {
                 x.sendResponseHeaders(200, 0);
                 OutputStream body = x.getResponseBody();
                 for (int n = 0; n < 1_000; n++) {
                     body.write(spaces);
                 }
             })) {
            assertNothingConcluded(endpoint.harness().verify(), endpoint);
        }
    }

    @Test
    void after_five_seconds_of_silence_stderr_says_what_is_waited_for() throws Exception {
        String notice = "Still waiting for AWS: describing instances in eu-central-1";
        AtomicReference<Harness> harness = new AtomicReference<>();
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"));
             Between endpoint = new Between(cloud, "DescribeInstances", (x, form) -> {
                 Await.until("a word on the silence", () -> harness.get().heard().contains(notice + "\n"));
                 send(x, 400, "<Response><Errors><Error><Code>UnauthorizedOperation</Code></Error></Errors></Response>");
             })) {
            harness.set(new Harness(endpoint.endpoint())); // the real clock
            Harness.Ran ran = harness.get().verify();
            String heard = harness.get().heard();
            // On a busy machine, notices for other calls can come first.
            assertTrue(heard.lines().takeWhile(line -> line.startsWith("Still waiting for AWS: ")).anyMatch(notice::equals), heard);
            assertTrue(ran.err().startsWith("Error: "), ran.err());
            assertEquals(22, ran.code());
        }
    }

    /** Every reply is a good one, but the first left a volume out. */
    @Test
    void a_restore_makes_nothing_when_a_second_look_shows_another_volume() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Harness.in(cloud).snapshotAll("--set", "s1");
            int[] looks = {0};
            try (Between endpoint = new Between(cloud, "DescribeVolumes", (x, form) -> {
                if (looks[0]++ == 0) {
                    send(x, 200, "<DescribeVolumesResponse" + NS + ">" + ID + "<volumeSet/></DescribeVolumesResponse>");
                } else {
                    Between.forward(cloud, x, form.getBytes(StandardCharsets.UTF_8));
                }
            })) {
                Harness.Ran plan = endpoint.harness().restoreVolume("--cluster", Worlds.CLUSTER, "--set",
                        "s1", "--discard-survivors");
                looks[0] = 0;
                Harness.Ran ran = endpoint.harness().restoreVolume("--cluster", Worlds.CLUSTER, "--set",
                        "s1", "--discard-survivors",
                        "--yes", "--plan", plan.json().get("plan_id").asString());
                assertEquals(20, ran.code(), ran.err() + ran.out());
                assertTrue(ran.texts("problems", "code").contains("CHANGED_MEANWHILE"), ran.out());
                assertEquals(List.of("not_reached"), ran.texts("changes", "status").stream().distinct().toList());
                assertEquals(List.of(), endpoint.writes());
            }
        }
    }

    @Test
    void a_snapshot_that_vanishes_while_it_is_waited_for_has_failed() throws Exception {
        practice.Settings slow = practice.Settings.defaults().snapshotTakes(java.time.Duration.ofHours(1));
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"), slow)) {
            int[] looks = {0};
            try (Between endpoint = new Between(cloud, "DescribeSnapshots", (x, form) -> {
                if (looks[0]++ < 3) {
                    Between.forward(cloud, x, form.getBytes(StandardCharsets.UTF_8));
                } else {
                    send(x, 200, "<DescribeSnapshotsResponse" + NS + ">" + ID + "<snapshotSet/></DescribeSnapshotsResponse>");
                }
            })) {
                Harness.Ran ran = endpoint.harness().snapshotAll("--set", "s1");
                assertEquals(21, ran.code(), ran.err() + ran.out());
                assertEquals("failed", ran.json().get("sets").get(0).get("verdict").asString(), ran.out());
            }
        }
    }
}
