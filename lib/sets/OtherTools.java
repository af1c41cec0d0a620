package sets;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.Clusters;
import cluster.Facts;
import cluster.Ledger;

import report.Problem;

import sets.SnapshotSet.Part;

import tags.EtcdTag;
import tags.Membership;
import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Data Lifecycle Manager, AWS Backup and other tools snapshot the same volumes, each by itself, and
 * a set may have been cut short. What was taken since the newest whole set may be all that is left
 * of the writes in between. So it makes up a set, which has the id of its newest snapshot as its
 * name.
 */
public final class OtherTools {
    /** The volume of a member, and since when snapshots of other tools are newer than ours. */
    private record Source(Part part, Instant since) {}

    /** A tool takes the snapshots of all volumes within this time. */
    public static final Duration ONE_RUN = Duration.ofHours(1);

    private final String cluster;
    private final Facts facts;
    private final SavedData saved;
    private final MemberVolumes memberVolumes;

    /** By etcd cluster and volume. */
    private final Map<String, Map<String, Source>> sources = new TreeMap<>();

    private final Map<String, List<String>> members = new HashMap<>();

    /**
     * @param sets those of this collection
     * @param saved the snapshots of the cluster's volumes, whoever took them
     * @param facts with the volumes of the region, which show where a restore went back behind a
     *     snapshot
     */
    OtherTools(String cluster, List<SnapshotSet> sets, SavedData saved, Facts facts) {
        this.cluster = cluster;
        this.facts = facts;
        this.saved = saved;
        memberVolumes = new MemberVolumes(cluster, facts);
        for (SnapshotSet set : SnapshotSets.newest(sets)) {
            set.parts().forEach(part -> add(set.etcd(), part, part.snapshot().startAt()));
            members.put(set.etcd(), set.membersExpected());
        }
        recordedByOthers(Set.copyOf(sources.keySet()));
    }

    /** The only way to use one snapshot of several members, or one that nothing identifies. */
    public static String howToExport(String snapshot) {
        return "export the snapshot as an S3 backup, then run recover: inspect-snapshot "
                + snapshot
                + " --export s3://STATE_STORE --yes";
    }

    /**
     * Empty unless the name is that of another tool's snapshot set.
     *
     * @param done what only ours can be, such as "copied"
     */
    public static Optional<Problem> refusalOf(String name, List<Snapshot> ours, String done) {
        boolean isOurs =
                ours.stream()
                        .anyMatch(each ->
                                name.equals(each.id())
                                        || name.equals(each.tags().get(OwnTags.SET)));
        if (isOurs || !name.matches("snap-[0-9a-f]{8,17}")) {
            return Optional.empty();
        }
        return Optional.of(
                Problem.error(
                        ProblemCode.NO_SNAPSHOT,
                        name,
                        "Only snapshot sets of snapshot-all can be "
                                + done
                                + ". A name that begins with snap- refers to another tool's snapshots.",
                        "Use that tool, or take a new snapshot set with snapshot-all."));
    }

    /**
     * Snapshots without tags, such as those of an AMI, belong to the member that had the volume.
     *
     * @param replaces whether the volume may take the place of one that a set or tags name
     */
    private void addUntagged(MemberVolumes.Held held, boolean replaces) {
        Membership member = held.member();
        Optional<Snapshot> newest =
                newestOf(held.volume().id(), Instant.MAX)
                        .filter(each -> !each.record().isIdentified())
                        .filter(each ->
                                !each.record()
                                        .contradicts(cluster, member.etcd(), member.member()));
        if (newest.isPresent() && sourcesOf(member).isEmpty()) {
            Part part = new Part(member.member(), held.volume().zone(), newest.get());
            add(member.etcd(), part, Instant.MIN);
            members.putIfAbsent(member.etcd(), held.tag().members());
        } else if (newest.isPresent() && replaces) {
            replace(member, newest.get());
        }
    }

