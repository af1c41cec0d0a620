package scripts.recovery.plan;

import cluster.Content;
import cluster.Volume;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;
import scripts.recovery.state.Observation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Orders all copies of one etcd cluster's data: first by their history, then by their position in
 * it.
 */
public final class Ranking {
    /** From the best case to the worst. */
    public enum Standing {
        USABLE,
        /** It may be ahead of a member whose WAL was not read. */
        NOT_COMPARED,
        /** The cluster went back to an earlier position after this copy was made. */
        ABANDONED,
        UNUSABLE,
        OTHER_CLUSTER
    }

    private final String etcd;
    private final int quorum;
    private final List<DataCopy> copies;
    private final List<DataCopy> current = new ArrayList<>();
    private final List<Lineage> latest;

    Ranking(String etcd, int quorum, List<DataCopy> copies) {
        this.etcd = etcd;
        this.quorum = quorum;
        this.copies = copies;
        // A member that is not mounted yet can belong to any of them.
        boolean isOpen =
                copies.stream()
                        .anyMatch(copy -> copy.is(Kind.MEMBER) && !copy.identity().isKnown());
        List<Lineage> rivals =
                isOpen ? List.of(new Lineage(copies, quorum)) : Lineage.latest(copies, quorum);
        latest = Observation.isExpendable(etcd) ? rivals.stream().limit(1).toList() : rivals;
        for (DataCopy copy : copies) {
            if (!copy.identity().isKnown()
                    || latest.size() == 1 && latest.get(0).copies().contains(copy)) {
                current.add(copy);
            }
        }
    }

    Ranking replacing(DataCopy copy, DataCopy other) {
        return new Ranking(
                etcd,
                quorum,
                copies.stream().map(each -> each.equals(copy) ? other : each).toList());
    }

    public String etcd() {
        return etcd;
    }

    /** Best first. */
    public List<DataCopy> copies() {
        List<DataCopy> ordered = newestFirst(copies);
        ordered.sort(Comparator.comparing(this::standing));
        return ordered;
    }

    /** Not a sort, because the order is partial if a term or a position is unknown. */
    private static List<DataCopy> newestFirst(List<DataCopy> all) {
        List<DataCopy> left = new ArrayList<>(all);
        left.sort(Comparator.comparing(DataCopy::kind));
        List<DataCopy> ordered = new ArrayList<>();
        while (!left.isEmpty()) {
            DataCopy newest =
                    left.stream()
                            .reduce(
                                    (one, other) ->
                                            other.isAfter(one) && !one.includes(other)
                                                    ? other
                                                    : one)
                            .orElseThrow();
            left.remove(newest);
            ordered.add(newest);
        }
        return ordered;
    }

    /** A copy that a survivor includes never wins, whatever is known about the other survivors. */
    Optional<DataCopy> best() {
        List<DataCopy> usable = new ArrayList<>(current);
        usable.removeIf(copy -> standing(copy) != Standing.USABLE);
        usable.removeIf(copy -> !copy.is(Kind.MEMBER) && isInSurvivor(copy));
        return newestFirst(usable).stream().findFirst();
    }

    boolean isInSurvivor(DataCopy copy) {
        return survivors().stream().anyMatch(each -> each.includes(copy));
    }

    /** The intact members of the current history. */
    List<DataCopy> survivors() {
        return current.stream().filter(copy -> copy.is(Kind.MEMBER)).toList();
    }

    Optional<DataCopy> newestSurvivor() {
        return newestFirst(survivors()).stream().findFirst();
    }

    /** The copies of the current history that may have writes which this one lacks. */
    List<DataCopy> notIncludedIn(DataCopy used) {
        return current.stream()
                .filter(copy -> !copy.is(Kind.MEMBER) || !used.is(Kind.MEMBER))
                .filter(copy -> !copy.equals(used) && !used.includes(copy))
                .toList();
    }

    /** If no copy is certain to be of the current history, the best one of each other history. */
    public List<DataCopy> choices() {
        List<DataCopy> usable =
                copies.stream().filter(copy -> copy.isRead() || copy.is(Kind.MEMBER)).toList();
        if (best().isPresent()) {
            return List.of();
        }
        List<DataCopy> choices = new ArrayList<>();
        for (Lineage rival : latest.size() > 1 ? latest : Lineage.latest(usable, quorum)) {
            newestFirst(rival.copies().stream().filter(usable::contains).toList()).stream()
                    .findFirst()
                    .ifPresent(choices::add);
        }
        return choices;
    }

    public Standing standing(DataCopy copy) {
        if (!current.contains(copy)) {
            return Standing.OTHER_CLUSTER;
        }
        if (copy.is(Kind.MEMBER)) {
            return Standing.USABLE;
        }
        if (!copy.isRead()) {
            return Standing.UNUSABLE;
        }
        if (isInSurvivor(copy)) {
            return Standing.USABLE;
        }
        if (!survivors().stream().allMatch(DataCopy::isRead)) {
            return Standing.NOT_COMPARED;
        }
        return isAbandoned(copy) ? Standing.ABANDONED : Standing.USABLE;
    }

    /** A restore of volumes and its rollback keep the ids, and reuse positions in the log. */
    private boolean isAbandoned(DataCopy copy) {
        List<DataCopy> kept =
                current.stream()
                        .filter(DataCopy::isRead)
                        .filter(other -> !other.isRolledBack())
                        .toList();
        if (copy.isRolledBack()
                && kept.stream().anyMatch(other -> !other.seenAt().isBefore(copy.seenAt()))) {
            return true;
        }
        List<DataCopy> behind = kept.stream().filter(other -> isBehind(other, copy)).toList();
        if (Lineage.quorumSeenAt(behind, quorum)
                .isAfter(copy.isOfMember() ? Instant.MAX : copy.seenAt().plus(Content.ONE_SET))) {
            return true;
        }
        boolean isOfRetired = copy.volume().filter(volume -> !volume.isTaggedFor(etcd)).isPresent();
        for (DataCopy other : behind) {
            Instant wentOnAt =
                    other.is(Kind.S3_BACKUP)
                            ? other.seenAt()
                            : other.volume().map(Volume::createdAt).orElse(Instant.MIN);
            boolean lacksCommit =
                    copy.position().orElseThrow().index() < other.position().orElseThrow().commit();
            if (wentOnAt.isAfter(copy.seenAt())
                    || other.isOfMember() && (isOfRetired || lacksCommit)) {
                return true;
            }
        }
        return false;
    }

    /** Damage can shorten a log, and a backup does not record entries that wrote no key. */
    private static boolean isBehind(DataCopy other, DataCopy copy) {

        return copy.isAfter(other)
                && !other.hasDamagedWal()
                && (!other.is(Kind.S3_BACKUP)
                        || copy.position()
                                .orElseThrow()
                                .hasHigherRevisionThan(other.position().orElseThrow()));
    }

    /** A member's WAL, and what was saved from it, share their name. */
    Stream<DataCopy> named(String name) {
        return current.stream().filter(copy -> copy.name().equals(name));
    }

    /** The same, and the snapshot that stands for the volume of an absent member. */
    Stream<DataCopy> readingsOf(String name) {
        Stream<DataCopy> absent =
                current.stream()
                        .filter(copy -> copy.is(Kind.ABSENT_MEMBER))
                        .filter(copy -> copy.volume().map(Volume::id).equals(Optional.of(name)));
        return Stream.concat(named(name), absent);
    }
}
