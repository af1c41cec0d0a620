package scripts.recovery.nodes;

import ec2.Ec2Queries.NodeLogin;

import scripts.recovery.nodes.NodeCommands.Exit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Gives the shell functions this run's account and cluster, and the addresses that it has read. */
public final class ClusterShell implements NodeCommands {
    private final NodeCommands shell;
    private final Map<String, String> shared;
    private final Map<String, NodeLogin> logins = new HashMap<>();

    /**
     * @param aws the variables that select the profile and the endpoint
     */
    public ClusterShell(
            NodeCommands shell, Map<String, String> aws, String region, String cluster) {
        this.shell = shell;
        shared = new ConcurrentHashMap<>(aws);
        shared.put("AWS_REGION", region);
        shared.put("AWS_DEFAULT_REGION", region); // Version 1 of the AWS CLI reads only this one.

        shared.put("KOPS_CLUSTER_NAME", cluster);
    }

    public void turnOffInstanceConnect() {
        shared.put("INSTANCE_CONNECT", "no");
    }

    /** Saves a start of the AWS CLI whenever the API servers are stopped or started. */
    void rememberApiNodes(boolean exist) {
        shared.put("NO_API_NODES", exist ? "" : "yes");
    }

    void remember(List<NodeLogin> nodes) {
        nodes.forEach(node -> logins.put(node.instance(), node));
        List<String> fields = new ArrayList<>();
        for (NodeLogin node : logins.values()) {
            fields.add(
                    node.instance() + ".PrivateIpAddress=" + node.privateAddress().orElse("None"));
            fields.add(node.instance() + ".PublicIpAddress=" + node.publicAddress().orElse("None"));
            fields.add(node.instance() + ".ImageId=" + node.image().orElse("None"));
        }
        shared.put("KNOWN_NODES", String.join(" ", fields));
    }

    @Override
    public Exit run(
            Map<String, String> variables,
            List<String> call,
            Consumer<String> data,
            Consumer<String> messages) {
        return shell.run(withShared(variables), call, data, messages);
    }

    @Override
    public void runDespiteInterrupt(Map<String, String> variables, List<String> call) {
        shell.runDespiteInterrupt(withShared(variables), call);
    }

    private Map<String, String> withShared(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(shared);
        all.putAll(variables);
        return all;
    }
}
