package command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import output.Console;

import picocli.CommandLine.Command;

import report.Report;

import support.Checkout;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What every command prints about itself, on a terminal of 80 columns. */
class HelpExamplesTest {
    static List<String> scripts() throws IOException {
        try (Stream<Path> files = Files.list(Checkout.root().resolve("scripts"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".java"))
                    .map(name -> "scripts." + name.replace(".java", ""))
                    .toList();
        }
    }

    private static String printed(Class<?> script, String... args) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        Map<String, String> env = Map.of("COLUMNS", "80", "ETCD_OPS_LAUNCHER", "./jbang");
        Console console = new Console(out, out, true, true, env, InstantSource.system());
        boolean reports = ReportingCommand.class.isAssignableFrom(script);
        Object command = reports ? script.getConstructor().newInstance() : null;
        script.getMethod("run", String[].class, Console.class).invoke(command, args, console);
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void each_example_is_one_line_and_all_other_text_is_wrapped(Class<?> script) throws Exception {
        List<String> examples =
                Stream.of(script.getAnnotation(Command.class).footer())
                        .filter(line -> line.startsWith("  ./jbang "))
                        .toList();
        assertFalse(examples.isEmpty());
        String help = printed(script, "--help");
        assertTrue(help.lines().toList().containsAll(examples), help);
        assertTrue(help.lines().allMatch(l -> l.length() <= 80 || examples.contains(l)), help);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void the_version_has_its_number(Class<?> script) throws Exception {
        assertEquals("etcd-ops " + Report.TOOL_VERSION + "\n", printed(script, "--version"));
    }
}
