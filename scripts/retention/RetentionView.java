package scripts.retention;

import account.Snapshot;

import cluster.CommandWords;
import cluster.PlannedChange;
import cluster.Plural;
import cluster.Verdict;

import output.ChangeSection.Change;
import output.ChangeSection.Change.Status;
import output.Console;
import output.EtcdReport;
import output.ReportView;
import output.TimeText;

import report.Report;
import report.Row;
import report.RowText;
import report.Rows;
import report.Table;
import report.Tone;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Shows what happens to each snapshot set, as a table and as JSON. */
public record RetentionView(
        Retention retention, EtcdReport report, boolean isVerbose, Console console) {
    public void print(PrintWriter out) {
        RowText text = new RowText(out, console.hasColour(), console.width());
        ReportView common = new ReportView(report, isVerbose);
        text.headline(ReportView.headline(report));
        if (report.status().all().stream().anyMatch(etcd -> etcd.verdict() != Verdict.HEALTHY)) {
            common.clusters().forEach(text::print);
        }
        Map<String, Status> deletions = new HashMap<>();
        for (Change change : report.changes().all()) {
            if (change.action().equals(PlannedChange.Action.DELETE_SNAPSHOT.word())) {
                deletions.put(change.resource(), change.status());
            }
        }
        List<Row> rows =
                retention.sets().keySet().stream().map(set -> row(set, deletions)).toList();
        if (!rows.isEmpty()) {
            text.print(new Table(Row.of("ACTION", "SNAPSHOT SET", "TIME UTC", "REASON"), rows, 1));
        }
        text.print(new Rows("", List.of(Row.prose(total(deletions.values())))));
        common.problems().forEach(text::print);
        common.next().forEach(text::print);
    }

    private Row row(String set, Map<String, Status> deletions) {
        List<Snapshot> snapshots = retention.sets().get(set);
        List<Snapshot> ofAction = retention.kept().containsKey(set) ? List.of() : snapshots;
        Row row = action(ofAction, deletions).and(set, TimeText.minute(time(set)), reason(set));
        if (!isVerbose) {
            return row;
        }
        List<Row> details = new ArrayList<>();
        retention.reasonsFor(set).forEach(reason -> details.add(Row.prose("- " + reason)));
        whyDeleted(set).ifPresent(reason -> details.add(Row.prose("- " + reason)));
        for (Snapshot snapshot : snapshots) {
            String member =
                    snapshot.record()
                            .membership()
                            .map(of -> CommandWords.quoted(of.etcd() + "/" + of.member()))
                            .orElse("");
            details.add(action(List.of(snapshot), deletions).and(snapshot.id(), member));
        }
        return row.with(details);
    }

    private static Row action(List<Snapshot> snapshots, Map<String, Status> deletions) {
        List<Status> statuses =
                snapshots.stream()
                        .map(Snapshot::id)
                        .filter(deletions::containsKey)
                        .map(deletions::get)
                        .toList();
        if (statuses.isEmpty()) {
            return Row.of(Tone.GOOD, "keep");
        }
        if (statuses.contains(Status.PLANNED)) {
            return Row.of(Tone.BAD, "delete");
        }
        if (statuses.stream().allMatch(RetentionView::isDeleted)) {
            return Row.of(Tone.BAD, "deleted");
        }
        if (statuses.stream().anyMatch(RetentionView::isDeleted)) {
            return Row.of(Tone.DOUBTFUL, "partial");
        }
        return Row.of(Tone.DOUBTFUL, statuses.contains(Status.FAILED) ? "failed" : "skipped");
    }

    private static boolean isDeleted(Status status) {
        return status == Status.DONE || status == Status.ALREADY;
    }

    private String reason(String set) {
        if (retention.kept().containsKey(set)) {
            return retention.kept().get(set).get(0).brief();
        }
        return retention.notKept().get(set).brief();
    }

    private Optional<String> whyDeleted(String set) {
        return Optional.ofNullable(retention.notKept().get(set)).map(SetReason::detail);
    }

    /** Retention counts from the newest snapshot of a set. */
    private Instant time(String set) {
        return retention.sets().get(set).get(0).startAt();
    }

    private String total(Collection<Status> deletions) {
        String keep = "Total: keep " + Plural.of(retention.kept().size(), "snapshot set");
        if (deletions.isEmpty()) {
            return keep + ", delete none.";
        }
        long deleted = deletions.stream().filter(RetentionView::isDeleted).count();
        String progress =
                deleted == 0
                        ? "Nothing was deleted."
                        : "Deleted " + Plural.of(deleted, "snapshot") + ".";
        int failed = retention.failed().size();
        String snapshots = Plural.of(deletions.size() - failed, "snapshot");
        String ofKept =
                failed == 0
                        ? ""
                        : ", and " + Plural.of(failed, "failed snapshot") + " of kept sets";
        return "%s, delete %d with %s%s. %s"
                .formatted(keep, retention.notKept().size(), snapshots, ofKept, progress);
    }

    public void fill(ArrayNode list) {
        for (String set : retention.sets().keySet()) {
            ObjectNode node =
                    list.addObject()
                            .put("set", set)
                            .put("point_at", Report.second(time(set)))
                            .put("keep", retention.kept().containsKey(set));
            retention.reasonsFor(set).forEach(node.putArray("reasons")::add);
            node.put("delete_reason", whyDeleted(set).orElse(null));
        }
    }
}
