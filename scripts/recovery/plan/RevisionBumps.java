package scripts.recovery.plan;

import report.Problem;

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

/**
 * Decides which revisions must be bumped, and whether the nodes can do it.
 *
 * <p>The new revision is the time in microseconds since 1970, which exceeds any earlier bump.
 * Clients can write during the copy, so the followers stop first, and the stopped databases are
 * checked before the switch.
 */
public record RevisionBumps(Observation now, Strategy strategy, Readings readings) {
    RecoveryPlan.Revisions all() {
        return new RecoveryPlan.Revisions(recoveryPoints(), due(), warnings());
    }

    /** The etcd clusters that need steps for it. A restore of a backup includes the bump. */
    List<String> due() {
        List<String> due = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            boolean isInDoubt = record(etcd).backupLead() == BackupLead.UNKNOWN;
            boolean goesBack =
                    record(etcd).bump() == Bump.OWED
                            || strategy.copies().isBackupAhead(etcd)
                            || point(etcd)
                                    .filter(p -> p.revisionGoesBack() || isInDoubt)
                                    .filter(p -> !keepsApiUp(p))
                                    .isPresent();
            boolean isIncluded = strategy.plans(etcd, r -> r.isBump() || r.replacesDatabase());
            if (goesBack && !isIncluded && !isBumped(etcd) && mayBump(etcd)) {
                due.add(etcd);
            }
        }
        return due;
    }

    /**
     * An API that is in use is not stopped only because a survivor may have been behind: not for
     * events, and not if an earlier release has started it.
     */
    private boolean keepsApiUp(RecoveryPoint point) {
        boolean isExempt =
                Observation.isExpendable(point.etcd())
                        || record(point.etcd()).currency() == Currency.NOT_CHECKED;
        return isExempt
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

    private boolean isCurrent(Rebuild rebuild) {
        EtcdRecord record = record(rebuild.etcd());
        Optional<String> latest =
                record.begun()
                        .filter(each -> !each.keepsData())
                        .or(record::rebuilt)
                        .map(Rebuild::key);
        return hasAllWrites(rebuild.etcd(), strategy, now)
                || record.currency() == Currency.CURRENT
                        && latest.equals(Optional.of(rebuild.key()));
    }

    private EtcdRecord record(String etcd) {
        return now.record().of(etcd);
    }

    /** The result of the restores so far, unless one that is planned replaces it. */
    private Optional<RecoveryPoint> point(String etcd) {
        Optional<RecoveryPoint> rebuilt =
                strategy.rebuild(etcd)
                        .filter(rebuild -> !rebuild.keepsData())
                        .or(record(etcd)::rebuilt)
                        .filter(rebuild -> !isFromRestoredVolume(rebuild))
                        .flatMap(rebuild ->
                                rebuild.point(now.cluster())
                                        .map(p -> isCurrent(rebuild) ? p.current() : p));
        Optional<RecoveryPoint> soFar =
                rebuilt.or(() -> record(etcd).restored().map(restore -> resultOf(restore, etcd)));
        return strategy.restorePoints().stream()
                .filter(planned -> planned.etcd().equals(etcd))
                .filter(planned -> planned.loss() != DataLoss.NONE || soFar.isEmpty())
                .findFirst()
                .or(() -> soFar);
    }

    /** Its recovery point is the snapshot, which the member's files do not show. */
    private boolean isFromRestoredVolume(Rebuild rebuild) {
        return rebuild.origin() == Rebuild.Origin.MEMBER_FILES
                && !rebuild.isFromTrashcan()
                && rebuild.loss() == DataLoss.ALL_SINCE_SNAPSHOT
                && record(rebuild.etcd()).restored().isPresent();
    }

    /** A revision that is lower now than it was before outranks the prediction. */
    private RecoveryPoint resultOf(RestorePoint restore, String etcd) {
        long before = record(etcd).revisionBefore().orElse(0L);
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

    private boolean isBumped(String etcd) {
        boolean goesBackAgain = strategy.restoresQuorum(etcd) || strategy.replacesData(etcd);
        return record(etcd).bump() == Bump.DONE && !goesBackAgain;
    }

    private boolean mayBump(String etcd) {
        return record(etcd).bump() != Bump.SKIPPED && support(etcd).mayBump();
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
                .map(p -> p.revisionGoesBack() && isCovered(p) ? p.bumped() : p)
                .toList();
    }

    /** Whether the revision has been bumped, or certainly will be. */
    private boolean isCovered(RecoveryPoint point) {
        String etcd = point.etcd();
        boolean isIncluded = strategy.plans(etcd, Rebuild::replacesDatabase);
        boolean isPlanned =
                !now.record().hasEnded() && mayBump(etcd) && (isIncluded || !keepsApiUp(point));
        return isBumped(etcd) || isPlanned && support(etcd) == RestoreSupport.BUMP;
    }

    /** What the plan says about each revision that may go back. */
    List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        for (RecoveryPoint point : recoveryPoints()) {
            if (!point.revisionGoesBack() || now.record().hasEnded()) {
                continue;
            }
            String why = "The nodes cannot bump it. That needs etcdctl 3.5.10 or etcdutl.";
            if (mayBump(point.etcd())) {
                why =
                        keepsApiUp(point)
                                ? "A bump would stop the API."
                                : "It is not known yet whether the nodes can bump it.";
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
        return warnings;
    }
}
