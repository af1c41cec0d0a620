package scripts.freshness;

import cluster.CommandWords;

import command.Context;

import inventory.Freshness;

import report.Row;
import report.RowText;
import report.Rows;

import scripts.backups.BackupCheck;
import scripts.backups.BackupView;

import sets.SnapshotSet;
import sets.SnapshotTool;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.util.List;

/** Shows the results as JSON and as tables. After a failure, it shows those that were reached. */
public record FreshnessView(Context ops, FreshnessCheck sets, BackupCheck s3) {
    public void fill(ObjectNode json) {
        ArrayNode list = json.putArray("freshness");
        sets.results().forEach(result -> fill(list.addObject(), result));
        if (!s3.results().isEmpty()) {
            backups().fill(json.putArray("s3_backups"));
        }
    }

    private static void fill(ObjectNode node, Freshness result) {
        node.put("cluster", result.cluster());
        node.put("etcd", result.etcd());
        node.put("fresh", result.stale().isEmpty());
        node.put("set", result.counts().map(SnapshotSet::set).orElse(null));
        ArrayNode tools = node.putArray("taken_by");
        result.counts()
                .ifPresent(set ->
                        SnapshotTool.of(set.snapshots()).forEach(tool -> tools.add(tool.word())));
        if (result.proof().isRead()) {
            node.put("startable_members", result.proof().newestFirst().size());
        }
        if (result.counts().isPresent()) {
            node.put("age_s", result.age().toSeconds());
        } else {
            node.putNull("age_s");
        }
    }

    public void printBackups(PrintWriter out) {
        BackupView backups = backups();
        RowText text = new RowText(out, ops.console().hasColour(), ops.console().width());
        for (String name : backups.clusters()) {
            if (ops.report().clusters().size() > 1) {
                text.print(
                        new Rows("", List.of(Row.prose("Cluster " + CommandWords.quoted(name)))));
            }
            text.print(backups.table(name));
        }
    }

    private BackupView backups() {
        return new BackupView(s3.results(), ops.report().startedAt());
    }
}
