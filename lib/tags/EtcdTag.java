package tags;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * The tag that names a member: {@code k8s.io/etcd/<etcd>} = {@code <member>/<member>,<member>,...}.
 * A member is no zone, except in clusters of kops until 1.4, whose members are named after zones.
 *
 * @param members all members of the etcd cluster, sorted
 */
public record EtcdTag(String etcd, String member, List<String> members) {
    public static final String PREFIX = "k8s.io/etcd/";
    /** The etcd clusters that kops allows (pkg/apis/kops/validation). Any other suffix is checked too, with a warning. */
    public static final List<String> KNOWN_ETCDS = List.of("main", "events", "cilium", "leases");
    /** Every kops cluster has these. */
    public static final List<String> REQUIRED_ETCDS = List.of("main", "events");

    public EtcdTag {
        members = members.stream().sorted().toList();
    }

    public static boolean isKey(String key) {
        return key.startsWith(PREFIX) && key.length() > PREFIX.length();
    }

    /** Whether the volume has any such tag. */
    public static boolean isOn(Tagged volume) {
        return volume.tags().keySet().stream().anyMatch(EtcdTag::isKey);
    }

    /** The etcd clusters that the volume has such a tag of, sorted. */
    public static List<String> etcdsOn(Tagged volume) {
        return volume.tags().keySet().stream().filter(EtcdTag::isKey).map(EtcdTag::etcdOfKey).sorted().toList();
    }

    public static String key(String etcd) {
        return PREFIX + etcd;
    }

    public static String etcdOfKey(String key) {
        return key.substring(PREFIX.length());
    }

    public String key() {
        return key(etcd);
    }

    public String value() {
        return member + "/" + String.join(",", members);
    }

    /** kops and protokube refuse a member that its own list does not name. */
    public boolean isListed() {
        return members.contains(member);
    }

    /**
     * Reads a value as strictly as kops does (awsup/status.go, protokube etcd/cluster_spec.go): exactly one slash, no
     * empty name, no name twice, no white space. Empty when the value is malformed.
     */
    public static Optional<EtcdTag> parse(String etcd, String value) {
        int slash = value.indexOf('/');
        boolean oneSlash = slash > 0 && slash == value.lastIndexOf('/');
        if (!oneSlash || !Characters.withoutBlanks(value).equals(value)) {
            return Optional.empty();
        }
        List<String> members = List.of(value.substring(slash + 1).split(",", -1));
        if (members.contains("") || new HashSet<>(members).size() < members.size()) {
            return Optional.empty();
        }
        return Optional.of(new EtcdTag(etcd, value.substring(0, slash), members));
    }

    /** The volume's own tag for this etcd cluster, if it has one that is well formed. */
    public static Optional<EtcdTag> of(Tagged volume, String etcd) {
        return volume.tag(key(etcd)).flatMap(value -> parse(etcd, value));
    }

    /** The same, if the volume's member stands in the list. */
    public static Optional<EtcdTag> listed(Tagged volume, String etcd) {
        return of(volume, etcd).filter(EtcdTag::isListed);
    }

    /** All such tags of the volume, whatever their etcd cluster. */
    public static List<EtcdTag> listedOn(Tagged volume) {
        return etcdsOn(volume).stream().flatMap(etcd -> listed(volume, etcd).stream()).toList();
    }

    /** What etcd-manager takes for the member: all before the first slash, however malformed the rest is (volumes.go). */
    public static String identity(String value) {
        int slash = value.indexOf('/');
        return slash < 0 ? value : value.substring(0, slash);
    }
}
