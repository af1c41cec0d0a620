package scripts.recovery.state;

import cluster.VolumeHealth;

import java.util.ArrayList;
import java.util.List;

/**
 * What a recovery has done about a failed volume. The record stores it, because a volume that is
 * unmounted no longer shows its failure.
 *
 * @param health how it failed last
 * @param sets the snapshot sets that this recovery has taken of it
 */
public record VolumeRepair(String volume, VolumeHealth health, Stage stage, List<String> sets) {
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
        return new VolumeRepair(volume, health, next, sets);
    }

    public VolumeRepair savedIn(String set) {
        List<String> all = new ArrayList<>(sets);
        all.add(set);
        return new VolumeRepair(volume, health, stage, all);
    }

    /** Whether its member may have been stopped for it. It was saved before that. */
    public boolean isUnderWay() {
        return stage == Stage.REMOUNTING || stage == Stage.RETIRING;
    }
}
