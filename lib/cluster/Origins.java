package cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the origin of one etcd cluster's volumes tells of their contents. Looked at are the records
 * on the snapshots that volumes came from, volumes that were made empty after their member had
 * data, and snapshots of different moments.
 */
final class Origins {
    /**
     * One `kops update` makes all volumes of a new cluster, and repeats a failed task for ten
     * minutes.
     */
    private static final Duration ONE_RUN = Duration.ofHours(1);

    /**
     * @param snapshot what the volume was made from, as far as that is still there
     * @param runs whether a running control-plane node holds the volume
     * @param memberSince when the oldest volume of the member was made, of whatever etcd cluster
     */
    private record Origin(
            String member,
            Volume volume,
            Optional<Snapshot> snapshot,
            boolean runs,
            Instant memberSince) {
        boolean wasMadeEmpty() {
            return volume.snapshot().isEmpty();
        }

        Instant madeAt() {
            return volume.createdAt();
        }

        Instant dataOf() {
            return snapshot.orElseThrow().startAt();
        }

        Optional<String> set() {
            return SnapshotRecord.of(snapshot.orElseThrow()).set();
        }

        /** Whether it was there when the snapshot of another one was taken: its data is newer. */
        boolean wentOnAt(Instant time) {
            boolean hadData =
                    wasMadeEmpty()
                            || snapshot.filter(s -> s.startAt().isBefore(madeAt())).isPresent();
            return hadData && madeAt().isBefore(time);
        }
    }

    /** What says that a volume is empty still. */
    private enum Suspicion {
        NONE,
        /** Its member was added when it was made. The others have the data. */
        NEW_MEMBER,
        OF_AGE,
        /** A record or the data itself shows it. */
        OF_RECORD
    }

    private final Facts facts;
    private final Instant lastSeen;

    /** When the oldest volume of a removed member was made. The etcd cluster is no younger. */
    private final Instant firstMade;

    private final String cluster;
    private final String etcd;

    /** By member, its snapshots. */
    private final Map<String, List<Snapshot>> records = new HashMap<>();

    private final List<Origin> origins = new ArrayList<>();

    /** By member. A cluster may have thousands of records, so nothing is asked of them twice. */
    private final Map<String, Suspicion> suspicions = new HashMap<>();

    /** Volumes that lost their tags, while nodes went on with them. */
    private final List<Volume> untagged;

    /**
     * @param volumes by member, its only volume
     */
    Origins(Ledger ledger, String etcd, Map<String, Volume> volumes) {
        this.untagged = ledger.untagged(etcd);
        this.facts = ledger.facts();
        this.lastSeen = ledger.clusters().lastSeen();
        this.firstMade = firstOfRemoved(ledger, etcd);
        this.cluster = ledger.cluster();
        this.etcd = etcd;
        for (Snapshot snapshot : ledger.clusters().records(cluster, etcd)) {
            String member = SnapshotRecord.of(snapshot).member().orElse("");
            records.computeIfAbsent(member, key -> new ArrayList<>()).add(snapshot);
        }
        for (String member : volumes.keySet()) {
            Volume volume = volumes.get(member);
            boolean runs = ledger.isHeldByNode(volume);
            origins.add(
                    new Origin(
                            member,
                            volume,
                            facts.originOf(volume),
                            runs,
                            ledger.existedAt(member)));
        }
    }

    private static Instant firstOfRemoved(Ledger ledger, String etcd) {
        List<Volume> removed = ledger.ownVolumes();
        List<String> members = ledger.members(etcd).names();
        removed.removeIf(volume -> !Trace.of(volume).of().etcd().equals(etcd));
        removed.removeIf(volume -> members.contains(Trace.of(volume).of().member()));
        return Times.earliest(removed, Volume::createdAt).orElse(Instant.MAX);
    }

    private List<Snapshot> recordsOf(Origin o) {
        return records.getOrDefault(o.member, List.of());
    }

    /**
     * Whether a quorum that served at this time served from these volumes. It did if each member's
     * volume was attached by then, since a node runs one volume of an etcd cluster. Members that
     * were empty were filled by that quorum.
     */
    boolean haveServed(Instant time, int members) {
        return !origins.isEmpty()
                && origins.size() == members
                && origins.stream().allMatch(o -> o.volume.isAttachedSince(time));
    }

