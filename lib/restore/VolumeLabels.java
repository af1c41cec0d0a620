package restore;

import account.Snapshot;
import account.Volume;

import cluster.Ledger;

import restore.RestoreRequest.MemberSource;

import sets.Labels;

import tags.Membership;
import tags.OwnTags;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The labels that kops would give a new volume.
 *
 * @param all the most reliable ones first
 * @param doubtful the keys that are not among the cluster's current labels
 */
record VolumeLabels(Map<String, String> all, Set<String> doubtful) {
    static VolumeLabels of(Ledger ledger, String etcd, MemberSource source) {
        Map<String, String> current = Labels.current(ledger.facts(), ledger.cluster());
        Map<String, String> all = new LinkedHashMap<>(current);
        List<Volume> volumes = Labels.references(ledger.facts(), ledger.cluster());
        for (Volume volume : volumes) {
            if (new Membership(etcd, source.member()).isClaimedBy(volume)) {
                Labels.addMissing(all, Labels.of(volume.tags()));
            }
        }
        // Other tools add tags of their own, such as a date of deletion, which look like labels.
        source.snapshot()
                .filter(VolumeLabels::isOurs)
                .or(() -> newestOfOurs(ledger, etcd, source.member()))
                .ifPresent(snapshot -> Labels.addMissing(all, Labels.of(snapshot.tags())));
        Labels.addMissing(all, onEveryVolume(volumes));
        Set<String> doubtful = new TreeSet<>(all.keySet());
        doubtful.removeAll(current.keySet());
        return new VolumeLabels(all, doubtful);
    }

    static Optional<Snapshot> snapshotOf(Ledger ledger, String etcd, MemberSource source) {
        return source.snapshot().or(() -> newestOfOurs(ledger, etcd, source.member()));
    }

    private static Optional<Snapshot> newestOfOurs(Ledger ledger, String etcd, String member) {
        return ledger.clusters().records(ledger.cluster(), etcd).stream()
                .filter(VolumeLabels::isOurs)
                .filter(snapshot -> snapshot.record().member().equals(Optional.of(member)))
                .max(Comparator.comparing(Snapshot::startAt).thenComparing(Snapshot::id));
    }

    static boolean isOurs(Snapshot snapshot) {
        return snapshot.tags().containsKey(OwnTags.SOURCE_VOLUME);
    }

    /** A key that every volume has may be required, even if the values differ. */
    private static Map<String, String> onEveryVolume(List<Volume> volumes) {
        Optional<Volume> newest =
                volumes.stream()
                        .max(Comparator.comparing(Volume::createdAt).thenComparing(Volume::id));
        Map<String, String> labels = Labels.of(newest.map(Volume::tags).orElse(Map.of()));
        volumes.forEach(volume -> labels.keySet().retainAll(volume.tags().keySet()));
        return labels;
    }
}
