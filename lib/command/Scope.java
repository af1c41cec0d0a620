package command;

import cluster.Facts;
import cluster.Generation;
import cluster.QuorumJudgement;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster, etcd clusters and kops generation that the options and the environment select. An
 * empty value means that the user did not restrict it.
 */
public record Scope(Optional<String> cluster, Set<String> etcds, Optional<Generation> generation) {
    /** The named cluster, otherwise every cluster in the region. */
    public List<String> clusters(Facts facts) {
        return cluster.map(List::of).orElseGet(() -> List.copyOf(QuorumJudgement.clusters(facts)));
    }
}
