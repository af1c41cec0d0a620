package scripts.recovery.view;

import cluster.EtcdCluster;

import output.Console;
import output.EtcdReport;
import output.ReportView;
import output.StatusSection;

import report.Foreseen;
import report.Outcome;
import report.Problem;
import report.Row;
import report.RowText;
import report.Rows;
import report.Tone;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.run.RecoveryRun;
import scripts.recovery.state.Causes;
import scripts.recovery.state.Check;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Members;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord.Status;

import tags.ProblemCode;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Shows a run as a table.
 *
 * @param failure why it has stopped, if it has
 */
public record RecoverView(RecoveryRun run, Console console, Optional<Foreseen> failure) {
    private static final String S3_BACKUP = "S3 backup";

    /** Everything above the next commands. */
    public void printState(EtcdReport report, PrintWriter out) {
        RowText text = new RowText(out, console.hasColour(), console.width());
        text.headline(ReportView.headline(report));
        blocks(report).forEach(text::print);
        // A terminal shows the end of the text: the reason for a refusal, and otherwise the plan.
        boolean isRefused = failure.isPresent() && !run.isApplying() && !needsConfirmation();
        if (isRefused) {
            plan(report).forEach(text::print);
        }
        problems(report).forEach(text::print);
        if (!isRefused) {
            plan(report).forEach(text::print);
        }
        if (hasStopped(report)) {
            text.print(new LastLines(run).afterStop(failure.map(each -> each.problem().summary())));
        } else if (isDone(report)) {
            result(report).forEach(text::print);
        }
    }

    /** After a failure, the next command shows the next plan, unless that command confirms it. */
    private boolean showsPlan() {
        return run.plan().hasWork() && (!run.isApplying() || needsConfirmation());
    }

    private boolean needsConfirmation() {
        return failure.filter(each -> each.problem().is(ProblemCode.LOSS_NOT_CONFIRMED))
                .isPresent();
    }

    private List<Rows> plan(EtcdReport report) {
        if (!showsPlan()) {
            return List.of();
        }
        List<Rows> blocks = new ArrayList<>(List.of(plannedSteps()));
        blocks.addAll(
                new LastLines(run)
                        .beforePrompt(report, points(report, label -> !label.equals(S3_BACKUP))));
        return blocks;
    }

    private boolean isDone(EtcdReport report) {
        return run.isApplying() && report.outcome() == Outcome.DONE;
    }

    private boolean hasStopped(EtcdReport report) {
        return run.isApplying() && report.outcome() != Outcome.DONE;
    }

    /** The rows of the recovery points that have such a label. */
    private List<Rows> points(EtcdReport report, Predicate<String> isShown) {
        List<Rows> all = new ReportView(report, false).first();
        if (all.isEmpty()) {
            all = List.of(labelled("Data loss", lossWithoutRecoveryPoint()));
        }
        List<Rows> shown = new ArrayList<>();
        for (Rows block : all) {
            List<Row> rows = block.rows().stream().filter(row -> isShown.test(row.text())).toList();
            if (!rows.isEmpty()) {
                shown.add(new Rows(block.title(), rows));
            }
        }
        // The etcd clusters may differ only in rows that are left out.
        boolean isShared =
                shown.size() == all.size()
                        && shown.stream().map(Rows::rows).distinct().count() == 1;
        return isShared ? List.of(new Rows("", shown.get(0).rows())) : shown;
    }

    public void printNext(EtcdReport report, PrintWriter out) {
        List<String> next = new ArrayList<>(report.next());
        next.removeAll(report.undo());
        List<Row> undo = report.undo().stream().map(Row::line).toList();
        RowText text = new RowText(out, console.hasColour(), console.width());
        boolean hasCause =
                !run.plan().causes().isEmpty() && run.plan().strategy().doubts().isEmpty();
        if (!run.plan().hasWork() && hasCause && !run.plan().isAbort()) {
            next.removeIf(line -> line.startsWith("# Read ")); // It is shown with the cause.
        }
        if (!next.isEmpty()) {
            text.print(new Rows("Next", next.stream().map(Row::line).toList()));
        }
        if (!undo.isEmpty()) {
            text.print(new Rows("To return to the replaced data (shows a plan first)", undo));
        }
    }

