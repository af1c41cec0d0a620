package output;

import cluster.EtcdCluster;
import cluster.Verdict;

import output.RecoverySection.WayStep;

import report.Row;
import report.Rows;

import sets.RecoveryPoint;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The commands at the end of a report. Each block is safe to paste as a whole. */
record NextRows(EtcdReport report, boolean isVerbose) {
    List<Rows> blocks() {
        List<Rows> blocks =
                new ArrayList<>(List.of(recommended(), new Rows(title(), next()), undo()));
        blocks.removeIf(block -> block.rows().isEmpty());
        return blocks;
    }

    private Rows recommended() {
        return new Rows(
                "Recover (shows a plan first), or take the steps below by hand",
                report.recovery().recoverCommands().stream().map(Row::command).toList());
    }

    private String title() {
        List<EtcdCluster> etcds = report.status().all();
        boolean isHealthy =
                !etcds.isEmpty() && etcds.stream().allMatch(e -> e.verdict() == Verdict.HEALTHY);
        return report.recovery().steps().isEmpty() || isHealthy ? "Next" : "Recovery steps";
    }

    /** The warning comes before the commands. */
    private List<Row> next() {
        List<Row> rows = new ArrayList<>();
        report.danger().ifPresent(danger -> rows.add(Row.comment("WARNING: " + danger.hint())));
        report.recovery()
                .rechecks()
                .forEach(line -> rows.add(Row.commentedOut(line).and("After each step")));
        rows.addAll(steps());
        List<String> other = new ArrayList<>(report.next());
        other.removeAll(report.undo());
        report.recovery().steps().forEach(step -> other.remove(step.line()));
        other.forEach(line -> rows.add(Row.line(line)));
        report.recovery().followUp().ifPresent(text -> rows.add(Row.comment(text)));
        return rows;
    }

    private List<Row> steps() {
        List<Row> rows = new ArrayList<>();
        Set<List<String>> described = new HashSet<>();
        report.recovery()
                .points()
                .forEach(point -> described.add(List.of(point.cluster(), point.etcd())));
        int shown = shownSteps();
        for (int n = 0; n < shown; n++) {
            WayStep step = report.recovery().steps().get(n);
            boolean isForPerson = step.line().startsWith("# ");
            String takes = step.takes().isZero() ? "" : ", " + step.takesInWords();
            String does =
                    isForPerson
                            ? step.line().substring(2)
                            : ReportView.sentence(step.does()) + takes;
            rows.add(Row.comment((n + 1) + ". " + does));
            rows.addAll(recovery(step, described));
            rows.addAll(new VolumeTable(step.volumes(), report.startedAt()).rows());
            boolean isNow = n == 0 || report.next().contains(step.line());
            if (!isForPerson && isNow && !report.undo().contains(step.line())) {
                rows.add(Row.command(step.line()));
            } else if (!isForPerson
                    && isVerbose) { // The next check shows it again, and may differ.
                rows.add(Row.later(step.line()));
            }
        }
        if (shown < report.recovery().steps().size()) {
            rows.add(
                    Row.comment(
                            "Add --verbose to see all "
                                    + report.recovery().steps().size()
                                    + " steps."));
        }
        return rows;
    }

    /** Beside recover, only the commands that are due or can lose data fit on one screen. */
    private int shownSteps() {
        List<WayStep> steps = report.recovery().steps();
        if (isVerbose || report.recovery().recoverCommands().isEmpty()) {
            return steps.size();
        }
        int shown = Math.min(1, steps.size());
        for (int n = 0; n < steps.size(); n++) {
            boolean losesData =
                    steps.get(n).recovery().stream()
                            .anyMatch(point -> point.loss() != RecoveryPoint.DataLoss.NONE);
            String line = steps.get(n).line();
            if (losesData || report.next().contains(line) && !line.startsWith("# ")) {
                shown = n + 1;
            }
        }
        return shown;
    }

    /** The second stage of a restore loses nothing, and needs no description after the first. */
    private List<Row> recovery(WayStep step, Set<List<String>> described) {
        List<Row> rows = new ArrayList<>();
        for (RecoveryPoint point : step.recovery()) {
            boolean isFirst = described.add(List.of(point.cluster(), point.etcd()));
            if (isFirst || point.loss() != RecoveryPoint.DataLoss.NONE) {
                RecoveryView view = new RecoveryView(report, point);
                rows.addAll(view.comments(isVerbose, step.recovery().size() > 1));
            }
        }
        return rows;
    }

    private Rows undo() {
        List<Row> rows = report.undo().stream().map(Row::commentedOut).toList();
        return new Rows("Undo, only if this change was a mistake", rows);
    }
}
