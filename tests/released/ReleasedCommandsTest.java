package released;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import report.Problem;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What people type next in an account that a released version left behind, and above all where it
 * was stopped half way.
 */
@Tag("ci")
class ReleasedCommandsTest {
    private static final Pattern ROLLBACK = Pattern.compile("--rollback ([\\w.-]+\\.\\d+)");

    static Stream<Path> files() {
        return ReleasedChecks.files();
    }

    @ParameterizedTest
    @MethodSource("files")
    void a_stopped_command_is_finished_by_the_same_command_or_names_the_way_back(Path file) {
        Map<String, ReleasedAccount> whole = new TreeMap<>();
        ReleasedAccount.read(file).forEach(a -> whole.put(a.name(), a));
        ReleasedChecks.assertNothingWrong(
                file, a -> a.isWhole() ? Optional.empty() : notFinished(a, whole));
    }

    /**
     * kops deleted the tags by which a restore knows its volumes, so that only their snapshots
     * tell.
     */
    @ParameterizedTest
    @MethodSource("files")
    void every_restore_that_was_made_can_be_rolled_back(Path file) {
        ReleasedChecks.assertNothingWrong(
                file, a -> first(a.restores(), r -> ReleasedChecks.notRolledBack(a, r)));
    }

    private static Optional<String> first(
            Collection<String> all, Function<String, Optional<String>> wrong) {
        return all.stream().flatMap(one -> wrong.apply(one).stream()).findFirst();
    }

    @ParameterizedTest
    @MethodSource("files")
    void no_other_command_gives_up_the_newest_writes_without_a_word(Path file) {
        ReleasedChecks.assertNothingWrong(
                file, a -> first(otherCommands(a), line -> harm(a, line)));
    }

    @ParameterizedTest
    @MethodSource("files")
    void nobody_is_sent_in_a_circle(Path file) {
        ReleasedChecks.assertNothingWrong(file, a -> a.isWhole() ? Optional.empty() : circle(a));
    }

    private static Optional<String> notFinished(
            ReleasedAccount account, Map<String, ReleasedAccount> whole) {
        String line = typed(account.command());
        ReleasedRun run = ReleasedChecks.run(account, line);
        if (!run.refusals().isEmpty()) {
            String text = run.refusals().toString();
            Matcher way = ROLLBACK.matcher(text);
            if (way.find()) {
                return ReleasedChecks.notRolledBack(account, way.group(1));
            }
            boolean isAnyRetired =
                    account.world().volumes().stream()
                            .anyMatch(
                                    v -> run.restore().equals(v.tags().get("etcd-ops/retired-by")));
            return isAnyRetired
                    ? Optional.of(line + " names no way back: " + text)
                    : Optional.empty();
        }
        Optional<String> harm = harm(account, line);
        if (harm.isPresent()) {
            return harm;
        }
        String name =
                account.name()
                        .replaceAll(", stopped after \\d+", "")
                        .replace(", after kops update", "");
        boolean isFreeToKeep = !isAskedToGiveUp(line) && !line.contains("--rollback");
        Map<String, String> end = ReleasedChecks.data(run.now());
        return !whole.containsKey(name)
                        || isFreeToKeep
                        || end.equals(ReleasedChecks.data(whole.get(name).world()))
                ? Optional.empty()
                : Optional.of(
                        line
                                + " ends with "
                                + end
                                + " and not with "
                                + ReleasedChecks.data(whole.get(name).world()));
    }

    /** The command line without the word that carries the plan out. */
    private static String typed(String command) {
        return command.replace(" --yes", "");
    }

    private static boolean isAskedToGiveUp(String line) {
        return Stream.of("--discard-survivors", "--snapshot", "--empty").anyMatch(line::contains);
    }

    private static Set<String> otherCommands(ReleasedAccount account) {
        Set<String> lines = new LinkedHashSet<>(List.of("fix-tags"));
        Set<String> sets = new TreeSet<>(Comparator.reverseOrder());
        account.world().snapshots().forEach(s -> sets.add(s.tags().get("etcd-ops/set")));
        sets.stream().limit(2).forEach(set -> lines.add("restore-volume --set " + set));
        return lines;
    }

    /** What a command would do that nobody asked for. A refusal does no harm. */
    private static Optional<String> harm(ReleasedAccount account, String line) {
        ReleasedRun run = ReleasedChecks.run(account, line);
        if (!run.stopped().isEmpty()) {
            return Optional.of(
                    line + " stops after " + run.changes() + " changes: " + run.stopped());
        }
        if (run.changes() == 0 || isAskedToGiveUp(line) || line.contains("--rollback")) {
            return Optional.empty();
        }
        for (Map.Entry<String, List<String>> newest : account.newest().entrySet()) {
            String key = "k8s.io/etcd/" + newest.getKey();
            boolean isTouched =
                    run.now().volumes().stream()
                            .filter(v -> v.tags().containsKey(key))
                            .anyMatch(v -> !account.world().volumes().contains(v));
            List<String> left =
                    newest.getValue().stream()
                            .filter(id -> !run.now().volume(id).tags().containsKey(key))
                            .toList();
            if (isTouched && !left.isEmpty()) {
                return Optional.of(
                        line
                                + " leaves out the newest writes, which are on "
                                + left.stream()
                                        .map(id -> run.now().volume(id).tags().get("Name"))
                                        .toList());
            }
        }
        return Optional.empty();
    }

    /**
     * Follows what commands name, from the stopped one and from those after verify-quorum-volumes,
     * until one gets ahead.
     */
    private static Optional<String> circle(ReleasedAccount account) {
        List<String> open =
                new ArrayList<>(List.of(typed(account.command()), "fix-tags", "restore-volume"));
        Set<String> tried = new LinkedHashSet<>();
        while (!open.isEmpty()) {
            String line = open.remove(0);
            if (!tried.add(line)) {
                continue;
            }
            ReleasedRun run = ReleasedChecks.run(account, line);
            if (run.refusals().isEmpty()
                    && (run.changes() > 0 || line.equals(typed(account.command())))) {
                return Optional.empty();
            }
            for (Problem refusal : run.refusals()) {
                String hint =
                        refusal.hint().replaceAll("[.;] (?i:to discard|only if you accept) .*", "");
                ROLLBACK.matcher(hint)
                        .results()
                        .forEach(m -> open.add("restore-volume --rollback " + m.group(1)));
                if (!hint.matches(
                        ".*(fix-tags|restore-volume|verify-quorum-volumes|other volumes).*")) {
                    return Optional.empty(); // something that people do themselves
                }
            }
        }
        return Optional.of("no command gets ahead: " + tried);
    }
}
