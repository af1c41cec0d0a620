package scripts.recovery.view;

import report.Problem;
import report.Row;
import report.Rows;

import scripts.recovery.state.Cause;
import scripts.recovery.state.Causes;
import scripts.recovery.state.MemberHealth.Finding;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Shows the causes at the top of the screen, each once, and as JSON. */
record CauseView(Causes causes) {

    /**
     * @param hasPlan whether steps follow, so that no runbook is needed
     * @param label of the row with the advice
     */
    List<Rows> blocks(boolean hasPlan, String next, String label) {
        Map<Cause, List<Finding>> byCause = new LinkedHashMap<>();
        for (Finding found : causes.findings()) {
            byCause.computeIfAbsent(found.cause(), cause -> new ArrayList<>()).add(found);
        }
        List<Rows> blocks = new ArrayList<>();
        byCause.forEach((cause, all) -> {
            String runbook = "Read " + cause.runbook() + ", " + cause.heading();
            String advice = blocks.isEmpty() ? firstAdvice(next, runbook) : runbook;
            boolean isRepaired = hasPlan && cause.isRepairable();
            blocks.add(
                    block(
                            cause,
                            all,
                            Row.labelled(label, isRepaired ? "Confirm the steps below." : advice)));
        });
        return blocks;
    }

    /** A command is not broken across lines, so it is printed at the end. */
    private static String firstAdvice(String next, String runbook) {
        if (next.isEmpty()) {
            return runbook;
        }
        return next.startsWith("# ") ? next.substring(2) : "Run the command below.";
    }

    private static Rows block(Cause cause, List<Finding> all, Row advice) {
        List<String> members = all.stream().map(f -> f.etcd() + "/" + f.member()).toList();
        String what =
                "%s: %s (%s)".formatted(cause.sentence(), String.join(", ", members), cause.code());
        List<Row> rows =
                new ArrayList<>(
                        List.of(
                                Row.labelled("Cause", what),
                                Row.labelled("Evidence", all.get(0).evidence())));
        if (cause == Cause.VOLUME_UNUSABLE) {
            // Each names its volume.
            all.stream().skip(1).forEach(found -> rows.add(Row.labelled(" ", found.evidence())));
        }
        rows.add(advice);
        return new Rows("", rows);
    }

    /** Whether the blocks say all that this problem would. */
    boolean shows(Problem problem) {
        boolean hasExpired =
                causes.findings().stream().anyMatch(f -> f.cause() == Cause.CERTIFICATE_EXPIRED);
        return !causes.isEmpty() && problem.is(ProblemCode.ETCD_SILENT)
                || hasExpired && problem.resource().equals("etcdctl")
                || causes.findings().stream().anyMatch(found -> problem.is(found.cause().code()))
                        && !problem.resource().isEmpty();
    }

    void fill(ArrayNode json) {
        for (Finding found : causes.findings()) {
            json.addObject()
                    .put("code", found.cause().code().word())
                    .put("etcd", found.etcd())
                    .put("member", found.member())
                    .put("instance", found.node())
                    .put("evidence", found.evidence());
        }
    }
}
