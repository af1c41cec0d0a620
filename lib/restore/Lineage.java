package restore;

import cluster.Ledger;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Restores;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Trace;
import cluster.Volume;

import sets.SnapshotSet;
import sets.SnapshotSet.Part;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What became of the data in a snapshot: which volumes went on from it, and whether a restore went
 * back behind it. After such a restore the members write on from older data. So a snapshot of
 * before can hold writes that a survivor never had. etcd starts with both, and never serves (seen
 * with etcd 3.4).
 *
 * @param sets all sets of the cluster
 */
record Lineage(Ledger ledger, List<SnapshotSet> sets) {
    /** Warns where a restore gave up what was written until the set was taken. */
    Optional<Problem> givenUp(String name) {
        for (SnapshotSet set : sets) {
            for (Part part : set.parts()) {
                Optional<String> restore = wentBehind(set, part);
                if (restore.isPresent() && set.set().equals(name)) {
                    return Optional.of(givenUp(name, restore.get()));
                }
            }
        }
        return Optional.empty();
    }

    private static Problem givenUp(String set, String restore) {
        return Problem.warning(
                ProblemCode.GIVEN_UP,
                set,
                "restore "
                        + restore
                        + " used data older than snapshot set "
                        + set
                        + " and discarded the writes in between",
                "to use that recovery point again: --set " + Restores.source(restore));
    }

    /** The restore from an older set that retired the volume, or one made from the snapshot. */
    private Optional<String> wentBehind(SnapshotSet set, Part part) {
        for (Trace trace : ledger.restores().traces()) {
            Volume volume = trace.volume();
            boolean hasItsData =
                    volume.id().equals(part.sourceVolume())
                            || volume.snapshot().equals(part.snapshot().id());
            if (hasItsData && trace.isRetired() && isFromOlderSet(trace.retiredBy(), set, part)) {
                return Optional.of(trace.retiredBy());
            }
        }
        return Optional.empty();
    }

    private boolean isFromOlderSet(String restore, SnapshotSet set, Part part) {
        String source = Restores.source(restore);
        for (SnapshotSet other : sets) {
            boolean isSource = other.set().equals(source) && !source.equals(set.set());
            Optional<Instant> newest = other.newestStartAt();
            if (isSource && newest.filter(part.snapshot().startAt()::isAfter).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * By snapshot, why it joins no survivor.
     *
     * @param survivors by member, the volumes that are kept
     */
    Map<String, Problem> against(SnapshotSet set, Map<String, Volume> survivors) {
        Map<String, Problem> against = new TreeMap<>();
        for (String member : survivors.keySet()) {
            Volume volume = survivors.get(member);
            if (!isPastOf(member, volume, set)) {
                set.parts().forEach(p -> against.put(p.snapshot().id(), noPast(set, p, volume)));
            }
        }
        return against;
    }

    private static Problem noPast(SnapshotSet set, Part part, Volume survivor) {
        return Problem.error(
                ProblemCode.GIVEN_UP,
                part.snapshot().id(),
                "snapshot set "
                        + set.set()
                        + " has a different history from "
                        + survivor.id()
                        + ", because a restore happened in between");
    }

    private boolean isPastOf(String member, Volume survivor, SnapshotSet set) {
        List<Part> own = set.partsOf(member);
        if (own.isEmpty()) {
            return set.parts().stream().noneMatch(part -> isBehind(survivor, part));
        }
        return own.stream().anyMatch(part -> wentOnFrom(set, part, survivor));
    }

    /** Whether the survivor was made after the snapshot, from an older one. */
    private boolean isBehind(Volume survivor, Part part) {
        Instant time = part.snapshot().startAt();
        boolean isRestored = isFromSnapshot(survivor) && time.isBefore(survivor.createdAt());
        return isRestored && originSince(time, survivor).isEmpty();
    }

    /** CopyVolumes makes a volume of another one, as that is. */
    private static boolean isFromSnapshot(Volume volume) {
        return volume.snapshot().startsWith("snap-");
    }

    /** The volume whose data this one goes on with, if that is no older than this time. */
    private Optional<String> sourceSince(Instant time, Volume volume) {
        if (isFromSnapshot(volume)) {
            return originSince(time, volume).map(SnapshotRecord::sourceVolume);
        }
        return Optional.of(volume.snapshot()).filter(id -> !volume.createdAt().isBefore(time));
    }

    /** What the volume was made from, if that is no older than this time. */
    private Optional<Snapshot> originSince(Instant time, Volume volume) {
        return ledger.facts().originOf(volume).filter(origin -> !origin.startAt().isBefore(time));
    }

    /**
     * Whether the survivor went on from what the snapshot holds, or from something later. Each
     * volume is followed back to the one that its snapshot was taken of.
     */
    private boolean wentOnFrom(SnapshotSet set, Part part, Volume survivor) {
        Instant time = part.snapshot().startAt();
        Set<String> seen = new HashSet<>();
        Volume volume = survivor;
        while (!volume.id().equals(part.sourceVolume())) {
            if (volume.snapshot().isEmpty()) {
                // A quorum filled it, with all that the quorum had then.
                return time.isBefore(volume.createdAt()) && !isGivenUp(set, part);
            }
            Optional<String> source = sourceSince(time, volume);
            if (source.equals(Optional.of(part.sourceVolume()))) {
                return true; // also where that volume is gone
            }
            Optional<Volume> before = source.flatMap(ledger.facts()::volume);
            if (before.isEmpty() || !seen.add(volume.id())) {
                return false;
            }
            volume = before.get();
        }
        return true;
    }

    /**
     * Whether the members may have gone on without what the snapshot holds: its volume was rolled
     * back since, or a volume of the etcd cluster was made from an older snapshot.
     */
    private boolean isGivenUp(SnapshotSet set, Part part) {
        if (wentBehind(set, part).isPresent()) {
            return true;
        }
        Instant time = part.snapshot().startAt();
        Set<String> ofSet = new HashSet<>();
        set.parts().forEach(each -> ofSet.add(each.snapshot().id()));
        for (Trace trace : ledger.restores().traces()) {
            Volume volume = trace.volume();
            if (volume.id().equals(part.sourceVolume()) && trace.isRolledBack()) {
                return true;
            }
            boolean isRestored = isFromSnapshot(volume) && volume.createdAt().isAfter(time);
            boolean isFromOlder =
                    !ofSet.contains(volume.snapshot()) && originSince(time, volume).isEmpty();
            if (isRestored && isFromOlder && trace.of().etcd().equals(set.etcd())) {
                return true;
            }
        }
        return false;
    }
}
