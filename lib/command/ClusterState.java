package command;

import cluster.Clusters;
import cluster.Facts;

import store.StoreContents;

/**
 * Everything that was read about one cluster.
 *
 * @param index the facts of the region, including this cluster's facts from the state store
 */
public record ClusterState(Clusters index, StoreContents store) {
    public ClusterState {
        index = store.addTo(index);
    }

    public String cluster() {
        return store.cluster();
    }

    public Facts facts() {
        return index.facts();
    }
}
