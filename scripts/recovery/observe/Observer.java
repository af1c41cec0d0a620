package scripts.recovery.observe;

import account.Instance;
import account.Volume;

import aws.Connection;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;

import command.AwsSession;
import command.ClusterState;
import command.ClusterStateLoader;
import command.RecycleBinCheck;

import image.Inspection;

import output.Console;
import output.EtcdReport;

import report.Problem;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.Comparison;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.Silence;
import scripts.recovery.state.VolumeRepair;

import sets.DeletedData;

import store.BackupFindings;
import store.BackupStore;
import store.BackupStores;

import tags.EtcdTag;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Checks the cluster as {@code verify-quorum-volumes --inspect} does, and asks the nodes too. */
public final class Observer {

    private static final Duration USUAL_BOOT = Duration.ofMinutes(5);

    private final String cluster;
    private final ClusterStateLoader template;
    private final AwsSession session;
    private final NodeQueries queries;
    private final Console console;
    private final CachedReadings readings;
    private final List<String> stopNodes;
    private final Comparisons comparisons;
    private final FileChecks fileChecks;
    private final WalComparisons walComparisons;
    private final Terminations terminations;
    private Optional<String> stateStore;
    private Set<Silence> knownSilent = new HashSet<>();
    private boolean mayHaveOverlookedWrites;

    /**
     * @param stopNodes the instances after --stop-node
     */
    public Observer(
            ClusterStateLoader loader,
            BackupStores stores,
            NodeQueries queries,
            Databases databases,
            List<String> stopNodes,
            Console console) {
        this.readings = new CachedReadings(queries, databases, loader.session().connection());
        this.stopNodes = stopNodes;
        this.comparisons = new Comparisons(queries);
        this.fileChecks = new FileChecks(queries, console);
        this.walComparisons = new WalComparisons(queries, readings);
        this.terminations = new Terminations(loader.session().connection());
        this.cluster = loader.scope().cluster().orElseThrow();
        this.template = loader;
        this.session = loader.session();
        this.queries = queries;
        this.console = console;
        this.stateStore = Optional.of(stores.named(console.env())).filter(url -> !url.isEmpty());
    }

    public CachedReadings readings() {
        return readings;
    }

    /** The next observation hashes the members' data again. */
    public void forgetComparison(String etcd) {
        comparisons.forget(etcd);
    }

    /** The files on this volume are checked again if its member still does not start. */
    public void forgetFileChecks(String volume) {
        fileChecks.forget(volume);
    }

    public Observation observe(RecoveryRecord record, List<Problem> damagedRecords) {
        Set<String> unreadable = fileChecks.unreadableVolumes();
        Observation now = look(record, damagedRecords);
        boolean hasMetIoError = !unreadable.containsAll(fileChecks.unreadableVolumes());
        if (hasMetIoError) {
            now = look(record, damagedRecords);
        }
        while (dropLapsedSilences(now)) {
            now = look(record, damagedRecords);
        }
        Set<Silence> present = Silence.in(now);
        mayHaveOverlookedWrites =
                knownSilent.stream().filter(present::contains).anyMatch(Silence::mayHideWrites);
        knownSilent = present;
        return walComparisons.addTo(now);
    }

    /** Whether the last observation has only briefly asked a member that may commit by now. */
    public boolean mayHaveOverlookedWrites() {
        return mayHaveOverlookedWrites;
    }

    /** The next observation gives these members the full time again. */
    public void forgetSilence(Silence.Reason reason) {
        knownSilent.removeIf(silence -> silence.reason() == reason);
    }

    /** Returns whether a member was asked only briefly, for a reason that no longer holds. */
    private boolean dropLapsedSilences(Observation now) {
        Set<Silence> present = Silence.in(now);
        return knownSilent.removeIf(known -> known.continuesIn(now) && !present.contains(known));
    }

