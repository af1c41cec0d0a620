package scripts.recovery.state;

import account.Snapshot;

import cluster.Facts;
import cluster.VolumeHealth;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a recovery has done about a failed volume. The record stores it, because a volume that is
 * unmounted no longer shows its failure.
 *
 * @param health how it failed last
 * @param sets the snapshot sets that this recovery has taken of it
 * @param hasServed whether its member may have committed since the volume first failed
 */
public record VolumeRepair(
        String volume, VolumeHealth health, Stage stage, List<String> sets, boolean hasServed) {
    /** Stands for a snapshot set that could not be started. No set can have this name. */
    public static final String NO_SET = "(failed)";

    /** A stage is stored before its first change. */
    public enum Stage {
        FOUND,
        REMOUNTING,

        /** It has had its one remount, or its node was stopped. */
        REMOUNTED,

        /** It stays in this stage once it is retired. */
        RETIRING
    }

    public VolumeRepair in(Stage next) {
        return new VolumeRepair(volume, health, next, sets, hasServed);
    }

    public VolumeRepair savedIn(String set) {
        List<String> all = new ArrayList<>(sets);
        all.add(set);
        return new VolumeRepair(volume, health, stage, all, hasServed);
    }

    /** The latest snapshot that this recovery has taken of it, in any state. */
    public Optional<Snapshot> snapshot(Facts facts) {
        return sets.stream()
                .reduce((earlier, later) -> later)
                .flatMap(set -> snapshotIn(set, facts));
    }

    /** All of them, the oldest first. */
    List<Snapshot> snapshots(Facts facts) {
        return sets.stream().flatMap(set -> snapshotIn(set, facts).stream()).toList();
    }

    private Optional<Snapshot> snapshotIn(String set, Facts facts) {
        return facts.snapshotsOfSet(set).stream()
                .filter(each -> each.volume().equals(volume))
                .findFirst();
    }

    /** Whether neither time nor a reboot ends its failure. */
    boolean isLasting() {
        return Set.of(VolumeHealth.IN_ERROR, VolumeHealth.UNMOUNTABLE, VolumeHealth.RUINED)
                .contains(health);
    }

    /** A plan can look ahead to the state after a remount, before any snapshot is taken. */
    public boolean wasSnapshotTried() {
        return !sets.isEmpty();
    }

    /** Whether its member may have been stopped for it. It was saved before that. */
    public boolean isUnderWay() {
        return stage == Stage.REMOUNTING || stage == Stage.RETIRING;
    }

    /** Its member can write again, so its snapshots may lack writes. */
    public VolumeRepair working() {
        return new VolumeRepair(volume, health, stage, sets, true);
    }
}
