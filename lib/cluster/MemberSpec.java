package cluster;

import account.VolumeSettings;

import java.util.Optional;

/**
 * One entry of etcdMembers in the kops cluster spec.
 *
 * @param group the member's instance group
 * @param volume the settings that the spec states explicitly
 * @param encryptedVolume empty if the spec omits it
 * @param kmsKey empty for the account's default key
 */
public record MemberSpec(
        String name,
        String group,
        VolumeSettings volume,
        Optional<Boolean> encryptedVolume,
        String kmsKey) {
    /** The default of kops (v1.36.2, pkg/model/master_volumes.go). */
    public static final int DEFAULT_SIZE_GIB = 20;

    public MemberSpec(String name, String group, VolumeSettings volume) {
        this(name, group, volume, Optional.empty(), "");
    }

    /** Whether kops expects an encrypted volume. */
    public boolean isEncrypted() {
        return encryptedVolume.orElse(false);
    }

    /** The size that kops expects. */
    public int sizeGib() {
        return volume.sizeGib() == 0 ? DEFAULT_SIZE_GIB : volume.sizeGib();
    }
}
