package scripts.recovery.run;

import cluster.EtcdCluster;

import output.ChangeSection.Change;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.observe.Databases;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.SafetyCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import steps.CommandStep;
import steps.NodeStep;
import steps.Step;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Carries out one step. Each acts on what the nodes report when it begins, so it can be repeated.
 */
final class StepActions {
    private final Watch seen;
    private final NodeActions nodes;
    private final VolumeActions volumes;
    private final HungNodes hungNodes;
    private final Progress progress;
    private final Programs programs;
    private final Switches switches;
    private final MemberWaits waits;
    private final Closing closing;
    private final SafetySnapshots safetySnapshots;
    private final Databases databases;
    private final Journal journal;

    StepActions(
            Programs programs,
            VolumeActions volumes,
            HungNodes hungNodes,
            Databases databases,
            Progress progress) {
        this.seen = programs.seen();
        this.nodes = programs.nodes();
        this.journal = programs.journal();
        this.programs = programs;
        this.volumes = volumes;
        this.hungNodes = hungNodes;
        this.databases = databases;
        this.progress = progress;
        this.switches = new Switches(seen, nodes, programs, volumes, journal);
        this.waits = programs.waits();
        this.closing = new Closing(seen, nodes, volumes, waits, progress);
        this.safetySnapshots = new SafetySnapshots(switches, failedVolumes());
    }

    void warnOfFailedSnapshots() {
        safetySnapshots.warnOfFailed();
    }

    Optional<String> newSet() {
        return closing.newSet();
    }

    boolean isGivenUp(String etcd, String node) {
        return waits.isGivenUp(etcd, node, seen.now());
    }

    /** Throws if the step would break a promise. */
    Progress.Work of(PlannedStep step) throws Halt {
        Promises promises = new Promises(seen, programs, progress);
        promises.check(step);
        return () -> {
            closing.announceIfDisarmed();

            promises.beforeStart(step);
            if (step.action().has(Action.Effect.MAY_ADD_MEMBERS)) {
                compareUnlessKnown();
            }
            safetySnapshots.retakeBefore(step);
            work(step).run();
        };
    }

    /**
     * A new member copies the leader, so it must first be known that the others agree with that.
     */
    private void compareUnlessKnown() throws Halt {
        Observation now = seen.now();
        for (EtcdCluster etcd : now.etcds()) {
            List<String> serving = now.serving(etcd);
            boolean isDue = now.lacksComparison(etcd.etcd()) && !now.hasAllMembers(etcd.etcd());
            if (isDue && !waits.awaitAll(etcd.etcd(), serving).equals(serving)) {
                throw new Halt(
                        ProblemCode.PLAN_DIFFERS,
                        "A member of " + etcd.etcd() + " has failed. Review the plan again.");
            }
        }
    }

