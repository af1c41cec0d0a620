package scripts.freshness;

import cluster.CommandWords;
import cluster.Problem;
import cluster.Problem.Severity;

import command.Context;
import command.OutputFile;

import inventory.Freshness;

import report.Foreseen;
import report.Launcher;
import report.Outcome;
import report.Report;

import scripts.backups.BackupCheck;
import scripts.backups.ResetWatch;
import scripts.metrics.SetMetrics;

import sets.SetFindings;
import sets.SnapshotSet;
import sets.SnapshotSets;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds the results of all checks to the report, and combines them into the outcome. */
public record FreshnessReport(
        Context ops,
        Survey survey,
        FreshnessCheck sets,
        BackupCheck backups,
        ResetWatch resets,
        Optional<Duration> maxSkew) {

    /** Adds the snapshot sets, their counts and problems, and the command that takes a new one. */
    public void addSets() {
        Report report = ops.report();
        List<Freshness> results = sets.results();
        List<SnapshotSet> all = results.stream().flatMap(result -> result.all().stream()).toList();
        long stale = results.stream().filter(result -> result.stale().isPresent()).count();
        report.sets().replace(results.stream().flatMap(FreshnessReport::shownSets).toList());
        report.count("clusters", survey.selected().size());
        report.count("etcd_clusters", results.size());
        report.count("fresh", results.size() - stale);
        report.count("stale", stale);
        SnapshotSets.byVerdict(all).forEach(report::count);
        results.forEach(result -> report.add(result.problem()));
        results.forEach(result -> result.failures().forEach(report::add));
        skewProblems().forEach(report::add);
        adviseNewSet();
    }

    private static Stream<SnapshotSet> shownSets(Freshness result) {
        Stream<SnapshotSet> skipped =
                result.passed().stream().limit(Freshness.SHOWN).map(Freshness.Passed::set);
        return Stream.concat(result.counts().stream(), skipped);
    }

    private List<Problem> skewProblems() {
        return SetFindings.of(sets.latestSets(), false, maxSkew);
    }

    private void adviseNewSet() {
        List<String> stale = List.copyOf(sets.needNewSet());
        if (!stale.isEmpty()) {
            List<String> named = stale.size() == 1 ? List.of("--cluster", stale.get(0)) : List.of();
            ops.report().next(ops.commands().of(List.of("snapshot-all"), named));
        }
    }

    /** Call it after {@link #addSets}, because it counts the dangers in the report. */
    public void writeMetrics(Path file) {
        int dangers = ops.report().dangers().size() + survey.lost().size();
        SetMetrics.Run run = new SetMetrics.Run(ops.scope().cluster(), survey.now(), dangers);
        String region = ops.session().connection().region();
        String text =
                SetMetrics.of(region, sets.results(), backups.results(), resets.results(), run);
        try {
            new OutputFile(file).write(text, ops::say);
        } catch (IOException e) {
            String what = "cannot write the metrics to " + file + ": " + e.getMessage();
            String folder = CommandWords.quoted(file.toAbsolutePath().getParent().toString());
            String code = e.getClass().getSimpleName();
            throw new Foreseen(Outcome.UNKNOWN, code, what, "df -h " + folder);
        }
    }

    public void adviseOnBackups() {
        if (backups.hasFailed()) {
            String runbook = "runbooks/scheduled-backups.md";
            String heading = "S3 backups have stopped";
            ops.report().next(Launcher.readLine(runbook, heading, ops.console().env()));
        }
    }

    /**
     * @param restoreTests what the restore tests of --start say together
     */
    public Outcome outcome(Outcome restoreTests) {
        List<Freshness> results = sets.results();
        boolean lacksRecentSet =
                results.isEmpty() || results.stream().anyMatch(of -> of.stale().isPresent());
        boolean lacksUsableSet = lacksRecentSet || restoreTests == Outcome.LOST;
        boolean isDataInDanger = backups.hasFailed() || resets.hasFailed();
        boolean isAnyClusterLost = !survey.lost().isEmpty();
        if (lacksUsableSet || isDataInDanger || isAnyClusterLost) {
            return Outcome.STALE;
        }
        boolean isAnySetUnread =
                results.stream().anyMatch(of -> of.proof().isOpen(of.counts().orElseThrow()));
        if (isAnySetUnread || backups.isUnknown()) {
            return Outcome.UNKNOWN;
        }
        boolean isSkewed = skewProblems().stream().anyMatch(p -> p.severity() == Severity.ERROR);
        boolean hasBadData = results.stream().anyMatch(of -> !of.proof().against().isEmpty());
        boolean hasFailedStart = restoreTests == Outcome.DEGRADED;
        return isSkewed || hasBadData || hasFailedStart ? Outcome.DEGRADED : Outcome.FRESH;
    }
}
