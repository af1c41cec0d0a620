package lives;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.transform.OutputKeys;
import javax.xml.transform.Transformer;
import javax.xml.transform.TransformerFactory;
import javax.xml.transform.dom.DOMSource;
import javax.xml.transform.stream.StreamResult;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * An endpoint that passes requests on to a practice cloud, and spoils some of the replies: on the wire, or as a document. What is
 * done to the nth reply to an action follows from the seed alone, whichever way the command's threads run.
 */
final class FuzzReplies implements AutoCloseable {
    /** What makes a reply no reply. After it nothing may be changed until a good reply to the same action came. */
    private enum Garbled {
        EMPTY, NO_CONTENT, LOGIN_PAGE, ANOTHER_ACTION, NO_REQUEST_ID, CUT, MORE_BEHIND, WRONG_ENCODING, NO_UTF_8, DOCTYPE,
        CONTROL_CHARACTER, ERROR_WITH_200, LONGER_THAN_SAID, SAYS_GZIP, NO_HTTP, CLOSED, ELSEWHERE, FAILED
    }

    private static final ExecutorService WORKERS = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "fuzz-replies");
        thread.setDaemon(true);
        return thread;
    });
    private static final List<String> ERRORS = List.of("UnauthorizedOperation", "AuthFailure", "RequestLimitExceeded",
            "InternalError", "InvalidVolume.NotFound", "Unavailable", "", "x\u202ey", "IncorrectState",
            "IdempotentParameterMismatch");
    private static final List<Integer> STATUSES = List.of(400, 401, 403, 404, 407, 409, 413, 429, 500, 502, 503, 504, 599);

    /** Nobody needs the permission for these: the report then says UNTOLD, and the judgement goes on. */
    private static final Set<String> OPTIONAL = Set.of("DescribeKey", "DescribeVolumeStatus");

    private final URI cloud;
    private final long seed;
    private final ServerSocket server;
    private final Map<String, Integer> calls = new HashMap<>();
    private final Set<String> unanswered = new TreeSet<>();
    private final List<String> log = new ArrayList<>();
    private final String hit;
    private final int from;
    private final int times;
    private final boolean isGarbling;
    private boolean hasLied;
    private boolean hasWritten;
    private String violation = "";

    /** @param hits whether any reply is spoiled */
    FuzzReplies(URI cloud, long seed, boolean hits) throws IOException {
        this.cloud = cloud;
        this.seed = seed;
        Random random = new Random(seed ^ 0x5eed);
        hit = !hits ? "none" : FuzzWorlds.any(random, List.of("DescribeVolumes", "DescribeVolumes", "DescribeInstances",
                "DescribeSnapshots", "DescribeKey", "CreateTags", "DeleteTags", "CreateVolume", "CreateSnapshot", "*"));
        from = 1 + random.nextInt(hit.startsWith("Describe") ? 4 : 2);
        times = random.nextInt(3) > 0 ? 1 : hit.startsWith("Describe") ? 1_000 : 2;
        isGarbling = random.nextBoolean();
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        WORKERS.execute(this::serve);
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getLocalPort());
    }

    /** What the command did that it must not do after what it had read; empty for nothing. */
    synchronized String violation() {
        return violation;
    }

    /** The reads without a good reply, from which nothing may be concluded. What was changed is known without another look. */
    synchronized Set<String> unanswered() {
        return hasWritten ? Set.of() : Set.copyOf(unanswered);
    }

    /** Whether a reply of good form told what is not so. */
    synchronized boolean hasLied() {
        return hasLied;
    }

    /** Every call, with what was done to its reply. */
    synchronized List<String> log() {
        return List.copyOf(log);
    }

    private void serve() {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                WORKERS.execute(() -> answer(client));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void answer(Socket client) {
        try (client) {
            client.setSoTimeout(30_000);
            byte[] head = head(client.getInputStream());
            String text = new String(head, StandardCharsets.ISO_8859_1);
            byte[] body = client.getInputStream().readNBytes(Integer.parseInt(
                    text.replaceFirst("(?is)^(?:.*\r\ncontent-length: *(\\d+))?.*$", "0$1")));
            String form = new String(body, StandardCharsets.UTF_8);
            String action = text.contains("TrentService.") ? "DescribeKey"
                    : form.replaceFirst("(?s)^(?:.*&)?Action=(\\w+).*$", "$1");
            int number = noted(text, action);
            byte[] reply = asked(head, body);
            boolean spoils = (hit.equals("*") || action.startsWith(hit)) && number >= from && number < from + times;
            byte[] sent = spoils ? spoiled(action, number, reply) : good(action, reply);
            client.getOutputStream().write(sent);
            client.getOutputStream().flush();
        } catch (IOException gone) {
            // The command has closed the connection; it is not looked at any more.
        }
    }

    private static byte[] head(InputStream in) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        int ends = 0;
        for (int c = in.read(); c >= 0; c = in.read()) {
            head.write(c);
            ends = c == '\n' ? ends + 1 : c == '\r' ? ends : 0;
            if (ends == 2) {
                return head.toByteArray();
            }
        }
        throw new IOException("no request");
    }

    private synchronized int noted(String head, String action) {
        if (head.startsWith("GET /elsewhere")) {
            violation = "followed a redirection";
        }
        boolean isWrite = !action.matches("(Describe|List|Get).*");
        if (isWrite && !hasWritten && !unanswered.isEmpty()) {
            violation = action + " after no good reply to " + unanswered;
        }
        hasWritten |= isWrite;
        log.add(action);
        return calls.merge(action, 1, Integer::sum);
    }

    private synchronized byte[] good(String action, byte[] reply) {
        unanswered.remove(action);
        return reply;
    }

    private synchronized void bad(String action, Object what) {
        if (action.startsWith("Describe") && !OPTIONAL.contains(action)) {
            unanswered.add(action);
        }
        log.set(log.size() - 1, log.get(log.size() - 1) + " <- " + action + " " + what);
    }

    private byte[] asked(byte[] head, byte[] body) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), cloud.getPort())) {
            String closing = new String(head, StandardCharsets.ISO_8859_1).replaceFirst("(?i)\r\nconnection: [^\r]*", "")
                    .replaceFirst("\r\n", "\r\nConnection: close\r\n");
            socket.getOutputStream().write(closing.getBytes(StandardCharsets.ISO_8859_1));
            socket.getOutputStream().write(body);
            return socket.getInputStream().readAllBytes();
        }
    }

    private byte[] spoiled(String action, int number, byte[] reply) throws IOException {
        Random random = new Random(seed * 31 + action.hashCode() * 17L + number);
        String text = new String(reply, StandardCharsets.UTF_8);
        int at = text.indexOf("\r\n\r\n");
        String body = at < 0 ? "" : text.substring(at + 4);
        if (isGarbling || !body.startsWith("<?xml")) {
            Garbled how = FuzzWorlds.any(random, List.of(Garbled.values()));
            bad(action, how);
            return garbled(how, action, body, random);
        }
        good(action, reply);
        String changed = document(body, random);
        synchronized (this) {
            hasLied = true;
            log.set(log.size() - 1, log.get(log.size() - 1) + " <- " + action + " another document");
        }
        return http(200, "", changed.getBytes(StandardCharsets.UTF_8));
    }

    private byte[] garbled(Garbled how, String action, String body, Random random) {
        String xml = body.isEmpty() ? "<a/>" : body;
        byte[] bytes = xml.getBytes(StandardCharsets.UTF_8);
        return switch (how) {
            case EMPTY -> http(200, "", new byte[0]);
            case NO_CONTENT -> "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
            case LOGIN_PAGE -> http(200, "", "<html><body>Log in at http://me:" + FuzzWorlds.PASSWORD + "@proxy/</body></html>");
            case ANOTHER_ACTION -> http(200, "", xml.replace(action + "Response", "DescribeTagsResponse"));
            case NO_REQUEST_ID -> http(200, "", xml.replaceAll("<requestId>[^<]*</requestId>", ""));
            case CUT -> http(200, "", Arrays.copyOf(bytes, random.nextInt(Math.max(1, bytes.length - 2))));
            case MORE_BEHIND -> http(200, "", xml + xml);
            case WRONG_ENCODING -> http(200, "", xml.getBytes(StandardCharsets.UTF_16LE));
            case NO_UTF_8 -> http(200, "", (xml.replaceFirst("<requestId>", "<x>\u00e9</x><requestId>"))
                    .getBytes(StandardCharsets.ISO_8859_1));
            case DOCTYPE -> http(200, "", xml.replaceFirst("\\?>", "?><!DOCTYPE a [<!ENTITY b \"" + "b".repeat(99)
                    + "\"><!ENTITY c \"&b;&b;&b;&b;\"><!ENTITY d SYSTEM \"file:///etc/passwd\">]>").replaceFirst("<requestId>",
                    "<x>&c;&d;</x><requestId>"));
            case CONTROL_CHARACTER -> http(200, "", xml.replaceFirst("<requestId>", "<x>\u001b[2J</x><requestId>"));
            case ERROR_WITH_200 -> http(200, "", error(random));
            case LONGER_THAN_SAID -> ("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + bytes.length
                    + "\r\n\r\n" + xml.substring(0, xml.length() / 2)).getBytes(StandardCharsets.UTF_8);
            case SAYS_GZIP -> http(200, "Content-Encoding: gzip\r\n", bytes);
            case NO_HTTP -> ("SSH-2.0-OpenSSH_9.2\r\n" + "x".repeat(random.nextInt(9_000))).getBytes(StandardCharsets.US_ASCII);
            case CLOSED -> new byte[0];
            case ELSEWHERE -> http(FuzzWorlds.any(random, List.of(301, 302, 303, 307, 308)), "Location: " + endpoint()
                    + "/elsewhere\r\n", "");
            case FAILED -> http(FuzzWorlds.any(random, STATUSES), random.nextBoolean() ? "" : "Retry-After: 1\r\nX: "
                    + "y".repeat(5_000) + "\r\n", random.nextBoolean() ? error(random) : "<html>Bad</html>");
        };
    }

    private static String error(Random random) {
        return "<?xml version=\"1.0\" encoding=\"UTF-8\"?><Response><Errors><Error><Code>" + FuzzWorlds.any(random, ERRORS)
                + "</Code><Message>see http://me:" + FuzzWorlds.PASSWORD + "@example.com/ \u202e&#13; HEALTHY</Message></Error>"
                + "</Errors><RequestID>x</RequestID></Response>";
    }

    private static byte[] http(int status, String headers, String body) {
        return http(status, headers, body.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] http(int status, String headers, byte[] body) {
        byte[] head = ("HTTP/1.1 " + status + " Spoiled\r\nConnection: close\r\nContent-Type: text/xml\r\nContent-Length: "
                + body.length + "\r\n" + headers + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        byte[] all = Arrays.copyOf(head, head.length + body.length);
        System.arraycopy(body, 0, all, head.length, body.length);
        return all;
    }

    // ---- another document of the same action

    private static String document(String xml, Random random) throws IOException {
        try {
            Document document = DocumentBuilderFactory.newInstance().newDocumentBuilder()
                    .parse(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8)));
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                List<Element> all = new ArrayList<>();
                collect(document.getDocumentElement(), all);
                if (!all.isEmpty()) {
                    change(FuzzWorlds.any(random, all), random);
                }
            }
            Transformer writer = TransformerFactory.newInstance().newTransformer();
            writer.setOutputProperty(OutputKeys.ENCODING, "UTF-8");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            writer.transform(new DOMSource(document), new StreamResult(out));
            return out.toString(StandardCharsets.UTF_8);
        } catch (Exception e) {
            throw new IOException("spoiling a reply", e);
        }
    }

    /** Everything below the root but the request id. */
    private static void collect(Element of, List<Element> all) {
        for (Node child = of.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element && !element.getTagName().equals("requestId")) {
                all.add(element);
                collect(element, all);
            }
        }
    }

    private static void change(Element element, Random random) {
        Node parent = element.getParentNode();
        switch (random.nextInt(8)) {
            case 0 -> parent.removeChild(element);
            case 1 -> parent.insertBefore(element.cloneNode(true), element);
            case 2 -> element.appendChild(element.cloneNode(true));
            case 3 -> element.setTextContent(FuzzWorlds.any(random, FuzzWorlds.TEXTS));
            case 4 -> element.setTextContent("x".repeat(1 << random.nextInt(21)));
            case 5 -> parent.appendChild(element);
            case 6 -> element.getOwnerDocument().renameNode(element, element.getNamespaceURI(), "unheardOf");
            default -> {
                Element deep = element;
                for (int n = 0; n < 300; n++) {
                    deep = (Element) deep.appendChild(element.getOwnerDocument().createElement(element.getTagName()));
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
