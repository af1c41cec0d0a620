package output;

import output.RecoverySection.WayStep;

import report.Row;
import report.Rows;

import java.util.ArrayList;
import java.util.List;

/** The commands at the end of a report. Each block is safe to paste as a whole. */
record NextRows(EtcdReport report, boolean isVerbose) {
    List<Rows> blocks() {
        List<Rows> blocks =
                new ArrayList<>(
                        List.of(
                                recommended(),
                                new Rows(
                                        report.recovery().recoverCommands().isEmpty()
                                                ? "Next"
                                                : "Or by hand",
                                        next()),
                                undo()));
        blocks.removeIf(block -> block.rows().isEmpty());
        return blocks;
    }

    private Rows recommended() {
        return new Rows(
                "Recover (shows a plan first)",
                report.recovery().recoverCommands().stream().map(Row::command).toList());
    }

    /** The warning comes before the commands. */
    private List<Row> next() {
        List<Row> rows = new ArrayList<>();
        report.danger().ifPresent(danger -> rows.add(Row.comment("WARNING: " + danger.hint())));
        report.recovery().steps().forEach(step -> rows.addAll(rowsOf(step)));
        List<String> other = new ArrayList<>(report.next());
        other.removeAll(report.undo());
        report.recovery().steps().forEach(step -> other.remove(step.line()));
        other.forEach(line -> rows.add(Row.line(line)));
        report.recovery().followUp().ifPresent(text -> rows.add(Row.comment(text)));
        return rows;
    }

    private List<Row> rowsOf(WayStep step) {
        List<Row> rows = new ArrayList<>();
        if (!step.line().startsWith("# ")) {
            rows.add(Row.comment(ReportView.sentence(step.does())));
        }
        if (!report.undo().contains(step.line())) {
            rows.add(Row.line(step.line()));
        }
        // A screen that has its own recovery point does not show a second one.
        if (report.recovery().points().isEmpty() && report.recovery().pointsAfterStop().isEmpty()) {
            step.recovery()
                    .forEach(point ->
                            rows.addAll(new RecoveryView(report, point).comments(isVerbose)));
        }
        rows.addAll(new VolumeTable(step.volumes(), report.startedAt()).rows());
        return rows;
    }

    private Rows undo() {
        List<Row> rows = report.undo().stream().map(Row::commentedOut).toList();
        return new Rows("Undo, only if this change was a mistake", rows);
    }
}
