package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Instance;
import cluster.Plan;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.Volume;

import sets.RecoveryPoint;

import steps.CommandStep;
import steps.NodeStep;
import steps.QuestionStep;
import steps.Recovery;
import steps.Step;

import store.BackupStore;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What EC2, S3 and the nodes say at one time, and the recovery steps from there.
 *
 * @param apiNodes the nodes that run only an API server
 * @param stateStore empty if neither the user nor a node names one
 * @param risks signs of newer data than the steps restore, which a person must accept
 * @param toStop the nodes after --stop-node. Everything else describes the state without them
 * @param recovery the steps for the etcd clusters that are not rebuilt
 */
public record Diagnosis(
        String cluster,
        Facts facts,
        List<EtcdCluster> etcds,
        List<Node> nodes,
        List<Node> apiNodes,
        Optional<String> stateStore,
        List<BackupStore> stores,
        List<Problem> problems,
        List<Problem> risks,
        Recovery recovery,
        RebuildPlan plan,
        List<Instance> toStop) {

    /** The same state with other steps. */
    Diagnosis with(RebuildPlan rebuilding, Recovery others, List<Problem> allRisks) {
        return new Diagnosis(
                cluster,
                facts,
                etcds,
                nodes,
                apiNodes,
                stateStore,
                stores,
                problems,
                allRisks,
                others,
                rebuilding,
                toStop);
    }

    List<Rebuild> rebuilds() {
        return plan.rebuilds();
    }

    /** With the launch time, a confirmation does not apply to the node's next boot. */
    List<String> stopKeys() {
        return toStop.stream().map(node -> "stop " + node.id() + " " + node.launchedAt()).toList();
    }

    /** Whether the plan has a step that a plain --yes does not confirm. */
    public boolean needsReview() {
        return hasRebuilds() || !toStop.isEmpty() || !risks.isEmpty();
    }

    boolean hasAlarm(String etcd, String name) {
        return nodes.stream().anyMatch(node -> node.hasAlarm(etcd, name));
    }

    /** Whether any etcd cluster refuses writes because of an alarm. */
    public boolean hasAlarm() {
        return etcds.stream()
                .anyMatch(e -> hasAlarm(e.etcd(), "NOSPACE") || hasAlarm(e.etcd(), "CORRUPT"));
    }

    /** Whether the plan repairs damaged members or the quota, and nothing else is wrong. */
    public boolean isRepair() {
        boolean areVolumesHealthy = etcds.stream().allMatch(etcd -> etcd.isAtHome(facts));
        return areVolumesHealthy && hasRebuilds() && new Causes(this).mayBeRepaired();
    }

    public boolean hasRebuilds() {
        return !rebuilds().isEmpty();
    }

    /** Throws if the recovery point that the operator named cannot be restored. */
    public void checkTarget() throws Halt {
        if (plan.refusal().isPresent()) {
            throw plan.refusal().get();
        }
    }

    /** What the operator must know about the rebuilds. */
    public List<Problem> notes() {
        return plan.notes();
    }

    /** The etcd clusters whose survivors could not be compared with the S3 backup. */
    List<String> notCompared() {
        return notes().stream()
                .filter(note -> note.is(ProblemCode.BACKUP_NOT_COMPARED))
                .map(Problem::resource)
                .toList();
    }

    /** The S3 backup that is ahead of the survivors of a rebuild. */
    public Optional<String> backupAhead() {
        return plan.risks().stream()
                .filter(risk -> risk.is(ProblemCode.BACKUP_NEWER))
                .findFirst()
                .flatMap(risk -> store(risk.resource()).flatMap(BackupStore::newest));
    }

    EtcdCluster etcd(String name) {
        return etcds.stream().filter(etcd -> etcd.etcd().equals(name)).findFirst().orElseThrow();
    }

    EtcdVersions versions(String etcd) {
        return new EtcdVersions(this, etcd);
    }

    long databaseBytes(String etcd) {
        return nodes.stream().mapToLong(node -> node.databaseBytes(etcd)).max().orElse(0);
    }

    public List<Step> steps() {
        return recovery.steps();
    }

    /** The worst result of the steps for each etcd cluster. */
    public List<RecoveryPoint> recoveryPoints() {
        Map<String, RecoveryPoint> worst = new LinkedHashMap<>();
        for (Step step : steps()) {
            for (RecoveryPoint point : step.recoveryPoints()) {
                worst.merge(point.etcd(), point, Diagnosis::worse);
            }
        }
        return List.copyOf(worst.values());
    }

    private static RecoveryPoint worse(RecoveryPoint one, RecoveryPoint other) {
        return other.loss().compareTo(one.loss()) > 0 ? other : one;
    }

    Optional<BackupStore> store(String etcd) {
        return stores.stream().filter(store -> store.etcd().equals(etcd)).findFirst();
    }

    boolean restoresQuorum(String etcd) {
        return steps().stream().anyMatch(step -> step.restoresQuorum(etcd));
    }

    /** The steps that create or retag volumes. */
    List<CommandStep.Change> changes() {
        return steps().stream()
                .filter(CommandStep.Change.class::isInstance)
                .map(CommandStep.Change.class::cast)
                .toList();
    }

    /** Warnings about new volumes whose size or type is not what their snapshot recorded. */
    public List<Problem> differingSettings() {
        return changes().stream()
                .flatMap(change -> change.proposal().restore().stream())
                .flatMap(restore -> restore.differingSettings().stream())
                .toList();
    }

    /**
     * Those of the snapshots that are pending, and whose contents can change the next steps.
     * Without a quorum, the survivors' data shows damage, membership changes and the start order.
     */
    List<String> pendingReads(Collection<Snapshot> snapshots) {
        boolean inspects =
                steps().stream()
                        .anyMatch(
                                step ->
                                        step instanceof CommandStep.Verify verify
                                                && verify.inspects());
        Set<String> read = new HashSet<>();
        for (EtcdCluster etcd : etcds) {
            boolean isInDoubt = inspects || endsWithQuestion() || serving(etcd).isEmpty();
            if (isInDoubt && !etcd.isAtHome(facts)) {
                etcd.claimsNotRetired().forEach(claim -> read.add(claim.volume().id()));
            }
        }
        return snapshots.stream()
                .filter(snapshot -> read.contains(snapshot.volume()))
                .filter(snapshot -> !snapshot.isCompleted() && !snapshot.isFailed())
                .map(Snapshot::id)
                .toList();
    }

    /** Whether the steps end by asking for a backup, because no snapshot set can be restored. */
    public boolean asksForBackup() {
        return steps().stream().anyMatch(RebuildPlanner::asksForBackup);
    }

    /** A question can only be the last step. */
    boolean endsWithQuestion() {
        return steps().stream().anyMatch(QuestionStep.class::isInstance);
    }

    /**
     * Covers the changes, the data loss and the risks, but not the steps that only save or read.
     */
    public String planId() {
        List<String> lines = new ArrayList<>(List.of(cluster));
        for (Step step : steps()) {
            if (step instanceof NodeStep onNodes) {
                lines.add(lines.size() + " " + onNodes.words() + onNodes.etcds());
            } else if (step instanceof CommandStep.Change change) {
                lines.add(lines.size() + " " + change.words() + List.of());
            }
        }
        recoveryPoints().forEach(point -> lines.add(point.etcd() + " " + point.loss()));
        rebuilds().forEach(rebuild -> lines.add(rebuild.key() + " " + rebuild.loss()));
        lines.addAll(stopKeys());
        risks.forEach(risk -> lines.add(key(risk)));
        return Plan.fingerprint(lines);
    }

    static String key(Problem risk) {
        return risk.code() + " " + risk.resource();
    }

    List<String> nodeIds() {
        return nodes.stream().map(Node::id).toList();
    }

    /** Every node that should run an API server. */
    List<Node> allNodes() {
        return Stream.concat(nodes.stream(), apiNodes.stream()).toList();
    }

    Optional<Node> holderOf(Volume volume) {
        return nodes.stream()
                .filter(node -> volume.attachedTo().equals(Optional.of(node.id())))
                .findFirst();
    }

    /** The members that wait on an empty volume alongside a serving quorum, as etcd/member. */
    public List<String> emptyMembers() {
        List<String> empty = new ArrayList<>();
        for (EtcdCluster etcd : etcds) {
            for (EtcdCluster.Member member : etcd.running(facts)) {
                Volume volume = member.volume().orElseThrow();
                boolean isEmpty =
                        holderOf(volume).filter(node -> node.hasMountedEmpty(volume)).isPresent();
                if (isEmpty && serving(etcd).size() >= etcd.quorum()) {
                    empty.add(etcd.etcd() + "/" + member.name());
                }
            }
        }
        return empty;
    }

    /** The running nodes that hold a member's volume. */
    List<String> holders(EtcdCluster etcd) {
        return etcd.running(facts).stream()
                .flatMap(member -> member.volume().flatMap(facts::runningHolderOf).stream())
                .toList();
    }

    /** The nodes on which etcd answers a read. */
    List<String> serving(EtcdCluster etcd) {
        return nodes.stream().filter(node -> node.serves(etcd.etcd())).map(Node::id).toList();
    }

    public boolean hasLeaders() {
        return etcds.stream().noneMatch(etcd -> serving(etcd).isEmpty());
    }

    /** The etcd clusters without a leader, or with a member that has its volume and is silent. */
    public List<EtcdCluster> silent() {
        return etcds.stream()
                .filter(e -> serving(e).isEmpty() || !serving(e).containsAll(holders(e)))
                .toList();
    }

    /** Says that healthy volumes do not make a healthy cluster here. */
    public String silence() {
        List<String> parts = new ArrayList<>();
        for (EtcdCluster etcd : silent()) {
            List<String> quiet = new ArrayList<>(holders(etcd));
            quiet.removeAll(serving(etcd));
            String where = " does not respond on " + String.join(", ", quiet);
            parts.add(etcd.etcd() + (serving(etcd).isEmpty() ? " has no leader" : where));
        }
        if (parts.isEmpty()) {
            parts.add("refuses writes");
        }
        return "The volumes are in place, but etcd " + String.join(" and ", parts) + ".";
    }

    /** Whether every node could be reached, and could ask its members. */
    public boolean isEveryMemberKnown() {
        for (EtcdCluster etcd : etcds) {
            if (nodes.stream().anyMatch(node -> node.state(etcd.etcd()) == Node.State.UNKNOWN)) {
                return false;
            }
        }
        return true;
    }

    public boolean runsAllApiServers() {
        return allNodes().stream().allMatch(Node::runsApiServer);
    }

    /** Whether no step is left, all members are serving, and all API servers are ready. */
    public boolean isUp() {
        return steps().isEmpty()
                && !hasRebuilds()
                && !hasAlarm()
                && silent().isEmpty()
                && allNodes().stream().allMatch(Node::isApiServerReady);
    }

    /** The highest revision that a member reports. */
    OptionalLong revision(String etcd) {
        return nodes.stream().flatMapToLong(node -> node.revision(etcd).stream()).max();
    }
}
