package cluster;

import account.Instance;
import account.Volume;

import cluster.EtcdCluster.Claim;
import cluster.Members.Known;

import tags.ClusterTags;
import tags.EtcdTag;
import tags.LiveTags;
import tags.Membership;
import tags.Reader;
import tags.Reason;
import tags.Reason.Code;
import tags.VolumeName;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What speaks against one volume of an etcd cluster: its tags, its place and its state. */
final class VolumeReasons {
    private final Facts facts;
    private final Ledger ledger;
    private final String cluster;
    private final MemberZones zones;
    private final String etcd;
    private final String key;
    private final Members known;

    VolumeReasons(Ledger ledger, MemberZones zones, String etcd) {
        this.facts = ledger.facts();
        this.ledger = ledger;
        this.cluster = ledger.cluster();
        this.zones = zones;
        this.etcd = etcd;
        this.key = EtcdTag.key(etcd);
        this.known = ledger.members(etcd);
    }

    /**
     * @param ofOrigin what the volume's origin tells of its data
     */
    Claim claim(Volume volume, List<Reason> ofOrigin) {
        Optional<Reason> instead = ledger.exclusionReason(volume, etcd);
        String member =
                ledger.memberOf(volume, etcd)
                        .or(() -> Membership.claimedOrNamed(volume, etcd))
                        .orElse("");
        if (instead.isPresent()) {
            return new Claim(volume, member, Set.of(), List.of(instead.get()));
        }
        List<Reason> reasons = new ArrayList<>(ofOrigin);
        reasons.addAll(ofEtcdTag(volume));
        reasons.addAll(ofOtherTags(volume, member));
        reasons.addAll(ofPlace(volume));
        reasons.addAll(ofState(volume));
        return new Claim(volume, member, satisfied(volume, reasons), reasons);
    }

    private List<Reason> ofEtcdTag(Volume volume) {
        if (volume.tag(key).isEmpty()) {
            return List.of(Reason.of(Code.TAG_MISSING, key));
        }
        List<Reason> reasons = new ArrayList<>();
        Optional<EtcdTag> tag = EtcdTag.of(volume, etcd);
        if (tag.isEmpty()) {
            reasons.add(Reason.of(Code.ETCD_TAG_MALFORMED, key));
        } else if (!tag.get().isListed() || !known.names().contains(tag.get().member())) {
            reasons.add(Reason.of(Code.MEMBER_NOT_IN_LIST, key));
        } else if (!ledger.memberOf(volume, etcd).equals(Optional.of(tag.get().member()))) {
            reasons.add(Reason.of(Code.TAG_WRONG_VALUE, key));
        } else if (disagrees(tag.get())) {
            reasons.add(Reason.of(Code.MEMBER_LIST_DISAGREES, key));
        }
        if (EtcdTag.etcdsOn(volume).size() > 1) {
            reasons.add(Reason.of(Code.TWO_ETCD_TAGS));
        }
        return reasons;
    }

    private boolean disagrees(EtcdTag tag) {
        return known.known() == Known.DISPUTED
                || known.areProven() && !known.names().equals(tag.members());
    }

    private List<Reason> ofOtherTags(Volume volume, String member) {
        Map<String, String> required =
                LiveTags.required(
                        ledger.generation(), cluster, new EtcdTag(etcd, member, known.names()));
        List<Reason> reasons = new ArrayList<>();
        required.forEach((name, value) -> {
            if (name.equals(key) || volume.hasTag(name, value)) {
                return;
            }
            reasons.add(
                    Reason.of(
                            volume.tag(name).isPresent() ? Code.TAG_WRONG_VALUE : Code.TAG_MISSING,
                            name));
        });
        if (namesAnotherCluster(volume)) {
            reasons.add(Reason.of(Code.FOREIGN_CLUSTER));
        }
        if (volume.hasTag(LiveTags.KUBERNETES_CLUSTER, cluster)
                && ledger.clusters().isNameTaken(volume)) {
            reasons.add(Reason.of(Code.DUPLICATE_NAME));
        }
        return reasons;
    }

    /**
     * A mistyped cluster is a wrong value. A cluster that exists, or that an etcd-manager would
     * look for, is another one.
     */
    private boolean namesAnotherCluster(Volume volume) {
        String own = LiveTags.clusterKey(cluster);
        return volume.tags().keySet().stream()
                        .anyMatch(name -> LiveTags.isClusterKey(name) && !name.equals(own))
                || ledger.clusters().namesAnother(volume, cluster);
    }

