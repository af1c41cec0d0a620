package cluster;

/**
 * One entry of etcdMembers in the kops cluster spec.
 *
 * @param group the member's instance group
 */
public record MemberSpec(String name, String group) {}
