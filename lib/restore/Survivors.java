package restore;

import account.Snapshot;
import account.Trace;
import account.Volume;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Ledger;
import cluster.VolumeHealth;

import report.Problem;

import sets.SetProof;

import tags.Membership;
import tags.ProblemCode;
import tags.Reason;
import tags.Reason.Data;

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
 * Finds the volumes of an etcd cluster whose data survived the loss of quorum. A survivor that ran
 * until the loss has writes that no snapshot has, but EC2 does not show how long it ran. Exactly a
 * quorum of survivors and newest snapshots elects the longest WAL (measured with etcd 3.4, 3.5 and
 * 3.6), so keeping a survivor that lagged does no harm.
 */
final class Survivors {
    private static final String INSPECT_HINT =
            "to check its data, run snapshot-all, then restore-volume --inspect";

    /**
     * For a restore of one member, which needs a healthy quorum or a single-member etcd cluster.
     */
    static final Survivors NONE = new Survivors();

    private final Facts facts;
    private final boolean areKept;

    /** The volumes with their member's data, by member. */
    private final Map<String, Volume> intact = new TreeMap<>();

    private final List<Problem> unclear = new ArrayList<>();

    /**
     * Volumes restored earlier from the same snapshots. They are kept, and may have later writes.
     */
    private final List<Volume> restoredBefore = new ArrayList<>();

    /** The intact and the unclear volumes, each with its member. */
    private final Map<Volume, String> withWrites = new LinkedHashMap<>();

    private Survivors() {
        this.facts = new Facts(List.of(), Map.of(), Map.of());
        this.areKept = true;
    }

    /**
     * @param sources the ids of the usable snapshots; volumes from them are part of the restore
     * @param inspected the contents of these snapshots
     * @param areKept false to go back to an earlier point in time
     */
    Survivors(
            Ledger ledger,
            EtcdCluster status,
            Set<String> sources,
            SetProof inspected,
            boolean areKept) {
        this.facts = ledger.facts();
        this.areKept = areKept;
        Map<String, Member> vacant = new TreeMap<>();
        for (Member member : status.members()) {
            if (member.claims().stream().allMatch(claim -> facts.isBlank(claim.volume().id()))
                    && !member.counted()) {
                vacant.put(member.name(), member);
            }
            for (Claim claim : member.claims()) {
                Volume volume = claim.volume();
                boolean isFromSource = sources.contains(volume.snapshot());
                if (isFromSource && isTaggedAsAnother(claim)) {
                    Reason mismatch = Reason.of(Reason.Code.RECORD_MISMATCH);
                    addUnclear(status, member, volume, List.of(mismatch));
                } else if (isFromSource && !mayHaveRunInOtherZone(ledger, claim)) {
                    restoredBefore.add(volume);
                } else if (!isSaved(ledger, status, claim, sources, inspected)) {
                    add(status, member, claim);
                }
            }
        }
        for (Claim claim : status.nearMisses()) {
            Volume volume = claim.volume();
            boolean isNamed = Membership.claimedOrNamed(volume, status.etcd()).isPresent();
            boolean isNew = sources.contains(volume.snapshot());
            if (vacant.containsKey(claim.member())
                    && !isNew
                    && isNamed
                    && !claim.has(Reason.Code.RETIRED)
                    && !isSaved(ledger, status, claim, sources, inspected)) {
                add(status, vacant.get(claim.member()), claim);
            }
        }
    }

    /**
     * Whether the volume came from another member's snapshot, and that member may have used it
     * before the tags were mixed up. It is in that member's zone, or was later snapshotted while
     * attached.
     */
    private boolean isTaggedAsAnother(Claim claim) {
        Volume volume = claim.volume();
        Optional<Snapshot> origin = facts.originOf(volume);
        if (origin.isEmpty() || !claim.has(Reason.Code.RECORD_MISMATCH)) {
            return false;
        }
        return origin.get().record().zone().equals(Optional.of(volume.zone()))
                || facts.isSavedAfter(volume.id(), origin.get().startAt().plus(Content.ONE_SET));
    }

    /**
     * A restore replaces a volume that somebody else has created in the wrong zone. The member may
     * have written to it before its node moved, unless it was in the wrong zone from the start.
     */
    private boolean mayHaveRunInOtherZone(Ledger ledger, Claim claim) {
        Volume volume = claim.volume();
        boolean wasAlwaysWrong = facts.hasLeftZone(volume) && !facts.wasOnNode(volume);
        return claim.has(Reason.Code.WRONG_ZONE)
                && Trace.of(volume).createdBy().isEmpty()
                && !wasAlwaysWrong
                && !ledger.typedTags().hasNeverRun(volume);
    }

    private boolean isSaved(
            Ledger ledger,
            EtcdCluster status,
            Claim claim,
            Set<String> sources,
            SetProof inspected) {
        return sources.stream().anyMatch(id -> isSaved(ledger, status, claim, id, inspected));
    }

    /**
     * Whether the volume has nothing that the snapshot lacks. Its member may have continued on
     * another volume, of which the snapshot was taken.
     */
    private boolean isSaved(
            Ledger ledger, EtcdCluster status, Claim claim, String id, SetProof inspected) {
        Snapshot snapshot = facts.snapshots().get(id);
        if (snapshot == null) {
            return false;
        }
        Content saved = inspected.contents().get(id);
        Content own = facts.contents().get(claim.volume().id());
        if (saved != null && own != null && own.end().isAfter(saved.end())) {
            return false; // The data outweighs what the times suggest.
        }
        return isStranded(ledger, status, claim) && covers(snapshot, claim.volume(), status)
                || saved != null && ledger.holdings().isBehind(claim.volume(), snapshot, saved);
    }

