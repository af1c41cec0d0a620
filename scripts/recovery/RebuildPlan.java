package scripts.recovery;

import cluster.Problem;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rebuilds that come before the other recovery steps.
 *
 * @param risks signs of newer data, which a person must accept
 * @param notes what else the plan must say
 * @param isBackupAhead by etcd cluster, if its S3 backup was compared with the survivors
 * @param refusal why the recovery point that the operator named cannot be restored
 */
record RebuildPlan(
        List<Rebuild> rebuilds,
        List<Problem> risks,
        List<Problem> notes,
        Map<String, Boolean> isBackupAhead,
        Optional<Halt> refusal) {
    static final RebuildPlan NONE =
            new RebuildPlan(List.of(), List.of(), List.of(), Map.of(), Optional.empty());

    boolean replacesData(String etcd) {
        return rebuilds.stream().anyMatch(each -> each.etcd().equals(etcd) && !each.keepsData());
    }

    boolean covers(String etcd) {
        return rebuilds.stream().anyMatch(rebuild -> rebuild.etcd().equals(etcd));
    }
}
