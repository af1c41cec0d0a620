package restore;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.Generation;
import cluster.Ledger;
import cluster.LiveTags;
import cluster.Membership;
import cluster.OwnTags;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.Reason.Code;
import cluster.ReportCode;
import cluster.Trace;
import cluster.Volume;
import cluster.VolumeName;

import restore.MemberEvidence.Finding;

import sets.Labels;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which tags fix one cluster's etcd volumes for their readers, or why tags must not be changed. All
 * fixes are made or none, since tags are right only together. The changes are tried on the facts
 * first. A volume that would then be claimed twice, be in a wrong place or rest on a guess is
 * refused. What tags cannot fix, such as a volume that is gone, is no reason to refuse.
 */
public final class TagFixes {
    /** Somebody's word for what one volume holds. */
    public record ByHand(String volume, String etcd, String member) {}

    /** The changes of one volume and what proves them. */
    public record Fix(
            Volume volume,
            String etcd,
            String member,
            List<PlannedChange> changes,
            String evidence) {}

    private final Facts facts;
    private final String cluster;
    private final Optional<ByHand> byHand;
    private final Set<String> wanted;
    private final Clusters clusters;
    private final Ledger ledger;
    private final List<EtcdCluster> before;
    private final MemberLists lists;

    /** By volume. */
    private final Map<String, Fix> fixes = new LinkedHashMap<>();

    /** By volume. */
    private final Map<String, List<Problem>> refusals = new LinkedHashMap<>();

    private final List<EtcdCluster> after;

    /** The same, where the cluster may be judged already. */
    TagFixes(QuorumJudgement judgement, Set<String> wanted, Optional<ByHand> byHand) {
        this.clusters = judgement.clusters();
        this.facts = clusters.facts();
        this.ledger = judgement.ledger();
        this.cluster = ledger.cluster();
        this.byHand = byHand;
        this.wanted = wanted;
        this.before = judgement.judge(Set.of());
        this.lists = new MemberLists(ledger, before);
        if (byHand.isPresent()) {
            fixNamed(byHand.get());
        } else {
            volumes().forEach(this::fix);
            leaveCopies(judgement);
        }
        makeRoom();
        refuseBesideHalfARestore();
        this.after = judgement.at(PlannedChange.applied(changes(), facts)).judge(Set.of());
        after.forEach(this::check);
        after.forEach(this::refuseTwins);
    }

    /**
     * @param wanted the etcd clusters that are meant; empty: all
     */
    public static TagFixes of(
            Facts facts,
            String cluster,
            Optional<Generation> asked,
            Set<String> wanted,
            Optional<ByHand> byHand) {
        return new TagFixes(
                new QuorumJudgement(new Clusters(facts), cluster, asked), wanted, byHand);
    }

    Proposal proposal() {
        return new Proposal(Proposal.Kind.FIX_TAGS, facts, cluster, plan(), refusals(), words());
    }

    /** The command that makes these fixes, with its options. */
    private List<String> words() {
        List<String> words = new ArrayList<>(List.of("fix-tags", "--cluster", cluster));
        if (byHand.isEmpty()) {
            wanted.forEach(etcd -> words.addAll(List.of("--etcd", etcd)));
            return words;
        }
        ByHand named = byHand.get();
        words.addAll(List.of("--volume", named.volume));
        words.addAll(List.of("--etcd", named.etcd, "--member", named.member));
        return words;
    }

    /** In the order of this plan no member is ever claimed twice. */
    public Plan plan() {
        return new Plan(changes());
    }

    public List<Problem> refusals() {
        Set<Problem> all = new LinkedHashSet<>();
        refusals.values().forEach(all::addAll);
        return List.copyOf(all);
    }

    public List<Fix> fixes() {
        return List.copyOf(fixes.values());
    }

    /** The fixes that nothing speaks against, so that each may be made by itself. */
    public List<Fix> sound() {
        return fixes().stream().filter(fix -> !refusals.containsKey(fix.volume.id())).toList();
    }

    /** What the volumes would be once it is done. */
    public List<EtcdCluster> after() {
        return after;
    }

    private boolean isWanted(String etcd) {
        return wanted.isEmpty() || wanted.contains(etcd);
    }