    private List<Rows> blocks(EtcdReport report) {
        RecoveryPlan plan = run.plan();
        boolean hasWork = run.isApplying() || plan.hasWork();
        ReportView common = new ReportView(report, false);
        Causes causes = plan.causes();
        CauseView causeView = new CauseView(causes);
        boolean hasOtherNext = hasWork || !plan.strategy().doubts().isEmpty();
        String next = hasOtherNext || report.next().isEmpty() ? "" : report.next().get(0);
        boolean isRefused = run.checks().stream().anyMatch(Check::preventsRecovery);
        List<Rows> blocks = new ArrayList<>();
        if (run.record().isOpen() && !run.isApplying()) {
            blocks.add(labelled("Unfinished", new Unfinished(run.now()).sentences()));
        }
        DoubtView doubtView = new DoubtView(plan);
        boolean canConfirm = showsPlan() && !isRefused;
        blocks.addAll(doubtView.blocks(canConfirm));
        if (showsPlan()) {
            plan.down()
                    .forEach(etcd ->
                            causeOutsideNodes(etcd)
                                    .map(text -> labelled("Cause", text))
                                    .ifPresent(blocks::add));
        }
        blocks.addAll(
                causeView.blocks(
                        plan.rebuildsOrRepairs() && canConfirm,
                        next,
                        hasStopped(report) ? "Advice" : "Next"));
        if (showsPlan()) {
            blocks.addAll(points(report, S3_BACKUP::equals));
        } else if (!plan.hasWork()
                && !isDone(report)
                && (run.isApplying() || !common.first().isEmpty())) {
            blocks.addAll(points(report, label -> true));
        }
        blocks.addAll(new CopiesView(plan).blocks());
        blocks.addAll(etcds(causes));
        if (hasStopped(report)) {
            blocks.add(new Rows("", new Aftermath(run).rows()));
        } else if (causes.isEmpty() && !isDone(report)) {
            blocks.add(checkResults());
        } else if (run.hasSavedLogs() && !isDone(report)) {
            blocks.add(labelled("Logs", run.evidence().toString()));
        }
        List<Row> stopped = run.stopped().lines().stream().map(Row::of).toList();
        if (run.record().status() != Status.NEW && !stopped.isEmpty() && !hasStopped(report)) {
            blocks.add(new Rows("Still stopped, as last known", stopped));
        }

        if (causes.isEmpty()) {
            blocks.addAll(logLines());
        }
        return blocks;
    }

    /** No node reports these, because none has a fault. */
    private Optional<String> causeOutsideNodes(String etcd) {
        Observation now = run.now();
        if (now.serves(etcd)) {
            return Optional.of(etcd + " has a quorum, but another copy has later writes.")
                    .filter(_ -> run.plan().strategy().replacesStaleQuorum(etcd, now));
        }
        List<String> lost = new ArrayList<>();
        for (MemberDisk disk : now.disks(etcd)) {
            if (disk.is(MemberDisk.Kind.MISSING)) {
                lost.add(disk.member() + " has no volume");
            } else if (new Members(etcd, now).isEmpty(disk)) {
                lost.add(disk.member() + " has a blank volume");
            } else if (now.placement(etcd).absent().contains(disk)) {
                lost.add(disk.member() + " has no running node");
            }
        }
        return Optional.of(etcd + " has no quorum: " + String.join(", ", lost) + ".")
                .filter(_ -> !lost.isEmpty());
    }

    /** Those that no other block shows. */
    private List<Rows> problems(EtcdReport report) {
        Optional<Problem> last = failure.filter(any -> hasStopped(report)).map(Foreseen::problem);
        Predicate<Problem> isShown = new CauseView(run.plan().causes())::shows;
        isShown =
                isShown.or(new DoubtView(run.plan())::shows)
                        .or(problem -> problem.is(ProblemCode.RECOVERY_UNFINISHED))
                        .or(problem -> last.equals(Optional.of(problem)));
        return new ReportView(report, false)
                .problemsExcept(isShown).stream()
                        .map(rows ->
                                run.record().hasEnded() ? new Rows("Follow-up", rows.rows()) : rows)
                        .toList();
    }

    private static Rows labelled(String label, String text) {
        return new Rows("", List.of(Row.labelled(label, text)));
    }

    private String lossWithoutRecoveryPoint() {
        List<Rebuild> rebuilds = run.record().finishedRebuilds();
        rebuilds.addAll(run.plan().rebuilds());
        if (run.plan().isAbort()) {
            return "None. etcd returns to the data that it had before the recovery.";
        }
        if (rebuilds.stream().anyMatch(Rebuild::replacesDatabase)) {
            return "Unknown. The staged data replaces the old data, and its origin is not recorded.";
        }
        Optional<String> ofCopies =
                run.now().etcdNames().stream()
                        .flatMap(etcd -> new CopiesView(run.plan()).loss(etcd).stream())
                        .findFirst();
        if (ofCopies.isPresent()) {
            return ofCopies.get();
        }
        if (run.plan().fallback().isPresent()) {
            return "None if the remount works. Otherwise the newest copy is used.";
        }
        if (run.plan().has(Action.REMOUNT_FAILED) && !run.plan().isFirstPart()) {
            return "None. If a remount fails, you are asked before a copy is given up.";
        }
        return run.plan().isFirstPart()
                ? "None in these steps. Another plan follows them."
                : "None. The members keep their data.";
    }

