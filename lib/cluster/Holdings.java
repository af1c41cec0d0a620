package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import tags.EtcdTag;
import tags.Membership;
import tags.Reason;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Compares the data on the volumes of one kops cluster. Other classes ask here instead of comparing
 * WALs themselves.
 *
 * <p>WALs are compared only within one etcd cluster and history, because a restore of older data
 * reuses term numbers. A newer, used volume with a shorter WAL is therefore a rival, and not
 * outdated.
 */
public final class Holdings {
    /** How the data of a volume compares with that of all others. */
    public enum Standing {
        /** There is no current reading of it. */
        UNREAD,
        BLANK,
        /** Its data names no member, for example because it is damaged. */
        UNIDENTIFIED,
        /** No other volume has newer data of its member. */
        NEWEST,
        /** Its member was removed or recreated, or has continued on another volume. */
        OUTDATED,
        /** Its data cannot be ordered against other data, so the operator must choose. */
        RIVAL
    }

    private final Ledger ledger;
    private final Facts facts;
    private final Map<String, Standing> standings = new HashMap<>();

    Holdings(Ledger ledger) {
        this.ledger = ledger;
        this.facts = ledger.facts();
    }

    public Standing of(Volume volume) {
        return standings.computeIfAbsent(volume.id(), id -> compare(volume));
    }

    private Standing compare(Volume volume) {
        Content own = data(volume);
        if (own == null || !own.isCurrent()) {
            return Standing.UNREAD;
        }
        if (own.member().isEmpty()) {
            return own.kind() == Content.Kind.BLANK ? Standing.BLANK : Standing.UNIDENTIFIED;
        }
        Set<Standing> all = EnumSet.noneOf(Standing.class);
        read(own.member().get().etcd()).forEach(other -> all.add(compare(volume, other)));
        if (all.contains(Standing.RIVAL)) {
            return Standing.RIVAL;
        }
        return all.contains(Standing.OUTDATED) ? Standing.OUTDATED : Standing.NEWEST;
    }

    private Standing compare(Volume volume, Volume other) {
        Content own = data(volume);
        Content its = data(other);
        if (!own.isOfSameCluster(its)) {
            // As after a restore from S3. The cluster that nodes run is the current one.
            if (serves(own) == serves(its)) {
                return Standing.RIVAL;
            }
            return serves(own) ? Standing.NEWEST : Standing.OUTDATED;
        }
        if (wentBackBehind(volume, other) || wentBackBehind(other, volume)) {
            return Standing.RIVAL;
        }
        boolean isTwin = own.member().equals(its.member());
        if (isTwin && own.hasOtherHistoryThan(its)) {
            return Standing.RIVAL;
        }
        boolean isDropped = its.hasDropped(own) && (volume.equals(other) || its.isNewerThan(own));
        boolean isEqual = !own.isNewerThan(its) && !its.isNewerThan(own);
        boolean isBehind = own.isBehind(its) || isEqual && isPreferred(other, volume);
        return isDropped || isTwin && isBehind ? Standing.OUTDATED : Standing.NEWEST;
    }

    /** After going back in time, etcd reuses terms and indexes. Such WALs cannot be compared. */
    private boolean wentBackBehind(Volume copy, Volume former) {
        if (copy.snapshot().isEmpty() || !former.createdAt().isBefore(copy.createdAt())) {
            return false;
        }
        boolean isTwin = data(copy).member().equals(data(former).member());
        boolean isShorter = data(former).isNewerThan(data(copy));
        if (Trace.of(copy).discardsSurvivors() && !setOf(copy).equals(setOf(former))) {
            return isTwin || isShorter;
        }
        boolean mayHaveRun = facts.wasOnNode(copy) && !ledger.typedTags().cannotStart(copy);
        boolean hasTakenOver = mayHaveRun && !ledger.isHeldByNode(former);
        return isTwin && isShorter && hasTakenOver;
    }

    private Optional<String> setOf(Volume volume) {
        return facts.recordOf(volume).flatMap(SnapshotRecord::set);
    }

    /** The source of the clone is gone, and a later snapshot of that source was not read. */
    private boolean isOutdoneBySnapshot(Volume clone) {
        return facts.isStaleClone(clone) && facts.isGone(facts.sourceOf(clone).orElseThrow());
    }

    /**
     * Of two volumes with equal data: the recreated member, else the attached, else the one that
     * was meant for that data, else the older.
     */
    private boolean isPreferred(Volume volume, Volume other) {
        Comparator<Volume> byAge = Comparator.comparing(Volume::createdAt);
        Comparator<Volume> byUse =
                Comparator.comparing(ledger::isHeldByNode).thenComparing(this::isInPlace);
        boolean isRecreated = !data(volume).id().equals(data(other).id());
        Comparator<Volume> order = isRecreated ? byAge : byUse.thenComparing(byAge.reversed());
        return order.compare(volume, other) > 0;
    }