    /**
     * Tags are removed first: between two calls a volume may match too little, never two members.
     */
    private List<PlannedChange> changes() {
        List<PlannedChange> changes = new ArrayList<>();
        for (Action action : List.of(Action.UNTAG, Action.TAG)) {
            for (Fix fix : fixes.values()) {
                fix.changes.stream().filter(c -> c.action() == action).forEach(changes::add);
            }
        }
        return changes;
    }

    private void refuse(ReportCode code, String volume, String summary, String hint) {
        refuse(volume, Problem.error(code, volume, summary, hint));
    }

    private void refuse(ReportCode code, String volume, String summary) {
        refuse(volume, Problem.error(code, volume, summary));
    }

    private void refuse(Reason reason, String volume, String who) {
        refuse(volume, Problem.error(reason, volume, who + ": " + reason.sentence()));
    }

    private void refuse(String volume, Problem refusal) {
        refusals.computeIfAbsent(volume, id -> new ArrayList<>()).add(refusal);
    }

    /**
     * Every volume that the judgement speaks of, each once. What a removed member left needs no
     * tags.
     */
    private Set<Volume> volumes() {
        Set<Volume> volumes = new LinkedHashSet<>();
        for (EtcdCluster etcd : before) {
            for (Claim claim : etcd.claims()) {
                if (isWanted(etcd.etcd()) && !claim.has(Code.LEFT_OVER)) {
                    volumes.add(claim.volume());
                }
            }
        }
        return volumes;
    }

    private void fixNamed(ByHand named) {
        Optional<Volume> volume = facts.volume(named.volume()).filter(Volume::exists);
        if (volume.isPresent()) {
            fix(volume.get());
        } else {
            String summary = "the volume was not found in this region";
            refuse(ProblemCode.VOLUME_UNSEEN, named.volume(), summary);
        }
    }

    private void fix(Volume volume) {
        Trace trace = Trace.of(volume);
        if (byHand.isEmpty() && trace.isParked() && !EtcdTag.isOn(volume)) {
            return; // it was retired, and nobody misses it
        }
        Finding finding = evidence(volume);
        boolean isReplaced = finding.membership().filter(this::isReplaced).isPresent();
        boolean isOffered = byHand.isPresent() || Clusters.isUntagged(volume) && !isReplaced;
        if (!isOffered && isSpare(volume, finding.membership())) {
            return;
        }
        if (isOfRestore(trace)) {
            return;
        }
        refuseForCluster(volume);
        if (finding.code().isPresent()) {
            refuse(
                    finding.code().get(),
                    volume.id(),
                    "cannot identify the volume's member: " + finding.because(),
                    byHandInstead(volume));
        }
        Optional<Membership> member = finding.membership();
        if (!refusals.containsKey(volume.id())
                && member.filter(of -> isWanted(of.etcd())).isPresent()) {
            fix(volume, member.get(), finding.because());
        }
    }

    private Finding evidence(Volume volume) {
        MemberEvidence evidence = new MemberEvidence(ledger, volume, lists);
        if (byHand.isPresent()) {
            ByHand named = byHand.get();
            return evidence.byHand(new Membership(named.etcd(), named.member()));
        }
        return evidence.found();
    }

    /**
     * A copy may lack what its member has acknowledged since. Where the others are a quorum without
     * it, the member rejoins on an empty volume.
     */
    private void leaveCopies(QuorumJudgement judgement) {
        for (Fix fix : fixes()) {
            boolean isUsed = EtcdTag.isOn(fix.volume) || fix.volume.attachedTo().isPresent();
            if (isUsed || !fix.volume.snapshot().startsWith("vol-")) {
                continue; // what tools put in the place of a volume is made from a snapshot
            }
            fixes.remove(fix.volume.id());
            Facts without = PlannedChange.applied(changes(), facts);
            for (EtcdCluster etcd : judgement.at(without).judge(Set.of(fix.etcd))) {
                if (etcd.counted() < etcd.quorum()) {
                    fixes.put(fix.volume.id(), fix);
                }
            }
        }
    }

    /** A restore, or its rollback, gives its volumes their tags itself. */
    private boolean isOfRestore(Trace trace) {
        String id = trace.volume().id();
        String hint =
                "use restore-volume --rollback to re-tag a retired volume, or re-run"
                        + " restore-volume to finish the restore";
        if (trace.isParked()) {
            String retired = "a restore retired the volume and stashed its discovery tags on it";
            refuse(Code.RETIRED, id, retired, hint);
            return true;
        }
        // A rollback ends where a node has gone on with the volume.
        boolean isBeingRolledBack =
                trace.isRolledBack()
                        && EtcdTag.isOn(trace.volume())
                        && !ledger.isHeldByNode(trace.volume());
        if (isBeingRolledBack || trace.isInert()) {
            refuse(ProblemCode.INERT, id, ProblemCode.INERT.sentence(), hint);
            return true;
        }
        return false;
    }

