package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.EtcdCluster.Claim;

import tags.Membership;
import tags.OwnTags;
import tags.Reason.Code;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The newest snapshot of a lost volume, if no remaining volume has its writes. That is so if the
 * members were restored from earlier snapshots, or went back to the volumes that they had before.
 *
 * <p>It is noticed only while the snapshot that was restored exists, and fails a check only in the
 * first week of use. fix-tags only warns of it if it can no longer be restored first.
 *
 * @param newestUsed the remaining volume that has the latest data
 */
public record UnusedSnapshot(Snapshot snapshot, Claim newestUsed) {
    /** Empty also if the operator has given that snapshot up, and with it all earlier ones. */
    public static Optional<UnusedSnapshot> of(EtcdCluster etcd, Facts facts) {
        List<Claim> usable = new ArrayList<>(etcd.claimsNotRetired());
        usable.removeIf(claim -> !mayStartWithData(claim, etcd, facts));
        if (usable.isEmpty() || usable.stream().anyMatch(c -> hidesItsAge(c.volume(), facts))) {
            return Optional.empty();
        }
        // One in the wrong zone may start too, if no node shows where its member belongs.
        Comparator<Claim> byZone = Comparator.comparing(claim -> !claim.has(Code.WRONG_ZONE));
        Claim newest =
                Collections.max(
                        usable,
                        byZone.thenComparing(claim -> !claim.volume().snapshot().isEmpty())
                                .thenComparing(claim -> dataTime(claim, facts)));
        List<Snapshot> ofLost =
                LeftBehind.without(facts).snapshots().values().stream()
                        .filter(snapshot -> facts.isGone(snapshot.source()))
                        .filter(snapshot -> snapshot.startAt().isAfter(dataTime(newest, facts)))
                        .filter(snapshot -> isOfEtcd(snapshot, usable, etcd, facts))
                        .toList();
        return ofLost.stream()
                .max(Comparator.comparing(Snapshot::startAt).thenComparing(Snapshot::id))
                .filter(last -> !isGivenUp(last, usable, facts))
                .filter(last -> !isIncluded(last, usable, ofLost, etcd, facts))
                .map(last -> new UnusedSnapshot(last, newest));
    }

    /** By its tag, or because the data of the remaining volumes was confirmed afterwards. */
    private static boolean isGivenUp(Snapshot last, List<Claim> usable, Facts facts) {
        return last.tags().containsKey(OwnTags.GIVEN_UP)
                || usable.stream()
                        .flatMap(claim -> facts.snapshotsOf(claim.volume().id()).stream())
                        .filter(own -> own.startAt().isAfter(last.startAt()))
                        .anyMatch(SnapshotRecord::isConfirming);
    }

    private static boolean mayStartWithData(Claim claim, EtcdCluster etcd, Facts facts) {
        Volume volume = claim.volume();
        Membership member = new Membership(etcd.etcd(), claim.member());
        boolean isOfOther =
                facts.recordOf(volume)
                        .flatMap(SnapshotRecord::membership)
                        .filter(recorded -> !recorded.equals(member))
                        .isPresent();
        boolean isBlankByHand = claim.lacksMemberTag(etcd.etcd()) && volume.snapshot().isEmpty();
        boolean isBlank = claim.has(Code.BLANK_SUSPECT) || isBlankByHand;
        return !isOfOther && !isBlank && !claim.has(Code.LEFT_OVER) && !volume.isInError();
    }

    /** Only the snapshot from which a volume was restored shows how old its data is. */
    private static boolean hidesItsAge(Volume volume, Facts facts) {
        return !volume.snapshot().isEmpty() && facts.originOf(volume).isEmpty();
    }

    private static Instant dataTime(Claim claim, Facts facts) {
        return facts.beganWith(claim.volume()).orElse(claim.volume().createdAt());
    }

