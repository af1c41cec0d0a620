package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Checkout;
import support.Processes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The kinds of etcd-manager manifest in kops' tests/integration/update_cluster. v1.36.2 lists the
 * flags as arguments, and v1.30.0 folds them into a shell command.
 */
@Tag("slow")
class ManifestKindsTest extends RebuildFixture {
    @ParameterizedTest
    @CsvSource({
        "__name__, true",
        "main.etcd.internal.example.com, true",
        "main.etcd.internal.example.com, false",
        "api.internal.example.com, false"
    })
    void a_rebuild_is_planned(String clientHost, boolean isFolded, @TempDir Path folder)
            throws Exception {
        List<String> flags =
                List.of(
                        "--client-urls=https://" + clientHost + ":4001",
                        "--cluster-name=etcd",
                        "--peer-urls=https://__name__:2380",
                        "--quarantine-client-urls=https://__name__:3994");
        String text =
                isFolded
                        ? "exec /etcd-manager\n      " + String.join(" ", flags) + " > /tmp/pipe"
                        : String.join("\n    - ", flags);
        Files.writeString(folder.resolve("etcd-main-a.manifest"), "    - " + text + "\n");
        String script =
                """
                . runbooks/on-a-node.sh && cd "$0" && MANIFESTS=. ASIDE=.
                for flag in client-urls cluster-name peer-urls quarantine-client-urls; do
                    echo "main.$flag=$(manager_flag $flag)"
                done
                """;
        String read = Processes.run(Checkout.root(), "sh", "-c", script, folder.toString()).out();
        assertEquals(flags, read.replaceAll("(?m)^main[.]", "--").lines().toList());
        start(SURVIVOR);
        reportOnAllNodes(read.split("\n"));
        assertEquals(
                List.of("member_files"), recover().mustEnd("planned", 0).texts("rebuilds", "from"));
    }
}