    private static String byHandInstead(Volume volume) {
        return "if you know the member, specify it: --volume "
                + volume.id()
                + " --etcd ETCD --member MEMBER";
    }

    /**
     * Whether nobody needs the volume: it claims no member, and the member whose data it may hold
     * counts without it. Where nothing names that member, all members must count.
     */
    private boolean isSpare(Volume volume, Optional<Membership> of) {
        for (EtcdCluster etcd : before) {
            boolean isMeant =
                    of.isPresent()
                            ? of.get().etcd().equals(etcd.etcd())
                            : holds(etcd.nearMisses(), volume);
            for (Member member : etcd.members()) {
                boolean isIts = of.isEmpty() || of.get().member().equals(member.name());
                boolean isMissing = isMeant && isIts && !member.counted();
                if (isMissing || holds(member.claims(), volume)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Whether the member runs on another volume, which a quorum fills. */
    private boolean isReplaced(Membership of) {
        return before.stream()
                .anyMatch(
                        e -> e.etcd().equals(of.etcd()) && e.serving(facts).isFilled(of.member()));
    }

    private static boolean holds(List<Claim> claims, Volume volume) {
        return claims.stream().anyMatch(claim -> claim.volume().id().equals(volume.id()));
    }

    private void refuseForCluster(Volume volume) {
        List<String> named = Clusters.evidence(volume);
        boolean isAtHome = clusters.isHome(volume, cluster);
        boolean namesAnother = clusters.namesAnother(volume, cluster);
        if (namesAnother || !named.isEmpty() && !isAtHome) {
            refuse(Reason.of(Code.FOREIGN_CLUSTER), volume.id(), "not exclusive to " + cluster);
        } else if (!isAtHome && byHand.isEmpty()) {
            refuse(
                    ProblemCode.CLUSTER_UNPROVEN,
                    volume.id(),
                    ProblemCode.CLUSTER_UNPROVEN.sentence(),
                    byHandInstead(volume));
        }
    }

    private void fix(Volume volume, Membership membership, String because) {
        MemberLists.Proof list = lists.of(membership.etcd());
        String who = membership + " of " + cluster;
        if (list.missing().isPresent()) {
            refuse(
                    list.missing().get(),
                    volume.id(),
                    who + ": cannot determine the member list of " + membership.etcd(),
                    ProblemCode.MEMBERS_UNPROVEN.remedy());
            return;
        }
        if (!list.members().contains(membership.member())) {
            String key = EtcdTag.key(membership.etcd());
            refuse(Reason.of(Code.MEMBER_NOT_IN_LIST, key), volume.id(), who);
            return;
        }
        EtcdTag right = new EtcdTag(membership.etcd(), membership.member(), list.members());
        List<PlannedChange> changes = changes(volume, right);
        if (!changes.isEmpty()) {
            String evidence =
                    who
                            + ": identified from "
                            + because
                            + ". Member list "
                            + String.join(",", list.members())
                            + " taken from "
                            + list.by();
            fixes.put(
                    volume.id(), new Fix(volume, right.etcd(), right.member(), changes, evidence));
            refuseForWhatItIs(volume, right);
        }
    }

    private List<PlannedChange> changes(Volume volume, EtcdTag right) {
        Map<String, String> wrongKeys = new TreeMap<>(volume.tags());
        wrongKeys.keySet().removeIf(key -> !EtcdTag.isKey(key) || key.equals(right.key()));
        Map<String, String> wrong =
                new TreeMap<>(LiveTags.required(before.get(0).generation(), cluster, right));
        if (Trace.of(volume).isRolledBack() && ledger.isHeldByNode(volume)) {
            wrong.put(OwnTags.STATE, OwnTags.LIVE);
        }
        wrong.entrySet().removeIf(tag -> volume.hasTag(tag.getKey(), tag.getValue()));
        List<PlannedChange> changes = new ArrayList<>();
        if (!wrongKeys.isEmpty()) {
            changes.add(
                    PlannedChange.untag(
                            volume, right.etcd(), right.member(), "WRONG_ETCD_KEY", wrongKeys));
        }
        if (!wrong.isEmpty()) {
            boolean areThere = volume.tags().keySet().containsAll(wrong.keySet());
            String reason = areThere ? "TAG_WRONG_VALUE" : "TAG_MISSING";
            changes.add(PlannedChange.tag(volume, right.etcd(), right.member(), reason, wrong));
        }
        return changes;
    }

    /**
     * The volumes of a restore that is under way, or of its rollback, get their tags from
     * restore-volume alone.
     */
    private void refuseBesideHalfARestore() {
        for (EtcdCluster etcd : before) {
            List<Fix> of = fixes().stream().filter(f -> f.etcd.equals(etcd.etcd())).toList();
            if (of.isEmpty()) {
                continue;
            }
            Optional<String> restore = new InterruptedDiscard(ledger, etcd).restore();
            if (restore.isPresent()) {
                Problem refusal = InterruptedDiscard.refusal(restore.get(), etcd);
                of.forEach(fix -> refuse(fix.volume.id(), refusal));
            }
        }
    }

    private void refuseForWhatItIs(Volume volume, EtcdTag right) {
        String who = right.etcd() + "/" + right.member() + " of " + cluster;
        Optional<String> named = VolumeName.of(volume).map(VolumeName::etcd);
        boolean isKnown = QuorumJudgement.KNOWN_ETCDS.contains(right.etcd());
        if (!isKnown && !named.equals(Optional.of(right.etcd()))) {
            refuse(
                    ProblemCode.UNKNOWN_ETCD,
                    volume.id(),
                    who + ": kops has no etcd cluster with this name, and no Name tag confirms it",
                    "if the tag key is mistyped, specify the etcd cluster: --volume "
                            + volume.id()
                            + " --etcd ETCD --member MEMBER");
        }
        if (!volume.isReadable()) {
            refuse(Reason.of(Code.NOT_READY), volume.id(), who);
        }
        Facts fixed = PlannedChange.applied(fixes.get(volume.id()).changes, facts);
        Set<String> keys = fixed.volume(volume.id()).orElseThrow().tags().keySet();
        long tags = keys.stream().filter(key -> !key.startsWith("aws:")).count();
        if (tags > Labels.MOST_TAGS) {
            String has =
                    ": the volume would have " + tags + " tags, but EC2 allows " + Labels.MOST_TAGS;
            refuse(ProblemCode.TAG_LIMIT, volume.id(), who + has);
        }
    }

    /**
     * A volume may move from one member to another that a second changed volume still claims, or
     * the second one may get the member that it leaves. Then the first volume loses its tag before
     * it gets the new one. Else the two would for an instant claim the same member.
     */
    private void makeRoom() {
        for (Fix fix : fixes()) {
            String now = Membership.claimed(fix.volume, fix.etcd).orElse("");
            boolean leaves = lists.isMember(fix.etcd, now) && !now.equals(fix.member);
            if (leaves && isTaken(fix, now)) {
                List<PlannedChange> changes = withRoom(fix, EtcdTag.key(fix.etcd));
                fixes.put(
                        fix.volume.id(),
                        new Fix(fix.volume, fix.etcd, fix.member, changes, fix.evidence));
            }
        }
    }

    /**
     * Whether another volume that is fixed claims the member now, or is to claim the former one.
     */
    private boolean isTaken(Fix fix, String former) {
        for (Fix other : fixes()) {
            Optional<String> claimed = Membership.claimed(other.volume, fix.etcd);
            boolean isOther = other != fix && other.etcd.equals(fix.etcd);
            boolean isMet = claimed.equals(Optional.of(fix.member)) || other.member.equals(former);
            if (isOther && isMet) {
                return true;
            }
        }
        return false;
    }

    private static List<PlannedChange> withRoom(Fix fix, String key) {
        Map<String, String> off = new TreeMap<>(Map.of(key, fix.volume.tags().get(key)));
        Map<String, String> set = new TreeMap<>();
        for (PlannedChange change : fix.changes) {
            if (change.action() == Action.UNTAG) {
                off.putAll(change.before());
            } else {
                set.putAll(change.after());
            }
        }
        Map<String, String> left = new TreeMap<>(fix.volume.tags());
        left.keySet().removeAll(off.keySet());
        Volume without = fix.volume.withTags(left);
        return List.of(
                PlannedChange.untag(fix.volume, fix.etcd, fix.member, "WRONG_ETCD_KEY", off),
                PlannedChange.tag(without, fix.etcd, fix.member, "TAG_WRONG_VALUE", set));
    }

    /**
     * Compares the outcome with what must be. For a volume named by hand only its own member is
     * looked at.
     */
    private void check(EtcdCluster etcd) {
        if (!isWanted(etcd.etcd())) {
            return;
        }
        for (Member member : etcd.members()) {
            String who = etcd.describe(member.name());
            boolean isFixed =
                    member.claims().stream().anyMatch(c -> fixes.containsKey(c.volume().id()));
            if (isFixed || byHand.isEmpty()) {
                member.claims().forEach(claim -> check(claim, member, who));
            }
            // The tags of others move no volume. They only show that its node is elsewhere, or
            // holds another one too.
            boolean isShown =
                    !isFixed
                            && (member.hasOnly(Code.WRONG_ZONE)
                                    || member.hasOnly(Code.TWO_MEMBERS_ONE_NODE));
            if (!member.counted() && !isShown && wasCounted(etcd.etcd(), member.name())) {
                String worse = " would no longer have a usable volume: " + member.reasons();
                fixes.keySet().forEach(id -> refuse(ProblemCode.WOULD_WORSEN, id, who + worse));
            }
        }
    }

    /** Nodes go by the tag, also where data shows that the other volume is of another member. */
    private void refuseTwins(EtcdCluster etcd) {
        for (Claim claim : etcd.claims()) {
            String id = claim.volume().id();
            boolean isAccepted = fixes.containsKey(id) && !refusals.containsKey(id);
            if (isAccepted && !etcd.twins(claim).isEmpty()) {
                refuse(Reason.of(Code.DUPLICATE_MEMBER), id, etcd.etcd() + "/" + claim.member());
            }
        }
    }

    private void check(Claim claim, Member member, String who) {
        String id = claim.volume().id();
        if (refusals.containsKey(id)) {
            return;
        }
        if (member.has(Code.DUPLICATE_MEMBER)) {
            refuse(Reason.of(Code.DUPLICATE_MEMBER), id, who);
        }
        boolean isFixed = fixes.containsKey(id);
        for (Reason reason : claim.reasons()) {
            boolean isWrong =
                    switch (reason.code().tags()) {
                        case MEND -> isFixed || byHand.isEmpty();
                        case HARM ->
                                isFixed
                                        && !member.counted()
                                        && !wasSo(reason, id)
                                        && !isToBeFilled(reason, claim)
                                        && !isOutOfReach(reason, claim);
                        case NO_HELP -> false;
                    };
            if (isWrong) {
                refuse(reason, id, who);
            }
        }
    }

    /**
     * Whether nodes find the volume now, with the same reason against it. Then the name that its
     * data proves does no harm.
     */
    private boolean wasSo(Reason reason, String volume) {
        if (!facts.contents().containsKey(volume)) {
            return false;
        }
        for (EtcdCluster was : before) {
            for (Claim claim : was.claims()) {
                boolean isSame = claim.volume().id().equals(volume);
                if (isSame && !claim.satisfied().isEmpty() && claim.reasons().contains(reason)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a restore made the volume empty, and the quorum runs that fills it. */
    private boolean isToBeFilled(Reason reason, Claim claim) {
        if (reason.code() != Code.BLANK_SUSPECT || !OwnTags.isMadeEmpty(claim.volume())) {
            return false;
        }
        return after.stream()
                .filter(etcd -> etcd.claims().contains(claim))
                .anyMatch(etcd -> etcd.serving(facts).isQuorumWithout(claim.member()));
    }

    /**
     * No node can take what was left in a zone without one. With its tags, a set can bring it to
     * its node.
     */
    private boolean isOutOfReach(Reason reason, Claim claim) {
        Volume volume = claim.volume();
        if (facts.hasNodeIn(cluster, volume.zone())) {
            return false;
        }
        boolean isOfPlace = Set.of(Code.WRONG_ZONE, Code.BEHIND_QUORUM).contains(reason.code());
        return isOfPlace && claim.has(Code.WRONG_ZONE) && facts.memberByData(volume).isPresent();
    }

    private boolean wasCounted(String etcd, String name) {
        return before.stream().anyMatch(was -> was.etcd().equals(etcd) && was.hasData(name));
    }
}
