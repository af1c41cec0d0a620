package scripts.recovery.plan;

import report.Problem;

import scripts.recovery.copies.Ranking;
import scripts.recovery.copies.Readings;
import scripts.recovery.copies.Selection;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.EtcdRecord.BackupLead;
import scripts.recovery.state.EtcdRecord.Bump;
import scripts.recovery.state.EtcdRecord.Currency;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RestorePoint;
import scripts.recovery.state.RestoreSupport;
import scripts.recovery.state.StagedData;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides whether a revision goes back, and whether a switch bumps it. */
public record RevisionBumps(Observation now, Strategy strategy, Readings readings) {
    RecoveryPlan.Revisions all() {
        return new RecoveryPlan.Revisions(recoveryPoints(), warnings());
    }

    /** Whether members have older data than clients have seen, and no switch has followed. */
    static boolean isOwed(String etcd, Observation now) {
        EtcdRecord record = now.record().of(etcd);
        if (record.hasNewIds() || record.bump() == Bump.DONE || record.bump() == Bump.SKIPPED) {
            return false;
        }
        boolean isInDoubt = record.backupLead() == BackupLead.UNKNOWN;
        return record.bump() == Bump.OWED
                || soFar(etcd, now)
                        .filter(point -> point.revisionGoesBack() || isInDoubt)
                        .filter(point -> !isInUse(point, now))
                        .isPresent();
    }

    /**
     * An API that an earlier release has started is not stopped only because a survivor may have
     * been behind.
     */
    private static boolean isInUse(RecoveryPoint point, Observation now) {
        return now.record().of(point.etcd()).currency() == Currency.NOT_CHECKED
                && point.loss() == DataLoss.NONE_IF_SURVIVOR_CURRENT
                && now.serves("main")
                && !now.isApiHeld();
    }

    /** Whether the planned data includes the WALs of so many members that no write is missing. */
    public static boolean hasAllWrites(String etcd, Strategy strategy, Observation now) {
        Optional<DataCopy> used = strategy.selection(etcd).flatMap(Selection::used);
        if (used.isEmpty()
                || !strategy.plans(
                        etcd, each -> each.loss() == DataLoss.NONE_IF_SURVIVOR_CURRENT)) {
            return false;
        }
        Ranking ranking = strategy.selection(etcd).orElseThrow().ranking();
        long members =
                ranking.copies().stream()
                        .filter(copy ->
                                copy.equals(used.get())
                                        || isWholeWal(copy, etcd, now)
                                                && ranking.isCurrent(copy)
                                                && used.get().includes(copy))
                        .map(DataCopy::member)
                        .distinct()
                        .count();
        return RecoveryPoint.haveAllWrites(members, now.disks(etcd).size());
    }

    /** A position without a term is only a lower bound. The fsck of a remount can cut a WAL. */
    private static boolean isWholeWal(DataCopy copy, String etcd, Observation now) {
        return copy.is(DataCopy.Kind.MEMBER, DataCopy.Kind.DAMAGED_MEMBER)
                && copy.position().filter(at -> at.end().term() > 0).isPresent()
                && now.record().of(etcd).volumeRepair(copy.name()).isEmpty();
    }

    private EtcdRecord record(String etcd) {
        return now.record().of(etcd);
    }

    /** The result of the restores so far, unless one that is planned replaces it. */
    private Optional<RecoveryPoint> point(String etcd) {
        return strategy.rebuild(etcd)
                .filter(rebuild -> !isFromRestoredVolume(rebuild, now))
                .flatMap(rebuild -> {
                    boolean isCurrent =
                            hasAllWrites(etcd, strategy, now)
                                    || now.record().hasBegun(rebuild)
                                            && record(etcd).currency() == Currency.CURRENT;
                    return rebuild.point(now.cluster())
                            .map(point -> isCurrent ? point.current() : point);
                })
                .or(() -> soFar(etcd, now));
    }

    private static Optional<RecoveryPoint> soFar(String etcd, Observation now) {
        EtcdRecord record = now.record().of(etcd);
        return record.rebuilt()
                .filter(rebuild -> !isFromRestoredVolume(rebuild, now))
                .flatMap(rebuild -> rebuild.point(now.cluster()))
                .map(point -> record.currency() == Currency.CURRENT ? point.current() : point)
                .or(() -> record.restored().map(restore -> resultOf(restore, etcd, now)));
    }

