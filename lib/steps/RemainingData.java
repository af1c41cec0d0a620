package steps;

import account.MemberSnapshot;
import account.Snapshot;
import account.Trace;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Facts;

import tags.Reason;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** What is left of an etcd cluster that no snapshot set can restore, apart from the S3 backup. */
record RemainingData(Facts facts, EtcdCluster etcd) {
    private static final Set<Reason.Code> WITHOUT_USABLE_DATA =
            Set.of(
                    Reason.Code.BLANK_SUSPECT,
                    Reason.Code.DATA_UNFIT,
                    Reason.Code.BEHIND_QUORUM,
                    Reason.Code.VOLUME_UNUSABLE);

    /** The members' volumes whose data can be exported as a backup. */
    List<Claim> survivors() {
        return etcd.claimsOfMembers().stream().filter(this::hasData).toList();
    }

    private boolean hasData(Claim claim) {
        for (Reason reason : claim.reasons()) {
            Reason.Code code = reason.code();
            if (code.data() == Reason.Data.NONE || WITHOUT_USABLE_DATA.contains(code)) {
                return false;
            }
        }
        return claim.volume().isReadable() && !facts.isBlank(claim.volume().id());
    }

    /** The volumes that were restored by hand, and do not have the data that their node needs. */
    List<Claim> fromWrongSnapshots() {
        return etcd.claimsNotRetired().stream().filter(this::isFromWrongSnapshot).toList();
    }

    private boolean isFromWrongSnapshot(Claim claim) {
        Volume volume = claim.volume();
        boolean hasOtherData =
                facts.memberByData(volume).filter(of -> !of.isClaimedBy(volume)).isPresent();
        return Trace.of(volume).isRestoredByHand()
                && (hasOtherData || claim.has(Reason.Code.RECORD_MISMATCH));
    }

    /** The newest snapshot of each member that another tool took, in the order of the members. */
    List<Snapshot> snapshotsOfOtherTools() {
        BinaryOperator<Snapshot> newer =
                BinaryOperator.maxBy(
                        Comparator.comparing(Snapshot::startAt).thenComparing(Snapshot::id));
        Map<String, Snapshot> newest = new TreeMap<>();
        for (MemberSnapshot each : new Clusters(facts).memberSnapshots(etcd.cluster())) {
            Snapshot snapshot = each.snapshot();
            if (each.member().etcd().equals(etcd.etcd())
                    && snapshot.record().set().isEmpty()
                    && snapshot.isCompleted()
                    && !facts.isBlank(snapshot.volume())) {
                newest.merge(each.member().member(), snapshot, newer);
            }
        }
        return List.copyOf(newest.values());
    }
}
