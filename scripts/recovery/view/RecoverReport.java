package scripts.recovery.view;

import cluster.EtcdCluster;
import cluster.VolumeHealth;

import command.CommandLines;

import output.EtcdReport;

import report.Problem;
import report.Report;

import scripts.recovery.copies.Doubt;
import scripts.recovery.copies.Selection;
import scripts.recovery.observe.Workers;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.plan.Strategy;
import scripts.recovery.run.Progress;
import scripts.recovery.run.RecoveryRun;
import scripts.recovery.state.Check;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.EtcdRecord.BackupLead;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord.Status;
import scripts.recovery.state.Salvage;

import sets.RecoveryPoint;

import store.BackupStore;

import tags.ProblemCode;
import tags.Reason;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Files;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Puts a run into the report: the fields that all commands share, and those of recover alone. */
public record RecoverReport(RecoveryRun run) {
    public void describe(EtcdReport report, CommandLines commands) {
        RecoveryPlan plan = run.plan();
        Observation now = run.now();
        Strategy strategy = plan.strategy();
        report.status().add(now.etcds());
        for (BackupStore backups : now.stores()) {
            EtcdRecord record = now.record().of(backups.etcd());
            Optional<Instant> newest =
                    record.hasNewData() ? record.backupBefore() : plan.newestBackup(backups);
            report.recovery().backups(now.cluster(), backups.etcd(), newest);
        }
        report.recovery().backupsCompared(comparedBackups());
        report.recovery().addPoints(plan.recoveryPoints().stream().map(this::exact).toList());
        for (String etcd : now.etcdNames()) {
            new CopiesView(plan)
                    .loss(etcd)
                    .ifPresent(loss -> report.recovery().otherCopies(etcd, loss));
        }

        report.changes().replace(run.changes());
        if (plan.hasWork()) {
            report.changes().planId(plan.id());
            Workers.forecast(plan.recoveryPoints()).ifPresent(report::add);
        }
        if (!run.isApplying()) {
            new Unfinished(now).warning().ifPresent(report::add);
        }
        for (Doubt doubt : strategy.doubts()) {
            report.add(doubt.problem());
            doubt.notes().forEach(report::add);
        }
        plan.causes().problems().forEach(report::add);
        now.problems().stream()
                .filter(problem -> problem.is(ProblemCode.VALUE_IGNORED))
                .forEach(report::add);
        boolean mayRestore = !plan.recoveryPoints().isEmpty() || plan.refusal().isPresent();
        if (mayRestore || !now.hasLeaders()) {
            now.problems().stream()
                    .filter(problem -> problem.is(ProblemCode.BIN_UNREAD))
                    .forEach(report::add);
        }
        for (FailedVolume failed : FailedVolume.in(now)) {
            if (failed.isIoDisabled()) {
                report.add(
                        Problem.warning(
                                Reason.Code.IMPAIRED,
                                failed.id(),
                                "EBS has disabled its I/O. Enable that first, and run recover again. The volume may still have all its data.",
                                enablingIo(failed, commands)));
            } else if (now.facts().health(failed.volume()) == VolumeHealth.HANGS) {
                report.add(
                        Problem.warning(
                                Reason.Code.IMPAIRED,
                                failed.id(),
                                "EBS reports disabled I/O up to five minutes late. If the hang has just begun, try this before you stop the node.",
                                enablingIo(failed, commands)));
            }
        }
        run.checks().forEach(check -> check.problems().forEach(report::add));
        plan.copies().all().forEach(copy -> report.add(copy.message()));
        new FallbackView(plan).problems().forEach(report::add);
        strategy.notes().forEach(report::add);
        plan.revisions().warnings().forEach(report::add);

        run.firstPlan().inheritedTags().forEach(report::add);
        now.record().followUps().forEach(report::add);
        if (run.isApplying()) {
            VolumesMadeByHand.followUps(now).forEach(report::add);
        }
    }

    static String enablingIo(FailedVolume failed, CommandLines commands) {
        return "aws ec2 enable-volume-io --volume-id " + failed.id() + commands.awsOptions();
    }

    /** The copies are compared only until a rebuild begins, so the first plan has the evidence. */
    private RecoveryPoint exact(RecoveryPoint point) {
        for (Selection selection : run.firstPlan().strategy().selections()) {
            Optional<String> used = selection.used().map(copy -> copy.data().name());
            Optional<String> member = selection.memberWithoutLaterWrites();
            if (selection.ranking().etcd().equals(point.etcd())
                    && member.isPresent()
                    && run.firstPlan().lostCopies(point.etcd()).isEmpty()
                    && used.equals(point.source().map(RecoveryPoint.Source::name))) {
                return point.withAllWritesOf(
                        member.get(), run.now().disks(point.etcd()).size() == 1);
            }
        }
        return point;
    }

    /** By etcd cluster, whether its S3 backup is ahead of its survivors. */
    private Map<String, Boolean> comparedBackups() {
        Map<String, Boolean> results = new LinkedHashMap<>();
        for (String etcd : run.now().etcdNames()) {
            BackupLead lead = run.plan().strategy().backupLead(etcd, run.record());
            if (lead == BackupLead.AHEAD || lead == BackupLead.NOT_AHEAD) {
                results.put(etcd, lead == BackupLead.AHEAD);
            }
        }
        return results;
    }

