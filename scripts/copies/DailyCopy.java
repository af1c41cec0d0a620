package scripts.copies;

import account.Snapshot;

import report.Problem;

import sets.SetFindings;
import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.OwnTags;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the second region has of one UTC day. AWS Lambda cannot wait for hours until EC2 accepts a
 * copy, so later runs finish it.
 *
 * @param latest it has the members that a complete copy needs
 * @param copies of the snapshots that were taken on this day, including those that failed
 */
public record DailyCopy(SetToCopy latest, List<Snapshot> copies) {
    /** Each failed attempt leaves a snapshot behind. */
    private static final int MOST_ATTEMPTS = 3;

    /** The copies of the latest snapshot set count even if it is from an earlier day. */
    public static DailyCopy of(SetToCopy latest, List<Snapshot> inSecondRegion, Instant now) {
        Instant midnight = now.truncatedTo(ChronoUnit.DAYS);
        List<Snapshot> copies = new ArrayList<>();
        for (Snapshot snapshot : inSecondRegion) {
            boolean isOfLatest = latest.name().equals(snapshot.tags().get(OwnTags.SET));
            boolean isCurrent = isOfLatest || !snapshot.startAt().isBefore(midnight);
            if (isCurrent && snapshot.tags().containsKey(OwnTags.COPY_OF)) {
                copies.add(snapshot);
            }
        }
        return new DailyCopy(latest, copies);
    }

    /**
     * Whether EC2 has accepted all copies of one snapshot set. Its source may have been pruned
     * since.
     */
    public boolean isComplete() {
        return SetToCopy.all(sets()).stream().anyMatch(copied -> copied.covers(latest));
    }

    /** The errors that end the day's attempts, once a snapshot has failed too often. */
    public List<Problem> lastingFailures() {
        Map<String, Long> attempts =
                copies.stream()
                        .filter(Snapshot::isFailed)
                        .collect(Collectors.groupingBy(Snapshot::source, Collectors.counting()));
        boolean isLasting = attempts.values().stream().anyMatch(count -> count >= MOST_ATTEMPTS);
        return isLasting ? SetFindings.failed(sets(), Problem.Severity.ERROR) : List.of();
    }

    /** The newest snapshot set whose copy has begun and can still be finished. */
    public Optional<SetToCopy> unfinished(List<SnapshotSet> atSource) {
        return sets().stream()
                .flatMap(copied -> SetToCopy.named(copied.set(), atSource).stream())
                .filter(source -> source.isUsable() && source.covers(latest))
                .findFirst();
    }

    private List<SnapshotSet> sets() {
        return SnapshotSets.of(latest.parts().get(0).cluster(), copies);
    }
}
