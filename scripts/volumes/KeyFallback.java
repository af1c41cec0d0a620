package scripts.volumes;

import account.VolumeSpec;

import restore.Restore.NewVolume;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Gives up a preferred KMS key that EC2 cannot use, if the volume stays encrypted. KMS shows only a
 * key's state. Whether its policy allows this caller shows when a volume is created.
 */
final class KeyFallback {
    private final String region;

    /** By key, the end of a sentence that says why it cannot be used. */
    private final Map<String, String> reasons = new HashMap<>();

    /**
     * @param states the keys that KMS reports as unusable
     */
    KeyFallback(String region, Map<String, String> states) {
        this.region = region;
        states.forEach((key, state) -> reasons.put(key, "it is " + state));
    }

    /** The settings with which to create the volume now. */
    VolumeSpec specOf(NewVolume volume) {
        return whyNotPreferred(volume).isPresent() ? volume.spec() : volume.preferred();
    }

    /** Whether the volume is to be created with settings that have an alternative. */
    boolean canFallBack(NewVolume volume) {
        return !specOf(volume).equals(volume.spec());
    }

    /**
     * Whether the volume is to get a key from the operator or the spec, instead of its source's.
     */
    boolean hasChosenKey(NewVolume volume) {
        return canFallBack(volume) || volume.isNewlyEncrypted();
    }

    /** Applies to all volumes that prefer the same key. */
    void giveUp(NewVolume volume, String reason) {
        reasons.putIfAbsent(volume.preferred().kmsKey(), reason);
    }

    Optional<String> whyNotPreferred(NewVolume volume) {
        if (volume.preferred().equals(volume.spec())) {
            return Optional.empty();
        }
        String key = volume.preferred().kmsKey();
        boolean isElsewhere = key.startsWith("arn:") && !key.contains(":kms:" + region + ":");
        return isElsewhere
                ? Optional.of("it is not in " + region)
                : Optional.ofNullable(reasons.get(key));
    }
}
