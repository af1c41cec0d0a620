package inventory;

import account.Volume;

import cluster.BlankSuspects;
import cluster.Facts;
import cluster.Times;

import sets.SnapshotSet;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A point at which an etcd cluster went on without a quorum of its former volumes. Nothing shows
 * that the later snapshot sets have the earlier data.
 *
 * @param last the last snapshot set of the former volumes
 * @param next the first snapshot set of the new volumes
 * @param successors the new volumes, if they still exist in this region
 */
public record Replacement(SnapshotSet last, Optional<SnapshotSet> next, List<Volume> successors) {
    /**
     * Newest first.
     *
     * @param newestFirst the snapshot sets of one etcd cluster that hold data
     * @param current the volumes of its members; empty if they are unknown
     */
    public static List<Replacement> find(
            List<SnapshotSet> newestFirst, List<Volume> current, Facts facts) {
        List<Replacement> found = new ArrayList<>();
        List<String> later = current.stream().map(Volume::id).toList();
        Optional<SnapshotSet> next = Optional.empty();
        for (SnapshotSet set : newestFirst) {
            List<String> own = set.parts().stream().map(SnapshotSet.Part::sourceVolume).toList();
            if (!later.isEmpty() && own.stream().filter(later::contains).count() < set.quorum()) {
                List<Volume> successors =
                        later.stream()
                                .filter(id -> !own.contains(id))
                                .flatMap(id -> facts.volume(id).stream())
                                .toList();
                found.add(new Replacement(set, next, successors));
            }
            later = own;
            next = Optional.of(set);
        }
        return found;
    }

    /** The snapshot sets from before etcd-manager replaced the data on the same volumes. */
    public static List<SnapshotSet> before(Instant createdAt, List<SnapshotSet> sets) {
        return sets.stream()
                .filter(set -> set.newestStartAt().orElseThrow().isBefore(createdAt))
                .toList();
    }

    /** When the new volumes were created, or else first seen. */
    public Instant at() {
        return createdAt().orElseGet(() -> next.orElse(last).newestStartAt().orElseThrow());
    }

    /** The snapshot set without which that time would be unknown. */
    public Optional<SnapshotSet> datedBy() {
        return next.filter(any -> createdAt().isEmpty());
    }

    private Optional<Instant> createdAt() {
        return Times.latest(successors, Volume::createdAt)
                .filter(last.newestStartAt().orElseThrow()::isBefore);
    }

    /**
     * When a quorum of the current volumes was created blank at once. No member could fill them.
     * Our own restores are excluded, because they check the data.
     */
    public Optional<Instant> blankAt(Collection<Volume> current, int quorum) {
        List<Instant> times =
                successors.stream()
                        .filter(current::contains)
                        .filter(volume -> volume.snapshot().isEmpty())
                        .filter(volume -> !volume.isMadeEmpty())
                        .map(Volume::createdAt)
                        .filter(last.oldestStartAt().orElseThrow()::isBefore)
                        .sorted()
                        .toList();
        for (int n = times.size() - quorum; n >= 0; n--) {
            Instant complete = times.get(n + quorum - 1);
            if (complete.isBefore(times.get(n).plus(BlankSuspects.ONE_RUN))) {
                return Optional.of(complete);
            }
        }
        return Optional.empty();
    }
}
