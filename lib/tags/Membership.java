package tags;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A member of an etcd cluster, and the rules by which a volume is said to be the member's. */
public record Membership(String etcd, String member) {

    /** By the volume's etcd tag alone. etcd-manager takes all before the first slash for the member (volumes.go). */
    public static Optional<String> claimed(Tagged volume, String etcd) {
        return volume.tag(EtcdTag.key(etcd)).map(EtcdTag::identity);
    }

    /** Whether the volume's etcd tag names this member. */
    public boolean isClaimedBy(Tagged volume) {
        return claimed(volume, etcd).equals(Optional.of(member));
    }

    /** By the etcd tag, else by the Name: for volumes that lost their etcd tag. */
    public static Optional<String> claimedOrNamed(Tagged volume, String etcd) {
        return claimed(volume, etcd).or(() -> VolumeName.of(volume).map(VolumeName::member));
    }

    /**
     * By the etcd tag, else by the Name, whichever names one of these members. `kops update` finds a volume by its Name and
     * then corrects the etcd tag (awstasks/ebsvolume.go), so a wrong etcd tag does not take a volume from its member.
     */
    public static Optional<String> among(List<String> members, Tagged volume, String etcd) {
        Optional<VolumeName> named = VolumeName.of(volume).filter(name -> name.etcd().equals(etcd));
        return claimed(volume, etcd).filter(members::contains)
                .or(() -> named.map(VolumeName::member).filter(members::contains));
    }

    /** By the parked etcd tag of a retired volume, else by the parked Name: the volume may have lost its etcd tag before. */
    public static Optional<String> parked(Tagged retired, String etcd) {
        Optional<String> tagged = retired.tag(OwnTags.parked(EtcdTag.key(etcd))).map(EtcdTag::identity);
        Optional<VolumeName> name = VolumeName.stashed(retired).filter(n -> n.etcd().equals(etcd));
        return tagged.isPresent() ? tagged : name.map(VolumeName::member);
    }

    /** By what a restore recorded on the volume, else as claimed, else as parked. A part that nothing tells is empty. */
    public static Membership recorded(Tagged volume) {
        Optional<String> tagged = volume.tag(OwnTags.ETCD).or(() -> etcdsOf(volume).findFirst());
        String etcd = tagged.or(() -> VolumeName.stashed(volume).map(VolumeName::etcd)).orElse("");
        String member = volume.tag(OwnTags.MEMBER).or(() -> claimed(volume, etcd)).or(() -> parked(volume, etcd)).orElse("");
        return new Membership(etcd, member);
    }

    /** Whether any etcd tag of the volume, live or parked, names this member. */
    public static boolean isOfMember(Tagged volume, String member) {
        return etcdKeys(volume).anyMatch(key -> EtcdTag.identity(volume.tags().get(key)).equals(member));
    }

    /**
     * `k8s.io/etcd/mian` on the volume named a.etcd-main.CLUSTER is a slip, no fifth etcd cluster.
     */
    public static boolean isMistyped(Tagged volume, String etcd) {
        Optional<String> named = VolumeName.currentOrStashed(volume).map(VolumeName::etcd);
        return !EtcdTag.KNOWN_ETCDS.contains(etcd) && named.isPresent() && !named.get().equals(etcd);
    }

    /** The etcd clusters that the volume's live or parked tags name, without mistyped ones. */
    public static Stream<String> etcdsOf(Tagged volume) {
        Stream<String> keys = etcdKeys(volume).sorted().map(OwnTags::unpark);
        return keys.map(EtcdTag::etcdOfKey).filter(etcd -> !isMistyped(volume, etcd));
    }

    private static Stream<String> etcdKeys(Tagged volume) {
        return volume.tags().keySet().stream().filter(key -> EtcdTag.isKey(OwnTags.unpark(key)));
    }

    @Override
    public String toString() {
        return etcd + "/" + member;
    }
}
