package scripts.recovery.view;

import aws.AwsFailure;

import command.Context;

import output.EtcdReport;

import report.Foreseen;
import report.Outcome;
import report.TerminalText;

import scripts.recovery.plan.Stakes;
import scripts.recovery.run.RecoveryRun;
import scripts.recovery.state.Halt;

import store.BackupStores;

import tags.ProblemCode;

import tools.jackson.databind.node.ObjectNode;

import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Asks the operator to confirm a recovery, and says how it has ended, each thing once. */
public final class Dialogue {
    private final Context ops;
    private final RecoveryRun recovery;

    private final boolean showsTable;
    private final Advice advice;
    private Optional<Foreseen> stoppedBy = Optional.empty();
    private Optional<String> shownPlan = Optional.empty();

    public Dialogue(Context ops, RecoveryRun recovery, BackupStores stores, boolean showsTable) {
        this.ops = ops;
        this.recovery = recovery;

        this.showsTable = showsTable;
        advice =
                new Advice(
                        recovery,
                        ops.report(),
                        ops.commands(),
                        ops.awsErrors(),
                        stores.again(),
                        ops.console());
    }

    /** Suggests the next commands, and returns the outcome. */
    public Outcome conclude(RecoveryRun.Result result) {
        return advice.after(result);
    }

    /** Throws the error, unless the run was interrupted or the table says the same. */
    public Outcome explain(Halt halt) {
        if (ops.stop().isAsked()) {
            ops.report().next(ops.commands().same(List.of()));
            return Outcome.INTERRUPTED;
        }
        Foreseen failure = advice.halted(halt);
        return stopWith(failure, advice.isExplainedOnScreen(halt) || endsInTable());
    }

    /** Before the first change, it is an AWS error as in any other command. */
    public Outcome explain(AwsFailure failure) {
        if (!recovery.isApplying()) {
            throw failure;
        }
        return stopWith(advice.cutOff(failure), endsInTable());
    }

    public Foreseen cannotWriteEvidence(String why) {
        String cause = "Cannot write to " + recovery.evidence() + ": " + why;
        return advice.halted(
                new Halt(ProblemCode.CHECK_FAILED, cause + ". Set EVIDENCE to a directory."));
    }

    /** Reports the state in which the run leaves the cluster, however it has ended. */
    public void reportState() {
        describe(ops.report());
        boolean hasStopped = stoppedBy.isPresent() || ops.stop().isAsked();
        if (recovery.isApplying() && hasStopped && !endsInTable()) {
            new LastLines(recovery).asMessages().forEach(ops::say);
        }
    }

    /** Whether the operator has seen the plan on a terminal, and has not typed yes. */
    private boolean wasDeclined() {
        return shownPlan.isPresent() && !recovery.isApplying();
    }

    private void describe(EtcdReport report) {
        new RecoverReport(recovery).describe(report, ops.commands());
    }

    /** Whether the table says why the run has stopped, on the terminal that shows stderr too. */
    private boolean endsInTable() {
        boolean isOneTerminal = ops.console().outIsTerminal() && ops.console().errIsTerminal();
        return recovery.isApplying() && showsTable && isOneTerminal;
    }

    private Outcome stopWith(Foreseen failure, boolean isInTable) {
        stoppedBy = Optional.of(failure);
        if (!isInTable) {
            throw failure;
        }
        ops.report().add(failure.problem());
        return failure.outcome();
    }

    /** Shows the plan and asks. False if there is no terminal. */
    public boolean isConfirmedOnTerminal() {
        if (!ops.console().isInteractive()) {
            return false;
        }
        shownPlan = Optional.of(renderedPlan());
        ops.console().err().writeBytes(shownPlan.get().getBytes(StandardCharsets.UTF_8));
        ops.console().err().flush();
        String verb = recovery.plan().isAbort() ? "abort the recovery of " : "recover ";
        return ops.console()
                .ask("Type yes to " + verb + ops.report().cluster() + ": ", System.in, ops.stop())
                .equals("yes");
    }

    private String renderedPlan() {
        EtcdReport preview = ops.scratchReport();
        preview.where(ops.report().account(), ops.report().region(), ops.report().cluster());
        describe(preview);
        preview.end(Outcome.PLANNED, ops.console().time());
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintWriter out = new TerminalText(text);
        new RecoverView(recovery, ops.console(), Optional.empty()).printState(preview, out);
        out.flush();
        return text.toString(StandardCharsets.UTF_8);
    }

    /** The plan as it was shown, or as it would have been, without colours. */
    public String planText() {
        return shownPlan.orElseGet(this::renderedPlan).replaceAll("\\e\\[\\d+m", "");
    }

    /** Completes the final report, which the evidence folder gets too. */
    public void fill(ObjectNode json) {
        new RecoverReport(recovery).fill(json);
        new CostView(new Stakes(recovery.plan()), recovery.costs())
                .fill(json.putArray("objects_given_up"));
        recovery.saveReport(TerminalText.lines(json.toPrettyString()) + "\n");
    }

    public void printTable(PrintWriter out) {
        RecoverView view = new RecoverView(recovery, ops.console(), stoppedBy);
        if (!wasDeclined()) {
            view.printState(ops.report(), out);
        }
        view.printNext(ops.report(), out);
    }
}
