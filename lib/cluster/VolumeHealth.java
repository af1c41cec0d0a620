package cluster;

import account.Volume;

import tags.Reason;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Whether a volume can be used: it works, fails, or that is unknown. Each constant is also a sign
 * that EC2, the operator, a node or a snapshot gives. Of several signs, the first in this list
 * decides.
 */
public enum VolumeHealth {
    /** EC2 cannot recover its data (EBS User Guide, "Volume states"). */
    IN_ERROR("EC2 reports the state error"),

    NAMED("You named it with --failed"),

    /** Its node has just read from it and written to it. EC2's status lags behind that. */
    WORKS(""),

    HANGS("It has completed no I/O for 20 seconds"),
    IO_ERRORS("It returns I/O errors"),
    READ_ONLY("Its file system has become read-only"),
    UNMOUNTABLE("Its file system cannot be mounted"),

    /** The status check io-enabled fails until somebody calls EnableVolumeIO. */
    IO_DISABLED("EBS has disabled its I/O"),

    /** A node is trying it, or is about to. That shows more than the signs below. */
    PENDING(""),

    IMPAIRED("EC2 reports it as impaired"),
    RUINED("Its latest snapshot has a damaged file system"),
    UNKNOWN(""),
    /** It is slow. That decides nothing, so it comes last. */
    DEGRADED("");

    private final String sentence;

    VolumeHealth(String sentence) {
        this.sentence = sentence;
    }

    public static VolumeHealth of(Volume volume, Facts facts) {
        Set<VolumeHealth> signs = EnumSet.of(UNKNOWN);
        signs.addAll(facts.signsOf(volume.id()));
        if (volume.isInError()) {
            signs.add(IN_ERROR);
        }
        if (facts.isKnown(volume, Content.Kind.RUINED)) {
            signs.add(RUINED);
        }
        return signs.iterator().next();
    }

    /** Whether its tags may be removed although a running node holds it. */
    public static boolean isOutOfUse(Volume volume, Facts facts) {
        return volume.isInError() || of(volume, facts).fails() && volume.isDetaching();
    }

    /** How it fails, as a sentence without the full stop. Empty if it does not. */
    public String sentence() {
        return sentence;
    }

    public boolean fails() {
        return !sentence.isEmpty();
    }

    /**
     * Empty unless it fails. EC2's status alone often passes, and does not show that the data is
     * lost.
     */
    Optional<Reason.Code> reason() {
        boolean isOnlyImpaired = this == IMPAIRED || this == IO_DISABLED;
        return Optional.of(isOnlyImpaired ? Reason.Code.IMPAIRED : Reason.Code.VOLUME_UNUSABLE)
                .filter(any -> fails());
    }

    /** Whether the member must do without this volume. */
    public boolean isLost() {
        return reason().equals(Optional.of(Reason.Code.VOLUME_UNUSABLE));
    }
}