    private Observation look(RecoveryRecord record, List<Problem> damagedRecords) {
        queries.expectSilence(knownSilent);
        EtcdReport findings = new EtcdReport("recover", console.time());
        ClusterStateLoader loader = template.reportingTo(findings);
        ClusterState state = read(loader);
        List<Instance> named = new ArrayList<>(state.facts().runningNodes(cluster));
        named.removeIf(node -> !stopNodes.contains(node.id()) || record.hasForceStopped(node.id()));
        List<Instance> toStop = new ArrayList<>(named);
        state = afterStop(state, named);
        String permission = "autoscaling:DescribeAutoScalingGroups";
        List<Instance> leaving =
                new ArrayList<>(
                        terminations.among(
                                state.facts(),
                                cluster,
                                why -> loader.noteUnknown("", why, permission)));
        Facts present = state.facts();
        state = afterTermination(state, leaving);
        leaving.removeIf(node -> !Terminations.isInTheWay(node, present));
        Facts facts = state.facts();
        Collection<String> etcds = QuorumJudgement.etcds(state.index(), cluster);
        Supplier<ClusterState> withStore = beginReadingStore(loader, state);
        List<Node> nodes = queries.describe(facts.runningNodes(cluster), etcds);
        List<Node> apiNodes = queries.describeApiNodes(cluster);
        stateStore = stateStore.isPresent() ? stateStore : stateStoreOf(nodes);
        state = withStore.get();
        List<String> specified = QuorumJudgement.etcds(new Clusters(state.facts()), cluster);
        if (!etcds.containsAll(specified)) { // No volume or snapshot is left of one.
            nodes = queries.describe(facts.runningNodes(cluster), specified);
        }
        SnapshotOnlyEtcds snapshotOnly = new SnapshotOnlyEtcds(state, nodes);
        state = snapshotOnly.leftOut();
        state.store().problems().forEach(findings::add);
        List<BackupStore> backups = state.store().backups();
        for (BackupStore store : backups) {
            BackupFindings.dangers(store).forEach(findings::add);
        }
        nodes = new ArrayList<>(nodes);
        for (Node node : nodes) {
            if (stopNodes.contains(node.id()) && needsAnotherStop(node, facts, record)) {
                toStop.add(node.instance());
            }
        }
        facts = withRebuilt(afterStop(state, toStop).facts(), nodes, record);
        nodes.addAll(queries.describeSuspects(named, specified));
        facts =
                new VolumeSigns(
                                nodes,
                                record,
                                fileChecks.unreadableVolumes(),
                                session.queries(),
                                console.time().instant())
                        .addTo(facts);
        List<EtcdCluster> judged = loader.judge(facts, cluster);
        snapshotOnly.notes(judged).forEach(findings::add);
        // Also while etcd serves, so that a go-back shows no new copy after its confirmation.
        DeletedData.Bin recycleBin =
                new RecycleBinCheck(
                                loader, facts, state.store(), judged, unusedVolumes(nodes, facts))
                        .beforeRestore();
        for (EtcdCluster etcd : judged) {
            nodes.replaceAll(node -> VolumeSigns.explained(node, etcd));
        }
        List<Node> stopping =
                nodes.stream().filter(node -> toStop.contains(node.instance())).toList();
        nodes = nodes.stream().filter(node -> !stopping.contains(node)).toList();
        Map<String, Comparison> compared = new TreeMap<>();
        for (EtcdCluster etcd : judged) {
            Optional<Comparison> comparison = comparisons.of(etcd.etcd(), nodes);
            if (comparison.isPresent()) {
                compared.put(etcd.etcd(), comparison.get());
                nodes = comparison.get().marked(nodes, etcd.quorum());
            }
        }
        return fileChecks.addTo(
                new Observation(
                        cluster,
                        console.time().instant(),
                        loader.scope().generation(),
                        facts,
                        judged,
                        nodes,
                        apiNodes,
                        compared,
                        Map.of(),
                        stateStore,
                        backups,
                        recycleBin,
                        findings.problems(),
                        stopping,
                        leaving,
                        record,
                        damagedRecords));
    }

