package steps;

import account.Volume;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.PlannedChange;
import cluster.Verdict;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A waiting node attaches a volume within a minute of its tagging. Until then, any command would
 * plan with facts that are about to change.
 */
record AttachmentWait(PlanBuilder plan) {
    /**
     * The step that waits, if a node is about to attach a changed volume.
     *
     * @param done the changes that a command has just made
     */
    Optional<Step> after(List<PlannedChange> done) {
        Set<String> tagged = new HashSet<>();
        boolean hasCreated = false;
        for (PlannedChange change : done) {
            if (change.isMaking() && !isLost(change.etcd())) {
                return Optional.empty(); // The next step starts the nodes.
            }
            hasCreated |= change.isMaking();
            tagged.add(change.resource());
        }
        List<String> etcds = plan.selected().stream().map(EtcdCluster::etcd).toList();
        Facts after = plan.nodes().afterStart(etcds, plan.nodes().running(), plan.state().now());
        for (Volume volume : after.volumes()) {
            boolean isNew = hasCreated || tagged.contains(volume.id());
            if (isNew && !plan.facts().volumes().contains(volume)) {
                String does = "check which volumes the nodes attached";
                return Optional.of(
                        new CommandStep.Wait(plan.state().cluster(), Duration.ofMinutes(1), does));
            }
        }
        return Optional.empty();
    }

    private boolean isLost(String name) {
        return plan.selected().stream()
                .anyMatch(etcd -> etcd.etcd().equals(name) && etcd.verdict() == Verdict.LOST);
    }
}
