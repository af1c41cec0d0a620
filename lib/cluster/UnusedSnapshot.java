package cluster;

import cluster.EtcdCluster.Claim;
import cluster.Reason.Code;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The newest snapshot of a lost volume, if all members were restored by hand from earlier ones.
 * Their quorum would lack the writes in between.
 *
 * @param newestUsed the restored volume that has the latest data
 */
public record UnusedSnapshot(Snapshot snapshot, Claim newestUsed) {
    public static Optional<UnusedSnapshot> of(EtcdCluster etcd, Facts facts) {
        List<Claim> usable = new ArrayList<>(etcd.claimsNotRetired());
        usable.removeIf(claim -> !mayStartWithData(claim, etcd, facts));
        boolean areAllByHand = usable.stream().allMatch(claim -> isByHand(claim.volume(), facts));
        if (usable.isEmpty() || !areAllByHand) {
            return Optional.empty();
        }
        // One in the wrong zone may start too, if no node shows where its member belongs.
        Comparator<Claim> byZone = Comparator.comparing(claim -> !claim.has(Code.WRONG_ZONE));
        Claim newest = Collections.max(usable, byZone.thenComparing(c -> dataTime(c, facts)));
        return facts.snapshots().values().stream()
                .filter(snapshot -> snapshot.startAt().isAfter(dataTime(newest, facts)))
                .filter(snapshot -> facts.isGone(SnapshotRecord.sourceVolume(snapshot)))
                .filter(snapshot -> isOfAnyMember(snapshot, etcd, facts))
                .max(Comparator.comparing(Snapshot::startAt))
                .map(later -> new UnusedSnapshot(later, newest));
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
        return !isOfOther && !isBlank;
    }

    /** The snapshot must still exist, because only it shows how old the data is. */
    private static boolean isByHand(Volume volume, Facts facts) {
        return Trace.of(volume).isRestoredByHand() && facts.originOf(volume).isPresent();
    }

    private static Instant dataTime(Claim restored, Facts facts) {
        return facts.beganWith(restored.volume()).orElseThrow();
    }

    private static boolean isOfAnyMember(Snapshot snapshot, EtcdCluster etcd, Facts facts) {
        return etcd.membersExpected().stream()
                .anyMatch(name -> SnapshotSource.isOfMember(snapshot, etcd, name, facts));
    }
}
