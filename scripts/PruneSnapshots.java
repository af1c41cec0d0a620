///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Delete snapshot sets according to a retention policy. Shows a plan first.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/inventory/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES retention/package-info.java

package scripts;

import account.Snapshot;
import account.Volume;

import change.Lookout;
import change.PlanOptions;
import change.PlanResult;
import change.PlanRunner;
import change.ProposedPlan;

import cluster.Facts;
import cluster.Plan;
import cluster.QuorumJudgement;

import command.ClusterOptions;
import command.ClusterState;
import command.ClusterStateLoader.ContentReader;
import command.Context;
import command.DurationForm;
import command.ReportingCommand;
import command.TextForm;

import ec2.Ec2Writer;

import inventory.Copies;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import scripts.retention.KeepOptions;
import scripts.retention.Recheck;
import scripts.retention.Retention;
import scripts.retention.RetentionReport;
import scripts.retention.RetentionRules;
import scripts.retention.RetentionRules.Situation;
import scripts.retention.RetentionView;
import scripts.retention.SnapshotPruner;

import store.BackupStores;
import store.StoreContents;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The only command that deletes backups. It decides which snapshot sets stay, and checks that again
 * before it deletes each of the others.
 */
@Command(
        name = "prune-snapshots",
        description = {
            "Delete snapshot sets according to a retention policy. Shows a plan first.",
            "Each snapshot set is deleted as a whole. Nothing is changed without --yes.",
            "Deletion is permanent, unless a Recycle Bin retention rule covers the snapshots."
        },
        exitCodeList = {
            "0:the plan was shown, all planned snapshot sets were deleted, or there is nothing to delete",
            "1:internal error, or JBang could not build the script",
            "2:usage error, or no --keep option was given",
            "20:refused: the cluster is unhealthy, no snapshot set is recent enough, --max-delete is exceeded, or the plan differs from "
                    + "--plan; nothing was changed",
            "21:only some snapshots were deleted; re-run the command to delete the rest",
            "22:AWS API error before any change was made",
            "130:interrupted; the report lists the changes that were made"
        },
        footer = {
            "  ./jbang prune-snapshots --cluster k8s.mycompany.tld --keep-hourly 24 --keep-daily 7 --keep-weekly 5",
            "  ./jbang prune-snapshots --cluster k8s.mycompany.tld --keep-within 7d --yes --plan 3f9a1c2b77aa"
        })
public final class PruneSnapshots extends ReportingCommand {
    private static final Duration DEFAULT_RETRY = Duration.ofHours(1);

    @Mixin private ClusterOptions.WholeCluster cluster;

    @Mixin private PlanOptions planOptions;

    @Mixin private BackupStores stores;

    @Mixin private KeepOptions keep;

