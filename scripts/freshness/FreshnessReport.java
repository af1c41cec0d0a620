package scripts.freshness;

import cluster.CommandWords;

import command.Context;
import command.OutputFile;
import command.VolumeCheck;

import inventory.Freshness;

import output.EtcdReport;
import output.Launcher;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import scripts.backups.NewestBackup;
import scripts.metrics.SetMetrics;

import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.ProblemCode;
import tags.Reason;
import tags.ReportCode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Concludes the check, and writes its counts, advice and metrics.
 *
 * @param ofVolumes the problems that have the same outcome as in verify-quorum-volumes
 */
public record FreshnessReport(
        Context ops, Survey survey, FreshnessCheck sets, Set<Problem> ofVolumes) {
    /** With these, a quorum can still be restored. Every other error makes the check stale. */
    private static final ReportCode[] DEGRADING = {
        Reason.Code.SKEWED_SET,
        Reason.Code.DUPLICATE_MEMBER,
        ProblemCode.MEMBER_DAMAGED,
        ProblemCode.MEMBERS_MIXED,
        ProblemCode.NO_FILE_SYSTEM,
        ProblemCode.ALARM_ACTIVE,
        ProblemCode.SNAPSHOT_FAILED
    };

    /** A section of runbooks/scheduled-backups.md explains these. */
    private static final ReportCode[] OF_BACKUPS = {
        ProblemCode.STALE_BACKUP,
        ProblemCode.NO_BACKUP,
        ProblemCode.BACKUP_DAMAGED,
        ProblemCode.BACKUP_IN_ARCHIVE,
        ProblemCode.MARKER_MISSING,
        ProblemCode.MARKER_EMPTY,
        ProblemCode.MARKER_EXPIRES,
        ProblemCode.COMMAND_WAITING
    };

    public Outcome conclude() {
        EtcdReport report = ops.report();
        addSets();
        if (sets.results().isEmpty() && report.failure().isEmpty()) {
            report.add(Problem.error(ProblemCode.NO_SET, "", ProblemCode.NO_SET.sentence()));
        }
        adviseNewSet();
        adviseOnBackups();
        Outcome worst = VolumeCheck.worst(report.status().all());
        return report.check()
                .conclude(worst == Outcome.HEALTHY ? Outcome.FRESH : worst, this::outcomeOf);
    }

    private Outcome outcomeOf(Problem error) {
        if (ofVolumes.contains(error)) {
            return error.is(ProblemCode.NEWEST_SET) ? Outcome.AT_RISK : Outcome.DEGRADED;
        }
        return error.is(DEGRADING) ? Outcome.DEGRADED : Outcome.STALE;
    }

    private void addSets() {
        EtcdReport report = ops.report();
        List<Freshness> results = sets.results();
        List<SnapshotSet> all = results.stream().flatMap(result -> result.all().stream()).toList();
        long stale = results.stream().filter(result -> result.stale().isPresent()).count();
        report.sets().replace(results.stream().flatMap(FreshnessReport::shownSets).toList());
        report.count("clusters", survey.selected().size());
        report.count("etcd_clusters", results.size());
        report.count("fresh", results.size() - stale);
        report.count("stale", stale);
        SnapshotSets.byVerdict(all).forEach(report::count);
    }

    private static Stream<SnapshotSet> shownSets(Freshness result) {
        Stream<SnapshotSet> skipped =
                result.passed().stream().limit(Freshness.SHOWN).map(Freshness.Passed::set);
        return Stream.concat(result.counts().stream(), skipped);
    }

    private void adviseNewSet() {
        List<String> stale = List.copyOf(sets.needNewSet());
        if (!stale.isEmpty()) {
            List<String> named = stale.size() == 1 ? List.of("--cluster", stale.get(0)) : List.of();
            List<String> store = ops.commands().stateStore();
            ops.report().next(ops.commands().of(List.of("snapshot-all"), named, store));
        }
    }

    private void adviseOnBackups() {
        if (ops.report().problems().stream().anyMatch(p -> p.isError() && p.is(OF_BACKUPS))) {
            String runbook = "runbooks/scheduled-backups.md";
            String heading = "S3 backups have stopped";
            ops.report().next(Launcher.readLine(runbook, heading, ops.console().env()));
        }
    }

    /**
     * Call it after {@link #conclude}.
     *
     * @param failed the snapshot sets that have failed the restore test
     */
    public void writeMetrics(Path file, List<NewestBackup> backups, Set<SnapshotSet> failed) {
        EtcdReport report = ops.report();
        SetMetrics.Run run =
                new SetMetrics.Run(ops.scope().cluster(), survey.now(), report, failed);
        String region = ops.session().connection().region();
        String text = SetMetrics.of(region, sets.results(), backups, run);
        try {
            new OutputFile(file).write(text);
        } catch (IOException e) {
            String what = "cannot write the metrics to " + file + ": " + e.getMessage();
            String folder = CommandWords.quoted(file.toAbsolutePath().getParent().toString());
            String code = e.getClass().getSimpleName();
            throw new Foreseen(Outcome.UNKNOWN, code, what, "df -h " + folder);
        }
    }
}
