package scripts.recovery.copies;

import history.CopyOrder;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Orders all copies of one etcd cluster's data: first by their history, then by their position in
 * it.
 */
public final class Ranking {
    /**
     * For copies that one member includes, and that therefore have one history. Comparing their
     * contents would download more of each snapshot.
     */
    static final Comparator<DataCopy> BY_PROGRESS =
            Comparator.comparing(copy -> copy.position().orElseThrow().index());

    private final String etcd;
    private final int quorum;
    private final List<DataCopy> copies;
    private final Histories histories;
    private final List<DataCopy> current;

    Ranking(String etcd, int quorum, List<DataCopy> copies) {
        this.etcd = etcd;
        this.quorum = quorum;
        this.copies = copies;
        histories = new Histories(etcd, quorum, copies);
        current = copies.stream().filter(histories::isCurrent).toList();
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
        List<DataCopy> behind =
                current.stream()
                        .filter(this::isBehindSurvivor)
                        .sorted(BY_PROGRESS.reversed().thenComparing(DataCopy::kind))
                        .toList();
        List<DataCopy> ordered =
                newestFirst(copies.stream().filter(copy -> !behind.contains(copy)).toList());
        ordered.addAll(behind);
        ordered.sort(
                Comparator.comparing(this::isCurrent)
                        .thenComparing(this::isUsable)
                        .thenComparing(this::isUncompared)
                        .thenComparing(this::isAbandoned)
                        .reversed());
        return ordered;
    }

    private boolean isBehindSurvivor(DataCopy copy) {
        return copy.isRead()
                && survivors().stream()
                        .anyMatch(each ->
                                each.includes(copy) && !(copy.isOfMember() && copy.includes(each)));
    }

    private static List<DataCopy> newestFirst(List<DataCopy> all) {
        return CopyOrder.bestFirst(
                all.stream().sorted(Comparator.comparing(DataCopy::kind)).toList(),
                DataCopy::isPreferredTo);
    }

    /** Empty if no copy is usable, or if the data shows no default. */
    Optional<DataCopy> best() {
        List<DataCopy> leading = leading();
        boolean isDecided = leading.size() == 1 || Observation.isExpendable(etcd);
        return leading.stream().findFirst().filter(any -> isDecided);
    }

    /**
     * The best copy, and those that no better one includes or was written after. A copy that a
     * survivor includes never wins, and the survivors elect their own leader.
     */
    private List<DataCopy> leading() {
        List<DataCopy> usable = new ArrayList<>(current);
        usable.removeIf(copy -> !isUsable(copy));
        usable.removeIf(copy -> !copy.is(Kind.MEMBER) && isInSurvivor(copy));
        List<DataCopy> ordered = newestFirst(usable);
        return ordered.stream()
                .filter(copy ->
                        ordered.subList(0, ordered.indexOf(copy)).stream()
                                .noneMatch(better -> outranks(better, copy)))
                .toList();
    }

    private static boolean outranks(DataCopy one, DataCopy other) {
        boolean areMembers = one.is(Kind.MEMBER) && other.is(Kind.MEMBER);
        return areMembers || one.includes(other) || one.isPreferredTo(other);
    }

    boolean prefersOtherThanMembers() {
        return best().filter(copy -> !copy.is(Kind.MEMBER)).isPresent();
    }

    /** Whether its files were read and are damaged. Its node may not have noticed that. */
    boolean showsDamage(MemberDisk disk) {
        return copies.stream()
                .anyMatch(copy ->
                        copy.is(Kind.DAMAGED_MEMBER) && copy.member().equals(disk.member()));
    }

    boolean isInSurvivor(DataCopy copy) {
        return survivors().stream().anyMatch(each -> each.includes(copy));
    }

    /** The intact members of the current history. */
    public List<DataCopy> survivors() {
        return current.stream().filter(copy -> copy.is(Kind.MEMBER)).toList();
    }

    Optional<DataCopy> newestSurvivor() {
        return newestFirst(survivors()).stream().findFirst();
    }

    /** If nothing shows which history is the current one, the best copy of each. */
    public List<DataCopy> choices() {
        List<DataCopy> usable =
                copies.stream().filter(copy -> copy.isRead() || copy.is(Kind.MEMBER)).toList();
        if (best().isPresent()) {
            return List.of();
        }
        if (!leading().isEmpty()) {
            return leading();
        }
        List<DataCopy> choices = new ArrayList<>();
        for (List<DataCopy> rival : histories.rivalsAmong(usable)) {
            newestFirst(rival.stream().filter(usable::contains).toList()).stream()
                    .findFirst()
                    .ifPresent(choices::add);
        }
        return choices;
    }

    /** Whether it may belong to the history that served last. */
    public boolean isCurrent(DataCopy copy) {
        return current.contains(copy);
    }

    public boolean isUsable(DataCopy copy) {
        boolean isIntact = copy.is(Kind.MEMBER) || copy.isRead();
        return isCurrent(copy) && isIntact && !isUncompared(copy) && !isAbandoned(copy);
    }

    /** Whether it may be ahead of a member whose WAL was not read. */
    public boolean isUncompared(DataCopy copy) {
        return rivalsSurvivors(copy) && !survivors().stream().allMatch(DataCopy::isRead);
    }

    public boolean isAbandoned(DataCopy copy) {
        return rivalsSurvivors(copy) && !isUncompared(copy) && histories.isAbandoned(copy);
    }

    private boolean rivalsSurvivors(DataCopy copy) {
        return isCurrent(copy) && copy.isRead() && !copy.is(Kind.MEMBER) && !isInSurvivor(copy);
    }
}