    /** The reasons by volume id. */
    Map<String, List<Reason>> reasons(int quorum, boolean haveServed) {
        Map<String, List<Reason>> reasons = new HashMap<>();
        for (Origin o : origins) {
            List<Reason> found = new ArrayList<>();
            if (isRecordedForSomethingElse(o) || sharesSnapshotWithAnotherMember(o)) {
                found.add(Reason.of(Reason.Code.RECORD_MISMATCH));
            }
            if (!haveServed && suspicion(o) != Suspicion.NONE) {
                found.add(Reason.of(Reason.Code.BLANK_SUSPECT));
            }
            if (isBehind(o, quorum) || wasGivenUp(o)) {
                found.add(Reason.of(Reason.Code.BEHIND_QUORUM));
            } else if (isOffMoment(o, quorum)) {
                found.add(Reason.of(Reason.Code.SKEWED_SET));
            }
            reasons.put(o.volume.id(), found);
        }
        return reasons;
    }

    /**
     * A KMS key is no identity: who encrypts anew has the same data behind another key. What nobody
     * wrote down is no mismatch.
     */
    private boolean isRecordedForSomethingElse(Origin o) {
        Optional<SnapshotRecord> record = facts.recordOf(o.volume);
        return record.isPresent() && record.get().contradicts(cluster, etcd, o.member);
    }

    /**
     * One member's data behind two members never forms a quorum. The member that the record or the
     * data names is the right one.
     */
    private boolean sharesSnapshotWithAnotherMember(Origin o) {
        boolean isShared = false;
        for (Origin other : origins) {
            boolean isOther = !other.member.equals(o.member);
            isShared |= isOther && other.volume.snapshot().equals(o.volume.snapshot());
        }
        Optional<String> owner =
                facts.recordOf(o.volume)
                        .flatMap(SnapshotRecord::member)
                        .or(() -> facts.memberByData(o.volume).map(Membership::member));
        boolean isNamed = owner.equals(Optional.of(o.member));
        return isShared && !o.wasMadeEmpty() && !isNamed;
    }

    /**
     * `kops update` makes an empty volume in the place of a lost one, and nodes format it. Its data
     * tells for certain. Else a snapshot of the member tells, if it is older than the volume, or
     * siblings that were restored or made before.
     */
    private Suspicion suspicion(Origin o) {
        return suspicions.computeIfAbsent(o.member, member -> judged(o));
    }

    private Suspicion judged(Origin o) {
        if (facts.isBlank(o.volume.id())) {
            return Suspicion.OF_RECORD;
        }
        if (!isUnproven(o)) {
            return Suspicion.NONE;
        }
        List<String> before = membersBefore(o);
        boolean isInPlaceOfAnother = hadData(o, o.madeAt()) || isBesideUntagged(o, o.madeAt());
        if (before.contains(o.member) || isInPlaceOfAnother || wereSiblingsRestoredBefore(o)) {
            return Suspicion.OF_RECORD;
        }
        if (hasSettled(o)) {
            return Suspicion.NONE;
        }
        if (!before.isEmpty()) {
            return Suspicion.NEW_MEMBER;
        }
        if (wereSiblingsLostBefore(o)) {
            return Suspicion.OF_RECORD;
        }
        return isLatecomer(o) ? Suspicion.OF_AGE : Suspicion.NONE;
    }

    /** The members of which nothing but the age of their volumes says that these may be empty. */
    Set<String> suspectByAge() {
        Set<String> members = new HashSet<>();
        for (Origin o : origins) {
            if (suspicion(o) == Suspicion.OF_AGE) {
                members.add(o.member);
            }
        }
        return members;
    }

    /**
     * Whether the run of `kops update` that made the volume made one in the place of a lost one.
     * What it made for other members is then as empty.
     */
    private boolean wereSiblingsLostBefore(Origin o) {
        for (Origin other : origins) {
            Duration between = Duration.between(o.madeAt(), other.madeAt()).abs();
            boolean isOfSameRun = other.wasMadeEmpty() && between.compareTo(ONE_RUN) < 0;
            Instant began = o.madeAt().isBefore(other.madeAt()) ? o.madeAt() : other.madeAt();
            if (isOfSameRun && (hadData(other, began) || isBesideUntagged(other, began))) {
                return true;
            }
        }
        return false;
    }

