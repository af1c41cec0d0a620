package scripts.recovery.plan;

import cluster.Content;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.RaftPosition;

import scripts.recovery.plan.Ranking.Standing;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The ranking of an etcd cluster's copies, the one that the plan uses, and the writes that this
 * leaves behind.
 *
 * @param used empty if the plan uses none
 */
public record Selection(Ranking ranking, Optional<DataCopy> used) {
    private List<DataCopy> leftBehind() {
        return used.map(ranking::notIncludedIn).orElse(List.of());
    }

    private boolean isAhead(DataCopy copy) {
        if (ranking.standing(copy) != Standing.NOT_COMPARED) {
            return used.orElseThrow().isRead() && copy.isAfter(used.get());
        }
        return copy.is(Kind.S3_BACKUP)
                && used.flatMap(DataCopy::position)
                        .filter(copy.position().orElseThrow()::hasHigherRevisionThan)
                        .isPresent();
    }

    /** Whether a copy was read that no survivor is known to include. */
    boolean maySurvivorsBeBehind() {
        return ranking.copies().stream()
                .filter(copy -> copy.isRead() && ranking.standing(copy) != Standing.OTHER_CLUSTER)
                .anyMatch(copy -> !ranking.isInSurvivor(copy));
    }

    /** Whether an absent member could return with writes that the used copy lacks. */
    boolean hasUncomparedMember() {
        return leftBehind().stream().anyMatch(copy -> copy.is(Kind.ABSENT_MEMBER));
    }

    /** The copies that are known to have writes which the used one lacks. */
    List<DataCopy> ahead() {
        return leftBehind().stream().filter(this::isAhead).toList();
    }

    static ProblemCode codeOfNewer(DataCopy copy) {
        return copy.is(Kind.S3_BACKUP) ? ProblemCode.BACKUP_NEWER : ProblemCode.NEWEST_SET;
    }

    /** Why the survivors are not used. */
    Optional<Problem> note() {
        if (used.isEmpty() || used.get().isOfMember() || ranking.survivors().isEmpty()) {
            return Optional.empty();
        }
        String summary =
                "The " + used.get().description() + " has writes that the surviving data lacks.";
        return Optional.of(
                Problem.note(
                        codeOfNewer(used.get()),
                        ranking.etcd(),
                        summary,
                        "It is restored instead."));
    }

    /** The copies that may have later writes. The newest of a history stands for its older ones. */
    List<DataCopy> uncompared() {
        List<DataCopy> copies = new ArrayList<>(used.isEmpty() ? ranking.copies() : leftBehind());
        copies.removeAll(ahead());
        copies.removeIf(
                copy ->
                        !copy.isRead()
                                && ranking.copies().stream()
                                        .anyMatch(other -> standsFor(other, copy)));
        used.filter(DataCopy::hasDamagedWal).ifPresent(copies::add);
        return copies;
    }

    private boolean standsFor(DataCopy other, DataCopy unread) {
        boolean isUsed = used.equals(Optional.of(other));
        if (other.isOfMember()) {
            return isUsed && other.name().equals(unread.name());
        }
        // One member can lag behind the others, and the quorum of a backup cannot.
        boolean isOfQuorum =
                other.is(Kind.S3_BACKUP)
                        && other.isRead()
                        && ranking.standing(other) != Standing.OTHER_CLUSTER;
        boolean isOfSameSource =
                other.kind() == unread.kind()
                        && other.member().equals(unread.member())
                        && other.volume().equals(unread.volume());
        if (isOfQuorum || isOfSameSource && other.isRead()) {
            return other.seenAt().isAfter(unread.seenAt());
        }
        boolean isRestoredTogether =
                !other.isRead() && other.data().name().equals(unread.data().name());
        return isUsed
                && (isRestoredTogether
                        || other.seenAt().minus(Content.ONE_SET).isAfter(unread.seenAt()));
    }

    /** If so, no snapshot of this volume has later writes. */
    boolean hasWholeWalOf(String volume) {
        return ranking.named(volume).noneMatch(DataCopy::hasDamagedWal)
                && ranking.named(volume)
                        .anyMatch(
                                copy ->
                                        copy.is(Kind.MEMBER)
                                                || copy.position()
                                                        .filter(
                                                                at ->
                                                                        copy.isRead()
                                                                                || at.end().term()
                                                                                        > 0)
                                                        .isPresent());
    }

    /** Whether the newest S3 backup is ahead of the survivors. Empty unless they were compared. */
    Optional<Boolean> isBackupAhead() {
        Optional<DataCopy> backup =
                ranking.copies().stream()
                        .filter(copy -> copy.is(Kind.S3_BACKUP))
                        .max(Comparator.comparing(DataCopy::seenAt))
                        .filter(copy -> ranking.standing(copy) != Standing.OTHER_CLUSTER);
        boolean usesSurvivor =
                used.filter(copy -> copy.isOfMember() && !copy.is(Kind.TRASHCAN)).isPresent();
        if (backup.isEmpty() || !usesSurvivor) {
            return Optional.empty();
        }
        return used.get().includes(backup.get())
                ? Optional.of(false)
                : backup.filter(this::isAhead).map(any -> true);
    }

    /**
     * A damaged member whose intact WAL shows that the used snapshot or backup has all its writes.
     */
    public Optional<String> memberWithoutLaterWrites() {
        Optional<DataCopy> stored = used.filter(copy -> !copy.isOfMember() && ahead().isEmpty());
        return ranking.copies().stream()
                .filter(
                        copy ->
                                copy.is(Kind.ROLLED_FORWARD, Kind.MEMBER_DATABASE)
                                        && ranking.standing(copy) == Standing.USABLE)
                .filter(
                        copy ->
                                copy.data().salvage().isWhole()
                                        && stored.filter(each -> each.includes(copy)).isPresent())
                .map(DataCopy::member)
                .findFirst();
    }

    /** By member. */
    Map<String, RaftPosition> walEnds() {
        Map<String, RaftPosition> ends = new TreeMap<>();
        for (DataCopy copy : ranking.copies()) {
            if (copy.is(Kind.DAMAGED_MEMBER) || copy.is(Kind.MEMBER) && copy.isRead()) {
                copy.position().ifPresent(at -> ends.put(copy.member(), at.end()));
            }
        }
        return ends;
    }
}