    /**
     * The first observation. Auto Scaling has often just launched a node, which would fail the
     * checks. If no other node answers either, the access is more likely at fault.
     */
    Observation observeOnceBooted(RecoveryRecord record) {
        Observation now = observe(record, List.of());
        List<String> booting =
                now.nodes().stream()
                        .filter(node ->
                                !node.machine().shows(Machine::hasBooted)
                                        && node.wasLaunchedWithin(USUAL_BOOT, now.time()))
                        .map(Node::id)
                        .toList();
        if (booting.isEmpty() || now.reachable().isEmpty()) {
            return now;
        }
        console.err().println("Waiting for " + String.join(" and ", booting) + " to boot");
        queries.awaitBoot(booting, USUAL_BOOT);
        return observe(record, List.of());
    }

    private static Set<String> unusedVolumes(List<Node> nodes, Facts facts) {
        return facts.volumes().stream()
                .filter(volume -> nodes.stream().anyMatch(node -> node.volume(volume).isUnused()))
                .map(Volume::id)
                .collect(Collectors.toSet());
    }

    /** Whether its volume hangs again after its stop, or could not be detached. */
    private static boolean needsAnotherStop(Node node, Facts facts, RecoveryRecord record) {
        boolean holdsStuckVolume =
                record.etcds().stream()
                        .flatMap(etcd -> etcd.volumeRepairs().stream())
                        .filter(repair -> repair.stage() == VolumeRepair.Stage.RETIRING)
                        .flatMap(repair -> facts.volume(repair.volume()).stream())
                        .anyMatch(volume -> node.holds(volume) && EtcdTag.isOn(volume));
        return holdsStuckVolume || node.hasHangingMount();
    }

    private static ClusterState afterTermination(ClusterState state, List<Instance> nodes) {
        return nodes.isEmpty()
                ? state
                : new ClusterState(
                        new Clusters(Terminations.without(nodes, state.facts())), state.store());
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
    private Facts withRebuilt(Facts facts, List<Node> nodes, RecoveryRecord record) {
        Map<String, Instant> served = new HashMap<>(facts.served());
        Map<String, Content> contents = new HashMap<>(facts.contents());
        for (Rebuild done : record.finishedRebuilds()) {
            String etcd = done.etcd();
            if (nodes.stream().allMatch(node -> node.member(etcd).serves())) {
                served.put(etcd, console.time().instant());
                contents.keySet().removeIf(id -> facts.volume(id).orElseThrow().isTaggedFor(etcd));
            }
        }
        return facts.withServed(served).withContents(contents);
    }

    /** Leaves out the state store, whose URL may have to come from the nodes. */
    private ClusterState read(ClusterStateLoader loader) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Console silent = new Console(nowhere, nowhere, false, false, Map.of(), console.time());
        Facts facts = session.search().facts();
        Inspection inspection = readings.inspection();
        inspection.begin(session.connection(), silent, loader.report(), true);
        return loader.load(facts, cluster, "", inspection::withContents);
    }

    /** Every step waits for S3 and for the nodes, so they are read at once if the URL is known. */
    private Supplier<ClusterState> beginReadingStore(
            ClusterStateLoader loader, ClusterState state) {
        Supplier<ClusterState> read = () -> loader.withStore(state, stateStore.orElse(""));
        return stateStore.isPresent() ? Connection.beside(read) : read;
    }

    /** By default, kops puts etcd-manager's backup store below the state store. */
    private Optional<String> stateStoreOf(List<Node> nodes) {
        String suffix = "/" + cluster + "/backups/etcd/main";
        return nodes.stream()
                .flatMap(node -> node.member("main").backupStore().stream())
                .filter(url -> url.endsWith(suffix))
                .map(url -> url.substring(0, url.length() - suffix.length()))
                .findFirst();
    }
}
