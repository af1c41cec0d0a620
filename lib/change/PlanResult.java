package change;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.PlannedChange;

import report.Foreseen;
import report.Outcome;

import java.util.List;
import java.util.Optional;

/**
 * How a plan ended. A refusal or failure is held back, so that the command can finish its report.
 *
 * @param statuses those of the etcd clusters at the end
 * @param done the changes that this run has made
 * @param toContinueFrom the facts for the next step. Empty if that is to apply the plan, or to
 *     repeat the command.
 */
public record PlanResult(
        Outcome outcome,
        List<EtcdCluster> statuses,
        List<PlannedChange> done,
        Optional<Facts> toContinueFrom,
        Optional<Foreseen> failure) {

    /**
     * @throws Foreseen if a safety check refused the plan, or a failure has ended it
     */
    public Outcome outcomeOrThrow() {
        if (failure.isPresent()) {
            throw failure.get();
        }
        return outcome;
    }
}
