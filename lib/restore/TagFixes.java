package restore;

import account.Trace;
import account.Volume;

import cluster.Clusters;
import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Ledger;
import cluster.NewerData;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import cluster.QuorumJudgement;
import cluster.StrippedVolumes;

import report.Problem;

import restore.MemberEvidence.Finding;

import sets.Labels;

import tags.ClusterTags;
import tags.EtcdTag;
import tags.Generation;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.ProblemCode;
import tags.Reader;
import tags.Reason;
import tags.Reason.Code;
import tags.ReportCode;
import tags.VolumeName;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Plans the repair of one cluster's discovery tags, or refuses it. All repairs are made or none,
 * because tags are only correct together. The changes are simulated first, and refused if they
 * would create a duplicate, expose a misplaced volume or rely on a guess. A problem that tags
 * cannot fix, such as a missing volume, is not a reason to refuse. A {@link LateStarter} is left
 * for a second run.
 */
public final class TagFixes {
    /** The member that the operator named for one volume. */
    public record ByHand(String volume, String etcd, String member) {}

    /** The changes to one volume, and the evidence for them. */
    public record Fix(
            Volume volume,
            String etcd,
            String member,
            List<PlannedChange> changes,
            String evidence) {
        Fix with(List<PlannedChange> others) {
            return new Fix(volume, etcd, member, others, evidence);
        }
    }

    private final Facts facts;
    private final String cluster;
    private final Optional<ByHand> byHand;
    private final Set<String> selected;
    private final Clusters clusters;
    private final Ledger ledger;
    private final List<EtcdCluster> before;
    private final MemberLists lists;

    /** By volume. */
    private final Map<String, Fix> fixes = new LinkedHashMap<>();

    /** By volume. */
    private final Map<String, List<Problem>> refusals = new LinkedHashMap<>();

    /** The volumes among which the operator must choose, with the member that they compete for. */
    private final Map<String, Membership> contested = new LinkedHashMap<>();

    /** By volume. */
    private final Map<String, LateStarter> late;

    private final QuorumJudgement judgement;
    private final Facts repaired;
    private final List<EtcdCluster> after;

    /** Reuses the results of an existing check. */
    TagFixes(QuorumJudgement judgement, Set<String> selected, Optional<ByHand> byHand) {
        this(judgement, selected, byHand, Optional.empty());
    }

    private TagFixes(
            QuorumJudgement judgement,
            Set<String> selected,
            Optional<ByHand> byHand,
            Optional<TagFixes> begun) {
        this.judgement = judgement;
        this.clusters = judgement.clusters();
        this.facts = clusters.facts();
        this.ledger = judgement.ledger();
        this.cluster = ledger.cluster();
        this.byHand = byHand;
        this.selected = selected;
        this.before = judgement.judge(Set.of());
        this.lists = new MemberLists(ledger, before);
        if (byHand.isPresent()) {
            fixNamed(byHand.get());
        } else {
            Set<Volume> volumes = volumes();
            begun.ifPresent(first -> volumes.removeAll(first.otherVolumes()));
            volumes.forEach(this::fix);
            skipUnneededCopies();
        }
        TagSwaps swaps = new TagSwaps(fixes(), lists);
        fixes.replaceAll((id, fix) -> swaps.withoutOverlap(fix));
        refuseDuringInterruptedRestore();
        this.repaired = PlannedChange.applied(changes(), facts);
        this.after = judgement.at(repaired).judge(Set.of());
        after.forEach(this::check);
        after.forEach(this::refuseDuplicates);
        if (byHand.isEmpty() && begun.isEmpty()) {
            partlyRestoredSets().forEach(set -> refuse(set.snapshot(), set.refusal()));
        }
        this.late = begun.map(first -> first.late).orElseGet(this::lateStarters);
        for (String id : late.keySet()) {
            fixes.computeIfPresent(id, (same, fix) -> late.get(id).firstPart(fix).orElse(null));
        }
    }

    /**
     * The same repair at a later look. It leaves the same volumes for a second run, although nodes
     * may have attached the first ones by now.
     */
    public TagFixes at(Facts now) {
        return new TagFixes(judgement.at(now), selected, byHand, Optional.of(this));
    }

    /**
     * @param selected the selected etcd clusters; empty for all
     */
    public static TagFixes of(
            Facts facts,
            String cluster,
            Optional<Generation> generation,
            Set<String> selected,
            Optional<ByHand> byHand) {
        return new TagFixes(
                new QuorumJudgement(new Clusters(facts), cluster, generation), selected, byHand);
    }

