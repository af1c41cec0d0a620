package scripts.volumes;

import account.VolumeSpec.Wish;

import apply.VolumeChanges;

import change.ChangeMaker.Workaround;
import change.Lookout;
import change.PlanOptions;
import change.PlanResult;

import cluster.Facts;
import cluster.QuorumJudgement;

import command.ClusterState;
import command.Context;
import command.RecycleBinCheck;

import ec2.Ec2Writer;

import image.Inspection;

import output.EtcdReport;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import restore.InheritedTags;
import restore.Proposal;
import restore.RecoveryPoints;
import restore.Restore;
import restore.RestoreRequest.GuardOverride;

import sets.DeletedData;
import sets.RecoveryPoint;
import sets.SnapshotSet;

import store.BackupStore;
import store.BackupStores;
import store.OtherVersion;
import store.StoreContents;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The steps of a restore. Each throws {@link Foreseen} to refuse, and only the last changes AWS.
 */
public final class RestoreRun {
    private final Context ops;
    private final EtcdReport report;
    private final String cluster;
    private final Facts facts;

    private final PlanOptions plan;
    private final RestorePlanner planner;
    private final VolumeChanges changes;
    private StoreContents stateStore;

    public RestoreRun(
            Context ops,
            ClusterState state,
            RestorePlanner.Request request,
            Inspection inspection,
            PlanOptions plan) {
        this.ops = ops;

        this.plan = plan;
        report = ops.report();
        cluster = ops.namedCluster();
        facts = state.facts();
        stateStore = state.store();
        planner = new RestorePlanner(ops, facts, request, inspection);
        changes = new VolumeChanges(ops, plan, inspection);
    }

    /**
     * Reads the cluster, and reports what the Recycle Bin has of it. Unlike fix-tags, it accepts a
     * cluster without volumes.
     *
     * @param isSnapshotNamed an untagged snapshot may be all that is left of a cluster
     */
    public static ClusterState read(
            Context ops,
            BackupStores stores,
            Inspection inspection,
            Optional<String> set,
            boolean isSnapshotNamed) {
        String cluster = ops.namedCluster();
        Facts seen = ops.session().search().facts();
        inspection.begin(ops.session().connection(), ops.console(), ops.report(), true);
        ops.names().clusters(seen);
        String stateStore = stores.named(ops.console().env());
        ClusterState state = ops.loader().load(seen, cluster, stateStore, inspection::withContents);
        if (!isSnapshotNamed) {
            ops.names().mustHaveTrace(state.facts(), cluster);
        }
        RecycleBinCheck check = RecycleBinCheck.of(ops.loader(), state);
        DeletedData.Bin bin = check.beforeRestore();
        check.suggest(bin);
        set.ifPresent(name -> bin.pruned(name).forEach(ops.report()::add));
        return state;
    }

    /** Decides which members get a new volume, and from which snapshots. */
    public Restore chooseSnapshots() {
        Proposal proposal = planner.propose(facts);
        Optional<String> set = planner.namedSet();
        set.ifPresent(this::listSet); // A refusal lists the named set too.
        boolean hasNothingLost =
                proposal.isRefusedFor(ProblemCode.NOTHING_LOST, ProblemCode.LIVE_QUORUM);
        if (set.isPresent() && hasNothingLost && isHealthy()) {
            List<String> goBack = List.of("recover", "--cluster", cluster, "--to", set.get());
            report.next(ops.commands().withStore(goBack));
        }
        boolean namesNoSource = set.isEmpty() && planner.request().member().isEmpty();
        if (namesNoSource
                && planner.request().overrides().contains(GuardOverride.DISCARD_SURVIVORS)) {
            askForSet(proposal);
        }
        Restore restore =
                proposal.restore().orElseThrow(() -> nothingToRestore(proposal.refusals().get(0)));
        listSet(OwnTags.sourceOf(restore.id()));
        return restore;
    }

    private void listSet(String name) {
        report.sets()
                .replace(planner.sets().stream().filter(set -> set.set().equals(name)).toList());
    }

