///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Copy a snapshot set to another region or account. Shows a plan first.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES copies/package-info.java

package scripts;

import change.HiddenEtcdOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import aws.Connection;
import ec2.Ec2Queries;
import change.Lookout;
import change.PlanOptions;
import change.PlanResult;
import change.PlanRunner;
import change.StepGuard;
import command.ClusterOptions;
import scripts.copies.Destination;
import scripts.copies.SnapshotCopier;
import command.Context;
import command.ReportingCommand;
import command.TextForm;
import scripts.copies.CopyPlan;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.Snapshot;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import cluster.Plan;
import cluster.Problem;
import cluster.ProblemCode;
import report.Outcome;
import change.ProposedPlan;
import scripts.copies.DailyCopy;
import scripts.copies.SetToCopy;
import sets.Labels;
import sets.SetFindings;
import sets.SnapshotSet;
import sets.SnapshotSets;

/** Reads the set here, looks for copies there, and has EC2 copy what is missing. */
@Command(name = "copy-snapshots", modelTransformer = HiddenEtcdOption.class,
        description = {
            "Copy a snapshot set to another region or account. Shows a plan first.",
            "The copies can be restored there. Nothing is changed without --yes."},
        exitCodeList = {
            "0:the plan was shown, or all copies completed (with --no-wait: started)",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: the snapshot set is not restorable, or the plan differs from --plan; nothing was changed",
            "21:only some snapshots were copied; re-run the command to copy the rest",
            "22:AWS API error before any change was made",
            "130:interrupted; re-run the command to continue"},
        footer = {
            "  ./jbang copy-snapshots --cluster k8s.mycompany.tld --to-region eu-west-1",
            "  ./jbang copy-snapshots --cluster k8s.mycompany.tld --to-region eu-west-1 --to-profile backups --set nightly --yes"})
public final class CopySnapshots extends ReportingCommand {
    @Mixin
    private ClusterOptions.NamedCluster clusterOptions;

    @Mixin
    private PlanOptions planOptions;

    @Option(names = "--to-region", paramLabel = "REGION", required = true, converter = TextForm.Region.class,
            description = "the destination region (required)")
    private String to;

    @Option(names = "--to-profile", paramLabel = "NAME", converter = TextForm.Name.class,
            description = "the AWS profile of the destination account (default: the source account)")
    private String profile;

    @Option(names = "--set", paramLabel = "ID", converter = TextForm.SetName.class,
            description = "the snapshot set to copy (default: the latest restorable one, unless an incomplete one with a quorum of main "
                    + "is over 6 hours newer)")
    private String set;

    @Option(names = "--kms-key", paramLabel = "ARN", converter = TextForm.Name.class,
            description = "encrypt the copies with this KMS key in the destination region (default: the key that EBS uses there)")
    private String key;

    @Option(names = "--within", paramLabel = "DURATION", converter = TextForm.DurationForm.class, defaultValue = "0s",
            description = "have EC2 complete each copy within this time, a multiple of 15m up to 48h; costs extra")
    private Duration within;

    @Option(names = "--lock", paramLabel = "DAYS", converter = TextForm.LockDays.class,
            description = "lock the copies against deletion for this many days (governance mode)")
    private Integer lockDays;

    @Option(names = "--no-wait", description = "do not wait for the copies to complete")
    private boolean noWait;