    public Proposal proposal() {
        return new Proposal(Proposal.Kind.FIX_TAGS, facts, cluster, plan(), refusals(), words())
                .withoutStaleVoters(judgement);
    }

    /** The command that makes these fixes, with its options. */
    private List<String> words() {
        List<String> words = new ArrayList<>(List.of("fix-tags", "--cluster", cluster));
        if (byHand.isEmpty()) {
            words.addAll(CommandWords.selecting(selected));
            return words;
        }
        ByHand named = byHand.get();
        words.addAll(List.of("--volume", named.volume));
        words.addAll(List.of("--etcd", named.etcd, "--member", named.member));
        return words;
    }

    /** The changes are ordered so that two volumes never match one member. */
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

    /** The repairs that are not refused. Each can be applied on its own. */
    public List<Fix> sound() {
        return fixes().stream().filter(fix -> !refusals.containsKey(fix.volume.id())).toList();
    }

    /** One warning for each volume whose repair is left for a second run. */
    public List<Problem> deferred() {
        return late.values().stream().map(LateStarter::warning).toList();
    }

    /**
     * The warnings about newer data that wrong tags hide, and that apply once they are repaired.
     */
    public List<Problem> revealedWarnings() {
        List<String> known = newerData(before, facts).stream().map(Problem::resource).toList();
        return newerData(after, repaired).stream()
                .filter(warning -> !known.contains(warning.resource()))
                .toList();
    }

    private List<Problem> newerData(List<EtcdCluster> statuses, Facts at) {
        return statuses.stream()
                .filter(etcd -> isSelected(etcd.etcd()))
                .flatMap(etcd -> NewerData.of(etcd, statuses, at).stream())
                .toList();
    }

    /** The sets to restore instead of repairing the tags of their volumes. */
    private List<PartlyRestoredSet> partlyRestoredSets() {
        return after.stream()
                .filter(etcd -> fixes.values().stream().anyMatch(f -> f.etcd.equals(etcd.etcd())))
                .flatMap(etcd -> PartlyRestoredSet.of(etcd, repaired, ledger).stream())
                .toList();
    }

    /** The member for which the repairs would tag both this volume and another. */
    public Optional<Membership> contestedMember(String volume) {
        return Optional.ofNullable(contested.get(volume));
    }

    /** The predicted status after the repairs. */
    public List<EtcdCluster> after() {
        return after;
    }

    private boolean isSelected(String etcd) {
        return selected.isEmpty() || selected.contains(etcd);
    }

    /**
     * Tags are removed first, so that between two calls a volume may match no member, but never
     * two.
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

    /** The volumes of the selected etcd clusters, except those of removed members. */
    private Set<Volume> volumes() {
        Set<Volume> volumes = new LinkedHashSet<>();
        for (EtcdCluster etcd : before) {
            for (Claim claim : etcd.claims()) {
                if (isSelected(etcd.etcd()) && !claim.has(Code.LEFT_OVER)) {
                    volumes.add(claim.volume());
                }
            }
        }
        return volumes;
    }

    /** The first changes can make one of these look like a member's. It is left for a later run. */
    private List<Volume> otherVolumes() {
        List<Volume> others = new ArrayList<>(facts.volumes());
        others.removeAll(volumes());
        return others;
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
        if (byHand.isEmpty() && trace.hasStashedTags() && !EtcdTag.isOn(volume)) {
            return; // It is retired, and needs no tags.
        }
        if (byHand.isEmpty() && isReplacedByHand(volume)) {
            return;
        }
        Finding finding = evidence(volume);
        boolean isReplaced = finding.membership().filter(this::isReplaced).isPresent();
        boolean isCandidate = byHand.isPresent() || Clusters.isUntagged(volume) && !isReplaced;
        if (!isCandidate && isSpare(volume, finding.membership())) {
            return;
        }
        if (refuseIfManagedByRestore(trace)) {
            return;
        }
        checkCluster(volume);
        if (finding.code().isPresent()) {
            // Naming the member would be refused too, as long as there is no member list.
            boolean lacksList =
                    EtcdTag.isOn(volume) && lists.of(trace.of().etcd()).failure().isPresent();
            refuse(
                    finding.code().get(),
                    volume.id(),
                    "cannot identify the volume's member: " + finding.explanation(),
                    lacksList ? ledger.members(trace.of().etcd()).hint() : nameMemberHint(volume));
        }
        Optional<Membership> member = finding.membership();
        if (!refusals.containsKey(volume.id())
                && member.filter(of -> isSelected(of.etcd())).isPresent()) {
            fix(volume, member.get(), finding.explanation());
        }
    }

