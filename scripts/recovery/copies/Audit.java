package scripts.recovery.copies;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Compares the inventory of one etcd cluster with the data that a plan keeps. Every copy starts as
 * unread, and only one of the {@link Proofs} takes it off the list.
 */
public final class Audit {
    /** Of the S3 backups, and of each volume's snapshots. More would delay the plan. */
    private static final int MOST_READS = 3;

    private final Inventory inventory;
    private final List<Item> items;
    private final Kept kept;
    private final Knowledge known;
    private final Proofs proofs;
    private final Warnings warnings;
    private final UnreadVolumes unreadVolumes;

    private Audit(Inventory inventory, Kept kept, List<DataCopy> read, Readings readings) {
        this.inventory = inventory;
        this.kept = kept;
        known = new Knowledge(List.copyOf(read));
        items = inventory.items();
        proofs = new Proofs(inventory, kept, known);
        warnings = new Warnings(inventory, kept);
        unreadVolumes = new UnreadVolumes(inventory.etcd(), inventory.now(), readings);
    }

    /**
     * The copies that a plan with this choice must name. It reads those that the ranking has
     * skipped, unless a proof applies.
     *
     * @param expected the state once the tags are right
     */
    public static List<ListedCopy> of(
            Choice choice, RebuildSources sources, Observation now, Observation expected)
            throws Halt {
        List<ListedCopy> list = new Signs(sources, now, choice).all();
        if (choice.refusal().isPresent() && choice.selection().isEmpty()) {
            return list; // Nothing is kept or given up yet.
        }
        Inventory inventory = new Inventory(choice.etcd(), now);
        Kept kept = Kept.by(choice, expected);
        List<DataCopy> read = new ArrayList<>();
        choice.selection().ifPresent(found -> read.addAll(found.ranking().copies()));
        // Members that are not read yet are ranked again once they are.
        boolean isComparable =
                !kept.is(Kept.Basis.MEMBERS)
                        || choice.selection().stream()
                                .flatMap(found -> found.ranking().survivors().stream())
                                .allMatch(DataCopy::isRead);
        while (true) {
            Audit audit = new Audit(inventory, kept, read, sources.readings());
            Optional<Item> next = audit.nextToRead();
            if (next.isEmpty()) {
                list.addAll(audit.list());
                return list;
            }
            DataCopy copy = new CopyReader(sources, now, choice.etcd()).read(next.get(), read);
            read.add(isComparable ? copy : copy.withFlaw("The members were not read."));
        }
    }

    private List<ListedCopy> list() {
        List<ListedCopy> list = new ArrayList<>();
        List<Item> listed = new ArrayList<>();
        List<Item> discarded = new ArrayList<>();
        Set<String> deleted = new HashSet<>();
        for (Item item : items) {
            List<ListedCopy> found = ofReadings(item);
            if (isUnproved(item) && listed.stream().noneMatch(newer -> standsFor(newer, item))) {
                if (item.isDeleted()) {
                    // It can be had back, so it needs a warning even if the plan discards it.
                    deleted.add(item.name());
                } else if (kept.discards(item)) {
                    discarded.add(item);
                    listed.add(item);
                } else {
                    found.add(ofUnread(item));
                }
            }
            if (!found.isEmpty()) {
                listed.add(item);
                list.addAll(found);
            }
        }
        list.addAll(0, warnings.inRecycleBin(deleted));
        list.addAll(warnings.afterRecoveryPoint(discarded));
        if (isExpendable()) {
            list.removeIf(copy -> !copy.is(ListedCopy.Standing.AHEAD));
        }

        return list;
    }

    /** The newest copy that is on the list only because nobody has tried to read it. */
    private Optional<Item> nextToRead() {
        if (isExpendable() || kept.source().isEmpty()) {
            return Optional.empty();
        }
        return items.stream()
                .filter(item -> item.is(Item.Type.SNAPSHOT) || item.is(Item.Type.S3_BACKUP))
                .filter(item -> isUnproved(item) && !kept.discards(item))
                .filter(item -> readsInSeriesOf(item) < MOST_READS)
                .findFirst();
    }

    private long readsInSeriesOf(Item item) {
        return items.stream()
                .filter(other -> other.isInSeriesWith(item) || isByHand(other) && isByHand(item))
                .filter(other -> !known.of(other.name()).isEmpty())
                .count();
    }

    /** An export or a kept copy. */
    private static boolean isByHand(Item item) {
        return item.is(Item.Type.S3_BACKUP) && !item.isPeriodicBackup();
    }

    /** Events are worth no wait and no question, as long as any copy of them can be used. */
    private boolean isExpendable() {
        return Observation.isExpendable(inventory.etcd()) && !kept.is(Kept.Basis.NOTHING);
    }

    /** Whether it was neither read, nor proved to be included without that. */
    private boolean isUnproved(Item item) {
        if (proofs.hasFailed(item.name()) && kept.recoveryPoint().isEmpty()) {
            return proofs.isFailedAndUnread(item);
        }
        return known.of(item.name()).isEmpty() && !proofs.includes(item);
    }

    /** Naming a copy names its earlier states too. */
    private boolean standsFor(Item newer, Item older) {
        if (kept.discards(newer)) {
            // A copy from after a reset has none of the earlier writes.
            return kept.discards(older)
                    && newer.isInSeriesWith(older)
                    && !inventory.mayHaveResetBetween(older, newer);
        }
        boolean isIntactVolume =
                inventory
                        .now()
                        .mounted(inventory.etcd(), newer.name())
                        .filter(disk -> disk.is(MemberDisk.Kind.MEMBER))
                        .isPresent();
        return newer.isInSeriesWith(older) || isIntactVolume && older.volume().equals(newer.name());
    }

    private List<ListedCopy> ofReadings(Item item) {
        List<ListedCopy> found = new ArrayList<>();
        for (DataCopy reading : known.of(item.name())) {
            boolean isOnlyUnused = kept.is(Kept.Basis.NOTHING) && reading.isRead();
            if (!isOnlyUnused && !proofs.includes(item, reading)) {
                found.add(ofReading(item, reading));
            }
        }
        return found;
    }

    private ListedCopy ofReading(Item item, DataCopy reading) {
        if (!proofs.isOfKeptHistory(reading)) {
            return warnings.ofOtherHistory(reading);
        }
        if (proofs.isAhead(reading)) {
            boolean hasParted = kept.source().filter(reading::hasOtherHistoryThan).isPresent();
            return hasParted ? warnings.parted(reading) : warnings.ahead(reading);
        }
        if (proofs.isUndecided(reading)) {
            return warnings.undecided(reading);
        }
        boolean isUnreadSnapshot = item.is(Item.Type.SNAPSHOT) && reading.position().isEmpty();
        return isUnreadSnapshot ? ofUnread(item) : warnings.uncompared(item, reading);
    }

    private ListedCopy ofUnread(Item item) {
        if (proofs.hasFailed(item.name())) {
            return unreadVolumes.ofFailed(item.name(), proofs.snapshotOfFailed(item.name()));
        }
        boolean wasTried = !known.of(item.name()).isEmpty();
        return item.is(Item.Type.SNAPSHOT) && wasTried
                ? unreadVolumes.ofSnapshot(inventory.snapshot(item))
                : warnings.untried(item);
    }
}
