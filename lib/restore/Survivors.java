package restore;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Ledger;
import cluster.Membership;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Reason;
import cluster.Reason.Data;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Volume;

import sets.SetProof;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which volumes of an etcd cluster outlived the loss of its quorum with their data. A survivor that
 * ran until the loss holds the writes up to it, and no snapshot does. EC2 does not show how long a
 * survivor ran. Exactly a quorum of survivors and newest snapshots elects the longest log of all
 * (measured with etcd 3.4, 3.5 and 3.6), so a survivor that lagged costs nothing.
 */
final class Survivors {
    private static final String READ_IT =
            "to check its data, run snapshot-all, then restore-volume --inspect";

    /**
     * For a restore of one member, which asks for a living quorum or for an etcd cluster of one
     * member.
     */
    static final Survivors NONE = new Survivors();

    private final Facts facts;
    private final boolean areKept;

    /** By member, the volumes whose data is the member's. */
    private final Map<String, Volume> sound = new TreeMap<>();

    private final List<Problem> unclear = new ArrayList<>();

    /** Those that came from the same snapshots earlier. They stay too, and may have gone on. */
    private final List<Volume> restoredBefore = new ArrayList<>();

    /** The sound and the unclear ones, each with its member. */
    private final Map<Volume, String> withWrites = new LinkedHashMap<>();

    private Survivors() {
        this.facts = new Facts(List.of(), Map.of(), Map.of());
        this.areKept = true;
    }

    /**
     * @param pieces the snapshots that volumes can be made from; a volume that was made from one is
     *     a part of the restore
     * @param read what these snapshots hold
     * @param areKept false to go back in time on purpose
     */
    Survivors(
            Ledger ledger, EtcdCluster judged, Set<String> pieces, SetProof read, boolean areKept) {
        this.facts = ledger.facts();
        this.areKept = areKept;
        Map<String, Member> vacant = new TreeMap<>();
        for (Member member : judged.members()) {
            if (member.claims().stream().allMatch(claim -> facts.isBlank(claim.volume().id()))
                    && !member.counted()) {
                vacant.put(member.name(), member);
            }
            for (Claim claim : member.claims()) {
                Volume volume = claim.volume();
                boolean isOfPiece = pieces.contains(volume.snapshot());
                if (isOfPiece && isUnderOtherName(claim)) {
                    Reason mismatch = Reason.of(Reason.Code.RECORD_MISMATCH);
                    addUnclear(judged, member, volume, List.of(mismatch));
                } else if (isOfPiece) {
                    restoredBefore.add(volume);
                } else if (pieces.stream()
                        .noneMatch(id -> isSaved(ledger, judged, claim, id, read))) {
                    add(judged, member, claim);
                }
            }
        }
        for (Claim claim : judged.nearMisses()) {
            Volume volume = claim.volume();
            boolean isNamed = Membership.claimedOrNamed(volume, judged.etcd()).isPresent();
            boolean isNew = pieces.contains(volume.snapshot());
            if (vacant.containsKey(claim.member())
                    && !isNew
                    && isNamed
                    && !claim.has(Reason.Code.RETIRED)) {
                add(judged, vacant.get(claim.member()), claim);
            }
        }
    }

    /**
     * Whether the volume came from another member's snapshot, and that member may have gone on with
     * it before tags were mixed up. It is in that member's zone, or was saved on a node since.
     */
    private boolean isUnderOtherName(Claim claim) {
        Volume volume = claim.volume();
        Optional<Snapshot> origin = facts.originOf(volume);
        if (origin.isEmpty() || !claim.has(Reason.Code.RECORD_MISMATCH)) {
            return false;
        }
        return SnapshotRecord.of(origin.get()).zone().equals(Optional.of(volume.zone()))
                || facts.isSavedAfter(volume.id(), origin.get().startAt().plus(Content.ONE_SET));
    }

    /**
     * Whether the volume has nothing that the snapshot lacks. Its member may have continued on
     * another volume, of which the snapshot was taken.
     */
    private boolean isSaved(
            Ledger ledger, EtcdCluster judged, Claim claim, String id, SetProof read) {
        Snapshot snapshot = facts.snapshots().get(id);
        if (snapshot == null) {
            return false;
        }
        Content saved = read.contents().get(id);
        return holdsAll(snapshot, claim, judged)
                || saved != null && ledger.holdings().isBehind(claim.volume(), snapshot, saved);
    }

    /** Whether the snapshot holds all that a volume does which cannot stay in its zone. */
    private boolean holdsAll(Snapshot snapshot, Claim claim, EtcdCluster judged) {
        Volume volume = claim.volume();
        if (!claim.has(Reason.Code.WRONG_ZONE)) {
            return false;
        }
        // Its own snapshot would be the newest, and hold less than one of its source.
        if (facts.originOf(volume).isPresent() && facts.isStaleClone(volume)) {
            return isNewerThanOrigin(snapshot, volume);
        }
        return facts.wasJustRead(snapshot, volume)
                || Clusters.holdsAll(facts, judged.cluster(), snapshot, volume);
    }

    /** Whether it is a later snapshot of the volume that this one is an unused clone of. */
    private boolean isNewerThanOrigin(Snapshot snapshot, Volume clone) {
        Snapshot origin = facts.originOf(clone).orElseThrow();
        boolean isOfSource =
                SnapshotRecord.sourceVolume(snapshot).equals(SnapshotRecord.sourceVolume(origin));
        return isOfSource
                && snapshot.startAt().isAfter(origin.startAt())
                && clone.isFree()
                && !facts.wasOnNode(clone);
    }

