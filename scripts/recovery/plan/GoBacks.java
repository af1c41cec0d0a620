package scripts.recovery.plan;

import account.SnapshotRecord;

import cluster.EtcdCluster;

import report.Problem;

import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.Switchover;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.UnusableCopy;

import sets.RecoveryPoint.DataLoss;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;

/** Finds the data that --to names, and decides whether that is a new go-back or an earlier one. */
record GoBacks(RebuildSources sources, Observation now, Request request, History history) {
    /**
     * Whether the same --to only finishes the recorded go-back. Once an API server may have used
     * its data, only the id of the confirmed plan says so.
     */
    static boolean isRetry(Optional<String> planId, Observation now) {
        RecoveryRecord record = now.record();
        boolean isApiStillOff = now.isApiHeld();
        boolean hasFailedSince =
                now.etcdNames().stream()
                        .anyMatch(
                                etcd -> record.of(etcd).rebuilt().isPresent() && !now.serves(etcd));
        return planId.filter(record.confirmation().plans()::contains).isPresent()
                || isApiStillOff && !hasFailedSince;
    }

    /** The go-back that --to asks for, unless it has begun or finished. */
    Optional<Rebuild> named(EtcdCluster etcd, Optional<Rebuild> continued) throws Halt {
        String name = etcd.etcd();
        if (request.target().isEmpty()
                || isBegunOrDone(name, continued.filter(rebuild -> !rebuild.keepsData()))) {
            return Optional.empty();
        }
        if (Switchover.of(name, now).filter(Switchover::isUnderWay).isPresent()) {
            throw new Halt(
                    ProblemCode.RECOVERY_UNFINISHED,
                    "An unfinished recovery has switched members of "
                            + name
                            + ". Finish or abort it first.");
        }
        Optional<Rebuild> goBack = find(name, request.target().get());
        Optional<String> doubt = MemberDisk.doubt(etcd);
        if (goBack.isPresent() && doubt.isPresent()) {
            throw new Halt(
                    ProblemCode.CHECK_FAILED, doubt.get() + " Run recover without --to first.");
        }
        return goBack.map(Rebuild::asGoBack);
    }

    private boolean isBegunOrDone(String etcd, Optional<Rebuild> continued) {
        if (continued.isEmpty()) {
            return wasRestored(etcd) && (request.isRetry() || hasJustFinished(etcd));
        }
        boolean wasInUse =
                history.steps().isEmpty()
                        && Switchover.of(etcd, now).filter(Switchover::isServed).isPresent();
        return continued.get().isTo(request.target()) && (request.isRetry() || !wasInUse);
    }

    private boolean wasRestored(String etcd) {
        return now.record()
                .of(etcd)
                .rebuilt()
                .filter(done -> done.isTo(request.target()))
                .isPresent();
    }

    boolean hasJustFinished(String etcd) {
        return history.has(Action.START_SWITCHED, etcd)
                && now.record().of(etcd).rebuilt().filter(Rebuild::isGoBack).isPresent();
    }

    /** Says which of its two meanings a repeated --to has. */
    List<Problem> notes() {
        List<String> etcds =
                now.etcdNames().stream()
                        .filter(etcd -> wasRestored(etcd) && !hasJustFinished(etcd))
                        .toList();
        if (etcds.isEmpty()) {
            return List.of();
        }
        String fact =
                "An earlier run has restored %s from %s, and that data has served since. "
                        .formatted(String.join(" and ", etcds), request.target().orElseThrow());
        String effect =
                request.isRetry()
                        ? "This run only finishes that recovery."
                        : "This plan restores it again.";
        return List.of(Problem.warning(ProblemCode.ALREADY_RESTORED, "", fact + effect));
    }

    Optional<Rebuild> find(String etcd, String name) throws Halt {
        List<MemberDisk> used = now.disks(etcd, disk -> !disk.is(Kind.MISSING, Kind.EMPTY));
        Optional<MemberDisk> member = now.mounted(etcd, name.replaceFirst(":.*", ""));
        if (member.isPresent()) {
            try {
                return name.contains(":")
                        ? fromTrashcan(etcd, member.get(), name)
                        : Optional.of(
                                Methods.restoring(
                                        etcd,
                                        new Salvages(sources, now, etcd).best(member.get()),
                                        used,
                                        DataLoss.POSSIBLE));
            } catch (UnusableCopy unusable) {
                throw unusable.toHalt();
            }
        }
        // A snapshot of another tool names all snapshots of that tool's run. One of ours names only
        // itself.
        boolean isOurs =
                Optional.ofNullable(now.facts().snapshots().get(name))
                        .flatMap(each -> SnapshotRecord.of(each).set())
                        .isPresent();
        Optional<Rebuild.Data> snapshot =
                isOurs ? Optional.empty() : sources.inSet(name, etcd, now);
        if (snapshot.isEmpty()) {
            snapshot = sources.snapshot(name, etcd, now);
        }
        Origin origin = snapshot.isPresent() ? Origin.SNAPSHOT_SET : Origin.S3_BACKUP;
        return snapshot.or(() -> RebuildSources.backup(etcd, name, now))
                .map(data -> Methods.restoring(etcd, origin, data, used));
    }

    private Optional<Rebuild> fromTrashcan(String etcd, MemberDisk member, String name)
            throws Halt, UnusableCopy {
        for (Trashed trashed : Trashed.of(etcd, now)) {
            if (trashed.isOn(member) && trashed.nameOn(member).equals(name)) {
                FormerCluster former = new FormerCluster(sources, now, etcd, trashed);
                return Optional.of(former.restoring(former.salvage(member)));
            }
        }
        return Optional.empty();
    }
}
