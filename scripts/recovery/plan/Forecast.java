package scripts.recovery.plan;

import scripts.recovery.state.Commits;
import scripts.recovery.state.Downtime;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Plays the declarations of steps through, to find the quorums and the API that they stop. */
public record Forecast(RecoveryPlan plan, List<PlannedStep> steps) {
    /** Without a quorum of main, nothing uses the other etcd clusters. */
    public Downtime downtime() {
        if (plan.now().commits("main").committingNodes().isEmpty()) {
            return Downtime.NONE;
        }
        List<String> quorums = plan.now().etcdNames().stream().filter(this::losesQuorum).toList();
        return new Downtime(quorums.contains("main") || stopsAllApiServers(), quorums);
    }

    private boolean losesQuorum(String etcd) {
        Commits commits = plan.now().commits(etcd);
        Set<String> up = commits.committingNodes();
        if (up.isEmpty()) {
            return false;
        }
        for (PlannedStep step : steps) {
            Impact impact = new Impact(step, plan);
            if (commits.needs(impact.stopped(etcd), up)
                    || impact.restarted(etcd).stream()
                            .anyMatch(node -> commits.needs(List.of(node), up))) {
                return true;
            }
            up.removeAll(impact.stopped(etcd));
            if (step.action().starts != Action.Starts.ON_REPLACED_NODES) {
                impact.started(etcd).forEach(disk -> up.add(nodeOf(etcd, disk)));
            }
        }
        return false;
    }

    private String nodeOf(String etcd, MemberDisk disk) {
        return plan.now()
                .placement(etcd)
                .nodeOf(disk)
                .map(Node::id)
                .orElse("the new node of " + disk.member());
    }

    private boolean stopsAllApiServers() {
        List<String> ready =
                plan.now().asked().stream().filter(Node::isApiServerReady).map(Node::id).toList();
        Set<String> stopped = new HashSet<>();
        steps.forEach(step -> stopped.addAll(new Impact(step, plan).stoppedApiServers()));
        return plan.now().isApiUp()
                && stopped.containsAll(ready.isEmpty() ? plan.now().nodeIds() : ready);
    }
}