    private List<Source> sourcesOf(Membership member) {
        return sources.getOrDefault(member.etcd(), Map.of()).values().stream()
                .filter(source -> source.part.member().equals(member.member()))
                .toList();
    }

    private void add(String etcd, Part part, Instant since) {
        Source source = new Source(part, since);
        sources.computeIfAbsent(etcd, key -> new LinkedHashMap<>())
                .put(part.sourceVolume(), source);
    }

    /**
     * Where no set tells whose volume it was, the tags may, which other tools copied. So a member
     * is followed to a volume that took the place of the one in the newest set.
     */
    private void recordedByOthers(Set<String> known) {
        Map<Membership, Set<String>> volumes = new HashMap<>();
        for (Snapshot snapshot : saved.outsideSets()) {
            SnapshotRecord record = snapshot.record();
            boolean isOurs = record.cluster().equals(Optional.of(cluster));
            if (!isOurs
                    || record.membership().isEmpty()
                    || snapshot.source().equals(SnapshotRecord.OF_COPY)
                    || memberVolumes.isOfUnusedVolume(snapshot)) {
                continue;
            }
            Membership member = record.membership().get();
            String etcd = member.etcd();
            volumes.computeIfAbsent(member, key -> new HashSet<>()).add(snapshot.volume());
            if (volumes.get(member).size() > 1) {
                continue; // nobody knows which is right; the newest is the first
            }
            if (known.contains(etcd)) {
                replace(member, snapshot);
            } else {
                String zone = record.zone().orElse("");
                add(etcd, new Part(member.member(), zone, snapshot), Instant.MIN);
                record.members().ifPresent(names -> members.putIfAbsent(etcd, names));
            }
        }
    }

    /** The volume of the newest set goes on where it is snapshotted at the same times. */
    private void replace(Membership member, Snapshot newest) {
        for (Source source : sourcesOf(member)) {
            String former = source.part.sourceVolume();
            Instant last = newestOf(former, Instant.MAX).map(Snapshot::startAt).orElse(Instant.MIN);
            if (newest.startAt().isAfter(last.plus(ONE_RUN))) {
                sources.get(member.etcd()).remove(former);
                Part part = new Part(member.member(), source.part.zone(), newest);
                add(member.etcd(), part, source.since);
            }
        }
    }

    /** The newest snapshot that is newer than what the sets have of its volume. */
    Optional<Snapshot> newest() {
        // A blank volume must not hide the last snapshots of the one that was lost.
        memberVolumes.at(Instant.MAX).forEach(held -> addUntagged(held, false));
        Map<String, Volume> left = new HashMap<>(); // such a volume has newer data itself
        for (Volume volume : facts.volumes()) {
            if (volume.exists() && !volume.isInError()) {
                left.put(volume.id(), volume);
            }
        }
        Instant since =
                sources.values().stream()
                        .flatMap(ofEtcd -> ofEtcd.values().stream())
                        .map(Source::since)
                        .min(Comparator.naturalOrder())
                        .orElse(Instant.MAX);
        List<Snapshot> later =
                saved.all().stream().takeWhile(each -> each.startAt().isAfter(since)).toList();
        List<Snapshot> restored = later.isEmpty() ? List.of() : restored();
        for (Snapshot snapshot : later) {
            for (String etcd : sources.keySet()) {
                Map<String, Source> ofEtcd = sources.get(etcd);
                Source source = ofEtcd.get(snapshot.volume());
                Volume volume = left.get(snapshot.volume());
                if (source != null
                        && snapshot.startAt().isAfter(source.since)
                        && (volume == null || isOutOfReach(volume, snapshot, etcd))
                        && !isGivenUp(snapshot, ofEtcd.keySet(), restored)) {
                    return Optional.of(snapshot);
                }
            }
        }
        return Optional.empty();
    }

    private List<Snapshot> restored() {
        Set<String> origins =
                facts.volumes().stream().map(Volume::snapshot).collect(Collectors.toSet());
        return saved.all().stream().filter(each -> origins.contains(each.id())).toList();
    }

