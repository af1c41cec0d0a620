package sets;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import account.Snapshot;
import cluster.EtcdCluster;
import tags.EtcdTag;
import tags.Membership;
import tags.OwnTags;
import tags.Worded;
import cluster.Facts;
import cluster.SnapshotSource;
import cluster.Verdict;
import sets.SnapshotPlan.Source;
import account.SnapshotRecord;
import cluster.Times;

/** The snapshots of one etcd cluster in one set, and whether they could bring its quorum back. */
public record SnapshotSet(String set, String cluster, String etcd, List<String> membersExpected, List<Part> parts) {

    /** One volume's snapshot, and the member and zone that were recorded for it. */
    public record Part(String member, String zone, Snapshot snapshot) {
        public String sourceVolume() {
            return snapshot.source();
        }
    }

    /** Judged from worst to best. */
    public enum Verdict implements Worded {
        /** EC2 gave up on a snapshot, and no other snapshot stands in its place. */
        FAILED,
        /**
         * A member has no snapshot, or has snapshots of two volumes. Or fewer than a quorum had data for certain, or the set is
         * being deleted.
         */
        INCOMPLETE,
        /** The moment is fixed, but nothing can be made from the set yet. */
        PENDING,
        /** A snapshot is in the archive tier: nothing can be made from it for up to 72 hours. */
        ARCHIVED,
        /** Every member has exactly one completed snapshot. */
        RESTORABLE
    }

    /** Of several snapshots of one volume in the set, the one that stands: not failed, not copied by somebody else, then the earliest. */
    public SnapshotSet {
        Comparator<Part> soundFirst = Comparator.<Part, Boolean>comparing(p -> p.snapshot.isFailed())
                .thenComparing(p -> SnapshotRecord.isCopyByOthers(p.snapshot));
        Comparator<Part> byTime = Comparator.comparing(p -> p.snapshot.startAt());
        Comparator<Part> byId = Comparator.comparing(p -> p.snapshot.id());
        Map<String, Part> standing = new LinkedHashMap<>();
        for (Part part : parts.stream().sorted(soundFirst.thenComparing(byTime).thenComparing(byId)).toList()) {
            standing.putIfAbsent(part.sourceVolume(), part);
        }
        parts = standing.values().stream().sorted(Comparator.comparing(Part::member).thenComparing(byId)).toList();
    }

    /** The sets of one run over one kops cluster: one per etcd cluster, in the order of the judgement. */
    public static List<SnapshotSet> of(String set, List<EtcdCluster> judged, Map<Source, Snapshot> snapshots) {
        List<SnapshotSet> sets = new ArrayList<>();
        for (EtcdCluster etcd : judged) {
            List<Part> parts = new ArrayList<>();
            snapshots.forEach((source, snapshot) -> {
                if (source.etcd().equals(etcd.etcd())) {
                    Snapshot recorded = source.isMaybeEmpty() ? snapshot.withTag(OwnTags.MAYBE_EMPTY, "true") : snapshot;
                    parts.add(new Part(source.member(), source.volume().zone(), recorded));
                }
            });
            sets.add(new SnapshotSet(set, etcd.cluster(), etcd.etcd(), etcd.membersExpected(), parts));
        }
        return sets;
    }

    public int quorum() {
        return membersExpected.size() / 2 + 1;
    }

    public List<Snapshot> snapshots() {
        return parts.stream().map(Part::snapshot).toList();
    }

    public List<Part> partsOf(String member) {
        return parts.stream().filter(part -> part.member.equals(member)).toList();
    }

    public Optional<Part> partOf(String volume) {
        return parts.stream().filter(part -> part.sourceVolume().equals(volume)).findFirst();
    }

    public Verdict verdict() {
        if (parts.stream().anyMatch(p -> p.snapshot.isFailed())) {
            return Verdict.FAILED;
        }
        boolean oneEach = !membersExpected.isEmpty()
                && parts.stream().map(Part::member).toList().equals(membersExpected);
        if (!oneEach || isMarked() || isMaybeEmpty()) {
            return Verdict.INCOMPLETE;
        }
        if (!parts.stream().allMatch(p -> p.snapshot.isCompleted())) {
            return Verdict.PENDING;
        }
        boolean archived = parts.stream().anyMatch(p -> p.snapshot.isArchived());
        return archived ? Verdict.ARCHIVED : Verdict.RESTORABLE;
    }

    public boolean isRestorableOnceCompleted() {
        return onceCompleted().verdict() == Verdict.RESTORABLE;
    }

    /**
     * Whether a quorum of the members have a completed snapshot with data of a known age. Unlike
     * {@link SnapshotSets#mayBringQuorum}, it allows two volumes for one member.
     */
    public boolean hasCompletedQuorum() {
        long members = parts.stream().filter(p -> isCompletedWithData(p.snapshot))
                .map(Part::member).filter(membersExpected::contains).distinct().count();
        return members >= quorum() && !isMarked();
    }

