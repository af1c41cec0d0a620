package ec2;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import account.Deleted;
import cluster.Facts;
import account.Instance;
import account.Snapshot;
import account.Volume;
import cluster.VolumeHealth;
import process.Stop;

import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.DescribeSnapshotsRequest;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.InitializationStatusDetails;
import software.amazon.awssdk.services.ec2.model.InstanceStatus;
import software.amazon.awssdk.services.ec2.model.InstanceStatusSummary;
import software.amazon.awssdk.services.ec2.model.Reservation;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.VolumeAttachment;
import software.amazon.awssdk.services.ec2.model.VolumeStatusItem;
import software.amazon.awssdk.utils.DateUtils;
import cluster.Clusters;
import tags.ClusterTags;
import tags.CopiedTags;
import tags.EtcdTag;
import tags.LiveTags;
import tags.OwnTags;
import account.SnapshotRecord;
import aws.AwsFailure;
import aws.Connection;
import aws.FlatReply;
import aws.Pages;
import aws.Pages.Page;
import aws.Pages.PagedList;
import aws.Retries;

/** The one class that reads EC2. */
public final class Ec2Queries implements ClusterSearch {
    private static final Facts NOTHING = new Facts(List.of(), Map.of(), Map.of());
    private static final int PAGE = 500;
    /** EC2 sends no larger page (API reference, DescribeSnapshots and DescribeLockedSnapshots). */
    private static final int MOST_ITEMS = 1000;
    /** A search is long if it takes more pages. */
    private static final int FEW_PAGES = 3;
    /** EC2 takes up to 200 filter values in one request, in all filters together. */
    private static final int MOST_VALUES = 200;
    /** A volume has the status warning if it is degraded or severely degraded (EBS User Guide, "Volume status checks"). */
    private static final List<String> UNHEALTHY = List.of("impaired", "warning");

    private static final Pattern NO_DIGIT = Pattern.compile("\\D");
    private static final Pattern WILDCARD = Pattern.compile("[*?\\\\]");

    private final Ec2Client ec2;
    private final Connection connection;
    private final String region;
    private final boolean coversAllClusters;
    /** The result of the one complete search. Later changes are read by the ids of volumes and snapshots. */
    private volatile Optional<EtcdSnapshots> searched = Optional.empty();
    private volatile boolean hasSearchedLong;

    public Ec2Queries(Connection connection) {
        this(connection, false);
    }

    /** @param coversAllClusters whether the facts must also show clusters of which only nodes are left */
    public Ec2Queries(Connection connection, boolean coversAllClusters) {
        this.coversAllClusters = coversAllClusters;
        ec2 = connection.forReading();
        this.connection = connection;
        region = connection.region();
    }

    public Stop stop() {
        return connection.stop();
    }

    /** Like {@link #facts()} without records, for who reads all records anyway. */
    public Facts volumesAndNodes() {
        List<Volume> volumes = volumes();
        return around(volumes, volumes.stream().filter(Ec2Queries::isEtcd).toList(), NOTHING);
    }

    @Override
    public Facts facts(Set<String> also) {
        return facts(also, any -> { });
    }

    @Override
    public Facts facts(Consumer<Facts> beforeLongSearch) {
        return facts(Set.of(), beforeLongSearch);
    }

    private Facts facts(Set<String> also, Consumer<Facts> beforeLongSearch) {
        List<Volume> volumes = volumes();
        List<Volume> etcd = volumes.stream().filter(v -> isEtcd(v) || also.contains(v.id())).toList();
        List<Volume> perhapsBlank = etcd.stream().filter(v -> v.snapshot().isEmpty() || v.attachedTo().isEmpty()).toList();
        if (perhapsBlank.isEmpty()) {
            return withSnapshotsOfLostSources(around(volumes, etcd, NOTHING), etcd);
        }
        Supplier<EtcdSnapshots> firstPages = Connection.beside(() -> searched.orElseGet(() -> search(upTo(FEW_PAGES))));
        Facts facts = around(volumes, etcd, NOTHING);
        firstPages.get();
        if (searched.isEmpty()) {
            beforeLongSearch.accept(facts);
        }
        return withSnapshotsOfLostSources(facts.withSnapshots(recordsOf(perhapsBlank)), etcd);
    }

    /** A restore may have skipped later snapshots of the volume that it replaced. Without such a volume, this makes no call. */
    private Facts withSnapshotsOfLostSources(Facts facts, List<Volume> etcd) {
        Set<String> lost = new TreeSet<>();
        etcd.forEach(volume -> facts.sourceOf(volume).filter(facts::isGone).ifPresent(lost::add));
        lost.remove(SnapshotRecord.OF_COPY);
        return facts.withSnapshots(snapshotsOfVolumes(lost));
    }

