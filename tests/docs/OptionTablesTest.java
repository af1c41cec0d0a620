package docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import output.Console;
import output.HelpLayout;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import scripts.PracticeCloud;
import scripts.Scheduled;

import support.Checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates the option tables of the manual and the simulator's page. {@code OPTIONS=write} updates
 * them.
 */
class OptionTablesTest {
    private static final String END = "<!-- end of options -->";

    /** An option is described only once if this many commands describe it alike. */
    private static final int SHARED_BY = 3;

    /** Commands that take a group of options from another one, whose section describes them. */
    private static final Map<String, String> BORROWS_FROM =
            Map.of(
                    "scheduled",
                    "prune-snapshots",
                    "inspect-snapshot",
                    "verify-snapshots",
                    "snapshot-all",
                    "verify-snapshots",
                    "restore-volume",
                    "fix-tags",
                    "recover",
                    "fix-tags",
                    "prune-snapshots",
                    "fix-tags",
                    "copy-snapshots",
                    "fix-tags");

    /** The simulator's page describes them. */
    private static final List<String> REHEARSALS = List.of("game-day", "practice-cloud");

    private record Row(String name, String usage, String description) {
        boolean isRequired() {
            return description.contains("(required");
        }
    }

    @Test
    void the_command_reference_has_every_option() throws IOException {
        Path file = Checkout.root().resolve("docs/commands.md");
        String page = Files.readString(file);
        List<Object> commands = new ArrayList<>(RepositoryTest.commands().toList());
        commands.addAll(List.of(new Scheduled(), new PracticeCloud(Console.system())));
        Map<String, List<Row>> byCommand = new HashMap<>();
        for (Object command : commands) {
            CommandSpec spec = new CommandLine(command).getCommandSpec();
            HelpLayout.Options options = HelpLayout.Options.of(spec);
            List<Row> rows = rows(options.own(), "");
            rows.addAll(rows(options.dangerous(), "**Dangerous:** "));
            byCommand.put(spec.name(), rows);
            if (spec.name().equals("snapshot-all")) {
                page = withSection(page, "global", table(rows(options.global(), "")));
            }
        }
        List<Row> shared = shared(byCommand);
        page = withSection(page, "shared", table(shared));
        Path simulatorFile = Checkout.root().resolve("tests/rehearsal/README.md");
        String simulatorPage = Files.readString(simulatorFile);
        for (String command : byCommand.keySet()) {
            if (REHEARSALS.contains(command)) {
                simulatorPage = withSection(simulatorPage, command, table(byCommand.get(command)));
            } else {
                page = withSection(page, command, section(command, byCommand, shared));
            }
        }
        checkOrWrite(file, page);
        checkOrWrite(simulatorFile, simulatorPage);
    }

    private static void checkOrWrite(Path file, String page) throws IOException {
        if ("write".equals(System.getenv("OPTIONS"))) {
            Files.writeString(file, page);
        }
        assertTrue(page.equals(Files.readString(file)), "Run this test with OPTIONS=write.");
    }

    private static List<Row> shared(Map<String, List<Row>> byCommand) {
        List<Row> all = byCommand.values().stream().flatMap(List::stream).toList();
        return all.stream()
                .filter(row -> Collections.frequency(all, row) >= SHARED_BY && !row.isRequired())
                .distinct()
                .sorted(Comparator.comparing(Row::name))
                .toList();
    }

    private static String section(
            String command, Map<String, List<Row>> byCommand, List<Row> shared) {
        List<Row> own = new ArrayList<>(byCommand.get(command));
        String references = reference("[Shared options](#shared-options)", own, shared);
        own.removeAll(shared);
        if (BORROWS_FROM.containsKey(command)) {
            String other = BORROWS_FROM.get(command);
            references +=
                    reference("As for [`%1$s`](#%1$s)".formatted(other), own, byCommand.get(other));
            own.removeAll(byCommand.get(other));
        }
        return table(own) + references;
    }

    private static String reference(String link, List<Row> rows, List<Row> describedThere) {
        List<String> names = rows.stream().filter(describedThere::contains).map(Row::name).toList();
        return names.isEmpty() ? "" : link + ": `" + String.join("`, `", names) + "`.\n\n";
    }

    private static String withSection(String page, String name, String text) {
        String marker = "<!-- options: " + name + " -->";
        int start = page.indexOf(marker);
        assertTrue(start >= 0, "The page lacks " + marker);
        String rest = page.substring(page.indexOf(END, start));
        return page.substring(0, start) + marker + "\n\n" + text + rest;
    }

    private static String table(List<Row> rows) {
        StringBuilder table = new StringBuilder("| Option | Description |\n| --- | --- |\n");
        rows.forEach(
                row -> table.append("| `" + row.usage() + "` | " + row.description() + " |\n"));
        return table + "\n";
    }

    private static List<Row> rows(List<OptionSpec> options, String prefix) {
        List<Row> rows = new ArrayList<>();
        for (OptionSpec option : options) {
            String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
            String usage = String.join(", ", option.names()) + value;
            String text =
                    String.join(" ", option.description()).replaceAll("--[a-z][a-z-]*", "`$0`");
            rows.add(new Row(option.longestName(), escaped(usage), prefix + escaped(text)));
        }
        return rows;
    }

    private static String escaped(String cell) {
        return cell.replace("|", "\\|");
    }
}
