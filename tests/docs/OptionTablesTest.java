package docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import report.Console;
import report.HelpLayout;

import scripts.PracticeCloud;
import scripts.Scheduled;

import support.Checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Generates the option tables of docs/commands.md. {@code OPTIONS=write} updates them. */
class OptionTablesTest {
    private static final String END = "<!-- end of options -->";

    @Test
    void the_command_reference_has_every_option() throws IOException {
        Path file = Checkout.root().resolve("docs/commands.md");
        String page = Files.readString(file);
        List<Object> commands = new ArrayList<>(RepositoryTest.commands().toList());
        commands.addAll(List.of(new Scheduled(), new PracticeCloud(Console.system())));
        for (Object command : commands) {
            CommandSpec spec = new CommandLine(command).getCommandSpec();
            HelpLayout.Options options = HelpLayout.Options.of(spec);
            page =
                    withTable(
                            page,
                            spec.name(),
                            rows(options.own(), "") + rows(options.dangerous(), "**Dangerous:** "));
            if (spec.name().equals("snapshot-all")) {
                page = withTable(page, "global", rows(options.global(), ""));
            }
        }
        if ("write".equals(System.getenv("OPTIONS"))) {
            Files.writeString(file, page);
        }
        assertTrue(page.equals(Files.readString(file)), "Run this test with OPTIONS=write.");
    }

    private static String withTable(String page, String name, String rows) {
        String marker = "<!-- options: " + name + " -->";
        int start = page.indexOf(marker);
        assertTrue(start >= 0, "docs/commands.md lacks " + marker);
        String table = "\n\n| Option | Description |\n| --- | --- |\n" + rows + "\n";
        return page.substring(0, start) + marker + table + page.substring(page.indexOf(END, start));
    }

    private static String rows(List<OptionSpec> options, String prefix) {
        StringBuilder rows = new StringBuilder();
        for (OptionSpec option : options) {
            String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
            String usage = String.join(", ", option.names()) + value;
            String text =
                    String.join(" ", option.description()).replaceAll("--[a-z][a-z-]*", "`$0`");
            rows.append(
                    "| `%s` | %s |\n"
                            .formatted(
                                    usage.replace("|", "\\|"), prefix + text.replace("|", "\\|")));
        }
        return rows.toString();
    }
}
