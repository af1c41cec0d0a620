package cluster;

import cluster.EtcdCluster.Anew;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Members.Known;
import cluster.Reason.Code;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Judges one etcd cluster: which volume claims which member, what speaks against each, which
 * members run, and whether those that count are a quorum.
 */
final class EtcdJudgement {
    private final Facts facts;
    private final Ledger ledger;
    private final String etcd;
    private final Members known;
    private final int quorum;
    private final VolumeReasons reasons;

    /** By member, in the order of their names. */
    private final Map<String, List<Volume>> claiming = new TreeMap<>();

    private final List<Volume> near = new ArrayList<>();

    EtcdJudgement(Ledger ledger, MemberZones zones, String etcd) {
        this.facts = ledger.facts();
        this.ledger = ledger;
        this.etcd = etcd;
        this.known = ledger.members(etcd);
        this.quorum = known.names().size() / 2 + 1;
        this.reasons = new VolumeReasons(ledger, zones, etcd);
    }

    EtcdCluster judge() {
        sortVolumes();
        Origins origins = origins();
        Optional<Instant> served = Optional.ofNullable(facts.served().get(etcd));
        boolean haveServed =
                served.isPresent() && origins.haveServed(served.get(), known.names().size());
        Map<String, List<Reason>> ofOrigin = origins.reasons(quorum, haveServed);

        Map<String, List<Claim>> claims = new LinkedHashMap<>();
        claiming.forEach((member, volumes) -> claims.put(member, claims(volumes, ofOrigin)));
        List<Claim> nearMisses = new ArrayList<>(claims(near, ofOrigin));
        nearMisses.sort(Comparator.comparing(claim -> claim.volume().id()));

        Map<String, Volume> running = running(claims, nearMisses);
        Set<String> suspects = origins.unfilled(running.keySet(), quorum);
        Set<String> empty = haveServed ? Set.of() : suspects;
        List<Member> members = members(claims, running, empty);
        Set<String> atRisk = without(running, empty);
        for (Member member : members) {
            if (!empty.contains(member.name()) && member.lacksOnlyName()) {
                atRisk.add(member.name());
            }
        }
        int counted = (int) members.stream().filter(Member::counted).count();
        Verdict verdict = verdict(members, counted, atRisk.size());
        if (counted >= quorum && counted - displaced(members, nearMisses) < quorum) {
            verdict = verdict == Verdict.AMBIGUOUS ? verdict : Verdict.AT_RISK;
        }
        Anew anew = Anew.NO;
        if (without(running, suspects).size() < quorum) {
            anew = anew(haveServed, verdict, running, origins.suspectByAge());
        }
        return new EtcdCluster(
                ledger.cluster(),
                etcd,
                verdict,
                ledger.generation(),
                known,
                members,
                nearMisses,
                anew,
                cannotProve(members));
    }

    /** Each volume claims a member, or nearly belongs here. */
    private void sortVolumes() {
        known.names().forEach(member -> claiming.put(member, new ArrayList<>()));
        for (Volume volume : ledger.volumes()) {
            if (isNearMiss(volume)) {
                near.add(volume);
            }
        }
        near.addAll(ledger.untagged(etcd));
        near.addAll(ledger.unclaimedSources(etcd).values());
        for (Volume volume : ledger.tagged(etcd)) {
            String member = Ledger.claimedMember(volume, etcd);
            boolean isClaim = claiming.containsKey(member) && ledger.isOurs(volume, etcd);
            (isClaim ? claiming.get(member) : near).add(volume);
        }
        for (List<Volume> claims : claiming.values()) {
            List<Volume> unseen = unseenBesideFound(claims);
            claims.removeAll(unseen);
            near.addAll(unseen);
        }
    }

    /** Whether the volume lost its etcd tag but kept its Name, or was retired. */
    private boolean isNearMiss(Volume volume) {
        if (volume.isTaggedFor(etcd)) {
            return false;
        }
        boolean isParked = volume.tag(OwnTags.parked(EtcdTag.key(etcd))).isPresent();
        boolean isOfNoOther =
                EtcdTag.etcdsOn(volume).stream()
                        .allMatch(other -> QuorumJudgement.isMistyped(volume, other));
        return isParked || isOfNoOther && ledger.isNamed(volume, etcd);
    }

    /**
     * Of several volumes that claim one member, those that no reader finds beside a found one. They
     * are no duplicates. `kops update` counts as a reader, since it corrects tags.
     */
    private List<Volume> unseenBesideFound(List<Volume> claims) {
        List<Volume> unseen = new ArrayList<>(claims);
        unseen.removeIf(volume -> ledger.isFound(volume, etcd));
        return unseen.size() == claims.size() ? List.of() : unseen;
    }

