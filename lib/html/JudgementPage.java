package html;

import output.EtcdReport;
import output.ReportView;
import output.StatusSection;

import report.Report;
import report.Row;
import report.Rows;
import report.Tone;

import java.util.ArrayList;
import java.util.List;

/** A report as a page: the verdict, what to do now, and what was found. */
public final class JudgementPage {
    private JudgementPage() {}

    public static Page of(EtcdReport report) {
        return of(report, "Quorum volumes", sentence(report), List.of());
    }

    /**
     * @param kind what was judged
     * @param pictures what only this report shows
     */
    public static Page of(
            EtcdReport report, String kind, String sentence, List<? extends Block> pictures) {
        ReportView view = new ReportView(report, true);
        List<Block> blocks = new ArrayList<>();
        view.first().forEach(rows -> blocks.add(new RowsBlock(rows)));
        view.next().forEach(rows -> blocks.add(new RowsBlock(rows)));
        blocks.addAll(pictures);
        joined(view.found()).forEach(rows -> blocks.add(new RowsBlock(rows)));
        String account =
                report.account().isEmpty() ? "account unknown" : "account " + report.account();
        String at = Report.second(report.startedAt());
        String where = ReportView.answeredFor(report);
        return new Page(
                kind + (where.isEmpty() ? "" : " of " + where),
                Tone.of(report.outcome()),
                ReportView.sentence(report.outcome().word().replace('_', ' ')),
                sentence,
                List.of(account, report.region(), at, "run " + report.runId()),
                blocks);
    }

    /** What speaks for itself stands together. */
    private static List<Rows> joined(List<Rows> found) {
        List<Row> untitled = new ArrayList<>();
        List<Rows> joined = new ArrayList<>();
        for (Rows rows : found) {
            if (rows.title().isEmpty()) {
                untitled.addAll(rows.rows());
            } else {
                joined.add(rows);
            }
        }
        if (!untitled.isEmpty()) {
            joined.add(0, new Rows("Findings", untitled));
        }
        return joined;
    }

    private static String sentence(EtcdReport report) {
        List<String> parts = new ArrayList<>();
        ReportView.qualifier(report).map(ReportView::sentence).ifPresent(parts::add);
        boolean areMany = report.clusters().size() > 1;
        report.status()
                .all()
                .forEach(etcd -> {
                    boolean isTold =
                            !areMany || StatusSection.outcomeOf(etcd.verdict()).exitCode() != 0;
                    if (isTold) {
                        String of = areMany ? " of " + etcd.cluster() : "";
                        parts.add(etcd.etcd() + of + ": " + ReportView.counts(etcd));
                    }
                });
        if (parts.isEmpty()) {
            return report.problems().stream()
                    .findFirst()
                    .map(problem -> problem.summary())
                    .orElse("Every etcd member has a usable volume.");
        }
        return String.join("; ", parts) + ".";
    }
}