    /** The operator has chosen the copy. Only once both were inspected does their data decide. */
    private boolean isReplacedByHand(Volume volume) {
        return facts.memberByData(volume).isEmpty()
                && new StrippedVolumes(ledger).isReplaced(volume);
    }

    private Finding evidence(Volume volume) {
        MemberEvidence evidence = new MemberEvidence(ledger, volume, lists);
        if (byHand.isPresent()) {
            ByHand named = byHand.get();
            return evidence.confirm(new Membership(named.etcd(), named.member()));
        }
        return evidence.identify();
    }

    /**
     * A copy may lack writes that its member has acknowledged since. If the others form a quorum
     * without it, the member rejoins on an empty volume instead.
     */
    private void skipUnneededCopies() {
        for (Fix fix : fixes()) {
            boolean isUsed = EtcdTag.isOn(fix.volume) || fix.volume.attachedTo().isPresent();
            if (isUsed || !fix.volume.snapshot().startsWith("vol-")) {
                continue; // Tools that replace a volume create it from a snapshot.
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

    /** An operator who names a volume has chosen the order, and is only warned. */
    private Map<String, LateStarter> lateStarters() {
        return byHand.isPresent() ? Map.of() : LateStarter.among(sound(), judgement);
    }

    /** A restore or its rollback tags its own volumes. */
    private boolean refuseIfManagedByRestore(Trace trace) {
        String id = trace.volume().id();
        String hint =
                "use restore-volume --rollback to re-tag a retired volume, or re-run"
                        + " restore-volume to finish the restore";
        if (trace.hasStashedTags()) {
            String retired = "a restore retired the volume and stashed its discovery tags on it";
            refuse(Code.RETIRED, id, retired, hint);
            return true;
        }
        // The rollback no longer applies once a node runs on the volume.
        boolean isBeingRolledBack =
                trace.isRolledBack()
                        && EtcdTag.isOn(trace.volume())
                        && !ledger.isHeldByNode(trace.volume());
        if (isBeingRolledBack || trace.isStaged()) {
            refuse(ProblemCode.INERT, id, ProblemCode.INERT.sentence(), hint);
            return true;
        }
        return false;
    }

    private static String nameMemberHint(Volume volume) {
        return "if you know the member, specify it: --volume "
                + volume.id()
                + " --etcd ETCD --member MEMBER";
    }

    /**
     * Whether the volume is tagged for no member, and the member whose data it may hold has another
     * usable volume. If that member is unknown, every member must have one.
     */
    private boolean isSpare(Volume volume, Optional<Membership> of) {
        for (EtcdCluster etcd : before) {
            boolean isSameEtcd =
                    of.isPresent()
                            ? of.get().etcd().equals(etcd.etcd())
                            : contains(etcd.nearMisses(), volume);
            if (isSameEtcd && etcd.members().isEmpty()) {
                return false;
            }
            for (Member member : etcd.members()) {
                boolean isSameMember = of.isEmpty() || of.get().member().equals(member.name());
                boolean isMissing = isSameEtcd && isSameMember && !member.counted();
                if (isMissing || contains(member.claims(), volume)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Whether the member runs on another volume, which resyncs from a quorum. */
    private boolean isReplaced(Membership of) {
        return before.stream()
                .anyMatch(e ->
                        e.etcd().equals(of.etcd()) && e.serving(facts).isResyncing(of.member()));
    }

    private static boolean contains(List<Claim> claims, Volume volume) {
        return claims.stream().anyMatch(claim -> claim.volume().id().equals(volume.id()));
    }

    private void checkCluster(Volume volume) {
        List<String> named = ClusterTags.evidence(volume);
        boolean belongsToCluster = clusters.isHome(volume, cluster);
        boolean namesAnother = clusters.namesAnother(volume, cluster);
        if (namesAnother || !named.isEmpty() && !belongsToCluster) {
            refuse(Reason.of(Code.FOREIGN_CLUSTER), volume.id(), "not exclusive to " + cluster);
        } else if (!belongsToCluster && byHand.isEmpty()) {
            refuse(
                    ProblemCode.CLUSTER_UNPROVEN,
                    volume.id(),
                    ProblemCode.CLUSTER_UNPROVEN.sentence(),
                    nameMemberHint(volume));
        }
    }

    private void fix(Volume volume, Membership membership, String source) {
        MemberLists.MemberList list = lists.of(membership.etcd());
        String who = membership + " of " + cluster;
        if (list.failure().isPresent()) {
            refuse(
                    list.failure().get(),
                    volume.id(),
                    who + ": cannot determine the member list of " + membership.etcd(),
                    ledger.members(membership.etcd()).hint());
            return;
        }
        lists.refusalToShorten(membership.etcd(), volume).ifPresent(it -> refuse(volume.id(), it));
        if (!list.members().contains(membership.member())) {
            String key = EtcdTag.key(membership.etcd());
            refuse(Reason.of(Code.MEMBER_NOT_IN_LIST, key), volume.id(), who);
            return;
        }
        EtcdTag correct = new EtcdTag(membership.etcd(), membership.member(), list.members());
        List<PlannedChange> changes = changes(volume, correct);
        if (!changes.isEmpty()) {
            String evidence =
                    who
                            + ": identified from "
                            + source
                            + ". Member list "
                            + String.join(",", list.members())
                            + " taken from "
                            + list.source();
            fixes.put(
                    volume.id(),
                    new Fix(volume, correct.etcd(), correct.member(), changes, evidence));
            checkVolume(volume, correct);
        }
    }

    private List<PlannedChange> changes(Volume volume, EtcdTag correct) {
        Map<String, String> wrongKeys = new TreeMap<>(volume.tags());
        wrongKeys.keySet().removeIf(key -> !EtcdTag.isKey(key) || key.equals(correct.key()));
        Map<String, String> wrong =
                new TreeMap<>(LiveTags.required(before.get(0).generation(), cluster, correct));
        if (Trace.of(volume).isRolledBack() && ledger.isHeldByNode(volume)) {
            wrong.put(OwnTags.STATE, OwnTags.LIVE);
        }
        wrong.entrySet().removeIf(tag -> volume.hasTag(tag.getKey(), tag.getValue()));
        List<PlannedChange> changes = new ArrayList<>();
        if (!wrongKeys.isEmpty()) {
            changes.add(
                    PlannedChange.untag(
                            volume, correct.etcd(), correct.member(), "WRONG_ETCD_KEY", wrongKeys));
        }
        if (!wrong.isEmpty()) {
            boolean areKeysPresent = volume.tags().keySet().containsAll(wrong.keySet());
            String reason = areKeysPresent ? "TAG_WRONG_VALUE" : "TAG_MISSING";
            changes.add(PlannedChange.tag(volume, correct.etcd(), correct.member(), reason, wrong));
        }
        return changes;
    }

    /** Only restore-volume may tag volumes while a restore or rollback is unfinished. */
    private void refuseDuringInterruptedRestore() {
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

    private void checkVolume(Volume volume, EtcdTag correct) {
        String who = correct.etcd() + "/" + correct.member() + " of " + cluster;
        Optional<String> named = VolumeName.of(volume).map(VolumeName::etcd);
        boolean isKnown = EtcdTag.KNOWN_ETCDS.contains(correct.etcd());
        if (!isKnown && !named.equals(Optional.of(correct.etcd()))) {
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

    /** Checks the predicted status. If the operator named a volume, only its member is checked. */
    private void check(EtcdCluster etcd) {
        if (!isSelected(etcd.etcd())) {
            return;
        }
        for (Member member : etcd.members()) {
            String who = etcd.describe(member.name());
            boolean isFixed =
                    member.claims().stream().anyMatch(c -> fixes.containsKey(c.volume().id()));
            if (isFixed || byHand.isEmpty()) {
                member.claims().forEach(claim -> check(claim, member, etcd));
            }
            // Tagging other volumes does not move this one. It only reveals that its node is in
            // another zone, or has a second volume.
            boolean isOnlyRevealed =
                    !isFixed
                            && (member.hasOnly(Code.WRONG_ZONE)
                                    || member.hasOnly(Code.TWO_MEMBERS_ONE_NODE));
            // Tags do not cause NOT_READY: a stopped node's volume only waits for a restored one.
            if (!member.counted()
                    && !member.hasOnly(Code.NOT_READY)
                    && !isOnlyRevealed
                    && wasUsable(etcd.etcd(), member.name())) {
                String worse = " would no longer have a usable volume: " + member.reasons();
                fixes.keySet().forEach(id -> refuse(ProblemCode.WOULD_WORSEN, id, who + worse));
            }
        }
    }

    private boolean wouldBecomeDuplicate(EtcdCluster etcd, Member member) {
        Membership of = new Membership(etcd.etcd(), member.name());
        long tagged =
                member.claims().stream()
                        .flatMap(claim -> facts.volume(claim.volume().id()).stream())
                        .filter(of::isClaimedBy)
                        .count();
        boolean isFixed =
                member.claims().stream().anyMatch(c -> fixes.containsKey(c.volume().id()));
        return isFixed && member.has(Code.DUPLICATE_MEMBER) && tagged < 2;
    }

    private void askWhichVolume(String volume, EtcdCluster etcd, Member member) {
        List<String> ids = member.claims().stream().map(claim -> claim.volume().id()).toList();
        String question =
                "%s: the repair would tag %s as the same member. Which one should it use?"
                        .formatted(etcd.describe(member.name()), String.join(" and ", ids));
        String hint = "if unsure, compare them: snapshot-all, then verify-quorum-volumes --inspect";
        contested.put(volume, new Membership(etcd.etcd(), member.name()));
        refuse(Code.DUPLICATE_MEMBER, volume, question, hint);
    }

    /** Nodes use the tag, even if the data shows that the other volume is another member's. */
    private void refuseDuplicates(EtcdCluster etcd) {
        for (Claim claim : etcd.claims()) {
            String id = claim.volume().id();
            boolean isAccepted = fixes.containsKey(id) && !refusals.containsKey(id);
            if (isAccepted && !etcd.twins(claim).isEmpty()) {
                refuse(Reason.of(Code.DUPLICATE_MEMBER), id, etcd.etcd() + "/" + claim.member());
            }
        }
    }

    private void check(Claim claim, Member member, EtcdCluster etcd) {
        String who = etcd.describe(member.name());
        String id = claim.volume().id();
        if (refusals.containsKey(id)) {
            return;
        }
        boolean isContested = wouldBecomeDuplicate(etcd, member);
        if (isContested) {
            askWhichVolume(id, etcd, member);
        } else if (member.has(Code.DUPLICATE_MEMBER)) {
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
                                        && !hadReasonBefore(reason, id)
                                        && !willResync(reason, claim)
                                        && !isOutOfReach(reason, claim);
                        case NO_HELP -> false;
                    };
            // The question covers the Name, which only the repair might duplicate.
            if (isWrong && !(isContested && reason.code() == Code.DUPLICATE_NAME)) {
                refuse(reason, id, who);
            }
        }
    }

    /**
     * Whether nodes can already discover the volume despite this reason. Tagging it for the member
     * in its data then does no harm.
     */
    private boolean hadReasonBefore(Reason reason, String volume) {
        if (!facts.contents().containsKey(volume)) {
            return false;
        }
        for (EtcdCluster previous : before) {
            for (Claim claim : previous.claims()) {
                boolean isSame = claim.volume().id().equals(volume);
                boolean isFound = claim.satisfied().contains(Reader.ofNodes(previous.generation()));
                if (isSame && isFound && claim.reasons().contains(reason)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether a restore created the volume empty, and a quorum is running from which it can resync.
     */
    private boolean willResync(Reason reason, Claim claim) {
        if (reason.code() != Code.BLANK_SUSPECT || !claim.volume().isMadeEmpty()) {
            return false;
        }
        return after.stream()
                .filter(etcd -> etcd.claims().contains(claim))
                .anyMatch(etcd -> etcd.serving(facts).isQuorumWithout(claim.member()));
    }

    /**
     * A volume in a zone without nodes cannot be attached. Once it is tagged, it can be snapshotted
     * and restored in its node's zone.
     */
    private boolean isOutOfReach(Reason reason, Claim claim) {
        Volume volume = claim.volume();
        if (facts.hasNodeIn(cluster, volume.zone())) {
            return false;
        }
        boolean isAboutZone = Set.of(Code.WRONG_ZONE, Code.BEHIND_QUORUM).contains(reason.code());
        return isAboutZone && claim.has(Code.WRONG_ZONE) && facts.memberByData(volume).isPresent();
    }

    private boolean wasUsable(String etcd, String name) {
        return before.stream()
                .anyMatch(previous -> previous.etcd().equals(etcd) && previous.hasData(name));
    }
}
