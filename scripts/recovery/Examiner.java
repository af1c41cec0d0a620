package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;

import command.AwsSession;
import command.ClusterState;
import command.ClusterStateLoader;

import image.Inspection;

import report.Console;
import report.Report;

import restore.Proposal;
import restore.Proposals;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.SnapshotSets;

import steps.CommandStep;
import steps.PlanningState;
import steps.Recovery;
import steps.RecoveryPlanner;
import steps.Step;

import store.BackupFindings;
import store.BackupStore;
import store.BackupStores;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the cluster as {@code verify-quorum-volumes --inspect} does, and asks the nodes too. */
public final class Examiner {
    /** etcd-manager takes a backup this often. A smaller lead over a snapshot is not a decision. */
    private static final Duration BACKUP_INTERVAL = Duration.ofMinutes(15);

    /** One for the whole run, so that no snapshot is read twice. */
    private final Inspection inspection = Inspection.always();

    private final String cluster;
    private final ClusterStateLoader template;
    private final AwsSession session;
    private final NodeQueries queries;
    private final Console console;
    private Optional<String> stateStore;

    public Examiner(
            ClusterStateLoader loader, BackupStores stores, NodeQueries queries, Console console) {
        this.cluster = loader.scope().cluster().orElseThrow();
        this.template = loader;
        this.session = loader.session();
        this.queries = queries;
        this.console = console;
        this.stateStore = Optional.of(stores.named(console.env())).filter(url -> !url.isEmpty());
    }

    /** The state at the start of a run. */
    public Diagnosis examine(Incident incident) {
        return examine(List.of(), incident.retags());
    }

    /**
     * @param done the changes that the last step made
     * @param retags earlier tag changes, which etcd-manager may not have read yet
     */
    Diagnosis examine(List<PlannedChange> done, List<Retag> retags) {
        Report findings = new Report("recover", console.time());
        ClusterStateLoader loader = template.reportingTo(findings);
        ClusterState state = read(loader);
        Facts facts = state.facts();
        Collection<String> etcds = QuorumJudgement.etcds(state.index(), cluster);
        List<Node> nodes = queries.describe(facts.runningNodes(cluster), etcds);
        List<Node> apiNodes =
                queries.describe(session.queries().apiServerNodes(cluster), List.of());
        stateStore = stateStore.or(() -> stateStoreOf(nodes));
        state = loader.withStore(state, stateStore.orElse(""));
        state.store().problems().forEach(findings::add);
        List<BackupStore> backups = state.store().backups();
        for (BackupStore store : backups) {
            BackupFindings.dangers(store, Problem.Severity.ERROR).forEach(findings::add);
        }
        facts = state.facts();
        List<EtcdCluster> judged = loader.judge(facts, cluster);
        loader.checkRecycleBin(judged, cluster);
        PlanningState planning =
                new PlanningState(
                        facts,
                        cluster,
                        Set.of(),
                        loader.scope().generation(),
                        true,
                        inspection::proof,
                        console.time().instant());
        List<PlannedChange> changes = new ArrayList<>(Retag.unread(retags, facts, nodes));
        changes.addAll(done);
        Recovery recovery = RecoveryPlanner.plan(planning, changes, RecoveryPlanner.MAX_STEPS);
        List<Problem> problems = findings.problems();
        List<Problem> risks = risks(recovery.steps(), backups, problems);
        return new Diagnosis(
                cluster,
                facts,
                judged,
                nodes,
                apiNodes,
                stateStore,
                backups,
                problems,
                risks,
                recovery);
    }

    /** Leaves out the state store, whose URL may have to come from the nodes. */
    private ClusterState read(ClusterStateLoader loader) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Console silent = new Console(nowhere, nowhere, false, false, Map.of(), console.time());
        inspection.begin(session.connection(), silent, loader.report(), true);
        return loader.load(session.queries().facts(), cluster, "", inspection::withContents);
    }

    /** By default, kops puts etcd-manager's backup store below the state store. */
    private Optional<String> stateStoreOf(List<Node> nodes) {
        String suffix = "/" + cluster + "/backups/etcd/main";
        return nodes.stream()
                .flatMap(node -> node.backupStore("main").stream())
                .filter(url -> url.endsWith(suffix))
                .map(url -> url.substring(0, url.length() - suffix.length()))
                .findFirst();
    }

    private List<Problem> risks(List<Step> steps, List<BackupStore> backups, List<Problem> found) {
        List<Problem> risks = new ArrayList<>();
        if (!steps.isEmpty()) {
            risks.addAll(warnings(found, ProblemCode.NEWEST_SET));
        }
        for (Step step : steps) {
            for (RecoveryPoint point : step.recoveryPoints()) {
                if (point.loss() != DataLoss.NONE && step instanceof CommandStep.Change change) {
                    risks.addAll(leftBehind(change.proposal(), point));
                    risks.addAll(warnings(found, ProblemCode.IN_RECYCLE_BIN));
                    backups.forEach(store -> newerBackup(store, point).ifPresent(risks::add));
                }
            }
        }
        return risks.stream().distinct().toList();
    }

    private static List<Problem> warnings(List<Problem> problems, ProblemCode code) {
        return problems.stream()
                .filter(p -> p.code().equals(code.word()) && p.severity() != Problem.Severity.NOTE)
                .toList();
    }

    private List<Problem> leftBehind(Proposal proposal, RecoveryPoint point) {
        Facts facts = proposal.facts();
        Proposals proposals =
                new Proposals(
                        facts,
                        cluster,
                        SnapshotSets.withOtherTools(cluster, facts, Optional.empty()));
        String source = point.source().orElseThrow().name();
        return warnings(proposals.givenUp(source), ProblemCode.NEWEST_SET);
    }

    /** Only main counts, because nothing depends on the contents of events. */
    private static Optional<Problem> newerBackup(BackupStore store, RecoveryPoint point) {
        Instant limit = point.source().orElseThrow().at().plus(BACKUP_INTERVAL);
        boolean isOfMain = store.etcd().equals("main") && point.etcd().equals("main");
        if (!isOfMain
                || !point.survivors().isEmpty()
                || store.newestAt().filter(limit::isBefore).isEmpty()) {
            return Optional.empty();
        }
        String backup = store.newest().orElseThrow();
        return Optional.of(
                new Problem(
                        ProblemCode.BACKUP_NEWER.word(),
                        Problem.Severity.WARNING,
                        store.etcd(),
                        "The S3 backup " + backup + " is newer than the snapshots.",
                        "To restore it instead, see runbooks/restore-s3-backup.md, Procedure"));
    }
}
