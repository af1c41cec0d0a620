package restore;

import cluster.EtcdCluster;
import cluster.EtcdTag;
import cluster.Ledger;
import cluster.ProblemCode;
import cluster.Reason.Code;
import cluster.ReportCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The members of each etcd cluster, as far as they are proven, and what proves them. */
final class MemberLists {
    /**
     * Either a list and what proves it, or the code that says why there is none.
     *
     * @param members the list; without a proof all members that anything names
     */
    record Proof(List<String> members, String by, Optional<ReportCode> missing) {
        private static Proof missing(EtcdCluster etcd, ReportCode code) {
            return new Proof(etcd.membersExpected(), "", Optional.of(code));
        }
    }

    private final Map<String, Proof> byEtcd = new HashMap<>();

    MemberLists(Ledger ledger, List<EtcdCluster> judged) {
        judged.forEach(etcd -> byEtcd.put(etcd.etcd(), proof(ledger, judged, etcd)));
    }

    Proof of(String etcd) {
        Proof none = new Proof(List.of(), "", Optional.of(ProblemCode.MEMBERS_UNPROVEN));
        return byEtcd.getOrDefault(etcd, none);
    }

    boolean isMember(String etcd, String member) {
        return of(etcd).members().contains(member);
    }

    private static Proof proof(Ledger ledger, List<EtcdCluster> judged, EtcdCluster etcd) {
        if (etcd.agreed()) {
            return new Proof(etcd.membersExpected(), etcd.known().by(), Optional.empty());
        }
        if (!etcd.membersPossible().isEmpty()) {
            return Proof.missing(etcd, ProblemCode.MEMBERS_UNPROVEN);
        }
        if (etcd.claims().stream().anyMatch(claim -> claim.has(Code.MEMBER_LIST_DISAGREES))) {
            return Proof.missing(etcd, Code.MEMBER_LIST_DISAGREES);
        }
        // No volume has a list any more. The newest snapshot may have recorded one. kops gives the
        // etcd clusters of one cluster the same members.
        Set<List<String>> lists =
                new HashSet<>(newestRecord(ledger, etcd.etcd()).stream().toList());
        for (EtcdCluster other : judged) {
            if (other.agreed()) {
                lists.add(other.membersExpected());
            }
        }
        if (lists.size() != 1) {
            return Proof.missing(etcd, ProblemCode.MEMBERS_UNPROVEN);
        }
        List<String> list = lists.iterator().next();
        // kops gives each member a node. A set that was taken after volumes were lost names only
        // the members that were left, and one from before members were removed names too many.
        int nodes = ledger.facts().runningNodes(etcd.cluster()).size();
        boolean fits = nodes == 0 || nodes <= list.size() && nodes > list.size() / 2;
        return fits && list.containsAll(etcd.membersExpected())
                ? new Proof(list, "the other etcd clusters or snapshot tags", Optional.empty())
                : Proof.missing(etcd, ProblemCode.MEMBERS_UNPROVEN);
    }

    /** A snapshot of volumes that had lost their tags names only the members that were left. */
    private static Optional<List<String>> newestRecord(Ledger ledger, String etcd) {
        String key = EtcdTag.key(etcd);
        return ledger.clusters().records(ledger.cluster(), etcd).stream()
                .filter(s -> EtcdTag.parse(etcd, s.tags().getOrDefault(key, "")).isPresent())
                .max(Comparator.comparing(Snapshot::startAt))
                .flatMap(snapshot -> SnapshotRecord.of(snapshot).members());
    }
}
