package scripts.recovery.view;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import report.Row;
import report.TimeText;

import scripts.recovery.plan.RecoveryPlan;

import sets.RecoveryPoint;

import java.util.List;

/** Says which data a plan uses if no remount succeeds. */
record FallbackView(RecoveryPlan plan) {
    private List<RecoveryPoint> points() {
        return plan.fallback().map(RecoveryPlan::recoveryPoints).orElse(List.of());
    }

    List<Row> rows() {
        return points().stream()
                .map(point -> Row.labelled("Failed remount", sentences(point)))
                .toList();
    }

    private String sentences(RecoveryPoint point) {
        String members = "member " + String.join(" or ", point.survivors());
        String data =
                point.source()
                        .map(
                                from ->
                                        "the "
                                                + from.description()
                                                + " of "
                                                + TimeText.withAge(from.at(), plan.now().time()))
                        .orElse("the data of " + members);
        String loss =
                switch (point.loss()) {
                    case NONE -> "No write is lost.";
                    case NONE_IF_SURVIVOR_CURRENT ->
                            "No write is lost if " + members + " was up to date.";
                    case POSSIBLE, ALL_SINCE_SNAPSHOT -> "Later writes are then LOST.";
                };
        return "%s gets %s, unless a new snapshot has more. %s".formatted(point.etcd(), data, loss);
    }

    void fill(ArrayNode json) {
        for (RecoveryPoint point : points()) {
            ObjectNode entry =
                    json.addObject()
                            .put("etcd", point.etcd())
                            .put(
                                    "source",
                                    point.source().map(RecoveryPoint.Source::name).orElse(null))
                            .put("data_loss", RecoverReport.word(point.loss()));
            point.survivors().forEach(entry.putArray("survivors")::add);
        }
    }
}
