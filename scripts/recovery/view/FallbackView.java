package scripts.recovery.view;

import output.TimeText;

import report.Problem;
import report.Row;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Observation;

import sets.RecoveryPoint;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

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
                        .map(from ->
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
        String unless =
                Observation.isExpendable(point.etcd())
                        ? ". "
                        : ", unless a new snapshot has more. ";
        return point.etcd() + " gets " + data + unless + loss;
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

    /** What only the fallback gives up. */
    List<Problem> problems() {
        List<String> shown =
                plan.copies().all().stream().flatMap(copy -> copy.key().stream()).toList();
        return plan.namedCopies().all().stream()
                .filter(copy -> copy.key().filter(key -> !shown.contains(key)).isPresent())
                .map(ListedCopy::message)
                .map(FallbackView::conditional)
                .toList();
    }

    private static Problem conditional(Problem problem) {
        String summary = "If no remount works: " + problem.summary();
        return new Problem(
                problem.code(), problem.severity(), problem.resource(), summary, problem.hint());
    }
}
