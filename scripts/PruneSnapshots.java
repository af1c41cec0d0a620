///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Delete snapshot sets according to a retention policy. Shows a plan first.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/inventory/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES retention/package-info.java

package scripts;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import change.HiddenEtcdOption;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import aws.AwsFailure;
import ec2.Ec2Writer;
import change.Lookout;
import change.PlanOptions;
import change.PlanResult;
import change.PlanRunner;
import command.ClusterOptions;
import report.RowText;
import scripts.retention.KeepOptions;
import scripts.retention.RetentionPlanner;
import scripts.retention.RetentionView;
import scripts.retention.SnapshotPruner;
import command.ClusterState;
import command.ClusterStateLoader.ContentReader;
import change.PlanExecution.Guard;
import command.Context;
import command.ReportingCommand;
import command.TextForm;
import cluster.CommandWords;
import cluster.Facts;
import cluster.Snapshot;
import cluster.Volume;
import cluster.EtcdCluster;
import cluster.QuorumJudgement;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import report.Foreseen;
import report.Outcome;
import change.ProposedPlan;
import scripts.retention.Retention;
import inventory.Copies;
import inventory.Protection;
import sets.SnapshotSets;
import store.BackupStores;
import cluster.Clusters;

/** Reads every snapshot with a record of the cluster, and decides which sets are kept. */
@Command(name = "prune-snapshots", modelTransformer = HiddenEtcdOption.class,
        description = {
            "Delete snapshot sets according to a retention policy. Shows a plan first.",
            "Each snapshot set is deleted as a whole. Nothing is changed without --yes.",
            "Deletion is permanent, unless a Recycle Bin retention rule covers the snapshots."},
        exitCodeList = {
            "0:the plan was shown, all planned snapshot sets were deleted, or there is nothing to delete",
            "1:internal error, or JBang could not build the script",
            "2:usage error, or no --keep option was given",
            "20:refused: the cluster is unhealthy, no snapshot set is recent enough, --max-delete is exceeded, or the plan differs from "
                    + "--plan; nothing was changed",
            "21:only some snapshots were deleted; re-run the command to delete the rest",
            "22:AWS API error before any change was made",
            "130:interrupted; the report lists the changes that were made"},
        footer = {
            "  ./jbang prune-snapshots --cluster k8s.mycompany.tld --keep-hourly 24 --keep-daily 7 --keep-weekly 5",
            "  ./jbang prune-snapshots --cluster k8s.mycompany.tld --keep-within 7d --yes --plan 3f9a1c2b77aa"})
public final class PruneSnapshots extends ReportingCommand {
    private static final Duration DEFAULT_RETRY = Duration.ofHours(1);

    /** How long the check of a snapshot set holds while calls are throttled. */
    private static final Duration CHECK_HOLDS = Duration.ofSeconds(30);

    @Mixin
    private ClusterOptions.NamedCluster clusterOptions;

    @Mixin
    private PlanOptions planOptions;

    @Mixin
    private BackupStores stores;

    @Mixin
    private KeepOptions keep;

    @Option(names = "--max-delete", paramLabel = "N", converter = TextForm.Amount.class,
            description = "refuse if the plan deletes more than N snapshot sets (default: no limit)")
    private int most = Integer.MAX_VALUE;

    @Option(names = "--max-age", paramLabel = "DURATION", converter = TextForm.DurationForm.class, defaultValue = "26h",
            description = "refuse if the latest restorable snapshot set is older than this (default: ${DEFAULT-VALUE})")
    private Duration maxAge;

    @Option(names = "--deleted-cluster",
            description = "delete all snapshot sets of an intentionally deleted cluster, except protected ones and those kept by a --keep option")
    private boolean isDeletedCluster;

    @Option(names = "--only-copies",
            description = "delete only copies from another region or account, and refuse if the cluster runs here (default: only if it "
                    + "has not run here, and its latest snapshot is a copy)")
    private boolean onlyCopies;

    @Option(names = "--timeout", paramLabel = "DURATION", converter = TextForm.DurationForm.class,
            description = "retry throttled calls for this long, and do not start deleting a snapshot set that would take longer "
                    + "(default: retry for 1h; no other limit)")
    private Duration timeout;

    private Context ops;

    /** Whether the region holds copies of a cluster that runs elsewhere. */
    private boolean isBackupRegion;

