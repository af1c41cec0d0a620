package scripts.recovery.copies;

import cluster.CommandWords;

import report.Problem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import sets.DeletedData;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What the plan says about a copy that stays on the list. The keys are those of all releases. */
record Warnings(Inventory inventory, Kept kept) {
    private String etcd() {
        return inventory.etcd();
    }

    ListedCopy ahead(DataCopy copy) {
        return ahead(
                copy,
                copy.codeIfNewer(),
                " has writes that the plan does not keep. " + copy.flaw());
    }

    /** It and the kept data each have writes that the other lacks. */
    ListedCopy parted(DataCopy copy) {
        String finding = " has other writes, as after a restore, and the plan does not keep them. ";
        return ahead(copy, ProblemCode.HISTORIES_DIFFER, finding + copy.flaw());
    }

    ListedCopy ofOtherHistory(DataCopy copy) {
        return ahead(
                copy,
                copy.codeIfNewer(),
                " is from another etcd cluster than the kept data, and may be newer.");
    }

    private ListedCopy ahead(DataCopy copy, ProblemCode code, String finding) {
        String summary = ("The " + copy.description() + finding).strip();
        boolean isIntactHistory = code == ProblemCode.HISTORIES_DIFFER && copy.isRead();
        boolean isUnsaved =
                copy.origin() == Rebuild.Origin.MEMBER_FILES && !isIntactHistory
                        || copy.is(DataCopy.Kind.SNAPSHOT) && !copy.isRead();
        String resource = code == ProblemCode.BACKUP_NEWER ? etcd() : copy.name();
        Problem warning =
                isUnsaved
                        ? Problem.warning(ProblemCode.WRITES_NOT_SAVED, resource, summary)
                        : Problem.warning(code, resource, summary, howToChoose(copy));
        return ListedCopy.of(etcd(), copy.name(), ListedCopy.Standing.AHEAD, warning);
    }

    private static String howToChoose(DataCopy copy) {
        return "To restore it instead, add --to " + CommandWords.quoted(copy.name());
    }

    ListedCopy undecided(DataCopy copy) {
        String summary =
                "The contents do not show whether the kept data has all writes of the %s."
                        .formatted(copy.description());
        Problem warning =
                Problem.warning(
                        ProblemCode.HISTORIES_DIFFER, copy.name(), summary, howToChoose(copy));
        return ListedCopy.unread(etcd(), copy.name(), warning);
    }

    /** For a copy that was read in part, or that has nothing to be compared with yet. */
    ListedCopy uncompared(Item item, DataCopy copy) {
        String question = "It is unknown whether the " + copy.description() + " has later writes. ";
        String name = item.is(Item.Type.SNAPSHOT) ? item.volume() : item.name();
        if (copy.hasDamagedWal()) {
            return unread(item, name, question + "Its WAL is damaged.");
        }
        if (!copy.isRead()) {
            return unread(item, name, question + copy.flaw());
        }
        if (kept.is(Kept.Basis.MEMBERS)) {

            return isAboveQuorum(copy)
                    ? ahead(copy)
                    : comparedLater(
                            item, question + "It is compared before the API servers start.");
        }
        return unread(item, name, question + kept.source().map(DataCopy::flaw).orElse(""))
                .because(ListedCopy.Obstacle.NOT_YET)
                .pending(Optional.empty());
    }

    /**
     * A quorum shows its revision, even if the WAL of its members cannot be read. A member that is
     * still to be remounted may have more than both.
     */
    private boolean isAboveQuorum(DataCopy copy) {
        Observation now = inventory.now();
        boolean awaitsMount =
                now.disks(etcd(), disk -> disk.is(MemberDisk.Kind.UNMOUNTED)).stream()
                        .anyMatch(disk -> kept.names().contains(disk.volumeId()));
        return now.serves(etcd())
                && !awaitsMount
                && copy.revision() > now.revision(etcd()).orElse(Long.MAX_VALUE);
    }

    ListedCopy untried(Item item) {
        String question =
                "It is unknown whether " + item.name() + " has later writes of " + etcd() + ". ";
        Observation now = inventory.now();
        // A member that joins a serving quorum, or follows its switch, is not ranked any more.
        boolean getsMounted =
                kept.source().isPresent()
                        && !now.serves(etcd())
                        && now.etcd(etcd()).volumes().stream()
                                .anyMatch(volume -> volume.id().equals(item.name()));
        if (getsMounted && !isPassedOver(item)) {
            return comparedLater(item, question + "It is checked once a node has mounted it.");
        }

        return unread(item, item.name(), question + "It was not read.");
    }

    /**
     * Whether the members are switched before this volume gets a node. Once data is staged, that is
     * decided.
     */
    private boolean isPassedOver(Item volume) {
        Observation now = inventory.now();
        return kept.is(Kept.Basis.COPY)
                && now.record().of(etcd()).staged().isEmpty()
                && now.disks(etcd(), disk -> disk.member().equals(volume.member())).stream()
                        .anyMatch(now.placement(etcd())::isNeedlessForQuorum);
    }

    List<ListedCopy> inRecycleBin(Set<String> ids) {
        List<DeletedData> found =
                inventory.recycleBin().stream().filter(data -> ids.contains(data.id())).toList();
        return DeletedData.grouped(found).stream()
                .map(group -> ListedCopy.ofDeleted(etcd(), group, inventory.now().recycleBin()))
                .toList();
    }

    /** The recovery point says that their writes are lost, so they need no other confirmation. */
    List<ListedCopy> afterRecoveryPoint(List<Item> items) {
        String names = items.stream().map(Item::name).collect(Collectors.joining(", "));
        String summary = "The plan does not keep any later writes of " + names + ".";
        Problem note = Problem.note(ProblemCode.NEWEST_SET, etcd(), summary, "");
        return items.stream()
                .map(item -> ListedCopy.unread(etcd(), item.name(), note).withoutKeys())
                .toList();
    }

    private ListedCopy unread(Item item, String name, String summary) {
        return ListedCopy.unread(etcd(), name, Problem.warning(codeOf(item), etcd(), summary));
    }

    private ListedCopy comparedLater(Item item, String summary) {
        Problem note = Problem.note(codeOf(item), item.name(), summary, "");
        return ListedCopy.unread(etcd(), item.name(), note).withoutKeys().pending(Optional.empty());
    }

    private static ProblemCode codeOf(Item item) {
        return switch (item.type()) {
            case S3_BACKUP -> ProblemCode.BACKUP_NOT_COMPARED;
            case SNAPSHOT -> ProblemCode.SNAPSHOT_NOT_COMPARED;
            case VOLUME, TRASHCAN, DELETED_VOLUME, DELETED_SNAPSHOT -> ProblemCode.WRITES_NOT_SAVED;
        };
    }
}