    /** Its recovery point is the snapshot, which the member's files do not show. */
    private static boolean isFromRestoredVolume(Rebuild rebuild, Observation now) {
        return rebuild.origin() == Rebuild.Origin.MEMBER_FILES
                && !rebuild.isFromTrashcan()
                && rebuild.loss() == DataLoss.ALL_SINCE_SNAPSHOT
                && now.record().of(rebuild.etcd()).restored().isPresent();
    }

    /** A revision that is lower now than it was before outranks the prediction. */
    private static RecoveryPoint resultOf(RestorePoint restore, String etcd, Observation now) {
        long before = now.record().of(etcd).revisionBefore().orElse(0L);
        boolean isLower = now.revision(etcd).orElse(before) < before;
        boolean isWorse = isLower && restore.loss().compareTo(DataLoss.POSSIBLE) < 0;
        // The records of releases up to 0.7.1 assume that any survivor was current.
        boolean mayBeBehind =
                restore.loss() != DataLoss.NONE
                        && !RecoveryPoint.haveAllWrites(
                                restore.survivors().size(), now.disks(etcd).size());
        Instant at = Instant.ofEpochMilli(restore.at());
        return new RecoveryPoint(
                now.cluster(),
                etcd,
                Optional.of(
                        new RecoveryPoint.Source(
                                restore.source(), restore.ofSet(), at, restore.mayBeOlder())),
                restore.survivors(),
                List.of(),
                isWorse ? DataLoss.POSSIBLE : restore.loss(),
                isLower || restore.revisionGoesBack() || mayBeBehind,
                false,
                Optional.empty());
    }

    /** The programs cannot be seen while etcd is stopped for a switch. */
    private RestoreSupport support(String etcd) {
        return record(etcd).staged().filter(StagedData::bumps).isPresent()
                ? RestoreSupport.BUMP
                : readings.restoreSupport(etcd, now.versions(etcd).current(), now);
    }

    /** The recovery points, as clients will see them. */
    List<RecoveryPoint> recoveryPoints() {
        return now.etcdNames().stream()
                .flatMap(etcd -> point(etcd).stream())
                .map(p -> isCovered(p) ? p.bumped() : p)
                .toList();
    }

    /** Whether the revision has been bumped, or certainly will be. */
    private boolean isCovered(RecoveryPoint point) {
        String etcd = point.etcd();
        return strategy.switches(etcd)
                ? support(etcd) == RestoreSupport.BUMP
                : record(etcd).bump() == Bump.DONE;
    }

    /** What the plan says about each revision that may go back. */
    List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        for (RecoveryPoint point : recoveryPoints()) {
            if (!point.revisionGoesBack() || now.record().hasEnded()) {
                continue;
            }
            String why = "The nodes cannot bump it. That needs etcdctl 3.5.10 or etcdutl.";
            if (support(point.etcd()).mayBump()) {
                why =
                        strategy.switches(point.etcd())
                                ? "It is not known yet whether the nodes can bump it."
                                : "It is not bumped.";
            }
            String goes = point.survivors().isEmpty() ? " goes back. " : " may go back. ";
            warnings.add(
                    Problem.warning(
                            ProblemCode.REVISION,
                            point.etcd(),
                            "The revision of " + point.etcd() + goes + why,
                            "Without a bump, restart the API servers, controllers and kubelets"
                                    + " afterwards. See runbooks/after-a-restore.md, Procedure"));
        }
        for (String etcd : now.etcdNames()) {
            boolean isOwed =
                    record(etcd).bump() == Bump.OWED && isOwed(etcd, now)
                            || strategy.copies().isBackupAhead(etcd);
            if (isOwed && !strategy.switches(etcd) && point(etcd).isEmpty()) {
                warnings.add(
                        Problem.warning(
                                ProblemCode.REVISION,
                                etcd,
                                "The revision of "
                                        + etcd
                                        + " may have gone back, and is not bumped.",
                                ProblemCode.REVISION.remedy()));
            }
        }
        return warnings;
    }
}
