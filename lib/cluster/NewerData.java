package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;

import report.Problem;

import tags.ClusterTags;
import tags.EtcdTag;
import tags.OwnTags;
import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Warns about volumes and snapshots that may hold writes which the members' volumes lack. A quorum
 * that forms without them loses those writes, so the operator must know before starting a node.
 *
 * <p>Each {@code check} method covers one place where such writes can be.
 */
public final class NewerData {
    private final Facts facts;
    private final EtcdCluster etcd;
    private final List<Problem> warnings = new ArrayList<>();

    private NewerData(Facts facts, EtcdCluster etcd) {
        this.facts = facts;
        this.etcd = etcd;
    }

    /**
     * @param checked all checked etcd clusters of the kops cluster, so that their volumes are not
     *     mistaken for unidentified ones
     */
    public static List<Problem> of(EtcdCluster etcd, List<EtcdCluster> checked, Facts facts) {
        NewerData found = new NewerData(facts, etcd);
        boolean hasRunningQuorum = etcd.running(facts).size() >= etcd.quorum();
        if (!hasRunningQuorum) {
            etcd.claimsNotRetired().forEach(found::checkSnapshotsOfSuccessor);
            etcd.claimsNotRetired().forEach(found::checkLaterCopies);
            etcd.claimsNotRetired().forEach(found::checkOutvotedMembers);
            etcd.claimsNotRetired().forEach(found::checkStrippedSource);
            found.checkVolumesWithNodeTags(checked);
            found.warnings.removeIf(found::wasPassedOver);
        }
        UnusedSnapshot.of(etcd, facts).ifPresent(found::checkUnusedSnapshot);
        boolean isHealthyAndRunning = etcd.isAtHome(facts);
        if (!isHealthyAndRunning) {
            if (!facts.contents().isEmpty()) {
                found.checkRivals();
            }
            found.checkBothSidesOfRestore();
        }
        return found.warnings;
    }

    /**
     * Whether a quorum has started without that volume or snapshot before. The next start then
     * loses nothing more, so stopping the nodes is no reason to warn.
     */
    private boolean wasPassedOver(Problem warning) {
        List<Instant> times = new ArrayList<>();
        etcd.volumes().forEach(volume -> times.add(volume.createdAt()));
        facts.volume(warning.resource()).ifPresent(volume -> times.add(volume.createdAt()));
        Optional.ofNullable(facts.snapshots().get(warning.resource()))
                .ifPresent(snapshot -> times.add(snapshot.startAt()));
        return wasQuorumOnNodesAfter(Collections.max(times));
    }

    /**
     * A detached volume or an unused clone may be out of date, because its member continued on
     * another volume: the successor. If the successor is lost, its snapshots have the later writes.
     */
    private void checkSnapshotsOfSuccessor(Claim claim) {
        Volume volume = claim.volume();
        boolean mayBeOld = volume.isFree() || isUnusedClone(volume);
        if (!mayBeOld || !volume.isReadable()) {
            return;
        }
        String because = "the snapshot is from a lost volume";
        LeftBehind.without(facts).snapshots().values().stream()
                .filter(snapshot -> isOfSuccessor(snapshot, claim))
                .max(Comparator.comparing(Snapshot::startAt).thenComparing(Snapshot::id))
                .filter(newest -> !newest.tags().containsKey(OwnTags.GIVEN_UP))
                .ifPresent(newest -> warn(newest.id(), because, claim));
    }

    private boolean isOfSuccessor(Snapshot snapshot, Claim claim) {
        Volume volume = claim.volume();
        String source = snapshot.source();
        if (!facts.isGone(source)) {
            return false;
        }
        if (isUnusedClone(volume) && facts.sourceOf(volume).equals(Optional.of(source))) {
            return true;
        }
        return etcd.isOfMember(snapshot, claim.member(), facts)
                && snapshot.startAt().isAfter(volume.createdAt())
                && !facts.isSavedAfter(volume.id(), snapshot.startAt());
    }

    private boolean isUnusedClone(Volume volume) {
        return facts.isStaleClone(volume) && !facts.wasOnNode(volume);
    }

