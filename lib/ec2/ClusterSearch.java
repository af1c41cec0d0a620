package ec2;

import account.Deleted;
import account.Snapshot;

import cluster.Facts;
import cluster.VolumeHealth;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The reads whose cost can grow with the account. {@link Ec2Queries} searches the region's
 * snapshots once, and the rest each time. A command that checks many times can remember more.
 */
public interface ClusterSearch {
    /**
     * The volumes, with the instances and snapshots that are needed to check them. Every volume of
     * the region is read, since the one that is looked for may have lost its tags.
     */
    default Facts facts() {
        return facts(Set.of());
    }

    /**
     * @param also further volumes that the operator has named
     */
    Facts facts(Set<String> also);

    /**
     * @param beforeLongSearch gets the volumes and their instances first, if the search for
     *     snapshots will take many calls
     */
    default Facts facts(Consumer<Facts> beforeLongSearch) {
        return facts();
    }

    /** Adds all nodes and snapshots of these clusters. */
    Facts withAllOf(List<String> clusters, Facts facts);

    List<Snapshot> snapshotsOfVolumes(Collection<String> ids);

    List<Snapshot> snapshotsOfCluster(String cluster);

    /** A volume that EC2 reports as degraded, or as impaired with or without disabling its I/O. */
    record Impairment(String volume, VolumeHealth sign) {}

    List<Impairment> impaired();

    /** What the Recycle Bin has. */
    List<Deleted> recycled();
}
