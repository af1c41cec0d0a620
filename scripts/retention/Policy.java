package scripts.retention;

import command.KeepTime;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Which snapshot sets are kept by their age. Only hours, days, weeks and months that have a set
 * count, and each keeps its newest. So no old set is deleted while no new one is taken.
 *
 * <p>The options are named after those of {@code restic forget}. If a rule has periods to spare,
 * restic 0.17.3 also keeps the oldest snapshot (restic-forget(1)). This policy does not.
 */
public record Policy(
        int last,
        int hourly,
        int daily,
        int weekly,
        int monthly,
        Duration within,
        Set<String> named) {

    private record Rule(String word, int periods, Function<Instant, Object> period) {}

    /** Whether it keeps no more than the sets that it names. */
    public boolean isEmpty() {
        return IntStream.of(last, hourly, daily, weekly, monthly).allMatch(number -> number == 0)
                && within.isZero();
    }

    /** The rules that keep each set. The sets are given with their times. */
    public Map<String, List<String>> kept(Map<String, Instant> sets) {
        return kept(sets, Map.of());
    }

    /**
     * @param others sets that are not kept here, but whose periods count. They make a series age
     *     out that gets no new sets
     */
    Map<String, List<String>> kept(Map<String, Instant> sets, Map<String, Instant> others) {
        Map<String, Instant> all = new LinkedHashMap<>(others);
        all.putAll(sets);
        List<Map.Entry<String, Instant>> newestFirst = new ArrayList<>(all.entrySet());
        newestFirst.sort(Map.Entry.comparingByValue(Collections.reverseOrder()));
        Map<String, List<String>> kept = new LinkedHashMap<>();
        for (Rule rule : rules()) {
            apply(rule, newestFirst, sets::containsKey, kept);
        }
        if (!within.isZero() && !all.isEmpty()) {
            Instant from = newestFirst.get(0).getValue().minus(within);
            for (Map.Entry<String, Instant> set : sets.entrySet()) {
                if (!set.getValue().isBefore(from)) {
                    add(kept, set.getKey(), "--keep-within " + KeepTime.inWords(within));
                }
            }
        }
        return kept;
    }

    private List<Rule> rules() {
        return List.of(
                new Rule("last", last, at -> at),
                new Rule("hourly", hourly, at -> at.truncatedTo(ChronoUnit.HOURS)),
                new Rule("daily", daily, Policy::day),
                new Rule("weekly", weekly, at -> day(at).with(ChronoField.DAY_OF_WEEK, 1)),
                new Rule("monthly", monthly, at -> day(at).withDayOfMonth(1)));
    }

    private static void apply(
            Rule rule,
            List<Map.Entry<String, Instant>> newestFirst,
            Predicate<String> isCandidate,
            Map<String, List<String>> kept) {
        Map<Object, Integer> ranks = new HashMap<>();
        Set<Object> filled = new HashSet<>();
        for (Map.Entry<String, Instant> set : newestFirst) {
            Object period = rule.period.apply(set.getValue());
            ranks.putIfAbsent(period, ranks.size() + 1);
            int rank = ranks.get(period);
            if (rank <= rule.periods && isCandidate.test(set.getKey()) && filled.add(period)) {
                add(kept, set.getKey(), rule.word + " " + rank + " of " + rule.periods);
            }
        }
    }

    private static void add(Map<String, List<String>> kept, String set, String reason) {
        kept.computeIfAbsent(set, name -> new ArrayList<>()).add(reason);
    }

    private static LocalDate day(Instant at) {
        return at.atZone(ZoneOffset.UTC).toLocalDate();
    }
}
