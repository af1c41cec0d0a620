package scripts.recovery.copies;

import account.Trace;
import account.Volume;

import history.CopyOrder;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Observation;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tells which of the copies that were read belong to a history that a restore has replaced.
 *
 * <p>If the times of the last writes are unknown or within ten seconds, a copy loses if only that
 * one is known to lack writes of the other. Otherwise a later S3 backup may show which one served.
 * Failing that, the operator must choose.
 */
final class Histories {
    private final int quorum;
    private final List<DataCopy> copies;
    private final List<Lineage> latest;

    Histories(String etcd, int quorum, List<DataCopy> copies) {
        this.quorum = quorum;
        this.copies = copies;
        // A member that is not mounted yet can belong to any of them.
        boolean isOpen =
                copies.stream()
                        .anyMatch(copy ->
                                copy.is(DataCopy.Kind.MEMBER) && !copy.identity().isKnown());
        List<Lineage> rivals =
                isOpen ? List.of(new Lineage(copies, quorum)) : Lineage.latest(copies, quorum);
        latest = Observation.isExpendable(etcd) ? rivals.stream().limit(1).toList() : rivals;
    }

    /** The copies of each history that may have served last, or else of the latest usable ones. */
    List<List<DataCopy>> rivalsAmong(List<DataCopy> usable) {
        List<Lineage> rivals = latest.size() > 1 ? latest : Lineage.latest(usable, quorum);
        return rivals.stream().map(Lineage::copies).toList();
    }

    private boolean areInOneLatestHistory(DataCopy... some) {
        return latest.stream().anyMatch(history -> history.copies().containsAll(List.of(some)));
    }

    /** Whether it may belong to the one history that is known to have served last. */
    boolean isCurrent(DataCopy copy) {
        return !copy.identity().isKnown() || latest.size() == 1 && !isReplaced(copy);
    }

    boolean isReplaced(DataCopy copy) {
        return copy.identity().isKnown() && !areInOneLatestHistory(copy);
    }

    /** An accident can start a history too, so its later writes alone do not show an intent. */
    boolean isReplacedOnPurpose(DataCopy copy) {
        return isReplaced(copy) && Lineage.isSucceeded(copy, copies, quorum);
    }

    boolean mayBeOfOneHistory(DataCopy one, DataCopy other) {
        return !one.identity().isKnown()
                || !other.identity().isKnown()
                || one.identity().matches(other.identity())
                || areInOneLatestHistory(one, other);
    }

    /** Whether another history has replaced that of this copy. */
    boolean isAbandoned(DataCopy copy) {
        return isGivenUp(copy) || others(copy).anyMatch(other -> supersedes(other, copy));
    }

    private Stream<DataCopy> current() {
        return copies.stream()
                .filter(copy -> isCurrent(copy) && copy.isRead() && !copy.isRolledBack());
    }

    /** The current copies that do not include it. Damage alone can shorten a log. */
    private Stream<DataCopy> others(DataCopy copy) {
        return current().filter(other -> !other.includes(copy) && !other.hasDamagedWal());
    }

    /** Without times in the data, a quorum's later backup shows which history it has served. */
    private boolean supersedes(DataCopy other, DataCopy copy) {
        if (copy.includes(other) || copy.isWrittenAfter(other)) {
            return false;
        }
        boolean isLaterBackup =
                other.is(DataCopy.Kind.S3_BACKUP)
                        && showsQuorum(other)
                        && other.seenAt().isAfter(copy.seenAt());
        return other.isWrittenAfter(copy) || isLaterBackup;
    }

    /**
     * Whether our tags show that the operator has replaced its data, by a restore or a rollback.
     */
    boolean isGivenUp(DataCopy copy) {
        if (copy.isRolledBack() && current().anyMatch(other -> isInUseAt(other, copy.seenAt()))) {
            return true;
        }
        // kops update deletes our tags from the restored volumes, but not from the retired ones.
        boolean isRetired = isRetiredByRestore(copy);
        return others(copy)
                .anyMatch(other ->
                        isRetired && (other.isOfMember() || supersedes(other, copy))
                                || isRestoredAfter(other, copy));
    }

    private boolean isInUseAt(DataCopy copy, Instant time) {
        boolean mayBeStale = copy.is(DataCopy.Kind.S3_BACKUP) && !showsQuorum(copy);
        return !mayBeStale && !copy.seenAt().isBefore(time);
    }

    /** Unless the operator has said so, a restore gives up nothing until its data has served. */
    private static boolean isRestoredAfter(DataCopy restored, DataCopy copy) {
        return restored.volume()
                .map(Trace::of)
                .filter(trace ->
                        !trace.createdBy().isEmpty() && trace.createdAt().isAfter(copy.seenAt()))
                .filter(trace ->
                        trace.discardsSurvivors()
                                || restored.lastWriteAt()
                                        .map(trace.createdAt()::isBefore)
                                        .orElseGet(() -> copy.lacksWritesOf(restored)))
                .isPresent();
    }

    /**
     * Whether a quorum had no later writes when this backup was taken. Before 3.5, etcd-manager
     * also backs up a lone member, which may be stale. Such a backup has exactly that member's
     * data.
     */
    boolean showsQuorum(DataCopy backup) {
        boolean mayHaveDataOfMember =
                copies.stream().anyMatch(copy -> copy.isOfMember() && mayBeTakenOf(copy, backup));
        boolean mayBeOfLoneMember = quorum > 1 && backup.isBeforeEtcd35() && mayHaveDataOfMember;
        return backup.isBackupByManager() && !mayBeOfLoneMember;
    }

    /** The last entries of a WAL can have failed, or have had no quorum. */
    private static boolean mayBeTakenOf(DataCopy member, DataCopy backup) {
        if (member.position().isEmpty() || backup.position().isEmpty()) {
            return false;
        }
        if (member.revision() == backup.revision()) {
            return !member.lacksWritesOf(backup);
        }
        return member.includes(backup)
                && CopyOrder.includesCommitted(backup.position().get(), member.position().get());
    }

    private static boolean isRetiredByRestore(DataCopy copy) {
        return copy.volume()
                .map(Trace::of)
                .filter(trace -> trace.isRetired() && !trace.isSpare())
                .isPresent();
    }

    /**
     * Whether somebody has created it from a snapshot without our confirmation, and it may never
     * have served. etcd-manager takes a backup as soon as its members are up.
     */
    boolean mayBeSpare(Volume volume) {
        return isCreatedByOthers(volume)
                && copies.stream()
                        .filter(DataCopy::isBackupByManager)
                        .noneMatch(backup -> isTakenFrom(volume, backup));
    }

    private static boolean isCreatedByOthers(Volume volume) {
        return !volume.snapshot().isEmpty() && Trace.of(volume).createdBy().isEmpty();
    }

    /** The member's other volume can have gone on serving after the spare was created. */
    private boolean isTakenFrom(Volume volume, DataCopy backup) {
        boolean hasItsWrites =
                copies.stream()
                        .anyMatch(copy -> copy.name().equals(volume.id()) && copy.includes(backup));
        return volume.isAttachedSince(backup.seenAt())
                || hasItsWrites && volume.createdAt().isBefore(backup.seenAt());
    }
}