    private Optional<RetentionView> view = Optional.empty();

    @Override
    protected void checkUsage(Context ops) {
        ops.namedCluster();
        if (!ops.scope().etcds().isEmpty()) {
            throw ops.wrongUsage("--etcd is not supported: a snapshot set is always deleted with all of its etcd clusters");
        }
        if (keep.policy().isEmpty() && !isDeletedCluster) {
            throw ops.wrongUsage("specify a retention policy, such as --keep-daily 7");
        }
    }

    @Override
    protected Outcome run(Context context) {
        ops = context;
        ops.session().connection().backoff().retryFor(timeout == null ? DEFAULT_RETRY : timeout);
        keep.ambiguity().ifPresent(ops.report()::add);
        Facts seen = ops.session().queries().facts();
        String cluster = ops.namedCluster();
        boolean hasVolumes = QuorumJudgement.clusters(seen).contains(cluster);
        List<Snapshot> snapshots = isDeletedCluster ? List.of() : ops.session().queries().snapshotsOfCluster(cluster);
        boolean hasOnlyCopies = hasVolumes ? Copies.isAfterDrill(seen, cluster, snapshots) : Copies.newestIfCopy(snapshots).isPresent();
        isBackupRegion = hasOnlyCopies || onlyCopies && !snapshots.isEmpty();
        List<String> clusters = ops.names().clusters(seen, !isBackupRegion);
        if (isDeletedCluster) {
            return ofDeletedCluster(seen, cluster);
        }
        if (!hasVolumes && !isBackupRegion) {
            throw refuseForWantOfVolumes(snapshots, cluster);
        }
        ClusterState state = ops.loader().loadFleet(seen, clusters, stores.named(ops.console().env()), ContentReader.NONE).get(0);
        state.store().problems().forEach(ops.report()::add);
        Facts facts = state.facts();
        keep.resolveNames(set -> ops.names().set(set, cluster, snapshots));
        Instant now = ops.now();
        ops.loader().checkClock(snapshots, now);
        Set<String> unusable = ops.loader().unusableKeys(snapshots.stream().map(Snapshot::kmsKey).toList(), facts, cluster).keySet();
        return prune(cluster, facts, look -> {
            List<EtcdCluster> judged = QuorumJudgement.judge(look, cluster, ops.scope().generation(), Set.of());
            RetentionPlanner.Seen all = seen(look, judged, cluster, unusable);
            return new RetentionPlanner(keep.policy(), cluster, all, onlyCopies || isBackupRegion, now).ofLiveCluster(maxAge).atMost(most);
        });
    }

    private boolean expectsVolumes(Facts facts) {
        boolean isGoneOnPurpose = isDeletedCluster && !QuorumJudgement.clusters(facts).contains(ops.namedCluster());
        return !isBackupRegion && !isGoneOnPurpose;
    }

    private RetentionPlanner.Seen seen(Facts look, List<EtcdCluster> judged, String cluster, Set<String> unusable) {
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfCluster(cluster);
        Protection.Holds holds = new Protection.Holds(ops.session().queries().lockedSnapshots(), ops.loader().imagesOf(snapshots));
        return new RetentionPlanner.Seen(look, judged, snapshots, holds, unusable);
    }

    /** What is left may be the only copy of a cluster that was deleted by mistake. So there is one way, and it is a long one. */
    private Foreseen refuseForWantOfVolumes(List<Snapshot> snapshots, String cluster) {
        if (snapshots.isEmpty()) {
            return ops.names().refuseForWantOfVolumes();
        }
        String all = ops.commands().of(List.of("prune-snapshots", "--cluster", cluster, "--deleted-cluster"),
                ops.invocation().safetyOptions());
        ops.report().next(all);
        return ops.refuse(List.of(Problem.error(ProblemCode.CLUSTER_GONE, cluster, cluster
                + " has snapshot sets but no volumes. They may be the only copy of its data", "if it was deleted intentionally: " + all)),
                all);
    }

