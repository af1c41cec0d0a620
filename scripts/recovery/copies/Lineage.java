package scripts.recovery.copies;

import account.Volume;

import history.CopyOrder;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;
import scripts.recovery.state.RecoveryRecord;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The copies of one etcd cluster. Every restore under a new token begins another, and positions in
 * two of them cannot be compared.
 */
record Lineage(List<DataCopy> copies, int quorum) {
    /** The lineages that no other one has followed. */
    static List<Lineage> latest(List<DataCopy> copies, int quorum) {
        List<Lineage> all = of(copies, quorum);
        return all.stream().filter(each -> !each.isReplacedAmong(all, Lineage::follows)).toList();
    }

    /** Whether something else than the times of their writes shows that another one came later. */
    static boolean isSucceeded(DataCopy copy, List<DataCopy> copies, int quorum) {
        List<Lineage> all = of(copies, quorum);
        return all.stream()
                .filter(each -> each.copies.contains(copy))
                .anyMatch(each -> each.isReplacedAmong(all, Lineage::succeeds));
    }

    private static List<Lineage> of(List<DataCopy> copies, int quorum) {
        List<Lineage> all = new ArrayList<>();
        for (DataCopy copy : copies) {
            if (copy.identity().isKnown()) {
                all.add(new Lineage(List.of(copy), quorum));
                merge(all, all.stream().filter(each -> each.sharesIdentity(copy)).toList());
            }
        }
        joinUnread(all);
        return all;
    }

    private boolean sharesIdentity(DataCopy other) {
        return has(copy -> copy.identity().matches(other.identity()));
    }

    private boolean isReplacedAmong(List<Lineage> all, BiPredicate<Lineage, Lineage> isLater) {
        return all.stream()
                .anyMatch(other ->
                        other != this && isLater.test(other, this) && !isLater.test(this, other));
    }

    private static void merge(List<Lineage> all, List<Lineage> same) {
        all.removeAll(same);
        all.add(
                new Lineage(
                        same.stream().flatMap(each -> each.copies.stream()).toList(),
                        same.get(0).quorum));
    }

    /**
     * Members that show only their token are taken for the cluster that made the backup, unless
     * they are younger.
     */
    private static void joinUnread(List<Lineage> all) {
        List<Lineage> unread =
                all.stream()
                        .filter(each -> !each.has(copy -> !copy.identity().ids().isEmpty()))
                        .toList();
        Optional<Lineage> backup = all.stream().filter(each -> each.tokens().isEmpty()).findFirst();
        if (unread.size() == 1
                && backup.isPresent()
                && !unread.get(0).createdAt().isAfter(backup.get().seenAt())) {
            merge(all, List.of(unread.get(0), backup.get()));
        }
    }

    /** The members' own volumes decide, and then the last writes. */
    private boolean follows(Lineage other) {
        boolean areDated = isWrittenAfter(other) || other.isWrittenAfter(this);
        return areDated && !areOrderedByVolumes(other) ? isWrittenAfter(other) : succeeds(other);
    }

    private boolean areOrderedByVolumes(Lineage other) {
        return followsOnVolumes(other) || other.followsOnVolumes(this);
    }

    /** A quorum of volumes outranks a replacement on one of them. */
    private boolean followsOnVolumes(Lineage other) {
        return hasQuorumOfVolumes() || !other.hasQuorumOfVolumes() && hasReplacedOnVolume(other);
    }

    private boolean isWrittenAfter(Lineage other) {
        return CopyOrder.isClearlyAfter(lastWriteAt(), other.lastWriteAt());
    }

    private Optional<Instant> lastWriteAt() {
        return copies.stream()
                .flatMap(copy -> copy.lastWriteAt().stream())
                .max(Comparator.naturalOrder());
    }

    private boolean succeeds(Lineage other) {
        if (areOrderedByVolumes(other)) {
            return followsOnVolumes(other);
        }
        boolean isOtherOurs = other.createdAt().isAfter(Instant.MIN);
        // etcd-manager backs up a cluster as soon as it has created it.
        boolean hasLatestBackup = has(DataCopy::isOfMember) && has(DataCopy::isBackupByManager);
        return servedAt().isAfter(other.seenAt())
                || (isOtherOurs ? createdAt().isAfter(other.createdAt()) : hasLatestBackup);
    }

    private boolean hasReplacedOnVolume(Lineage other) {
        return has(copy -> !Collections.disjoint(copy.identity().otherTokens(), other.tokens()));
    }

    private boolean hasQuorumOfVolumes() {
        return quorumSeenAt().equals(Instant.MAX);
    }

    /** The latest time at which a quorum of members had these copies. */
    private Instant quorumSeenAt() {
        Set<String> members = new HashSet<>();
        for (DataCopy copy :
                copies.stream()
                        .sorted(Comparator.comparing(DataCopy::seenAt).reversed())
                        .toList()) {
            if (!copy.is(Kind.S3_BACKUP)
                    && members.add(copy.member())
                    && members.size() == quorum) {
                return copy.seenAt();
            }
        }
        return Instant.MIN;
    }

    /**
     * At this time or later, it was the cluster's etcd. A volume that was created blank was filled
     * afterwards.
     */
    private Instant servedAt() {
        List<Instant> times = new ArrayList<>(List.of(createdAt(), quorumSeenAt()));
        for (DataCopy copy : copies) {
            if (copy.isBackupByManager()) {
                times.add(copy.seenAt());
            }
            copy.volume()
                    .filter(volume -> volume.snapshot().isEmpty())
                    .map(Volume::createdAt)
                    .ifPresent(times::add);
        }
        return Collections.max(times);
    }

    private Instant seenAt() {
        return copies.stream().map(DataCopy::seenAt).max(Comparator.naturalOrder()).orElseThrow();
    }

    /** Known only if recover created it. */
    private Instant createdAt() {
        return tokens().stream()
                .flatMap(token -> RecoveryRecord.timeOfToken(token).stream())
                .findFirst()
                .orElse(Instant.MIN);
    }

    private List<String> tokens() {
        return copies.stream()
                .map(copy -> copy.identity().token())
                .filter(token -> !token.isEmpty())
                .toList();
    }

    private boolean has(Predicate<DataCopy> wanted) {
        return copies.stream().anyMatch(wanted);
    }
}
