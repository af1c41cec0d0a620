package scripts.recovery.view;

import account.Snapshot;

import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Switchover;

import sets.SnapshotSet;
import sets.SnapshotSets;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The snapshot sets that lead back to the data which a recovery has replaced. */
record WayBack(Observation now) {
    /** Empty unless members were switched, and no snapshot of the set has failed. */
    Optional<String> of(String etcd) {
        EtcdRecord record = now.record().of(etcd);
        boolean isSwitching = Switchover.of(etcd, now).filter(Switchover::isUnderWay).isPresent();
        Optional<String> set = isSwitching ? record.savedSet() : record.returnSet();
        return set.filter(name -> isUsable(name, etcd));
    }

    private boolean isUsable(String name, String etcd) {
        return SnapshotSets.withOtherTools(now.cluster(), now.facts(), Optional.of(name)).stream()
                .filter(set -> set.set().equals(name) && set.etcd().equals(etcd) && !set.isMarked())
                .map(SnapshotSet::snapshots)
                .anyMatch(all -> !all.isEmpty() && all.stream().noneMatch(Snapshot::isFailed));
    }

    /** Oldest first, because a later set replaces a part of an earlier one. */
    List<String> sets() {
        return now.etcdNames().stream().flatMap(e -> of(e).stream()).distinct().sorted().toList();
    }

    /** That of main, if it has one. */
    Optional<String> first() {
        return now.etcdNames().stream()
                .sorted(Comparator.comparing(etcd -> !etcd.equals("main")))
                .flatMap(etcd -> of(etcd).stream())
                .findFirst();
    }
}
