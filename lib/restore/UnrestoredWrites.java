package restore;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Ledger;
import cluster.LeftBehind;
import cluster.Times;

import report.Problem;

import sets.SnapshotSet;
import sets.SnapshotSet.Part;

import tags.ProblemCode;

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
 * Finds volumes and snapshots that may have later writes than a set, and that a restore from it
 * would not use. They are found by descent from the etcd cluster's volumes, regardless of tags.
 */
final class UnrestoredWrites {

    private final Ledger ledger;
    private final Facts facts;
    private final EtcdCluster etcd;
    private final SnapshotSet set;

    /** The ids of all volumes that had data of the etcd cluster, including deleted ones. */
    private final Set<String> related = new HashSet<>();

    /** The time until which the set certainly has all writes. */
    private final Instant coveredUntil;

    UnrestoredWrites(Ledger ledger, EtcdCluster etcd, SnapshotSet set) {
        this.ledger = ledger;
        this.facts = ledger.facts();
        this.etcd = etcd;
        this.set = set;
        etcd.claims().forEach(claim -> related.add(claim.volume().id()));
        for (Snapshot snapshot : ledger.clusters().records(etcd.cluster(), etcd.etcd())) {
            related.add(snapshot.source());
        }
        addRelatedVolumes();
        this.coveredUntil = Times.latest(set.parts(), this::dataTimeOf).orElse(Instant.MIN);
    }

    private void addRelatedVolumes() {
        int known = 0;
        while (related.size() > known) {
            known = related.size();
            for (Volume volume : facts.volumes()) {
                String source = facts.sourceOf(volume).orElse(SnapshotRecord.OF_COPY);
                if (!source.equals(SnapshotRecord.OF_COPY)
                        && (related.contains(source) || related.contains(volume.id()))) {
                    related.addAll(List.of(source, volume.id()));
                }
            }
        }
    }

    /**
     * A volume that was idle at its snapshot may have been idle since it was last seen attached.
     */
    private Instant dataTimeOf(Part part) {
        Optional<Volume> source = facts.volume(part.sourceVolume());
        if (source.isEmpty() || !SnapshotRecord.isOfVolumeAtRest(part.snapshot(), source.get())) {
            return new RolledBackData(facts).timeOf(part.snapshot());
        }
        Volume volume = source.get();
        List<Instant> seen = new ArrayList<>();
        seen.add(facts.originOf(volume).map(Snapshot::startAt).orElse(volume.createdAt()));
        for (Snapshot other : facts.snapshotsOf(volume.id())) {
            boolean isEarlier = other.startAt().isBefore(part.snapshot().startAt());
            if (isEarlier && SnapshotRecord.isOfVolumeOnNode(other, volume)) {
                seen.add(other.startAt());
            }
        }
        return Collections.max(seen).plus(Content.ONE_SET);
    }

    /**
     * @param unused the set's own snapshots that the restore does not use
     */
    List<Problem> warnings(List<Snapshot> unused) {
        Map<String, Problem> byVolume = new TreeMap<>();
        for (Snapshot snapshot : unused) {
            byVolume.put(snapshot.source(), warning(snapshot.id(), "the snapshot"));
        }
        List<Snapshot> oldestFirst =
                new ArrayList<>(LeftBehind.without(facts).snapshots().values());
        oldestFirst.sort(Comparator.comparing(Snapshot::startAt));
        oldestFirst.removeAll(set.snapshots());
        for (Snapshot snapshot : oldestFirst) {
            String source = snapshot.source();
            boolean isGone = facts.isGone(source);
            // If two volumes were snapshotted together, either may have been the member's.
            Duration margin = set.partOf(source).isPresent() ? Duration.ZERO : Content.ONE_SET;
            boolean isNewer = snapshot.startAt().plus(margin).isAfter(coveredUntil);
            if (isGone && isNewer && related.contains(source)) {
                String inSet =
                        snapshot.record().set().map(name -> " in snapshot set " + name).orElse("");
                byVolume.put(source, warning(snapshot.id(), "the snapshot" + inSet));
            } else if (isNewer && related.contains(source) && mayHaveRolledBackWrites(snapshot)) {
                byVolume.put(
                        source, warning(snapshot.id(), "the snapshot of a rolled-back volume"));
            }
        }
        for (Volume volume : facts.volumes()) {
            if (isUnusedCandidate(volume) && mayBeNewer(volume)) {
                byVolume.put(volume.id(), warning(volume.id(), "the volume"));
            }
        }
        return List.copyOf(byVolume.values());
    }

    /** A survivor either took part in those writes, or is what the rollback went back to. */
    private boolean mayHaveRolledBackWrites(Snapshot snapshot) {
        return new RolledBackData(facts).isIn(snapshot)
                && etcd.members().stream().noneMatch(EtcdCluster.Member::counted);
    }

    /** Whether it may have data of the etcd cluster, but is not a current member's volume. */
    private boolean isUnusedCandidate(Volume volume) {
        boolean isRelated = related.contains(volume.id()) || isCloneOfNode(volume);
        boolean isClaimed =
                etcd.claimsOfMembers().stream().anyMatch(claim -> claim.volume().equals(volume));
        return isRelated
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
            // A volume in use may have been written to since, and a removed member is not restored.
            return !SnapshotRecord.isOfVolumeAtRest(saved.get().snapshot(), volume)
                    || ledger.holdings().isRemoved(volume);
        }
        if (Trace.of(volume).isStaged()) {
            return false;
        }
        boolean mayHaveBeenUsed = Clusters.isEtcd(volume) || isCloneOfNode(volume);
        Optional<Snapshot> origin = facts.originOf(volume).filter(any -> !mayHaveBeenUsed);
        return origin.map(Snapshot::startAt).orElse(volume.createdAt()).isAfter(coveredUntil);
    }

    private Problem warning(String resource, String what) {
        return Problem.warning(
                ProblemCode.NEWEST_SET,
                resource,
                what + " may hold newer " + etcd.etcd() + " data that this restore does not use");
    }
}
