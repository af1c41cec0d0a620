package restore;

import account.Snapshot;
import account.Volume;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Ledger;

import report.Problem;

import tags.EtcdTag;
import tags.ProblemCode;
import tags.Reason.Code;
import tags.ReportCode;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The member list of each etcd cluster, if it can be established, and its source. */
final class MemberLists {
    /**
     * Either a list and its source, or the code that explains why there is none.
     *
     * @param members the list; after a failure, every member that is named anywhere
     */
    record MemberList(List<String> members, String source, Optional<ReportCode> failure) {
        private static MemberList failure(EtcdCluster etcd, ReportCode code) {
            return new MemberList(etcd.membersExpected(), "", Optional.of(code));
        }
    }

    private final Map<String, MemberList> byEtcd = new HashMap<>();

    private final Ledger ledger;

    MemberLists(Ledger ledger, List<EtcdCluster> statuses) {
        this.ledger = ledger;
        statuses.forEach(etcd -> byEtcd.put(etcd.etcd(), resolve(ledger, statuses, etcd)));
    }

    MemberList of(String etcd) {
        MemberList none = new MemberList(List.of(), "", Optional.of(ProblemCode.MEMBERS_UNPROVEN));
        return byEtcd.getOrDefault(etcd, none);
    }

    boolean isMember(String etcd, String member) {
        return of(etcd).members().contains(member);
    }

    Optional<Problem> refusalToShorten(String etcd, Volume volume) {
        if (!mayBeOfOldCopies(etcd, volume)) {
            return Optional.empty();
        }
        return Optional.of(
                Problem.error(
                        ProblemCode.MEMBERS_UNPROVEN,
                        volume.id(),
                        "The restored volumes of %s list fewer members than this one. They may be from before members were added."
                                .formatted(etcd),
                        "Add --state-store, or run snapshot-all and add --inspect."));
    }

    /**
     * Whether this volume has listed more members, and only restored volumes vouch for the shorter
     * list. Either members were removed since, or those volumes are from before some were added.
     */
    private boolean mayBeOfOldCopies(String etcd, Volume volume) {
        Facts facts = ledger.facts();
        List<String> list = of(etcd).members();
        List<String> own =
                EtcdTag.listed(volume, etcd)
                        .map(EtcdTag::members)
                        .or(() ->
                                facts.snapshotsOf(volume.id()).stream()
                                        .max(Comparator.comparing(Snapshot::startAt))
                                        .flatMap(latest -> latest.record().members()))
                        .orElse(list);
        List<Volume> vouching =
                ledger.clusters().volumes(ledger.cluster()).stream()
                        .filter(each ->
                                EtcdTag.listedOn(each).stream()
                                        .anyMatch(tag -> tag.members().equals(list)))
                        .toList();
        return own.size() > list.size()
                && own.containsAll(list)
                && !vouching.isEmpty()
                && vouching.stream().noneMatch(each -> each.snapshot().isEmpty())
                && facts.memberByData(volume).isEmpty()
                && !facts.specified().containsKey(etcd);
    }

    private static MemberList resolve(Ledger ledger, List<EtcdCluster> statuses, EtcdCluster etcd) {
        if (etcd.agreed()) {
            return new MemberList(etcd.membersExpected(), etcd.known().by(), Optional.empty());
        }
        if (!etcd.membersPossible().isEmpty()) {
            return MemberList.failure(etcd, ProblemCode.MEMBERS_UNPROVEN);
        }
        if (etcd.claims().stream().anyMatch(claim -> claim.has(Code.MEMBER_LIST_DISAGREES))) {
            return MemberList.failure(etcd, Code.MEMBER_LIST_DISAGREES);
        }
        // No volume has a list any more, but the newest snapshot may have recorded one. kops also
        // gives all etcd clusters of a cluster the same members.
        Set<List<String>> lists =
                new HashSet<>(newestRecord(ledger, etcd.etcd()).stream().toList());
        for (EtcdCluster other : statuses) {
            if (other.agreed()) {
                lists.add(other.membersExpected());
            }
        }
        if (lists.size() != 1) {
            return MemberList.failure(etcd, ProblemCode.MEMBERS_UNPROVEN);
        }
        List<String> list = lists.iterator().next();
        // kops gives each member a node. A set taken after volumes were lost names too few members,
        // and one taken before members were removed names too many.
        int nodes = ledger.facts().runningNodes(etcd.cluster()).size();
        boolean fits = nodes == 0 || nodes <= list.size() && nodes > list.size() / 2;
        return fits && list.containsAll(etcd.membersExpected())
                ? new MemberList(list, "the other etcd clusters or snapshot tags", Optional.empty())
                : MemberList.failure(etcd, ProblemCode.MEMBERS_UNPROVEN);
    }

    /** A snapshot of volumes that had lost their tags names only the members that were left. */
    private static Optional<List<String>> newestRecord(Ledger ledger, String etcd) {
        String key = EtcdTag.key(etcd);
        return ledger.clusters().records(ledger.cluster(), etcd).stream()
                .filter(s -> EtcdTag.parse(etcd, s.tags().getOrDefault(key, "")).isPresent())
                .max(Comparator.comparing(Snapshot::startAt))
                .flatMap(snapshot -> snapshot.record().members());
    }
}
