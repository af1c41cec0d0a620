package scripts.recovery.plan;

import cluster.Problem;
import cluster.ProblemCode;
import cluster.RaftPosition;

import scripts.recovery.plan.Ranking.Standing;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
                .anyMatch(
                        copy ->
                                ranking.survivors().stream()
                                        .noneMatch(survivor -> survivor.includes(copy)));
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

    /** Why the survivors are not used, and the copies that could not be compared. */
    List<Problem> notes() {
        List<Problem> notes = new ArrayList<>();
        used.filter(copy -> !copy.isOfMember() && !ranking.survivors().isEmpty())
                .ifPresent(
                        copy ->
                                notes.add(
                                        Problem.note(
                                                codeOfNewer(copy),
                                                ranking.etcd(),
                                                "The "
                                                        + copy.description()
                                                        + " has writes that the surviving data lacks.",
                                                "It is restored instead.")));
        uncompared().forEach(copy -> notes.add(doubt(copy)));
        return notes;
    }

    /** One of each kind and member. */
    List<DataCopy> uncompared() {
        List<DataCopy> copies = new ArrayList<>();
        Set<String> named = new HashSet<>();
        for (DataCopy copy : leftBehind()) {
            boolean isOlder =
                    !used.orElseThrow().isOfMember() && copy.seenAt().isBefore(used.get().seenAt());
            boolean isSalvaged = copy.name().equals(used.get().name());
            if (!isAhead(copy)
                    && !isOlder
                    && !isSalvaged
                    && named.add(copy.kind() + copy.member())) {
                copies.add(copy);
            }
        }
        return copies;
    }

    private Problem doubt(DataCopy copy) {
        ProblemCode code =
                switch (copy.origin()) {
                    case S3_BACKUP -> ProblemCode.BACKUP_NOT_COMPARED;
                    case MEMBER_FILES -> ProblemCode.WRITES_NOT_SAVED;
                    default -> ProblemCode.SNAPSHOT_NOT_COMPARED;
                };
        String why = copy.isRead() ? used.orElseThrow().flaw() : copy.flaw();
        return Problem.warning(
                code,
                ranking.etcd(),
                "It is unknown whether the " + copy.description() + " has later writes. " + why);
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
