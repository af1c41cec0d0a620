package scripts.recovery.run;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.observe.Databases;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;

/** The means with which the steps of one run change the cluster. */
record Actions(
        Programs programs,
        VolumeActions volumes,
        HungNodes hungNodes,
        Databases databases,
        Progress progress,
        Closing closing,
        SafetySnapshots safetySnapshots) {
    static Actions of(
            Programs programs,
            VolumeActions volumes,
            HungNodes hungNodes,
            Databases databases,
            Progress progress) {
        Watch seen = programs.seen();
        NodeActions nodes = programs.nodes();
        return new Actions(
                programs,
                volumes,
                hungNodes,
                databases,
                progress,
                new Closing(seen, nodes, volumes, programs.waits(), progress),
                new SafetySnapshots(
                        new Switches(seen, nodes, programs, volumes, programs.journal()),
                        new FailedVolumeActions(
                                seen, nodes, volumes, programs.journal(), progress)));
    }

    Watch seen() {
        return programs.seen();
    }

    RecoveryRecord record() {
        return seen().record();
    }

    NodeActions nodes() {
        return programs.nodes();
    }

    Journal journal() {
        return programs.journal();
    }

    MemberWaits waits() {
        return programs.waits();
    }

    Switches switches() {
        return new Switches(seen(), nodes(), programs, volumes, journal());
    }

    FailedVolumeActions failedVolumes() {
        return new FailedVolumeActions(seen(), nodes(), volumes, journal(), progress);
    }

    Launches launches() {
        return new Launches(seen(), nodes(), volumes, progress);
    }

    Staging staging(Rebuild rebuild) {
        return new Staging(seen(), nodes(), programs, databases, progress, rebuild);
    }
}
