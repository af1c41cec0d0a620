package recovery;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One outage of {@link CopyGridTest}. With three members, the faults hit b and c. */
record GridCell(
        int members,
        Past past,
        Fault fault,
        Events events,
        Deed operator,
        Snapshots snapshots,
        Earlier earlier) {
    enum Past {
        NONE,
        RESTORE_BACKUP,
        GO_BACK,
        /** With etcdutl, the old token and a bump. */
        RESTORED_BY_HAND,
        UPGRADE,
        REPLACED_MEMBER,
        RECREATED
    }

    enum Fault {
        NONE,
        LOST,
        DATABASE,
        WAL,
        READ_ONLY,
        TORN,
        RUINED,
        HANGING,
        ERROR
    }

    enum Events {
        INTACT,
        RUINED
    }

    /** What the operator has done about the fault. */
    enum Deed {
        NOTHING,
        WIPED,
        WIPED_AND_RESTORED,
        TOOK_SNAPSHOT,
        DELETED_DATA,
        TOOK_SNAPSHOT_AND_DELETED_DATA,
        /** From the latest earlier snapshot, with the tags of the member's volume. */
        CREATED_SPARE
    }

    /** What happens to the snapshots that are taken after the fault. */
    enum Snapshots {
        FIVE_MINUTES,
        TWENTY_MINUTES,
        STUCK,
        FAIL,
        DENIED
    }

    /** Whose snapshots exist from before the fault. */
    enum Earlier {
        NONE,
        OURS,
        DLM
    }

    /** A copy with writes that all others lack. */
    enum LaterCopy {
        BACKUP,
        OUR_SET,
        DLM_SNAPSHOT,
        UNTAGGED_SNAPSHOT,
        SET_OF_DAMAGED_MEMBERS
    }

    /** Every cell for one member, and every pair of values for three, in a fixed random order. */
    static List<GridCell> all() {
        return withThreeMembers(ofOneMember());
    }

    /** Every pair of values for one member too. */
    static List<GridCell> pairwise() {
        return withThreeMembers(allPairs(ofOneMember()));
    }

    private static List<GridCell> ofOneMember() {
        return possible(1).stream().filter(cell -> !cell.repeatsAnother()).toList();
    }

    private static List<GridCell> withThreeMembers(List<GridCell> ofOne) {
        List<GridCell> cells = new ArrayList<>(ofOne);
        possible(3).stream()
                .collect(Collectors.partitioningBy(GridCell::hasOnlyWipes))
                .values()
                .forEach(part -> cells.addAll(allPairs(part)));
        Collections.shuffle(cells, new Random(1));
        return cells;
    }

    private static List<GridCell> possible(int members) {
        Stream<String> names = Stream.of("" + members);
        for (Object[] values :
                List.<Object[]>of(
                        Past.values(),
                        Fault.values(),
                        Events.values(),
                        Deed.values(),
                        Snapshots.values(),
                        Earlier.values())) {
            names = names.flatMap(name -> Stream.of(values).map(value -> name + " " + value));
        }
        return names.map(GridCell::parse)
                .filter(GridCell::isPossible)
                .filter(cell -> cell.hasOnlyWipes() || cell.isUsual())
                .toList();
    }

    /** Nobody can delete files on a failed volume. Replacing it is the same as losing it. */
    private boolean isPossible() {
        boolean hasFiles = Set.of(Fault.NONE, Fault.DATABASE, Fault.WAL).contains(fault);
        return switch (operator) {
            case NOTHING -> true;
            case WIPED, WIPED_AND_RESTORED -> hasFiles || fault == Fault.LOST;
            case TOOK_SNAPSHOT -> fault != Fault.LOST && fault != Fault.ERROR;
            case DELETED_DATA, TOOK_SNAPSHOT_AND_DELETED_DATA -> hasFiles;
            case CREATED_SPARE -> !hasFiles && earlier != Earlier.NONE && !needsChoiceOfVolume();
        };
    }

    /** recover then asks which volume has the newest data, and only a person can answer. */
    private boolean needsChoiceOfVolume() {
        return fault == Fault.TORN
                || snapshots == Snapshots.DENIED
                || members > 1 && fault == Fault.LOST;
    }

    /** A wipe leaves no trace of damaged files. */
    private boolean repeatsAnother() {
        boolean isGone = isWiped() || operator == Deed.DELETED_DATA;
        return isGone && (fault == Fault.DATABASE || fault == Fault.WAL);
    }

    /** The other actions of the operator are combined only with these, to keep the grid small. */
    private boolean isUsual() {
        return events == Events.INTACT
                && (snapshots == Snapshots.FIVE_MINUTES || snapshots == Snapshots.DENIED);
    }

    /** Whether only a snapshot can show what a failed volume of main has. */
    boolean dependsOnNewSnapshot() {
        // A member that has joined lately can have given a stale one its quorum.
        boolean isQuorumInDoubt =
                members > 1
                        && past == Past.REPLACED_MEMBER
                        && (fault == Fault.READ_ONLY || fault == Fault.TORN);
        return fault == Fault.RUINED || fault == Fault.HANGING || isQuorumInDoubt;
    }

    boolean isWiped() {
        return operator == Deed.WIPED || operator == Deed.WIPED_AND_RESTORED;
    }

    private boolean hasOnlyWipes() {
        return operator == Deed.NOTHING || isWiped();
    }

    boolean isSavedByOperator() {
        return operator == Deed.TOOK_SNAPSHOT || operator == Deed.TOOK_SNAPSHOT_AND_DELETED_DATA;
    }

    boolean isDataDeleted() {
        return operator == Deed.DELETED_DATA || operator == Deed.TOOK_SNAPSHOT_AND_DELETED_DATA;
    }

    /** Whether such a copy contradicts none of the proofs in {@code Proofs}, and can be found. */
    boolean canHave(LaterCopy copy) {
        boolean servesOwnData = isDataDeleted() ? members > 1 : fault == Fault.NONE && !isWiped();
        boolean hasLaterIntactSnapshot =
                isSavedByOperator()
                        && Set.of(Fault.NONE, Fault.READ_ONLY, Fault.HANGING).contains(fault);
        boolean isVolumeUnknown = fault == Fault.LOST && earlier == Earlier.NONE;
        return switch (copy) {
            case BACKUP -> !servesOwnData;
            case UNTAGGED_SNAPSHOT -> canHave(LaterCopy.OUR_SET) && !isVolumeUnknown;
            default -> !servesOwnData && !hasLaterIntactSnapshot;
        };
    }

    private static List<GridCell> allPairs(List<GridCell> cells) {
        Map<GridCell, Set<List<Object>>> open = new HashMap<>();
        cells.forEach(cell -> open.put(cell, cell.pairs()));
        List<GridCell> chosen = new ArrayList<>();
        while (true) {
            GridCell best =
                    Collections.max(cells, Comparator.comparing(cell -> open.get(cell).size()));
            Set<List<Object>> covered = Set.copyOf(open.get(best));
            if (covered.isEmpty()) {
                return chosen;
            }
            chosen.add(best);
            open.values().forEach(pairs -> pairs.removeAll(covered));
        }
    }

    private Set<List<Object>> pairs() {
        List<Object> values = List.of(past, fault, events, operator, snapshots, earlier);
        Set<List<Object>> pairs = new HashSet<>();
        for (Object value : values) {
            values.subList(0, values.indexOf(value))
                    .forEach(other -> pairs.add(List.of(other, value)));
        }
        return pairs;
    }

    GridCell after(Past other) {
        return new GridCell(members, other, fault, events, operator, snapshots, earlier);
    }

    GridCell with(Earlier other) {
        return new GridCell(members, past, fault, events, operator, snapshots, other);
    }

    /** The reverse of {@link #toString}. The labels are optional. */
    static GridCell parse(String name) {
        String[] words = name.replaceAll("\\w+=", "").toUpperCase(Locale.ROOT).split(" ");
        return new GridCell(
                Integer.parseInt(words[0]),
                Past.valueOf(words[1]),
                Fault.valueOf(words[2]),
                Events.valueOf(words[3]),
                Deed.valueOf(words[4]),
                Snapshots.valueOf(words[5]),
                Earlier.valueOf(words[6]));
    }

    @Override
    public String toString() {
        return "members=%d past=%s fault=%s events=%s operator=%s snapshots=%s earlier=%s"
                .formatted(members, past, fault, events, operator, snapshots, earlier)
                .toLowerCase(Locale.ROOT);
    }

    /** How many of the numbered keys the best copy has that can be read in the end. */
    int savableKeys() {
        if (members > 1) {
            return Combination.ALL;
        }
        int stored = earlier == Earlier.NONE ? GridOutage.IN_BACKUP : GridOutage.IN_SNAPSHOT;
        boolean isSaved =
                snapshots == Snapshots.FIVE_MINUTES || snapshots == Snapshots.TWENTY_MINUTES;
        return switch (isWiped() || operator == Deed.DELETED_DATA ? Fault.LOST : fault) {
            case NONE, DATABASE, READ_ONLY, TORN -> Combination.ALL;
            case WAL -> Combination.ALL - 1;
            case HANGING -> isSaved || isSavedByOperator() ? Combination.ALL : stored;
            case LOST, RUINED, ERROR -> stored;
        };
    }
}
