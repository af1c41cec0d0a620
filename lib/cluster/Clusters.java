package cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

import account.Instance;
import account.MemberSnapshot;
import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;
import tags.Characters;
import tags.ClusterTags;
import tags.EtcdTag;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.VolumeName;

/**
 * To which kops cluster each etcd volume belongs. Three tags name the cluster and may disagree: KubernetesCluster,
 * kubernetes.io/cluster/CLUSTER and the end of Name. The cluster that most of the three name is taken. On a tie the cluster
 * that has nodes is taken, then the one that most volumes name. So one mistyped tag neither hides a volume nor makes up a cluster.
 *
 * <p>This is also the index by cluster: made once for a look at EC2, so that many clusters cost no more than their volumes.
 */
public final class Clusters {
    /** Where nodes attach etcd volumes (etcd-manager, pkg/volumes/aws/volumes.go). Volumes of pods have longer names. */
    private static final Set<String> DEVICES = Set.of("/dev/xvdu", "/dev/xvdv", "/dev/xvdx", "/dev/xvdy", "/dev/xvdz");

    private final Facts facts;
    private final Map<String, String> home;
    private final SortedSet<String> names;
    private final Set<String> withNodes;
    private final Map<String, List<Volume>> volumes;
    private final List<Volume> nobodys;
    private final SnapshotIndex snapshots;
    private final Map<List<String>, Integer> named;
    private final Recorded recorded;
    private Instant lastSeen = Instant.EPOCH;

    public Clusters(Facts facts) {
        this.facts = facts;
        home = new HashMap<>();
        names = new TreeSet<>();
        withNodes = new HashSet<>();
        volumes = new HashMap<>();
        nobodys = new ArrayList<>();
        named = new HashMap<>();
        snapshots = SnapshotIndex.of(LeftBehind.without(facts).snapshots());
        recorded = snapshots.recorded();
        saw(snapshots.newest());
        Set<String> replaced = new HashSet<>(); // zones in which nodes went on with other volumes
        for (Volume volume : facts.volumes()) {
            if (isUntagged(volume) && volume.attachedTo().isPresent()) {
                replaced.add(volume.zone());
            }
        }
        for (Volume volume : facts.volumes()) {
            boolean isLookedInto = facts.holderOf(volume).filter(holder -> !ClusterTags.hasRole(holder.tags())).isPresent();
            boolean isOnNoNode = volume.exists() && (volume.attachedTo().isEmpty() || isLookedInto);
            Optional<String> source = isOnNoNode && !isEtcd(volume) ? sourceOf(volume) : Optional.empty();
            if (source.isPresent() && mayHaveReplaced(volume, source.get(), replaced)) {
                recorded.addCopy(volume, source.get());
            }
        }
        List<Volume> etcd = new ArrayList<>();
        Map<String, Integer> weight = new HashMap<>();
        for (Volume volume : facts.volumes()) {
            if (!volume.exists()) {
                continue;
            }
            named.merge(nameAndCluster(volume), 1, Integer::sum);
            saw(volume.createdAt());
            if (isEtcd(volume) || isUnclaimed(volume)) {
                etcd.add(volume);
                ClusterTags.evidence(volume).forEach(cluster -> weight.merge(cluster, 1, Integer::sum));
            }
        }
        for (Instance node : facts.instances().values()) {
            withNodes.add(node.tags().getOrDefault(LiveTags.KUBERNETES_CLUSTER, ""));
        }
        etcd.forEach(volume -> index(volume, weight));
    }

    private Clusters(Clusters index, Facts facts) {
        this.facts = facts;
        withNodes = index.withNodes;
        home = index.home;
        names = index.names;
        volumes = index.volumes;
        nobodys = index.nobodys;
        snapshots = index.snapshots;
        named = index.named;
        recorded = index.recorded;
        lastSeen = index.lastSeen;
    }

    /** Adds one cluster's facts from the state store. The index does not depend on them, and sharing it keeps a fleet linear. */
    public Clusters withStore(Map<String, Instant> served, Map<String, List<MemberSpec>> members) {
        return new Clusters(this, facts.withServed(served).withSpecified(members));
    }