    private EtcdSnapshots etcdSnapshots() {
        return searched.orElseGet(() -> search(page -> false));
    }

    private EtcdSnapshots search(Predicate<List<Snapshot>> isEnough) {
        Filter candidates = wildcards("tag-key", EtcdSnapshots.TAG_KEYS);
        // This filter excludes no candidate. moto 5.2.1 finds nothing for two tag keys, but uses only the last filter of a name.
        Filter tagged = wildcards("tag-key", List.of("*"));
        PagedList<Snapshot> list = Pages.read(connection, "searching snapshots in " + region, isEnough, token -> {
            Page<Snapshot> page = snapshotPage(token, candidates, tagged);
            return new Page<>(page.items().stream().filter(EtcdSnapshots::includes).toList(), page.nextToken());
        });
        EtcdSnapshots found = new EtcdSnapshots(list.items());
        if (list.isComplete()) {
            searched = Optional.of(found);
        }
        return found;
    }

    /** Makes the next read of a cluster's snapshots search the region again. */
    public void forgetSnapshots() {
        searched = Optional.empty();
    }

    /** Whether listing a set or a cluster's snapshots has taken many calls. */
    public boolean hasSearchedLong() {
        return hasSearchedLong;
    }

    private static boolean isEtcd(Volume volume) {
        return volume.exists() && Clusters.isEtcd(volume);
    }

    /**
     * Another look, through a filter by tag, since no change may rest on one reply alone. A reply that left volumes out would
     * make a restore tag new volumes beside live ones. EC2 takes wildcards in the values of filters (EC2 User Guide, "Filter
     * using the CLI or API").
     *
     * @param before what was seen before: nothing about a snapshot, a volume's status or a key is asked again
     * @param ids    volumes that are to be looked at whatever their tags
     */
    public Facts again(Facts before, Set<String> ids) {
        List<Volume> volumes = new ArrayList<>(volumes("rechecking the etcd volumes in " + region,
                wildcards("tag-key", List.of("*etcd*"))));
        Set<String> others = new TreeSet<>(ids);
        volumes.forEach(v -> others.remove(v.id()));
        volumes.addAll(volumes(others));
        return around(volumes, volumes.stream().filter(Volume::exists).toList(), before)
                .withTroubles(before.troubles()).withContents(before.contentsOnceTagged(volumes)).withServed(before.served())
                .withSpecified(before.specified()).withUnread(before.unread()).withSigns(before.signs());
    }

    /**
     * Adds the instances that hold these volumes or were seen before, and the snapshots that the volumes came from.
     */
    private Facts around(List<Volume> volumes, List<Volume> etcd, Facts before) {
        Map<String, Snapshot> known = before.snapshots();
        Set<String> seen = new TreeSet<>(before.instances().keySet());
        etcd.forEach(volume -> volume.attachedTo().ifPresent(seen::add));
        // The node of a volume that nobody holds may have moved to another zone. A node may also wait for a volume that is gone.
        boolean mayAnyNodeWait = etcd.stream().anyMatch(Ec2Queries::waitsForNode) || isAnyGone(etcd);
        boolean needsAllNodes = mayAnyNodeWait || etcd.stream().anyMatch(Ec2Queries::mayListTooFew);
        Map<String, Instance> instances = new HashMap<>();
        if (coversAllClusters || needsAllNodes) {
            instances.putAll(byId(nodes("running"), Instance::id));
            seen.removeAll(instances.keySet());
        }
        instances.putAll(instances(seen));
        return withOrigins(new Facts(volumes, instances, known), etcd);
    }

    private Facts withOrigins(Facts facts, List<Volume> etcd) {
        Set<String> unread = new TreeSet<>();
        for (Volume volume : etcd) {
            if (volume.snapshot().startsWith("snap-") && facts.originOf(volume).isEmpty()) {
                unread.add(volume.snapshot());
            }
        }
        return facts.withSnapshots(snapshots(unread)).withReadAt(stop().clock().instant());
    }

    /**
     * The snapshots that tell whether volumes from no snapshot may be blank. For volumes that are younger than a snapshot or a sibling,
     * untagged ones are read too, until each volume was seen in use.
     */
    private List<Snapshot> recordsOf(List<Volume> empty) {
        List<Snapshot> records = new ArrayList<>(records());
        records.addAll(untilSeenInUse(youngerThanTheirCluster(empty, records)));
        return records;
    }

