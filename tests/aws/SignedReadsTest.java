package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Optional;

/** Signed requests for blocks, against a server on loopback. */
@Tag("slow")
class SignedReadsTest {
    private static final DateTimeFormatter SIGNED =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmssX").withZone(ZoneOffset.UTC);

    private ServerSocket server;
    private int requests;
    private String refusal = "";
    private String body = "{\"Message\":\"as it is\"}";

    /** As far as this machine's clock is behind. */
    private Duration later = Duration.ZERO;

    /** Java's own server would always send the true time. */
    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread thread = new Thread(this::serve);
        thread.setDaemon(true);
        thread.start();
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket call = server.accept()) {
                BufferedReader request =
                        new BufferedReader(new InputStreamReader(call.getInputStream()));
                String date = "";
                for (String line = request.readLine(); !line.isEmpty(); line = request.readLine()) {
                    date = line.startsWith("X-Amz-Date: ") ? line.substring(12) : date;
                }
                requests++;
                call.getOutputStream().write(reply(date).getBytes(StandardCharsets.UTF_8));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private String reply(String signedAt) {
        Instant now = Instant.now().plus(later);
        Duration off = Duration.between(Instant.from(SIGNED.parse(signedAt)), now).abs();
        String code = off.toMinutes() > 5 ? "InvalidSignatureException:http://x" : refusal;
        return "HTTP/1.1 "
                + (code.isEmpty() ? "200 OK" : "403 No\r\nx-amzn-ErrorType: " + code)
                + "\r\nDate: "
                + DateTimeFormatter.RFC_1123_DATE_TIME.format(now.atZone(ZoneOffset.UTC))
                + "\r\nConnection: close\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private String read() {
        Connection connection =
                Connection.open(
                        Optional.of("eu-central-1"),
                        Optional.empty(),
                        Optional.of(URI.create("http://127.0.0.1:" + server.getLocalPort())),
                        Map.of());
        return connection.askAgain(
                "reading",
                () ->
                        connection
                                .ofEbs()
                                .get(
                                        "/snapshots/snap-1/blocks",
                                        Map.of("pageToken", "a+b/c="),
                                        (reply, body) -> new String(body.readAllBytes())));
    }

    @Test
    void a_clock_that_is_wrong_by_hours_does_not_matter() {
        later = Duration.ofHours(3);
        assertEquals("{\"Message\":\"as it is\"}", read());
        assertEquals(2, requests);
    }

    @Test
    void a_refusal_is_told_in_the_words_of_aws() {
        refusal = "AccessDeniedException";
        AwsFailure failure = assertThrows(AwsFailure.class, this::read);
        assertEquals("reading: AccessDeniedException: as it is", failure.getMessage());
        assertEquals(AwsFailure.Kind.DENIED, failure.kind());
        assertEquals(1, requests);
    }

    @Test
    void a_refusal_in_other_words_than_json_is_one_too() {
        refusal = "AccessDeniedException";
        body = "<html>No way to this place";
        AwsFailure failure = assertThrows(AwsFailure.class, this::read);
        assertEquals("reading: AccessDeniedException", failure.getMessage());
    }

    @Test
    void what_is_too_fast_is_asked_again() {
        refusal = "RequestThrottledException";
        assertThrows(AwsFailure.class, this::read);
        assertTrue(requests > 2, "" + requests);
    }
}
