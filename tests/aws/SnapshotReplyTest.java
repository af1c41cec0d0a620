package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import account.Snapshot;

import com.sun.net.httpserver.HttpServer;

import ec2.Ec2Queries;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** We read the XML of DescribeSnapshots ourselves. The simulator writes only its plainest form. */
class SnapshotReplyTest {
    private static final String REPLY =
            """
            <?xml version="1.0" encoding="UTF-8"?>
            <DescribeSnapshotsResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
              <requestId>1</requestId>
              <snapshotSet>
                <item>
                  <snapshotId>snap-1</snapshotId>
                  <volumeId>vol-1</volumeId>
                  <status>error</status>
                  <statusMessage>No key</statusMessage>
                  <startTime>2026-02-03T09:00:00.250Z</startTime>
                  <progress/>
                  <later><item><status>other</status></item></later>
                  <ownerId>123456789012</ownerId>
                  <volumeSize>20</volumeSize>
                  <encrypted>true</encrypted>
                  <kmsKeyId>key</kmsKeyId>
                  <storageTier>archive</storageTier>
                  <tagSet>
                    <item><value> a &amp; <![CDATA[<b>]]></value><key>text</key></item>
                    <!-- a comment -->
                    <item><key>empty</key><value/></item>
                  </tagSet>
                </item>
              </snapshotSet>
            </DescribeSnapshotsResponse>\
            """;

    private static final Snapshot EXPECTED =
            new Snapshot(
                    "snap-1",
                    "vol-1",
                    "error",
                    0,
                    Instant.parse("2026-02-03T09:00:00.250Z"),
                    20,
                    true,
                    "key",
                    "archive",
                    "123456789012",
                    Map.of("text", " a & <b>", "empty", ""),
                    "No key");

    @Test
    void every_field_is_read_and_unknown_elements_are_skipped() throws IOException {
        assertEquals(List.of(EXPECTED), read(REPLY));
    }

    @Test
    void a_reply_that_ends_after_its_last_snapshot_is_an_error() {
        String cut = REPLY.replace("</DescribeSnapshotsResponse>", "");
        assertThrows(AwsFailure.class, () -> read(cut));
    }

    private static List<Snapshot> read(String reply) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    byte[] body = reply.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        try {
            URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            Connection connection =
                    Connection.open(
                            Optional.of("eu-central-1"),
                            Optional.empty(),
                            Optional.of(endpoint),
                            Map.of());
            return new Ec2Queries(connection).snapshotsOfVolumes(List.of("vol-1"));
        } finally {
            server.stop(0);
        }
    }
}
