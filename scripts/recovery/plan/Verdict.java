package scripts.recovery.plan;

import cluster.Problem;

import java.util.List;
import java.util.Set;

/**
 * What the {@link Gate} has found for one etcd cluster.
 *
 * @param risks what the operator must accept
 * @param notes what else the plan must say
 */
public record Verdict(
        String etcd, Set<Finding> findings, List<Problem> risks, List<Problem> notes) {
    /** What later decisions depend on. */
    public enum Finding {
        /** Another copy has writes that the result lacks, or may have. */
        LEAVES_WRITES,
        /** The S3 backup is such a copy, so the revision goes back. */
        LEAVES_BACKUP,
        BACKUP_NOT_COMPARED
    }
}
