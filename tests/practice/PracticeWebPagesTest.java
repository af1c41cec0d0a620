package practice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import support.Harness;
import support.TruthTable;

/** Who gets into the practice cloud, by raw sockets: a web page in a browser on the same machine does not. */
@Tag("slow")
class PracticeWebPagesTest {
    private static final String SIGNED = "Authorization: Credential=x/";
    private static final String VOLUME = TruthTable.vol("main", "a");
    private static final String CHANGE = "Action=CreateTags&Version=2016-11-15&Tag.1.Key=new&Tag.1.Value=&ResourceId.1=" + VOLUME;
    private static final String LOOK = "Action=DescribeVolumes&Version=2016-11-15";

    private static String answer(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static String ask(Cloud cloud, String method, String form, String... headers) throws IOException {
        boolean isPost = method.equals("POST");
        try (Socket socket = new Socket("127.0.0.1", cloud.endpoint().getPort())) {
            return answer(socket, method + " /" + (isPost ? "" : "?" + form) + " HTTP/1.1\r\nConnection: close\r\n"
                    + String.join("\r\n", headers) + "\r\n" + (isPost ? "Content-Length: " + form.length() + "\r\n\r\n" + form
                    : "\r\n"));
        }
    }

    private static boolean isTagged(Cloud cloud) {
        return cloud.volumes().stream().anyMatch(v -> v.id().equals(VOLUME) && v.tags().containsKey("new"));
    }

    @ParameterizedTest
    @CsvSource(nullValues = "-", value = {"127.0.0.1,-,200", "127.0.0.1:4566,-,200", "localhost:80,-,200", "LOCALHOST,-,200",
        "[::1]:80,-,200", "10.71.0.1:4566,-,200", "evil.example.com,-,403",
        "127.0.0.1.evil.example.com,-,403", "localhost.evil.example.com:80,-,403",
        "169.254.169.254,-,403", "127.0.0.1,http://evil.example.com,403", "localhost,null,403", "localhost,http://localhost,403"})
    void a_request_counts_only_for_this_machine_and_from_no_web_page(String host, String origin, int status) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            List<String> headers = new ArrayList<>(List.of("Host: " + host, SIGNED));
            if (origin != null) {
                headers.add("Origin: " + origin);
            }
            for (String form : List.of(LOOK, CHANGE)) {
                String said = ask(cloud, "POST", form, headers.toArray(String[]::new));
                assertTrue(said.startsWith("HTTP/1.1 " + status), said);
            }
            assertEquals(status == 200, isTagged(cloud));
        }
    }

    @ParameterizedTest
    @CsvSource({"GET,true,405", "GET,false,405", "PUT,true,405", "POST,false,401"})
    void a_change_comes_by_post_and_with_an_access_key(String method, boolean isSigned, int status) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            String said = ask(cloud, method, CHANGE, "Host: localhost", isSigned ? SIGNED : "Accept: */*");
            assertTrue(said.startsWith("HTTP/1.1 " + status), said);
            assertFalse(isTagged(cloud));
            assertTrue(ask(cloud, method, LOOK, "Host: localhost").startsWith("HTTP/1.1 200"), "looking is free");
        }
    }

    @Test
    void the_keys_of_kms_are_kept_from_web_pages_too() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            String said = ask(cloud, "POST", "{\"KeyId\":\"" + Worlds.kmsKey(Worlds.REGION) + "\"}", "Host: evil.example.com",
                    "X-Amz-Target: TrentService.DescribeKey", SIGNED);
            assertTrue(said.contains("AccessDeniedException") && !said.contains("KeyState"), said);
        }
    }

    /** Clients that went away, or a port scanner: each keeps a connection, and none of them may keep the cloud. */
    @ParameterizedTest
    @ValueSource(strings = {"", "POST / HT", "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Le",
        "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99\r\n\r\nAction=Des"})
    void sixty_connections_that_never_send_a_whole_request_block_nobody(String begun) throws Exception {
        List<Socket> open = new ArrayList<>();
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            for (int n = 0; n < 60; n++) {
                open.add(new Socket("127.0.0.1", cloud.endpoint().getPort()));
                open.get(n).getOutputStream().write(begun.getBytes(StandardCharsets.US_ASCII));
            }
            assertEquals(0, new Harness(cloud.endpoint()).verify().code());
            assertTrue(ask(cloud, "POST", LOOK, "Host: localhost").startsWith("HTTP/1.1 200"));
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }
}
