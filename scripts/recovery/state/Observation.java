package scripts.recovery.state;

import account.Instance;
import account.Snapshot;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.VolumeHealth;

import image.ClusterIdentity;

import report.Problem;

import restore.Proposals;
import restore.RestoreRequest.GuardOverride;

import scripts.recovery.state.MemberDisk.Kind;

import sets.DeletedData;

import store.BackupStore;

import tags.ClusterTags;
import tags.Generation;
import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What EC2, S3 and the nodes say at one time.
 *
 * @param generation the tag scheme that the operator named
 * @param apiNodes the nodes that run only an API server
 * @param comparisons by etcd cluster, unless its serving members could not be compared
 * @param leads by volume, of the members that may be ahead of a serving quorum
 * @param stateStore empty if neither the user nor a node names one
 * @param toStop the nodes after --stop-node. Everything else describes the state without them
 * @param leaving the nodes that are being terminated, and still run or hold an etcd volume. The
 *     same applies
 * @param record of the unfinished recovery, or a new one
 * @param damagedRecords the copies of a record that could not be read when this run began
 */
public record Observation(
        String cluster,
        Instant time,
        Optional<Generation> generation,
        Facts facts,
        List<EtcdCluster> etcds,
        List<Node> nodes,
        List<Node> apiNodes,
        Map<String, Comparison> comparisons,
        Map<String, Lead> leads,
        Optional<String> stateStore,
        List<BackupStore> stores,
        DeletedData.Bin recycleBin,
        List<Problem> problems,
        List<Node> toStop,
        List<Instance> leaving,
        RecoveryRecord record,
        List<Problem> damagedRecords) {

    public Observation with(List<Node> changed) {
        return with(facts, etcds, changed, leads, record);
    }

    public Observation withLeads(Map<String, Lead> found) {
        return with(facts, etcds, nodes, found, record);
    }

    /** The state that is expected once the volumes are like this. */
    public Observation expecting(Facts changed) {
        QuorumJudgement judgement = new QuorumJudgement(new Clusters(changed), cluster, generation);
        return with(changed, judgement.judge(Set.of()), nodes, leads, record);
    }

    /** The state that is expected once this volume is remounted, or else retired. */
    public Observation afterRepairing(String volume) {
        FailedVolume failed =
                FailedVolume.in(this).stream()
                        .filter(each -> each.id().equals(volume))
                        .findFirst()
                        .orElseThrow();
        RecoveryRecord later = RecordFile.copy(record);
        later.become(RecoveryRecord.Status.RUNNING);
        later.of(failed.etcd()).repairing(failed.repair());
        List<Node> restarted = new ArrayList<>(nodes);
        restarted.replaceAll(node ->
                node.holds(failed.volume()) ? node.without(failed.etcd(), failed.volume()) : node);
        Facts repaired =
                failed.mayRecover()
                        ? facts.withSign(volume, VolumeHealth.WORKS)
                        : failed.retirement().after(time);
        return with(facts, etcds, restarted, leads, later).expecting(repaired);
    }

    /** The state if these volumes have had their remount, and still fail. */
    public Observation afterFailedRemounts(List<FailedVolume> volumes) {
        RecoveryRecord later = RecordFile.copy(record);
        volumes.forEach(each ->
                later.of(each.etcd()).repairing(each.repair().in(VolumeRepair.Stage.REMOUNTED)));
        return with(facts, etcds, nodes, leads, later);
    }

    private Observation with(
            Facts newFacts,
            List<EtcdCluster> newEtcds,
            List<Node> newNodes,
            Map<String, Lead> newLeads,
            RecoveryRecord newRecord) {
        return new Observation(
                cluster,
                time,
                generation,
                newFacts,
                newEtcds,
                newNodes,
                apiNodes,
                comparisons,
                newLeads,
                stateStore,
                stores,
                recycleBin,
                problems,
                toStop,
                leaving,
                newRecord,
                damagedRecords);
    }

    public EtcdCluster etcd(String name) {
        return etcds.stream().filter(etcd -> etcd.etcd().equals(name)).findFirst().orElseThrow();
    }

    public List<String> etcdNames() {
        return etcds.stream().map(EtcdCluster::etcd).toList();
    }

    /** In the order of the members. */
    public List<MemberDisk> disks(String etcd) {
        return etcd(etcd).members().stream().map(member -> disk(etcd, member)).toList();
    }

    private MemberDisk disk(String etcd, EtcdCluster.Member member) {
        if (member.claims().isEmpty()) {
            return new MemberDisk(member.name(), Kind.MISSING, Optional.empty(), Optional.empty());
        }
        Volume volume = volumeOf(etcd, member).orElseThrow();
        Optional<Node> node =
                holderOf(volume)
                        .filter(holder -> holder.volume(volume).files().ifRead().isPresent())
                        .filter(any -> !facts.health(volume).fails());
        boolean isStoppedByUs = record.of(etcd).isStopped();
        Kind kind =
                node.map(holder -> new MemberHealth(etcd, member.name(), holder, volume))
                        .map(health -> MemberDisk.kindOf(health, isStoppedByUs))
                        .orElse(Kind.UNMOUNTED);
        return new MemberDisk(member.name(), kind, Optional.of(volume), node);
    }

    public Optional<MemberDisk> mounted(String etcd, String volume) {
        return disks(etcd).stream()
                .filter(disk -> disk.node().isPresent() && disk.volumeId().equals(volume))
                .findFirst();
    }

    /** The mounted volume from whose files this rebuild takes its data. */
    public Optional<MemberDisk> sourceOf(Rebuild rebuild) {
        String volume = rebuild.data().name().split(":")[0];
        return rebuild.salvage().flatMap(any -> mounted(rebuild.etcd(), volume));
    }

    /** The same, if its member can still run on those files. */
    public Optional<MemberDisk> liveSourceOf(Rebuild rebuild) {
        return sourceOf(rebuild).filter(disk -> disk.starts(rebuild.token()));
    }

    public Optional<BackupStore> store(String etcd) {
        return stores.stream().filter(store -> store.etcd().equals(etcd)).findFirst();
    }

    public EtcdVersions versions(String etcd) {
        return new EtcdVersions(this, etcd);
    }

    /** In the order of the members. */
    public List<MemberUrls> urls(String etcd) throws Halt {
        return MemberUrls.of(
                etcd(etcd),
                nodes.stream().flatMap(node -> node.member(etcd).flags().stream()).toList());
    }

    /** The size that the database is known to have at least. */
    public long databaseBytes(String etcd) {
        return nodes.stream()
                .flatMap(node -> node.member(etcd).status().ifRead().stream())
                .mapToLong(EtcdStatus::databaseBytes)
                .max()
                .orElse(0);
    }

    /** Of the control-plane nodes that answered. */
    public Stream<Machine> machines() {
        return nodes.stream().flatMap(node -> node.machine().ifRead().stream());
    }

    /** How the nodes were reached. Empty if none was. */
    public Optional<String> access() {
        return allNodes().stream()
                .flatMap(node -> node.machine().ifRead().stream())
                .map(Machine::access)
                .distinct()
                .reduce((one, other) -> one + "; " + other);
    }

    /** A sentence for each mounted volume that has not failed, and whose files are unknown. */
    public List<String> unreadVolumes() {
        List<String> unread = new ArrayList<>();
        for (EtcdCluster etcd : etcds) {
            for (EtcdCluster.Claim claim : etcd.claimsOfMembers()) {
                Volume volume = claim.volume();
                Optional<String> why =
                        holderOf(volume).flatMap(node -> node.volume(volume).whyUnread());
                if (why.isPresent() && !facts.health(volume).fails()) {
                    unread.add(
                            "%s could not read %s: %s"
                                    .formatted(
                                            volume.attachedTo().orElseThrow(),
                                            volume.id(),
                                            why.get()));
                }
            }
        }
        return unread;
    }

    /** Why no snapshot could be read. Empty if the failures concern only single ones. */
    public List<String> whySnapshotsAreUnread() {
        return problems.stream()
                .filter(problem ->
                        problem.is(ProblemCode.DATA_UNREAD) && problem.resource().isEmpty())
                .map(Problem::summary)
                .toList();
    }

    /** The highest revision that a member reports. */
    public OptionalLong revision(String etcd) {
        return nodes.stream().flatMapToLong(node -> node.member(etcd).revision().stream()).max();
    }

    public Commits commits(String etcd) {
        return new Commits(etcd(etcd), this);
    }

    /** Whether any etcd cluster refuses writes because of an alarm. */
    public boolean hasAlarm() {
        return etcdNames().stream().map(this::commits).anyMatch(Commits::hasAlarm);
    }

    public boolean acceptsWrites() {
        return etcdNames().stream().map(this::commits).allMatch(Commits::acceptsWrites);
    }

    public List<String> nodeIds() {
        return nodes.stream().map(Node::id).toList();
    }

    /** The running control-plane nodes, including those that are to be stopped. */
    public List<Node> asked() {
        return Stream.concat(nodes.stream(), toStop.stream()).toList();
    }

    /** The control-plane nodes that answered. */
    public List<Node> reachable() {
        return nodes.stream().filter(node -> node.failure().isEmpty()).toList();
    }

    /** Every node that should run an API server. */
    public List<Node> allNodes() {
        return Stream.concat(nodes.stream(), apiNodes.stream()).toList();
    }

    public Optional<Node> holderOf(Volume volume) {
        return nodes.stream().filter(node -> node.holds(volume)).findFirst();
    }

    /** The running nodes that hold a member's volume. */
    public List<String> holders(EtcdCluster etcd) {
        return etcd.members().stream()
                .flatMap(member -> volumeOf(etcd.etcd(), member).flatMap(facts::holderOf).stream())
                .filter(node -> ClusterTags.isNodeOf(cluster, node) && node.isRunning())
                .map(Instance::id)
                .toList();
    }

    /**
     * The volume that a member runs on. A spare can have the same tags, but etcd-manager uses a
     * volume that its node holds before it attaches another.
     */
    public Optional<Volume> volumeOf(String etcd, EtcdCluster.Member member) {
        Comparator<Volume> byUse =
                Comparator.comparing((Volume volume) -> isServing(etcd, volume))
                        .thenComparing(this::isMounted)
                        .thenComparing(volume -> holderOf(volume).isPresent())
                        .thenComparing(volume -> volume.attachedTo().isPresent());
        return member.claims().stream().map(EtcdCluster.Claim::volume).max(byUse);
    }

    private boolean isMounted(Volume volume) {
        return holderOf(volume).filter(node -> node.volume(volume).isMounted()).isPresent();
    }

    private boolean isServing(String etcd, Volume volume) {
        return isMounted(volume) && holderOf(volume).orElseThrow().member(etcd).serves();
    }

    /** The nodes on which etcd commits. */
    public List<Node> servingNodes(String etcd) {
        return nodes.stream().filter(node -> node.member(etcd).serves()).toList();
    }

    public List<String> serving(EtcdCluster etcd) {
        return servingNodes(etcd.etcd()).stream().map(Node::id).toList();
    }

    public boolean serves(String etcd) {
        return !servingNodes(etcd).isEmpty();
    }

    /** The nodes that answered, and do not run the etcd-manager of this etcd cluster. */
    public List<String> withoutManager(String etcd) {
        return reachable().stream()
                .filter(n -> n.member(etcd).manager().isEmpty())
                .map(Node::id)
                .toList();
    }

    /** The members that wait on an empty volume alongside a serving quorum, as etcd/member. */
    public List<String> emptyMembers() {
        List<String> empty = new ArrayList<>();
        for (EtcdCluster etcd : etcds) {
            for (EtcdCluster.Member member : etcd.running(facts)) {
                Volume volume = member.volume().orElseThrow();
                boolean isEmpty =
                        holderOf(volume).filter(node -> node.volume(volume).isEmpty()).isPresent();
                if (isEmpty && commits(etcd.etcd()).isQuorumSeen()) {
                    empty.add(etcd.etcd() + "/" + member.name());
                }
            }
        }
        return empty;
    }

    /** Whether a member serves from a volume that had failed. */
    public boolean servesAfterRemount(String etcd) {
        return disks(etcd).stream()
                .anyMatch(disk ->
                        disk.serves(etcd)
                                && record.of(etcd).volumeRepair(disk.volumeId()).isPresent());
    }

    /** Whether a later S3 backup or a higher revision shows that the etcd cluster has been up. */
    public boolean hasServedSinceConfirmation(String etcd) {
        long before = record.of(etcd).revisionBefore().orElse(0L);
        return hasBackupSinceConfirmation(etcd) || revision(etcd).orElse(0) > before;
    }

    public boolean hasBackupSinceConfirmation(String etcd) {
        Instant known =
                Instant.ofEpochMilli(
                        record.confirmation()
                                .backups()
                                .getOrDefault(etcd, record.confirmation().at()));
        return store(etcd).flatMap(BackupStore::newestAt).filter(known::isBefore).isPresent();
    }

    public boolean hasLeaders() {
        return etcdNames().stream().allMatch(this::serves);
    }

    /** The etcd clusters without a leader, or with a member that has its volume and is silent. */
    public List<EtcdCluster> silent() {
        return etcds.stream().filter(e -> !commits(e.etcd()).hasAllRunningMembers()).toList();
    }

    /** Says that healthy volumes do not make a healthy cluster here. */
    public String silence() {
        List<String> parts = new ArrayList<>();
        for (EtcdCluster etcd : silent()) {
            List<String> quiet = new ArrayList<>(holders(etcd));
            quiet.removeAll(serving(etcd));
            String where = " does not respond on " + String.join(", ", quiet);
            boolean hasLeader =
                    nodes.stream()
                            .anyMatch(node ->
                                    node.member(etcd.etcd()).is(NodeMember.Service.ONLY_READS));
            String outage = hasLeader ? " commits no write" : " has no leader";
            parts.add(etcd.etcd() + (serving(etcd).isEmpty() ? outage : where));
        }
        if (parts.isEmpty()) {
            String otherwise =
                    FailedVolume.in(this).isEmpty()
                            ? "has members with different data"
                            : FailedVolume.in(this).stream().allMatch(FailedVolume::commits)
                                    ? "still serves from it"
                                    : "lacks a member";
            parts.add(hasAlarm() ? "refuses writes" : otherwise);
        }
        String volumes =
                FailedVolume.in(this).isEmpty()
                        ? "The volumes are in place, but"
                        : "A volume has failed, and";
        return volumes + " etcd " + String.join(" and ", parts) + ".";
    }

    /** Whether every node could be reached, could ask its members, and could read their volumes. */
    public boolean isEveryMemberKnown() {
        for (EtcdCluster etcd : etcds) {
            if (nodes.stream()
                    .anyMatch(
                            node -> node.member(etcd.etcd()).state() == NodeMember.State.UNKNOWN)) {
                return false;
            }
        }
        return unreadVolumes().isEmpty();
    }

    /**
     * Whether an API server can write to main. One on a control-plane node uses only its own
     * member.
     */
    public boolean runsApiOnQuorum() {
        return Stream.concat(servingNodes("main").stream(), apiNodes.stream())
                .anyMatch(Node::runsApiServer);
    }

    /** Raft keeps every acknowledged write, unless a member was restored or has lost its data. */
    public boolean hasNewServingMember(String etcd) {
        Stream<Instant> ofVolumes =
                disks(etcd, disk -> disk.serves(etcd)).stream()
                        .map(disk -> disk.volume().orElseThrow().createdAt());
        Stream<Instant> ofDirectories =
                servingNodes(etcd).stream().flatMap(node -> node.member(etcd).joinedAt().stream());
        return Stream.concat(ofVolumes, ofDirectories)
                .anyMatch(time.minus(ClusterIdentity.KEPT_AFTER)::isBefore);
    }

    /** /readyz only reads, so it also passes while main commits nothing. */
    public boolean isApiUp() {
        return asked().stream().anyMatch(node -> node.member("main").serves())
                && Stream.concat(allNodes().stream(), toStop.stream())
                        .anyMatch(Node::isApiServerReady);
    }

    public boolean areApiServersReady() {
        return allNodes().stream().allMatch(Node::isApiServerReady);
    }

    /** Those that this recovery has started of these volumes, and that are worth waiting for. */
    public List<Snapshot> pendingSnapshotsOf(List<String> volumes) {
        return record.startedSets().stream()
                .flatMap(set -> facts.snapshotsOfSet(set).stream())
                .filter(each ->
                        volumes.contains(each.volume())
                                && each.isPending()
                                && !record.isStalled(each))
                .toList();
    }

    public Placement placement(String etcd) {
        return new Placement(etcd(etcd), this);
    }

    /** A rebuild may create volumes although no quorum runs. */
    public Proposals proposalsForRebuild() {
        Proposals.Options options = Proposals.Options.overriding(GuardOverride.FOR_REBUILD);
        return new Proposals(facts, cluster, List.of(), options);
    }

    public boolean hasAllMembers(String etcd) {
        return serving(etcd(etcd)).size() >= etcd(etcd).members().size();
    }

    /** The token of a quorum of the mounted volumes. No other etcd cluster can serve. */
    public Optional<String> quorumToken(String etcd) {
        List<String> tokens =
                disks(etcd).stream()
                        .map(disk -> disk.state().token())
                        .filter(token -> !token.isEmpty())
                        .toList();
        return tokens.stream()
                .filter(token -> Collections.frequency(tokens, token) >= etcd(etcd).quorum())
                .findFirst();
    }

    /** Oldest first. What a volume of another cluster has brought along is left out. */
    public List<Trashed> trashed(String etcd) {
        Optional<String> current = quorumToken(etcd);
        Map<String, Trashed> byToken = new TreeMap<>();
        for (MemberDisk disk : disks(etcd)) {
            String token = disk.state().token();
            if (token.isEmpty() || current.orElse(token).equals(token)) {
                disk.trashed().forEach(data -> byToken.merge(data.token(), data, Trashed::merge));
            }
        }
        return byToken.values().stream()
                .sorted(Comparator.comparing(Trashed::writtenAt).thenComparing(Trashed::movedAt))
                .toList();
    }

    /** The members whose own data keeps them out of the quorum. A begun switch is not a fault. */
    public List<MemberDisk> unfit(String etcd) {
        Optional<String> token =
                quorumToken(etcd).filter(any -> record.of(etcd).staged().isEmpty());
        List<MemberDisk> unfit = new ArrayList<>();
        for (MemberDisk disk : disks(etcd)) {
            boolean isForeign =
                    disk.is(Kind.MEMBER, Kind.LEFTOVERS)
                            && token.isPresent()
                            && !disk.starts(token.get());
            if (isForeign || disk.is(Kind.DAMAGED) || disk.differs(etcd)) {
                unfit.add(disk);
            }
        }
        return unfit;
    }

    /** The holders of the members that have data, and no known reason not to serve it. */
    public List<String> voters(String etcd) {
        List<String> voters = new ArrayList<>(holders(etcd(etcd)));
        boolean expectsPods = serves(etcd) && !record.of(etcd).isStopped();
        for (MemberHealth.Finding found : Causes.in(this).of(etcd)) {
            boolean isOff = found.cause() == Cause.POD_NOT_RUNNING && expectsPods;
            // The alarm CORRUPT can name any member, or all. Their hashes decide.
            boolean isOnlyNamed =
                    found.cause() == Cause.DAMAGED
                            && node(found.node())
                                    .filter(node ->
                                            node.member(etcd).serves()
                                                    && node.member(etcd).difference().isEmpty())
                                    .isPresent();
            if (isOff || found.cause().keepsMemberOut() && !isOnlyNamed) {
                voters.remove(found.node());
            }
        }
        disks(etcd).stream()
                .filter(disk -> disk.is(Kind.EMPTY))
                .forEach(disk -> voters.remove(disk.nodeId()));
        return voters;
    }

    /** How the members differ, if no majority of independent copies settles it. */
    public Optional<String> dispute(String etcd) {
        Optional<Lead> ahead =
                disks(etcd).stream()
                        .flatMap(disk -> lead(disk, Lead.Kind.COMMITTED).stream())
                        .findFirst();
        return commits(etcd)
                .split()
                .or(() ->
                        Optional.ofNullable(comparisons.get(etcd))
                                .flatMap(hashes ->
                                        hashes.dispute(nodes, disks(etcd), etcd(etcd).quorum())))
                .or(() -> ahead.map(Lead::evidence));
    }

    public Optional<Lead> lead(MemberDisk disk, Lead.Kind kind) {
        return disk.volume()
                .map(volume -> leads.get(volume.id()))
                .filter(lead -> lead.kind() == kind);
    }

    /** Whether several members serve, and it is unknown whether they have the same data. */
    public boolean lacksComparison(String etcd) {
        List<Node> serving = servingNodes(etcd);
        return serving.size() > 1
                && !(comparisons.containsKey(etcd) && comparisons.get(etcd).covers(serving));
    }

    public Optional<Node> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** The nodes whose API server can work, because it uses only the members on its own node. */
    public List<Node> servingEverything() {
        List<Node> working = new ArrayList<>(nodes);
        for (String etcd : etcdNames()) {
            working.removeIf(node ->
                    !node.member(etcd).serves() || node.member(etcd).difference().isPresent());
        }
        return working;
    }

    /**
     * Events are worth no wait and no question: by default they expire after an hour
     * (kube-apiserver 1.34.3, --event-ttl).
     */
    public static boolean isExpendable(String etcd) {
        return etcd.equals("events");
    }

    /** When it was created, among the members that run. Empty if none reports that. */
    public Optional<Instant> oldestDataDirectory(String etcd) {
        return nodes.stream()
                .flatMap(node -> node.member(etcd).joinedAt().stream())
                .min(Comparator.naturalOrder());
    }

    /** Whether the recovery has stopped the API servers, and none runs. */
    public boolean isApiHeld() {
        return record.hasStoppedApi() && allNodes().stream().noneMatch(Node::runsApiServer);
    }

    public List<MemberDisk> disks(String etcd, Predicate<MemberDisk> wanted) {
        return disks(etcd).stream().filter(wanted).toList();
    }
}