    /** Enough snapshots of these volumes to show which of them were in use. This needs no search of the region. */
    public List<Snapshot> untilSeenInUse(List<Volume> volumes) {
        Map<String, Volume> byId = byId(volumes, Volume::id);
        return inBatches(byId.keySet(), batch -> untilSeenInUse("describing snapshots of etcd volumes in " + region, batch, byId));
    }

    /** The volumes of which a cluster was seen before they were made. */
    private static List<Volume> youngerThanTheirCluster(List<Volume> volumes, List<Snapshot> records) {
        Map<String, Instant> firstSeen = new HashMap<>();
        BinaryOperator<Instant> earlier = (a, b) -> a.isBefore(b) ? a : b;
        for (Snapshot record : records) {
            record.record().cluster().ifPresent(c -> firstSeen.merge(c, record.startAt(), earlier));
        }
        for (Volume volume : volumes) {
            ClusterTags.evidence(volume).forEach(c -> firstSeen.merge(c, volume.createdAt(), earlier));
        }
        List<Volume> younger = new ArrayList<>();
        for (Volume volume : volumes) {
            if (ClusterTags.evidence(volume).stream().anyMatch(c -> firstSeen.get(c).isBefore(volume.createdAt()))) {
                younger.add(volume);
            }
        }
        return younger;
    }

    /** The snapshots of these volumes, up to the page that shows the last volume in use. */
    private List<Snapshot> untilSeenInUse(String doing, List<String> ids, Map<String, Volume> volumes) {
        Set<String> unseen = new HashSet<>(ids);
        Predicate<List<Snapshot>> isEnough = page -> {
            for (Snapshot snapshot : page) {
                Volume volume = volumes.get(snapshot.volume());
                if (volume != null && SnapshotRecord.showsUse(snapshot, volume)) {
                    unseen.remove(volume.id());
                }
            }
            return unseen.isEmpty();
        };
        return described(doing, isEnough, filter("volume-id", ids));
    }

    private List<Volume> volumes() {
        return volumes("describing volumes in " + region);
    }

    /** Those of the volumes that EC2 shows. A filter is used, since naming an id that is gone fails. */
    public List<Volume> volumes(Collection<String> ids) {
        return inBatches(ids, batch -> volumes("describing " + String.join(", ", batch), filter("volume-id", batch)));
    }

    /** The volumes that were made from one of these snapshots. */
    public List<Volume> volumesFrom(Collection<String> snapshots) {
        return inBatches(snapshots, batch -> volumes("describing volumes created from " + String.join(", ", batch),
                filter("snapshot-id", batch)));
    }

    private List<Volume> volumes(String doing, Filter... filters) {
        return paged(doing, token -> {
            var reply = ec2.describeVolumes(r -> r.maxResults(PAGE).filters(filters).nextToken(token));
            return new Page<>(reply.volumes().stream().map(Ec2Queries::volume).toList(), reply.nextToken());
        });
    }

    /** The volumes of the region that EC2 calls impaired: it cannot read them, or it switched them off to protect their data. */
    @Override
    public List<Impairment> impaired() {
        return paged("describing impaired volumes in " + region, token -> {
            var reply = ec2.describeVolumeStatus(r -> r.maxResults(PAGE).nextToken(token)
                    .filters(filter("volume-status.status", UNHEALTHY)));
            return new Page<>(reply.volumeStatuses().stream().map(Ec2Queries::impairment).toList(), reply.nextToken());
        });
    }

    /** The same among these volumes. It fails if one of them is gone. */
    public List<Impairment> impaired(Collection<String> ids) {
        return inBatches(ids, batch -> ask("describing the status of " + String.join(", ", batch),
                () -> ec2.describeVolumeStatus(r -> r.volumeIds(batch).filters(filter("volume-status.status", UNHEALTHY)))
                        .volumeStatuses().stream().map(Ec2Queries::impairment).toList()));
    }

    private static Impairment impairment(VolumeStatusItem item) {
        if (item.volumeStatus() != null && "warning".equals(item.volumeStatus().statusAsString())) {
            return new Impairment(text(item.volumeId()), VolumeHealth.DEGRADED);
        }
        boolean isIoDisabled = item.volumeStatus() != null && item.volumeStatus().details().stream()
                .anyMatch(check -> "io-enabled".equals(check.nameAsString()) && "failed".equals(check.status()));
        return new Impairment(text(item.volumeId()), isIoDisabled ? VolumeHealth.IO_DISABLED : VolumeHealth.IMPAIRED);
    }

    /** Those of these instances whose system, instance or attached EBS status check fails. */
    public List<String> impairedInstances(List<String> ids) {
        return instancesWith(ids, Ec2Queries::failsAnyCheck);
    }

