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

import change.HiddenEtcdOption;
import change.Lookout;
import change.PlanOptions;
import change.PlanResult;
import change.PlanRunner;
import change.ProposedPlan;

import cluster.Facts;
import cluster.Plan;

import command.ClusterOptions;
import command.Context;
import command.DurationForm;
import command.ReportingCommand;
import command.TextForm;

import ec2.Ec2Writer;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;

import scripts.retention.BackupRegion;
import scripts.retention.DeletedCluster;
import scripts.retention.KeepOptions;
import scripts.retention.LiveCluster;
import scripts.retention.PruningCase;
import scripts.retention.Recheck;
import scripts.retention.Retention;
import scripts.retention.RetentionReport;
import scripts.retention.RetentionView;
import scripts.retention.SnapshotPruner;
import scripts.retention.TimeLimit;

import store.BackupStores;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The only command that deletes backups. It decides which snapshot sets stay, and checks that again
 * before it deletes each of the others.
 */
@Command(
        name = "prune-snapshots",
        modelTransformer = HiddenEtcdOption.class,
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

    @Mixin private ClusterOptions.NamedCluster cluster;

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
                    "delete only copies from another region or account, and refuse if the cluster runs here (default: only if it "
                            + "has not run here, and its latest snapshot is a copy)")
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
        if (!ops.scope().etcds().isEmpty()) {
            throw ops.wrongUsage(
                    "--etcd is not supported: a snapshot set is always deleted with all of its etcd clusters");
        }
        if (keep.policy().isEmpty() && !isDeletedCluster) {
            throw ops.wrongUsage("specify a retention policy, such as --keep-daily 7");
        }
    }

    @Override
    protected Outcome run(Context ops) {
        ops.session().connection().backoff().retryFor(timeout == null ? DEFAULT_RETRY : timeout);
        ops.report().allowClusterWithoutVolumes();

        // The case says which snapshot sets stay, and when nothing may be deleted at all.
        PruningCase chosen = chooseCase(ops);
        Function<Facts, Retention> decide = current -> chosen.decide(current).atMost(maxDelete);
        Facts facts = chosen.facts();
        Retention retention = decide.apply(facts);
        view = Optional.of(new RetentionView(retention, ops.report(), isVerbose(), ops.console()));
        RetentionReport explanation = new RetentionReport(ops, retention);
        explanation.addCounts();

        // With --yes, it takes one snapshot set at a time: rechecks it, marks it, and deletes it.
        Plan plan = new Plan(retention.changes());
        Lookout lookout = new Lookout(ops.session().queries(), facts, Set.of());
        Ec2Writer writer = new Ec2Writer(ops.session().connection());
        SnapshotPruner pruner = new SnapshotPruner(plan.changes(), lookout, writer);
        TimeLimit limit = new TimeLimit(ops, Optional.ofNullable(timeout));
        Recheck recheck = new Recheck(ops, lookout, pruner, facts, retention, decide, limit);
        ProposedPlan proposal =
                new ProposedPlan(facts, ops.namedCluster(), plan, retention.refusals(), List.of());
        PlanRunner runner = new PlanRunner(ops, planOptions, chosen::expectsVolumes);
        PlanResult result = runner.showOrApply(proposal, lookout, recheck, pruner);
        explanation.addNotes();
        return result.outcomeOrThrow();
    }

    private PruningCase chooseCase(Context ops) {
        Facts seen = ops.session().queries().facts();
        if (isDeletedCluster) {
            return DeletedCluster.read(ops, seen, keep, planOptions, onlyCopies);
        }
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfCluster(ops.namedCluster());
        if (onlyCopies || BackupRegion.isRecognised(seen, ops.namedCluster(), snapshots)) {
            return BackupRegion.read(ops, seen, snapshots, keep, stores, maxAge);
        }
        return LiveCluster.read(ops, seen, snapshots, keep, stores, maxAge);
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