    /** A restore by hand leaves the old volume, on which the member went on after the snapshot. */
    private void checkStrippedSource(Claim copy) {
        Optional<Volume> old =
                facts.sourceOf(copy.volume())
                        .filter(source -> !source.equals(copy.volume().id()))
                        .flatMap(facts::volume)
                        .filter(volume -> volume.isReadable() && !EtcdTag.isOn(volume))
                        .filter(volume -> !Trace.of(volume).isOfRestore());
        if (old.isPresent()
                && Trace.of(copy.volume()).isRestoredByHand()
                && !new StrippedVolumes(Ledger.of(facts, etcd.cluster())).isLeftBehind(old.get())) {
            warnings.add(
                    Problem.warning(
                            ProblemCode.NEWEST_SET,
                            old.get().id(),
                            etcd.describe(copy.member())
                                    + ": this old volume may have later writes than the one that"
                                    + " was restored from its snapshot",
                            "to keep those writes, run snapshot-all and then fix-tags --inspect. To give"
                                    + " them up, start the nodes and then run snapshot-all"));
        }
    }

    private void checkUnusedSnapshot(UnusedSnapshot unused) {
        if (unused.wasSkippedByPlan()) {
            return;
        }
        String id = unused.snapshot().id();
        warnings.removeIf(warning -> warning.resource().equals(id));
        String summary = summary("the snapshot is from a lost volume", unused.newestUsed());
        if (hasSettledWithout(unused)) {
            warnings.add(Problem.note(ProblemCode.NEWEST_SET, id, summary, ""));
            return;
        }
        String hint =
                "check its data: inspect-snapshot %s. If you do not need those writes, give them up: %s"
                        .formatted(id, unused.howToGiveUp());
        warnings.add(Problem.warning(ProblemCode.NEWEST_SET, id, summary, hint));
        for (Volume volume : facts.createdFrom(id)) {
            boolean namesCluster = ClusterTags.evidence(volume).contains(etcd.cluster());
            if (volume.isFree() && !namesCluster) {
                String because = "the volume is restored, but not tagged for this cluster";
                warn(volume.id(), because, unused.newestUsed());
            }
        }
    }

    /** Whether nodes had a quorum of the members' volumes attached after this time. */
    private boolean wasQuorumOnNodesAfter(Instant time) {
        return etcd.quorum()
                <= etcd.volumes().stream()
                        .filter(v -> VolumeUse.wasOnNodeAfter(facts, v, time))
                        .count();
    }

    /** After a week of new writes, going back to the snapshot would lose more than it has. */
    private boolean hasSettledWithout(UnusedSnapshot unused) {
        Instant since = unused.unusedSince(etcd, facts);
        boolean isRestored = unused.newestUsed().volume().createdAt().equals(since);
        boolean hasRun =
                isRestored
                        ? new StrippedVolumes(Ledger.of(facts, etcd.cluster()))
                                .hasQuorumRun(etcd.etcd(), etcd.volumes())
                        : wasQuorumOnNodesAfter(since);
        return hasRun && VolumeUse.hasSettled(facts, since);
    }

    /** A lost volume may have several copies, and the tagged one need not be the latest. */
    private void checkLaterCopies(Claim claim) {
        Optional<String> source = facts.sourceOf(claim.volume()).filter(facts::isGone);
        if (source.isEmpty() || Trace.of(claim.volume()).isOfRestore()) {
            return;
        }
        Instant copiedAt = facts.beganWith(claim.volume()).orElseThrow();
        for (Volume other : facts.createdFrom(source.get())) {
            if (other.isReadable() && other.createdAt().isAfter(copiedAt)) {
                warn(other.id(), "the volume is a later copy of a lost volume", claim);
            }
        }
    }

    /**
     * A copy from EC2's CopyVolumes lacks the writes that its member acknowledged afterwards. It
     * can help elect a leader that lacks them too, unless the members that have them start first.
     */
    private void checkOutvotedMembers(Claim copy) {
        Volume volume = copy.volume();
        boolean isCopyOfLostVolume =
                volume.snapshot().startsWith("vol-") && facts.isGone(volume.snapshot());
        if (!isCopyOfLostVolume) {
            return;
        }
        for (Member member : etcd.members()) {
            Optional<Volume> other = member.volume().filter(its -> !its.equals(volume));
            if (other.filter(Volume::isReadable).isPresent()) {
                String because =
                        "the volume of " + member.name() + " could be outvoted because of a copy";
                warn(other.get().id(), because, copy);
            }
        }
    }