    /** A volume from the wrong snapshot is in the wrong zone or etcd cluster for its data. */
    private boolean isInPlace(Volume volume) {
        Optional<Membership> member = facts.memberByData(volume);
        if (member.isEmpty()) {
            return true;
        }
        String etcd = member.get().etcd();
        Set<String> zones = ledger.zonesOfNode(etcd, member.get().member());
        boolean isOfOtherEtcd = EtcdTag.isOn(volume) && !Trace.of(volume).of().etcd().equals(etcd);
        return !isOfOtherEtcd && (zones.isEmpty() || zones.contains(volume.zone()));
    }

    /** Whether the data shows that no member needs the volume. */
    public boolean isSpare(Volume volume) {
        if (of(volume) != Standing.BLANK && !volume.isInError()) {
            return of(volume) == Standing.OUTDATED && !isStillListed(volume);
        }
        if (volume.isMadeEmpty() && !volume.isInError()) {
            return false; // A quorum is about to fill it.
        }
        Membership member = Trace.of(volume).of();
        if (ledger.typedTags().namesNoMember(volume) && !volume.isInError()) {
            return true; // No member can start under that name.
        }
        for (Volume other : ledger.volumes().stream().filter(Holdings::isInUse).toList()) {
            boolean hasData = facts.memberByData(other).equals(Optional.of(member));
            boolean isTwin = EtcdTag.isOn(other) && Trace.of(other).of().equals(member);
            boolean isAsGood =
                    volume.isInError() || of(other) == Standing.BLANK && isPreferred(other, volume);
            if (hasData && of(other) == Standing.NEWEST || isTwin && isAsGood) {
                return true;
            }
        }
        return false;
    }

    /** Until the tags agree, the volume of a removed member is the evidence of its removal. */
    private boolean isStillListed(Volume volume) {
        Membership member = facts.memberByData(volume).orElseThrow();
        return isRemoved(volume) && ledger.members(member.etcd()).names().contains(member.member());
    }

