package account;

import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.VolumeName;

import java.time.Instant;
import java.util.Optional;

/**
 * The part that one volume has played in restores, read from its {@code etcd-ops/} tags. A restore
 * creates new volumes without discovery tags, retires the old ones by stashing theirs, and then
 * tags the new ones.
 *
 * <p>{@code kops update} deletes our tags from a volume that it finds, so a restored volume may
 * show nothing here. {@link Restores#createdBy} allows for that.
 *
 * @param of the member that the volume belongs or belonged to
 * @param createdBy the restore that created it, such as {@code night-1.1}; empty if no tag names
 *     one
 * @param step how far that restore got with this volume
 * @param retiredBy the restore that stashed its discovery tags; empty if none did
 */
public record Trace(Volume volume, Membership of, String createdBy, Step step, String retiredBy) {
    /**
     * {@code fix-tags --retire} is recorded as a restore named {@code spare-VOLUME.N}, so that it
     * can be rolled back.
     */
    public static final String SPARE = "spare-";

    /** The state of a volume that a restore created, from its tag {@code etcd-ops/state}. */
    public enum Step {
        /** No restore created it, or kops has deleted the tag. */
        NONE,
        /** It has no discovery tags yet, so that no node mounts it too early. */
        STAGED,
        /** The restore has given it the discovery tags. */
        LIVE,
        ROLLED_BACK
    }

    public static Trace of(Volume volume) {
        Step step = stepOf(volume);
        String restore = volume.tag(OwnTags.RESTORE).orElse("");
        // Snapshots use the same key, and another tool may have copied it from one.
        // Only a restore also writes the state.
        String createdBy = step == Step.NONE ? "" : restore;
        String retiredBy = volume.tag(OwnTags.RETIRED_BY).orElse("");
        return new Trace(volume, memberOf(volume), createdBy, step, retiredBy);
    }

    /** A volume that lost all other tags is known by its Name. */
    private static Membership memberOf(Volume volume) {
        Membership recorded = Membership.recorded(volume);
        Optional<Membership> named = VolumeName.of(volume).map(VolumeName::membership);
        return recorded.etcd().isEmpty() ? named.orElse(recorded) : recorded;
    }

    private static Step stepOf(Volume volume) {
        return switch (volume.tag(OwnTags.STATE).orElse("")) {
            case OwnTags.INERT -> Step.STAGED;
            case OwnTags.LIVE -> Step.LIVE;
            case OwnTags.ROLLED_BACK -> Step.ROLLED_BACK;
            default -> Step.NONE;
        };
    }

    public Instant createdAt() {
        return volume.createdAt();
    }

    public boolean isCreatedBy(String restore) {
        return createdBy.equals(restore);
    }

    public boolean isRetiredBy(String restore) {
        return retiredBy.equals(restore);
    }

    public boolean isRetired() {
        return !retiredBy.isEmpty();
    }

    /** Whether {@code fix-tags --retire} retired it, because no member needs it. */
    public boolean isSpare() {
        return OwnTags.sourceOf(retiredBy).equals(SPARE + volume.id());
    }

    /** Whether its etcd tag has been stashed, by any restore or rollback. */
    public boolean hasStashedTags() {
        return volume.tags().keySet().stream().anyMatch(OwnTags::isParkedEtcdKey);
    }

    public boolean isStaged() {
        return step == Step.STAGED;
    }

    public boolean isRolledBack() {
        return step == Step.ROLLED_BACK;
    }

    /** Whether its tags name a restore that created or retired it. */
    public boolean isOfRestore() {
        return !createdBy.isEmpty() || isRetired();
    }

    /** Whether it came from a snapshot, but not through one of our restores. */
    public boolean isRestoredByHand() {
        return !volume.snapshot().isEmpty() && !isOfRestore();
    }

    /** Whether a restore created it, and it has been neither rolled back nor retired. */
    public boolean isCurrent() {
        return !createdBy.isEmpty() && !isRolledBack() && !isRetired();
    }

    /**
     * Whether a restore created and tagged this volume to replace the other one. A restore creates
     * one volume per member, so if both name the same restore, one is merely a copy with copied
     * tags.
     */
    public boolean replaces(Volume other) {
        return step == Step.LIVE && !of(other).isCreatedBy(createdBy);
    }

    /** Whether it was restored with {@code --discard-survivors}. */
    public boolean discardsSurvivors() {
        return volume.hasTag(OwnTags.DISCARD_SURVIVORS, "true");
    }

    /** Ignores Name, which staged and retired volumes have too. */
    public boolean hasDiscoveryTag() {
        return volume.tags().keySet().stream()
                .anyMatch(key -> LiveTags.isLive(key) && !key.equals(LiveTags.NAME));
    }
}