    /** Of each member that one volume claims, or that a node runs on a volume that nearly does. */
    private Origins origins() {
        Map<String, Volume> volumes = new TreeMap<>();
        for (String member : claiming.keySet()) {
            List<Volume> claims = claiming.get(member);
            List<Volume> own = claims.isEmpty() ? heldNearMisses(member) : claims;
            if (own.size() == 1) {
                volumes.put(member, own.get(0));
            }
        }
        return new Origins(ledger, etcd, volumes);
    }

    private List<Volume> heldNearMisses(String member) {
        List<Volume> held = new ArrayList<>(near);
        held.removeIf(v -> !ledger.memberOf(v, etcd).equals(Optional.of(member)));
        held.removeIf(v -> !ledger.isHeldByNode(v));
        return held;
    }

    private List<Claim> claims(List<Volume> volumes, Map<String, List<Reason>> ofOrigin) {
        List<Claim> claims = new ArrayList<>();
        for (Volume volume : volumes) {
            claims.add(reasons.claim(volume, ofOrigin.getOrDefault(volume.id(), List.of())));
        }
        return claims;
    }

    /**
     * The members that run now, whatever the tags say: each with the volume that a running node
     * holds, and against whose data nothing speaks. A node mounts one volume of an etcd cluster,
     * also when it holds more (etcd-manager, mounter.go).
     */
    private Map<String, Volume> running(Map<String, List<Claim>> claims, List<Claim> nearMisses) {
        List<Claim> held = new ArrayList<>(nearMisses);
        claims.values().forEach(held::addAll);
        held.removeIf(claim -> !ledger.isHeldByNode(claim.volume()));
        held.removeIf(claim -> isNoMember(claim) || hasFailed(claim));
        held.sort(
                Comparator.comparing(EtcdJudgement::faults)
                        .thenComparing(claim -> claim.volume().id()));
        Map<String, Volume> running = new TreeMap<>();
        Set<String> nodes = new HashSet<>();
        for (Claim claim : held) {
            Volume volume = claim.volume();
            Optional<String> member = ledger.memberOf(volume, etcd);
            boolean isFirst = member.isPresent() && !running.containsKey(member.get());
            if (isFirst && nodes.add(volume.attachedTo().orElseThrow())) {
                running.put(member.get(), volume);
            }
        }
        return running;
    }

    /** EC2 may never detach a failed volume, so it can be attached although it is retired. */
    private boolean hasFailed(Claim claim) {
        return facts.health(claim.volume()).isLost()
                || claim.has(Code.RETIRED) && claim.volume().isDetaching();
    }

    private static long faults(Claim claim) {
        return claim.reasons().stream().filter(reason -> !reason.code().isHarmless()).count();
    }

    private static boolean isNoMember(Claim claim) {
        return claim.reasons().stream().anyMatch(r -> r.code().counts() == Reason.Counts.NEVER);
    }

    private static Set<String> without(Map<String, Volume> running, Set<String> members) {
        Set<String> left = new HashSet<>(running.keySet());
        left.removeAll(members);
        return left;
    }

    /**
     * @param empty members whose volumes hold no data yet
     */
    private List<Member> members(
            Map<String, List<Claim>> claims, Map<String, Volume> running, Set<String> empty) {
        List<Member> members = new ArrayList<>();
        for (String name : claims.keySet()) {
            List<Claim> of = claims.get(name);
            Optional<Volume> volume =
                    of.size() == 1 ? Optional.of(of.get(0).volume()) : Optional.empty();
            List<Reason> against = against(of);
            // equals() would make every start slower
            boolean runs = volume.isPresent() && volume.get() == running.get(name);
            boolean counts =
                    !empty.contains(name) && against.stream().allMatch(r -> counts(r, runs));
            members.add(new Member(name, counts, volume.map(Volume::zone).orElse(""), of, against));
        }
        return members;
    }

    private static List<Reason> against(List<Claim> claims) {
        List<Reason> against = new ArrayList<>();
        claims.forEach(claim -> against.addAll(claim.reasons()));
        if (claims.isEmpty()) {
            against.add(Reason.of(Code.NO_VOLUME));
        } else if (claims.size() > 1) {
            against.add(Reason.of(Code.DUPLICATE_MEMBER));
        }
        return against;
    }

