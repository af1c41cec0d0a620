package cluster;

import account.Instance;
import account.Snapshot;
import account.Volume;

import tags.ClusterTags;
import tags.EtcdTag;
import tags.Generation;
import tags.LiveTags;
import tags.Membership;
import tags.Reader;
import tags.Reason;
import tags.Reason.Code;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The judgement over one etcd cluster's volumes.
 *
 * @param known who the members are, and what proves it
 * @param members in the order of their names
 * @param nearMisses volumes that nearly belong here, in the order of their ids
 * @param cannotProve what remains to be looked at elsewhere
 */
public record EtcdCluster(
        String cluster,
        String etcd,
        Verdict verdict,
        Generation generation,
        Members known,
        List<Member> members,
        List<Claim> nearMisses,
        Anew anew,
        List<String> cannotProve) {

    /**
     * Whether the quorum that running nodes hold stands on volumes that were made empty after their
     * members had data. After a restore from S3 etcd serves from such volumes. Else they are still
     * empty. EC2 cannot tell, a backup can.
     */
    public enum Anew {
        NO,
        UNTOLD,
        SERVED
    }

    /** A volume or a member, with the reasons against it. */
    public interface WithReasons {
        List<Reason> reasons();

        /** Whether any of these reasons applies, whichever tag it names. */
        default boolean has(Code... codes) {
            return reasons().stream().map(Reason::code).anyMatch(List.of(codes)::contains);
        }

        /** Whether this reason applies, and all others are only warnings. */
        default boolean hasOnly(Code code) {
            return has(code)
                    && reasons().stream().allMatch(r -> r.code() == code || r.code().isHarmless());
        }

        /** Whether correct tags would remove a reason. */
        default boolean needsTags() {
            return reasons().stream().anyMatch(reason -> reason.code().tags() == Reason.Tags.MEND);
        }
    }

    /**
     * One volume compared with what its readers want.
     *
     * @param member whose data it holds, as far as anything tells; empty if nothing does
     * @param satisfied the readers that find it and take it for the member it claims
     */
    public record Claim(Volume volume, String member, Set<Reader> satisfied, List<Reason> reasons)
            implements WithReasons {
        public Claim {
            satisfied = satisfied.isEmpty() ? Set.of() : EnumSet.copyOf(satisfied);
            reasons = reasons.stream().distinct().sorted().toList();
        }

        /** Whether it is a member's volume, and nothing speaks against it that tags cannot fix. */
        private boolean lacksOnlyTags() {
            return !member.isEmpty()
                    && reasons.stream().allMatch(r -> r.code().tags() == Reason.Tags.MEND)
                    && reasons.stream().noneMatch(r -> r.code().data() == Reason.Data.NONE);
        }

        /** Whether its etcd tag has a value that kops would not have written. */
        public boolean isMisnamed() {
            return has(Code.MEMBER_NOT_IN_LIST, Code.ETCD_TAG_MALFORMED);
        }

        /** Whether it lacks the etcd cluster's tag, or is misnamed in it. */
        public boolean lacksMemberTag(String etcd) {
            return isMisnamed() || !volume.isTaggedFor(etcd);
        }

        /** Whether no tag of etcd names it, so that its data tells best whose it is. */
        public boolean isUntold() {
            boolean isNamed = !member.isEmpty() && !EtcdTag.isOn(volume);
            return has(Reason.Code.UNTAGGED) || isNamed && !has(Reason.Code.RETIRED);
        }
    }

    /**
     * One member: it counts only when exactly one volume claims it and nothing speaks against that
     * volume.
     *
     * @param claims the volumes that claim it: none, one, or the duplicates
     * @param reasons all that is known against it, warnings included
     */
    public record Member(
            String name, boolean counted, String zone, List<Claim> claims, List<Reason> reasons)
            implements WithReasons {
        public Member {
            reasons = reasons.stream().distinct().sorted().toList();
        }

        /** Whether exactly one volume claims the member and the reader takes that volume for it. */
        public boolean satisfies(Reader reader) {
            return claims.size() == 1 && claims.get(0).satisfied().contains(reader);
        }

        public Optional<Volume> volume() {
            return claims.size() == 1 ? Optional.of(claims.get(0).volume()) : Optional.empty();
        }

        /** Whether the member has no volume, or none that its node could use. */
        public boolean lacksVolume() {
            return claims.isEmpty()
                    || claims.size() == 1 && has(Code.VOLUME_UNUSABLE)
                    || has(Code.WRONG_ZONE, Code.BEHIND_QUORUM);
        }

        /**
         * Whether nothing but the Name keeps the member from counting. Nodes never read it (kops
         * 1.36, pkg/model/components/etcdmanager/model.go), and kops update does.
         */
        boolean lacksOnlyName() {
            return claims.size() == 1
                    && reasons.stream().allMatch(reason -> reason.key().equals(LiveTags.NAME));
        }
    }

    /**
     * Whether it is proven who the members are; else the expected members are all that anything
     * names.
     */
    public boolean agreed() {
        return known.areProven();
    }

    public List<String> membersExpected() {
        return known.names();
    }

    /**
     * The lists between which nothing decides; empty where the members are proven, or lists
     * disagree.
     */
    public List<List<String>> membersPossible() {
        return known.possible();
    }

    /** The least number of members that can elect a leader and acknowledge a write. */
    public int quorum() {
        return membersExpected().size() / 2 + 1;
    }

    public int counted() {
        return (int) members.stream().filter(Member::counted).count();
    }

    public Optional<Member> member(String name) {
        return members.stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** The volumes of the members that have exactly one. */
    public List<Volume> volumes() {
        return members.stream().flatMap(member -> member.volume().stream()).toList();
    }

    /** A member as messages name it. */
    public String describe(String member) {
        return etcd + "/" + member + " of " + cluster;
    }

    /** Whether every member counts and runs, and no further volume misleads a node or kops. */
    public boolean isAtHome(Facts facts) {
        return verdict == Verdict.HEALTHY
                && nearMisses.stream().noneMatch(claim -> claim.has(Reason.Code.LEFT_OVER))
                && members.stream().noneMatch(member -> member.has(Code.DUPLICATE_NAME))
                && running(facts).size() == members.size();
    }

    /** Without a volume, the generation is only assumed. */
    public boolean isRunByProtokube() {
        return generation() == Generation.PROTOKUBE && !claims().isEmpty();
    }

    /** The members whose only volume a running node of the cluster holds. */
    public List<Member> running(Facts facts) {
        List<Member> running = new ArrayList<>();
        for (Member member : members) {
            Optional<Instance> holder = member.volume().flatMap(facts::holderOf);
            boolean isOnNode =
                    holder.filter(node -> ClusterTags.isNodeOf(cluster, node)).isPresent();
            if (isOnNode && holder.get().isRunning()) {
                running.add(member);
            }
        }
        return running;
    }

    public RunningQuorum serving(Facts facts) {
        return new RunningQuorum(facts, this);
    }

    /** Whether a node runs in the zone that holds no volume of the etcd cluster. It takes any. */
    public boolean isAwaitedIn(String zone, Facts facts) {
        List<Instance> waiting = new ArrayList<>(facts.runningNodes(cluster));
        for (Claim claim : claims()) {
            waiting.removeIf(node -> claim.volume().attachedTo().equals(Optional.of(node.id())));
        }
        return waiting.stream().anyMatch(node -> node.zone().equals(zone));
    }

    boolean isOfMember(Snapshot snapshot, String name, Facts facts) {
        return SnapshotSource.isOfMember(snapshot, cluster, new Membership(etcd, name), facts);
    }

    /** The snapshots with all of a volume that is not in its node's zone, the newest first. */
    public List<Snapshot> wholeOfStranded(String name, Facts facts) {
        Optional<Volume> stranded =
                member(name).filter(m -> m.hasOnly(Code.WRONG_ZONE)).flatMap(Member::volume);
        if (stranded.isEmpty()) {
            return List.of();
        }
        return facts.snapshotsOf(stranded.get().id()).stream()
                .filter(snapshot -> Clusters.holdsAll(facts, cluster, snapshot, stranded.get()))
                .sorted(Comparator.comparing(Snapshot::startAt).reversed())
                .toList();
    }

    /**
     * Whether a volume's etcd tag names nobody who is known to be or to have been a member. A
     * volume that was tagged by hand may name anybody.
     */
    public boolean hasUnexplainedVolume() {
        boolean isAnyByHand =
                claims().stream().anyMatch(c -> c.has(Code.TAG_MISSING) && mayBeByHand(c.volume()));
        return isAnyByHand || known.areInDoubt() || nearMisses.stream().anyMatch(Claim::isMisnamed);
    }

    private boolean mayBeByHand(Volume volume) {
        Generation ofTags = Generation.detect(cluster, List.of(volume.tags()));
        return !volume.snapshot().isEmpty() || ofTags == Generation.PROTOKUBE;
    }

    /** Whether more volumes than this one claim its member. */
    public boolean hasSeveral(Claim claim) {
        return members.stream().anyMatch(m -> m.claims().contains(claim) && m.claims().size() > 1);
    }

    /**
     * The other volumes that a reader finds with the same member in their tag. Unlike the claims of
     * a member, also where that is no member any more, or the data is another one's.
     */
    public List<Volume> twins(Claim claim) {
        Optional<String> member = Membership.claimed(claim.volume(), etcd);
        List<Volume> twins = new ArrayList<>();
        for (Claim other : claims()) {
            Volume volume = other.volume();
            boolean isSame = member.isPresent() && member.equals(Membership.claimed(volume, etcd));
            if (isSame && other != claim && Reader.isFound(volume, generation, cluster, etcd)) {
                twins.add(volume);
            }
        }
        return twins;
    }

    /** Whether the member counts, so that its volume has data or is being filled. */
    public boolean hasData(String member) {
        return member(member).filter(Member::counted).isPresent();
    }

    /**
     * Whether snapshots must bring the quorum back. Nothing is restored over volumes from which
     * etcd may serve.
     */
    public boolean lacksData() {
        if (verdict != Verdict.LOST || anew == Anew.UNTOLD) {
            return false;
        }
        Set<String> haveData = new HashSet<>();
        for (Member member : members) {
            if (member.counted() || member.hasOnly(Reason.Code.TWO_MEMBERS_ONE_NODE)) {
                haveData.add(member.name());
            }
        }
        for (Claim claim : nearMisses) {
            if (claim.lacksOnlyTags()) {
                haveData.add(claim.member());
            }
        }
        return haveData.size() < quorum();
    }

    /**
     * The members that must have a leader before any other starts: a quorum, with the newest data.
     * Empty when nothing was restored, or when fewer than a quorum have data.
     */
    public List<String> startFirst(Facts facts) {
        return new StartFirst(facts, this).members();
    }

    /** Every volume that claims a member. */
    public List<Claim> claimsOfMembers() {
        return members.stream().flatMap(member -> member.claims().stream()).toList();
    }

    /** Every volume that claims a member or is a near miss, each once. */
    public List<Claim> claims() {
        List<Claim> claims = new ArrayList<>(claimsOfMembers());
        claims.addAll(nearMisses);
        return claims;
    }

    /**
     * The volumes whose data is compared, each with the member that its etcd tag names. Where as
     * many hold data of one cluster as of another, the first one tells: that is the youngest which
     * is no copy, since a restore from S3 leaves older volumes behind.
     */
    public Map<Volume, String> tagged() {
        List<Claim> claims = new ArrayList<>(claims());
        claims.removeIf(claim -> claim.has(Reason.Code.LEFT_OVER));
        claims.sort(Comparator.comparing((Claim claim) -> claim.volume().createdAt()).reversed());
        claims.sort(Comparator.comparing(claim -> !claim.volume().snapshot().isEmpty()));
        Map<Volume, String> tagged = new LinkedHashMap<>();
        for (Claim claim : claims) {
            Membership.claimed(claim.volume(), etcd)
                    .ifPresent(member -> tagged.put(claim.volume(), member));
        }
        return tagged;
    }

    /** The volumes whose data is read by itself, since no tag names a member of today. */
    public List<Volume> strays() {
        List<Volume> strays = new ArrayList<>();
        for (Claim claim : nearMisses) {
            boolean lacksEtcdTag = !claim.volume().isTaggedFor(etcd) && !claim.has(Code.RETIRED);
            if (lacksEtcdTag || claim.has(Code.LEFT_OVER)) {
                strays.add(claim.volume());
            }
        }
        return strays;
    }

    /** The claims without those of retired volumes. */
    public List<Claim> claimsNotRetired() {
        return claims().stream().filter(claim -> !claim.has(Reason.Code.RETIRED)).toList();
    }
}
