package scripts.copies;

import cluster.OwnTags;
import cluster.Problem;
import cluster.Snapshot;
import cluster.SnapshotRecord;

import sets.SetFindings;
import sets.SnapshotSet;
import sets.SnapshotSets;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the second region has of one UTC day. AWS Lambda cannot wait for hours until EC2 accepts a
 * copy, so later runs finish it.
 *
 * @param etcds those that a complete copy has
 * @param copies of the snapshots that were taken on this day, including those that failed
 */
public record DailyCopy(String cluster, List<String> etcds, List<Snapshot> copies) {
    /** Each failed attempt leaves a snapshot behind. */
    private static final int MOST_ATTEMPTS = 3;

    private static final Set<SnapshotSet.Verdict> ACCEPTED =
            Set.of(SnapshotSet.Verdict.RESTORABLE, SnapshotSet.Verdict.PENDING);

    /**
     * @param latest the parts of the latest snapshot set. Its copies count even if it is from an
     *     earlier day
     */
    public static DailyCopy of(
            List<SnapshotSet> latest, List<Snapshot> inSecondRegion, Instant now) {
        Instant midnight = now.truncatedTo(ChronoUnit.DAYS);
        List<Snapshot> copies = new ArrayList<>();
        for (Snapshot snapshot : inSecondRegion) {
            boolean isOfLatest = latest.get(0).set().equals(snapshot.tags().get(OwnTags.SET));
            boolean isCurrent = isOfLatest || !snapshot.startAt().isBefore(midnight);
            if (isCurrent && snapshot.tags().containsKey(OwnTags.COPY_OF)) {
                copies.add(snapshot);
            }
        }
        return new DailyCopy(
                latest.get(0).cluster(), latest.stream().map(SnapshotSet::etcd).toList(), copies);
    }

    /**
     * Whether EC2 has accepted all copies of one snapshot set. Its source may have been pruned
     * since.
     */
    public boolean isComplete() {
        return sets().stream()
                .filter(copied -> ACCEPTED.contains(copied.verdict()))
                .collect(Collectors.groupingBy(SnapshotSet::set))
                .values()
                .stream()
                .anyMatch(this::hasEveryEtcd);
    }

    private boolean hasEveryEtcd(List<SnapshotSet> parts) {
        return parts.stream().map(SnapshotSet::etcd).toList().containsAll(etcds);
    }

    /** The errors that end the day's attempts, once a snapshot has failed too often. */
    public List<Problem> lastingFailures() {
        Map<String, Long> attempts =
                copies.stream()
                        .filter(Snapshot::isFailed)
                        .collect(
                                Collectors.groupingBy(
                                        SnapshotRecord::sourceVolume, Collectors.counting()));
        boolean isLasting = attempts.values().stream().anyMatch(count -> count >= MOST_ATTEMPTS);
        return isLasting ? SetFindings.failed(sets(), Problem.Severity.ERROR) : List.of();
    }

    /** The parts of the newest snapshot set whose copy has begun and can still be finished. */
    public Optional<List<SnapshotSet>> unfinished(List<SnapshotSet> atSource) {
        for (SnapshotSet copied : sets()) {
            List<SnapshotSet> parts =
                    atSource.stream().filter(part -> part.set().equals(copied.set())).toList();
            boolean isRestorable =
                    parts.stream()
                            .allMatch(part -> part.verdict() == SnapshotSet.Verdict.RESTORABLE);
            if (hasEveryEtcd(parts) && isRestorable) {
                return Optional.of(parts);
            }
        }
        return Optional.empty();
    }

    private List<SnapshotSet> sets() {
        return SnapshotSets.of(cluster, copies);
    }
}