    @Option(names = "--timeout", paramLabel = "DURATION", converter = TextForm.DurationForm.class, defaultValue = "12h",
            description = "exit 21 if a copy does not complete (with --no-wait: start) within this time (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    private Context ops;
    private boolean isOnceADay;

    /** For a job that is repeated until the day has a complete copy. */
    public static CopySnapshots onceADay() {
        CopySnapshots command = new CopySnapshots();
        command.isOnceADay = true;
        return command;
    }

    @Override
    protected void checkUsage(Context ops) {
        ops.namedCluster();
        // EC2 API reference, CopySnapshot, CompletionDurationMinutes
        if (within.toMinutes() % 15 != 0 || within.toSecondsPart() != 0 || within.toHours() > 48) {
            throw ops.wrongUsage("--within must be a multiple of 15m, up to 48h");
        }
        wrongKey(key, to).ifPresent(why -> {
            throw ops.wrongUsage(why);
        });
        if (!ops.scope().etcds().isEmpty()) {
            throw ops.wrongUsage("--etcd is not supported: a snapshot set is always copied with all of its etcd clusters");
        }
        if (noWait && lockDays != null) {
            throw ops.wrongUsage("--lock cannot be used with --no-wait, because it waits for the copies to complete");
        }
    }

    /** @param key null if none is given */
    static Optional<String> wrongKey(String key, String to) {
        return Optional.ofNullable(key).filter(arn -> arn.matches("arn:[^:]+:kms:[^:]+:.*")).map(arn -> arn.split(":")[3])
                .filter(region -> !region.equals(to)).map(region -> "--kms-key is in " + region + ", but must be in " + to);
    }

    @Override
    protected Outcome run(Context context) {
        ops = context;
        Connection here = ops.session().connection();
        Connection there = ops.session().connect(to, Optional.ofNullable(profile));
        Facts facts = ops.session().queries().facts();
        String cluster = ops.names().clusters(facts).get(0);
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfCluster(cluster);
        ops.names().mustHaveTrace(facts.withSnapshots(snapshots), cluster);
        SetToCopy chosen = toCopy(snapshots, facts, cluster, here.region());
        Destination destination = new Destination(new Ec2Queries(there), cluster);
        if (isOnceADay) {
            DailyCopy today = DailyCopy.of(chosen, destination.searchAll(), ops.report().startedAt());
            if (today.isComplete()) {
                return Outcome.UNCHANGED;
            }
            List<Problem> lasting = today.lastingFailures();
            if (!lasting.isEmpty()) {
                throw ops.refuse(lasting, ops.commands().same(List.of())).leavingDecision();
            }
            chosen = today.unfinished(SnapshotSets.of(cluster, snapshots)).orElse(chosen);
        }
        return copy(chosen, facts, there, destination);
    }

    private Outcome copy(SetToCopy chosen, Facts facts, Connection there, Destination destination) {
        Connection here = ops.session().connection();
        boolean isInPart = set == null && !chosen.isRestorable();
        List<SnapshotSet> sets = isInPart ? chosen.copyable() : chosen.parts();
        String cluster = sets.get(0).cluster();
        String source = sets.get(0).set();
        ops.report().sets().replace(chosen.parts());
        List<String> zones = destination.zones();
        Map<String, String> labels = Labels.current(facts, cluster);
        Function<List<Snapshot>, CopyPlan> planned = found -> CopyPlan.of(sets, here.region(), to, zones, found, labels)
                .withUnrestorable(chosen.unrestorable(), isInPart);
        List<Snapshot> standing = destination.of(source);
        CopyPlan first = planned.apply(standing);
        first.warnings().forEach(ops.report()::add);
        SetFindings.failed(chosen.parts(), Problem.Severity.WARNING).forEach(ops.report()::add);
        SetFindings.failed(SnapshotSets.of(cluster, standing), Problem.Severity.WARNING).forEach(ops.report()::add);
        if (profile != null) {
            refuseUnshared(uncopied(sets, here.region(), standing), source, here.region());
        }
        SnapshotCopier.How how = new SnapshotCopier.How(here.region(), Optional.ofNullable(key), (int) within.toMinutes(),
                Optional.ofNullable(lockDays), timeout, !noWait && !timeout.isZero());
        SnapshotCopier copier = new SnapshotCopier(there, how, first.tags(), destination, source, ops::say);
        // --set accepts only a restorable set. The plan id pins the other.
        List<String> toName = set == null && !isInPart ? List.of("--set", source) : List.of();
        Function<Facts, ProposedPlan> again = now -> {
            CopyPlan then = planned.apply(destination.of(source));
            return new ProposedPlan(now, cluster, without(copier.copied(), then.plan()), then.refusals(), toName);
        };
        ProposedPlan proposal = new ProposedPlan(facts, cluster, first.plan(), first.refusals(), toName);
        Lookout lookout = new Lookout(ops.session().queries(), facts, Set.of());
        PlanResult result = new PlanRunner(ops, planOptions).showOrApply(proposal, lookout, new StepGuard(ops, lookout, again), copier);
        copier.labelsLeftOut().forEach(ops.report()::add);
        if (planOptions.isYes() && result.outcome() == Outcome.UNCHANGED && first.plan().open(facts).isEmpty()) {
            List<String> copies = first.plan().changes().stream().map(change -> change.resource()).toList();
            copier.finishLocks(copies, why -> ops.loader().noteUnknown(source, why));
        }
        next(result, cluster, source);
        return result.outcomeOrThrow();
    }

    private SetToCopy toCopy(List<Snapshot> ofCluster, Facts facts, String cluster, String region) {
        set = ops.names().set(set, cluster, ofCluster);
        List<SnapshotSet> all = SnapshotSets.of(cluster, ofCluster);
        if (set != null) {
            String why = "snapshot set " + set + " of " + cluster + " was not found in " + region;
            return SetToCopy.named(set, all).orElseThrow(() -> ops.refuse(List.of(Problem.error(ProblemCode.NO_SNAPSHOT, set, why)),
                    ops.commands().of("verify-snapshots", "--cluster", cluster)));
        }
        List<String> current = QuorumJudgement.judge(facts, cluster, ops.scope().generation(), Set.of()).stream()
                .filter(etcd -> !etcd.volumes().isEmpty()).map(EtcdCluster::etcd).toList();
        String why = "no snapshot set of " + cluster + " in " + region + " is restorable for main and all its other etcd clusters";
        return SetToCopy.latest(all, current).orElseThrow(() -> ops.refuse(List.of(Problem.error(ProblemCode.NO_SET, cluster, why)),
                ops.commands().of("snapshot-all", "--cluster", cluster)));
    }

    /** EC2 may not show yet what this run copied. */
    private static Plan without(Set<String> copied, Plan plan) {
        return new Plan(plan.changes().stream().filter(change -> !copied.contains(change.target())).toList());
    }

    /** Once every copy is there, the other region can be looked at and restored. */
    private void next(PlanResult result, String cluster, String source) {
        if (result.outcome() == Outcome.DONE || result.outcome() == Outcome.UNCHANGED) {
            Optional<String> as = Optional.ofNullable(profile);
            ops.report().next(ops.commands().inRegion(to, as, "verify-snapshots", "--cluster", cluster));
            ops.report().next(ops.commands().inRegion(to, as, "restore-volume", "--cluster", cluster, "--set", source));
        }
    }

    /** The snapshots of the sets of which no copy stands. */
    private static List<String> uncopied(List<SnapshotSet> sets, String from, List<Snapshot> standing) {
        List<String> uncopied = new ArrayList<>();
        for (SnapshotSet set : sets) {
            for (SnapshotSet.Part part : set.parts()) {
                String id = part.snapshot().id();
                if (CopyPlan.copyOf(id, from, standing).isEmpty()) {
                    uncopied.add(id);
                }
            }
        }
        return uncopied;
    }

    /** EC2 calls a snapshot that is not shared "not found", and only when it is to be copied. */
    private void refuseUnshared(List<String> snapshots, String source, String from) {
        Optional<String> as = Optional.of(profile);
        Set<String> shared = snapshots.isEmpty() ? Set.of() : new Ec2Queries(ops.session().connect(from, as)).mayCopy(snapshots);
        List<String> unshared = snapshots.stream().filter(id -> !shared.contains(id)).toList();
        if (!unshared.isEmpty()) {
            String share = "account=$(aws sts get-caller-identity --query Account --output text" + ops.commands().awsOptions(from, as)
                    + ") && for snapshot in " + String.join(" ", unshared) + "; do aws ec2 modify-snapshot-attribute"
                    + " --snapshot-id $snapshot --attribute createVolumePermission --operation-type add --user-ids $account"
                    + ops.commands().awsOptions(from, Optional.empty()) + "; done";
            throw ops.refuse(List.of(Problem.error(ProblemCode.NOT_SHARED, source, "the account of profile " + profile
                    + " is not allowed to copy " + String.join(", ", unshared), ProblemCode.NOT_SHARED.remedy())), share);
        }
    }

    public static void main(String[] args) {
        main(new CopySnapshots(), args);
    }
}
