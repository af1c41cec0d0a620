package scripts.recovery;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Instance;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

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
    private final RebuildSources sources;
    private final Request request;
    private Optional<String> stateStore;

    /**
     * What the command line asks for.
     *
     * @param target the recovery point after --to
     * @param offersRebuilds false for a plain --yes, which only continues a confirmed rebuild
     * @param stopNodes the instances after --stop-node
     */
    public record Request(
            Optional<String> target, boolean offersRebuilds, List<String> stopNodes) {}

    public Examiner(
            ClusterStateLoader loader,
            BackupStores stores,
            NodeQueries queries,
            Databases databases,
            Request request,
            Console console) {
        this.sources = new RebuildSources(inspection, databases, new WalReader(queries, databases));
        this.request = request;
        this.cluster = loader.scope().cluster().orElseThrow();
        this.template = loader;
        this.session = loader.session();
        this.queries = queries;
        this.console = console;
        this.stateStore = Optional.of(stores.named(console.env())).filter(url -> !url.isEmpty());
    }

    /** The state at the start of a run. */
    public Diagnosis examine(Incident incident) {
        Diagnosis now = examine(List.of(), incident);
        EarlierRebuilds earlier = new EarlierRebuilds(now, incident, request.target());
        return earlier.endOutdatedConfirmations() ? examine(List.of(), incident) : now;
    }

    RebuildSources sources() {
        return sources;
    }

    /**
     * @param done the changes that the last step made
     */
    Diagnosis examine(List<PlannedChange> done, Incident incident) {
        Report findings = new Report("recover", console.time());
        ClusterStateLoader loader = template.reportingTo(findings);
        ClusterState state = read(loader);
        List<Instance> toStop = new ArrayList<>(state.facts().runningNodes(cluster));
        toStop.removeIf(node -> !request.stopNodes().contains(node.id()));
        toStop.removeIf(node -> incident.rebuilds().stopped.contains(node.id()));
        state = afterStop(state, toStop);
        Facts facts = state.facts();
        Collection<String> etcds = QuorumJudgement.etcds(state.index(), cluster);
        List<Node> nodes = queries.describe(facts.runningNodes(cluster), etcds);
        List<Node> apiNodes =
                queries.describe(session.queries().apiServerNodes(cluster), List.of());
        stateStore = stateStore.isPresent() ? stateStore : stateStoreOf(nodes);
        state = loader.withStore(state, stateStore.orElse(""));
        List<String> specified = QuorumJudgement.etcds(new Clusters(state.facts()), cluster);
        if (!etcds.containsAll(specified)) { // No volume or snapshot is left of one.
            nodes = queries.describe(facts.runningNodes(cluster), specified);
        }
        state.store().problems().forEach(findings::add);
        List<BackupStore> backups = state.store().backups();
        for (BackupStore store : backups) {
            BackupFindings.dangers(store, Problem.Severity.ERROR).forEach(findings::add);
        }
        facts = withRebuilt(state.facts(), nodes, incident);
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
        List<PlannedChange> changes =
                new ArrayList<>(Retag.unread(incident.retags(), facts, nodes));
        changes.addAll(done);
        Recovery recovery = RecoveryPlanner.plan(planning, changes, RecoveryPlanner.MAX_STEPS);
        List<Problem> problems = findings.problems();
        List<Problem> risks = risks(recovery.steps(), backups, problems);
        Diagnosis now =
                new Diagnosis(
                        cluster,
                        facts,
                        judged,
                        nodes,
                        apiNodes,
                        stateStore,
                        backups,
                        problems,
                        risks,
                        recovery,
                        RebuildPlan.NONE,
                        toStop);
        return withRebuilds(now, planning, changes, incident);
    }

    /** The plan shows what follows the stop, so that one confirmation covers both. */
    private static ClusterState afterStop(ClusterState state, List<Instance> nodes) {
        if (nodes.isEmpty()) {
            return state;
        }
        Map<String, Instance> instances = new HashMap<>(state.facts().instances());
        nodes.forEach(node -> instances.put(node.id(), node.stopped()));
        return new ClusterState(
                new Clusters(state.facts().withInstances(instances)), state.store());
    }

    /**
     * EC2 cannot show that a rebuild has filled empty volumes, but the members answer from them.
     */
    private Facts withRebuilt(Facts facts, List<Node> nodes, Incident incident) {
        Map<String, Instant> served = new HashMap<>(facts.served());
        Map<String, Content> contents = new HashMap<>(facts.contents());
        for (Rebuild done : incident.rebuilds().done()) {
            String etcd = done.etcd();
            if (nodes.stream().allMatch(node -> node.serves(etcd))) {
                served.put(etcd, console.time().instant());
                contents.keySet().removeIf(id -> facts.volume(id).orElseThrow().isTaggedFor(etcd));
            }
        }
        return facts.withServed(served).withContents(contents);
    }

    /** Replaces the usual steps for the etcd clusters that are rebuilt. */
    private Diagnosis withRebuilds(
            Diagnosis now, PlanningState planning, List<PlannedChange> done, Incident incident) {
        RebuildPlan plan =
                new RebuildPlanner(sources, queries, now, planning, incident).plan(request);
        if (plan.rebuilds().isEmpty()) {
            List<Problem> all = new ArrayList<>(now.risks());
            all.addAll(plan.risks());
            return now.with(plan, now.recovery(), all);
        }
        Set<String> others = new TreeSet<>();
        now.etcds().forEach(etcd -> others.add(etcd.etcd()));
        others.removeIf(plan::covers);
        Recovery rest = now.recovery().withoutSteps();
        if (!others.isEmpty()) {
            rest =
                    RecoveryPlanner.plan(
                            planning.selecting(others), done, RecoveryPlanner.MAX_STEPS);
        }
        List<Problem> risks = new ArrayList<>(plan.risks());
        risks.addAll(warnings(now.problems(), ProblemCode.IN_RECYCLE_BIN));
        risks.addAll(risks(rest.steps(), now.stores(), now.problems()));
        return now.with(plan, rest, risks.stream().distinct().toList());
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
                        "To restore it instead, add --to " + backup));
    }
}
