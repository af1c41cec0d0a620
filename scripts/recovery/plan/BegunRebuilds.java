package scripts.recovery.plan;

import cluster.CommandWords;
import cluster.EtcdCluster;

import report.Problem;

import scripts.recovery.state.Confirmation;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Switchover;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a rebuild that has begun still fits the state. If it does not, its etcd cluster
 * is planned afresh, so that an old plan never hides a later fault.
 *
 * @param target the recovery point after --to in this run
 */
record BegunRebuilds(Observation now, History history, Optional<String> target) {
    Optional<Rebuild> continued(String etcd) {
        return now.record().of(etcd).begun().filter(this::holds);
    }

    private boolean holds(Rebuild begun) {
        return switch (begun.origin()) {
            case SURVIVORS -> false;
            case LONE_SNAPSHOT -> lacksItsVolume(begun);
            case SNAPSHOT_SET, S3_BACKUP, MEMBER_FILES, STAGED ->
                    !begun.awaitsMount() && isRestoreDue(begun);
            case RUNNING_CLUSTER -> hasCurrentCopy(begun.etcd());
            case QUORUM -> isSameRepair(begun);
            case COMPACTION, AGREEMENT -> false; // Its alarm shows whether it is still needed.
        };
    }

    private boolean lacksItsVolume(Rebuild lone) {
        String snapshot = lone.data().location();
        boolean hasSnapshot =
                now.facts().snapshots().containsKey(snapshot)
                        && !now.record().of(lone.etcd()).hasFailedVolumeFrom(snapshot, now.facts());
        List<String> leftOut = MemberDisk.names(now.placement(lone.etcd()).leftOut());
        return Collections.disjoint(leftOut, lone.survivors())
                && now.disks(lone.etcd()).stream()
                        .filter(disk -> lone.survivors().contains(disk.member()))
                        .allMatch(disk ->
                                disk.is(Kind.UNMOUNTED)
                                        || hasSnapshot && disk.is(Kind.MISSING, Kind.EMPTY));
    }

    private boolean isRestoreDue(Rebuild restore) {
        String etcd = restore.etcd();
        Optional<Switchover> switchover = Switchover.of(etcd, now);
        boolean isUsable =
                restore.restoresBackup()
                        || switchover
                                .filter(s -> s.isDecided() || s.isStagedEverywhere())
                                .isPresent();
        if (!isUsable || switchover.filter(Switchover::isLost).isPresent()) {
            return false;
        }
        if (isCommitted(restore)) {
            return true;
        }
        Confirmation given = now.record().confirmation();
        if (!given.isGiven() || given.deletedVolume(now.facts()).isPresent()) {
            return false;
        }
        boolean hasServed =
                now.serves(etcd)
                        || history.steps().isEmpty() && now.hasServedSinceConfirmation(etcd);
        // A member that returns can give the old data a quorum again.
        List<String> absent = switchover.map(staged -> staged.data().absent()).orElse(List.of());
        List<MemberDisk> present = new ArrayList<>(now.placement(etcd).present());
        present.removeIf(disk -> disk.isStopped(etcd) || disk.is(Kind.MISSING));
        boolean hasReturned = !Collections.disjoint(absent, MemberDisk.names(present));
        boolean hasSource =
                restore.origin() != Rebuild.Origin.MEMBER_FILES
                        || now.sourceOf(restore).isPresent();
        boolean isStillBest = hasSource && !hasServed && !hasReturned;
        return restore.isTo(target) || isStillBest && !restore.isGoBack();
    }

    /** One --to covers several etcd clusters. The first switched member commits all of them. */
    boolean isCommitted(Rebuild restore) {
        Optional<String> name = Optional.of(restore.data().name());
        for (String etcd : now.etcdNames()) {
            EtcdRecord record = now.record().of(etcd);
            boolean isSwitching =
                    Switchover.of(etcd, now).filter(Switchover::isUnderWay).isPresent()
                            || history.has(Action.SWITCH_BACK, etcd) && isAccepted(restore);
            if (record.begun().filter(each -> isSwitching && each.isTo(name)).isPresent()
                    || record.rebuilt().filter(each -> each.isTo(name)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private boolean isAccepted(Rebuild rebuild) {
        return now.record().confirmation().rebuilds().contains(rebuild.key());
    }

    /** The old cluster may have served since an earlier run copied it. */
    private boolean hasCurrentCopy(String etcd) {
        boolean isJustCopied =
                history.last().filter(step -> step.is(Action.COPY_AND_STOP, etcd)).isPresent();
        return Switchover.of(etcd, now)
                .filter(copy -> isJustCopied || copy.isDecided() && !copy.isLost())
                .isPresent();
    }

    /** The snapshots that it took show the damage, which alone would lead to other steps. */
    private boolean isSameRepair(Rebuild repair) {
        EtcdCluster etcd = now.etcd(repair.etcd());
        boolean hasOtherFault =
                !now.placement(repair.etcd()).leftOut().isEmpty()
                        || !repair.discarded()
                                .containsAll(MemberDisk.names(now.unfit(repair.etcd())));
        return now.commits(repair.etcd()).isQuorumSeen()
                && MemberDisk.doubt(etcd).isEmpty()
                && !hasOtherFault;
    }

    /** Names the go-backs that these plans do not continue. */
    List<Problem> notes(List<Rebuild> planned) {
        List<String> keys = planned.stream().map(Rebuild::key).toList();
        return now.record().etcds().stream()
                .flatMap(etcd -> etcd.begun().stream())
                .filter(begun -> begun.isGoBack() && begun.restoresBackup())
                .filter(begun -> !begun.isTo(target) && !keys.contains(begun.key()))
                .map(BegunRebuilds::cancelled)
                .distinct()
                .toList();
    }

    private static Problem cancelled(Rebuild goBack) {
        return Problem.warning(
                ProblemCode.GO_BACK_CANCELLED,
                "",
                "The interrupted restore of " + goBack.description() + " is not continued.",
                "To go back to it and lose all later writes, add --to "
                        + CommandWords.quoted(goBack.data().name()));
    }
}
