package image;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import tags.Membership;
import history.Position;

/**
 * A snapshot, or an image in a file, with what was read from it.
 *
 * @param resource  the snapshot's id, or the name of the file
 * @param taggedEtcd   the etcd cluster that the snapshot's tags name; empty where there are none
 * @param taggedMember the member that they name
 * @param copies    every copy of a member's data on the volume, also where no etcd would start
 * @param isDeep    whether the whole log and every page of the database were read
 * @param blocks    how many blocks of 512 KiB were fetched
 */
public record Inspected(String resource, Optional<String> taggedEtcd, Optional<String> taggedMember, Member data,
                        List<Copy> copies, boolean isDeep, int blocks) {

    /** What a member is called: etcd-a of main, etcd-events-a of events (etcd-manager, pkg/volumes/aws/volumes.go). */
    private static final Pattern NAME = Pattern.compile("etcd-(?:(events|cilium|leases)-)?(.+)");

    /**
     * What a thousand blocks cost (EBS User Guide, "Pricing for EBS direct APIs", and the same in us-east-1). The list of a
     * snapshot's blocks costs less than a block.
     */
    private static final double DOLLARS_PER_THOUSAND = 0.003;

    private static Optional<String> part(String name, int group, String otherwise) {
        Matcher parts = NAME.matcher(name);
        return name.isEmpty() ? Optional.empty()
                : Optional.of(parts.matches() && parts.group(group) != null ? parts.group(group) : otherwise);
    }

    /** The same volume, as if one of its copies were what would start from it. */
    public Inspected as(Copy copy) {
        return new Inspected(resource, taggedEtcd, taggedMember, copy.data(), List.of(copy), isDeep, blocks);
    }

    /** A comparison can then read the records of its databases. */
    public Inspected readFrom(FilePlace.Opener volume) {
        List<Copy> readable = copies.stream().map(copy -> copy.readFrom(volume)).toList();
        return new Inspected(resource, taggedEtcd, taggedMember, data, readable, isDeep, blocks);
    }

    /** The copy that etcd-manager would start. */
    public Optional<Copy> activeCopy() {
        return copies.stream().filter(copy -> !copy.isTrashed() && copy.token().equals(data.token())).findFirst();
    }

    /** For data that can start. Damage in another folder of the volume can hide the list of its copies. */
    public Position position() {
        return activeCopy().map(Copy::position).orElse(new Position(data.end(), data.commit(), OptionalLong.of(data.revision())));
    }

    /** The etcd cluster as the data names it. */
    Optional<String> etcdOfData() {
        Stream<String> names = Stream.concat(Stream.of(data.name()), data.peers().stream().map(Member.Peer::name));
        return names.filter(name -> !name.isEmpty()).findFirst().flatMap(name -> part(name, 1, "main"));
    }

    Optional<String> memberOfData() {
        return part(data.name(), 2, data.name());
    }

    /** The member as the data names it, where it can start with the data. */
    Optional<Membership> membership() {
        if (!data.canStart() || etcdOfData().isEmpty() || memberOfData().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Membership(etcdOfData().get(), memberOfData().get()));
    }

    /** Those of the etcd cluster, as the data lists them. */
    List<String> members() {
        return data.peers().stream().flatMap(peer -> part(peer.name(), 2, peer.name()).stream()).sorted().toList();
    }

    public Optional<String> etcd() {
        return taggedEtcd.or(this::etcdOfData);
    }

    public Optional<String> member() {
        return taggedMember.or(this::memberOfData);
    }

    /** What the reading cost; nothing for an image in a file. */
    public double dollars() {
        return resource.matches("snap-[0-9a-f]+") ? blocks * DOLLARS_PER_THOUSAND / 1000 : 0;
    }

    /** The member, or the snapshot where nothing says which member it is of. */
    public String label() {
        return member().orElse(resource);
    }

    /** Whether the tags say something else than the data. */
    boolean isMistaken() {
        return isOfOtherEtcd() || differ(taggedMember, memberOfData());
    }

    boolean isOfOtherEtcd() {
        return differ(taggedEtcd, etcdOfData());
    }

    private static boolean differ(Optional<String> one, Optional<String> other) {
        return one.isPresent() && other.isPresent() && !one.equals(other);
    }
}
