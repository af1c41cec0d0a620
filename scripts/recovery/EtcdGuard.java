package scripts.recovery;

import cluster.EtcdCluster;

import steps.Step;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares a step, which was planned from what EC2 shows, with what etcd itself says. */
public record EtcdGuard(Diagnosis now) {
    /** An etcd cluster that answers, and whose quorum this step would stop or replace. */
    public Optional<EtcdCluster> endangeredBy(Step step) {
        return now.etcds().stream()
                .filter(etcd -> !now.serving(etcd).isEmpty())
                .filter(etcd -> step.restoresQuorum(etcd.etcd()) || stops(step, etcd))
                .findFirst();
    }

    private boolean stops(Step step, EtcdCluster etcd) {
        List<String> left = new ArrayList<>(now.serving(etcd));
        return left.removeAll(step.stops(etcd.etcd())) && left.size() < etcd.quorum();
    }

    /**
     * The etcd clusters that need a leader before this step. EC2 shows a quorum as soon as its
     * volumes are attached. A member with older data that starts before the election can win it.
     */
    List<EtcdCluster> awaitedBy(Step step) {
        List<EtcdCluster> awaited = new ArrayList<>();
        for (EtcdCluster etcd : now.etcds()) {
            List<EtcdCluster.Member> running = etcd.running(now.facts());
            long usable = running.stream().filter(EtcdCluster.Member::counted).count();
            boolean seemsToServe = usable >= etcd.quorum();
            boolean lacksMembers = running.size() < etcd.members().size();
            if (seemsToServe
                    && lacksMembers
                    && now.serving(etcd).isEmpty()
                    && step.starts(etcd.etcd())) {
                awaited.add(etcd);
            }
        }
        return awaited;
    }
}