    /**
     * Another tool may have replaced a member's volume with a newer one that has only the node's
     * tags.
     */
    private void checkVolumesWithNodeTags(List<EtcdCluster> checked) {
        List<Volume> unidentified = new ArrayList<>(facts.volumes());
        unidentified.removeIf(
                v -> !v.isReadable() || !Clusters.isLeftByNode(facts, etcd.cluster(), v));
        checked.forEach(
                each -> each.claims().forEach(claim -> unidentified.remove(claim.volume())));
        for (Volume volume : unidentified) {
            etcd.claimsNotRetired().stream()
                    .filter(claim -> mayHaveReplaced(volume, claim.volume()))
                    .findFirst()
                    .ifPresent(older -> warn(volume.id(), "the volume has a node's tags", older));
        }
    }

    /**
     * A replacement is newer than the member's data, and in the same availability zone. The zone is
     * ignored if the member's volume is itself a copy, which can be created anywhere.
     */
    private boolean mayHaveReplaced(Volume other, Volume ofMember) {
        Optional<Instant> copiedAt = facts.beganWith(ofMember);
        boolean isZonePossible = copiedAt.isPresent() || ofMember.zone().equals(other.zone());
        return isZonePossible && copiedAt.orElse(ofMember.createdAt()).isBefore(other.createdAt());
    }

    /**
     * Rivals are volumes whose data cannot be ordered. A quorum that forms from one loses the
     * writes of the other.
     */
    private void checkRivals() {
        Holdings holdings = Ledger.of(facts, etcd.cluster()).holdings();
        List<Claim> rivals = new ArrayList<>(etcd.claimsNotRetired());
        rivals.removeIf(claim -> holdings.of(claim.volume()) != Holdings.Standing.RIVAL);
        for (Claim rival : rivals) {
            String because = "the volume cannot be compared with the others";
            rivals.stream()
                    .filter(other -> other != rival)
                    .findFirst()
                    .ifPresent(other -> warn(rival.volume().id(), because, other));
        }
    }

    /**
     * Terraform gives retired volumes their tags back. After a restore to an earlier point in time,
     * nodes may then have written to either the restored or the old volumes.
     */
    private void checkBothSidesOfRestore() {
        List<Claim> restored = new ArrayList<>(etcd.claimsNotRetired());
        restored.removeIf(claim -> !isRestoredToEarlierTime(claim.volume()));
        List<Claim> former = new ArrayList<>(etcd.claimsNotRetired());
        former.removeIf(claim -> Trace.of(claim.volume()).isRetired());
        for (Claim replacement : restored) {
            Instant restoredAt = replacement.volume().createdAt();
            former.removeIf(claim -> !claim.volume().createdAt().isBefore(restoredAt));
        }
        if (restored.isEmpty() || former.isEmpty()) {
            return;
        }
        for (Claim replacement : restored) {
            warn(
                    replacement.volume().id(),
                    "the volume was restored from an earlier snapshot set",
                    former.get(0));
        }
        for (Claim old : former) {
            warn(
                    old.volume().id(),
                    "the volume predates the restore of other members",
                    restored.get(0));
        }
    }

    /**
     * Whether the volume was restored to an earlier point in time. If kops has deleted the tag that
     * says so, it is inferred: the volume is from a snapshot set, a node has used it, and its
     * original is not retired.
     */
    private boolean isRestoredToEarlierTime(Volume volume) {
        if (Trace.of(volume).discardsSurvivors()) {
            return true;
        }
        return facts.originOf(volume).filter(SnapshotRecord::isOwn).isPresent()
                && facts.wasOnNode(volume)
                && etcd.claimsNotRetired().stream()
                        .anyMatch(claim -> facts.copiedAt(volume, claim.volume()).isPresent());
    }

    private void warn(String resource, String because, Claim older) {
        String named = resource.startsWith("snap-") ? " " + resource : "";
        warnings.add(
                Problem.warning(
                        ProblemCode.NEWEST_SET,
                        resource,
                        summary(because, older),
                        "before starting a node, compare snapshots of both: inspect-snapshot"
                                + named
                                + ". If you do not need that data, start the nodes and then run"
                                + " snapshot-all"));
    }

    private String summary(String because, Claim older) {
        return "%s: %s, and may hold newer data than %s"
                .formatted(etcd.describe(older.member()), because, older.volume().id());
    }
}
