package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Reason;
import cluster.Volume;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A member's volume, and what its node found on it.
 *
 * @param node the node that has mounted the volume
 */
record MemberDisk(String member, Kind kind, Optional<Volume> volume, Optional<Node> node) {
    /** These concern only the data, about which the node knows better than EC2. */
    private static final Set<Reason.Code> OF_DATA =
            EnumSet.of(
                    Reason.Code.NO_VOLUME,
                    Reason.Code.BLANK_SUSPECT,
                    Reason.Code.SKEWED_SET,
                    Reason.Code.BEHIND_QUORUM,
                    Reason.Code.DATA_UNFIT);

    enum Kind {
        MISSING,
        UNMOUNTED,
        EMPTY,
        /** etcd-manager starts a member from it. */
        MEMBER,
        /** etcd keeps exiting because of its data. */
        DAMAGED,
        /** It is not empty, but its state file names no cluster. */
        LEFTOVERS
    }

    static List<MemberDisk> of(EtcdCluster etcd, Diagnosis now) {
        return etcd.members().stream().map(member -> of(etcd.etcd(), member, now)).toList();
    }

    private static MemberDisk of(String etcd, EtcdCluster.Member member, Diagnosis now) {
        if (member.claims().isEmpty()) {
            return new MemberDisk(member.name(), Kind.MISSING, Optional.empty(), Optional.empty());
        }
        Volume volume = member.claims().get(0).volume();
        Optional<Node> node = now.holderOf(volume).filter(holder -> holder.hasMounted(volume));
        Kind kind =
                node.map(holder -> kind(new MemberHealth(etcd, member.name(), holder, volume)))
                        .orElse(Kind.UNMOUNTED);
        return new MemberDisk(member.name(), kind, Optional.of(volume), node);
    }

    private static Kind kind(MemberHealth member) {
        Node node = member.node();
        Volume volume = member.volume();
        if (member.exitsOnDamage() && !node.hasMountedEmpty(volume)) {
            return Kind.DAMAGED;
        }
        if (node.hasMountedEmpty(volume)) {
            return Kind.EMPTY;
        }
        return node.managerState(volume).token().isEmpty() ? Kind.LEFTOVERS : Kind.MEMBER;
    }

    /** Why it is not certain that each member has at most one volume, which its node can mount. */
    static Optional<String> doubt(EtcdCluster etcd) {
        if (!etcd.agreed() || etcd.members().isEmpty()) {
            return Optional.of("The members of " + etcd.etcd() + " are not known.");
        }
        for (EtcdCluster.Claim other : etcd.nearMisses()) {
            if (!other.has(Reason.Code.RETIRED)) {
                return Optional.of(
                        other.volume().id() + " may be an old volume of " + etcd.etcd() + ".");
            }
        }
        for (EtcdCluster.Member member : etcd.members()) {
            for (Reason reason : member.reasons()) {
                if (!OF_DATA.contains(reason.code())) {
                    return Optional.of(
                            "%s/%s: %s.".formatted(etcd.etcd(), member.name(), reason.sentence()));
                }
            }
        }
        return Optional.empty();
    }

    boolean is(Kind... kinds) {
        return List.of(kinds).contains(kind);
    }

    String nodeId() {
        return node.orElseThrow().id();
    }

    String volumeId() {
        return volume.orElseThrow().id();
    }

    ManagerState state() {
        return node.map(holder -> holder.managerState(volume.get())).orElse(ManagerState.NONE);
    }

    /** Whether the volume has data under this token, staged or in place. */
    boolean hasData(String token) {
        return node.filter(holder -> holder.tokens(volume.get()).contains(token)).isPresent();
    }

    boolean starts(String token) {
        return state().token().equals(token);
    }
}
