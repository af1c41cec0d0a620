package account;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import tags.ClusterTags;
import tags.CopiedTags;
import tags.EtcdTag;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.ValueForms;

/**
 * What a snapshot's tags say of its source volume: our own tags, else the live tags that were copied onto the snapshot. Kops
 * looks at volumes only, so live tags on a snapshot do no harm. A part that nobody wrote down is empty.
 */
public record SnapshotRecord(
        Optional<String> set, Optional<String> cluster, Optional<String> etcd, Optional<String> member,
        Optional<List<String>> members, Optional<String> zone, Optional<String> kmsKey) {

    /** A volume that is still there after this time is in use: no cluster is without its API for so long unseen. */
    public static final Duration SETTLED = Duration.ofDays(7);
    /** What EC2 names as the volume of a copied snapshot. */
    public static final String OF_COPY = "vol-ffffffff";
    
    public static SnapshotRecord of(Map<String, String> tags) {
        Optional<String> live = isOurs(tags) ? Optional.empty() : etcdKey(tags);
        return new SnapshotRecord(
                tag(tags, OwnTags.SET),
                tag(tags, OwnTags.CLUSTER).or(() -> tag(tags, LiveTags.KUBERNETES_CLUSTER))
                        .or(() -> live.flatMap(any -> otherCluster(tags))),
                tag(tags, OwnTags.ETCD).or(() -> live.map(EtcdTag::etcdOfKey)),
                tag(tags, OwnTags.MEMBER).or(() -> copiedMember(tags, live)),
                members(tags, live),
                tag(tags, OwnTags.ZONE),
                tag(tags, OwnTags.KMS_KEY));
    }

    /** Teams remove KubernetesCluster from snapshots, so that the cluster cannot delete them. Two other tags name it too. */
    private static Optional<String> otherCluster(Map<String, String> tags) {
        List<String> named = ClusterTags.evidence(() -> tags).stream().distinct().toList();
        return named.size() == 1 ? Optional.of(named.get(0)) : Optional.empty();
    }

    /** Empty unless both the etcd cluster and the member were recorded. */
    public Optional<Membership> membership() {
        return etcd.flatMap(of -> member.map(name -> new Membership(of, name)));
    }

    /** Whether the tags say whose data it is, also once the volume is deleted. */
    public boolean isIdentified() {
        return cluster.isPresent() && membership().isPresent();
    }

    /** A part that nobody recorded contradicts nothing. */
    public boolean contradicts(String ofCluster, String ofEtcd, String ofMember) {
        boolean isOfCluster = cluster.orElse(ofCluster).equals(ofCluster);
        return !isOfCluster || !etcd.orElse(ofEtcd).equals(ofEtcd) || !member.orElse(ofMember).equals(ofMember);
    }

    private static Optional<String> copiedMember(Map<String, String> tags, Optional<String> etcdKey) {
        Optional<String> member = etcdKey.map(tags::get).map(EtcdTag::identity);
        return member.filter(name -> !name.isEmpty());
    }

    /** Whether our own tags tell the member, so that no copied tag is asked. */
    private static boolean isOurs(Map<String, String> tags) {
        return Stream.of(OwnTags.ETCD, OwnTags.MEMBER, OwnTags.MEMBERS).allMatch(key -> tag(tags, key).isPresent());
    }

    /** The key of the one etcd tag that was copied from the volume. Two of them tell nothing. */
    private static Optional<String> etcdKey(Map<String, String> tags) {
        List<String> keys = tags.keySet().stream().filter(key -> EtcdTag.isKey(key) && ValueForms.isEtcdName(EtcdTag.etcdOfKey(key))).toList();
        return keys.size() == 1 ? Optional.of(keys.get(0)) : Optional.empty();
    }

    private static Optional<List<String>> members(Map<String, String> tags, Optional<String> etcdKey) {
        Optional<String> recorded = tag(tags, OwnTags.MEMBERS);
        if (recorded.isPresent() || etcdKey.isEmpty()) {
            return recorded.map(list -> List.of(list.split(",")));
        }
        String etcd = EtcdTag.etcdOfKey(etcdKey.get());
        return EtcdTag.parse(etcd, tags.get(etcdKey.get())).filter(EtcdTag::isListed).map(EtcdTag::members);
    }

    /** The snapshot with no other tags than those that a record is read from, and with words that many snapshots share. */
    public static Snapshot only(Snapshot s) {
        Map<String, String> kept = new HashMap<>();
        for (Map.Entry<String, String> tag : s.tags().entrySet()) {
            String key = tag.getKey();
            if (key.startsWith(OwnTags.PREFIX) || key.startsWith("aws:") || LiveTags.isLive(key)) {
                kept.put(key.intern(), tag.getValue().intern());
            }
        }
        return new Snapshot(s.id(), s.volume().intern(), s.state().intern(), s.progress(), s.startAt(), s.sizeGib(),
                s.encrypted(), s.kmsKey().intern(), s.tier().intern(), s.account().intern(), kept, s.stateMessage());
    }

    static Optional<String> sourceVolume(Map<String, String> tags) {
        return tag(tags, OwnTags.SOURCE_VOLUME);
    }

    /** The zone of a copy need not be one in which the member has run. */
    public static boolean isZoneGuessed(Snapshot snapshot) {
        return isCopy(snapshot);
    }

    /** Whoever has made it. */
    public static boolean isCopy(Snapshot snapshot) {
        Map<String, String> tags = snapshot.tags();
        return snapshot.volume().equals(OF_COPY) || tags.containsKey(OwnTags.COPY_OF) || tags.containsKey(OwnTags.SOURCE_START_AT);
    }

    /** Whether it is a copy that copy-snapshots has not made. */
    public static boolean isCopyByOthers(Snapshot snapshot) {
        return snapshot.volume().equals(OF_COPY) && !snapshot.tags().containsKey(OwnTags.COPY_OF);
    }

    /** Of the data, by what was recorded. */
    public static Optional<String> etcdVersion(Snapshot snapshot) {
        return tag(snapshot.tags(), OwnTags.ETCD_VERSION);
    }

    /** Whether the snapshot shows that the volume is in use, since it was taken so long after the volume was made. */
    public static boolean showsUse(Snapshot snapshot, Volume volume) {
        return snapshot.source().equals(volume.id()) && !isOfVolumeAtRest(snapshot, volume) && !isMaybeEmpty(snapshot)
                && snapshot.startAt().isAfter(volume.createdAt().plus(SETTLED));
    }

    /** Whether it is of a snapshot set with which the operator has confirmed the cluster's data. */
    public static boolean isConfirming(Snapshot snapshot) {
        return snapshot.record().set().filter(set -> set.startsWith(OwnTags.CONFIRMING_SET)).isPresent();
    }

    /** The moment of the data: as copy-snapshots recorded it, else the StartTime of EC2. */
    public static Instant startAt(Map<String, String> tags, Instant startTime) {
        return sourceStartAt(tags).filter(at -> at.isBefore(startTime)).orElse(startTime);
    }

    /** The same for a copy, which somebody else may have made from the original. */
    public static Instant startAtOfCopy(Map<String, String> tags, Instant copiedAt) {
        return sourceStartAt(tags).or(() -> CopiedTags.runTime(tags)).filter(at -> at.isBefore(copiedAt)).orElse(copiedAt);
    }

    private static Optional<Instant> sourceStartAt(Map<String, String> tags) {
        try {
            return tag(tags, OwnTags.SOURCE_START_AT).map(Instant::parse);
        } catch (DateTimeParseException malformed) {
            return Optional.empty();
        }
    }

    /** Whether the snapshot is a copy without a record of the moment of its data, which is before the StartTime of the copy. */
    public static boolean hidesItsAge(Snapshot snapshot) {
        return snapshot.volume().equals(OF_COPY) && sourceStartAt(snapshot.tags()).isEmpty()
                && !CopiedTags.runTime(snapshot.tags()).equals(Optional.of(snapshot.startAt()));
    }

    public static boolean isOfSet(Snapshot snapshot, String set, String cluster) {
        return set.equals(snapshot.tags().get(OwnTags.SET)) && cluster.equals(snapshot.tags().get(OwnTags.CLUSTER));
    }

    /** Whether the set of the snapshot is being deleted. */
    public static boolean isMarked(Snapshot snapshot) {
        return OwnTags.PRUNING.equals(snapshot.tags().get(OwnTags.STATE));
    }

    public static boolean isOfRemovedEtcd(Snapshot snapshot) {
        return OwnTags.REMOVED.equals(snapshot.tags().get(OwnTags.STATE));
    }

    /** Whether its volume was made empty after its member had data, and nothing showed that it was filled since. */
    public static boolean isMaybeEmpty(Snapshot snapshot) {
        return snapshot.tags().containsKey(OwnTags.MAYBE_EMPTY);
    }

    /** Whether the snapshot was taken while the volume was attached to nothing, and holds all that was written until then. */
    public static boolean isOfVolumeAtRest(Snapshot snapshot, Volume volume) {
        return snapshot.tags().containsKey(OwnTags.AT_REST) && snapshot.source().equals(volume.id());
    }

    /** Whether snapshot-all took it while a node held the volume. */
    public static boolean isOfVolumeOnNode(Snapshot snapshot, Volume volume) {
        return snapshot.source().equals(volume.id()) && isOwn(snapshot) && !isOfVolumeAtRest(snapshot, volume);
    }

    /** Whether snapshot-all took it. Another tool may have copied our tags, and adds its own in a name space of AWS. */
    public static boolean isOwn(Snapshot snapshot) {
        Map<String, String> tags = snapshot.tags();
        String set = tags.getOrDefault(OwnTags.SET, "");
        boolean isRecorded = tags.containsKey(OwnTags.CLUSTER) && set.equals(tags.get(OwnTags.RUN));
        return isRecorded && tags.keySet().stream().noneMatch(key -> key.startsWith("aws:"));
    }

    private static Optional<String> tag(Map<String, String> tags, String key) {
        return Optional.ofNullable(tags.get(key)).filter(v -> !v.isEmpty() && !ValueForms.isIgnored(tags, key));
    }
}