    private List<Reason> ofPlace(Volume volume) {
        List<Reason> reasons = new ArrayList<>();
        Optional<Instance> holder = facts.holderOf(volume);
        boolean isAttached = volume.attachedTo().isPresent();
        boolean isForeign =
                isAttached && holder.filter(i -> ClusterTags.isNodeOf(cluster, i)).isEmpty();

        boolean isReady =
                volume.state().equals("available") || volume.state().equals("in-use") && isAttached;
        boolean isHeldUp =
                holder.filter(Instance::isOff)
                        .filter(stopped -> isAwaited(volume) || dependsOnStartOrder(stopped))
                        .isPresent();

        if (!isReady || isHeldUp && !isForeign) {
            reasons.add(Reason.of(Code.NOT_READY));
        }
        if (isForeign) {
            reasons.add(Reason.of(Code.FOREIGN_ATTACHMENT));
        }
        if (zones.isWrong(volume, etcd)) {
            reasons.add(Reason.of(Code.WRONG_ZONE));
        }
        if (ledger.isHeldByNode(volume) && isBesideAnotherMember(volume)) {
            reasons.add(Reason.of(Code.TWO_MEMBERS_ONE_NODE));
        }
        return reasons;
    }

    /** Whether another node has taken the place of its holder, and cannot get the volume. */
    private boolean isAwaited(Volume volume) {
        return facts.runningNodes(cluster).stream()
                .filter(node -> node.zone().equals(volume.zone()))
                .anyMatch(node -> !ledger.holds(Optional.of(node.id()), etcd));
    }

    /**
     * No quorum runs, and a restored volume may lack writes that the stopped node has. That is
     * ruled out if the restored one was already in place when that node last started.
     */
    private boolean dependsOnStartOrder(Instance stopped) {
        boolean lacksQuorum = ledger.nodes().running() * 2 <= known.names().size();
        return lacksQuorum
                && ledger.tagged(etcd).stream()
                        .filter(other -> !other.snapshot().isEmpty())
                        .filter(restored -> restored.isFree() || ledger.isHeldByNode(restored))
                        .anyMatch(restored ->
                                restored.attachedAt().filter(stopped::wasStartedAfter).isEmpty());
    }

    private boolean isBesideAnotherMember(Volume volume) {
        String member = Ledger.claimedMember(volume, etcd);
        return ledger.tagged(etcd).stream()
                .filter(other -> other.attachedTo().equals(volume.attachedTo()))
                .anyMatch(other -> !Ledger.claimedMember(other, etcd).equals(member));
    }

    private List<Reason> ofState(Volume volume) {
        List<Reason> reasons = new ArrayList<>();
        Optional<Code> failure = facts.health(volume).reason();
        if (failure.isPresent() || facts.troubles().containsKey(volume.id())) {
            reasons.add(Reason.of(failure.orElse(Code.ATTACHMENT_STUCK)));
        }
        if (facts.troubles().containsKey(volume.kmsKey())) {
            reasons.add(Reason.of(Code.KEY_UNUSABLE));
        }
        if (Stream.of(Content.Kind.UNFIT, Content.Kind.MISTAGGED, Content.Kind.RUINED)
                .anyMatch(kind -> facts.isKnown(volume, kind))) {
            reasons.add(Reason.of(Code.DATA_UNFIT));
        }
        return reasons;
    }

    /** The readers that find the volume and take it for the member that it claims. */
    private Set<Reader> satisfied(Volume volume, List<Reason> reasons) {
        boolean isMember = known.names().contains(Ledger.claimedMember(volume, etcd));
        boolean isExact = isMember && EtcdTag.listed(volume, etcd).isPresent();
        Optional<String> right = ledger.memberOf(volume, etcd);
        boolean isNamed =
                right.isPresent() && right.equals(VolumeName.of(volume).map(VolumeName::member));
        boolean isOnlyName = isNamed && !reasons.contains(Reason.of(Code.DUPLICATE_NAME));
        Set<Reader> satisfied = EnumSet.noneOf(Reader.class);
        for (Reader reader : Reader.values()) {
            boolean takesItForTheMember =
                    switch (reader) {
                        case PROTOKUBE -> isExact;
                        case ETCD_MANAGER_BEFORE_1_26, ETCD_MANAGER -> isMember;
                        case NODE_IAM -> true;
                        case KOPS_UPDATE -> isOnlyName;
                    };
            if (takesItForTheMember && reader.finds(volume, cluster, etcd)) {
                satisfied.add(reader);
            }
        }
        return satisfied;
    }
}