    private static boolean failsAnyCheck(InstanceStatus status) {
        return isImpaired(status.systemStatus()) || isImpaired(status.instanceStatus()) || hasStalledVolume(status);
    }

    /** Those of these instances on which some volume cannot complete I/O. EC2 does not say which. */
    public List<String> instancesWithStalledVolume(List<String> ids) {
        return instancesWith(ids, Ec2Queries::hasStalledVolume);
    }

    private static boolean hasStalledVolume(InstanceStatus status) {
        return status.attachedEbsStatus() != null && "impaired".equals(status.attachedEbsStatus().statusAsString());
    }

    private List<String> instancesWith(List<String> ids, Predicate<InstanceStatus> wanted) {
        return paged("describing the status of " + String.join(", ", ids), token -> {
            var reply = ec2.describeInstanceStatus(r -> r.instanceIds(ids).nextToken(token));
            List<String> page = reply.instanceStatuses().stream()
                    .filter(wanted)
                    .map(status -> text(status.instanceId())).toList();
            return new Page<>(page, reply.nextToken());
        });
    }

    private static boolean isImpaired(InstanceStatusSummary check) {
        return check != null && "impaired".equals(check.statusAsString());
    }

    /** How many percent of its data each volume has loaded that was made from a snapshot. Nothing if AWS does not tell. */
    public List<Long> loaded(List<String> ids) {
        try {
            return inBatches(ids, this::loadedOfBatch);
        } catch (AwsFailure untold) {
            return List.of();
        }
    }

    private List<Long> loadedOfBatch(List<String> ids) {
        String doing = "describing the status of " + String.join(", ", ids);
        var reply = ask(doing, () -> ec2.describeVolumeStatus(r -> r.volumeIds(ids)));
        List<Long> loaded = new ArrayList<>();
        for (VolumeStatusItem volume : reply.volumeStatuses()) {
            InitializationStatusDetails details = volume.initializationStatusDetails();
            if (details != null && details.progress() != null) {
                loaded.add(details.progress());
            }
        }
        return loaded;
    }

    /** The names of the zones that volumes can be made in. */
    public List<String> zones() {
        Filter ordinary = filter("zone-type", List.of("availability-zone"));
        var reply = ask("describing availability zones in " + region,
                () -> ec2.describeAvailabilityZones(r -> r.filters(ordinary)));
        return reply.availabilityZones().stream().map(z -> text(z.zoneName())).sorted().toList();
    }

    public Map<String, Instance> instances(Collection<String> ids) {
        String doing = "describing instances in " + region;
        List<Instance> found = inBatches(ids, batch -> instances(doing, filter("instance-id", batch)));
        return byId(found, Instance::id);
    }

    private List<Instance> instances(String doing, Filter... filters) {
        return paged(doing, token -> {
            var reply = ec2.describeInstances(r -> r.maxResults(PAGE).filters(filters).nextToken(token));
            List<Instance> page = new ArrayList<>();
            for (Reservation reservation : reply.reservations()) {
                reservation.instances().forEach(i -> page.add(instance(i, reservation.ownerId())));
            }
            return new Page<>(page, reply.nextToken());
        });
    }

    /** Whether a volume lists a member that no volume claims, or no etcd volume is left. */
    private static boolean isAnyGone(List<Volume> etcd) {
        Set<List<String>> listed = new HashSet<>();
        Set<List<String>> claimed = new HashSet<>();
        for (Volume volume : etcd) {
            String cluster = volume.tag(LiveTags.KUBERNETES_CLUSTER).orElse("");
            for (String key : volume.tags().keySet()) {
                if (EtcdTag.isKey(key)) {
                    claimed.add(List.of(cluster, key, EtcdTag.identity(volume.tags().get(key))));
                    EtcdTag.of(volume, EtcdTag.etcdOfKey(key)).ifPresent(
                            tag -> tag.members().forEach(member -> listed.add(List.of(cluster, key, member))));
                }
            }
        }
        return etcd.isEmpty() || !claimed.containsAll(listed);
    }

    /** Its tags may have been typed by hand. Only the nodes without a volume would show that its list is too short. */
    private static boolean mayListTooFew(Volume volume) {
        return !volume.snapshot().isEmpty() || volume.tags().entrySet().stream()
                .anyMatch(tag -> EtcdTag.isKey(tag.getKey()) && !tag.getValue().contains(","));
    }

    private static boolean waitsForNode(Volume volume) {
        return volume.attachedTo().isEmpty() && volume.tags().keySet().stream().anyMatch(EtcdTag::isKey);
    }