    /** Every instance that holds a volume is looked at, since the cluster lives on while any node of it does. */
    private Outcome ofDeletedCluster(Facts seen, String cluster) {
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfCluster(cluster);
        if (snapshots.isEmpty()) {
            throw ops.names().refuseForWantOfVolumes();
        }
        keep.resolveNames(set -> ops.names().set(set, cluster, snapshots));
        Set<String> attached = seen.volumes().stream().filter(v -> v.attachedTo().isPresent()).map(Volume::id)
                .collect(Collectors.toSet());
        return prune(cluster, ops.session().queries().facts(attached), look -> {
            RetentionPlanner.Seen all = seen(look, List.of(), cluster, Set.of());
            return new RetentionPlanner(keep.policy(), cluster, all, onlyCopies, ops.report().startedAt())
                    .ofDeletedCluster(againstDeletion(look, cluster)).atMost(most);
        });
    }

    private List<Problem> againstDeletion(Facts look, String cluster) {
        List<Problem> refusals = new ArrayList<>();
        Clusters.traces(look, cluster).stream().findFirst().ifPresent(trace -> refusals.add(Problem.error(
                ProblemCode.QUORUM_IN_DOUBT, trace, "the cluster still exists: " + trace + " belongs to " + cluster,
                "to delete its remaining resources: kops delete cluster " + CommandWords.quoted(cluster))));
        if (planOptions.isYes() && !planOptions.isNamed()) {
            refusals.add(Problem.error(ProblemCode.SET_NOT_NAMED, cluster,
                    "deleting all snapshot sets of a cluster requires a reviewed plan",
                    "run without --yes to review the plan, then add --plan ID"));
        }
        return refusals;
    }

    private Outcome prune(String cluster, Facts facts, Function<Facts, Retention> decision) {
        Retention first = decision.apply(facts);
        view = Optional.of(new RetentionView(first, ops.report(), isVerbose()));
        Plan plan = new Plan(first.changes());
        Lookout lookout = new Lookout(ops.session().queries(), facts, Set.of());
        SnapshotPruner pruner = new SnapshotPruner(plan.changes(), lookout, new Ec2Writer(ops.session().connection()));
        ops.report().count("sets_kept", first.kept().size());
        ops.report().count("sets_to_delete", first.notKept().size());
        ops.report().count("snapshots_to_delete", first.deleted().values().stream().mapToInt(List::size).sum());
        SetBySet guard = new SetBySet(pruner, first, facts, () -> {
            ops.session().queries().forgetSnapshots();
            Facts look = lookout.look();
            return Map.entry(look, decision.apply(look));
        });
        ProposedPlan proposal = new ProposedPlan(facts, cluster, plan, first.refusals(), List.of());
        PlanResult result = new PlanRunner(ops, planOptions, this::expectsVolumes).showOrApply(proposal, lookout, guard, pruner);
        explain(first);
        offerLongerMaxAge(first);
        return result.outcomeOrThrow();
    }

    /**
     * Looks once before each set is touched. Where something has changed, everything is read and decided again. No set is begun
     * that would not be deleted in time.
     */
    private final class SetBySet implements Guard {
        private final SnapshotPruner.PruneWatch watch = new SnapshotPruner.PruneWatch(ops.session().queries());
        private final SnapshotPruner pruner;
        private final Supplier<Map.Entry<Facts, Retention>> anew;
        private final Map<String, String> setOf = new HashMap<>();
        private Retention decided;
        private String set = "";
        private Instant begun;
        private Instant checkedAt;
        private int pausesBefore;
        private Duration longest = Duration.ZERO;

        private SetBySet(SnapshotPruner pruner, Retention decided, Facts facts, Supplier<Map.Entry<Facts, Retention>> anew) {
            this.pruner = pruner;
            this.anew = anew;
            decided.deleted().forEach((name, snapshots) -> snapshots.forEach(s -> setOf.put(s.id(), name)));
            rely(decided, facts);
            pruner.checkBeforeMark(this::checkAgainIfOld);
        }

        private void rely(Retention decision, Facts facts) {
            decided = decision;
            List<Volume> used = new ArrayList<>();
            for (EtcdCluster etcd : QuorumJudgement.judge(facts, ops.namedCluster(), ops.scope().generation(), Set.of())) {
                etcd.members().forEach(member -> member.claims().forEach(claim -> used.add(claim.volume())));
            }
            watch.rely(facts, used);
        }

        @Override
        public void before(List<PlannedChange> left) {
            String next = left.isEmpty() ? set : setOf.get(left.get(0).resource());
            if (next.equals(set)) {
                return; // what was begun is finished: half a set is of no use to anybody
            }
            set = next;
            mustBeInTime();
            check();
        }

