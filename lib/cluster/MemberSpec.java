package cluster;

/**
 * One entry of etcdMembers in the kops cluster spec.
 *
 * @param group the member's instance group
 * @param volume the settings that the spec states explicitly
 * @param kmsKey empty for the account's default key
 */
public record MemberSpec(
        String name, String group, VolumeSettings volume, boolean isEncrypted, String kmsKey) {
    public MemberSpec(String name, String group, VolumeSettings volume) {
        this(name, group, volume, false, "");
    }
}