    /** The facts with every control-plane node of the region, also those that are stopped or hold no volume. */
    public Facts withNodes(Facts facts) {
        Map<String, Instance> all = new HashMap<>(facts.instances());
        nodes("pending", "running", "stopping", "stopped").forEach(node -> all.put(node.id(), node));
        return facts.withInstances(all);
    }

    /** The running nodes that have an API server and no etcd (kops v1.36.2, pkg/model/context.go). */
    public List<Instance> apiServerNodes(String cluster) {
        return running("describing API server nodes in " + region, "k8s.io/role/apiserver", cluster);
    }

    /** The running worker nodes (kops v1.36.2, pkg/model/context.go). */
    public List<Instance> workers(String cluster) {
        return running("describing worker nodes in " + region, "k8s.io/role/node", cluster);
    }

    private List<Instance> running(String doing, String role, String cluster) {
        List<Instance> found = instances(doing, filter("tag-key", List.of(role)),
                filter("tag:" + LiveTags.KUBERNETES_CLUSTER, List.of(cluster)), filter("instance-state-name", List.of("running")));
        return found.stream().filter(node -> cluster.equals(node.tags().get(LiveTags.KUBERNETES_CLUSTER))).toList();
    }

    /** What ssh needs to know about a running node. */
    public record NodeLogin(
            String instance,
            Optional<String> privateAddress,
            Optional<String> publicAddress,
            Optional<String> image) {}

    public List<NodeLogin> logins(Collection<String> instances) {
        return inBatches(instances, batch -> paged("describing instances in " + region, token -> {
            var reply = ec2.describeInstances(r -> r.maxResults(PAGE).filters(filter("instance-id", batch)).nextToken(token));
            List<NodeLogin> page = reply.reservations().stream().flatMap(reservation -> reservation.instances().stream())
                    .map(i -> new NodeLogin(i.instanceId(), Optional.ofNullable(i.privateIpAddress()),
                            Optional.ofNullable(i.publicIpAddress()), Optional.ofNullable(i.imageId())))
                    .toList();
            return new Page<>(page, reply.nextToken());
        }));
    }

    private List<Instance> nodes(String... states) {
        return instances("describing instances in " + region,
                filter("tag-key", List.of(LiveTags.ROLE_MASTER, LiveTags.ROLE_CONTROL_PLANE)),
                filter("instance-state-name", List.of(states)));
    }

    /** Those of the snapshots that still exist, whoever owns them. */
    public List<Snapshot> snapshots(Collection<String> ids) {
        return snapshots("describing snapshots in " + region, ids, List.of());
    }

    /**
     * A filter is used, since one id that is gone fails the whole call. MaxResults is not: EC2 may cut a page before it filters
     * (boto/boto3#1776), and would then page through all public snapshots. The ids limit the size of the response.
     */
    private List<Snapshot> snapshots(String doing, Collection<String> ids, List<String> restorableBy) {
        return inBatches(ids, batch -> paged(doing, token -> page(
                r -> r.restorableByUserIds(restorableBy).filters(filter("snapshot-id", batch)).nextToken(token))));
    }

    /** The snapshots of one set of one cluster, in whatever state. */
    public List<Snapshot> snapshotsOfSet(String set, String cluster) {
        List<Snapshot> found = described("describing snapshot set " + set,
                filter("tag:" + OwnTags.SET, List.of(set)), filter("tag:" + OwnTags.CLUSTER, List.of(cluster)));
        return found.stream().filter(s -> SnapshotRecord.isOfSet(s, set, cluster)).toList();
    }

    /** The same for all clusters; as of the search, if there was one. */
    public List<Snapshot> snapshotsOfSet(String set) {
        List<Snapshot> found = searched.map(EtcdSnapshots::all)
                .orElseGet(() -> described("describing snapshot set " + set, filter("tag:" + OwnTags.SET, List.of(set))));
        return found.stream().filter(s -> set.equals(s.tags().get(OwnTags.SET))).toList();
    }

    /** The same among the snapshots of these volumes, which needs no search of the region. */
    public List<Snapshot> snapshotsOfSet(String set, String cluster, Collection<String> volumes) {
        return snapshotsOfVolumes(volumes).stream().filter(s -> SnapshotRecord.isOfSet(s, set, cluster)).toList();
    }

    /** The snapshots of these volumes, whoever took them. */
    @Override
    public List<Snapshot> snapshotsOfVolumes(Collection<String> ids) {
        return inBatches(ids, batch -> described("describing the snapshots of volumes", filter("volume-id", batch)));
    }

