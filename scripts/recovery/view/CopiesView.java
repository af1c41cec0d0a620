package scripts.recovery.view;

import history.Position;

import output.TimeText;

import report.Report;
import report.Row;
import report.Rows;
import report.Tone;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.Ranking;
import scripts.recovery.copies.Selection;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.DataCopy;

import tools.jackson.databind.node.ArrayNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Shows the best copies of each etcd cluster's data, and which one the plan uses. */
record CopiesView(RecoveryPlan plan) {
    private static final int MOST_ROWS = 5;

    List<Rows> blocks() {
        List<Rows> blocks = new ArrayList<>();
        for (Selection selection : plan.strategy().selections()) {
            // A snapshot set, or a member with what was saved from it, takes one row.
            Map<String, Row> rows = new LinkedHashMap<>();
            List<DataCopy> copies = new ArrayList<>(selection.used().stream().toList());
            copies.addAll(selection.ranking().choices());
            copies.addAll(selection.ranking().copies());
            copies.forEach(copy -> rows.putIfAbsent(copy.data().name(), row(copy, selection)));
            if (!rows.isEmpty()) {
                blocks.add(
                        new Rows(
                                "Copies of " + selection.ranking().etcd() + ", best first",
                                rows.values().stream().limit(MOST_ROWS).toList()));
            }
        }
        List<Row> others =
                excluded().stream()
                        .filter(copy -> !isAfterRecoveryPoint(copy))
                        .map(Excluded::row)
                        .toList();
        if (!others.isEmpty()) {
            blocks.add(new Rows("Copies that may have other writes", others));
        }
        return blocks;
    }

    private Row row(DataCopy copy, Selection selection) {
        boolean isUsed = selection.used().equals(Optional.of(copy));
        String standing = remark(copy, selection);
        String age =
                copy.isOfMember()
                        ? ""
                        : TimeText.shortAge(copy.seenAt(), plan.now().time()) + " old";
        Optional<Position> position = copy.position().filter(at -> at.index() > 0);
        String revision = position.map(CopiesView::revision).orElse("");
        String index = position.map(at -> "index " + at.index()).orElse("");
        boolean awaitsRemount =
                copy.is(DataCopy.Kind.MEMBER)
                        && plan.failedVolumes().stream()
                                .anyMatch(each -> each.id().equals(copy.name()));
        if (awaitsRemount) {
            return Row.of(Tone.PLAIN, "   ?").and(copy.description(), "", "", "", "not read yet");
        }
        return Row.of(isUsed ? Tone.GOOD : Tone.PLAIN, isUsed ? "used" : "  --")
                .and(copy.description(), revision, index, age, standing);
    }

    /** A plus says that the WAL has entries after that revision. */
    private static String revision(Position at) {
        if (at.revision().isEmpty()) {
            return "revision unknown";
        }
        return "revision " + at.revision().getAsLong() + (at.hasLaterEntries() ? "+" : "");
    }

    private static String remark(DataCopy copy, Selection selection) {
        Ranking ranking = selection.ranking();
        if (selection.used().isEmpty() && ranking.choices().contains(copy)) {
            return "last write " + copy.lastWriteAt().map(Report::second).orElse("unknown");
        }
        if (ranking.isUsable(copy) || !ranking.isCurrent(copy) && selection.used().isEmpty()) {
            return "";
        }
        if (ranking.isAbandoned(copy)) {
            return copy.isRolledBack() ? "rolled back" : "replaced data";
        }
        boolean isUnreadable = ranking.isCurrent(copy) && copy.position().isEmpty();
        return isUnreadable ? "unreadable" : standing(copy, ranking).replace('_', ' ');
    }

    private static String standing(DataCopy copy, Ranking ranking) {
        if (!ranking.isCurrent(copy)) {
            return "other_cluster";
        }
        if (ranking.isUncompared(copy)) {
            return "not_compared";
        }
        if (ranking.isAbandoned(copy)) {
            return "abandoned";
        }
        return ranking.isUsable(copy) ? "usable" : "unusable";
    }

    void fill(ArrayNode json) {
        for (Selection selection : plan.strategy().selections()) {
            for (DataCopy copy : selection.ranking().copies()) {
                json.addObject()
                        .put("etcd", selection.ranking().etcd())
                        .put("kind", RecoverReport.word(copy.kind()))
                        .put("name", copy.name())
                        .put("member", copy.member().isEmpty() ? null : copy.member())
                        .put("taken_at", copy.isOfMember() ? null : Report.second(copy.seenAt()))
                        .put(
                                "raft_term",
                                copy.position()
                                        .map(at -> at.end().term())
                                        .filter(term -> term > 0)
                                        .orElse(null))
                        .put(
                                "raft_index",
                                copy.position()
                                        .map(Position::index)
                                        .filter(index -> index > 0)
                                        .orElse(null))
                        .put("last_write_at", copy.lastWriteAt().map(Report::second).orElse(null))
                        .put("standing", standing(copy, selection.ranking()))
                        .put("used", selection.used().equals(Optional.of(copy)));
            }
        }
    }

    /** Empty only if the audit leaves no copy of this etcd cluster on its list. */
    Optional<String> loss(String etcd) {
        Set<String> lost = plan.lostCopies(etcd);
        if (!lost.isEmpty()) {
            return Optional.of("Possible. Later writes may be in " + String.join(", ", lost) + ".");
        }
        String kept =
                plan.strategy().selections().stream()
                        .filter(each -> each.ranking().etcd().equals(etcd))
                        .flatMap(each -> each.used().stream())
                        .map(copy ->
                                "It keeps "
                                        + (copy.is(DataCopy.Kind.MEMBER) ? "" : "the ")
                                        + copy.description()
                                        + ", unless another is newer.")
                        .findFirst()
                        .orElse("The newest one is used.");
        return Optional.of("Unknown until all copies are compared. " + kept)
                .filter(_ -> plan.copies().has(etcd, ListedCopy.Standing.PENDING));
    }

    /** A volume and its snapshots take one row. */
    private record Excluded(String etcd, String name, String standing) {
        Row row() {
            return Row.of(etcd, name, standing.replace('_', ' '));
        }
    }

    private List<Excluded> excluded() {
        return plan.copies().excluded().stream()
                .map(each ->
                        new Excluded(each.etcd(), each.name(), RecoverReport.word(each.standing())))
                .distinct()
                .toList();
    }

    /** The recovery point already says that the copies after it are not kept. */
    private boolean isAfterRecoveryPoint(Excluded copy) {
        return plan.copies().excluded().stream()
                .filter(each -> each.name().equals(copy.name))
                .allMatch(each -> each.is(ListedCopy.Standing.UNREAD) && each.key().isEmpty());
    }

    void fillExcluded(ArrayNode json) {
        for (Excluded copy : excluded()) {
            json.addObject()
                    .put("etcd", copy.etcd)
                    .put("name", copy.name)
                    .put("standing", copy.standing);
        }
    }
}
