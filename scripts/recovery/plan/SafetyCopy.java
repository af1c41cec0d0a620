package scripts.recovery.plan;

import account.Volume;

import cluster.EtcdCluster;

import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import store.BackupStore;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A copy that is made before a quorum is restored, in addition to the snapshots. */
public sealed interface SafetyCopy {
    /** Identifies the data, so that a rerun skips the copy and a later outage does not. */
    String key();

    /** A member's database, in the evidence folder. */
    record OfMember(String etcd, Volume volume, Node node) implements SafetyCopy {
        @Override
        public String key() {
            return etcd + " " + volume.id() + " " + node.member(etcd).revision().orElse(0);
        }
    }

    /** An S3 backup, under a name that etcd-manager does not delete. */
    record OfBackup(BackupStore store, String name) implements SafetyCopy {
        @Override
        public String key() {
            return store.etcd() + " " + name;
        }
    }

    /** Those not made yet. Empty unless the quorum of this etcd cluster is restored or rebuilt. */
    static List<SafetyCopy> missingFor(String name, Observation now, Strategy strategy) {
        EtcdCluster etcd = now.etcd(name);
        boolean isRestored = strategy.restoresQuorum(name);
        if (!isRestored && !strategy.replacesData(name)) {
            return List.of();
        }
        List<SafetyCopy> copies = new ArrayList<>();
        // A rebuild leaves the members' data where it is.
        List<EtcdCluster.Member> members = isRestored ? etcd.running(now.facts()) : List.of();
        for (EtcdCluster.Member member : members) {
            Volume volume = member.volume().orElseThrow();
            now.holderOf(volume)
                    .ifPresent(node -> copies.add(new OfMember(etcd.etcd(), volume, node)));
        }
        now.store(etcd.etcd()).ifPresent(store -> copies.addAll(ofBackups(store, strategy)));
        copies.removeIf(copy -> now.record().hasCopied(copy.key()));
        return copies;
    }

    /** The backup that is restored, and the newest one that etcd-manager can delete. */
    private static List<OfBackup> ofBackups(BackupStore store, Strategy strategy) {
        BackupStore unprotected =
                store.without(name ->
                        name.startsWith(BackupStore.KEPT) || BackupStore.time(name).isEmpty());
        Stream<String> restored =
                strategy.rebuilds().stream().map(rebuild -> rebuild.data().name());
        return Stream.concat(restored, unprotected.newest().stream())
                .filter(unprotected.backups()::contains)
                .distinct()
                .map(name -> new OfBackup(store, name))
                .toList();
    }
}
