package command;

import cluster.CommandWords;

import report.Problem;

import tags.ProblemCode;

import java.util.Optional;
import java.util.Set;

/**
 * A KMS key with which EC2 can neither attach a volume nor create one from a snapshot.
 *
 * @param state as KMS names it
 */
public record UnusableKey(String key, String state) {
    private static final Set<String> AWAITS_DELETION =
            Set.of("PendingDeletion", "PendingReplicaDeletion");

    /** Empty if no single call brings the key back. */
    public Optional<String> repair(String awsOptions) {
        String options = " --key-id " + CommandWords.quoted(key) + awsOptions;
        String enable = "aws kms enable-key" + options;
        if (AWAITS_DELETION.contains(state)) {
            // This leaves the key disabled (KMS API Reference, CancelKeyDeletion).
            return Optional.of("aws kms cancel-key-deletion" + options + " && " + enable);
        }
        return Optional.of(enable).filter(any -> state.equals("Disabled"));
    }

    /** What {@link #repair} does. */
    public String remedy() {
        return AWAITS_DELETION.contains(state)
                ? "cancel the deletion of the KMS key, and enable it"
                : "enable the KMS key";
    }

    public Problem problem(String cluster) {
        String summary = "the KMS key of the etcd data of " + cluster + " is " + state;
        if (AWAITS_DELETION.contains(state)) {
            summary += ". Once it is deleted, nobody can read its volumes or snapshots again";
        }
        String hint =
                repair("").isPresent()
                        ? "do not detach any volume or stop any node. First " + remedy()
                        : "do not detach any volume or stop any node; "
                                + ProblemCode.KEY_UNUSABLE.remedy();
        return Problem.error(ProblemCode.KEY_UNUSABLE, key, summary, hint);
    }
}