    public void fill(ObjectNode json) {
        Observation now = run.now();
        ArrayNode nodes = json.putArray("nodes");
        now.nodes().forEach(node -> fillMembers(addNode(nodes, node), node));
        ArrayNode apiNodes = json.putArray("api_nodes");
        now.apiNodes().forEach(node -> addNode(apiNodes, node));
        ArrayNode checked = json.putArray("checks");
        for (Check check : run.checks()) {
            checked.addObject()
                    .put("check", check.name())
                    .put("passed", check.failures().isEmpty())
                    .put("required", check.isRequired());
        }
        fillSteps(json);
        json.put(
                "planned_api", run.plan().hasWork() ? word(new LastLines(run).plannedApi()) : null);
        new FallbackView(run.plan()).fill(json.putArray("if_remount_fails"));
        WayBack wayBack = new WayBack(now);
        json.put("new_set", run.newSet().orElse(null));
        json.put("return_set", wayBack.first().orElse(null));
        ArrayNode rebuilds = json.putArray("rebuilds");
        List<Rebuild> all = now.record().finishedRebuilds();
        all.addAll(run.plan().rebuilds());
        for (Rebuild rebuild : all) {
            ObjectNode entry =
                    rebuilds.addObject()
                            .put("etcd", rebuild.etcd())
                            .put("from", word(rebuild.origin()))
                            .put("return_set", wayBack.of(rebuild.etcd()).orElse(null));
            rebuild.salvage()
                    .ifPresent(salvage -> fillSalvage(entry.putObject("salvage"), salvage));
        }
        new CauseView(run.plan().causes()).fill(json.putArray("causes"));
        new Unfinished(now).fill(json);
        new CopiesView(run.plan()).fill(json.putArray("data_copies"));
        new CopiesView(run.plan()).fillExcluded(json.putArray("excluded_copies"));
        boolean isBegunHere =
                now.record().status() != Status.NEW && Files.isDirectory(run.evidence());
        json.put("evidence", isBegunHere || run.hasSavedLogs() ? run.evidence().toString() : null);
    }

    private static void fillSalvage(ObjectNode json, Salvage salvage) {
        boolean isOwn = salvage.usesOwnDatabase();
        json.put("member", salvage.member())
                .put("base", isOwn ? null : salvage.base().name())
                .put(
                        "base_at",
                        isOwn ? null : Report.second(Instant.ofEpochMilli(salvage.base().at())))
                .put("later_writes", salvage.writes())
                .put("wal_complete", salvage.isWhole());
    }

    private void fillSteps(ObjectNode json) {
        ArrayNode planned = json.putArray("planned_steps");
        for (PlannedStep step : run.plan().steps()) {
            ObjectNode entry = planned.addObject();
            entry.put("action", word(step.action())).put("does", step.does());
            step.etcds().forEach(entry.putArray("etcds")::add);
            entry.put("usually_ms", step.seconds() * 1000L);
        }
        ArrayNode taken = json.putArray("steps");
        for (Progress.Taken step : run.taken()) {
            taken.addObject()
                    .put("action", word(step.step().action()))
                    .put("does", step.step().does())
                    .put("status", step.isDone() ? "done" : "failed")
                    .put("took_ms", step.took().toMillis());
        }
    }

    private ObjectNode addNode(ArrayNode nodes, Node node) {
        ObjectNode json = nodes.addObject();
        json.put("instance", node.id())
                .put("zone", node.instance().zone())
                .put("reachable", node.failure().isEmpty())
                .put("api_server", node.failure().isEmpty() ? node.runsApiServer() : null)
                .put("api_server_ready", node.failure().isEmpty() ? node.isApiServerReady() : null);
        String method =
                node.machine().ifRead().flatMap(Machine::temporaryKeyUser).isPresent()
                        ? "instance_connect"
                        : "ssh_config";
        json.put("access", node.failure().isEmpty() ? method : null);
        run.stopped().on(node.id()).forEach(json.putArray("stopped")::add);
        return json;
    }

    private void fillMembers(ObjectNode json, Node node) {
        ArrayNode members = json.putArray("members");
        for (EtcdCluster etcd : run.now().etcds()) {
            OptionalLong revision = node.member(etcd.etcd()).revision();
            String name = RecoverView.member(node, etcd);
            ObjectNode member =
                    members.addObject()
                            .put("etcd", etcd.etcd())
                            .put("member", name.isEmpty() ? null : name)
                            .put("state", word(node.member(etcd.etcd()).state()))
                            .put("revision", revision.isPresent() ? revision.getAsLong() : null);
            ArrayNode log = member.putArray("log");
            run.logs().stream()
                    .filter(tail ->
                            tail.etcd().equals(etcd.etcd()) && tail.node().equals(node.id()))
                    .forEach(tail -> tail.lines().forEach(log::add));
        }
    }

    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
