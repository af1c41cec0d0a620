package scripts.recovery.copies;

import history.RaftPosition;

import report.Problem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;

import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The ranking of an etcd cluster's copies, and the one that the plan uses.
 *
 * @param used empty if the plan uses none
 * @param latestEnd set if the plan returns to a former cluster, which has no later copies
 */
public record Selection(Ranking ranking, Optional<DataCopy> used, Optional<Instant> latestEnd) {
    Selection(Ranking ranking, Optional<DataCopy> used) {
        this(ranking, used, Optional.empty());
    }

    /** Why the survivors are not used. */
    Optional<Problem> note() {
        if (used.isEmpty() || used.get().isOfMember() || ranking.survivors().isEmpty()) {
            return Optional.empty();
        }
        boolean continuesSurvivors = ranking.survivors().stream().allMatch(used.get()::includes);
        String finding =
                continuesSurvivors
                        ? " has writes that the surviving data lacks."
                        : " was written later than the surviving data.";
        String summary = "The " + used.get().description() + finding;
        return Optional.of(
                Problem.note(
                        used.get().codeIfNewer(),
                        ranking.etcd(),
                        summary,
                        "It is restored instead."));
    }

    /** Whether the newest S3 backup is ahead of the survivors. Empty unless they were compared. */
    public Optional<Boolean> isBackupAhead(CopyList list) {
        Optional<DataCopy> backup =
                ranking.copies().stream()
                        .filter(copy -> copy.is(Kind.S3_BACKUP))
                        .max(
                                Comparator.comparing(DataCopy::isBackupByManager)
                                        .thenComparing(DataCopy::seenAt))
                        .filter(copy -> ranking.isCurrent(copy));
        boolean usesSurvivor =
                used.filter(copy -> copy.isOfMember() && !copy.is(Kind.TRASHCAN)).isPresent();
        if (backup.isEmpty() || !usesSurvivor) {
            return Optional.empty();
        }
        return used.get().includes(backup.get())
                ? Optional.of(false)
                : Optional.of(true).filter(any -> list.isAhead(backup.get().name()));
    }

    /**
     * A damaged member whose intact WAL shows that the used snapshot or backup has all its writes.
     */
    public Optional<String> memberWithoutLaterWrites() {
        Optional<DataCopy> stored = used.filter(copy -> !copy.isOfMember());
        return ranking.copies().stream()
                .filter(copy ->
                        copy.is(Kind.ROLLED_FORWARD, Kind.MEMBER_DATABASE)
                                && ranking.isUsable(copy))
                .filter(copy ->
                        copy.data().salvage().isWhole()
                                && stored.filter(each -> each.includes(copy)).isPresent())
                .map(DataCopy::member)
                .findFirst();
    }

    /** By member. */
    public Map<String, RaftPosition> walEnds() {
        Map<String, RaftPosition> ends = new TreeMap<>();
        for (DataCopy copy : ranking.copies()) {
            if (copy.is(Kind.DAMAGED_MEMBER) || copy.is(Kind.MEMBER) && copy.isRead()) {
                copy.position().ifPresent(at -> ends.put(copy.member(), at.end()));
            }
        }
        return ends;
    }
}
