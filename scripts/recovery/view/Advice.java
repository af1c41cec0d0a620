package scripts.recovery.view;

import aws.AwsFailure;

import cluster.CommandWords;
import cluster.Ledger;
import cluster.Restores;

import command.AwsErrors;
import command.CommandLines;

import output.Console;
import output.Launcher;

import report.Foreseen;
import report.Outcome;
import report.Problem;
import report.Report;

import restore.Rollback;

import scripts.recovery.copies.Doubt;
import scripts.recovery.copies.Selection;
import scripts.recovery.nodes.NodeCommands;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.run.Preflight;
import scripts.recovery.run.RecoveryRun;
import scripts.recovery.state.Causes;
import scripts.recovery.state.Check;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Lead;
import scripts.recovery.state.Machine;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberHealth;
import scripts.recovery.state.Node;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.VolumeUsers;

import sets.RecoveryPoint;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns the end of a run into an outcome and the next commands.
 *
 * @param store the options that name the state store again
 */
public record Advice(
        RecoveryRun run,
        Report report,
        CommandLines commands,
        AwsErrors awsErrors,
        List<String> store,
        Console console) {

    /** A restore that began this long before its recovery's record may still belong to it. */
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    public Outcome after(RecoveryRun.Result result) {
        return switch (result) {
            case HEALTHY -> Outcome.HEALTHY;
            case CLOSED -> {
                report.next(commands.of(List.of("snapshot-all", "--cluster", cluster()), store));
                suggestFollowUp();
                yield Outcome.HEALTHY;
            }
            case PLANNED -> planned();
            case DONE -> {
                report.next("kubectl get --raw /readyz");
                suggestFollowUp();
                yield Outcome.DONE;
            }
        };
    }

    private String cluster() {
        return run.now().cluster();
    }

    private Outcome planned() {
        suggestEnablingIo();
        suggestConfirmation();
        suggestBestCopies();
        if (hasDoubt(ProblemCode.CLUSTER_RESET) && !run.now().serves("main")
                || run.plan().strategy().replacesStaleQuorum("main", run.now())) {
            suggestSurvivors();
        }
        offerAbort();
        if (hasDoubt(ProblemCode.CLUSTER_RESET)) {
            report.next(read(DoubtView.RESET_RUNBOOK, "Keep the new cluster (as an alternative)"));
            return Outcome.LOST;
        }
        if (!run.plan().strategy().doubts().isEmpty()) {
            return Outcome.DEGRADED;
        }
        if (!run.plan().isRepair()) {
            return Outcome.PLANNED;
        }
        // Monitoring must not see exit 0 for this state just because a repair can be planned.
        String state =
                run.plan().strategy().replacesStaleQuorum("main", run.now())
                        ? "main has a quorum, but another copy has later writes."
                        : run.now().silence();
        report.add(Problem.error(ProblemCode.ETCD_SILENT, "", state));
        return run.now().hasLeaders() ? Outcome.DEGRADED : Outcome.LOST;
    }

    private boolean hasDoubt(ProblemCode code) {
        return run.plan().strategy().hasDoubt(code);
    }

    private void offerAbort() {
        if (!run.plan().isAbort() && run.plan().strategy().hasRebuilds() && run.canAbort()) {
            report.next(recover("--abort"));
        }
    }

    /** Only for a plan that this run shows. A backup with later writes is offered first. */
    private void suggestConfirmation() {
        run.plan().backupAhead().ifPresent(name -> report.next(recover("--to", name)));
        report.next(commands.same(List.of("--yes", "--plan", run.plan().id())));
    }

    /** It has no --yes, so it shows its plan first. */
    private String recover(String... options) {
        List<String> words = new ArrayList<>(List.of("recover", "--cluster", cluster()));
        words.addAll(List.of(options));
        return commands.withStore(words);
    }

    private void offer(String comment, String copy) {
        report.next("# " + comment);
        report.next(recover("--to", copy));
    }

    private void suggestFollowUp() {
        if (run.record().hasRestored()) {
            kubeletRestart().ifPresent(report::next);
            report.next(afterRestore());
            comparison().ifPresent(report::next);
        }
        suggestWayBack();
    }

    private void suggestWayBack() {
        new WayBack(run.now()).sets().forEach(set -> report.undo(recover("--to", set)));
    }

    /** Reports the workers that have lost their Node object, and returns the command for them. */
    private Optional<String> kubeletRestart() {
        List<String> missing =
                run.workers().check(run.now(), run.plan().recoveryPoints(), report::add);
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String[] call = NodeCommands.call(missing, "restart_kubelets").toArray(String[]::new);
        return Optional.of(commands.onNodes(cluster(), "main", call));
    }

    /** The command that lists the keys which the restore lost. */
    private Optional<String> comparison() {
        Optional<String> before = run.record().safetySet();
        Optional<String> after = run.newSet();
        if (before.isEmpty() || after.isEmpty() || !mayHaveReplacedWrites()) {
            return Optional.empty();
        }
        List<String> command = List.of("inspect-snapshot", "--cluster", cluster());
        List<String> sets = List.of("--set", before.get(), "--not-in", after.get());
        return Optional.of(commands.of(command, List.of("--etcd", "main"), sets));
    }

    /** Otherwise the kept data is known to include that of the old volumes. */
    private boolean mayHaveReplacedWrites() {
        Optional<Rebuild> done = run.record().of("main").rebuilt();
        return done.isEmpty()
                || done.get().isGoBack()
                || done.get().isFromTrashcan()
                || !run.firstPlan().strategy().doubts().isEmpty()
                || !run.plan().lostCopies("main").isEmpty();
    }

    private String afterRestore() {
        boolean wentBack =
                run.plan().recoveryPoints().stream().anyMatch(RecoveryPoint::revisionGoesBack);
        String heading =
                wentBack
                        ? "Procedure: restart the API servers, controllers and kubelets"
                        : "After recover";
        return read("after-a-restore.md", heading);
    }

    private String read(String runbook, String heading) {
        return Launcher.readLine("runbooks/" + runbook, heading, console.env());
    }

    /** On a terminal, an error about the symptom would come before the cause. */
    public boolean isExplainedOnScreen(Halt halt) {
        boolean hasCause = halt.code() == ProblemCode.ETCD_SILENT && !run.plan().causes().isEmpty();
        return console.outIsTerminal()
                && console.errIsTerminal()
                && !run.isApplying()
                && (hasCause || hasDoubt(halt.code()));
    }

    /** AWS cannot be read any more, for example because the credentials expired. */
    public Foreseen cutOff(AwsFailure failure) {
        boolean isApiBack =
                run.taken().stream().anyMatch(taken -> taken.step().action() == Action.TAKE_SET);
        // Without --yes, the next run would close the recovery and skip its snapshot set.
        String finish = commands.without("--yes", "--plan", "--to", "--stop-node") + " --yes";
        String continuation = isApiBack ? finish : commands.same(List.of());
        return awsErrors.unfinished("The recovery", failure, Outcome.PARTIAL, continuation);
    }

    public Foreseen halted(Halt halt) {
        suggestEnablingIo();
        suggestAfter(halt);
        if (halt.code() == ProblemCode.ETCD_SILENT || halt.code() == ProblemCode.STEP_FAILED) {
            suggestBestCopies();
        }
        Outcome outcome = run.isApplying() ? Outcome.PARTIAL : Outcome.REFUSED;
        if (halt.code() == ProblemCode.ETCD_SILENT || halt.code() == ProblemCode.STEP_FAILED) {
            Outcome ofEtcd = run.now().hasLeaders() ? Outcome.DEGRADED : Outcome.LOST;
            outcome = run.isApplying() ? outcome : ofEtcd;
            readLogs();
        }
        if (halt.code() == ProblemCode.CLUSTER_RESET && !run.isApplying()) {
            outcome = Outcome.LOST;
        }
        if (halt.code() == ProblemCode.MEMBERS_DISAGREE && !run.isApplying()) {
            outcome = Outcome.DEGRADED;
        }
        if (run.isApplying() || halt.code() == ProblemCode.LOSS_NOT_CONFIRMED) {
            offerAbort();
        }
        List<Problem> known = new ArrayList<>();
        run.checks().forEach(check -> known.addAll(check.problems()));
        run.plan().strategy().doubts().forEach(doubt -> known.add(doubt.problem()));
        Problem problem =
                known.stream()
                        .filter(failed -> failed.summary().equals(halt.getMessage()))
                        .findFirst()
                        .orElse(Problem.error(halt.code(), "", halt.getMessage()));
        String error =
                run.isApplying() ? LastLines.shortened(halt.getMessage()) : halt.getMessage();
        return new Foreseen(outcome, problem, error, report.next().get(0));
    }

    private void suggestAfter(Halt halt) {
        switch (halt.code()) {
            case DECISION_NEEDED -> suggestDecision();
            case LOSS_NOT_CONFIRMED -> suggestConfirmation();
            case QUORUM_ANSWERS -> {
                report.next("kubectl get namespaces");
                if (!run.plan().failedVolumes().isEmpty()) {
                    report.next(read("volume-failed.md", "The member still serves"));
                }
            }
            case VOLUME_IN_USE -> {
                halt.culprit().ifPresent(this::suggestEnding);
                report.next(commands.same(List.of()));
            }
            case STEP_FAILED -> {
                suggestStopOf(
                        nodeIds(
                                run.now().nodes().stream()
                                        .filter(node ->
                                                node.machine().shows(Machine::hasFailedRoot))));
                suggestRemovingCause();
                halt.workaround().ifPresent(this::suggestWorkaround);
                report.next(commands.same(List.of()));
            }
            case NODE_NOT_LAUNCHED -> {
                report.next(commands.same(List.of()));
                report.next(read("restore-troubleshooting.md", "A node does not launch"));
            }
            case NO_SNAPSHOT -> report.next(listing());
            case QUOTA_TOO_SMALL -> report.next(read("do-not-restore.md", "Raise the quota"));
            case ETCD_SILENT, CHECK_FAILED -> {
                report.next(afterDiagnosis());
                suggestOtherTargets();
            }
            case VOLUME_UNUSABLE -> suggestStop();
            case HISTORIES_DIFFER -> suggestCopies();
            case MEMBERS_DISAGREE -> suggestMembers();
            case CLUSTER_RESET -> suggestAfterReset();
            case COPY_UNREAD -> {
                report.next(commands.same(List.of()));
                report.next(read("restore-troubleshooting.md", "A copy was not read"));
                suggestSurvivors();
            }
            case MEMBER_ABSENT -> {
                report.next("kubectl get --raw /readyz");
                report.next(recover());
                suggestFollowUp();
            }
            case NOTHING_TO_ABORT, RECOVERY_UNFINISHED -> report.next(recover());
            case ABORT_REFUSED -> {
                report.next(recover());
                suggestRollback();
                suggestWayBack();
            }
            default -> report.next(commands.same(List.of()));
        }
    }

    /** The step ran with a state store that the operator's shell may not name. */
    private void suggestWorkaround(String command) {
        Optional<String> url = run.now().stateStore();
        report.next(command + url.map(it -> CommandWords.option("--state-store", it)).orElse(""));
        report.next(
                "# Apply its plan, and keep its output. Skip its next step, and continue here:");
    }

    /** The same wait fails again for as long as its members cannot start. */
    private void suggestRemovingCause() {
        run.plan().causes().findings().stream()
                .map(MemberHealth.Finding::cause)
                .filter(cause -> hasAwaitedLeader() && !cause.isRepairable() && !cause.isUnknown())
                .findFirst()
                .ifPresent(cause ->
                        report.next(
                                Launcher.readLine(
                                        cause.runbook(), cause.heading(), console.env())));
    }

    private boolean hasAwaitedLeader() {
        return !run.taken().isEmpty()
                && run.taken().getLast().step().action() == Action.AWAIT_LEADER;
    }

    /** If the copy after --to is unusable, the way on is another one. */
    private void suggestOtherTargets() {
        boolean isRefused = run.request().target().isPresent() && run.plan().refusal().isPresent();
        if (isRefused && !report.next().contains(listing())) {
            report.next("# To choose another recovery point for --to");
            report.next(listing());
        }
    }

    /** Each command only shows its plan. */
    private void suggestAfterReset() {
        List<Doubt> doubts = run.plan().strategy().doubts();
        if (doubts.stream().anyMatch(doubt -> doubt.resetAt().isPresent())) {
            report.next(read(DoubtView.RESET_RUNBOOK, "Procedure"));
        } else {
            report.next(listing());
            report.next(read(DoubtView.RESET_RUNBOOK, "If the old data is not on the volumes"));
            for (String copy :
                    doubts.stream().flatMap(each -> each.olderCopies().stream()).toList()) {
                offer(
                        "To plan with the earlier cluster, unless you have recreated it on purpose",
                        copy);
            }
        }
    }

    /** A switch needs nothing of a member but its volume, so it ends most unexplained outages. */
    private void suggestBestCopies() {
        for (Selection selection : run.firstPlan().strategy().selections()) {
            String etcd = selection.ranking().etcd();
            if (isUnexplained(etcd) && selection.used().isPresent()) {
                DataCopy best = selection.used().get();
                offer(
                        "If you find no cause, plan a switch of %s to the %s"
                                .formatted(etcd, best.description()),
                        best.name());
            }
        }
    }

    private boolean isUnexplained(String etcd) {
        RecoveryPlan plan = run.plan();
        // A plan leaves out what may only follow from the lost quorum, until an election has
        // failed.
        List<MemberHealth.Finding> found =
                (hasAwaitedLeader() ? Causes.in(run.now()) : plan.causes()).of(etcd);
        boolean isDown = !run.now().serves(etcd) && !plan.strategy().switches(etcd);
        if (found.isEmpty()) {
            return isDown && !plan.hasWork();
        }
        // One damaged member does not explain why the others elect no leader.
        return isDown
                && found.stream().anyMatch(each -> each.cause().isUnknown())
                && found.stream().noneMatch(each -> each.cause().liesOutsideData());
    }

    /** Each command only shows its plan. */
    private void suggestSurvivors() {
        for (MemberDisk disk : run.now().disks("main")) {
            if (disk.is(MemberDisk.Kind.MEMBER) && run.request().target().isEmpty()) {
                offer(
                        "To plan with the data of main/"
                                + disk.member()
                                + " alone, which may be older",
                        disk.volumeId());
            }
        }
    }

    private void suggestCopies() {
        report.next(read("restore-troubleshooting.md", "Choose which data to keep"));
        for (Selection selection : run.plan().strategy().selections()) {
            for (DataCopy copy : selection.ranking().choices()) {
                offer(
                        "To plan with the "
                                + copy.description()
                                + " of "
                                + selection.ranking().etcd(),
                        copy.name());
            }
        }
    }

    /** Each command only shows its plan. */
    private void suggestMembers() {
        report.next(read("restore-troubleshooting.md", "Members disagree"));
        for (String etcd : run.now().etcdNames()) {
            for (MemberDisk disk : run.now().disks(etcd)) {
                boolean isCandidate =
                        disk.serves(etcd) || run.now().lead(disk, Lead.Kind.COMMITTED).isPresent();
                if (run.now().dispute(etcd).isPresent() && isCandidate) {
                    offer(
                            "To plan with the data of " + etcd + "/" + disk.member(),
                            disk.volumeId());
                }
            }
        }
    }

    /** It comes first, because the volume may then work again with all its data. */
    private void suggestEnablingIo() {
        withDisabledIo().forEach(failed -> report.next(RecoverReport.enablingIo(failed, commands)));
        if (!withDisabledIo().isEmpty()) {
            report.next(recover());
        }
    }

    private List<FailedVolume> withDisabledIo() {
        return FailedVolume.in(run.now()).stream().filter(FailedVolume::isIoDisabled).toList();
    }

    /** For the nodes on which a volume hangs, or that a step could not free of a failed one. */
    private void suggestStop() {
        List<FailedVolume> failed = run.plan().failedVolumes();
        List<String> hung = nodeIds(failed.stream().flatMap(each -> each.blockedNode().stream()));
        List<String> stuck =
                nodeIds(
                        failed.stream()
                                .filter(each -> each.repair().isUnderWay())
                                .flatMap(each -> each.node().stream()));
        if (withDisabledIo().isEmpty()) {
            suggestStopOf(hung.isEmpty() ? stuck : hung);
        }
        report.next(read("volume-failed.md", "A volume hangs"));
    }

    private void suggestStopOf(List<String> candidates) {
        List<String> options = new ArrayList<>();
        run.hungNodes()
                .stoppable(run.now(), candidates)
                .forEach(node -> options.addAll(List.of("--stop-node", node)));
        if (!options.isEmpty()) {
            run.request().target().ifPresent(name -> options.addAll(List.of("--to", name)));
            report.next(recover(options.toArray(String[]::new)));
        }
    }

    private static List<String> nodeIds(Stream<Node> nodes) {
        return nodes.map(Node::id).distinct().toList();
    }

    private void suggestDecision() {
        report.next(
                commands.of(
                        List.of("verify-quorum-volumes", "--cluster", cluster(), "--inspect"),
                        store));
    }

    private void suggestRollback() {
        if (!run.record().hasChangedVolumes()) {
            return;
        }
        report.next(read("undo-a-recovery.md", "Roll back restored volumes"));
        Restores restores = Ledger.of(run.now().facts(), cluster()).restores();
        Instant since = run.record().startedAt().minus(CLOCK_SKEW);
        for (String name : restores.standing()) {
            Set<String> etcds = restores.begunSince(name, since);
            if (!etcds.isEmpty()) {
                List<String> command = List.of("restore-volume", "--cluster", cluster());
                report.undo(commands.of(command, Rollback.options(name, etcds), store));
            }
        }
    }

    /** What helps against the cause. The command is repeated only if it can then get further. */
    private String afterDiagnosis() {
        boolean maySuggestStop = run.request().stopNodes().isEmpty() && !run.request().isAbort();
        List<String> hung = maySuggestStop ? run.hungNodes().suggested(run.now()) : List.of();
        List<String> options = new ArrayList<>();
        for (String node : hung) {
            String summary = node + " accepts no login, and fails EC2's status checks.";
            String hint = "Have EC2 stop it, with --stop-node.";
            report.add(Problem.warning(ProblemCode.NODE_HUNG, node, summary, hint));
            options.addAll(List.of("--stop-node", node));
        }
        Causes causes = run.plan().causes();
        String again = commands.same(options);
        if (!hung.isEmpty()) {
            return again;
        }
        Optional<String> ofCause =
                causes.runbook(console.env()).filter(any -> !run.plan().rebuildsOrRepairs());
        Optional<Check> failed = run.checks().stream().filter(Check::preventsRecovery).findFirst();
        if (ofCause.isPresent() || failed.isPresent()) {
            return ofCause.orElseGet(() -> remedy(failed.get()));
        }
        if (run.plan().refusal().isPresent()) {
            return run.plan().strategy().selections().isEmpty()
                    ? listing()
                    : read("restore-troubleshooting.md", "A check fails before the restore");
        }
        return run.isApplying() || run.plan().hasWork()
                ? again
                : read("do-not-restore.md", "Rule out other causes");
    }

    private String remedy(Check failed) {
        if (failed.name().equals(Preflight.SNAPSHOT_SET)) {
            return commands.of(List.of("snapshot-all", "--cluster", cluster()), store);
        }
        Check.Remedy remedy = failed.remedy();
        if (!remedy.runbook().isEmpty()) {
            return read(remedy.runbook(), remedy.heading());
        }
        String fallback = "Remove the cause, then run recover again.";
        return "# " + (remedy.sentence().isEmpty() ? fallback : remedy.sentence());
    }

    private String listing() {
        List<String> words = new ArrayList<>(List.of("list-snapshots", "--cluster", cluster()));
        run.now().stateStore().ifPresent(url -> words.addAll(List.of("--state-store", url)));
        return commands.of(words);
    }

    /** If this fails too, the failed step remains the error of the run. */
    private void readLogs() {
        try {
            run.readLogs();
        } catch (AwsFailure failure) {
            Foreseen cause = awsErrors.explain(failure, commands.same(List.of()));
            report.add(
                    new Problem(
                            cause.problem().code(),
                            Problem.Severity.WARNING,
                            "",
                            "The state shown is from before the failed step: " + cause.getMessage(),
                            cause.tryCommand()));
        }
    }

    private void suggestEnding(VolumeUsers users) {
        report.next("# End this first: " + users.description());
        for (String pod : users.pods()) {
            String word =
                    CommandWords.quoted(pod); // on_node hands its arguments to the node's shell.
            report.next(
                    commands.onNodes(cluster(), "main", "on_node", users.node(), "end_pods", word));
        }
    }
}