    private void add(EtcdCluster judged, Member member, Claim claim) {
        Volume volume = claim.volume();
        // Once a quorum has filled it, the member counts.
        if (facts.isBlank(volume.id()) && !member.counted()) {
            return;
        }
        List<Reason> against = new ArrayList<>(claim.reasons());
        if (member.claims().size() > 1) {
            against = new ArrayList<>(List.of(Reason.of(Reason.Code.DUPLICATE_MEMBER)));
        }
        against.removeIf(reason -> dataBehind(reason, volume) == Data.SOUND);
        boolean counts = member.counted() && member.claims().size() == 1;
        if (counts || against.isEmpty()) {
            sound.put(member.name(), volume);
            withWrites.put(volume, member.name());
            return;
        }
        if (against.stream().anyMatch(reason -> dataBehind(reason, volume) == Data.NONE)) {
            return;
        }
        addUnclear(judged, member, volume, against);
    }

    private void addUnclear(
            EtcdCluster judged, Member member, Volume volume, List<Reason> against) {
        withWrites.put(volume, member.name());
        Reason first = against.get(0);
        boolean mayBeBlank = against.contains(Reason.of(Reason.Code.BLANK_SUSPECT));
        String who = judged.describe(member.name());
        unclear.add(
                Problem.error(
                        ProblemCode.SURVIVOR_UNCLEAR,
                        volume.id(),
                        who + ": the volume may hold the newest writes, but " + first.sentence(),
                        (mayBeBlank ? READ_IT : first.code().remedy())
                                + ". To discard its writes: restore-volume --discard-survivors"));
    }

    /** What the reason says of the data. Of two reasons the volume itself tells more. */
    private Data dataBehind(Reason reason, Volume volume) {
        return reason.code() == Reason.Code.NOT_READY ? ofState(volume) : reason.code().data();
    }

    private Data ofState(Volume volume) {
        if (volume.isInError()) {
            return Data.NONE; // EC2 cannot bring it back (EC2 API reference, Volume)
        }
        return isAtRest(volume) ? Data.SOUND : Data.UNCLEAR;
    }

    /** Free, or held by a node that is stopped. */
    private boolean isAtRest(Volume volume) {
        boolean isHeld = volume.state().equals("in-use");
        return volume.state().equals("available")
                || isHeld && facts.runningHolderOf(volume).isEmpty();
    }

    /** By member, the volumes that stay live and untouched. */
    Map<String, Volume> kept() {
        return areKept ? sound : Map.of();
    }

    Set<String> members() {
        return kept().keySet();
    }

    boolean isKept(Volume volume) {
        return kept().containsValue(volume);
    }

    /** What the volumes hold that stay, as far as it was read. */
    List<Content> contents() {
        List<Volume> staying = new ArrayList<>(kept().values());
        staying.addAll(restoredBefore);
        List<Content> contents = new ArrayList<>();
        for (Volume volume : staying) {
            if (facts.isKnown(volume, Content.Kind.SOUND)) {
                contents.add(facts.contents().get(volume.id()));
            }
        }
        return contents;
    }

    /** The ids of the volumes that may hold the newest writes, whether they are kept or not. */
    Set<String> withWrites() {
        Set<String> ids = new TreeSet<>();
        withWrites.keySet().forEach(volume -> ids.add(volume.id()));
        return ids;
    }

    /** Why volumes that may hold the newest writes cannot be kept as they are. */
    List<Problem> unclear() {
        return areKept ? unclear : List.of();
    }

    /**
     * An etcd that lived through the loss remembers how far the lost members were, and panics when
     * one comes back with less (measured with etcd 3.4). A newly started etcd remembers nothing.
     */
    List<Problem> running(String etcd) {
        List<Problem> running = new ArrayList<>();
        for (Map.Entry<String, Volume> each : kept().entrySet()) {
            Volume volume = each.getValue();
            Optional<String> node = facts.runningHolderOf(volume);
            if (node.isPresent()) {
                running.add(mustStop(etcd + "/" + each.getKey(), volume, node.get()));
            }
        }
        return running;
    }

    private static Problem mustStop(String member, Volume volume, String node) {
        return VolumeGuards.stillAttached(
                volume,
                "the surviving volume of " + member,
                node,
                "An etcd that kept running panics if a member rejoins with older data");
    }

    /** What is given up when nothing is kept. */
    List<Problem> givenUp(String etcd, Optional<Instant> newest, Instant now) {
        if (areKept) {
            return List.of();
        }
        Duration age = Duration.ZERO; // the clocks of this machine and of EC2 may differ
        if (newest.isPresent() && newest.get().isBefore(now)) {
            age = Duration.between(newest.get(), now);
        }
        String old = age.toHours() + " h " + age.toMinutesPart() + " min old";
        List<Problem> givenUp = new ArrayList<>();
        for (Volume volume : withWrites.keySet()) {
            String member = withWrites.get(volume);
            givenUp.add(
                    Problem.warning(
                            ProblemCode.OVERRIDDEN,
                            volume.id(),
                            "volume "
                                    + volume.id()
                                    + " of "
                                    + etcd
                                    + "/"
                                    + member
                                    + " may hold writes up to the failure. The"
                                    + " snapshot set is "
                                    + old));
        }
        return givenUp;
    }
}
