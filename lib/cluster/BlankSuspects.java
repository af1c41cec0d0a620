package cluster;

import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the volumes that may be blank. {@code kops update} creates an empty volume in place of a
 * lost one, and a node formats it. Only its data shows that for certain. Otherwise, older snapshots
 * and the other members' volumes are the evidence.
 */
public final class BlankSuspects {
    /**
     * One {@code kops update} creates all volumes of a new cluster, and repeats a failed task for
     * ten minutes.
     */
    public static final Duration ONE_RUN = Duration.ofHours(1);

    /** Why a volume may be blank. */
    enum Suspicion {
        NONE,
        /** It was created for a member that was added. The other members have the data. */
        NEW_MEMBER,
        /** It is much younger than the cluster, and nothing shows why. */
        CREATED_LATE,
        /** Its data is blank, or something shows that it has replaced another volume. */
        REPLACEMENT
    }

    private final Origins origins;

    /** Volumes that have lost their tags. Nodes may still use them. */
    private final List<Volume> untagged;

    /** When the oldest volume of a removed member was created. The etcd cluster is no younger. */
    private final Instant oldestRemoved;

    /** By member. Each is computed once, because a cluster may have thousands of snapshots. */
    private final Map<String, Suspicion> suspicions = new HashMap<>();

    BlankSuspects(Origins origins) {
        this.origins = origins;
        untagged = origins.ledger().untagged(origins.etcd());
        oldestRemoved = oldestOfRemovedMembers(origins.ledger(), origins.etcd());
        origins.all().forEach(origin -> suspicions.put(origin.member(), examine(origin)));
    }

    private static Instant oldestOfRemovedMembers(Ledger ledger, String etcd) {
        List<Volume> removed = ledger.ownVolumes();
        List<String> members = ledger.members(etcd).names();
        removed.removeIf(volume -> !Trace.of(volume).of().etcd().equals(etcd));
        removed.removeIf(volume -> members.contains(Trace.of(volume).of().member()));
        return Times.earliest(removed, Volume::createdAt).orElse(Instant.MAX);
    }

    Suspicion suspicion(Origin origin) {
        return suspicions.get(origin.member());
    }

    boolean mayBeBlank(Origin origin) {
        return suspicion(origin) != Suspicion.NONE;
    }

    /** The members whose volumes are suspected only because they were created late. */
    Set<String> suspectedOnlyByAge() {
        Set<String> members = new HashSet<>(suspicions.keySet());
        members.removeIf(member -> suspicions.get(member) != Suspicion.CREATED_LATE);
        return members;
    }

    private Suspicion examine(Origin origin) {
        if (origins.facts().isBlank(origin.volume().id())) {
            return Suspicion.REPLACEMENT;
        }
        if (hasSignOfData(origin)) {
            return Suspicion.NONE;
        }
        List<String> formerMembers = origins.membersBefore(origin.createdAt());
        boolean hadVolume =
                formerMembers.contains(origin.member())
                        || hadVolumeBefore(origin, origin.createdAt());
        if (hadVolume) {
            return Suspicion.REPLACEMENT;
        }
        if (hasSettledAlongsideQuorum(origin)) {
            return Suspicion.NONE;
        }
        if (!formerMembers.isEmpty()) {
            return Suspicion.NEW_MEMBER;
        }
        if (wasCreatedWithReplacement(origin) || followsRestoreOfSibling(origin)) {
            return Suspicion.REPLACEMENT;
        }
        return wasCreatedLate(origin) ? Suspicion.CREATED_LATE : Suspicion.NONE;
    }

    private boolean hasSignOfData(Origin origin) {
        boolean isRestored = !origin.wasCreatedEmpty();
        boolean wasReadIntact = origins.facts().isKnown(origin.volume(), Content.Kind.SOUND);
        return isRestored || wasReadIntact || origin.hasSnapshotInUse() || origin.isConfirmed();
    }

    /**
     * Whether a snapshot or an untagged volume shows that the member had a volume before this time.
     */
    private boolean hadVolumeBefore(Origin origin, Instant time) {
        boolean hasOlderSnapshot =
                origin.memberSnapshots().stream().anyMatch(s -> s.startAt().isBefore(time));
        return hasOlderSnapshot || hasOlderUntaggedVolume(origin, time);
    }