    /** A snapshot without tags is known by a volume that was restored from an earlier one. */
    private static boolean isOfEtcd(
            Snapshot snapshot, List<Claim> usable, EtcdCluster etcd, Facts facts) {
        if (snapshot.isFailed() || SnapshotRecord.hidesItsAge(snapshot)) {
            return false;
        }
        return usable.stream().anyMatch(claim -> isRestoredFromSource(claim, snapshot, facts))
                || etcd.membersExpected().stream()
                        .anyMatch(name -> etcd.isOfMember(snapshot, name, facts));
    }

    private static boolean isRestoredFromSource(Claim claim, Snapshot snapshot, Facts facts) {
        return facts.sourceOf(claim.volume()).equals(Optional.of(snapshot.source()));
    }

    /** Whether a remaining volume was in use alongside the lost one, and so got its writes. */
    private static boolean isIncluded(
            Snapshot last,
            List<Claim> usable,
            List<Snapshot> ofLost,
            EtcdCluster etcd,
            Facts facts) {
        // A lost volume may have been snapshotted again after it was replaced.
        Instant inUseAt =
                usable.stream()
                        .filter(claim -> isRestoredFromSource(claim, last, facts))
                        .map(claim -> dataTime(claim, facts))
                        .findFirst()
                        .orElse(last.startAt());
        for (Claim claim : usable) {
            Volume volume = claim.volume();
            boolean hasRun = volume.snapshot().isEmpty() || VolumeUse.hasRun(facts, volume);
            if (!volume.createdAt().isAfter(inUseAt)
                    && hasRun
                    && !wasSetAside(claim, last, ofLost, etcd, facts)) {
                return true;
            }
        }
        return false;
    }

    /** Whether its member was snapshotted on another volume then, and not on this one. */
    private static boolean wasSetAside(
            Claim claim, Snapshot last, List<Snapshot> ofLost, EtcdCluster etcd, Facts facts) {
        Volume volume = claim.volume();
        boolean hadOtherVolume =
                ofLost.stream()
                        .filter(other -> isOfSameRun(other, last))
                        .filter(other -> !isRestoredFromSource(claim, other, facts))
                        .anyMatch(s -> etcd.isOfMember(s, claim.member(), facts));
        return hadOtherVolume
                && !volume.isAttachedSince(last.startAt())
                && facts.snapshotsOf(volume.id()).stream()
                        .filter(own -> !SnapshotRecord.isOfVolumeAtRest(own, volume))
                        .noneMatch(own -> isOfSameRun(own, last));
    }

    private static boolean isOfSameRun(Snapshot one, Snapshot other) {
        Duration between = Duration.between(one.startAt(), other.startAt()).abs();
        return between.compareTo(BlankSuspects.ONE_RUN) < 0;
    }

    /** Whether a restore of ours has skipped one of our snapshot sets, as its plan said. */
    boolean wasSkippedByPlan() {
        Volume restored = newestUsed.volume();
        return SnapshotRecord.isOwn(snapshot)
                && Trace.of(restored).isOfRestore()
                && snapshot.startAt().isBefore(restored.createdAt());
    }

    /** Since when the members can have gone on without these writes. */
    Instant unusedSince(EtcdCluster etcd, Facts facts) {
        Instant restoredAt = newestUsed.volume().createdAt();
        // Other tools go on snapshotting a replaced volume, although it is idle.
        boolean isOfReplaced =
                !SnapshotRecord.isOwn(snapshot)
                        && etcd.claimsOfMembers().stream()
                                .anyMatch(claim -> isRestoredFromSource(claim, snapshot, facts));
        return isOfReplaced ? restoredAt : Collections.max(List.of(snapshot.startAt(), restoredAt));
    }

    /** The command with which the operator gives up these writes. */
    public String howToGiveUp() {
        return "aws ec2 create-tags --resources %s --tags Key=%s,Value=true"
                .formatted(snapshot.id(), OwnTags.GIVEN_UP);
    }
}