    /**
     * Whether a member may have gone on with the copy. Whoever went back in time on purpose needs no copy of what was given up,
     * but for the one that this restore made. A source that was saved once more went on itself.
     */
    private boolean mayHaveReplaced(Volume copy, String source, Set<String> replacedZones) {
        Optional<Snapshot> origin = facts.originOf(copy);
        Optional<String> retiredBy = facts.volume(source).flatMap(volume -> volume.tag(OwnTags.RETIRED_BY));
        if (retiredBy.isPresent()) {
            return retiredBy.map(OwnTags::sourceOf).equals(origin.map(Snapshot::record).flatMap(SnapshotRecord::set));
        }
        Instant copiedAt = facts.beganWith(copy).orElseThrow();
        return !replacedZones.contains(copy.zone()) && !facts.isSavedAfter(source, copiedAt);
    }

    /**
     * The volume whose data it has gone on with, as far as EC2 tells. A copy by CopyVolumes is as new as itself. One that was made
     * from a snapshot was used if it has the tags of a node, which other tools give to what they put in the place of a volume.
     */
    private Optional<String> sourceOf(Volume volume) {
        return facts.sourceOf(volume).filter(source -> source.equals(volume.snapshot()) || ClusterTags.hasRole(volume.tags()));
    }

    /** @param weight how many volumes of the region name each cluster */
    private void index(Volume volume, Map<String, Integer> weight) {
        List<String> evidence = ClusterTags.evidence(volume);
        Set<String> of = new LinkedHashSet<>(evidence);
        if (of.isEmpty() && volume.attachedTo().isEmpty() && !isUnclaimed(volume)) {
            nobodys.add(volume);
        }
        Optional<String> own = isUnclaimed(volume) ? recorded.ownerOf(volume.id()).map(Recorded.Owner::cluster)
                : plurality(evidence, weight).or(() -> ofHolder(facts, volume));
        if (own.isPresent()) {
            of.add(own.get());
            home.put(volume.id(), own.get());
            // Somebody may have deleted the etcd tags of all volumes, or every tag. Names are left then, or nodes.
            boolean isNamed = VolumeName.of(volume).isPresent() || EtcdTag.isOn(volume);
            if (isNamed || isUntagged(volume) || isUnclaimed(volume)) {
                names.add(own.get());
            }
        }
        of.forEach(cluster -> volumes.computeIfAbsent(cluster, key -> new ArrayList<>()).add(volume));
    }

    private void saw(Instant time) {
        lastSeen = time.isAfter(lastSeen) ? time : lastSeen;
    }

    /** The last time at which anything was made in the region. Now is no earlier. */
    public Instant lastSeen() {
        return lastSeen;
    }

    public Facts facts() {
        return facts;
    }

    /** The etcd volumes that name the cluster or are at home there, and detached ones that name none; in the order of ids. */
    public List<Volume> volumes(String cluster) {
        return Stream.concat(volumes.getOrDefault(cluster, List.of()).stream(), nobodys.stream())
                .sorted(Comparator.comparing(Volume::id)).toList();
    }

    /** The snapshots that were recorded for the cluster, as far as the facts hold them. */
    public List<Snapshot> records(String cluster) {
        return snapshots.ofCluster(cluster);
    }

    /** The same, for one etcd cluster. */
    public List<Snapshot> records(String cluster, String etcd) {
        return snapshots.ofEtcd(cluster, etcd);
    }

    /** The snapshots that name a member of the cluster, even if only by their Name tag. */
    public List<MemberSnapshot> memberSnapshots(String cluster) {
        return snapshots.ofMembers(cluster);
    }

    /** The ids of the volumes that the cluster has, of those that they were made of, and of all that snapshots recorded. */
    public SortedSet<String> everHad(String cluster) {
        SortedSet<String> ids = new TreeSet<>();
        records(cluster).forEach(record -> ids.add(record.source()));
        for (Volume volume : volumes(cluster)) {
            ids.add(volume.id());
            facts.originOf(volume).ifPresent(origin -> ids.add(origin.source()));
        }
        ids.remove(SnapshotRecord.OF_COPY);
        return ids;
    }

