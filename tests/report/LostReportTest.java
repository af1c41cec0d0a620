package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import output.Console;

import scripts.RestoreVolume;

import support.RestoreFixture;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Map;

/** Stdout takes no report, as after {@code | head -1}. Exit 22 would say that nothing changed. */
class LostReportTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int restore(RestoreFixture account, String... options) {
        PrintStream closed = new PrintStream(OutputStream.nullOutputStream());
        closed.close();
        PrintStream errors = new PrintStream(err, true, StandardCharsets.UTF_8);
        String line =
                "--cluster %s --set s1 --region eu-central-1 --endpoint-url %s"
                        .formatted(RestoreFixture.C, account.cloud().endpoint());
        return new RestoreVolume()
                .run(
                        RestoreFixture.with(line.split(" "), options),
                        new Console(
                                closed, errors, false, false, Map.of(), InstantSource.system()));
    }

    @Test
    void a_command_that_has_made_its_changes_exits_21_and_says_so() {
        try (RestoreFixture account = RestoreFixture.start(RestoreFixture.quorumLost())) {
            int code = restore(account, "--yes");

            assertEquals(1, account.made().size());
            assertEquals(21, code);
            String said = err.toString(StandardCharsets.UTF_8);
            assertTrue(said.contains("; all changes were made"), said);
        }
    }

    @Test
    void a_plan_that_nobody_has_seen_exits_22() {
        try (RestoreFixture account = RestoreFixture.start(RestoreFixture.quorumLost())) {
            assertEquals(22, restore(account));
        }
    }
}
