package cluster;

import java.time.Instant;
import java.util.Optional;

/**
 * What restores did to one volume, by the tags that they left on it. kops deletes these tags from a
 * live volume: see {@link Restores#madeBy}.
 *
 * @param of the member whose volume it is, or was
 * @param madeBy the restore that made it, such as {@code night-1.1}; empty if no tag tells
 * @param step how far that restore came with it
 * @param retiredBy the restore that parked its live tags on it; empty if none did
 */
public record Trace(Volume volume, Membership of, String madeBy, Step step, String retiredBy) {
    /** Before a volume's id, the source of the restore by which fix-tags retires it. */
    public static final String SPARE = "spare-";

    /** How far a restore came with a volume that it made. */
    public enum Step {
        /** No restore made it, or kops has deleted the tag since. */
        NONE,
        /** It is made, and no program may find it yet. */
        INERT,
        LIVE,
        ROLLED_BACK
    }

    public static Trace of(Volume volume) {
        Step step = stepOf(volume);
        String restore = volume.tag(OwnTags.RESTORE).orElse("");
        // Another tool may have copied the tags of a snapshot, which name no step.
        String madeBy = step == Step.NONE ? "" : restore;
        String retiredBy = volume.tag(OwnTags.RETIRED_BY).orElse("");
        return new Trace(volume, memberOf(volume), madeBy, step, retiredBy);
    }

    /** A volume that lost all other tags is known by its Name. */
    private static Membership memberOf(Volume volume) {
        Membership recorded = Membership.recorded(volume);
        Optional<Membership> named = VolumeName.of(volume).map(VolumeName::membership);
        return recorded.etcd().isEmpty() ? named.orElse(recorded) : recorded;
    }

    private static Step stepOf(Volume volume) {
        return switch (volume.tag(OwnTags.STATE).orElse("")) {
            case OwnTags.INERT -> Step.INERT;
            case OwnTags.LIVE -> Step.LIVE;
            case OwnTags.ROLLED_BACK -> Step.ROLLED_BACK;
            default -> Step.NONE;
        };
    }

    public Instant madeAt() {
        return volume.createdAt();
    }

    public boolean isMadeBy(String restore) {
        return madeBy.equals(restore);
    }

    public boolean isRetiredBy(String restore) {
        return retiredBy.equals(restore);
    }

    public boolean isRetired() {
        return !retiredBy.isEmpty();
    }

    /** Whether it was retired by itself, since no member needs it. */
    public boolean isSpare() {
        return Restores.source(retiredBy).equals(SPARE + volume.id());
    }

    /** Whether live tags are parked on it, by whatever restore or rollback. */
    public boolean isParked() {
        return volume.tags().keySet().stream().anyMatch(OwnTags::isParkedEtcdKey);
    }

    public boolean isInert() {
        return step == Step.INERT;
    }

    public boolean isRolledBack() {
        return step == Step.ROLLED_BACK;
    }

    /** Whether a tag tells of a restore that made or retired it. */
    public boolean isOfRestore() {
        return !madeBy.isEmpty() || isRetired();
    }

    /** Whether the restore that made it still counts on the volume. */
    boolean isStanding() {
        return !madeBy.isEmpty() && !isRolledBack() && !isRetired();
    }

    /**
     * Whether a restore made it in the place of the other one. A restore makes one volume for a
     * member, so that a second one has copied its tags.
     */
    public boolean isInPlaceOf(Volume other) {
        return step == Step.LIVE && !of(other).isMadeBy(madeBy);
    }

    /** Whether its restore was asked to give up the volumes that were left. */
    public boolean isOfDiscard() {
        return volume.hasTag(OwnTags.DISCARD_SURVIVORS, "true");
    }

    /** Whether it has a live tag beside its Name, so that a program may find it. */
    public boolean isFound() {
        for (String key : volume.tags().keySet()) {
            if (LiveTags.isLive(key) && !key.equals(LiveTags.NAME)) {
                return true;
            }
        }
        return false;
    }
}