        private void checkAgainIfOld() {
            if (checkedAt.plus(CHECK_HOLDS).isBefore(ops.now())) {
                check();
            }
        }

        private void check() {
            checkedAt = ops.now();
            List<Snapshot> snapshots = decided.toDelete(set);
            if (snapshots.isEmpty() || watch.change(snapshots, decided.needed()).isPresent()) {
                Map.Entry<Facts, Retention> now = anew.get();
                rely(now.getValue(), now.getKey());
                mustStillBeDeleted();
            }
        }

        @Override
        public Plan resumed(Plan plan, Facts now) {
            return pruner.left();
        }

        private Set<String> planned(String name) {
            return setOf.keySet().stream().filter(id -> setOf.get(id).equals(name)).collect(Collectors.toSet());
        }

        private void mustBeInTime() {
            Instant now = ops.now();
            int pauses = ops.session().connection().backoff().pauses();
            // A throttled set says little about the next, because the other runs end meanwhile.
            if (begun != null && pauses == pausesBefore) {
                longest = Collections.max(List.of(longest, Duration.between(begun, now)));
            }
            begun = now;
            pausesBefore = pauses;
            if (timeout != null && now.plus(longest.multipliedBy(2)).isAfter(ops.report().startedAt().plus(timeout))) {
                throw AwsFailure.outOfTime("deleting snapshot set " + set, "not enough time before --timeout, so it was left intact");
            }
        }

        private void mustStillBeDeleted() {
            String doing = "rechecking before deleting snapshot set " + set;
            if (!decided.refusals().isEmpty()) {
                throw AwsFailure.changedMeanwhile(doing, decided.refusals().get(0).summary());
            }
            Set<String> ids = decided.toDelete(set).stream().map(Snapshot::id).collect(Collectors.toSet());
            if (!ids.equals(planned(set))) {
                List<String> reasons = decided.kept().containsKey(set) ? decided.reasonsFor(set) : List.of("its snapshots have changed");
                throw AwsFailure.changedMeanwhile(doing, String.join("; ", reasons));
            }
        }
    }

    private void explain(Retention retention) {
        retention.kept().keySet().forEach(set -> ops.report().add(new Problem(ProblemCode.SET_KEPT.word(), Problem.Severity.NOTE, set,
                "snapshot set " + set + " is kept: " + String.join("; ", retention.reasonsFor(set)), "")));
        if (!retention.notKept().isEmpty()) {
            ops.report().add(new Problem(ProblemCode.GONE_FOR_GOOD.word(), Problem.Severity.NOTE, "",
                    ProblemCode.GONE_FOR_GOOD.sentence(), ProblemCode.GONE_FOR_GOOD.remedy()));
        }
    }

    /** At the region's quota, no new set can end this refusal until something is deleted. */
    private void offerLongerMaxAge(Retention retention) {
        boolean isOnlyStale = !retention.refusals().isEmpty() && retention.refusals().stream().allMatch(p -> p.is(ProblemCode.STALE_SET));
        if (!isOnlyStale || retention.deleted().isEmpty()) {
            return;
        }
        List<Snapshot> snapshots = retention.sets().values().stream().flatMap(List::stream).toList();
        List<String> maxAge = SnapshotSets.maxAgeAllowing(SnapshotSets.of(ops.namedCluster(), snapshots), ops.now());
        String command = ops.commands().without("--yes", "--plan", "--max-age") + " " + CommandWords.quoted(maxAge);
        ops.report().add(Problem.note(ProblemCode.STALE_SET, "",
                "If new snapshots fail with " + AwsFailure.SNAPSHOT_QUOTA + ", pruning can make room. It deletes older backups although "
                        + "there is no recent one.", "Only in that case, review this plan: " + command));
    }

    @Override
    protected void fill(ObjectNode json) {
        ArrayNode sets = json.putArray("retention");
        view.ifPresent(shown -> shown.fill(sets));
    }

    @Override
    protected void table(PrintWriter out) {
        view.ifPresentOrElse(shown -> shown.print(new RowText(out, ops.console().hasColour(), ops.console().width())), () -> super.table(out));
    }

    public static void main(String[] args) {
        main(new PruneSnapshots(), args);
    }
}
