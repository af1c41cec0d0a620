package scripts.recovery.plan;

import account.Snapshot;

import history.Position;

import scripts.recovery.copies.Inventory;
import scripts.recovery.copies.Ranking;
import scripts.recovery.copies.RebuildSources;
import scripts.recovery.copies.Selection;
import scripts.recovery.copies.Undo;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Members;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The least data of one etcd cluster that the operator expects: a list of groups of copies with the
 * same writes, each with its Raft index. The audit names any copy that exists and is not kept, so
 * only a copy that is gone, or has lost writes, can break the floor unseen.
 */
record Floor(String etcd, Strategy strategy, Observation now) {
    /** The floor that a confirmation of this strategy sets. */
    List<Map<String, Long>> groups() {
        if (isNamed()) {
            return List.of(Map.of(strategy.rebuild(etcd).orElseThrow().data().name(), 0L));
        }
        Optional<DataCopy> used = strategy.selection(etcd).flatMap(Selection::used);
        if (used.isEmpty()) {
            return List.of();
        }
        Ranking ranking = strategy.selection(etcd).orElseThrow().ranking();
        List<Map<String, Long>> groups = new ArrayList<>();
        groups.add(
                group(
                        ranking.copies().stream()
                                .filter(copy -> isAsGoodAs(used.get(), copy, ranking))));
        // Any survivor that was not read may turn out to be the best.
        for (DataCopy survivor : ranking.survivors()) {
            if (!survivor.isRead()) {
                groups.add(group(Stream.of(survivor)));
            }
        }
        return groups;
    }

    private static boolean isAsGoodAs(DataCopy used, DataCopy copy, Ranking ranking) {
        boolean areComparable = used.isRead() && copy.isRead() && ranking.isCurrent(copy);
        return copy.equals(used) || areComparable && copy.includes(used);
    }

    private static Map<String, Long> group(Stream<DataCopy> copies) {
        return copies.collect(
                Collectors.toMap(
                        DataCopy::name,
                        copy -> copy.position().map(Position::index).orElse(0L),
                        Math::max,
                        TreeMap::new));
    }

    /** Whether the data is not the best copy, but one that the operator must have chosen. */
    private boolean isNamed() {
        boolean isInDoubt = strategy.doubts().stream().anyMatch(doubt -> doubt.etcd().equals(etcd));
        boolean undoesReset =
                strategy.switches(etcd)
                        && (isInDoubt || strategy.plans(etcd, Rebuild::isFromTrashcan));
        return undoesReset || strategy.plans(etcd, Rebuild::isGoBack);
    }

    /** Why this strategy may lose more than the record allows. */
    Optional<String> breach() {
        List<Map<String, Long>> floor = now.record().of(etcd).floor();
        Optional<Rebuild> rebuild = strategy.rebuild(etcd).filter(Rebuild::formsQuorum);
        String question = "The plan for " + etcd + " needs your confirmation.";
        boolean isUnderWay =
                rebuild.equals(now.record().of(etcd).begun())
                        && rebuild.filter(each ->
                                        each.origin() != Rebuild.Origin.STAGED
                                                && new Undo(now).isContinued(each))
                                .isPresent();
        if (isUnderWay) {
            return Optional.empty();
        }
        if (isNamed()) {
            Rebuild.Data data = rebuild.orElseThrow().data();
            return Optional.of(question)
                    .filter(_ ->
                            floor.stream()
                                    .noneMatch(group ->
                                            group.containsKey(data.name())
                                                    || group.containsKey(data.location())));
        }
        if (Observation.isExpendable(etcd) || !strategy.comparesCopies(etcd)) {
            return Optional.empty();
        }
        if (floor.isEmpty()) {
            return rebuild.filter(_ -> !onlyBumps()).map(_ -> question);
        }
        // A further survivor that was not read may have been empty all along.
        List<String> empty =
                now.disks(etcd, disk -> disk.is(MemberDisk.Kind.EMPTY)).stream()
                        .map(MemberDisk::volumeId)
                        .toList();
        return floor.stream()
                .filter(group ->
                        group.equals(floor.getFirst())
                                || empty.stream().noneMatch(id -> group.equals(Map.of(id, 0L))))
                .filter(group ->
                        group.entrySet().stream()
                                .noneMatch(copy -> isLeft(copy.getKey(), copy.getValue())))
                .map(group ->
                        question
                                + " It may lack writes of "
                                + String.join(" and ", group.keySet())
                                + ".")
                .findFirst();
    }

    /**
     * Whether members that could go on as they are get their own data back, with a higher revision.
     */
    boolean onlyBumps() {
        return strategy.switches(etcd)
                && (now.serves(etcd) || new Members(etcd, now).canElect())
                && strategy.selection(etcd)
                        .flatMap(Selection::used)
                        .filter(copy -> copy.is(DataCopy.Kind.MEMBER))
                        .isPresent();
    }

    private boolean isLeft(String name, long index) {
        Inventory inventory = new Inventory(etcd, now);
        if (!name.matches("vol-\\w+")) {
            return RebuildSources.urlOf(etcd, name, now).isPresent()
                    || inventory.items().stream().anyMatch(item -> item.name().equals(name))
                    || !now.facts().snapshotsOfSet(name).isEmpty();
        }
        // A copy keeps its identity when we snapshot it.
        List<String> saved =
                now.record().startedSets().stream()
                        .flatMap(set -> now.facts().snapshotsOfSet(set).stream())
                        .filter(snapshot -> snapshot.volume().equals(name) && !snapshot.isFailed())
                        .map(Snapshot::id)
                        .toList();
        if (now.facts().volume(name).isEmpty() && !saved.isEmpty()) {
            return true;
        }
        if (now.disks(etcd).stream()
                .anyMatch(disk ->
                        disk.is(MemberDisk.Kind.UNMOUNTED) && disk.volumeId().equals(name))) {
            return true;
        }
        Ranking ranking = strategy.selection(etcd).orElseThrow().ranking();
        return ranking.copies().stream()
                .filter(ranking::isCurrent)
                .filter(copy -> copy.name().equals(name) || saved.contains(copy.name()))
                .anyMatch(copy -> copy.position().map(Position::index).orElse(0L) >= index);
    }
}
