package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/**
 * A proxy between a command and its cloud. Calls pass one at a time, and an observer looks at the account after each.
 * The proxy can stop for good before or after a call: a command that is killed there leaves the same account behind.
 */
public final class RestoreProxy implements AutoCloseable {
    /** The call is not made any more, or is made and its reply is lost. */
    public enum Stop { BEFORE, AFTER }

    private static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final URI target;
    private final Consumer<String> observer;
    private final HttpServer server;
    private final ExecutorService workers = Executors.newFixedThreadPool(2, work -> {
        Thread thread = new Thread(work, "restore-proxy");
        thread.setDaemon(true);
        return thread;
    });
    private final List<String> calls = new ArrayList<>();
    private final List<String> seenWrong = new ArrayList<>();
    private int stopAt;
    private Stop stop = Stop.BEFORE;
    private Runnable whenStopped = () -> { };
    private UnaryOperator<String> edit = reply -> reply;
    private boolean isStopped;
    private Predicate<String> isRefused = action -> false;
    private String errorCode = "";

    /** @param observer gets each action after its reply came, and before the command gets the reply */
    public RestoreProxy(URI target, Consumer<String> observer) throws IOException {
        this.target = target;
        this.observer = observer;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(workers);
        server.createContext("/", this::handle);
        server.start();
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** The actions until now, the one at which the proxy stopped included. */
    public synchronized List<String> calls() {
        return List.copyOf(calls);
    }

    /**
     * The numbers of the calls at which something can go wrong in its own way: all that change the account, and one read of each
     * kind before the first change, between changes and after the last.
     */
    public static List<Integer> thatMatter(List<String> calls) {
        List<Integer> changes = IntStream.rangeClosed(1, calls.size()).filter(n -> isChange(calls.get(n - 1))).boxed().toList();
        Set<String> places = new HashSet<>();
        return IntStream.rangeClosed(1, calls.size()).filter(n -> {
            String place = n < changes.get(0) ? "before" : n > changes.get(changes.size() - 1) ? "after" : "between";
            return changes.contains(n) || places.add(calls.get(n - 1) + " " + place);
        }).boxed().toList();
    }

    public static boolean isChange(String action) {
        return !action.matches("(Describe|List|Get).*");
    }

    public synchronized boolean isStopped() {
        return isStopped;
    }

    /** Fails with everything that the observer found wrong. */
    public synchronized void mustHaveSeenNothingWrong() {
        assertEquals(List.of(), seenWrong);
    }

    /** Stops at that call, the next call being 1. */
    public synchronized void stopAt(int call, Stop where, Runnable then) {
        stopAt = calls.size() + call;
        stop = where;
        whenStopped = then;
    }

    /** From now on, these actions get an error and have no effect. */
    public synchronized void refuse(String code, Predicate<String> actions) {
        errorCode = code;
        isRefused = actions;
    }

    /** Refuses every call after this many further writes, as EC2 does once credentials have expired. */
    public void expireAfter(int writes) {
        AtomicInteger left = new AtomicInteger(writes);
        refuse("RequestExpired", action -> left.getAndAdd(action.matches("(Create|Delete|Copy|Lock)\\w+") ? -1 : 0) <= 0);
    }

    public void renewCredentials() {
        refuse("", action -> false);
    }

    private void sendError(HttpExchange exchange) throws IOException {
        String error = "<Error><Code>" + errorCode + "</Code><Message>Refused.</Message></Error>";
        boolean isEc2 = exchange.getRequestMethod().equals("POST");
        byte[] reply = (isEc2 ? "<Response><Errors>" + error + "</Errors></Response>" : error).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(400, reply.length);
        exchange.getResponseBody().write(reply);
    }

    /** Every reply from now on is changed like this. */
    public synchronized void edit(UnaryOperator<String> replies) {
        edit = replies;
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (isStopped) {
                return;
            }
            calls.add(action(exchange, body));
            if (isRefused.test(calls.get(calls.size() - 1))) {
                sendError(exchange);
                return;
            }
            boolean isLast = calls.size() == stopAt;
            if (isLast && stop == Stop.BEFORE) {
                stopForGood();
                return;
            }
            Optional<HttpResponse<byte[]>> reply = passOn(exchange, body);
            try {
                observer.accept(calls.get(calls.size() - 1));
            } catch (AssertionError wrong) {
                seenWrong.add(wrong.getMessage());
            }
            if (isLast) {
                stopForGood();
            } else if (reply.isPresent()) {
                reply.get().headers().firstValue("Content-Type").ifPresent(
                        type -> exchange.getResponseHeaders().set("Content-Type", type));
                String text = new String(reply.get().body(), StandardCharsets.UTF_8);
                String changed = edit.apply(text);
                // An object from S3 may not be text.
                byte[] edited = changed.equals(text) ? reply.get().body() : changed.getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(reply.get().statusCode(), edited.length);
                exchange.getResponseBody().write(edited);
            }
        }
    }

    /** EC2 reads the action from a form, KMS from a header. */
    private static String action(HttpExchange exchange, byte[] body) {
        String header = Optional.ofNullable(exchange.getRequestHeaders().getFirst("X-Amz-Target")).orElse("");
        return header.isEmpty() ? new String(body, StandardCharsets.UTF_8).replaceAll("(?s)^.*?Action=(\\w+).*$", "$1")
                : header.replaceAll("^.*\\.", "");
    }

    private void stopForGood() {
        isStopped = true;
        whenStopped.run();
    }

    /** Empty when the cloud gave no reply. */
    private Optional<HttpResponse<byte[]>> passOn(HttpExchange exchange, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(target.resolve(exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        for (String name : List.of("Authorization", "Content-Type", "X-Amz-Target")) {
            Optional.ofNullable(exchange.getRequestHeaders().getFirst(name)).ifPresent(v -> request.header(name, v));
        }
        try {
            return Optional.of(CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray()));
        } catch (IOException lost) {
            return Optional.empty();
        } catch (InterruptedException e) {
            throw new IllegalStateException("nothing interrupts the proxy", e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        workers.shutdownNow();
    }
}