    /** Whether a member counts all the same. */
    private boolean counts(Reason reason, boolean runs) {
        return switch (reason.code().counts()) {
            case ALWAYS -> true;
            case WITH_ETCD_MANAGER -> ledger.generation() != Generation.PROTOKUBE;
            case WHILE_IT_RUNS -> runs;
            case NOT_ONCE_RESTARTED, NEVER -> false;
        };
    }

    /**
     * @param serving how many members have data, and run or are found by nodes though not by kops
     */
    private Verdict verdict(List<Member> members, int counted, int serving) {
        int certain =
                (int) members.stream().filter(m -> m.counted() && !isBesideUntagged(m)).count();
        boolean hasDuplicates = members.stream().anyMatch(m -> m.has(Code.DUPLICATE_MEMBER));
        if (hasDuplicates || areMembersInDoubt(certain)) {
            return Verdict.AMBIGUOUS;
        }
        if (counted < quorum) {
            return serving < quorum ? Verdict.LOST : Verdict.AT_RISK;
        }
        return counted < members.size() ? Verdict.DEGRADED : Verdict.HEALTHY;
    }

    /**
     * How many members a restart could leave without a node. One that starts takes any volume of
     * its zone, also what removed members have left there.
     */
    private int displaced(List<Member> members, List<Claim> nearMisses) {
        Map<String, Integer> left = new HashMap<>();
        for (Claim claim : nearMisses) {
            boolean isOfRemoved = claim.has(Code.LEFT_OVER, Code.MEMBER_NOT_IN_LIST);
            Volume volume = claim.volume();
            boolean isOnOtherMachine =
                    facts.holderOf(volume).isPresent() && !ledger.nodes().holds(volume);
            boolean mayAttach =
                    ledger.nodes().holds(volume)
                            || Reader.NODE_IAM.finds(volume, ledger.cluster(), etcd);
            boolean mayBeTaken = !volume.isInError() && !isOnOtherMachine && mayAttach;
            if (isOfRemoved && mayBeTaken && ledger.isFoundByNodes(volume, etcd)) {
                left.merge(volume.zone(), 1, Integer::sum);
            }
        }
        int displaced = 0;
        for (Member member : members) {
            if (member.counted() && isOutdated(member)) {
                displaced++;
            } else if (member.counted() && left.getOrDefault(member.zone(), 0) > 0) {
                left.merge(member.zone(), -1, Integer::sum);
                displaced++;
            }
        }
        return displaced;
    }

    /** Whether a restart takes an old copy, since the member's own volume has lost its tags. */
    private boolean isOutdated(Member member) {
        Optional<Volume> free = member.volume().filter(Volume::isFree);
        return free.isPresent()
                && ledger.isInTheWay(free.get(), new Membership(etcd, member.name()));
    }

    /** A node may have gone on with a volume that lost its tags, while an old copy has them. */
    private boolean isBesideUntagged(Member member) {
        if (member.volume().filter(Volume::isFree).isEmpty()) {
            return false;
        }
        for (Volume untagged : ledger.untagged(etcd)) {
            boolean isRun = ledger.isHeldByNode(untagged) && untagged.zone().equals(member.zone());
            if (isRun || ledger.mayBeOutdated(member.volume().get(), untagged)) {
                return true;
            }
        }
        return false;
    }

    /** Volumes without tags may be the members that a quorum lacks. */
    private boolean areMembersInDoubt(int certain) {
        if (known.known() == Known.DISPUTED || known.known() == Known.UNDECIDED) {
            return true;
        }
        return certain < quorum && certain + ledger.untagged(etcd).size() >= quorum;
    }

    /**
     * @param suspectByAge members whose volumes may hold data, whether a node holds these or not
     */
    private Anew anew(
            boolean haveServed,
            Verdict verdict,
            Map<String, Volume> running,
            Set<String> suspectByAge) {
        if (haveServed) {
            return Anew.SERVED;
        }
        Set<String> untold = new HashSet<>(suspectByAge);
        running.forEach(
                (member, volume) -> {
                    if (!facts.isBlank(volume.id())) {
                        untold.add(member);
                    }
                });
        return verdict == Verdict.LOST && untold.size() >= quorum ? Anew.UNTOLD : Anew.NO;
    }

    /** Where the data of every member was read, less is left to prove. */
    private List<String> cannotProve(List<Member> members) {
        List<String> all = QuorumJudgement.CANNOT_PROVE;
        for (Member member : members) {
            Optional<Volume> volume = member.volume();
            if (volume.isEmpty() || !facts.isKnown(volume.get(), Content.Kind.SOUND)) {
                return all;
            }
        }
        return all.subList(QuorumJudgement.SETTLED_BY_DATA, all.size());
    }
}
