package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import command.Context;
import command.ReportingCommand;

import html.JudgementPage;

import org.junit.jupiter.api.Test;

import output.Console;
import output.EtcdReport;
import output.RecoverySection.WayStep;

import picocli.CommandLine.Command;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The same report as JSON, as a table, as a line and as a page. */
class ReportViewsTest {
    private static final List<WayStep> WAY =
            List.of(
                    new WayStep(
                            "./jbang snapshot-all --cluster c",
                            "save what is left",
                            Duration.ofSeconds(40)),
                    new WayStep(
                            "./jbang fix-tags --cluster c --yes",
                            "fix 2 tags",
                            Duration.ofSeconds(61)));

    /** A command that finds what a test gives it. */
    @Command(name = "verify-quorum-volumes")
    private static final class Shown extends ReportingCommand {
        private final Consumer<EtcdReport> found;
        private String page = "";

        private Shown(Consumer<EtcdReport> found) {
            this.found = found;
        }

        @Override
        protected Outcome run(Context ops) {
            found.accept(ops.report());
            page = JudgementPage.of(ops.report()).html();
            return Outcome.LOST;
        }
    }

    private static String shown(String output, Consumer<EtcdReport> found) {
        return run(new Shown(found), output);
    }

    private static String run(Shown command, String output) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        Console console =
                new Console(stream, stream, false, false, Map.of(), InstantSource.system());
        command.run(new String[] {"-o", output}, console);
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void the_way_is_in_every_view() throws Exception {
        JsonNode json =
                new ObjectMapper()
                        .readTree(shown("json", report -> WAY.forEach(report.recovery()::addStep)));
        assertEquals(
                "[{\"line\":\"./jbang snapshot-all --cluster c\",\"does\":\"save what is left\","
                        + "\"takes_s\":40},{\"line\":\"./jbang fix-tags --cluster c --yes\","
                        + "\"does\":\"fix 2 tags\",\"takes_s\":61}]",
                json.get("way").toString());
        String table = shown("table", report -> WAY.forEach(report.recovery()::addStep));
        String steps =
                """
                Next
                  # Save what is left
                  ./jbang snapshot-all --cluster c
                  # Fix 2 tags
                """;
        assertTrue(table.contains(steps), table);
        Shown command = new Shown(report -> WAY.forEach(report.recovery()::addStep));
        run(command, "json");
        String above = command.page.substring(0, command.page.indexOf("</section>"));
        assertTrue(
                above.contains(
                        "<code class=\"command\">./jbang snapshot-all <span class=\"id\">--cluster</span> c</code>"),
                above);
    }

    @Test
    void a_healthy_report_has_an_empty_way() throws Exception {
        JsonNode json = new ObjectMapper().readTree(shown("json", report -> {}));
        assertEquals("[]", json.get("way").toString());
    }
}
