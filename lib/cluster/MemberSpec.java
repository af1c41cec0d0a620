package cluster;

/**
 * One entry of etcdMembers in the kops cluster spec.
 *
 * @param group the member's instance group
 * @param volume the settings that the spec states explicitly
 */
public record MemberSpec(String name, String group, VolumeSettings volume) {}
