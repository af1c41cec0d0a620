package cluster;

import account.Volume;

import cluster.EtcdCluster.Anew;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;

import tags.EtcdTag;
import tags.Generation;
import tags.Membership;
import tags.OwnTags;
import tags.Reader;
import tags.Reason;
import tags.Reason.Code;
import tags.VolumeName;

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
 * Checks whether the volumes of one etcd cluster can form a quorum. It assigns the volumes to
 * members, collects the problems of each volume, and derives the status.
 *
 * <p>The terms are those of the JSON report:
 *
 * <ul>
 *   <li>A <i>claim</i> is a volume that is tagged as a member, with its problems ({@link Reason}).
 *   <li>A <i>near miss</i> is a volume that may belong here, but is mis-tagged, untagged or
 *       retired.
 *   <li>A member is <i>counted</i> if it has exactly one volume, and that volume is usable.
 * </ul>
 *
 * <p>A member can be running without being counted, because etcd-manager reads the tags only when
 * it starts. A quorum that depends on such a member is at risk.
 */
final class EtcdJudgement {
    private final Facts facts;
    private final Ledger ledger;
    private final String etcd;
    private final Members known;
    private final int quorum;
    private final VolumeReasons reasons;

    /** The volumes that are tagged as each member, sorted by member name. */
    private final Map<String, List<Volume>> claiming = new TreeMap<>();

    private final List<Volume> nearMissVolumes = new ArrayList<>();

    EtcdJudgement(Ledger ledger, MemberZones zones, String etcd) {
        this.facts = ledger.facts();
        this.ledger = ledger;
        this.etcd = etcd;
        this.known = ledger.members(etcd);
        this.quorum = known.names().size() / 2 + 1;
        this.reasons = new VolumeReasons(ledger, zones, etcd);
    }

