package scripts.recovery.observe;

import account.Instance;

import aws.AwsFailure;

import ec2.Ec2Queries;
import ec2.Ec2Queries.NodeLogin;

import report.Problem;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Registration;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the workers whose Node object was lost with the data. A kubelet registers only when it
 * starts. Those of the control plane are restarted by the recovery itself.
 */
public record Workers(Ec2Queries ec2, NodeQueries nodes) {

    /** What a plan with these recovery points must say. */
    public static Optional<Problem> forecast(List<RecoveryPoint> points) {
        if (!mainLoses(DataLoss.POSSIBLE, points)) {
            return Optional.empty();
        }
        return Optional.of(
                Problem.warning(
                        ProblemCode.NODE_UNREGISTERED,
                        "",
                        "Workers that joined after the recovery point lose their Node object.",
                        "The result lists them. Restart their kubelets then."));
    }

    private static boolean mainLoses(DataLoss least, List<RecoveryPoint> points) {
        return points.stream()
                .filter(point -> point.etcd().equals("main"))
                .anyMatch(point -> point.loss().compareTo(least) >= 0);
    }

    /**
     * Returns the instances without a Node object, and warns about them or about a failed check.
     */
    public List<String> check(
            Observation now, List<RecoveryPoint> points, Consumer<Problem> warnings) {
        if (!mainLoses(DataLoss.NONE_IF_SURVIVOR_CURRENT, points)) {
            return List.of();
        }
        ProblemCode code = ProblemCode.NODE_UNREGISTERED;
        try {
            List<String> missing = unregistered(now);
            for (String id : missing) {
                warnings.accept(
                        Problem.warning(
                                code, id, "The worker is running, but has no Node object."));
            }
            return missing;
        } catch (AwsFailure | Halt failure) {
            String summary =
                    "It is unknown whether every worker has a Node object: " + failure.getMessage();
            warnings.accept(
                    Problem.warning(
                            code,
                            "",
                            summary,
                            "See runbooks/after-a-restore.md, Workers are missing"));
            return List.of();
        }
    }

    private List<String> unregistered(Observation now) throws Halt {
        List<String> running = ec2.workers(now.cluster()).stream().map(Instance::id).toList();
        if (running.isEmpty()) {
            return running;
        }
        List<Registration> known =
                nodes.registrations(now)
                        .orElseThrow(() ->
                                new Halt(ProblemCode.CHECK_FAILED, "kubectl get nodes failed."));
        return ec2.logins(running).stream()
                .filter(worker ->
                        known.stream()
                                .noneMatch(node ->
                                        node.isOf(worker.instance(), worker.privateAddress())))
                .map(NodeLogin::instance)
                .sorted()
                .toList();
    }
}
