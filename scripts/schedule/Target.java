package scripts.schedule;

import aws.Permissions;
import aws.Permissions.Task;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The cluster that scheduled jobs back up. Jobs inherit nothing from the operator's shell, so every
 * deployment carries these settings.
 *
 * @param region empty if unknown
 * @param stateStore the URL of the kops state store; empty if unknown
 */
public record Target(String cluster, String region, String stateStore) {
    /**
     * The check in the second region has no state store, so that it fails only for its copies.
     * Pruning needs it there too, to keep the copies from before a reset.
     */
    Target of(Job job) {
        List<String> other = job.options().getOrDefault("--region", List.of());
        String store = job.command().equals("prune-snapshots") ? stateStore : "";
        return other.isEmpty() ? this : new Target(cluster, other.get(0), store);
    }

    /** The variables through which a command finds the region and the state store. */
    Map<String, String> environment() {
        Map<String, String> variables =
                new TreeMap<>(Map.of("AWS_REGION", region, "KOPS_STATE_STORE", stateStore));
        variables.values().removeIf(String::isEmpty);
        return variables;
    }

    /** The same settings as options. */
    List<String> options() {
        List<String> words = new ArrayList<>(List.of("--cluster", cluster));
        if (!region.isEmpty()) {
            words.addAll(List.of("--region", region));
        }
        if (!stateStore.isEmpty()) {
            words.addAll(List.of("--state-store", stateStore));
        }
        return words;
    }

    /** The union of the policies that {@code --iam-policy} prints for these jobs. */
    Map<String, Object> policy(List<Job> jobs) {
        List<Task> tasks = new ArrayList<>();
        for (Job job : jobs) {
            Map<String, List<String>> options = job.options();
            Target own = of(job);
            options.put("--state-store", List.of(own.stateStore));
            String where = own.region.isEmpty() ? "*" : own.region;
            tasks.add(new Task(job.command(), where, cluster, options));
        }
        return Permissions.policy(tasks);
    }
}
