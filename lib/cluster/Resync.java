package cluster;

import account.Snapshot;
import account.SnapshotRecord;

import cluster.BlankSuspects.Suspicion;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides which of the volumes that may be blank have since received the data from a quorum. */
record Resync(Origins origins, BlankSuspects blanks, int quorum) {
    /**
     * The members whose volumes hold no data yet. A quorum that has the data fills the blank volume
     * of a running member. That quorum may have had other volumes then, for example if all members
     * were replaced one after another.
     *
     * @param running members whose volume a running node uses, and has no problem that rules out
     *     its data
     */
    Set<String> membersStillEmpty(Set<String> running) {
        List<Origin> suspects =
                origins.all().stream()
                        .filter(blanks::mayBeBlank)
                        .sorted(Comparator.comparing(Origin::createdAt))
                        .toList();
        Set<String> empty = new HashSet<>();
        suspects.forEach(suspect -> empty.add(suspect.member()));
        for (Origin suspect : suspects) {
            if (wasAddedToIntactQuorum(suspect, empty) || hasRejoined(suspect, running, empty)) {
                empty.remove(suspect.member());
            }
        }
        return empty;
    }

    /** Whether the member is new, and a quorum of the former members has the data. */
    private boolean wasAddedToIntactQuorum(Origin suspect, Set<String> empty) {
        if (blanks.suspicion(suspect) != Suspicion.NEW_MEMBER) {
            return false;
        }
        List<String> formerMembers = origins.membersBefore(suspect.createdAt());
        long withData =
                origins.all().stream()
                        .map(Origin::member)
                        .filter(member -> formerMembers.contains(member) && !empty.contains(member))
                        .count();
        return withData > formerMembers.size() / 2;
    }

    private boolean hasRejoined(Origin suspect, Set<String> running, Set<String> empty) {
        // Unlike an attachment, these signs last while nodes are replaced.
        boolean wasFilled =
                blanks.hasSettled(suspect)
                        || suspect.wasSavedWithData()
                                && !origins.facts().isBlank(suspect.volume().id());
        int withData = 0;
        for (Origin sibling : origins.all()) {
            boolean hasRun = running.contains(sibling.member()) || wasFilled && wasStarted(sibling);
            boolean runsWithData = hasRun && !empty.contains(sibling.member());
            if (runsWithData || ranOnFormerVolumeAfter(sibling, suspect.createdAt())) {
                withData++;
            }
        }
        // A node may run the member on another volume, and then nobody fills this one.
        boolean runsOnThisVolume = suspect.isRunning() && running.contains(suspect.member());
        return (wasFilled || runsOnThisVolume)
                && withData >= quorum
                && !isBlockedByAnotherEmptyMember(suspect);
    }

    /** A restore may have been left before any node started. */
    private boolean wasStarted(Origin origin) {
        return origin.wasCreatedEmpty() || VolumeUse.hasRun(origins.facts(), origin.volume());
    }

    /**
     * Whether a former volume of the member was snapshotted after this time. A copy's time does not
     * show that.
     */
    private static boolean ranOnFormerVolumeAfter(Origin origin, Instant time) {
        for (Snapshot snapshot : origin.memberSnapshots()) {
            boolean isBetween =
                    snapshot.startAt().isAfter(time)
                            && snapshot.startAt().isBefore(origin.createdAt());
            if (isBetween && !SnapshotRecord.hidesItsAge(snapshot)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Of two members that come back empty at once, etcd-manager lets neither in (ad35ed66,
     * pkg/controller/replacement.go).
     */
    private boolean isBlockedByAnotherEmptyMember(Origin origin) {
        if (!isBackWithEmptyVolume(origin)) {
            return false;
        }
        return origins.all().stream()
                .filter(other -> other != origin && isBackWithEmptyVolume(other))
                .anyMatch(other -> cameBackTogether(origin, other));
    }

    /** Whether a node has attached a volume that was created empty for an existing member. */
    private boolean isBackWithEmptyVolume(Origin origin) {
        Suspicion suspicion = blanks.suspicion(origin);
        boolean isReplacement =
                suspicion == Suspicion.REPLACEMENT
                        || suspicion == Suspicion.CREATED_LATE && origin.isYoungerThanMember();
        boolean isAttached = origin.isRunning() && origin.volume().attachedAt().isPresent();
        return isAttached && isReplacement;
    }

    private static boolean cameBackTogether(Origin one, Origin other) {
        boolean wereAttachedTogether =
                areWithinOnePoll(
                        one.volume().attachedAt().orElseThrow(),
                        other.volume().attachedAt().orElseThrow());
        boolean wereCreatedTogether = areWithinOnePoll(one.createdAt(), other.createdAt());
        boolean areOnFirstNodes = isOnItsFirstNode(one) && isOnItsFirstNode(other);
        return wereAttachedTogether && (wereCreatedTogether || areOnFirstNodes);
    }

    /** Whether a restore created the empty volume for the node that has it now. */
    private static boolean isOnItsFirstNode(Origin origin) {
        Instant soonAfter = origin.createdAt().plus(BlankSuspects.ONE_RUN);
        return origin.volume().isMadeEmpty() && origin.volume().isAttachedSince(soonAfter);
    }

    /** A node looks for its volume once a minute (pkg/volumes/boot.go). */
    private static boolean areWithinOnePoll(Instant one, Instant other) {
        return Duration.between(one, other).abs().toSeconds() <= 60;
    }
}
