package scripts.retention;

import command.KeepTime;
import command.TextForm;

import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The retention options, which prune-snapshots applies and scheduled passes on to it. */
public final class KeepOptions {
    @Option(
            names = "--keep-last",
            paramLabel = "N",
            converter = TextForm.Amount.class,
            description = "keep the latest N snapshot sets")
    private int last;

    @Option(
            names = "--keep-hourly",
            paramLabel = "N",
            converter = TextForm.Amount.class,
            description = "keep the latest snapshot set for each of the last N hours that have one")
    private int hourly;

    @Option(
            names = "--keep-daily",
            paramLabel = "N",
            converter = TextForm.Amount.class,
            description = "like --keep-hourly, for days (from 00:00 UTC)")
    private int daily;

    @Option(
            names = "--keep-weekly",
            paramLabel = "N",
            converter = TextForm.Amount.class,
            description = "like --keep-hourly, for weeks (from Monday)")
    private int weekly;

    @Option(
            names = "--keep-monthly",
            paramLabel = "N",
            converter = TextForm.Amount.class,
            description = "like --keep-hourly, for months")
    private int monthly;

    @Option(
            names = "--keep-within",
            paramLabel = "DURATION",
            converter = KeepTime.class,
            description =
                    "keep all snapshot sets taken within this duration of the latest one, such as 7d")
    private Duration within = Duration.ZERO;

    @Option(
            names = "--keep-set",
            paramLabel = "ID",
            converter = TextForm.SetName.class,
            split = TextForm.LIST,
            hideParamSyntax = true,
            description = "keep this snapshot set; repeatable")
    private Set<String> named = Set.of();

    public Policy policy() {
        return new Policy(last, hourly, daily, weekly, monthly, within, named);
    }

    /** Replaces each typed snapshot set name with the name that it stands for. */
    public void resolveNames(UnaryOperator<String> resolver) {
        named = named.stream().map(resolver).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The options as arguments. The defaults, by option name, fill in counts that were not given.
     */
    public List<String> arguments(Map<String, Integer> defaults) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        counts.put("--keep-last", last);
        counts.put("--keep-hourly", hourly);
        counts.put("--keep-daily", daily);
        counts.put("--keep-weekly", weekly);
        counts.put("--keep-monthly", monthly);
        counts.replaceAll((option, n) -> n > 0 ? n : defaults.getOrDefault(option, 0));
        counts.values().removeIf(n -> n == 0);

        List<String> words = new ArrayList<>();
        counts.forEach((option, n) -> words.addAll(List.of(option, n.toString())));
        if (!within.isZero()) {
            words.addAll(List.of("--keep-within", KeepTime.unambiguous(within)));
        }
        named.forEach(set -> words.addAll(List.of("--keep-set", set)));
        return words;
    }
}
