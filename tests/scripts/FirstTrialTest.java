package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import output.Console;

import practice.Worlds;

import support.Await;
import support.Harness;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Map;

/** A new user follows the printed steps in {@code practice-cloud --world quorum-lost}. */
class FirstTrialTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private Thread cloud;
    private Harness tool;

    @BeforeEach
    void start() throws Exception {
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        Console console = new Console(out, out, false, false, Map.of(), InstantSource.system());
        String[] args = {"--world", "quorum-lost", "--snapshot-seconds", "0"};
        cloud = new Thread(() -> PracticeCloud.run(args, console));
        cloud.start();
        Await.until("the practice cloud", () -> printed().contains("unset "));
        String endpoint = printed().replaceFirst("(?s).*AWS_ENDPOINT_URL=(\\S+).*", "$1");
        tool = new Harness(URI.create(endpoint));
    }

    @AfterEach
    void stop() throws InterruptedException {
        cloud.interrupt();
        cloud.join();
    }

    private String printed() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void the_suggested_restore_is_carried_out() {
        String set =
                tool.verify("--cluster", Worlds.CLUSTER).json().at("/recovery/source").asString();
        String[] args = {"--cluster", Worlds.CLUSTER, "--set", set, "--inspect", "--yes"};
        Harness.Ran restored = tool.restoreVolume(args).mustEnd("done", 0);

        assertFalse(restored.out().contains("NO_FILE_SYSTEM"), restored.out());
        assertEquals(2, restored.etcd("main").get("counted").asInt());
        assertTrue(restored.out().contains("DATA_UNREAD"), restored.out());
        assertTrue(restored.out().contains("volume contents are not simulated"), restored.out());
    }

    @Test
    void snapshots_without_simulated_contents_are_unknown_and_not_blank() {
        Harness.Ran ran = tool.inspect("--cluster", Worlds.CLUSTER, "--set", "night-1");
        assertFalse(ran.mustEnd("unknown", 22).out().contains("NO_FILE_SYSTEM"), ran.out());
    }

    @Test
    void the_practice_cloud_says_where_the_trial_ends() {
        assertTrue(printed().contains("runbooks/commands.sh"), printed());
        assertTrue(printed().contains("./jbang game-day"), printed());
    }
}
