package gameday;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import output.Console;

/** A game day as text: the verdict first, then the proof, then the steps with their times. */
public final class DayTable {
    private static final String GREEN = "32";
    private static final String RED = "31";

    private final PrintWriter out;
    private final Console console;

    public DayTable(PrintWriter out, Console console) {
        this.out = out;
        this.console = console;
    }

    public void print(Day day) {
        boolean good = day.verdict() == Day.Verdict.PROVED;
        line(8, painted(day.verdict().label().toUpperCase(Locale.ROOT), good ? GREEN : RED) + "  " + day.scenario().name()
                + ": " + day.because());
        day.proof().ifPresent(proof -> {
            out.println();
            proof(day, proof);
        });
        out.println();
        day.entries().forEach(entry -> line(10, StepHistory.seconds(entry.took()) + "  "
                + (entry.isCommand() ? "$ " + entry.command() + (entry.exitCode().orElse(0) == 0 ? "" : "  (exit "
                + entry.exitCode().orElse(0) + ")") : entry.name()) + (entry.asWanted() ? "" : painted("  <- unexpected", RED))));
        out.println(StepHistory.seconds(day.took()) + "  in total");
        out.println();
        line(0, day.setting() + ": " + day.claim());
    }

    private void proof(Day day, Proof proof) {
        row("acknowledged", Proof.number(proof.total()) + " writes");
        row("recovered", Proof.number(proof.totalFound()));
        row("lost", painted(Proof.number(proof.totalLost()), proof.totalLost() == 0 ? GREEN : RED));
        proof.recoveryPoint().ifPresent(point -> row("recovery point", point + ", the newest snapshot of "
                + String.join(" and ", proof.recoveryMembers()) + proof.before(day.lossAt()).map(d ->
                        String.format(Locale.ROOT, ", %.1f s before the loss", d.toMillis() / 1000.0)).orElse("")));
        day.prediction().ifPresent(text -> row("start order", text));
        row("discarded", proof.discardedData() + " (observed for " + proof.lookedAgainAfter().toSeconds() + " s)");
        row("hash", hashes(proof) + " at revision " + proof.revision());
    }

    private static String hashes(Proof proof) {
        Map<Long, List<String>> byHash = proof.hashes().entrySet().stream().collect(Collectors.groupingBy(Map.Entry::getValue,
                Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
        return byHash.entrySet().stream().map(e -> e.getKey() + " on " + String.join(", ", e.getValue()))
                .collect(Collectors.joining("; "));
    }

    private void row(String label, String value) {
        line(16, "  " + label + " ".repeat(Math.max(1, 16 - label.length())) + value);
    }

    private String painted(String text, String code) {
        return console.painted(text, code);
    }

    private void line(int hanging, String text) {
        console.fitted(text, hanging).forEach(out::println);
    }
}