    /** Whether current data, its own or newer, no longer lists the volume's member. */
    public boolean isRemoved(Volume volume) {
        Optional<Membership> member = facts.memberByData(volume);
        if (member.isEmpty() || !data(volume).isCurrent()) {
            return false;
        }
        Content own = data(volume);
        for (Content other : facts.contents().values()) {
            boolean knowsBest = own.isOfSameCluster(other) && !own.isNewerThan(other);
            List<String> listed = other.members();
            if (knowsBest && !listed.isEmpty() && !listed.contains(member.get().member())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the volume holds an older state of the other one. Without a reading, this is only
     * known of an unused copy. The next step does not rely on that, and has both read.
     */
    public boolean isOlderCopy(Volume copy, Volume other) {
        Optional<Membership> member = facts.memberByData(copy);
        if (of(copy) != Standing.UNREAD && of(other) != Standing.UNREAD) {
            boolean isTwin = member.isPresent() && member.equals(facts.memberByData(other));
            return isTwin && compare(copy, other) == Standing.OUTDATED;
        }
        return facts.copiedAt(copy, other).isPresent() && !facts.wasOnNode(copy);
    }

    /**
     * Whether it was restored where no tags can make it usable, and that zone's node could mount it
     * instead of its own. The other members must have a quorum, and all of its writes.
     */
    public boolean isMisplacedSpare(EtcdCluster etcd, Volume volume) {
        boolean isInWrongZone =
                etcd.nearMisses().stream()
                        .anyMatch(c -> c.volume().equals(volume) && c.has(Reason.Code.WRONG_ZONE));
        boolean isUnused = volume.isFree() && ledger.typedTags().cannotStart(volume);
        if (!isInWrongZone || !isUnused || etcd.counted() < etcd.quorum()) {
            return false;
        }
        return etcd.members().stream()
                .filter(EtcdCluster.Member::counted)
                .anyMatch(member -> includes(member.volume().orElseThrow(), volume));
    }

    private boolean includes(Volume volume, Volume other) {
        if (of(volume) != Standing.NEWEST || of(other) != Standing.NEWEST) {
            return false;
        }
        return data(volume).isOfSameCluster(data(other)) && !data(other).isNewerThan(data(volume));
    }

    /** Whether a snapshot that was taken while the volume existed has newer data of its member. */
    public boolean isBehind(Volume volume, Snapshot snapshot, Content saved) {
        if (of(volume) == Standing.UNREAD || volume.createdAt().isAfter(snapshot.startAt())) {
            return false;
        }
        Content own = data(volume);
        boolean isOfMember = own.member().isPresent() && own.member().equals(saved.member());
        return isOfMember && own.isContinuedBy(saved);
    }

    /** Whether any of the other data shows that the member was removed or recreated. */
    public static boolean isDropped(Content data, Collection<Content> others) {
        return others.stream().anyMatch(other -> other.hasDropped(data));
    }

    /**
     * Whether a quorum of these members list them in their data today, and only older WALs list
     * others. Raft removes nobody without a quorum, so one of them would know.
     */
    boolean isListedByQuorum(String etcd, List<String> members) {
        List<Content> listing = new ArrayList<>();
        List<Content> others = new ArrayList<>();
        for (Volume volume : withData(etcd)) {
            Content read = data(volume);
            if (!isRemoved(volume)) {
                (read.isCurrent() && read.members().equals(members) ? listing : others).add(read);
            }
        }
        for (Content newer : listing) {
            others.removeIf(other -> other.isBehind(newer));
        }
        long voters = listing.stream().map(Content::member).distinct().count();
        return others.isEmpty() && voters > members.size() / 2;
    }

    /** The restored volumes whose data lists fewer members than later data does. */
    Optional<OldCopies> oldCopies(String etcd) {
        List<Volume> read = new ArrayList<>(withData(etcd));
        read.removeIf(volume -> Trace.of(volume).hasStashedTags() && !volume.isTaggedFor(etcd));
        List<Content> all = read.stream().map(this::data).toList();
        for (Content newest : all) {
            List<Volume> copies = new ArrayList<>(read);
            copies.removeIf(volume -> !isOldCopy(volume, newest));
            if (!copies.isEmpty() && all.stream().noneMatch(newest::isContinuedBy)) {
                List<String> ids = copies.stream().map(Volume::id).sorted().toList();
                List<String> members = data(copies.get(0)).members();
                return Optional.of(new OldCopies(ids, members, newest.members()));
            }
        }
        return Optional.empty();
    }

    private boolean isOldCopy(Volume volume, Content later) {
        Content own = data(volume);
        boolean hasGrown =
                !own.members().isEmpty()
                        && later.members().containsAll(own.members())
                        && later.members().size() > own.members().size();
        // An earlier reading says nothing about a volume that a node may have updated since.
        boolean isUnused = !ledger.isHeldByNode(volume) && !facts.wasOnNode(volume);
        boolean isBehind = isUnused ? own.isContinuedBy(later) : own.isBehind(later);
        return !volume.snapshot().isEmpty() && hasGrown && isBehind;
    }

    /** Whether nodes hold a quorum of tagged volumes, of which none is outdated. */
    public boolean hasFormed(String etcd) {
        Predicate<Volume> votes = v -> EtcdTag.isOn(v) && of(v) != Standing.OUTDATED;
        return read(etcd).stream().anyMatch(volume -> isQuorum(data(volume), votes));
    }

    /** The ids of the volumes that could elect a leader without the newest WAL, if these run. */
    public Set<String> staleVoters(String etcd, Predicate<Volume> runs) {
        List<Volume> read = read(etcd);
        Set<String> stale = new TreeSet<>();
        for (Volume voter : read) {
            Content own = data(voter);
            Predicate<Volume> votes = runs.and(EtcdTag::isOn);
            if (isOutdoneBySnapshot(voter) && wouldBeQuorum(own, votes.and(voter::equals))) {
                stale.add(voter.id());
            }
            for (Volume newer : read) {
                Predicate<Volume> isBehind = votes.and(v -> data(newer).isNewerThan(data(v)));
                boolean isComparable = own.isOfSameCluster(data(newer));
                if (isComparable && isBehind.test(voter) && wouldBeQuorum(own, isBehind)) {
                    read.stream().filter(isBehind).forEach(volume -> stale.add(volume.id()));
                }
            }
        }
        return stale;
    }

    /** Whether nodes hold a quorum by the data, and would not without these volumes. */
    public boolean doesQuorumNeed(List<Volume> held) {
        for (Volume volume : held) {
            boolean serves = facts.memberByData(volume).isPresent() && serves(data(volume));
            if (serves && !isQuorum(data(volume), other -> !held.contains(other))) {
                return true;
            }
        }
        return false;
    }

    private boolean serves(Content content) {
        return isQuorum(content, volume -> true);
    }

    /** Whether nodes hold such volumes for most of the members that this data lists. */
    private boolean isQuorum(Content content, Predicate<Volume> which) {
        return wouldBeQuorum(content, which.and(ledger::isHeldByNode));
    }

    private boolean wouldBeQuorum(Content content, Predicate<Volume> which) {
        Set<String> ids = new HashSet<>();
        for (Volume volume : read(content.member().orElseThrow().etcd())) {
            boolean isOfCluster = data(volume).isOfSameCluster(content);
            if (isOfCluster && !ledger.typedTags().cannotStart(volume) && which.test(volume)) {
                ids.add(data(volume).id());
            }
        }
        ids.retainAll(content.ids());
        return ids.size() > content.ids().size() / 2;
    }

    /**
     * The volumes on which data of the etcd cluster was found, including retired ones. A command
     * that names one etcd cluster reads no other, and must come to the same result.
     */
    List<Volume> withData(String etcd) {
        List<Volume> read = new ArrayList<>(ledger.volumes());
        read.removeIf(v -> facts.memberByData(v).filter(of -> of.etcd().equals(etcd)).isEmpty());
        return read;
    }

    private List<Volume> read(String etcd) {
        return withData(etcd).stream().filter(Holdings::isInUse).toList();
    }

    private static boolean isInUse(Volume volume) {
        return volume.isReadable() && (EtcdTag.isOn(volume) || !Trace.of(volume).hasStashedTags());
    }

    Content data(Volume volume) {
        return facts.contents().get(volume.id());
    }
}
