package scripts.recovery.observe;

import aws.Connection;

import cluster.Facts;
import cluster.QuorumJudgement;

import command.Context;

import ec2.Ec2Queries;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster that a run recovers.
 *
 * @param name the account, the region and the cluster
 * @param awsVariables with which the shell functions reach the same account and region
 */
public record Subject(String cluster, String name, Map<String, String> awsVariables) {
    /** This is the only search of the whole region. Later ones follow the cluster. */
    public static Subject find(Context ops) {
        Ec2Queries ec2 = ops.session().queries();
        Facts region = ec2.facts();
        String cluster = ops.names().clusters(region, !hasOnlyNodes(ops, region)).get(0);
        Facts all = ec2.withAllOf(List.of(cluster), region);
        ops.names().mustHaveTrace(all, cluster);
        ops.session().searchWith(new FollowedCluster(ec2, cluster, all));

        Map<String, String> variables = new HashMap<>(ops.console().env());
        variables.putAll(ops.commands().aws().asVariables(ops.console().env()));
        String name = String.join(" ", ops.report().account(), ops.report().region(), cluster);
        return new Subject(cluster, name, variables);
    }

    /** Running nodes show that the account and the region are right, even without any volume. */
    private static boolean hasOnlyNodes(Context ops, Facts seen) {
        String cluster = ops.namedCluster();
        return !QuorumJudgement.clusters(seen).contains(cluster)
                && !ops.session().queries().withNodes(seen).runningNodes(cluster).isEmpty();
    }

    /** All local simulators have the same account id, so their ports tell them apart. */
    public String nameOnThisMachine() {
        Optional<URI> simulator =
                Connection.endpointOf(awsVariables)
                        .filter(url -> "127.0.0.1".equals(url.getHost()));
        return name + simulator.map(URI::toString).orElse("");
    }
}