    @Option(
            names = "--max-delete",
            paramLabel = "N",
            converter = TextForm.Amount.class,
            description =
                    "refuse if the plan deletes more than N snapshot sets (default: no limit)")
    private int maxDelete = Integer.MAX_VALUE;

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            defaultValue = "26h",
            description =
                    "refuse if the latest restorable snapshot set is older than this (default: ${DEFAULT-VALUE})")
    private Duration maxAge;

    @Option(
            names = "--deleted-cluster",
            description =
                    "delete all snapshot sets of an intentionally deleted cluster, except protected ones and those kept by a --keep option")
    private boolean isDeletedCluster;

    @Option(
            names = "--only-copies",
            description =
                    "delete only copies from another region or account, and refuse if the cluster runs here (default: on if the cluster "
                            + "has never run here, and its latest snapshot is a copy)")
    private boolean onlyCopies;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            description =
                    "retry throttled calls for this long, and do not start deleting a snapshot set that would take longer "
                            + "(default: retry for 1h; no other limit)")
    private Duration timeout;

    private Optional<RetentionView> view = Optional.empty();

    @Override
    protected void checkUsage(Context ops) {
        ops.namedCluster();
        if (keep.policy().isEmpty() && !isDeletedCluster) {
            throw ops.wrongUsage("specify a retention policy, such as --keep-daily 7");
        }
    }

    @Override
    protected Outcome run(Context ops) {
        ops.session().connection().backoff().retryFor(timeout == null ? DEFAULT_RETRY : timeout);
        ops.report().allowClusterWithoutVolumes();

        // Find out whether the cluster runs here, runs elsewhere, or was deleted.
        Facts seen = ops.session().queries().facts();
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfCluster(ops.namedCluster());
        Situation situation = situation(ops, seen, snapshots);
        refuseIfMissing(ops, situation, seen, snapshots);

        // Decide which snapshot sets stay, and whether anything forbids deleting the others.
        Optional<ClusterState> state =
                isDeletedCluster ? Optional.empty() : Optional.of(withStateStore(ops, seen));
        Facts facts = state.map(ClusterState::facts).orElseGet(() -> withAttachedNodes(ops, seen));
        RetentionRules rules =
                rules(ops, situation, facts, snapshots, state.map(ClusterState::store));
        Retention retention = rules.decide(ops, facts);
        view = Optional.of(new RetentionView(retention, ops.report(), isVerbose(), ops.console()));
        RetentionReport explanation = new RetentionReport(ops, retention);
        explanation.addCounts();

        // Refuse, show the plan, or delete. Only this step changes anything, and only with --yes.
        PlanResult result = showOrDelete(ops, facts, snapshots, rules, retention);
        explanation.addNotes();
        return result.outcomeOrThrow();
    }

    private Situation situation(Context ops, Facts seen, List<Snapshot> snapshots) {
        if (isDeletedCluster) {
            return Situation.DELETED_CLUSTER;
        }
        // In a backup region the latest snapshot is a copy, and any volumes are those of a drill.
        boolean receivesCopies =
                hasVolumes(ops, seen)
                        ? Copies.isAfterDrill(seen, ops.namedCluster(), snapshots)
                        : Copies.newestIfCopy(snapshots).isPresent();
        return onlyCopies || receivesCopies ? Situation.BACKUP_REGION : Situation.LIVE_CLUSTER;
    }

    private static boolean hasVolumes(Context ops, Facts facts) {
        return QuorumJudgement.clusters(facts).contains(ops.namedCluster());
    }

    /** Names the account and cluster on stderr, and refuses if the region lacks what is needed. */
    private void refuseIfMissing(
            Context ops, Situation situation, Facts seen, List<Snapshot> snapshots) {
        // Without a snapshot, only volumes can show that the name and the region are right.
        ops.names().clusters(seen, situation != Situation.BACKUP_REGION || snapshots.isEmpty());
        if (snapshots.isEmpty() && (isDeletedCluster || !hasVolumes(ops, seen))) {
            throw ops.names().refuseForWantOfVolumes();
        }
        if (situation == Situation.LIVE_CLUSTER && !hasVolumes(ops, seen)) {
            throw refuseLastCopy(ops, seen);
        }
    }

    /** The cluster may have been deleted by mistake, so only --deleted-cluster deletes its sets. */
    private static Foreseen refuseLastCopy(Context ops, Facts seen) {
        String name = ops.namedCluster();
        String why =
                name + " has snapshot sets but no volumes. They may be the only copy of its data";
        if (!ops.session().queries().withNodes(seen).nodes(name).isEmpty()) {
            String hint = "it still has nodes. Run verify-quorum-volumes";
            Problem lost = Problem.error(ProblemCode.CLUSTER_GONE, name, why, hint);
            return ops.refuse(List.of(lost), ops.commands().verify(name));
        }
        List<String> words = List.of("prune-snapshots", "--cluster", name, "--deleted-cluster");
        String deleteAll = ops.commands().of(words, ops.invocation().safetyOptions());
        ops.report().next(deleteAll);
        String hint = "if it was deleted intentionally: " + deleteAll;
        Problem gone = Problem.error(ProblemCode.CLUSTER_GONE, name, why, hint);
        return ops.refuse(List.of(gone), deleteAll);
    }

    /** A cluster exists while any of its nodes does, so every instance with a volume is read. */
    private static Facts withAttachedNodes(Context ops, Facts seen) {
        Set<String> attached =
                seen.volumes().stream()
                        .filter(volume -> volume.attachedTo().isPresent())
                        .map(Volume::id)
                        .collect(Collectors.toSet());
        return ops.session().queries().facts(attached);
    }

    /** Adds what the state store says of the etcd clusters and their members. */
    private ClusterState withStateStore(Context ops, Facts seen) {
        String stateStore = stores.named(ops.console().env());
        List<String> clusters = List.of(ops.namedCluster());
        ClusterState state =
                ops.loader().loadFleet(seen, clusters, stateStore, ContentReader.NONE).getFirst();
        state.store().problems().forEach(ops.report()::add);
        return state;
    }

    /**
     * Refuses an unknown --keep-set. Unless the cluster was deleted, checks the clock and KMS keys.
     */
    private RetentionRules rules(
            Context ops,
            Situation situation,
            Facts facts,
            List<Snapshot> snapshots,
            Optional<StoreContents> store) {
        keep.resolveNames(set -> ops.names().set(set, ops.namedCluster(), snapshots));
        Instant now = isDeletedCluster ? ops.report().startedAt() : ops.now();
        Set<String> unusableKeys = Set.of();
        if (!isDeletedCluster) {
            ops.loader().checkClock(snapshots, now);
            List<String> keys = snapshots.stream().map(Snapshot::kmsKey).toList();
            unusableKeys = ops.loader().unusableKeys(keys, facts, ops.namedCluster()).keySet();
        }
        boolean isUnreviewed = planOptions.isYes() && !planOptions.isNamed();
        return new RetentionRules(
                situation,
                keep.policy(),
                maxAge,
                maxDelete,
                onlyCopies,
                isUnreviewed,
                unusableKeys,
                store,
                now);
    }

    /** With --yes, it takes one snapshot set at a time: rechecks it, marks it, and deletes it. */
    private PlanResult showOrDelete(
            Context ops,
            Facts facts,
            List<Snapshot> snapshots,
            RetentionRules rules,
            Retention retention) {
        Plan plan = new Plan(retention.changes());
        ProposedPlan proposal =
                new ProposedPlan(facts, ops.namedCluster(), plan, retention.refusals(), List.of());
        Lookout lookout = new Lookout(ops.session().queries(), facts, Set.of());
        Ec2Writer writer = new Ec2Writer(ops.session().connection());
        SnapshotPruner pruner = new SnapshotPruner(plan.changes(), lookout, writer);

        Recheck recheck =
                new Recheck(
                        ops,
                        lookout,
                        pruner,
                        facts,
                        retention,
                        rules,
                        Optional.ofNullable(timeout));
        boolean reportsVolumes =
                switch (rules.situation()) {
                    case LIVE_CLUSTER -> true;
                    case BACKUP_REGION -> snapshots.isEmpty();
                    case DELETED_CLUSTER -> hasVolumes(ops, facts);
                };
        return new PlanRunner(ops, planOptions, reportsVolumes)
                .showOrApply(proposal, lookout, recheck, pruner);
    }

    @Override
    protected void fill(ObjectNode json) {
        ArrayNode sets = json.putArray("retention");
        view.ifPresent(shown -> shown.fill(sets));
    }

    @Override
    protected void table(PrintWriter out) {
        view.ifPresentOrElse(shown -> shown.print(out), () -> super.table(out));
    }

    public static void main(String[] args) {
        main(new PruneSnapshots(), args);
    }
}
