package scripts.recovery;

import cluster.EtcdCluster;
import cluster.PlannedChange;

import java.util.List;

/** The latest state of the cluster during a run. */
final class Observations {
    private final Examiner examiner;
    private final Incident incident;
    private final StoppedPrograms stopped = new StoppedPrograms();
    private Diagnosis now;

    Observations(Examiner examiner, Incident incident, Diagnosis first) {
        this.examiner = examiner;
        this.incident = incident;
        this.now = first;
        stopped.observe(first);
    }

    Diagnosis now() {
        return now;
    }

    EtcdCluster etcd(Rebuild rebuild) {
        return now.etcd(rebuild.etcd());
    }

    List<MemberDisk> disks(Rebuild rebuild) {
        return MemberDisk.of(etcd(rebuild), now);
    }

    StoppedPrograms stopped() {
        return stopped;
    }

    void refresh() {
        refresh(List.of());
    }

    /**
     * @param done the changes that the last step made
     */
    void refresh(List<PlannedChange> done) {
        now = examiner.examine(done, incident);
        stopped.observe(now);
    }

    /** Reads the state again, and throws if it is not safe to act on. */
    void recheck() throws Halt {
        refresh();
        Preflight.checkBeforeStep(now);
    }
}
