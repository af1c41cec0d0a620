package nodes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A member's TLS key and certificate, as etcd-manager keeps them (v3.0.20260707, pkg/pki/fs.go).
 */
final class KeyPairs {
    private record Pair(String key, String certificate) {}

    /** The first one is on a volume from the start, and the second replaces a missing key. */
    private static final List<Pair> PAIRS = List.of(generate(), generate());

    private KeyPairs() {}

    private static Pair generate() {
        String script =
                "openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -subj /CN=etcd -days 730 -keyout -";
        String both =
                assertDoesNotThrow(() -> Processes.run(Checkout.root(), "sh", "-c", script)).out();
        int split = both.indexOf("-----BEGIN CERTIFICATE");
        return new Pair(both.substring(0, split), both.substring(split));
    }

    /**
     * Creates the missing files. Returns whether etcd can start with them.
     *
     * @param path without the extension
     */
    static boolean complete(Path path) throws IOException {
        Path key = Path.of(path + ".key");
        Path certificate = Path.of(path + ".crt");
        Files.createDirectories(path.getParent());
        if (!Files.exists(key)) {
            Files.writeString(key, PAIRS.get(Files.exists(certificate) ? 1 : 0).key);
        }
        for (Pair pair : PAIRS) {
            if (pair.key.strip().equals(read(key))) {
                if (!Files.exists(certificate)) {
                    Files.writeString(certificate, pair.certificate);
                }
                return pair.certificate.strip().equals(read(certificate));
            }
        }
        return false;
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    }
}
