package scripts.recovery.plan;

import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.StagedData;
import scripts.recovery.state.Switchover;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Lists the steps that return to the old data, and restart what a recovery has stopped. */
record UndoSteps(Observation now, History history) {
    /** Why --abort cannot return to the state before the recovery. */
    Optional<Halt> whyNoAbort() {
        RecoveryRecord record = now.record();
        if (!record.isOpen()) {
            String why = "No unfinished recovery of " + now.cluster() + " was found.";
            String unknown = now.reachable().isEmpty() ? " No node could be asked." : "";
            return Optional.of(new Halt(ProblemCode.NOTHING_TO_ABORT, why + unknown));
        }
        Optional<String> obstacle =
                record.hasChangedVolumes()
                        ? Optional.of("It has restored or retagged volumes.")
                        : now.etcdNames().stream().flatMap(e -> obstacle(e).stream()).findFirst();
        return obstacle.map(why ->
                new Halt(ProblemCode.ABORT_REFUSED, "The recovery cannot be aborted. " + why));
    }

    private Optional<String> obstacle(String etcd) {
        EtcdRecord record = now.record().of(etcd);
        Optional<Switchover> switchover = Switchover.of(etcd, now);
        boolean isUnchecked =
                record.hasFailedVolume() && !now.serves(etcd)
                        || Expectations.missed(etcd, now).isPresent();
        if (isUnchecked && etcd.equals("main") && now.record().hasStoppedApi()) {
            return Optional.of("The API servers could start on data that lacks later writes.");
        }
        if (record.rebuilt().filter(Rebuild::rejoins).isPresent()) {
            return Optional.of("New members have joined " + etcd + ". No data was replaced.");
        }
        if (record.rebuilt().isPresent()
                || switchover.filter(Switchover::mayHaveServed).isPresent()) {
            return Optional.of(
                    "The new data of " + etcd + " may have served, and accepted writes.");
        }
        for (MemberDisk disk : switchover.map(Switchover::disks).orElse(List.of())) {
            StagedData staged = switchover.get().data();
            if (staged.isSwitching() && disk.is(Kind.UNMOUNTED)) {
                return Optional.of(
                        disk.volumeId() + " may be switched, and no node has mounted it.");
            }
            if (disk.starts(staged.token()) && disk.hasDamagedStateBefore(staged.token())) {
                return Optional.of(
                        "etcd-ops/state-before-%s on %s is damaged."
                                .formatted(staged.token(), disk.volumeId()));
            }
        }
        return Optional.empty();
    }

    List<PlannedStep> ofAbort() {
        List<PlannedStep> steps = new ArrayList<>();
        now.etcdNames().forEach(etcd -> steps.addAll(switchingBack(etcd)));
        now.etcdNames().forEach(etcd -> starting(etcd, now.withoutManager(etcd), steps));
        if (now.record().hasStoppedApi()) {
            steps.add(Action.START_API_SERVERS.of("start the API servers"));
        }
        if (!history.has(Action.DISCARD_STAGED)) {
            steps.add(Action.DISCARD_STAGED.of("discard any staged data"));
        }
        return steps;
    }

    /** Restarts the old data, also in a recovery whose earlier changes cannot be undone. */
    List<PlannedStep> ofUnswitched() {
        List<PlannedStep> steps = new ArrayList<>();
        BegunRebuilds begun = new BegunRebuilds(now, history, Optional.empty());
        for (String etcd : now.etcdNames()) {
            Optional<Rebuild> restore =
                    now.record().of(etcd).begun().filter(Rebuild::replacesDatabase);
            if (restore.isPresent() && !begun.isCommitted(restore.get())) {
                starting(etcd, now.withoutManager(etcd), steps);
            }
        }
        return steps;
    }

    /** Undoes what an earlier run has begun, and this strategy does not continue. */
    List<PlannedStep> ofDiscontinued(Strategy strategy) {
        List<PlannedStep> steps = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            Optional<String> begun = now.record().of(etcd).begun().map(Rebuild::key);
            Optional<Rebuild> planned = strategy.rebuild(etcd);
            if (begun.isPresent() && !begun.equals(planned.map(Rebuild::key))) {
                steps.addAll(switchingBack(etcd));
            }
            boolean isOneCluster =
                    switchBack(etcd).isPresent()
                            || MemberDisk.areOfOneCluster(now.disks(etcd))
                            || now.quorumToken(etcd).isPresent();
            if (planned.isEmpty() && isOneCluster) {
                List<String> stopped = new ArrayList<>();
                now.disks(etcd).stream()
                        .filter(disk -> disk.isStopped(etcd))
                        .forEach(disk -> stopped.add(disk.nodeId()));
                strategy.volumeSteps().forEach(step -> stopped.removeAll(step.stops(etcd)));
                starting(etcd, stopped, steps);
            }
        }
        return steps;
    }

    /** A switched member that runs is stopped first. The next round sees if it has served. */
    List<PlannedStep> switchingBack(String etcd) {
        List<PlannedStep> steps = new ArrayList<>();
        List<String> running =
                revertible(etcd).stream()
                        .filter(disk -> !disk.isStopped(etcd))
                        .map(MemberDisk::nodeId)
                        .toList();
        if (!running.isEmpty()) {
            String does = "stop the switched members of " + etcd;
            steps.add(Action.STOP_SWITCHED.on(List.of(etcd), running, does));
        }
        switchBack(etcd).ifPresent(steps::add);
        return steps;
    }

    Optional<PlannedStep> switchBack(String etcd) {
        List<String> members = revertible(etcd).stream().map(MemberDisk::member).toList();
        String does =
                "switch %s/%s back to the old data".formatted(etcd, String.join(" and ", members));
        return members.isEmpty()
                ? Optional.empty()
                : Optional.of(Action.SWITCH_BACK.on(etcd, does));
    }

    private List<MemberDisk> revertible(String etcd) {
        return Switchover.of(etcd, now)
                .filter(switchover -> !switchover.mayHaveServed())
                .map(Switchover::switched)
                .orElse(List.of());
    }

    private void starting(String etcd, List<String> stopped, List<PlannedStep> steps) {
        Set<String> nodes = new TreeSet<>(now.record().of(etcd).isStopped() ? stopped : List.of());
        revertible(etcd).forEach(disk -> nodes.add(disk.nodeId()));
        FailedVolume.in(now).stream()
                .filter(failed -> failed.etcd().equals(etcd) && failed.mustNotBeMounted())
                .forEach(failed -> failed.node().map(Node::id).ifPresent(nodes::remove));
        if (!nodes.isEmpty()) {
            String does = "start the stopped members of " + etcd + " on their old data";
            steps.add(Action.START_STOPPED.on(List.of(etcd), List.copyOf(nodes), does));
        }
    }
}