    private boolean isHealthy() {
        return QuorumJudgement.judge(facts, cluster, ops.scope().generation(), Set.of()).stream()
                .allMatch(etcd -> etcd.isAtHome(facts));
    }

    /**
     * The latest set may postdate the damage. It is proposed only for a lost quorum, with a
     * warning.
     */
    private void askForSet(Proposal proposal) {
        List<String> restorable =
                planner.sets().stream()
                        .filter(SnapshotSet::hasCompletedQuorum)
                        .map(SnapshotSet::set)
                        .distinct()
                        .limit(5)
                        .toList();
        if (restorable.isEmpty()) {
            return;
        }
        String why =
                "--discard-survivors needs a snapshot set by name, because the latest one may have the unwanted data";
        String hint =
                "choose one from before the damage with --set. Latest first: "
                        + String.join(", ", restorable);
        if (proposal.isRefusedFor(ProblemCode.NOTHING_LOST, ProblemCode.SNAPSHOT_NOT_COMPLETED)) {
            Problem refusal = Problem.error(ProblemCode.SET_NOT_NAMED, cluster, why, hint);
            String list = ops.commands().withStore(List.of("list-snapshots", "--cluster", cluster));
            throw ops.refuse(List.of(refusal), list).leavingDecision();
        }
        if (restorable.size() > 1 || !proposal.refusals().isEmpty()) {
            report.add(Problem.warning(ProblemCode.SET_NOT_NAMED, cluster, why, hint));
        }
    }

    private Foreseen nothingToRestore(Problem refusal) {
        stateStore.problems().forEach(report::add);
        if (report.next().isEmpty()) {
            changes.suggestRecovery(facts, List.of());
        }
        return VolumeChanges.refuse(ops, refusal);
    }

    /** Refuses a type, size, IOPS or throughput that EC2 would reject midway. */
    public void checkVolumeSettings(Restore restore) {
        Wish wish = planner.request().wish();
        for (Restore.NewVolume volume : restore.newVolumes().values()) {
            Optional<String> why = volume.spec().refusal(wish);
            if (why.isPresent() && wish.equals(Wish.NONE)) {
                String source = OwnTags.sourceOf(restore.id());
                String summary = "EC2 does not accept the recorded volume settings: " + why.get();
                throw VolumeChanges.refuse(
                        ops, Problem.error(ProblemCode.VOLUME_IMPOSSIBLE, source, summary));
            }
            if (why.isPresent()) {
                throw ops.wrongUsage("EC2 would reject a volume: " + why.get());
            }
        }
    }

    /** Refuses if etcd-manager would discard the restored data. */
    public void checkBackupStores(Restore restore, BackupStores stores) {
        Set<String> etcds = restore.versions().keySet();
        // An old snapshot set may contain an etcd cluster that no longer exists.
        if (!stateStore.covers(etcds)) {
            stateStore =
                    stores.look(ops.session().connection(), ops.console().env(), cluster, etcds);
        }
        List<Problem> problems = stateStore.checkRestore(etcds);
        List<Problem> refusals =
                problems.stream().filter(it -> it.severity() == Problem.Severity.ERROR).toList();
        problems.stream().filter(problem -> !refusals.contains(problem)).forEach(report::add);
        if (!refusals.isEmpty()) {
            throw ops.refuse(refusals);
        }
        for (BackupStore store : stateStore.only(etcds).backups()) {
            report.recovery().backups(cluster, store.etcd(), store.newestAt());
            OtherVersion.of(store, restore.versions().get(store.etcd()))
                    .ifPresent(other -> warnOf(other, restore));
        }
    }

    private void warnOf(OtherVersion other, Restore restore) {
        String kops =
                other.isOtherMinor()
                        ? BackupStores.kopsVersion(
                                ops.session().connection(), stateStore, report::add)
                        : "";
        report.add(other.warning(kops, restore.keepsSurvivor(other.store().etcd())));
    }

