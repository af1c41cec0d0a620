package scripts.recovery.copies;

import cluster.Content;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The data that one etcd cluster has after a plan.
 *
 * @param names of the volumes, snapshots and backups that hold it
 * @param source the newest of those; empty if none was read or compared
 * @param recoveryPoint set if the plan itself says that it discards all later writes
 */
record Kept(
        Basis basis,
        Set<String> names,
        Optional<DataCopy> source,
        Optional<Instant> recoveryPoint) {
    /** Where the data is now. */
    enum Basis {
        /** In a quorum that commits. */
        SERVING,
        /** On enough members to elect a leader. */
        MEMBERS,
        /** In one copy, or on too few members. */
        COPY,
        /** In a rebuild that was confirmed, and has begun. */
        BEGUN,
        /** No copy can be used or chosen. */
        NOTHING
    }

    private Kept(Basis basis, Set<String> names) {
        this(basis, names, Optional.empty(), Optional.empty());
    }

    /**
     * @param now the state once the tags are right
     */
    static Kept by(Choice choice, Observation now) {
        String etcd = choice.etcd();
        if (choice.selection().isPresent()) {
            return ofSelection(choice.selection().get(), choice.rebuild());
        }
        if (choice.rebuild()
                .filter(each -> each.formsQuorum() && now.record().hasBegun(each))
                .isPresent()) {
            return new Kept(Basis.BEGUN, Set.of());
        }
        Optional<Rebuild.Data> named =
                choice.rebuild().filter(each -> !each.keepsData()).map(Rebuild::data);
        if (named.isPresent()) {
            Rebuild.Data data = named.get();
            return new Kept(
                    Basis.COPY,
                    Set.copyOf(List.of(data.name(), data.location())),
                    Optional.empty(),
                    Optional.of(Instant.ofEpochMilli(data.at())));
        }
        Set<String> volumes =
                now.etcd(etcd).claimsNotRetired().stream()
                        .map(claim -> claim.volume().id())
                        .collect(Collectors.toSet());
        return new Kept(now.serves(etcd) ? Basis.SERVING : Basis.MEMBERS, volumes);
    }

    private static Kept ofSelection(Selection selection, Optional<Rebuild> rebuild) {
        if (selection.used().isEmpty()) {
            return new Kept(Basis.NOTHING, Set.of());
        }
        DataCopy used = selection.used().get();
        Set<String> names = new HashSet<>(Set.of(used.name()));
        // A switch keeps one survivor, but which one is open until all are mounted.
        boolean keepsAllSurvivors =
                rebuild.filter(each -> each.replacesDatabase() && !each.awaitsMount()).isEmpty();
        if (keepsAllSurvivors && used.is(DataCopy.Kind.MEMBER)) {
            selection.ranking().survivors().forEach(copy -> names.add(copy.name()));
        }
        // Volumes are restored from all snapshots of the set, if none could be read.
        if (!used.isRead()) {
            selection.ranking().copies().stream()
                    .filter(copy -> used.data().name().equals(copy.data().name()))
                    .forEach(copy -> names.add(copy.name()));
        }
        Basis basis = rebuild.filter(Rebuild::formsQuorum).isEmpty() ? Basis.MEMBERS : Basis.COPY;
        return new Kept(basis, names, selection.used(), selection.latestEnd());
    }

    boolean is(Basis wanted) {
        return basis == wanted;
    }

    boolean discards(Item item) {
        // The snapshots of one set start at slightly different times.
        boolean mayBeOfKeptSet = item.is(Item.Type.SNAPSHOT) && source.isEmpty();
        Duration skew = mayBeOfKeptSet ? Content.ONE_SET : Duration.ZERO;
        return recoveryPoint.filter(at -> item.time().isAfter(at.plus(skew))).isPresent();
    }
}