    private boolean hadData(Origin o, Instant before) {
        return recordsOf(o).stream().anyMatch(r -> r.startAt().isBefore(before));
    }

    /** `kops update` no longer finds a volume whose tags are lost, and makes another one. */
    private boolean isBesideUntagged(Origin o, Instant madeAt) {
        for (Volume lost : untagged) {
            boolean isOlder = lost.createdAt().isBefore(madeAt);
            boolean isWhereItRuns =
                    o.runs && lost.attachedTo().isPresent()
                            ? lost.attachedTo().equals(o.volume.attachedTo())
                            : lost.zone().equals(o.volume.zone());
            if (isOlder && isWhereItRuns) {
                return true;
            }
        }
        return false;
    }

    private boolean wereSiblingsRestoredBefore(Origin o) {
        return origins.stream().anyMatch(s -> !s.wasMadeEmpty() && s.madeAt().isBefore(o.madeAt()));
    }

    /**
     * Whether the volume was made long after any other of the members' volumes. Either its member
     * was added then, or `kops update` has replaced a volume that was lost.
     */
    private boolean isLatecomer(Origin o) {
        Instant sameRun = o.madeAt().minus(ONE_RUN);
        return firstMade.isBefore(sameRun)
                || origins.stream().anyMatch(s -> s.memberSince.isBefore(sameRun));
    }

    /** Whether a node has run on the volume for so long that a lost quorum would be known. */
    private boolean hasSettled(Origin o) {
        return o.runs && o.madeAt().plus(SnapshotRecord.SETTLED).isBefore(lastSeen);
    }

    /** Who the members were when the volume was made, by the last record from before. */
    private List<String> membersBefore(Origin o) {
        Instant last = Instant.MIN;
        List<String> members = List.of();
        for (List<Snapshot> ofMember : records.values()) {
            for (Snapshot record : ofMember) {
                Instant at = record.startAt();
                Optional<List<String>> recorded = SnapshotRecord.of(record).members();
                if (recorded.isPresent() && at.isAfter(last) && at.isBefore(o.madeAt())) {
                    last = at;
                    members = recorded.get();
                }
            }
        }
        return members;
    }

    /**
     * Whether nothing shows that the volume holds data: neither its data nor its origin nor a
     * record of the volume itself.
     */
    private boolean isUnproven(Origin o) {
        boolean isRead = facts.isKnown(o.volume, Content.Kind.SOUND);
        return o.wasMadeEmpty() && !isRead && !isInUse(o);
    }

    private boolean isInUse(Origin o) {
        return recordsOf(o).stream().anyMatch(r -> SnapshotRecord.showsUse(r, o.volume));
    }

    /**
     * The members whose volumes hold no data yet. A quorum that has the data fills the blank volume
     * of a running member. The quorum may have had other volumes then, as where all members were
     * replaced one after another.
     *
     * @param running members whose volume a running node uses, and against whose data nothing else
     *     speaks
     */
    Set<String> unfilled(Set<String> running, int quorum) {
        List<Origin> suspects = new ArrayList<>(origins);
        suspects.removeIf(o -> suspicion(o) == Suspicion.NONE);
        suspects.sort(Comparator.comparing(Origin::madeAt));
        Set<String> empty = new HashSet<>();
        suspects.forEach(o -> empty.add(o.member));
        for (Origin o : suspects) {
            if (suspicion(o) == Suspicion.NEW_MEMBER && isQuorumLeft(membersBefore(o), empty)) {
                empty.remove(o.member);
                continue;
            }
            int full = 0;
            for (Origin sibling : origins) {
                boolean isFull =
                        running.contains(sibling.member) && !empty.contains(sibling.member);
                if (isFull || wasReplacedAfter(o, sibling)) {
                    full++;
                }
            }
            // A node may run the member on another volume, and nobody fills this one.
            if (o.runs && running.contains(o.member) && full >= quorum && !waitsWithAnother(o)) {
                empty.remove(o.member);
            }
        }
        return empty;
    }

