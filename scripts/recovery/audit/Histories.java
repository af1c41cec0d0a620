package scripts.recovery.audit;

import cluster.Content;
import cluster.Trace;
import cluster.Volume;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Observation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Tells which of the copies that were read belong to a history that a restore has replaced. */
public final class Histories {
    private final int quorum;
    private final List<DataCopy> copies;
    private final List<Lineage> latest;

    public Histories(String etcd, int quorum, List<DataCopy> copies) {
        this.quorum = quorum;
        this.copies = copies;
        // A member that is not mounted yet can belong to any of them.
        boolean isOpen =
                copies.stream()
                        .anyMatch(
                                copy ->
                                        copy.is(DataCopy.Kind.MEMBER)
                                                && !copy.identity().isKnown());
        List<Lineage> rivals =
                isOpen ? List.of(new Lineage(copies, quorum)) : Lineage.latest(copies, quorum);
        latest = Observation.isExpendable(etcd) ? rivals.stream().limit(1).toList() : rivals;
    }

    /** The copies of each history that may have served last, or else of the latest usable ones. */
    public List<List<DataCopy>> rivalsAmong(List<DataCopy> usable) {
        List<Lineage> rivals = latest.size() > 1 ? latest : Lineage.latest(usable, quorum);
        return rivals.stream().map(Lineage::copies).toList();
    }

    private boolean areInOneLatestHistory(DataCopy... some) {
        return latest.stream().anyMatch(history -> history.copies().containsAll(List.of(some)));
    }

    /** Whether it may belong to the one history that is known to have served last. */
    public boolean isCurrent(DataCopy copy) {
        return !copy.identity().isKnown() || latest.size() == 1 && !isReplaced(copy);
    }

    boolean isReplaced(DataCopy copy) {
        return copy.identity().isKnown() && !areInOneLatestHistory(copy);
    }

    boolean mayBeOfOneHistory(DataCopy one, DataCopy other) {
        return !one.identity().isKnown()
                || !other.identity().isKnown()
                || one.identity().matches(other.identity())
                || areInOneLatestHistory(one, other);
    }

    /**
     * Whether the cluster went back to an earlier position after this copy was made. A restore of
     * volumes, its rollback and a restore with etcdctl keep the ids, and reuse positions in the
     * log.
     */
    public boolean isAbandoned(DataCopy copy) {
        List<DataCopy> kept =
                copies.stream()
                        .filter(other -> isCurrent(other) && other.isRead())
                        .filter(other -> !other.isRolledBack())
                        .filter(other -> !other.is(DataCopy.Kind.S3_BACKUP) || showsQuorum(other))
                        .toList();
        if (copy.isRolledBack()
                && kept.stream().anyMatch(other -> !other.seenAt().isBefore(copy.seenAt()))) {
            return true;
        }
        List<DataCopy> behind = new ArrayList<>(kept);
        behind.removeIf(other -> !isBehind(other, copy));
        // kops update deletes our tags from the restored volumes, but not from the retired ones.
        if (isRetiredByRestore(copy) && behind.stream().anyMatch(DataCopy::isOfMember)) {
            return true;
        }
        behind.removeIf(other -> !hasServed(other));
        Instant made = copy.isOfMember() ? Instant.MAX : copy.seenAt().plus(Content.ONE_SET);
        return Lineage.quorumSeenAt(behind, quorum).isAfter(made)
                || behind.stream().anyMatch(other -> hasGoneOnWithout(other, copy));
    }

    /**
     * Whether a quorum had no later writes when this backup was taken. Before 3.5, etcd-manager
     * also backs up a lone member, which may be stale. Such a backup has exactly that member's
     * data.
     */
    boolean showsQuorum(DataCopy backup) {
        boolean hasDataOfMember =
                copies.stream()
                        .anyMatch(copy -> copy.isOfMember() && copy.mayHaveSameWritesAs(backup));
        boolean mayBeOfLoneMember = quorum > 1 && backup.isBeforeEtcd35() && hasDataOfMember;
        return backup.isBackupByManager() && !mayBeOfLoneMember;
    }

    /** Damage can shorten a log, and a backup does not record entries that wrote no key. */
    private static boolean isBehind(DataCopy other, DataCopy copy) {
        if (other.includes(copy) || other.hasDamagedWal()) {
            return false;
        }
        return !other.is(DataCopy.Kind.S3_BACKUP)
                || copy.hasHigherRevisionThan(other)
                || copy.hasOtherHistoryThan(other);
    }

    private static boolean hasGoneOnWithout(DataCopy other, DataCopy copy) {
        Instant wentOnAt =
                other.is(DataCopy.Kind.S3_BACKUP)
                        ? other.seenAt()
                        : other.volume().map(Volume::createdAt).orElse(Instant.MIN);
        if (wentOnAt.isAfter(copy.seenAt())) {
            return true;
        }
        boolean lacksCommit =
                copy.position().orElseThrow().index() < other.position().orElseThrow().commit()
                        && !copy.hasHigherRevisionThan(other);
        return other.isOfMember() && (lacksCommit || other.hasServedSinceRestoreOver(copy));
    }

    private static boolean isRetiredByRestore(DataCopy copy) {
        return copy.volume()
                .map(Trace::of)
                .filter(trace -> trace.isRetired() && !trace.isSpare())
                .isPresent();
    }

    /** Whether all surviving volumes came after this copy, and somebody has chosen their data. */
    public boolean isRestoredOver(DataCopy copy) {
        return copies.stream()
                .filter(each -> each.is(DataCopy.Kind.MEMBER) && isCurrent(each))
                .allMatch(
                        survivor ->
                                hasServed(survivor)
                                        && survivor.volume()
                                                .orElseThrow()
                                                .createdAt()
                                                .isAfter(copy.seenAt()));
    }

    private boolean hasServed(DataCopy copy) {
        return copy.volume().filter(this::mayBeSpare).isEmpty();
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
