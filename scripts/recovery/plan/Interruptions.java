package scripts.recovery.plan;

import account.Volume;

import scripts.recovery.state.Commits;
import scripts.recovery.state.Downtime;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Members;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the quorums that a plan stops for a time, and whether it stops the API. */
record Interruptions(RecoveryPlan plan, Observation now) {
    private static final String MAIN = "main";

    /** Without a quorum of main, nothing uses the other etcd clusters. */
    Downtime downtime() {
        if (plan.isAbort()
                || plan.refusal().isPresent()
                || now.commits(MAIN).committingNodes().isEmpty()) {
            return Downtime.NONE;
        }
        List<String> quorums = now.etcdNames().stream().filter(this::losesQuorum).toList();
        return new Downtime(
                quorums.contains(MAIN) || now.isApiUp() && stopsAllApiServers(), quorums);
    }

    private boolean losesQuorum(String etcd) {
        Commits commits = now.commits(etcd);
        if (commits.committingNodes().isEmpty()) {
            return false;
        }
        // A container that was started after a mount keeps a copy of it, so an unmount can restart
        // the node's other etcd-managers too.
        return plan.strategy().switches(etcd)
                || commits.needs(toStop())
                || commits.needs(replaced(etcd))
                || plan.failedVolumes().stream()
                        .filter(failed -> !failed.isOnNodeToStop())
                        .anyMatch(failed ->
                                commits.needs(
                                        failed.volume().attachedTo().stream().toList(),
                                        upBefore(failed, etcd)));
    }

    /** The members of this etcd cluster that serve by the time of that repair. */
    private Set<String> upBefore(FailedVolume repaired, String etcd) {
        Set<String> up = new HashSet<>(now.commits(etcd).committingNodes());
        toStop().forEach(up::remove);
        plan.failedVolumes().stream()
                .takeWhile(each -> each != repaired)
                .filter(each -> each.etcd().equals(etcd) && each.mayRecover())
                .forEach(each -> each.node().map(Node::id).ifPresent(up::add));
        if (etcd.equals(MAIN)
                && repaired.wouldInterruptMain()
                && !plan.comesBeforeQuorum(repaired)) {
            Members main = new Members(MAIN, plan.expected());
            Stream.concat(main.unmounted().stream(), main.joining().stream())
                    .forEach(disk ->
                            up.add(
                                    disk.volume()
                                            .flatMap(Volume::attachedTo)
                                            .orElse(disk.member())));
        }
        return up;
    }

    private List<String> toStop() {
        return now.toStop().stream().map(Node::id).toList();
    }

    private List<String> replaced(String etcd) {
        return new Members(etcd, plan.expected())
                .joining().stream().flatMap(disk -> disk.node().stream()).map(Node::id).toList();
    }

    /** The API server of a node stops with its member. */
    private boolean stopsAllApiServers() {
        Set<String> stopped = new HashSet<>(toStop());
        now.etcdNames().stream()
                .filter(etcd -> !plan.strategy().switches(etcd))
                .forEach(etcd -> stopped.addAll(replaced(etcd)));
        plan.repairs().tags().forEach(change -> change.holder().ifPresent(stopped::add));
        List<String> ready =
                now.asked().stream().filter(Node::isApiServerReady).map(Node::id).toList();
        return plan.restoresVolumes()
                || stopped.containsAll(ready.isEmpty() ? now.nodeIds() : ready);
    }
}