    private Progress.Work work(PlannedStep step) {
        return switch (step.action()) {
            case SAVE_FAILED -> () -> failedVolumes().save(step);
            case REMOUNT_FAILED -> () -> failedVolumes().remount(step);
            case RETIRE_FAILED -> () -> failedVolumes().retire(step);
            case STOP_NODES -> () -> failedVolumes().aroundStop(() -> stopNodes(step.nodes()));
            case AWAIT_TERMINATION -> launches()::awaitTermination;
            case RELEASE_VOLUMES -> () -> nodes.releaseVolumes(step.nodes());
            case KEEP_COPIES -> () -> forEach(step, this::keepCopies);
            case RENEW_KEYS -> () -> forEach(step, this::renewKeys);
            case LAUNCH_NODES -> () -> launches().launch(step.zones());
            case SAVE_VOLUMES -> this::saveVolumes;
            case PROVIDE_VOLUMES -> () -> supply().provide(step.etcds());
            case STAGE -> () -> staging(rebuild(step)).stageBackup();
            case STOP -> () -> switches.stop(step.etcds());
            case STOP_ETCD -> () -> switches.stopEtcd(step.etcds());
            case SAVE_REPLACED_DATA -> () -> saveReplacedData(step);
            case COPY_AND_STOP -> () -> staging(Rebuild.bumping(step.etcd())).copyAndStop();
            case SWITCH -> () -> switches.switchMembers(rebuild(step));
            case START_SWITCHED -> () -> startTogether(step, switches::start, waits::awaitQuorum);
            case STOP_SWITCHED -> () -> programs.pauseForSwitch(step.etcd(), step.nodes());
            case SWITCH_BACK -> () -> switches.switchBack(step.etcd());
            case START_STOPPED -> () -> programs.startStopped(step.etcd(), step.nodes());

            case RESUME_API -> closing::resumeApi;
            case ADD_MEMBERS ->
                    () -> startTogether(step, etcd -> replacement(etcd).begin(), waits::awaitAdded);
            case COMPACT -> () -> compaction(step).compact();
            case DEFRAGMENT -> () -> compaction(step).defragment();
            case DISARM -> () -> compaction(step).disarm();
            case DISARM_CORRUPT -> () -> disarmCorrupt(rebuild(step));
            case ACCEPT_DATA -> () -> nodes.acceptData(seen.now().nodeIds());
            case ON_VOLUMES -> () -> onVolumes(step.onVolumes().orElseThrow());
            case DECIDE -> throw new IllegalStateException("The guard halts before a decision.");
            case AWAIT_SNAPSHOTS ->
                    () -> volumes.waits().awaitSurvivors(seen.now().facts().snapshots().values());
            case AWAIT_FAILED_SNAPSHOTS -> volumes.waits()::awaitListed;
            case AWAIT_LEADER -> () -> forEach(step, this::awaitLeader);
            case AWAIT_UPGRADE -> closing::awaitUpgrade;
            case START_SERVING -> closing::startServing;
            case TAKE_SET -> closing::takeSet;
            case AWAIT_API_SERVERS -> closing::awaitApiServers;
            case START_API_SERVERS -> programs::startApiServers;
            case DISCARD_STAGED -> switches::discardStaged;
        };
    }

    private Rebuild rebuild(PlannedStep step) {
        return seen.plan().strategy().rebuild(step.etcd()).orElseThrow();
    }

    private FailedVolumeActions failedVolumes() {
        return new FailedVolumeActions(seen, nodes, volumes, journal, progress);
    }

    private VolumeSupply supply() {
        return new VolumeSupply(seen, volumes, nodes, programs);
    }

    private Staging staging(Rebuild rebuild) {
        return new Staging(seen, nodes, programs, databases, progress, rebuild);
    }

    private Replacement replacement(String etcd) {
        return new Replacement(seen, nodes, programs, etcd);
    }

    Launches launches() {
        return new Launches(seen, nodes, volumes, progress);
    }

    private Compaction compaction(PlannedStep step) {
        return new Compaction(seen, nodes, rebuild(step));
    }

    private interface OnEtcd {
        void run(String etcd) throws Halt;
    }

    private static void forEach(PlannedStep step, OnEtcd work) throws Halt {
        for (String etcd : step.etcds()) {
            work.run(etcd);
        }
    }

    private interface Start {
        /** Returns the nodes whose members will serve, without waiting for them. */
        List<String> run(String etcd) throws Halt;
    }

    private interface Wait {
        List<String> run(String etcd, List<String> members) throws Halt;
    }

    /** Only the waits overlap, because two starts on one node would both restart its kubelet. */
    private void startTogether(PlannedStep step, Start start, Wait wait) throws Halt {
        Map<String, List<String>> members = new HashMap<>();
        forEach(step, etcd -> members.put(etcd, start.run(etcd)));
        for (String etcd : step.etcds()) {
            wait.run(etcd, members.get(etcd));
            seen.plan().strategy().rebuild(etcd).ifPresent(seen.record()::finish);
        }
    }

    /**
     * The old data no longer changes, so only now is it certain that the staged copy has all of it.
     */
    private void saveReplacedData(PlannedStep step) throws Halt {
        for (String etcd : step.etcds()) {
            Rebuild rebuild = seen.plan().strategy().rebuild(etcd).orElseThrow();
            LateWrites late = new LateWrites(seen, rebuild);
            late.checkDiscardedMembers();
            if (late.hasSourceMovedOn()) {
                staging(rebuild).stageAgain();
            }
        }
        switches.saveReplacedData(step.etcds());
    }