    /**
     * {@code kops update} no longer finds a volume whose tags are lost, and creates another one.
     */
    private boolean hasOlderUntaggedVolume(Origin origin, Instant time) {
        for (Volume lost : untagged) {
            boolean isOlder = lost.createdAt().isBefore(time);
            boolean isInSamePlace =
                    origin.isRunning() && lost.attachedTo().isPresent()
                            ? lost.attachedTo().equals(origin.volume().attachedTo())
                            : lost.zone().equals(origin.volume().zone());
            if (isOlder && isInSamePlace) {
                return true;
            }
        }
        return false;
    }

    /** Whether it may stand in for a volume that a recent restore has left out. */
    private boolean followsRestoreOfSibling(Origin origin) {
        Instant recently = origin.createdAt().minus(SnapshotRecord.SETTLED);
        return origins.all().stream()
                .filter(sibling -> !sibling.wasCreatedEmpty())
                .map(Origin::createdAt)
                .anyMatch(at -> at.isAfter(recently) && at.isBefore(origin.createdAt()));
    }

    /**
     * Whether a quorum has had a week to fill the volume. There was none if too many members lost
     * their volumes at once.
     */
    private boolean hasSettledAlongsideQuorum(Origin origin) {
        long replaced =
                origins.all().stream()
                        .filter(other -> isOfSameRun(origin, other) && other.isYoungerThanMember())
                        .count();
        int members = origins.ledger().members(origins.etcd()).names().size();
        return origins.all().size() - replaced > members / 2
                && VolumeUse.hasSettled(origins.facts(), origin.createdAt());
    }

    /** Whether the volume has settled, and its node has not had another one instead. */
    boolean hasSettled(Origin origin) {
        return VolumeUse.hasSettled(origins.facts(), origin.volume())
                && !origins.facts().isBlank(origin.volume().id())
                && !hasOlderUntaggedVolume(origin, origin.createdAt());
    }

    /**
     * Whether a quorum that served at this time has used the volumes. If their nodes have been
     * replaced since, that is so if they were added or the others were too few, and no former one
     * is left.
     */
    boolean haveServedAt(Instant time) {
        int members = origins.ledger().members(origins.etcd()).names().size();
        List<Origin> suspects = origins.all().stream().filter(this::mayBeBlank).toList();
        boolean wereAdded = suspects.stream().allMatch(s -> suspicion(s) == Suspicion.NEW_MEMBER);
        boolean wereUsed =
                origins.all().size() == members
                        && (wereAdded || suspects.size() * 2 > members)
                        && suspects.stream().allMatch(s -> isOfSameRun(s, suspects.get(0)))
                        && suspects.stream().anyMatch(s -> wasInUseAt(s.volume(), time))
                        && origins.all().stream().allMatch(o -> isOnlyVolumeAt(o, time));
        return wereUsed || origins.wereAllAttachedBy(time, members);
    }

    /** Nodes keep their former volumes until they restart, but hardly for a week. */
    private static boolean wasInUseAt(Volume volume, Instant time) {
        return volume.isAttachedSince(time)
                || volume.createdAt().plus(SnapshotRecord.SETTLED).isBefore(time);
    }

    private boolean isOnlyVolumeAt(Origin origin, Instant time) {
        boolean hadOther =
                origin.memberSnapshots().stream()
                        .filter(s -> !s.source().equals(origin.volume().id()))
                        .anyMatch(s -> s.startAt().isAfter(origin.createdAt()));
        return origin.createdAt().isBefore(time)
                && !origins.facts().isBlank(origin.volume().id())
                && !hadOther
                && !hasOlderUntaggedVolume(origin, origin.createdAt());
    }

    private static boolean isOfSameRun(Origin origin, Origin other) {
        Duration between = Duration.between(origin.createdAt(), other.createdAt()).abs();
        return other.wasCreatedEmpty() && between.compareTo(ONE_RUN) < 0;
    }

    /**
     * Whether the same {@code kops update} has replaced a lost volume. All that it created are then
     * equally empty.
     */
    private boolean wasCreatedWithReplacement(Origin origin) {
        for (Origin other : origins.all()) {
            Instant began = Collections.min(List.of(origin.createdAt(), other.createdAt()));
            if (isOfSameRun(origin, other) && hadVolumeBefore(other, began)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the etcd cluster is much older than the volume. Either its member was added, or a
     * lost volume was replaced.
     */
    private boolean wasCreatedLate(Origin origin) {
        Instant sameRun = origin.createdAt().minus(ONE_RUN);
        return oldestRemoved.isBefore(sameRun)
                || origins.all().stream().anyMatch(s -> s.memberSince().isBefore(sameRun));
    }
}