    /**
     * Of two members that come back empty at once, etcd-manager lets neither in (ad35ed66,
     * pkg/controller/replacement.go).
     */
    private boolean waitsWithAnother(Origin o) {
        for (Origin other : origins) {
            if (other == o || !rejoins(o) || !rejoins(other)) {
                continue;
            }
            boolean areTakenTogether =
                    areTogether(
                            o.volume.attachedAt().orElseThrow(),
                            other.volume.attachedAt().orElseThrow());
            boolean areNew =
                    areTogether(o.madeAt(), other.madeAt()) || isFirstNode(o) && isFirstNode(other);
            if (areTakenTogether && areNew) {
                return true;
            }
        }
        return false;
    }

    /** Whether a restore made the volume for the node that has it now. */
    private static boolean isFirstNode(Origin o) {
        return OwnTags.isMadeEmpty(o.volume) && o.volume.isAttachedSince(o.madeAt().plus(ONE_RUN));
    }

    /** Whether a node has taken a volume that was made empty for a member that was there before. */
    private boolean rejoins(Origin o) {
        boolean isOlder =
                suspicion(o) == Suspicion.OF_AGE
                        && o.memberSince.isBefore(o.madeAt().minus(ONE_RUN));
        boolean isTaken = o.runs && o.volume.attachedAt().isPresent();
        return isTaken && (isOlder || suspicion(o) == Suspicion.OF_RECORD);
    }

    /** A node looks for its volume once a minute (pkg/volumes/boot.go). */
    private static boolean areTogether(Instant one, Instant other) {
        return Duration.between(one, other).abs().toSeconds() <= 60;
    }

    /** Whether a quorum of these members has data, which then fills the members that were added. */
    private boolean isQuorumLeft(List<String> members, Set<String> empty) {
        int full = 0;
        for (Origin o : origins) {
            if (members.contains(o.member) && !empty.contains(o.member)) {
                full++;
            }
        }
        return full > members.size() / 2;
    }