    /**
     * The etcd clusters that sets have snapshots of. Where there is no set, those of which anybody took snapshots. A set that was
     * taken after a loss lacks what was lost. So an etcd cluster is forgotten only after a week of such sets, and events never, since
     * kops makes it beside main.
     */
    Set<String> recordedEtcds(String cluster) {
        Set<String> etcds = new TreeSet<>(ofRecords(List.of("etcds", cluster), () -> savedEtcds(cluster)));
        etcds.removeIf(etcd -> isRemoved(cluster, etcd));
        return etcds;
    }

    /** Like {@link Facts#ofSnapshots}, for what depends only on {@link #records} and {@link #memberSnapshots}. */
    <T> T ofRecords(List<String> key, Supplier<T> value) {
        return snapshots.derived(key, value);
    }

    private Set<String> savedEtcds(String cluster) {
        List<Snapshot> recorded = new ArrayList<>(records(cluster));
        if (recorded.stream().anyMatch(SnapshotRecord::isOwn)) {
            recorded.removeIf(snapshot -> !SnapshotRecord.isOwn(snapshot) && !isOfEvents(snapshot));
        }
        Instant newest = Times.latest(recorded, Snapshot::startAt).orElse(Instant.MIN);
        Set<String> etcds = new TreeSet<>();
        for (Snapshot snapshot : recorded) {
            boolean isRecent = snapshot.startAt().plus(SnapshotRecord.SETTLED).isAfter(newest);
            if (isRecent || isOfEvents(snapshot)) {
                snapshot.record().etcd().ifPresent(etcds::add);
            }
        }
        if (memberSnapshots(cluster).stream().anyMatch(snapshot -> snapshot.member().etcd().equals("events"))) {
            etcds.add("events");
        }
        return etcds;
    }

    /** Whether an etcd cluster was removed on purpose. The spec decides, or else a tag on its last snapshot. */
    public boolean isRemoved(String cluster, String etcd) {
        if (EtcdTag.REQUIRED_ETCDS.contains(etcd)) {
            return false;
        }
        if (!facts.specified().isEmpty()) {
            return !facts.specified().containsKey(etcd);
        }
        return records(cluster, etcd).stream().filter(snapshot -> snapshot.tags().containsKey(OwnTags.SET))
                .max(Comparator.comparing(Snapshot::startAt))
                .filter(SnapshotRecord::isOfRemovedEtcd).isPresent();
    }

    private static boolean isOfEvents(Snapshot snapshot) {
        return snapshot.record().etcd().equals(Optional.of("events"));
    }

    /** Whether `kops update` finds another volume where it looks for this one: by Name and KubernetesCluster alone. */
    public boolean isNameTaken(Volume volume) {
        return volume.tag(LiveTags.NAME).isPresent() && named.getOrDefault(nameAndCluster(volume), 0) > 1;
    }

    private static List<String> nameAndCluster(Volume v) {
        return List.of(v.tag(LiveTags.NAME).orElse(""), v.tag(LiveTags.KUBERNETES_CLUSTER).orElse(""));
    }

    /** The clusters of the region, in the order of their names. */
    public SortedSet<String> names() {
        return names;
    }

    /** The clusters that have no etcd volume, although control-plane nodes of theirs are running. */
    public SortedSet<String> withOnlyNodes() {
        // A node that holds another cluster's volume may only have a mistyped tag.
        Set<String> holders = new HashSet<>();
        for (String cluster : names) {
            volumes.get(cluster).forEach(volume -> volume.attachedTo().ifPresent(holders::add));
        }
        SortedSet<String> clusters = new TreeSet<>();
        for (Instance node : facts.instances().values()) {
            String cluster = node.tags().getOrDefault(LiveTags.KUBERNETES_CLUSTER, "");
            // Other installers use the same role and cluster tags, and keep etcd on the node's own disk.
            boolean isOfKops = ControlPlane.isByKops(node, cluster) || !records(cluster).isEmpty();
            if (node.isRunning() && ClusterTags.hasRole(node.tags()) && isOfKops && !holders.contains(node.id())) {
                clusters.add(cluster);
            }
        }
        clusters.removeIf(cluster -> cluster.isBlank() || names.contains(Characters.trimmed(cluster)));
        return clusters;
    }