    private static boolean isCompletedWithData(Snapshot snapshot) {
        boolean hasData = !SnapshotRecord.isMaybeEmpty(snapshot);
        boolean isDated = !SnapshotRecord.hidesItsAge(snapshot);
        return snapshot.isCompleted() && hasData && isDated;
    }

    /** The set as it will be if EC2 completes its pending snapshots. */
    public SnapshotSet onceCompleted() {
        List<Part> completed = parts.stream()
                .map(p -> p.snapshot.isPending() ? new Part(p.member, p.zone, p.snapshot.inState("completed")) : p).toList();
        return new SnapshotSet(set, cluster, etcd, membersExpected, completed);
    }

    public SnapshotSet withoutFailed() {
        return new SnapshotSet(set, cluster, etcd, membersExpected, parts.stream().filter(p -> !p.snapshot.isFailed()).toList());
    }

    /** Whether fewer than a quorum had data for certain. Only the data in the snapshots tells more. */
    public boolean isMaybeEmpty() {
        return leaveNoQuorum(parts.stream().filter(p -> SnapshotRecord.isMaybeEmpty(p.snapshot)).count());
    }

    /** Whether fewer than a quorum had data for certain, because their volumes were new. Only the data can tell. */
    public boolean mayBeBlank(Facts facts) {
        long tagged = snapshots().stream().filter(SnapshotRecord::isMaybeEmpty)
                .filter(each -> facts.volume(each.source()).filter(EtcdTag::isOn).isEmpty()) // Otherwise the checks of that volume apply.
                .filter(each -> !hasServedSince(firstOfVolume(each, facts), facts)).count();
        return leaveNoQuorum(tagged) || beforeReplacement(facts).isPresent();
    }

    /**
     * The last snapshot of the members' earlier volumes, if those of this set may have been blank. Other tools do not record that, and
     * a deleted volume no longer shows how it was created.
     */
    Optional<Snapshot> beforeReplacement(Facts facts) {
        List<Snapshot> earlier = parts.stream().flatMap(part -> beforeReplacement(part, facts).stream()).toList();
        return earlier.stream().max(Comparator.comparing(Snapshot::startAt)).filter(_ -> leaveNoQuorum(earlier.size()));
    }

    /** The earlier snapshot must be recent, because retention may have deleted the first snapshots of an old volume. */
    private Optional<Snapshot> beforeReplacement(Part part, Facts facts) {
        Snapshot snapshot = part.snapshot;
        boolean isRecorded = snapshot.record().set().isPresent() || snapshot.tags().containsKey(OwnTags.RESTORE);
        if (isRecorded || !facts.isGone(snapshot.source())) {
            return Optional.empty();
        }
        Instant first = firstOfVolume(snapshot, facts);
        return facts.snapshots().values().stream()
                .filter(each -> each.isCompleted() && each.startAt().isBefore(first) && isWithinWeek(each.startAt(), snapshot.startAt()))
                .filter(each -> SnapshotSource.isOfMember(each, cluster, new Membership(etcd, part.member), facts))
                .max(Comparator.comparing(Snapshot::startAt)).filter(_ -> !hasServedSince(first, facts));
    }

    private boolean leaveNoQuorum(long doubtful) {
        return doubtful > 0 && parts.size() - doubtful < quorum();
    }

    private boolean hasServedSince(Instant time, Facts facts) {
        return facts.served().getOrDefault(etcd, Instant.MIN).isAfter(time);
    }

    private static Instant firstOfVolume(Snapshot snapshot, Facts facts) {
        return Times.earliest(facts.snapshotsOf(snapshot.source()), Snapshot::startAt).orElse(snapshot.startAt());
    }

    private static boolean isWithinWeek(Instant earlier, Instant later) {
        return later.isBefore(earlier.plus(SnapshotRecord.SETTLED));
    }

    /** Whether prune-snapshots has begun to delete the set. Nobody knows what is left of it a moment later. */
    public boolean isMarked() {
        return isMarked(snapshots());
    }

    /** A failed snapshot may be deleted from a set that stays. */
    public static boolean isMarked(List<Snapshot> snapshots) {
        return snapshots.stream().anyMatch(snapshot -> !snapshot.isFailed() && SnapshotRecord.isMarked(snapshot));
    }

    /** The time between its first and its last moment; zero for one snapshot. */
    public Duration skew() {
        return oldestStartAt().map(first -> Duration.between(first, newestStartAt().orElseThrow())).orElse(Duration.ZERO);
    }

    /** The moment up to which every member's data is there. */
    public Optional<Instant> oldestStartAt() {
        return Times.earliest(snapshots(), Snapshot::startAt);
    }

    public Optional<Instant> newestStartAt() {
        return Times.latest(parts, part -> part.snapshot.startAt());
    }
}