    /**
     * Whether its node runs in another zone than the volume, so that it only goes on from a
     * snapshot that holds all of it.
     */
    private boolean isOutOfReach(Volume volume, Snapshot snapshot, String etcd) {
        if (Clusters.holdsAll(facts, cluster, snapshot, volume)) {
            return !facts.runningNodes(cluster).isEmpty();
        }
        if (!facts.wasJustRead(snapshot, volume)) {
            return false;
        }
        String member = sources.get(etcd).get(volume.id()).part.member();
        Set<String> zones = Ledger.of(facts, cluster).zonesOfNode(etcd, member);
        return !zones.isEmpty() && !zones.contains(volume.zone());
    }

    /**
     * Whether a restore went back behind the snapshot, so that the etcd cluster went on without it.
     *
     * @param siblings the volumes of the etcd cluster's members
     * @param restored the snapshots that volumes were created from
     */
    private boolean isGivenUp(Snapshot snapshot, Set<String> siblings, List<Snapshot> restored) {
        List<Volume> fromOlder = new ArrayList<>();
        for (Snapshot other : restored) {
            boolean isOf = siblings.contains(other.source());
            if (isOf && other.startAt().isBefore(snapshot.startAt())) {
                fromOlder.addAll(facts.createdFrom(other.id()));
            }
        }
        for (Volume volume : fromOlder) {
            Optional<String> source = volume.tag(OwnTags.RUN).map(OwnTags::sourceOf);
            boolean isOfThisSet = source.equals(Optional.of(snapshot.id()));
            if (isOfThisSet || !volume.createdAt().isAfter(snapshot.startAt())) {
                continue;
            }
            boolean isOfMember = EtcdTag.isOn(volume) || source.isPresent();
            if (isOfMember) {
                return true;
            }
        }
        return false;
    }

    /** What was saved of each member up to this snapshot. */
    List<SnapshotSet> upTo(Snapshot last) {
        memberVolumes.at(last.startAt()).forEach(held -> addUntagged(held, true));
        List<SnapshotSet> sets = new ArrayList<>();
        for (String etcd : sources.keySet()) {
            List<Part> parts = new ArrayList<>();
            for (Source source : sources.get(etcd).values()) {
                Part part = source.part;
                newestOf(part.sourceVolume(), last.startAt())
                        .ifPresent(s -> parts.add(new Part(part.member(), part.zone(), s)));
            }
            List<String> names = members(etcd, parts);
            parts.removeIf(part -> isOfFewer(part, names) || isOfRemovedMember(part, names));
            sets.add(new SnapshotSet(last.id(), cluster, etcd, names, parts));
        }
        return sets;
    }

    /** Data from before members were added elects a leader without them. */
    private static boolean isOfFewer(Part part, List<String> members) {
        return part.snapshot().record().members().orElse(members).size() < members.size();
    }

    /** A tool may keep the last snapshot of a deleted volume for ever. */
    private static boolean isOfRemovedMember(Part part, List<String> members) {
        return !members.isEmpty() && !members.contains(part.member());
    }

    /** Members may have been added since the last whole set. */
    private List<String> members(String etcd, List<Part> parts) {
        List<String> names = members.getOrDefault(etcd, List.of());
        Instant newest = Instant.MIN;
        for (Part part : parts) {
            Optional<List<String>> recorded = part.snapshot().record().members();
            if (recorded.isPresent() && part.snapshot().startAt().isAfter(newest)) {
                newest = part.snapshot().startAt();
                names = recorded.get();
            }
        }
        return names;
    }

    private Optional<Snapshot> newestOf(String volume, Instant until) {
        return saved.bySource().getOrDefault(volume, List.of()).stream()
                .filter(snapshot -> !snapshot.startAt().isAfter(until))
                .filter(snapshot -> !memberVolumes.isOfUnusedVolume(snapshot))
                .findFirst();
    }
}
