package restore;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Ledger;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Times;
import cluster.Trace;
import cluster.Volume;

import sets.SnapshotSet;
import sets.SnapshotSet.Part;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Volumes and snapshots that may hold writes which a set lacks, and which a restore from it does
 * without. Whatever their tags say, they descend from a volume of the etcd cluster.
 */
final class UnrestoredWrites {

    private final Ledger ledger;
    private final Facts facts;
    private final EtcdCluster etcd;
    private final SnapshotSet set;

    /** The ids of all volumes that had data of the etcd cluster, also of those that are gone. */
    private final Set<String> family = new HashSet<>();

    /** Up to when the set has the writes for certain. */
    private final Instant until;

    UnrestoredWrites(Ledger ledger, EtcdCluster etcd, SnapshotSet set) {
        this.ledger = ledger;
        this.facts = ledger.facts();
        this.etcd = etcd;
        this.set = set;
        etcd.claims().forEach(claim -> family.add(claim.volume().id()));
        for (Snapshot snapshot : ledger.clusters().records(etcd.cluster(), etcd.etcd())) {
            family.add(SnapshotRecord.sourceVolume(snapshot));
        }
        addRelatives();
        this.until = Times.latest(set.parts(), this::momentOf).orElse(Instant.MIN);
    }

    private void addRelatives() {
        int known = 0;
        while (family.size() > known) {
            known = family.size();
            for (Volume volume : facts.volumes()) {
                String source = facts.sourceOf(volume).orElse(SnapshotRecord.OF_COPY);
                if (!source.equals(SnapshotRecord.OF_COPY)
                        && (family.contains(source) || family.contains(volume.id()))) {
                    family.addAll(List.of(source, volume.id()));
                }
            }
        }
    }

    /** A volume that was saved at rest may have lain there since it was last seen on a node. */
    private Instant momentOf(Part part) {
        Optional<Volume> source = facts.volume(part.sourceVolume());
        if (source.isEmpty() || !SnapshotRecord.isOfVolumeAtRest(part.snapshot(), source.get())) {
            return part.snapshot().startAt();
        }
        Volume volume = source.get();
        List<Instant> seen = new ArrayList<>();
        seen.add(facts.originOf(volume).map(Snapshot::startAt).orElse(volume.createdAt()));
        for (Snapshot other : facts.snapshotsOf(volume.id())) {
            if (SnapshotRecord.isOfVolumeOnNode(other, volume)) {
                seen.add(other.startAt());
            }
        }
        return Collections.max(seen).plus(Content.ONE_SET);
    }

    /**
     * @param unused snapshots of the set itself that the restore does without
     */
    List<Problem> warnings(List<Snapshot> unused) {
        Map<String, Problem> byVolume = new TreeMap<>();
        for (Snapshot snapshot : unused) {
            byVolume.put(
                    SnapshotRecord.sourceVolume(snapshot), warning(snapshot.id(), "the snapshot"));
        }
        List<Snapshot> oldestFirst = new ArrayList<>(facts.snapshots().values());
        oldestFirst.sort(Comparator.comparing(Snapshot::startAt));
        oldestFirst.removeAll(set.snapshots());
        for (Snapshot snapshot : oldestFirst) {
            String source = SnapshotRecord.sourceVolume(snapshot);
            boolean isGone = facts.isGone(source);
            // Of two volumes that were saved together, either may have been the member's.
            Duration margin = set.partOf(source).isPresent() ? Duration.ZERO : Content.ONE_SET;
            boolean isNewer = snapshot.startAt().plus(margin).isAfter(until);
            if (isGone && isNewer && family.contains(source)) {
                String of =
                        SnapshotRecord.of(snapshot)
                                .set()
                                .map(name -> " in snapshot set " + name)
                                .orElse("");
                byVolume.put(source, warning(snapshot.id(), "the snapshot" + of));
            }
        }
        for (Volume volume : facts.volumes()) {
            if (isAside(volume) && mayBeNewer(volume)) {
                byVolume.put(volume.id(), warning(volume.id(), "the volume"));
            }
        }
        return List.copyOf(byVolume.values());
    }

    /** Whether it may have data of the etcd cluster, and is no member's volume. */
    private boolean isAside(Volume volume) {
        boolean isOfEtcd = family.contains(volume.id()) || isCloneOfNode(volume);
        boolean isClaimed =
                etcd.claimsOfMembers().stream().anyMatch(claim -> claim.volume().equals(volume));
        return isOfEtcd
                && (!isClaimed || ledger.holdings().isRemoved(volume))
                && volume.isReadable()
                && !facts.isBlank(volume.id());
    }

    private boolean isCloneOfNode(Volume volume) {
        return Clusters.isLeftByNode(facts, etcd.cluster(), volume);
    }

    private boolean mayBeNewer(Volume volume) {
        Optional<Part> saved = set.partOf(volume.id());
        if (saved.isPresent()) {
            return !SnapshotRecord.isOfVolumeAtRest(saved.get().snapshot(), volume); // it went on
        }
        if (Trace.of(volume).isInert()) {
            return false;
        }
        boolean mayHaveServed = Clusters.isEtcd(volume) || isCloneOfNode(volume);
        Optional<Snapshot> origin = facts.originOf(volume).filter(any -> !mayHaveServed);
        return origin.map(Snapshot::startAt).orElse(volume.createdAt()).isAfter(until);
    }

    private Problem warning(String resource, String what) {
        return Problem.warning(
                ProblemCode.NEWEST_SET,
                resource,
                what + " may hold newer " + etcd.etcd() + " data that this restore does not use");
    }
}
