package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Volume;

import store.BackupStore;

import java.util.ArrayList;
import java.util.List;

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

    /** The newest S3 backup, under a name that etcd-manager does not delete. */
    record OfBackup(BackupStore store) implements SafetyCopy {
        @Override
        public String key() {
            return store.etcd() + " " + store.newest().orElseThrow();
        }

        @Override
        public void make(NodeActions nodes) throws Halt {
            nodes.keepBackup(store);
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
        now.store(etcd.etcd())
                .filter(store -> store.newest().isPresent())
                .map(OfBackup::new)
                .ifPresent(copies::add);
        return copies;
    }
}