    /** Whether it is in the wrong zone, or has never had a member's tag that would show that. */
    private static boolean isStranded(Ledger ledger, EtcdCluster status, Claim claim) {
        Volume volume = claim.volume();
        return claim.has(Reason.Code.WRONG_ZONE)
                || claim.lacksMemberTag(status.etcd()) && ledger.typedTags().hasNeverRun(volume);
    }

    /** Whether the snapshot has all the data of the stranded volume. */
    private boolean covers(Snapshot snapshot, Volume volume, EtcdCluster status) {
        // A stale clone's own snapshot is the newest, but has less data than one of its source.
        if (facts.originOf(volume).isPresent() && facts.isStaleClone(volume)) {
            return isNewerThanOrigin(snapshot, volume);
        }
        return facts.wasJustRead(snapshot, volume)
                || Clusters.holdsAll(facts, status.cluster(), snapshot, volume);
    }

    /** Whether it is a later snapshot of the volume that this one is an unused clone of. */
    private boolean isNewerThanOrigin(Snapshot snapshot, Volume clone) {
        Snapshot origin = facts.originOf(clone).orElseThrow();
        boolean hasSameSource = snapshot.source().equals(origin.source());
        return hasSameSource
                && snapshot.startAt().isAfter(origin.startAt())
                && clone.isFree()
                && !facts.wasOnNode(clone);
    }

    private void add(EtcdCluster status, Member member, Claim claim) {
        Volume volume = claim.volume();
        // A blank volume is usable once it has resynced from a quorum.
        if (facts.isBlank(volume.id()) && !member.counted()) {
            return;
        }
        List<Reason> reasons = new ArrayList<>(claim.reasons());
        if (member.claims().size() > 1) {
            reasons = new ArrayList<>(List.of(Reason.of(Reason.Code.DUPLICATE_MEMBER)));
        }
        reasons.removeIf(reason -> effectOnData(reason, volume) == Data.SOUND);
        boolean isUsable = member.counted() && member.claims().size() == 1;
        if (isUsable || reasons.isEmpty()) {
            intact.put(member.name(), volume);
            withWrites.put(volume, member.name());
            return;
        }
        if (reasons.stream().anyMatch(reason -> effectOnData(reason, volume) == Data.NONE)) {
            return;
        }
        addUnclear(status, member, volume, reasons);
    }

    private void addUnclear(
            EtcdCluster status, Member member, Volume volume, List<Reason> reasons) {
        withWrites.put(volume, member.name());
        Reason first = reasons.get(0);
        boolean mayBeBlank = reasons.contains(Reason.of(Reason.Code.BLANK_SUSPECT));
        String who = status.describe(member.name());
        unclear.add(
                Problem.error(
                        ProblemCode.SURVIVOR_UNCLEAR,
                        volume.id(),
                        who + ": the volume may hold the newest writes, but " + first.sentence(),
                        (mayBeBlank ? INSPECT_HINT : first.code().remedy())
                                + ". To discard its writes: restore-volume --discard-survivors"));
    }

    private Data effectOnData(Reason reason, Volume volume) {
        return switch (reason.code()) {
            case NOT_READY -> isAtRest(volume) ? Data.SOUND : Data.UNCLEAR;
            case VOLUME_UNUSABLE -> mayBeRepaired(volume) ? Data.UNCLEAR : Data.NONE;
            default -> reason.code().data();
        };
    }

    /** Whether only an old snapshot shows its failure. fsck may have repaired it since. */
    private boolean mayBeRepaired(Volume volume) {
        return facts.health(volume) == VolumeHealth.RUINED
                && !facts.contents().get(volume.id()).isCurrent();
    }

    /** Unattached, or attached to a stopped node. */
    private boolean isAtRest(Volume volume) {
        boolean isAttached = volume.state().equals("in-use");
        return volume.state().equals("available")
                || isAttached && facts.runningHolderOf(volume).isEmpty();
    }

    /** The volumes that keep their discovery tags, by member. */
    Map<String, Volume> kept() {
        return areKept ? intact : Map.of();
    }

    Set<String> members() {
        return kept().keySet();
    }

    boolean isKept(Volume volume) {
        return kept().containsValue(volume);
    }

    /** The contents of the kept volumes, if they were inspected. */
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
     * An etcd that kept running remembers the progress of the lost members, and panics if one
     * rejoins with less (measured with etcd 3.4). A restart clears that memory.
     */
    List<Problem> refusalsIfRunning(String etcd) {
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
        return Retirement.stillAttached(
                volume,
                "the surviving volume of " + member,
                node,
                "An etcd that kept running panics if a member rejoins with older data");
    }

    /** Warnings about the writes that are lost if the survivors are discarded. */
    List<Problem> discardWarnings(String etcd, Optional<Instant> newest, Instant now) {
        if (areKept) {
            return List.of();
        }
        Duration age = Duration.ZERO; // The local clock may differ from that of EC2.
        if (newest.isPresent() && newest.get().isBefore(now)) {
            age = Duration.between(newest.get(), now);
        }
        String old = age.toHours() + " h " + age.toMinutesPart() + " min old";
        List<Problem> discardWarnings = new ArrayList<>();
        for (Volume volume : withWrites.keySet()) {
            String member = withWrites.get(volume);
            discardWarnings.add(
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
        return discardWarnings;
    }
}