    /**
     * Whether a former volume of the sibling was snapshotted after this volume was made. A copy's
     * time is no such time.
     */
    private boolean wasReplacedAfter(Origin o, Origin sibling) {
        for (Snapshot record : recordsOf(sibling)) {
            boolean isBetween =
                    record.startAt().isAfter(o.madeAt())
                            && record.startAt().isBefore(sibling.madeAt());
            if (isBetween && !SnapshotRecord.hidesItsAge(record)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a quorum runs that went on while this volume did not. Its member may have
     * acknowledged writes since, of which the volume knows nothing. A leader that remembers them
     * makes such a member panic (seen with etcd 3.4), and another leader counts on what the member
     * has forgotten. After a common start a newly elected leader asks each member anew.
     */
    private boolean isBehind(Origin o, int quorum) {
        Optional<Instant> until = lastWrite(o);
        if (o.runs || until.isEmpty()) {
            return false;
        }
        // An endpoint may tell the time of a snapshot in whole seconds.
        Instant latest = until.get().plusSeconds(1);
        int wentOn = 0;
        for (Origin s : origins) {
            boolean wasThere =
                    s.wasMadeEmpty() ? s.madeAt().isBefore(latest) : s.wentOnAt(until.get());
            boolean hasData = !facts.isBlank(s.volume.id()) && !isReplaced(s);
            if (s.runs && wasThere && hasData) {
                wentOn++;
            }
        }
        return wentOn >= quorum;
    }

    /**
     * Whether a restore went back in time, and the volume is on the wrong side of it. Terraform
     * gives the old volumes their tags back, since its state still names them. Each side has writes
     * that the other one lacks, and never follows it. The old side is the wrong one, unless its
     * quorum runs.
     */
    private boolean wasGivenUp(Origin o) {
        List<Origin> wentBack = new ArrayList<>(origins);
        wentBack.removeIf(s -> !Trace.of(s.volume).discardsSurvivors());
        if (wentBack.stream().noneMatch(this::wasFormerTaggedAgain)) {
            return false;
        }
        List<Origin> older = new ArrayList<>(origins);
        for (Origin restored : wentBack) {
            older.removeIf(s -> !s.madeAt().isBefore(restored.madeAt()));
        }
        long running = older.stream().filter(Origin::runs).count();
        boolean doesOldSideRun = running > (wentBack.size() + older.size()) / 2;
        return (doesOldSideRun ? wentBack : older).contains(o);
    }

    /**
     * Whether the member's former volume got its tags back, and lost them once more. The tag of a
     * discard alone proves nothing: a restore that keeps the survivors may have finished the work.
     */
    private boolean wasFormerTaggedAgain(Origin o) {
        for (Volume volume : facts.volumes()) {
            boolean isFormer = volume.isReadable() && volume.createdAt().isBefore(o.madeAt());
            if (!isFormer || !Clusters.evidence(volume).contains(cluster)) {
                continue;
            }
            Trace trace = Trace.of(volume);
            if (trace.isSpare() && trace.of().equals(new Membership(etcd, o.member))) {
                return true;
            }
        }
        return false;
    }

    /** When the data of the volume ends, where that was before its member's end. */
    private Optional<Instant> lastWrite(Origin o) {
        if (o.volume.snapshot().startsWith("vol-")) {
            return Optional.empty(); // CopyVolumes makes it of the member's own volume, as that is
        }
        if (!o.wasMadeEmpty()) {
            Instant restored = o.snapshot.map(Snapshot::startAt).orElse(o.madeAt());
            // A stopped node has run on its volume, and remembers what it acknowledged.
            boolean hasGoneOn = isInUse(o) || o.volume.attachedTo().isPresent();
            return hasGoneOn ? Optional.empty() : Optional.of(restored);
        }
        return recordsOfAnother(o).stream().map(Snapshot::startAt).min(Comparator.naturalOrder());
    }

    private boolean isReplaced(Origin o) {
        return o.wasMadeEmpty() && !recordsOfAnother(o).isEmpty();
    }

    /**
     * Snapshots that show another volume in the member's place, after this one was made and last
     * seen there.
     */
    private List<Snapshot> recordsOfAnother(Origin o) {
        List<Snapshot> others = new ArrayList<>(recordsOf(o));
        List<Snapshot> own = new ArrayList<>(others);
        own.removeIf(record -> !SnapshotRecord.sourceVolume(record).equals(o.volume.id()));
        others.removeAll(own);
        Optional<Snapshot> last = own.stream().max(Comparator.comparing(Snapshot::startAt));
        Instant since = last.map(Snapshot::startAt).orElse(o.madeAt());
        others.removeIf(record -> !record.startAt().isAfter(since));
        // A set that has both was taken while there were two volumes, and shows no change.
        Optional<String> set = last.flatMap(record -> SnapshotRecord.of(record).set());
        others.removeIf(record -> set.isPresent() && SnapshotRecord.of(record).set().equals(set));
        others.removeIf(SnapshotRecord::hidesItsAge);
        // A volume that is another member's today had this member's tags by mistake.
        for (Origin sibling : origins) {
            others.removeIf(
                    record -> SnapshotRecord.sourceVolume(record).equals(sibling.volume.id()));
        }
        return others;
    }

    /**
     * Whether a start of this volume together with its siblings could lose writes. Three snapshots
     * are never one moment, since CreateSnapshots is crash-consistent over one instance only. So of
     * restored volumes that no node holds yet, only the newest quorum may start first. Members
     * whose volumes are older than the snapshots went on, and are a part of it.
     */
    private boolean isOffMoment(Origin o, int quorum) {
        if (o.snapshot.isEmpty() || o.volume.attachedTo().isPresent()) {
            return false;
        }
        List<Origin> restored = new ArrayList<>(origins);
        restored.removeIf(s -> s.snapshot.isEmpty());
        Comparator<Origin> newestFirst = Comparator.comparing(Origin::dataOf).reversed();
        restored.sort(newestFirst.thenComparing(Origin::member));
        Instant newest = restored.get(0).dataOf();
        List<Origin> wentOn = new ArrayList<>(origins);
        wentOn.removeIf(s -> !s.wentOnAt(newest) || facts.health(s.volume).isLost());
        if (wentOn.contains(o)) {
            return false; // from an earlier restore
        }
        restored.removeAll(wentOn);
        boolean isOfOtherSet = o.set().isPresent() && !o.set().equals(restored.get(0).set());
        return isOfOtherSet || wentOn.size() + restored.indexOf(o) >= quorum;
    }
}
