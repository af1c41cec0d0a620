package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Volume;

import store.BackupStore;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A copy that is made before a quorum is restored, in addition to the snapshots. */
sealed interface SafetyCopy {
    /** Identifies the data, so that a rerun skips the copy and a later outage does not. */
    String key();

    void make(NodeActions nodes) throws Halt;

    /** A member's database, in the evidence folder. */
    record OfMember(String etcd, Volume volume, Node node) implements SafetyCopy {
        @Override
        public String key() {
            return etcd + " " + volume.id() + " " + node.revision(etcd).orElse(0);
        }

        @Override
        public void make(NodeActions nodes) throws Halt {
            nodes.saveMember(etcd, node.id());
        }
    }

    /** An S3 backup, under a name that etcd-manager does not delete. */
    record OfBackup(BackupStore store, String name) implements SafetyCopy {
        @Override
        public String key() {
            return store.etcd() + " " + name;
        }

        @Override
        public void make(NodeActions nodes) throws Halt {
            nodes.keepBackup(store, name);
        }
    }

    /** Empty unless the steps restore or rebuild the quorum of this etcd cluster. */
    static List<SafetyCopy> neededFor(EtcdCluster etcd, Diagnosis now) {
        boolean isRestored = now.restoresQuorum(etcd.etcd());
        if (!isRestored && !now.plan().replacesData(etcd.etcd())) {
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
        now.store(etcd.etcd()).ifPresent(store -> copies.addAll(ofBackups(store, now)));
        return copies;
    }

    /** The backup that is restored, and the newest one that etcd-manager can delete. */
    private static List<OfBackup> ofBackups(BackupStore store, Diagnosis now) {
        BackupStore unprotected =
                store.without(
                        name ->
                                name.startsWith(BackupStore.KEPT)
                                        || BackupStore.time(name).isEmpty());
        Stream<String> restored = now.rebuilds().stream().map(rebuild -> rebuild.data().name());
        return Stream.concat(restored, unprotected.newest().stream())
                .filter(unprotected.backups()::contains)
                .distinct()
                .map(name -> new OfBackup(store, name))
                .toList();
    }
}