    public boolean isHome(Volume volume, String cluster) {
        return cluster.equals(home.get(volume.id()));
    }

    /** Whether the volume's tags name another cluster that exists. */
    public boolean namesAnother(Volume volume, String cluster) {
        return ClusterTags.evidence(volume).stream()
                .filter(named -> !named.equals(cluster) && names.contains(named))
                .anyMatch(other -> !isMisspelling(other, cluster));
    }

    /** Whether no node has that name, and all volumes that do were restored from the cluster's snapshots. */
    private boolean isMisspelling(String name, String cluster) {
        return !withNodes.contains(name) && volumes.get(name).stream()
                .allMatch(volume -> facts.recordOf(volume).flatMap(SnapshotRecord::cluster).equals(Optional.of(cluster)));
    }

    /**
     * Volumes of pods carry the cluster's tags too. An etcd volume has an etcd tag, a parked etcd tag or the Name of one. Or it
     * lost every tag, and is where nodes attach etcd volumes.
     */
    public static boolean isEtcd(Volume v) {
        boolean isParked = v.tags().keySet().stream().anyMatch(OwnTags::isParkedEtcdKey);
        return isParked || EtcdTag.isOn(v) || VolumeName.of(v).isPresent() || isUntagged(v);
    }

    /**
     * The member of this cluster whose volume it is, as snapshots of it recorded, where no tag names any, or where the etcd tag
     * names another one. The data itself tells best, where somebody read it. A record repeats the tags of its time. So only one that the Name agreed with stands against a tag.
     */
    public Optional<Membership> recordedMember(Volume volume, String cluster) {
        Optional<Membership> read = facts.memberByData(volume);
        if (read.isPresent()) {
            return read.filter(of -> !of.isClaimedBy(volume));
        }
        Optional<Membership> said = recorded.ownerOf(volume.id()).filter(of -> of.cluster().equals(cluster))
                .map(Recorded.Owner::member);
        Optional<Membership> named = VolumeName.of(volume).map(VolumeName::membership);
        boolean isAgainstName = named.isPresent() && !named.equals(said);
        boolean isAgainstTag = EtcdTag.isOn(volume) && !recorded.isConfirmed(volume);
        if (isAgainstName || isAgainstTag) {
            return Optional.empty();
        }
        return said.filter(of -> !of.isClaimedBy(volume));
    }

    /** Whether no tag names a cluster, and snapshots recorded the volume for this one. */
    public boolean isOnlyRecordedFor(Volume volume, String cluster) {
        return recorded.ownerOf(volume.id()).filter(of -> of.cluster().equals(cluster)).isPresent() && ClusterTags.evidence(volume).isEmpty();
    }

    /**
     * Whether no tag names a member any more, and snapshots recorded the volume as a member's last one. A restore says for itself
     * what it did to a volume.
     */
    boolean isUnclaimed(Volume volume) {
        return recorded.isLast(volume) && (!isEtcd(volume) || isUntagged(volume))
                && volume.tags().keySet().stream().noneMatch(OwnTags::isOwn);
    }