    /** For each etcd cluster, its volumes and what etcd says on each node. */
    private List<Rows> etcds(Causes causes) {
        List<Rows> blocks = new ArrayList<>();
        for (EtcdCluster etcd : run.now().etcds()) {
            List<Row> nodes = run.now().asked().stream().map(node -> row(node, etcd)).toList();
            String volumes =
                    etcd.members().isEmpty()
                            ? "no usable volume"
                            : "%d/%d usable volumes (%d needed)"
                                    .formatted(
                                            etcd.counted(), etcd.members().size(), etcd.quorum());
            Row head =
                    Row.of(etcd.etcd())
                            .and(Tone.of(StatusSection.outcomeOf(etcd.verdict())), volumes);
            if (!causes.isEmpty() && !causes.concern(etcd) && !run.now().silent().contains(etcd)) {
                blocks.add(new Rows("", List.of(head.and("serving"))));
                continue;
            }
            List<Row> below = nodes.isEmpty() ? List.of(Row.of("No node is running.")) : nodes;
            blocks.add(new Rows("", List.of(head.with(below))));
        }
        return blocks;
    }

    private Row row(Node node, EtcdCluster etcd) {
        String state = RecoverReport.word(node.member(etcd.etcd()).state()).replace('_', ' ');
        OptionalLong revision = node.member(etcd.etcd()).revision();
        Tone tone = node.member(etcd.etcd()).serves() ? Tone.GOOD : Tone.BAD;
        String member = member(node, etcd);
        return Row.of(node.id(), member.isEmpty() ? "-" : member)
                .and(
                        tone,
                        state + (revision.isPresent() ? ", revision " + revision.getAsLong() : ""));
    }

    static String member(Node node, EtcdCluster etcd) {
        for (EtcdCluster.Claim claim : etcd.claims()) {
            if (claim.volume().attachedTo().filter(node.id()::equals).isPresent()) {
                return claim.member();
            }
        }
        return "";
    }

    private Rows checkResults() {
        List<Row> rows = new ArrayList<>();
        run.now().access().ifPresent(method -> rows.add(Row.labelled("Access", method)));
        for (boolean hasPassed : List.of(true, false)) {
            List<String> names =
                    run.checks().stream()
                            .filter(check -> check.failures().isEmpty() == hasPassed)
                            .map(Check::name)
                            .toList();
            if (!names.isEmpty()) {
                String label = hasPassed ? "Checks passed" : "Checks failed";
                rows.add(Row.labelled(label, String.join(", ", names)));
            }
        }
        return new Rows("", rows);
    }

    private Rows plannedSteps() {
        List<Row> rows = new ArrayList<>();
        for (PlannedStep step : run.plan().steps()) {
            rows.add(Row.of((rows.size() + 1) + ".", ReportView.sentence(step.does())));
        }
        long minutes = Math.max(1, Math.round(run.plan().duration().toSeconds() / 60.0));
        return new Rows("Steps, about " + minutes + " min", rows);
    }

    /** The log of a member that was stopped shows only its shutdown. */
    private List<Rows> logLines() {
        List<Rows> blocks = new ArrayList<>();
        for (NodeQueries.LogTail log : run.logs()) {
            if (!run.stopped().isEtcdStopped(log.node(), log.etcd())) {
                List<Row> rows =
                        log.lines().stream().map(LastLines::shortened).map(Row::comment).toList();
                blocks.add(new Rows("Log of " + log.etcd() + " on " + log.node(), rows));
            }
        }
        return blocks;
    }

    /** The last screen: what was kept, what was lost, and where the old data is. */
    private List<Rows> result(EtcdReport report) {
        List<Rows> blocks = new ArrayList<>(points(report, label -> !label.equals(S3_BACKUP)));
        // A small screen must keep main.
        blocks.sort(Comparator.comparing(block -> block.title().contains("main")));
        List<Row> rows = new ArrayList<>();
        if (blocks.size() == 1 && blocks.getFirst().title().isEmpty()) {
            rows.addAll(blocks.getFirst().rows());
            blocks = List.of();
        }
        rows.add(Row.labelled("Kubernetes API", new LastLines(run).api()));
        rows.addAll(new Aftermath(run).rows());
        if (!problems(report).isEmpty()) {
            rows.add(Row.labelled("Follow-up", "Listed above."));
        }
        return Stream.concat(blocks.stream(), Stream.of(new Rows("", rows))).toList();
    }
}