    /** Every snapshot of ours that was taken, with our record, of a cluster's etcd volumes; as of the search, if there was one. */
    @Override
    public List<Snapshot> snapshotsOfCluster(String cluster) {
        if (searched.isPresent()) {
            return searched.get().recordedFor(cluster);
        }
        return new EtcdSnapshots(described("describing the snapshots of " + cluster,
                filter("tag:" + OwnTags.CLUSTER, List.of(cluster)))).recordedFor(cluster);
    }

    /** The facts with all that EC2 can tell of these clusters: their nodes, and their snapshots. */
    @Override
    public Facts withAllOf(List<String> clusters, Facts facts) {
        return withSnapshots(withNodes(facts), clusters);
    }

    /**
     * The facts with every snapshot that may hold data of these clusters, whoever took it. Its tags tell, or it is of a volume that
     * a cluster has or had, or a volume was made from it.
     */
    private Facts withSnapshots(Facts facts, List<String> clusters) {
        Facts recorded = facts.withSnapshots(clusters.stream().flatMap(cluster -> etcdSnapshots().of(cluster).stream()).toList());
        Set<String> origins = new TreeSet<>();
        for (Volume volume : facts.volumes()) {
            if (volume.snapshot().startsWith("snap-") && clusters.stream().anyMatch(c -> Clusters.hasTagsOfNode(c, volume))) {
                origins.add(volume.snapshot());
            }
        }
        origins.removeAll(recorded.snapshots().keySet());
        Facts all = recorded.withSnapshots(snapshots(origins));
        Clusters index = new Clusters(all);
        Set<String> volumes = new TreeSet<>();
        clusters.forEach(cluster -> volumes.addAll(index.everHad(cluster)));
        List<Snapshot> current = snapshotsOfVolumes(volumes);
        return all.withCurrent(current);
    }

    /** Those of the snapshots that the account may copy: its own, and others' that are shared with it. */
    public Set<String> mayCopy(List<String> snapshots) {
        List<Snapshot> found = snapshots("checking which snapshots can be copied", snapshots, List.of("self"));
        return found.stream().map(Snapshot::id).collect(Collectors.toSet());
    }

    /** The ids of the snapshots that nobody may delete yet. A lock that has expired stays in the list (API reference). */
    public Set<String> lockedSnapshots() {
        return lockEnds().keySet();
    }

    /** When each of those locks ends. The days of a lock count from the completion of its snapshot, so EC2 may not know that yet. */
    public Map<String, Instant> lockEnds() {
        Map<String, Instant> ends = new HashMap<>();
        paged("describing locked snapshots in " + region, token -> {
            var reply = ec2.describeLockedSnapshots(r -> r.maxResults(MOST_ITEMS).nextToken(token));
            return new Page<>(reply.snapshots(), reply.nextToken());
        }).stream().filter(lock -> !"expired".equals(lock.lockStateAsString())).forEach(lock -> {
            Instant earliest = Objects.requireNonNullElse(lock.lockCreatedOn(), Instant.EPOCH)
                    .plus(Objects.requireNonNullElse(lock.lockDuration(), 0), ChronoUnit.DAYS);
            ends.put(text(lock.snapshotId()), Objects.requireNonNullElse(lock.lockExpiresOn(), earliest));
        });
        return ends;
    }

    /** The images of the account that use one of these snapshots, by the snapshot. EC2 deletes none of these. */
    public Map<String, String> imagesOf(Collection<String> snapshots) {
        Map<String, String> images = new HashMap<>();
        inBatches(snapshots, batch -> paged("describing AMIs that use the snapshots", token -> {
            var reply = ec2.describeImages(r -> r.owners("self").includeDisabled(true).maxResults(PAGE).nextToken(token)
                    .filters(filter("block-device-mapping.snapshot-id", batch)));
            return new Page<>(reply.images(), reply.nextToken());
        })).forEach(image -> image.blockDeviceMappings().stream().filter(device -> device.ebs() != null)
                .forEach(device -> images.put(text(device.ebs().snapshotId()), text(image.imageId()))));
        return images;
    }

    /** Those of these snapshots that nobody may delete yet. No id is sent: AWS does not say how it answers for one without a lock. */
    public List<String> lockedOf(List<String> snapshots) {
        return snapshots.stream().filter(lockedSnapshots()::contains).toList();
    }

    /** Every snapshot of ours that belongs to a set, of one cluster or of all (empty). */
    public List<Snapshot> snapshotsOfSets(Optional<String> cluster) {
        Filter[] filters = Stream.concat(Stream.of(filter("tag-key", List.of(OwnTags.SET))),
                cluster.stream().map(c -> filter("tag:" + OwnTags.CLUSTER, List.of(c)))).toArray(Filter[]::new);
        List<Snapshot> found = described("describing all snapshot sets", filters);
        return cluster.map(new EtcdSnapshots(found)::recordedFor).orElse(found);
    }

