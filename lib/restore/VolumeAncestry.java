package restore;

import account.Snapshot;
import account.Trace;
import account.Volume;

import cluster.CommandWords;
import cluster.Ledger;

import report.Problem;

import sets.SnapshotSet;
import sets.SnapshotSet.Part;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks which volumes descend from a snapshot, and whether a restore went back to an earlier point
 * in time. Such a restore forks the history, so an earlier snapshot can have writes that a survivor
 * never had. etcd starts with both, but never serves requests (seen with etcd 3.4).
 *
 * @param sets all snapshot sets of the cluster
 */
record VolumeAncestry(Ledger ledger, List<SnapshotSet> sets) {
    /** Warns if an earlier restore discarded writes that this set contains. */
    Optional<Problem> discardWarning(String name) {
        return sets.stream()
                .filter(set -> set.set().equals(name))
                .flatMap(set -> set.parts().stream().map(part -> discardingRestore(set, part)))
                .flatMap(Optional::stream)
                .findFirst()
                .map(restore -> discardWarning(name, restore));
    }

    private static Problem discardWarning(String set, String restore) {
        return Problem.warning(
                ProblemCode.GIVEN_UP,
                set,
                "restore "
                        + restore
                        + " used data older than snapshot set "
                        + set
                        + " and discarded the writes in between",
                "to use that recovery point again: --set "
                        + CommandWords.quoted(OwnTags.sourceOf(restore)));
    }

    /**
     * The restore from an older set that retired the snapshot's source, or a volume created from
     * it.
     */
    private Optional<String> discardingRestore(SnapshotSet set, Part part) {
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
        String source = OwnTags.sourceOf(restore);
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
     * Why snapshots cannot join the survivors, by snapshot id.
     *
     * @param survivors the volumes that are kept, by member
     */
    Map<String, Problem> conflicts(SnapshotSet set, Map<String, Volume> survivors) {
        Map<String, Problem> conflicts = new TreeMap<>();
        for (String member : survivors.keySet()) {
            Volume volume = survivors.get(member);
            if (!isAncestorOf(member, volume, set)) {
                set.parts()
                        .forEach(p ->
                                conflicts.put(p.snapshot().id(), differentHistory(set, p, volume)));
            }
        }
        return conflicts;
    }

    private static Problem differentHistory(SnapshotSet set, Part part, Volume survivor) {
        return Problem.error(
                ProblemCode.GIVEN_UP,
                part.snapshot().id(),
                "snapshot set "
                        + set.set()
                        + " does not match the data on "
                        + survivor.id()
                        + ", because a restore happened in between");
    }

    private boolean isAncestorOf(String member, Volume survivor, SnapshotSet set) {
        List<Part> own = set.partsOf(member);
        if (own.isEmpty()) {
            return set.parts().stream().noneMatch(part -> isRestoredFromOlder(survivor, part));
        }
        return own.stream().anyMatch(part -> descendsFrom(set, part, survivor));
    }

    /** Whether the survivor was created after the snapshot, from an older one. */
    private boolean isRestoredFromOlder(Volume survivor, Part part) {
        Instant time = part.snapshot().startAt();
        boolean isRestored = isFromSnapshot(survivor) && time.isBefore(survivor.createdAt());
        return isRestored && originSince(time, survivor).isEmpty();
    }

    /** CopyVolumes creates a volume directly from another, whose id is then the source. */
    private static boolean isFromSnapshot(Volume volume) {
        return volume.snapshot().startsWith("snap-");
    }

    /** The volume from which this one got its data, unless that data is older than this time. */
    private Optional<String> sourceSince(Instant time, Volume volume) {
        return ledger.facts()
                .beganWith(volume)
                .filter(began -> !began.isBefore(time))
                .flatMap(began -> ledger.facts().sourceOf(volume));
    }

    /** The volume's source snapshot, unless it is older than this time. */
    private Optional<Snapshot> originSince(Instant time, Volume volume) {
        return ledger.facts().originOf(volume).filter(origin -> !origin.startAt().isBefore(time));
    }

    /**
     * Whether the survivor descends from the snapshot's data or a later state of it. Each volume is
     * traced back to the source of its snapshot.
     */
    private boolean descendsFrom(SnapshotSet set, Part part, Volume survivor) {
        Instant time = part.snapshot().startAt();
        Set<String> seen = new HashSet<>();
        Volume volume = survivor;
        while (!volume.id().equals(part.sourceVolume())) {
            if (volume.snapshot().isEmpty()) {
                // It resynced from a quorum, and got all data that the quorum had then.
                return time.isBefore(volume.createdAt()) && !mayBeDiscarded(set, part);
            }
            Optional<String> source = sourceSince(time, volume);
            if (source.equals(Optional.of(part.sourceVolume()))) {
                return true; // That volume need not exist any more.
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
     * Whether the members may have continued without the snapshot's data: its volume was rolled
     * back, or a volume of the etcd cluster was later created from an older snapshot.
     */
    private boolean mayBeDiscarded(SnapshotSet set, Part part) {
        if (discardingRestore(set, part).isPresent()) {
            return true;
        }
        Set<String> idsInSet = new HashSet<>();
        set.parts().forEach(each -> idsInSet.add(each.snapshot().id()));
        for (Trace trace : ledger.restores().traces()) {
            Volume volume = trace.volume();
            if (volume.id().equals(part.sourceVolume()) && trace.isRolledBack()) {
                return true;
            }
            boolean isFromOlder =
                    !idsInSet.contains(volume.snapshot()) && isRestoredFromOlder(volume, part);
            if (isFromOlder && trace.of().etcd().equals(set.etcd())) {
                return true;
            }
        }
        return false;
    }
}
