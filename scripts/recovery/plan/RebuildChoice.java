package scripts.recovery.plan;

import cluster.EtcdCluster;
import cluster.ProblemCode;
import cluster.SnapshotRecord;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.Switchover;

import sets.RecoveryPoint.DataLoss;

import steps.PlanningState;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes the choice for each etcd cluster: the recovery point that the operator named, what an
 * earlier run began, or else what its state calls for.
 *
 * @param usual the steps on volumes, if nothing were done on the nodes
 */
record RebuildChoice(
        RebuildSources sources,
        Observation now,
        PlanningState planning,
        Strategy usual,
        BegunRebuilds begun) {
    /** Throws if the recovery point that the operator named cannot be restored. */
    List<Choice> choose(Request request) throws Halt {
        Optional<String> target = request.target();
        boolean offersNew =
                request.offersRebuilds() || !now.record().confirmation().rebuilds().isEmpty();
        List<Choice> choices = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            Optional<Rebuild> continued = begun.continued(etcd);
            choices.add(
                    named(now.etcd(etcd), continued, target)
                            .map(Choice::of)
                            .or(() -> continued.map(this::continuing))
                            .orElseGet(() -> afresh(etcd, offersNew)));
        }
        List<Rebuild> all = new ArrayList<>(now.record().finishedRebuilds());
        choices.forEach(choice -> choice.rebuild().ifPresent(all::add));
        if (target.isPresent() && all.stream().noneMatch(rebuild -> rebuild.isTo(target))) {
            String unread = now.stores().isEmpty() ? " The state store could not be read." : "";
            throw new Halt(
                    ProblemCode.NO_SNAPSHOT,
                    "No snapshot set or S3 backup named " + target.get() + " was found." + unread);
        }
        // All etcd clusters share their nodes, so one list of steps launches and completes them.
        if (choices.stream().anyMatch(Choice::isOnNodes)) {
            choices.replaceAll(
                    choice ->
                            !choice.isOnNodes() && onlyLacksMembers(choice.etcd())
                                    ? Choice.onNodes(choice.etcd())
                                    : choice);
        }
        return choices;
    }

    private boolean onlyLacksMembers(String etcd) {
        return now.serves(etcd)
                && isClear(etcd)
                && !usual.restoresQuorum(etcd)
                && now.record().of(etcd).restored().isEmpty();
    }

    private boolean isClear(String etcd) {
        return now.isEveryMemberKnown() && MemberDisk.doubt(now.etcd(etcd)).isEmpty();
    }

    private Choice afresh(String etcd, boolean offersNew) {
        if (!isClear(etcd)) {
            return Choice.onVolumes(etcd);
        }
        if (now.serves(etcd)) {
            return RepairChoice.of(etcd, now, usual, offersNew);
        }
        return offersNew
                ? new QuorumChoice(sources, now, planning, etcd).choose()
                : Choice.onVolumes(etcd);
    }

    private Choice continuing(Rebuild rebuild) {
        boolean isOpen = rebuild.origin() == Origin.SURVIVORS && !rebuild.hasNewMember(now);
        return isOpen
                ? new QuorumChoice(sources, now, planning, rebuild.etcd()).continuing(rebuild)
                : Choice.of(rebuild);
    }

    /** The go-back that --to asks for, unless it has begun or finished. */
    private Optional<Rebuild> named(
            EtcdCluster etcd, Optional<Rebuild> continued, Optional<String> target) throws Halt {
        Optional<Rebuild> latest =
                continued
                        .filter(rebuild -> !rebuild.keepsData())
                        .or(now.record().of(etcd.etcd())::rebuilt);
        if (target.isEmpty() || latest.filter(rebuild -> rebuild.isTo(target)).isPresent()) {
            return Optional.empty();
        }
        if (Switchover.of(etcd.etcd(), now).filter(Switchover::isUnderWay).isPresent()) {
            throw new Halt(
                    ProblemCode.RECOVERY_UNFINISHED,
                    "An unfinished recovery has switched members of "
                            + etcd.etcd()
                            + ". Finish or abort it first.");
        }
        Optional<Rebuild> goBack = goBack(etcd.etcd(), target.get());
        Optional<String> doubt = MemberDisk.doubt(etcd);
        if (goBack.isPresent() && doubt.isPresent()) {
            throw new Halt(
                    ProblemCode.CHECK_FAILED, doubt.get() + " Run recover without --to first.");
        }
        return goBack.map(Rebuild::asGoBack);
    }

    private Optional<Rebuild> goBack(String etcd, String name) throws Halt {
        List<MemberDisk> used =
                now.disks(etcd).stream()
                        .filter(disk -> !disk.is(Kind.MISSING, Kind.EMPTY))
                        .toList();
        Optional<MemberDisk> member = RebuildSources.mounted(name, etcd, now);
        if (member.isPresent()) {
            return Optional.of(
                    QuorumChoice.restoring(
                            etcd, filesOf(etcd, member.get()), used, DataLoss.POSSIBLE));
        }
        // A snapshot of another tool names all snapshots of that tool's run. One of ours names only
        // itself.
        boolean isOurs =
                Optional.ofNullable(now.facts().snapshots().get(name))
                        .flatMap(each -> SnapshotRecord.of(each).set())
                        .isPresent();
        Optional<Rebuild.Data> snapshot =
                isOurs
                        ? RebuildSources.snapshot(name, now.etcd(etcd), now)
                        : sources.inSet(name, etcd, now);
        Origin origin = snapshot.isPresent() ? Origin.SNAPSHOT_SET : Origin.S3_BACKUP;
        return snapshot.or(
                        () -> now.store(etcd).flatMap(store -> RebuildSources.backup(store, name)))
                .map(data -> QuorumChoice.restoring(etcd, origin, data, used));
    }

    private DataCopy filesOf(String etcd, MemberDisk member) throws Halt {
        if (member.serves(etcd)) {
            throw new Halt(
                    ProblemCode.CHECK_FAILED,
                    "Member " + member.member() + " is serving, so its files cannot be copied.");
        }
        List<DataCopy> bases =
                member.is(Kind.DAMAGED)
                        ? new CopySearch(sources, now, etcd).stored(List.of())
                        : List.of();
        return new Salvages(sources, now, etcd).best(member, bases);
    }
}