    /**
     * All volumes and control-plane nodes, and the snapshots of all present and former etcd volumes, whoever took them. No filter
     * finds the untagged snapshots too, and a filter would save no call.
     */
    public Facts wholeRegion() {
        List<Volume> volumes = volumes();
        List<Volume> etcd = volumes.stream().filter(Ec2Queries::isEtcd).toList();
        Facts facts = withNodes(NOTHING.withVolumes(volumes));
        Map<String, Instance> instances = new HashMap<>(facts.instances());
        instances.putAll(instances(etcd.stream().flatMap(volume -> volume.attachedTo().stream())
                .filter(id -> !instances.containsKey(id)).distinct().toList()));
        return withOrigins(facts.withInstances(instances).withSnapshots(snapshotsOfEtcd(facts, etcd)), etcd);
    }

    private List<Snapshot> snapshotsOfEtcd(Facts seen, List<Volume> etcd) {
        List<Snapshot> all = paged("describing snapshots in " + region, token -> {
            Page<Snapshot> page = snapshotPage(token);
            return new Page<>(page.items().stream().map(SnapshotRecord::only).toList(), page.nextToken());
        });
        Predicate<Snapshot> isRelated = each -> EtcdSnapshots.includes(each) || !seen.createdFrom(each.id()).isEmpty();
        Set<String> volumes = new HashSet<>();
        etcd.forEach(volume -> volumes.add(volume.id()));
        all.stream().filter(isRelated).forEach(each -> volumes.add(each.source()));
        volumes.remove(SnapshotRecord.OF_COPY);
        return all.stream().filter(each -> volumes.contains(each.volume()) || isRelated.test(each)).toList();
    }

    /** The snapshots with our tags, or with a copy of a volume's etcd tag. Later searches use the result. */
    public List<Snapshot> records() {
        return etcdSnapshots().records();
    }

    /** What the Recycle Bin still has. */
    @Override
    public List<Deleted> recycled() {
        List<Deleted> all = new ArrayList<>(paged("listing volumes in the Recycle Bin of " + region, token -> {
            var reply = ec2.listVolumesInRecycleBin(r -> r.maxResults(PAGE).nextToken(token));
            return new Page<>(reply.volumes().stream().map(v -> new Deleted(present(v.volumeId(), "volumeId"),
                    text(v.availabilityZone()), "", text(v.snapshotId()), Objects.requireNonNullElse(v.size(), 0),
                    Objects.requireNonNullElse(v.createTime(), Instant.EPOCH), Objects.requireNonNullElse(v.recycleBinEnterTime(), Instant.MAX),
                    present(v.recycleBinExitTime(), "recycleBinExitTime"))).toList(),
                    reply.nextToken());
        }));
        all.addAll(paged("listing snapshots in the Recycle Bin of " + region, token -> {
            var reply = ec2.listSnapshotsInRecycleBin(r -> r.maxResults(PAGE).nextToken(token));
            return new Page<>(reply.snapshots().stream().map(s -> new Deleted(present(s.snapshotId(), "snapshotId"), "",
                    text(s.description()), text(s.volumeId()), 0, Instant.EPOCH, Objects.requireNonNullElse(s.recycleBinEnterTime(), Instant.MAX),
                    present(s.recycleBinExitTime(), "recycleBinExitTime"))).toList(),
                    reply.nextToken());
        }));
        return all;
    }

    private static <T> Predicate<T> upTo(int pages) {
        AtomicInteger read = new AtomicInteger();
        return page -> read.incrementAndGet() >= pages;
    }

    private List<Snapshot> described(String doing, Filter... filters) {
        return described(doing, page -> false, filters);
    }

    private Page<Snapshot> page(Consumer<DescribeSnapshotsRequest.Builder> request) {
        FlatReply reply = new FlatReply("snapshotSet");
        ec2.describeSnapshots(request.andThen(r -> r.overrideConfiguration(reply::receive)));
        return new Page<>(reply.page().items().stream().map(this::snapshot).toList(), reply.page().nextToken());
    }

    /** @param isEnough whether the pages up to this one tell all that is asked */
    private List<Snapshot> described(String doing, Predicate<List<Snapshot>> isEnough, Filter... filters) {
        PagedList<Snapshot> list = Pages.read(connection, doing, isEnough, token -> snapshotPage(token, filters));
        if (list.pages() > FEW_PAGES) {
            hasSearchedLong = true;
        }
        return list.items();
    }

