package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import output.Console;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import process.Clock;

import scripts.schedule.LambdaHandler;

import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;

/** What the Lambda function returns and logs in a large account. */
class LambdaReplyTest {
    private static final int SETS = 120;

    @Test
    void a_long_report_is_shortened_to_one_log_event_and_counts_what_it_omits() throws IOException {
        World cluster = Worlds.named("three-masters");
        World world = cluster;
        for (int n = 1; n <= SETS; n++) {
            world = world.plus(Worlds.set("s" + n, cluster, Instant.now().minusSeconds(300L * n)));
        }
        String event =
                """
                {"command": "prune-snapshots", "args": ["--cluster", "%s", "--keep-last", "2", "--max-delete", "999"]}\
                """
                        .formatted(Worlds.CLUSTER);
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Map<String, String> env =
                    Map.of(
                            "AWS_REGION",
                            Worlds.REGION,
                            "AWS_ENDPOINT_URL",
                            cloud.endpoint().toString());
            Console console =
                    new Console(
                            new PrintStream(log, true, StandardCharsets.UTF_8),
                            new PrintStream(OutputStream.nullOutputStream()),
                            false,
                            false,
                            env,
                            Clock.SYSTEM);
            new LambdaHandler(console)
                    .handle(
                            new ByteArrayInputStream(event.getBytes(StandardCharsets.UTF_8)),
                            reply);
        }

        assertTrue(reply.size() < 256_000, reply.size() + " bytes");
        String text = reply.toString(StandardCharsets.UTF_8);
        assertEquals(text, log.toString(StandardCharsets.UTF_8).lines().findFirst().orElseThrow());
        JsonNode report = new Harness.Ran(0, text, "").json();
        int snapshots = (SETS - 2) * 6;
        assertEquals(snapshots, report.at("/summary/snapshots_to_delete").asInt());
        assertEquals(
                2 * snapshots,
                report.get("changes").size() + report.at("/omitted/changes").asInt());
    }
}
