package launcher;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A machine with the real JBang on its PATH, and a web server for the folder {@code site}. */
final class InstalledJbang implements AutoCloseable {
    final Path site;
    final String address;
    final Map<String, String> env = new HashMap<>();

    private final Path folder;
    private final HttpServer server;

    InstalledJbang(Path folder) throws IOException {
        assumeTrue(LauncherFixture.hasJbang(), "JBang is in no local Maven repository");
        this.folder = folder;
        site = Files.createDirectories(folder.resolve("site"));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
        int port = server.getAddress().getPort();
        address = "http://127.0.0.1:" + port;
        // JBang asks GitHub on every start. As its proxy, the server refuses that.
        String proxy = "-Dhttps.proxyHost=127.0.0.1 -Dhttps.proxyPort=" + port;
        Path bin = Files.createDirectories(folder.resolve("bin"));
        Files.writeString(bin.resolve("jbang"), LauncherFixture.jbangProgram("0.132.1", proxy))
                .toFile()
                .setExecutable(true);
        env.put("PATH", bin + ":" + System.getenv("PATH"));
        env.put("JBANG_DIR", folder.resolve("jbang dir").toString());
        env.put("JBANG_LAUNCH_CMD", bin.resolve("jbang").toString());
        env.put("JBANG_NO_VERSION_CHECK", "true");
        env.put("ETCD_OPS_ARCHIVE", "never");
        env.put("CLONE", Checkout.root().toString());
        env.put("SITE", address);
    }

    Processes.Ended run(String commands) throws Exception {
        return Processes.run(folder, env, "sh", "-c", commands);
    }

    /** The output of commands that must succeed. */
    String output(String commands) throws Exception {
        Processes.Ended ended = run(commands);
        if (ended.code() != 0) {
            throw new AssertionError(commands + ": " + ended);
        }
        return ended.out();
    }

    void stopServer() {
        server.stop(0);
    }

    @Override
    public void close() throws IOException {
        stopServer();
        LauncherFixture.delete(site); // JUnit warns of each link that leaves its folder.
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Path file = Path.of(site + exchange.getRequestURI().getPath());
            if (!Files.isRegularFile(file)) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            exchange.sendResponseHeaders(200, 0);
            Files.copy(file, exchange.getResponseBody());
        }
    }
}