    private Page<Snapshot> snapshotPage(String token, Filter... filters) {
        return page(r -> r.ownerIds("self").maxResults(MOST_ITEMS).filters(filters).nextToken(token));
    }

    private <T> T ask(String doing, Supplier<T> call) {
        return Retries.unthrottled(stop(), () -> connection.ask(doing, call));
    }

    private <T> List<T> paged(String doing, Function<String, Page<T>> page) {
        return Pages.read(connection, doing, read -> false, page).items();
    }

    private static <T> List<T> inBatches(Collection<String> ids, Function<List<String>, List<T>> call) {
        List<String> all = List.copyOf(ids);
        List<T> found = new ArrayList<>();
        for (int from = 0; from < all.size(); from += MOST_VALUES) {
            found.addAll(call.apply(all.subList(from, Math.min(from + MOST_VALUES, all.size()))));
        }
        return found;
    }

    private static <T> Map<String, T> byId(List<T> list, Function<T, String> id) {
        return list.stream().collect(Collectors.toMap(id, t -> t, (first, again) -> again));
    }

    /** Matches exactly these values. A backslash turns a wildcard into text (EC2 User Guide, "Filter using the CLI or API"). */
    private static Filter filter(String name, List<String> values) {
        return wildcards(name, values.stream().map(value -> WILDCARD.matcher(value).replaceAll("\\\\$0")).toList());
    }

    /** Only for patterns of our own. */
    private static Filter wildcards(String name, List<String> values) {
        return Filter.builder().name(name).values(values).build();
    }

    private static Volume volume(software.amazon.awssdk.services.ec2.model.Volume v) {
        return new Volume(present(v.volumeId(), "volumeId"), text(v.stateAsString()), text(v.availabilityZone()),
                present(v.createTime(), "createTime"),
                number(v.size()), text(v.volumeTypeAsString()), number(v.iops()), number(v.throughput()),
                Boolean.TRUE.equals(v.encrypted()), text(v.kmsKeyId()),
                text(v.snapshotId()).isEmpty() ? text(v.sourceVolumeId()) : v.snapshotId(),
                v.attachments().stream().map(Ec2Queries::attachment).toList(), tags(v.tags()));
    }

    private static Volume.Attachment attachment(VolumeAttachment a) {
        return new Volume.Attachment(text(a.instanceId()), text(a.device()), text(a.stateAsString()),
                a.attachTime() == null ? Instant.MAX : a.attachTime());
    }

    private static Instance instance(software.amazon.awssdk.services.ec2.model.Instance i, String owner) {
        String zone = i.placement() == null ? "" : text(i.placement().availabilityZone());
        String state = i.state() == null ? "" : text(i.state().nameAsString());
        return new Instance(present(i.instanceId(), "instanceId"), state, zone, text(i.rootDeviceName()), text(owner),
                tags(i.tags()), i.launchTime() == null ? Instant.MAX : i.launchTime());
    }

    /** The fields have the names of the EC2 API reference, "Snapshot". */
    private Snapshot snapshot(FlatReply.Item item) {
        Map<String, String> s = item.fields();
        boolean isCopy = SnapshotRecord.OF_COPY.equals(s.get("volumeId"));
        Map<String, String> tags = isCopy ? CopiedTags.corrected(item.tags(), text(s.get("description")), region) : item.tags();
        Instant start = DateUtils.parseIso8601Date(present(s.get("startTime"), "startTime"));
        return new Snapshot(present(s.get("snapshotId"), "snapshotId"), text(s.get("volumeId")), text(s.get("status")),
                percent(s.get("progress")), isCopy ? SnapshotRecord.startAtOfCopy(tags, start) : SnapshotRecord.startAt(tags, start),
                Integer.parseInt(s.getOrDefault("volumeSize", "0")), Boolean.parseBoolean(s.get("encrypted")), text(s.get("kmsKeyId")),
                s.getOrDefault("storageTier", "standard"), text(s.get("ownerId")), tags, text(s.get("statusMessage")));
    }

    static Map<String, String> tags(List<Tag> tags) {
        Map<String, String> values = new HashMap<>();
        tags.forEach(tag -> values.put(tag.key(), text(tag.value())));
        return values;
    }

    static int percent(String progress) {
        String digits = NO_DIGIT.matcher(text(progress)).replaceAll("");
        return digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    /** Nothing can be concluded from a resource that lacks its id or its time. */
    static <T> T present(T value, String element) {
        if (value == null) {
            throw SdkClientException.create("a resource in the response has no " + element);
        }
        return value;
    }

    static String text(String value) {
        return value == null ? "" : value;
    }

    static int number(Integer value) {
        return value == null ? 0 : value;
    }
}
