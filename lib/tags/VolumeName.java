package tags;

import java.util.Optional;
import java.util.Set;

/** The `Name` tag that kops gives an etcd volume and finds it by: {@code <member>.etcd-<etcd>.<cluster>}. */
public record VolumeName(String member, String etcd, String cluster) {
    private static final String ETCD = "etcd-";

    /** What restores put before the Name. In retired.etcd-1.etcd-main.CLUSTER the member is etcd-1. */
    private static final Set<String> PUT_ASIDE = Set.of("retired", "inert");

    public static Optional<VolumeName> parse(String name) {
        String[] parts = name.split("\\.", 3);
        if (parts.length < 3 || parts[0].isEmpty() || parts[2].isEmpty()) {
            return Optional.empty();
        }
        boolean namesEtcd = parts[1].startsWith(ETCD) && parts[1].length() > ETCD.length();
        boolean isAside = PUT_ASIDE.contains(parts[0]) && parse(parts[1] + "." + parts[2]).isPresent();
        if (!namesEtcd || isAside) {
            return Optional.empty();
        }
        return Optional.of(new VolumeName(parts[0], parts[1].substring(ETCD.length()), parts[2]));
    }

    public static Optional<VolumeName> of(Tagged volume) {
        return volume.tag(LiveTags.NAME).flatMap(VolumeName::parse);
    }

    /** The same, or the Name that a retired volume had. */
    public static Optional<VolumeName> currentOrStashed(Tagged volume) {
        return of(volume).or(() -> stashed(volume));
    }

    static Optional<VolumeName> stashed(Tagged volume) {
        return volume.tag(OwnTags.parked(LiveTags.NAME)).flatMap(VolumeName::parse);
    }

    public boolean isOf(String ofEtcd, String ofCluster) {
        return etcd.equals(ofEtcd) && cluster.equals(ofCluster);
    }

    public Membership membership() {
        return new Membership(etcd, member);
    }

    /** The Name of a volume that nobody may find yet: no longer of the form that kops looks for. */
    public String inert() {
        return "inert." + this;
    }

    /**
     * The volume's address in Terraform's state, where kops wrote the configuration (kops v1.36.2, EBSVolume.TerraformName in
     * awstasks/ebsvolume.go, sanitizeName in terraformWriter/writer.go).
     */
    public String inTerraform() {
        return "aws_ebs_volume." + (member.matches("\\d.*") ? "ebs-" : "") + toString().replace('.', '-');
    }

    @Override
    public String toString() {
        return member + ".etcd-" + etcd + "." + cluster;
    }
}
