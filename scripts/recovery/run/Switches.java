package scripts.recovery.run;

import output.EtcdReport;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.plan.RevisionBumps;
import scripts.recovery.plan.Strategy;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.EtcdVersions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.ManagerState;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.StagedData;
import scripts.recovery.state.Switchover;

import sets.SnapshotSet;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Switches the members' state files to staged data, and back. */
record Switches(
        Watch seen, NodeActions nodes, Programs programs, VolumeActions volumes, Journal journal) {

    /** The record gets what the comparison has shown, because the switch ends the evidence. */
    void begin(List<Rebuild> rebuilds) {
        Strategy strategy = seen.plan().strategy();
        for (Rebuild rebuild : rebuilds) {
            String etcd = rebuild.etcd();
            EtcdRecord record = seen.record().of(etcd);
            record.begin(rebuild);
            strategy.walEnds(etcd).ifPresent(record::sawWalEnds);
            if (RevisionBumps.hasAllWrites(etcd, strategy, seen.now())) {
                record.sawCurrentData();
            }
            record.backupLead(strategy.backupLead(etcd, seen.record()));
        }
        seen.beganSwitch();
    }

    /** etcd-manager keeps the state file in memory, so it must not run during a switch. */
    void stop(List<String> etcds) throws Halt {
        etcds.forEach(etcd -> seen.record().of(etcd).outdateReplacedData());
        if (!seen.now().isApiHeld()) {
            programs.stopApiServers();
        }
        for (String etcd : etcds) {
            programs.pause(etcd, seen.now().nodeIds());
        }
    }

    /** The same without the API servers. */
    void stopEtcd(List<String> etcds) throws Halt {
        for (String etcd : etcds) {
            seen.record().of(etcd).outdateReplacedData();
            programs.pauseForSwitch(etcd, seen.now().nodeIds());
        }
    }

    /** The set leads back only if it has the intact members of exactly one etcd cluster. */
    void saveReplacedData(List<String> etcds) throws Halt {
        EtcdReport report = volumes.startSet(etcds);
        for (String etcd : etcds) {
            List<MemberDisk> intact = seen.now().disks(etcd, disk -> disk.is(Kind.MEMBER));
            for (MemberDisk disk : intact) {
                if (report.sets().all().stream().noneMatch(set -> isSaved(disk, etcd, set))) {
                    throw new Halt(
                            ProblemCode.STEP_FAILED,
                            "%s (%s/%s) was not snapshotted."
                                    .formatted(disk.volumeId(), etcd, disk.member()));
                }
            }
            boolean leadsBack = !intact.isEmpty() && MemberDisk.areOfOneCluster(intact);
            String caveat = leadsBack ? "" : ", which cannot be restored as it is";
            nodes.progress()
                    .accept("Saved " + etcd + " in snapshot set " + report.runId() + caveat);
            seen.record()
                    .of(etcd)
                    .savedReplacedData(Optional.of(report.runId()).filter(set -> leadsBack));
        }
    }

    /** A volume's snapshots may always fail. Only a go-back is worth giving up for that. */
    private boolean isSaved(MemberDisk disk, String etcd, SnapshotSet set) {
        boolean isGoBack = seen.plan().strategy().plans(etcd, Rebuild::isGoBack);
        return set.partOf(disk.volumeId())
                .filter(part -> !isGoBack || !part.snapshot().isFailed())
                .isPresent();
    }

    void switchMembers(Rebuild rebuild) throws Halt {
        String etcd = rebuild.etcd();
        Switchover switchover = Switchover.of(etcd, seen.now()).orElseThrow();
        StagedData data = switchover.data();
        ManagerState state = new ManagerState(data.token(), version(rebuild, switchover));
        String encoded = state.encode(seen.now().urls(etcd));
        if (switchover.switched().size() + switchover.unswitched().size()
                < seen.etcd(rebuild).quorum()) {
            throw new Halt(
                    ProblemCode.STEP_FAILED,
                    "Fewer members of " + etcd + " than a quorum have the staged data.");
        }
        List<String> running = new ArrayList<>();
        for (MemberDisk disk : switchover.unswitched()) {

            if (!disk.isStopped(etcd)) {
                running.add(disk.nodeId());
            }
        }
        if (!running.isEmpty()) {
            if (!switchover.isDecided()) {
                throw new Halt(ProblemCode.STEP_FAILED, "The old data of " + etcd + " runs again.");
            }
            programs.pauseForSwitch(etcd, running);
        }
        seen.record().of(etcd).staged(data.switching());
        journal.save();
        for (MemberDisk disk : switchover.unswitched()) {
            nodes.switchMember(etcd, disk, data.token(), encoded);
        }
    }

    /** Incident files of c8106cd do not record it. */
    private String version(Rebuild rebuild, Switchover switchover) {
        EtcdVersions versions = seen.now().versions(rebuild.etcd());
        String assumed = rebuild.isBump() ? versions.current() : versions.specified();
        return switchover.data().version().isEmpty() ? assumed : switchover.data().version();
    }

    /** Members without the data start too, so that they can be replaced. Only the waits overlap. */
    void start(List<Rebuild> rebuilds) throws Halt {
        for (Rebuild rebuild : rebuilds) {
            programs.startQuorum(rebuild.etcd(), seen.now().holders(seen.etcd(rebuild)));
        }
        for (Rebuild rebuild : rebuilds) {
            List<MemberDisk> switched =
                    Switchover.of(rebuild.etcd(), seen.now()).orElseThrow().switched();
            programs.waits().awaitQuorum(rebuild.etcd(), MemberDisk.nodeIds(switched));
            seen.record().finish(rebuild);
        }
    }

    void switchBack(String etcd) throws Halt {
        Switchover switchover = Switchover.of(etcd, seen.now()).orElseThrow();
        seen.record().of(etcd).stopped(true);
        journal.save();
        for (MemberDisk disk : switchover.switched()) {
            nodes.revertMember(etcd, disk, switchover.data().token());
        }
    }

    /** The record forgets the data first, because missing data counts as possibly started. */
    void discardStaged() throws Halt {
        RecoveryRecord record = seen.record();
        record.etcds().forEach(etcd -> etcd.begun().ifPresent(record::abandon));
        journal.save();
        for (String etcd : seen.now().etcdNames()) {
            for (MemberDisk disk : seen.now().disks(etcd)) {
                if (disk.hasStagedFiles()) {
                    nodes.discardStaged(etcd, disk);
                }
            }
        }
    }
}
