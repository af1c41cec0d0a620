package cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds restored volumes that could lose writes if they started together with the others. Three
 * snapshots are never of one point in time, because CreateSnapshots is crash-consistent for only
 * one instance. So only the newest quorum may start first.
 */
record RestoreSkew(Origins origins, int quorum) {
    /**
     * Whether no node has used the restored volume yet, and it is of another snapshot set or
     * outside the newest quorum.
     */
    boolean mustWaitForNewerVolumes(Origin origin) {
        boolean hasStarted =
                !origin.volume().isFree() || VolumeUse.hasRun(origins.facts(), origin.volume());
        if (origin.source().isEmpty() || hasStarted) {
            return false;
        }
        List<Origin> restored = new ArrayList<>(origins.all());
        restored.removeIf(other -> other.source().isEmpty());
        Comparator<Origin> newestFirst = Comparator.comparing(RestoreSkew::timeOf).reversed();
        restored.sort(newestFirst.thenComparing(Origin::member));
        List<Origin> survivors = survivorsOf(timeOf(restored.get(0)));
        if (survivors.contains(origin)) {
            return false; // It is from an earlier restore.
        }
        restored.removeAll(survivors);
        boolean isOfOtherSet =
                setOf(origin).isPresent() && !setOf(origin).equals(setOf(restored.get(0)));
        return isOfOtherSet || survivors.size() + restored.indexOf(origin) >= quorum;
    }

    /**
     * Volumes that are older than the newest snapshot have later data, so they belong to the newest
     * quorum.
     */
    private List<Origin> survivorsOf(Instant newest) {
        return origins.all().stream()
                .filter(origin -> origin.predates(newest))
                .filter(origin -> !origins.facts().health(origin.volume()).isLost())
                .toList();
    }

    private static Instant timeOf(Origin restored) {
        return restored.source().orElseThrow().startAt();
    }

    private static Optional<String> setOf(Origin restored) {
        return restored.source().orElseThrow().record().set();
    }
}