    /** Warns of disabled safety checks, of lost writes, and of settings and tags that differ. */
    public void reportRisks(Restore restore) {
        report.restore(restore.id());
        for (GuardOverride override : planner.request().overrides()) {
            if (override != GuardOverride.FOR_REBUILD) {
                String summary =
                        override.option()
                                + " disabled a safety check; acknowledged writes may be lost";
                report.add(Problem.warning(ProblemCode.OVERRIDDEN, "", summary));
            }
        }
        restore.givenUp(report.startedAt()).forEach(report::add);
        restore.maybeEmpty().forEach(report::add);
        restore.differingSettings().forEach(report::add);
        InheritedTags.of(List.of(restore)).forEach(report::add);
        planner.proposals(facts).givenUp(OwnTags.sourceOf(restore.id())).forEach(report::add);
    }

    /**
     * Checks the KMS keys, shows or applies the plan, and reports what is left to do.
     *
     * @param rate in MiB/s, at which EC2 initializes the volumes; 0 leaves it to EC2
     * @param timeout how long a new volume may take to become available
     */
    public PlanResult showOrApply(Restore restore, int rate, Duration timeout) {
        report.count("initialization_at_most_s", restore.loadSeconds(rate));
        Facts known = facts.withTroubles(ops.loader().unusableKeys(restore.keys(), facts, cluster));
        KeyFallback keys = new KeyFallback(report.region(), known.troubles());
        Proposal proposed = planner.propose(known);
        List<RecoveryPoint> points = RecoveryPoints.of(proposed);
        report.recovery().addPoints(points);
        Proposal proposal = withWayPastKey(withRefusalsToApply(proposed), restore);

        Lookout lookout = new Lookout(ops.session().queries(), known, Set.of());
        Ec2Writer writer = new Ec2Writer(ops.session().connection());
        VolumeWait wait = new VolumeWait(lookout, writer.stop(), timeout, ops::say);
        VolumeMaker maker =
                new VolumeMaker(lookout, writer, restore, keys, ops.commands(), rate, wait);
        PlanResult result =
                changes.showOrApply(
                        proposal, now -> withRefusalsToApply(planner.propose(now)), lookout, maker);

        maker.labelsLeftOut().forEach(report::add);
        Facts now = wait.lastSeen().orElse(known);
        FailedAttempts.of(now, cluster, ops.commands()).forEach(report::add);
        CreatedVolumes created =
                new CreatedVolumes(report, cluster, proposal.restore().orElse(restore), keys, now);
        created.correctChanges();
        if (result.outcome() != Outcome.REFUSED) {
            created.warnOfEncryption();
        }
        new RestoreFollowUp(ops, restore, stateStore, result).report(points, rate, created);
        return result;
    }

    /** If an optional KMS key is the only reason for a refusal, prints a command without it. */
    private Proposal withWayPastKey(Proposal proposal, Restore restore) {
        Optional<Workaround> way =
                restore.newVolumes().values().stream()
                        .filter(volume -> isRefusedOnlyFor(proposal, volume.spec().kmsKey()))
                        .flatMap(volume -> WithoutKey.insteadOf(volume, ops.commands()).stream())
                        .findFirst();
        way.map(Workaround::command).ifPresent(report::next);
        return way.map(it -> it.advice() + ": " + it.command())
                .map(hint -> proposal.withHint(ProblemCode.KEY_UNUSABLE, hint))
                .orElse(proposal);
    }

    private static boolean isRefusedOnlyFor(Proposal proposal, String key) {
        return proposal.isRefusedFor(ProblemCode.KEY_UNUSABLE)
                && proposal.refusals().stream().allMatch(it -> it.resource().equals(key));
    }

    /** Some restores may be shown, but not applied until the operator names their set or plan. */
    private Proposal withRefusalsToApply(Proposal proposal) {
        if (!plan.isYes() || !proposal.refusals().isEmpty() || proposal.restore().isEmpty()) {
            return proposal;
        }
        return proposal.withRefusals(proposal.restore().get().refusalsToAct(plan.isNamed()));
    }
}
