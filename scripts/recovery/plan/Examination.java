package scripts.recovery.plan;

import scripts.recovery.audit.Audit;
import scripts.recovery.audit.Inventory;
import scripts.recovery.audit.Item;
import scripts.recovery.audit.Kept;
import scripts.recovery.audit.ListedCopy;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the {@link Audit} which data a choice keeps, and reads the copies that it asks for. */
record Examination(RebuildSources sources, Observation now, Choice choice) {
    private String etcd() {
        return choice.etcd();
    }

    /**
     * @param expected the state once the tags are right
     */
    List<ListedCopy> list(Observation expected) throws Halt {
        List<ListedCopy> signs = new Signs(sources, now, choice).all();
        if (choice.refusal().isPresent() && choice.selection().isEmpty()) {
            return signs; // Nothing is kept or given up yet.
        }
        Inventory inventory = new Inventory(etcd(), now);
        Kept kept = kept(expected);
        List<DataCopy> readings = new ArrayList<>();
        choice.selection().ifPresent(found -> readings.addAll(found.ranking().copies()));
        while (true) {
            Audit audit = new Audit(inventory, kept, sources.knowledge(readings, signs, now));
            Optional<Item> next = audit.nextToRead();
            if (next.isEmpty()) {
                return audit.list();
            }
            DataCopy copy = new CopyReader(sources, now, etcd()).read(next.get(), readings);
            readings.add(isComparable(kept) ? copy : copy.withFlaw("The members were not read."));
        }
    }

    /** The members are ranked again once they are read. */
    private boolean isComparable(Kept kept) {
        return !kept.is(Kept.Basis.MEMBERS)
                || choice.selection().orElseThrow().ranking().survivors().stream()
                        .allMatch(DataCopy::isRead);
    }

    private Kept kept(Observation expected) {
        if (choice.selection().isPresent()) {
            return ofSelection(choice.selection().get());
        }
        if (choice.rebuild().filter(this::hasBegun).isPresent()) {
            return Kept.of(Kept.Basis.BEGUN, Set.of());
        }
        Optional<Rebuild> rebuild = choice.rebuild().filter(each -> !each.keepsData());
        if (rebuild.isPresent()) {
            return ofNamed(rebuild.get().data());
        }
        Set<String> volumes =
                expected.etcd(etcd()).claimsNotRetired().stream()
                        .map(claim -> claim.volume().id())
                        .collect(Collectors.toSet());
        return Kept.of(now.serves(etcd()) ? Kept.Basis.SERVING : Kept.Basis.MEMBERS, volumes);
    }

    private Kept ofSelection(Selection selection) {
        if (selection.used().isEmpty()) {
            return Kept.of(Kept.Basis.NOTHING, Set.of());
        }
        DataCopy used = selection.used().get();
        Set<String> names = new HashSet<>(Set.of(used.name()));
        // A switch keeps one survivor, but which one is open until all are mounted.
        boolean keepsAllSurvivors =
                choice.rebuild()
                        .filter(each -> each.replacesDatabase() && !each.awaitsMount())
                        .isEmpty();
        for (DataCopy copy : selection.ranking().copies()) {
            boolean isFellowMember =
                    keepsAllSurvivors
                            && used.is(DataCopy.Kind.MEMBER)
                            && selection.ranking().survivors().contains(copy);
            // Volumes are restored from all snapshots of the set, if none could be read.
            boolean isOfSameSet = !used.isRead() && used.data().name().equals(copy.data().name());
            if (isFellowMember || isOfSameSet) {
                names.add(copy.name());
            }
        }
        boolean onlyStarts = choice.rebuild().filter(Rebuild::formsQuorum).isEmpty();
        return Kept.of(onlyStarts ? Kept.Basis.MEMBERS : Kept.Basis.COPY, names)
                .from(used)
                .until(selection.latestEnd());
    }

    private boolean hasBegun(Rebuild rebuild) {
        Optional<String> begun = now.record().of(etcd()).begun().map(Rebuild::key);
        return rebuild.formsQuorum() && begun.equals(Optional.of(rebuild.key()));
    }

    /** The data that --to or the record names, without a comparison. */
    private static Kept ofNamed(Rebuild.Data data) {
        return Kept.of(Kept.Basis.COPY, new HashSet<>(List.of(data.name(), data.location())))
                .until(Optional.of(Instant.ofEpochMilli(data.at())));
    }
}