    private void disarmCorrupt(Rebuild agreed) throws Halt {
        nodes.disarmCorrupt(agreed.etcd(), seen.now().serving(seen.etcd(agreed)).get(0));
        seen.record().finish(agreed);
    }

    private void stopNodes(List<String> ids) throws Halt {
        hungNodes.stop(seen.now(), progress);
        ids.forEach(seen.record()::forceStopped);
    }

    /** These copies are in addition to the snapshots, so they may fail. */
    private void keepCopies(String etcd) throws Halt {
        for (SafetyCopy copy : SafetyCopy.missingFor(etcd, seen.now(), seen.plan().strategy())) {
            if (closing.attempt("A safety copy", () -> make(copy))) {
                seen.record().copied(copy.key());
            }
        }
    }

    private void renewKeys(String etcd) throws Halt {
        for (MemberDisk disk : seen.now().disks(etcd)) {
            if (!disk.damagedKeyFiles(etcd).isEmpty()) {
                programs.restartWithout(disk.damagedKeyFiles(etcd), etcd, disk);
            }
        }
    }

    private void make(SafetyCopy copy) throws Halt {
        switch (copy) {
            case SafetyCopy.OfMember member -> nodes.saveMember(member.etcd(), member.node().id());
            case SafetyCopy.OfBackup backup -> nodes.keepBackup(backup.store(), backup.name());
        }
    }

    private void saveVolumes() throws Halt {
        volumes.startSet(List.of());
        seen.plan().rebuilds().forEach(rebuild -> seen.record().copied(rebuild.key()));
    }

    private void awaitLeader(String etcd) throws Halt {
        List<String> voters = seen.now().voters(etcd);
        List<MemberDisk> members = new ArrayList<>(seen.now().disks(etcd));
        members.removeIf(disk -> !disk.is(MemberDisk.Kind.MEMBER));
        try {
            waits.awaitLeader(etcd, voters);
        } catch (Halt failed) {
            List<String> names = MemberDisk.names(members);
            if (new FailedElection(etcd, names, voters, failed).callsForSwitch(seen)) {
                seen.record().giveUpStart(etcd, names, failed.getMessage());
            }
            throw failed;
        }
    }

    /** The volumes whose snapshot EC2 has failed to start in this run. */
    List<String> failedSnapshots() {
        return volumes.changes().stream()
                .filter(change -> change.action().equals("create_snapshot"))
                .filter(change -> change.status() == Change.Status.FAILED)
                .map(Change::resource)
                .toList();
    }

    private void onVolumes(Step step) throws Halt {
        List<String> bumps = seen.plan().bumps();

        if (!(step instanceof NodeStep onNodes)) {
            volumes.execute((CommandStep) step);
            return;
        }
        if (onNodes.has(NodeStep.Effect.BOOTS)) {
            launches().launch(onNodes.targets());
            return;
        }
        if (onNodes.has(NodeStep.Effect.STOPS)) {
            programs.stopping(onNodes.targets(), onNodes.etcds());
        }
        // Only a main that serves shows whether its data is the cluster's own.
        boolean holdsApiServers =
                !bumps.isEmpty()
                        || !seen.plan().strategy().onNodes().isEmpty()
                        || !seen.now().serves("main");
        if (!nodes.execute(onNodes, holdsApiServers)) {
            awaitStarted(onNodes);
        }
        seen.record().forgetRetags(onNodes.targets(), onNodes.etcds());
    }

    private void awaitStarted(NodeStep step) throws Halt {
        List<String> started =
                seen.now().nodes().stream()
                        .filter(node ->
                                step.targets().contains(node.id())
                                        || step.targets().contains(node.instance().zone()))
                        .map(Node::id)
                        .toList();
        Observation now = seen.look();
        for (String etcd : step.etcds()) {
            List<String> members = MemberWaits.withData(etcd, started, now);
            if (step.has(NodeStep.Effect.COMPARES)) {
                waits.awaitAll(etcd, members);
            } else {
                waits.awaitLeader(etcd, members);
            }
        }
    }
}
