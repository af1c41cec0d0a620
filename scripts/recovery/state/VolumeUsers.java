package scripts.recovery.state;

import java.util.List;

/**
 * What keeps a volume mounted on a node.
 *
 * <p>If another container has the volume mounted and the node's umount lacks --namespace, the
 * operator must restart that pod.
 *
 * @param processes such as "4242 (bash)"
 * @param pods those in which the processes run
 */
public record VolumeUsers(String node, List<String> processes, List<String> pods) {
    public String description() {
        String inPods = pods.isEmpty() ? "" : ", in pod " + String.join(" and ", pods);
        return "process " + String.join(" and ", processes) + " on " + node + inPods;
    }
}