    EtcdCluster judge() {
        assignVolumes();
        Origins origins = origins();
        // Recreated volumes may be blank, unless an S3 backup shows that etcd has served from them.
        Optional<Instant> served = Optional.ofNullable(facts.served().get(etcd));
        BlankSuspects blanks = new BlankSuspects(origins);
        boolean haveServed = served.isPresent() && blanks.haveServedAt(served.get());
        Map<String, List<Reason>> originReasons =
                OriginReasons.of(origins, blanks, quorum, haveServed);

        Map<String, List<Claim>> claims = new LinkedHashMap<>();
        claiming.forEach((member, volumes) -> claims.put(member, claims(volumes, originReasons)));
        List<Claim> nearMisses = new ArrayList<>(claims(nearMissVolumes, originReasons));
        nearMisses.sort(Comparator.comparing(claim -> claim.volume().id()));

        Map<String, Volume> running = running(claims, nearMisses);
        Set<String> suspects =
                new Resync(origins, blanks, quorum).membersStillEmpty(running.keySet());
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
        boolean restartMayLoseQuorum =
                counted >= quorum && counted - displaced(members, nearMisses) < quorum;
        if (restartMayLoseQuorum && verdict != Verdict.AMBIGUOUS) {
            verdict = Verdict.AT_RISK;
        }
        if (verdict == Verdict.HEALTHY && isAnyUnexplainedRival(members, nearMisses)) {
            verdict = Verdict.AMBIGUOUS;
        }
        Anew anew = Anew.NO;
        if (without(running, suspects).size() < quorum) {
            anew = recreatedState(haveServed, verdict, running, blanks.suspectedOnlyByAge());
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

    /** Assigns each of the etcd cluster's volumes to a member, or to the near misses. */
    private void assignVolumes() {
        known.names().forEach(member -> claiming.put(member, new ArrayList<>()));
        ledger.volumes().stream().filter(this::isNearMiss).forEach(nearMissVolumes::add);
        nearMissVolumes.addAll(ledger.untagged(etcd));
        nearMissVolumes.addAll(ledger.unclaimedSources(etcd).values());
        for (Volume volume : ledger.tagged(etcd)) {
            String member = Ledger.claimedMember(volume, etcd);
            boolean isClaim = claiming.containsKey(member) && ledger.isOurs(volume, etcd);
            (isClaim ? claiming.get(member) : nearMissVolumes).add(volume);
        }
        for (List<Volume> claims : claiming.values()) {
            List<Volume> unseen = undiscoverableExtras(claims);
            claims.removeAll(unseen);
            nearMissVolumes.addAll(unseen);
        }
    }

    /** Whether the volume lost its etcd tag but kept its Name, or was retired. */
    private boolean isNearMiss(Volume volume) {
        if (volume.isTaggedFor(etcd)) {
            return false;
        }
        boolean isStashed = volume.tag(OwnTags.parked(EtcdTag.key(etcd))).isPresent();
        boolean isOfNoOther =
                EtcdTag.etcdsOn(volume).stream()
                        .allMatch(other -> Membership.isMistyped(volume, other));
        // The cluster in the Name may be mistyped too.
        boolean namesEtcd = VolumeName.of(volume).filter(n -> n.etcd().equals(etcd)).isPresent();
        boolean isHome = ledger.clusters().isHome(volume, ledger.cluster());
        boolean isNamed = ledger.isNamed(volume, etcd) || namesEtcd && isHome;
        return isStashed || isOfNoOther && isNamed;
    }

    /**
     * A member's volumes that neither kops nor etcd-manager finds, provided that another one is
     * found. No node mounts them, so they are not duplicates. One that only kops finds is a
     * duplicate, because {@code kops update} corrects its tags.
     */
    private List<Volume> undiscoverableExtras(List<Volume> claims) {
        List<Volume> unseen = new ArrayList<>(claims);
        unseen.removeIf(volume -> ledger.isFound(volume, etcd));
        return unseen.size() == claims.size() ? List.of() : unseen;
    }

    /**
     * Where each member's volume came from. A member without a tagged volume is represented by the
     * mis-tagged one on its node. Members with several volumes are omitted.
     */
    private Origins origins() {
        Map<String, Volume> volumes = new TreeMap<>();
        for (String member : claiming.keySet()) {
            List<Volume> claims = claiming.get(member);
            List<Volume> own = claims.isEmpty() ? heldNearMisses(member) : claims;
            if (own.size() == 1) {
                volumes.put(member, own.get(0));
            }
        }
        return Origins.of(ledger, etcd, volumes);
    }

    private List<Volume> heldNearMisses(String member) {
        List<Volume> held = new ArrayList<>(nearMissVolumes);
        held.removeIf(v -> !ledger.memberOf(v, etcd).equals(Optional.of(member)));
        held.removeIf(v -> !ledger.isHeldByNode(v));
        return held;
    }

    private List<Claim> claims(List<Volume> volumes, Map<String, List<Reason>> originReasons) {
        return volumes.stream()
                .map(v -> reasons.claim(v, originReasons.getOrDefault(v.id(), List.of())))
                .toList();
    }

    /**
     * The members that are presumably running, whatever the tags say, each with its volume. The
     * volume must be attached to a running node, and have no problem that rules out its data. A
     * node mounts only one volume per etcd cluster (etcd-manager, mounter.go), so the one with the
     * fewest problems is chosen.
     */
    private Map<String, Volume> running(Map<String, List<Claim>> claims, List<Claim> nearMisses) {
        List<Claim> held = new ArrayList<>(nearMisses);
        claims.values().forEach(held::addAll);
        held.removeIf(claim -> !ledger.isHeldByNode(claim.volume()));
        held.removeIf(claim -> isNeverUsable(claim) || hasFailed(claim));
        held.removeIf(claim -> ledger.typedTags().cannotStart(claim.volume()));
        held.sort(
                Comparator.comparing(EtcdJudgement::problemCount)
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

    private static long problemCount(Claim claim) {
        return claim.reasons().stream().filter(reason -> !reason.code().isHarmless()).count();
    }

    private static boolean isNeverUsable(Claim claim) {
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
            List<Claim> own = claims.get(name);
            Optional<Volume> volume =
                    own.size() == 1 ? Optional.of(own.get(0).volume()) : Optional.empty();
            List<Reason> problems = problems(own);
            // Compared by identity, because a record's first equals() slows the JVM's start-up.
            boolean runs = volume.isPresent() && volume.get() == running.get(name);
            boolean isUsable =
                    !empty.contains(name)
                            && problems.stream().allMatch(r -> isUsableDespite(r, runs));
            members.add(
                    new Member(name, isUsable, volume.map(Volume::zone).orElse(""), own, problems));
        }
        return members;
    }

    private static List<Reason> problems(List<Claim> claims) {
        List<Reason> problems = new ArrayList<>();
        claims.forEach(claim -> problems.addAll(claim.reasons()));
        if (claims.isEmpty()) {
            problems.add(Reason.of(Code.NO_VOLUME));
        } else if (claims.size() > 1) {
            problems.add(Reason.of(Code.DUPLICATE_MEMBER));
        }
        return problems;
    }

    /** Whether the volume is usable despite this problem. */
    private boolean isUsableDespite(Reason reason, boolean runs) {
        return switch (reason.code().counts()) {
            case ALWAYS -> true;
            case WITH_ETCD_MANAGER -> ledger.generation() != Generation.PROTOKUBE;
            case WHILE_IT_RUNS -> runs;
            case NOT_ONCE_RESTARTED, NEVER -> false;
        };
    }

    /**
     * @param serving how many members have data, and either are running or lack only the Name tag,
     *     which nodes do not read
     */
    private Verdict verdict(List<Member> members, int counted, int serving) {
        int certain =
                (int)
                        members.stream()
                                .filter(m -> m.counted() && !mayBeReplacedByUntagged(m))
                                .count();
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
     * How many members with a usable volume could be lost at a restart. A starting node mounts any
     * tagged volume in its availability zone, even an old copy or that of a removed member.
     */
    private int displaced(List<Member> members, List<Claim> nearMisses) {
        Map<String, Integer> left = new HashMap<>();
        for (Claim claim : nearMisses) {
            boolean isOfNoMember = claim.has(Code.LEFT_OVER) || claim.isMisnamed();
            if (isOfNoMember && mayBeMounted(claim.volume())) {
                left.merge(claim.volume().zone(), 1, Integer::sum);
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

    private boolean mayBeMounted(Volume volume) {
        boolean isOnOtherMachine =
                facts.holderOf(volume).isPresent() && !ledger.nodes().holds(volume);
        boolean mayAttach =
                ledger.nodes().holds(volume)
                        || Reader.NODE_IAM.finds(volume, ledger.cluster(), etcd);
        return !volume.isInError()
                && !isOnOtherMachine
                && mayAttach
                && ledger.isFoundByNodes(volume, etcd);
    }

    /** Whether a member's node finds a second volume, which no removal of a member explains. */
    private boolean isAnyUnexplainedRival(List<Member> members, List<Claim> nearMisses) {
        for (Claim claim : nearMisses) {
            Volume volume = claim.volume();
            boolean isUnexplained =
                    claim.isMisnamed() && !new Removals(ledger, etcd).explain(volume);
            boolean isInZone = members.stream().anyMatch(m -> m.zone().equals(volume.zone()));
            if (isUnexplained && isInZone && mayBeMounted(volume)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a restart would mount an old copy, because the member's current volume has lost its
     * tags.
     */
    private boolean isOutdated(Member member) {
        Optional<Volume> free = member.volume().filter(Volume::isFree);
        return free.isPresent()
                && ledger.isInTheWay(free.get(), new Membership(etcd, member.name()));
    }

    /** Whether the member's tagged volume is detached, and an untagged one may have replaced it. */
    private boolean mayBeReplacedByUntagged(Member member) {
        if (member.volume().filter(Volume::isFree).isEmpty()) {
            return false;
        }
        for (Volume untagged : ledger.untagged(etcd)) {
            boolean isUsedInZone =
                    ledger.isHeldByNode(untagged) && untagged.zone().equals(member.zone());
            if (isUsedInZone || ledger.mayBeOutdated(member.volume().get(), untagged)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the member list is unconfirmed, or untagged volumes could complete a quorum. */
    private boolean areMembersInDoubt(int certain) {
        if (known.areInDoubt()) {
            return true;
        }
        return certain < quorum && certain + ledger.untagged(etcd).size() >= quorum;
    }

    /**
     * Whether etcd serves from recreated volumes, as it does after a restore from S3. The result is
     * {@code UNTOLD} if a quorum of them may hold data, but no backup confirms it.
     *
     * @param suspectByAge members whose volumes are suspected to be blank only because of their
     *     creation time
     */
    private Anew recreatedState(
            boolean haveServed,
            Verdict verdict,
            Map<String, Volume> running,
            Set<String> suspectByAge) {
        if (haveServed) {
            return Anew.SERVED;
        }
        Set<String> mayHaveData = new HashSet<>(suspectByAge);
        running.forEach((member, volume) -> {
            if (!facts.isBlank(volume.id())) {
                mayHaveData.add(member);
            }
        });
        return verdict == Verdict.LOST && mayHaveData.size() >= quorum ? Anew.UNTOLD : Anew.NO;
    }

    /** What this check cannot verify. The list is shorter if every member's data was read. */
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