    /**
     * Whether nothing says which etcd volume it is, and it is attached as one. Who encrypts volumes anew may put clones without
     * tags in their place, and a rule may give these the tags of their node. Any other Name says that it is something else. On a
     * node that is no control-plane node it belongs to no cluster. A node may also have left one that has its tags. Its own disk has
     * them too, but comes from an image.
     */
    public static boolean isUntagged(Volume v) {
        // What a restore has left on a volume that it made live names it to no reader.
        boolean isRestored = v.hasTag(OwnTags.STATE, OwnTags.LIVE) && v.tag(OwnTags.RETIRED_BY).isEmpty();
        for (String key : v.tags().keySet()) {
            boolean isOfRestore = isRestored && OwnTags.isOwn(key);
            if (key.contains("etcd") && !isOfRestore) {
                return false;
            }
        }
        boolean isLeft = v.attachments().isEmpty() && v.snapshot().isEmpty() && ClusterTags.hasRole(v.tags());
        boolean isInPlace = isLeft || v.attachments().stream().anyMatch(a -> a.holds() && DEVICES.contains(a.device()));
        boolean isNamed = v.tag(LiveTags.NAME).isPresent() && !ClusterTags.hasRole(v.tags());
        return isInPlace && !isNamed && VolumeName.of(v).isEmpty();
    }

    /** Tools that put a clone in the place of a volume give it the tags of the node. So does EC2 with the node's own disk. */
    public static boolean hasTagsOfNode(String cluster, Volume volume) {
        return ClusterTags.isNodeOf(cluster, volume) && !isEtcd(volume);
    }

    /**
     * Whether it has the tags of a node, and may have been an etcd volume until its node went. Nothing tells of which etcd cluster. A
     * node's own disk comes from an image.
     */
    public static boolean isLeftByNode(Facts facts, String cluster, Volume volume) {
        boolean isFromImage = !volume.snapshot().isEmpty() && !volume.snapshot().startsWith("vol-")
                && facts.originOf(volume).filter(origin -> !SnapshotRecord.hidesItsAge(origin)).isEmpty();
        boolean isOnNode = facts.holderOf(volume).filter(node -> ClusterTags.isNodeOf(cluster, node)).isPresent();
        boolean mayBeOfEtcd = !isFromImage || volume.attachedTo().isPresent();
        return hasTagsOfNode(cluster, volume) && !isOnNode && mayBeOfEtcd;
    }

    /**
     * Whether the snapshot holds all that the volume does, which its node left behind in another zone. It was taken while nobody
     * wrote to the volume, and no node could since: the nodes are in other zones, and were there before.
     */
    public static boolean holdsAll(Facts facts, String cluster, Snapshot snapshot, Volume volume) {
        return volume.isFree() && SnapshotRecord.isOfVolumeAtRest(snapshot, volume) && facts.nodes(cluster).stream()
                .noneMatch(node -> node.launchedAt().isAfter(snapshot.startAt()) || node.zone().equals(volume.zone()));
    }

    /** The ids of all volumes and nodes that are still there of a kops cluster, whatever they are for. */
    public static List<String> traces(Facts facts, String cluster) {
        List<String> traces = new ArrayList<>();
        for (Volume volume : facts.volumes()) {
            boolean isOfCluster = ClusterTags.evidence(volume).contains(cluster) || volume.hasTag(OwnTags.CLUSTER, cluster);
            if (volume.exists() && isOfCluster) {
                traces.add(volume.id());
            }
        }
        for (Instance node : facts.instances().values()) {
            if (ClusterTags.names(cluster, node)) {
                traces.add(node.id());
            }
        }
        return traces;
    }

    private Optional<String> plurality(List<String> named, Map<String, Integer> weight) {
        Comparator<String> byVotes = Comparator.comparing(c -> named.stream().filter(c::equals).count());
        Comparator<String> byVolumes = Comparator.comparing(weight::get);
        return named.stream().distinct()
                .max(byVotes.thenComparing(withNodes::contains).thenComparing(byVolumes).thenComparing(Comparator.reverseOrder()));
    }

    private static Optional<String> ofHolder(Facts facts, Volume volume) {
        Optional<Instance> holder = facts.holderOf(volume);
        Optional<String> cluster = holder.map(i -> i.tags().get(LiveTags.KUBERNETES_CLUSTER));
        return isUntagged(volume) ? cluster.filter(c -> ClusterTags.isNodeOf(c, holder.orElseThrow())) : cluster;
    }
}
