package scripts.freshness;

import account.Volume;

import cluster.EtcdCluster;

import sets.SnapshotSet;

import java.time.Instant;
import java.util.List;

/**
 * Tells whether another tool has saved the volumes that the members use. It may still select their
 * former ones, or not have reached a new one yet.
 */
record CurrentVolumes(List<EtcdCluster> etcds) {
    /** The run without the snapshots of volumes that had been replaced when it ended. */
    SnapshotSet withoutReplaced(SnapshotSet run) {
        Instant end = run.newestStartAt().orElseThrow();
        List<SnapshotSet.Part> parts =
                run.parts().stream().filter(part -> !isReplaced(run.etcd(), part, end)).toList();
        return new SnapshotSet(run.set(), run.cluster(), run.etcd(), run.membersExpected(), parts);
    }

    private boolean isReplaced(String etcd, SnapshotSet.Part part, Instant at) {
        List<Volume> current = of(etcd, part.member());
        return current.stream().noneMatch(volume -> volume.id().equals(part.sourceVolume()))
                && current.stream().anyMatch(volume -> volume.createdAt().isBefore(at));
    }

    /** Of several volumes, the member uses the attached one. */
    private List<Volume> of(String etcd, String member) {
        List<Volume> claimed =
                etcds.stream()
                        .filter(each -> each.etcd().equals(etcd))
                        .flatMap(each -> each.member(member).stream())
                        .flatMap(each -> each.claims().stream())
                        .map(EtcdCluster.Claim::volume)
                        .toList();
        List<Volume> attached =
                claimed.stream().filter(volume -> volume.attachedTo().isPresent()).toList();
        return attached.isEmpty() ? claimed : attached;
    }
}
