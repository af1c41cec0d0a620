package steps;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Generation;
import cluster.Instance;
import cluster.Ledger;
import cluster.OwnTags;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.Trace;
import cluster.Verdict;
import cluster.Volume;

import restore.Proposal;
import restore.Proposals;
import restore.RestoreRequest.Stage;
import restore.TagFixes;
import restore.TagFixes.ByHand;
import restore.VolumeSpec;

import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/**
 * The way from what EC2 shows to a healthy cluster, found by trying: each command decides on the
 * facts as it would if somebody typed it, and the next step is the first that is not refused and
 * leads nearer. Then the facts are what this step makes of them, and the search goes on. Where a
 * command is refused, the step comes first that removes the reason.
 */
public final class WayHome {
    /** A way that is longer leads nowhere. */
    public static final int MOST_STEPS = 20;

    /** Older sets are not tried: whoever wants to go back further decides so. */
    private static final int MOST_SETS = 20;

    /** A new node attaches its volumes within this time. */
    private static final Duration ARRIVING = Duration.ofMinutes(5);

    /** A restore is finished within this time. */
    private static final Duration ONE_RESTORE = Duration.ofHours(1);

    private static final String SETS_TAGS = "sets the tags by which nodes find the volumes";

    /** What stands in the way of every set. */
    private static final Set<String> OF_VOLUMES =
            Set.of(
                    ProblemCode.SURVIVOR_UNCLEAR.word(),
                    ProblemCode.STILL_ATTACHED.word(),
                    Reason.Code.UNTAGGED.word());

    private static final Set<String> TOLD_BY_DATA =
            Set.of(
                    ProblemCode.EVIDENCE_DISAGREES.word(),
                    ProblemCode.MEMBERS_UNPROVEN.word(),
                    ProblemCode.SURVIVOR_UNCLEAR.word(),
                    Reason.Code.BLANK_SUSPECT.word(),
                    Reason.Code.DUPLICATE_MEMBER.word());

    private final List<Step> steps = new ArrayList<>();
    private final Set<String> stopped = new HashSet<>();

    /** Volumes that may be blank, though no snapshot proves it. */
    private final Set<String> assumed = new HashSet<>();

    private Account account;
    private List<EtcdCluster> judged;
    private List<SnapshotSet> sets;
    private Proposals proposals;
    private Ledger ledger;
    private Spares spares;
    private List<Problem> refusals = new ArrayList<>();

    /** A newer set than any that could be restored. */
    private String passedBy = "";

    private boolean mayStop;
    private boolean isSaved;

    private WayHome(Account account) {
        standAt(account, account.judgement());
    }

    private void standAt(Account next, QuorumJudgement judgement) {
        account = next;
        judged = judgement.judge(account.etcds());
        sets = SnapshotSets.withOtherTools(account.cluster(), account.snapshots(), account.facts());
        Proposals.Options options =
                new Proposals.Options(
                        account.asked(), VolumeSpec.Wish.NONE, Set.of(), this::proofOf);
        proposals = new Proposals(judgement, sets, options);
        ledger = judgement.ledger();
        spares = new Spares(account, ledger);
    }

    /**
     * The steps, in their order. Empty for a cluster in which every member counts and runs.
     *
     * @param done the changes that a command has just made
     * @param most how many steps somebody wants to know, at most {@link #MOST_STEPS}
     */
    public static List<Step> from(Account account, List<PlannedChange> done, int most) {
        WayHome way = new WayHome(arrived(account));
        way.steps.addAll(NewTags.steps(done, account.facts()));
        way.search(most);
        return List.copyOf(way.steps);
    }

    /**
     * A node that was launched a moment ago takes its volumes by itself. Nobody has to start it,
     * where nothing was restored.
     */
    private static Account arrived(Account account) {
        List<Instance> young = new ArrayList<>();
        for (Instance node : account.facts().instances().values()) {
            Instant launched = node.launchedAt();
            boolean isKnown = !launched.equals(Instant.MAX);
            if (isKnown && launched.isAfter(account.now().minus(ARRIVING))) {
                young.add(node);
            }
        }
        List<EtcdCluster> judged = account.judgement().judge(account.etcds());
        Account after = account;
        for (EtcdCluster etcd : judged) {
            boolean isSound = etcd.verdict() == Verdict.HEALTHY;
            for (EtcdCluster.Claim claim : etcd.claims()) {
                isSound &= claim.volume().snapshot().isEmpty();
            }
            if (isSound) {
                Nodes nodes = after.nodes(judged);
                List<Instance> running = new ArrayList<>(nodes.running());
                running.retainAll(young);
                after = after.with(nodes.started(List.of(etcd.etcd()), running, account.now()));
            }
        }
        return after;
    }

    private void search(int most) {
        while (account.distance(judged, ledger) > 0 && steps.size() < most) {
            refusals = new ArrayList<>();
            if (!goOn()) {
                steps.add(
                        passedBy.isEmpty()
                                ? Question.of(worst(), refusals)
                                : Question.goBack(worst(), passedBy));
                return;
            }
        }
    }

    private EtcdCluster worst() {
        return judged.stream().max(Comparator.comparing(EtcdCluster::verdict)).orElseThrow();
    }

    /**
     * Takes the next step. Tags come first, since to fix them is quick, and nothing is lost by it.
     * Volumes come before nodes, so that nodes which are gone need not be stopped again.
     */
    private boolean goOn() {
        mayStop = false;
        if (isAnyTaken(this::save, this::retireCopies, this::fixTags)) {
            return true;
        }
        if (isAnyTaken(this::detachUnused, this::read, this::fixEach, this::joinInTurn)) {
            return true;
        }
        if (isAnyTaken(this::restoreSets, this::restoreRest, this::restoreEmpty)) {
            return true;
        }
        if (isAnyTaken(this::retire, this::rollBack, this::freeRemoved, this::start)) {
            return true;
        }
        mayStop = true;
        return isAnyTaken(
                this::restoreSets,
                this::restoreRest,
                this::restoreEmpty,
                this::freeBlank,
                this::readBeforeAsking);
    }

    /** Tries one after the other, up to the first that was possible. */
    private static boolean isAnyTaken(BooleanSupplier... steps) {
        for (BooleanSupplier step : steps) {
            if (step.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    /** What is left may be all there is, and a snapshot only adds. */
    private boolean save() {
        boolean areHealthy = judged.stream().allMatch(etcd -> etcd.verdict() == Verdict.HEALTHY);
        Saved saved = new Saved(account, judged);
        if (areHealthy || isSaved || saved.isAll() && !saved.isOutdated(blank())) {
            return false;
        }
        addSave();
        return true;
    }

    /** A restore from S3 may have filled these between their snapshots and the stop of etcd. */
    private Set<String> blank() {
        Map<String, Content> read = new HashMap<>(account.facts().contents());
        read.values().removeIf(content -> content.kind() != Content.Kind.BLANK);
        return read.keySet();
    }

    private void addSave() {
        isSaved = true;
        List<String> words = List.of("snapshot-all", "--cluster", account.cluster());
        steps.add(Step.command(words, "saves what is left on every volume", 60));
    }

    /** No member starts from the snapshot of an empty volume. */
    private SetProof proofOf(SnapshotSet set) {
        Map<String, Problem> against = new HashMap<>();
        for (SnapshotSet.Part part : set.parts()) {
            Content content = account.facts().contents().get(part.sourceVolume());
            if (content != null && content.kind() == Content.Kind.BLANK) {
                String id = part.snapshot().id();
                against.put(
                        id, Problem.error(ProblemCode.NO_FILE_SYSTEM, id, "its volume is empty"));
            }
        }
        return account.proofs().apply(set).without(against);
    }

    private void take(Step step, Facts after) {
        Account next = account.with(after);
        take(step, next, next.judgement());
    }

    private void take(Step step, Account next, QuorumJudgement judgement) {
        steps.add(step);
        standAt(next, judgement);
    }

    /** Takes the step if the command would do it, and if it leads nearer. */
    private boolean take(Proposal proposal, String does, int seconds) {
        refusals.addAll(proposal.refusals());
        if (!proposal.helps()) {
            return false;
        }
        Account after = account.with(proposal.after(account.now()));
        QuorumJudgement judgement = after.judgement();
        int left = after.distance(judgement.judge(after.etcds()), judgement.ledger());
        // Right tags are nearer, also where they bring a worse verdict to light.
        boolean isOfTags = proposal.words().get(0).equals("fix-tags");
        if (!isOfTags && left >= account.distance(judged, ledger)) {
            return false;
        }
        List<String> words = new ArrayList<>(proposal.words());
        // The data tells which members have the newest writes, and whose volume is whose.
        boolean restsOnData = account.isRead() && !account.facts().contents().isEmpty();
        if (words.contains("--set") || restsOnData) {
            words.add("--inspect");
        }
        take(Step.command(words, does, seconds), after, judgement);
        steps.addAll(NewTags.steps(proposal.plan().changes(), after.facts()));
        return true;
    }

    private boolean fixTags() {
        if (fixTags(account.etcds())) {
            return true;
        }
        for (EtcdCluster etcd : judged) {
            if (judged.size() > 1 && fixTags(Set.of(etcd.etcd()))) {
                return true;
            }
        }
        return false;
    }

    private boolean fixTags(Set<String> etcds) {
        TagFixes fixes = proposals.fixes(etcds, Optional.empty());
        boolean isRisky =
                fixes.refusals().isEmpty() && fixes.fixes().stream().anyMatch(this::mayJoinOldCopy);
        return !isRisky && take(Proposals.ofTags(fixes), SETS_TAGS, 10);
    }

    /** One volume after the other, where something speaks against others. */
    private boolean fixEach() {
        for (TagFixes.Fix sound : proposals.fixes(account.etcds(), Optional.empty()).sound()) {
            if (assumed.contains(sound.volume().id()) || mayJoinOldCopy(sound)) {
                continue;
            }
            ByHand named = new ByHand(sound.volume().id(), sound.etcd(), sound.member());
            Proposal alone = proposals.ofTags(Set.of(sound.etcd()), Optional.of(named));
            if (take(alone, SETS_TAGS, 10)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a node that finds the volume could form a quorum with an old copy of another one. */
    private boolean mayJoinOldCopy(TagFixes.Fix fix) {
        boolean isFree = fix.volume().attachedTo().isEmpty();
        for (EtcdCluster etcd : judged) {
            if (!etcd.etcd().equals(fix.etcd())) {
                continue;
            }
            for (EtcdCluster.Claim claim : etcd.claims()) {
                if (spares.isInTheWay(etcd, claim) || isFree && etcd.hasSeveral(claim)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * A node takes any volume that it finds in its zone. So a copy loses its live tags beside the
     * volume that it was made of, and so does what a removed member has left.
     */
    private boolean retire() {
        return retire(spares::isSpare);
    }

    /** As long as an old copy has the tags of a member, a quorum may form with it. */
    private boolean retireCopies() {
        return retire(spares::isInTheWay);
    }

    private boolean retire(BiPredicate<EtcdCluster, EtcdCluster.Claim> which) {
        for (EtcdCluster etcd : judged) {
            for (EtcdCluster.Claim claim : etcd.claims()) {
                Volume volume = claim.volume();
                // What is on a stopped node has the newest data, if it has any.
                boolean isBlank = account.facts().isKnown(volume, Content.Kind.BLANK);
                boolean isFree =
                        isBlank && !assumed.contains(volume.id())
                                ? account.facts().runningHolderOf(volume).isEmpty()
                                : volume.attachedTo().isEmpty();
                if ((isFree || ledger.isOnlyLookedInto(volume)) && which.test(etcd, claim)) {
                    String does = "takes the tags off a volume that no member needs";
                    if (take(proposals.ofSpare(volume.id()), does, 10)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /**
     * A restore may have stopped half-way, and cannot go on. What it retired has the newest writes.
     * An etcd cluster for which it came to its end may have served since, and stays.
     */
    private boolean rollBack() {
        Map<String, Set<String>> begun = new TreeMap<>();
        for (Trace trace : ledger.restores().traces()) {
            boolean isMeant =
                    account.etcds().isEmpty() || account.etcds().contains(trace.of().etcd());
            if (trace.isInert() && isMeant) {
                begun.computeIfAbsent(trace.madeBy(), name -> new TreeSet<>())
                        .add(trace.of().etcd());
            }
        }
        for (String restore : begun.keySet()) {
            String does = "gives back the volumes that an unfinished restore has retired";
            if (take(proposals.ofRollback(restore, begun.get(restore)), does, 10)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Nodes may hold blank volumes, while those with the members' data are free or have no tags.
     * All are stopped together: once one is, it looks as if it ran on the other volume.
     */
    private boolean freeBlank() {
        Set<String> etcds = new TreeSet<>();
        Set<String> nodes = new TreeSet<>();
        for (EtcdCluster etcd : judged) {
            for (EtcdCluster.Claim claim : etcd.claims()) {
                boolean isBlank = account.facts().isKnown(claim.volume(), Content.Kind.BLANK);
                boolean isHeld = ledger.isHeldByNode(claim.volume());
                boolean isUseless = isBlank && spares.isSpare(etcd, claim);
                if (isHeld && isUseless && !account.mayServe(etcd)) {
                    etcds.add(etcd.etcd());
                    nodes.add(claim.volume().attachedTo().orElseThrow());
                }
            }
        }
        if (nodes.isEmpty()) {
            return false;
        }
        String does = "frees volumes that were made empty beside the members' own";
        stop(etcds, List.copyOf(nodes), does);
        return true;
    }

    /** A node may run the volume of a removed member, while that of its own member is free. */
    private boolean freeRemoved() {
        for (EtcdCluster etcd : judged) {
            for (EtcdCluster.Claim claim : etcd.nearMisses()) {
                Optional<String> node = account.facts().runningHolderOf(claim.volume());
                boolean isOfRemoved = claim.hasCode(Reason.Code.MEMBER_NOT_IN_LIST);
                if (node.isPresent() && isOfRemoved && waitsIn(etcd, claim.volume().zone())) {
                    String does = "frees the volume of a member that the cluster no longer has";
                    stop(Set.of(etcd.etcd()), List.of(node.get()), does);
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean waitsIn(EtcdCluster etcd, String zone) {
        for (Member member : etcd.members()) {
            boolean isFree = member.volume().filter(v -> v.attachedTo().isEmpty()).isPresent();
            if (isFree && member.zone().equals(zone)) {
                return etcd.agreed();
            }
        }
        return false;
    }

    private void stop(Set<String> etcds, List<String> nodes, String does) {
        List<String> words = new ArrayList<>(List.of("stop_etcd"));
        words.addAll(account.nodes(judged).typed(nodes));
        Facts free = account.nodes(judged).stopped(etcds, nodes);
        take(Step.onNodes(words, List.copyOf(etcds), does, 60), free);
        isSaved &= blank().isEmpty();
    }

    /** A node runs one member of an etcd cluster, and the others wait for a node of their own. */
    private boolean detachUnused() {
        for (EtcdCluster etcd : judged) {
            for (Instance node : account.nodes(judged).running()) {
                List<Volume> held = new ArrayList<>();
                for (Member member : etcd.members()) {
                    member.volume()
                            .filter(volume -> volume.attachedTo().equals(Optional.of(node.id())))
                            .ifPresent(held::add);
                }
                if (held.size() > 1) {
                    free(etcd, node, held.subList(1, held.size()));
                    return true;
                }
            }
        }
        return false;
    }

    private void free(EtcdCluster etcd, Instance node, List<Volume> unused) {
        List<Volume> volumes = new ArrayList<>(account.facts().volumes());
        volumes.replaceAll(volume -> unused.contains(volume) ? volume.free() : volume);
        List<String> words = new ArrayList<>(List.of("detach_unused"));
        words.addAll(account.nodes(judged).typed(List.of(node.id())));
        String does = "detaches the volumes that the node holds and does not use";
        take(
                Step.onNodes(words, List.of(etcd.etcd()), does, 30),
                account.facts().withVolumes(volumes));
    }

    /** etcd-manager lets an empty member in only while no other one waits. */
    private boolean joinInTurn() {
        for (EtcdCluster etcd : judged) {
            List<String> nodes = new ArrayList<>();
            Map<String, Content> filled = new HashMap<>(account.facts().contents());
            for (Member member : account.keptOut(etcd)) {
                Volume volume = member.volume().orElseThrow();
                nodes.add(volume.attachedTo().orElseThrow());
                filled.put(volume.id(), new Content(Content.Kind.SOUND, ""));
            }
            if (!nodes.isEmpty()) {
                List<String> words = new ArrayList<>(List.of("join_in_turn"));
                words.addAll(account.nodes(judged).typed(nodes));
                String does = "lets the members with empty volumes join one after the other";
                take(
                        Step.onNodes(words, List.of(etcd.etcd()), does, 180 * nodes.size()),
                        account.facts().withContents(filled));
                return true;
            }
        }
        return false;
    }

    private boolean start() {
        Optional<Starts.Start> start = new Starts(account, judged).next();
        start.ifPresent(found -> take(found.step(), found.after()));
        return start.isPresent();
    }

    /** Brings back each etcd cluster that is lost, from the newest set that can. */
    private boolean restoreSets() {
        Set<String> lost = new TreeSet<>();
        for (EtcdCluster etcd : judged) {
            if (etcd.verdict() == Verdict.LOST && !account.isServing(etcd)) {
                lost.add(etcd.etcd());
            }
        }
        if (lost.isEmpty()) {
            return false;
        }
        if (lost.size() > 1 && isNewestOfEach(lost) && restoreFromNewest(lost)) {
            return true;
        }
        for (String etcd : lost) {
            if (restoreFromNewest(Set.of(etcd))) {
                return true;
            }
        }
        return false;
    }

    /** Whether one set is the newest of these etcd clusters, so that no writes are left behind. */
    private boolean isNewestOfEach(Set<String> etcds) {
        Set<String> newest = new HashSet<>();
        for (SnapshotSet set : SnapshotSets.newest(sets)) {
            if (etcds.contains(set.etcd())) {
                newest.add(set.set());
            }
        }
        return newest.size() == 1;
    }

    private boolean restoreFromNewest(Set<String> etcds) {
        for (String set : names(sets)) {
            Proposal proposal = proposals.ofSet(set, etcds, Stage.QUORUM);
            String does = "makes volumes for a quorum from set " + set;
            if (takeOrStop(proposal, etcds, does, 30)) {
                return true;
            }
            if (isMixed(proposal) && isLastCopy(set, etcds)) {
                passedBy = set;
                return false;
            }
            // Each etcd cluster has a newest set of its own, and an older one fixes no volume.
            boolean holdsNone = isAbout(proposal, Set.of(ProblemCode.NO_SNAPSHOT.word()));
            boolean isTooSmall = isAbout(proposal, Set.of(ProblemCode.FEWER_THAN_QUORUM.word()));
            if (etcds.size() > 1 && !holdsNone || !isTooSmall && isAbout(proposal, OF_VOLUMES)) {
                return false;
            }
        }
        return false;
    }

    /** Whether the set holds a volume that is gone. */
    private boolean isLastCopy(String name, Set<String> etcds) {
        for (SnapshotSet set : sets) {
            if (!set.set().equals(name) || !etcds.contains(set.etcd())) {
                continue;
            }
            for (SnapshotSet.Part part : set.parts()) {
                Optional<Volume> source = account.facts().volume(part.sourceVolume());
                if (source.filter(Volume::isReadable).isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the set has newer data than all others, and its tags do not tell whose it is. */
    private static boolean isMixed(Proposal proposal) {
        Set<String> codes =
                Set.of(
                        ProblemCode.MEMBERS_MIXED.word(),
                        Reason.Code.RECORD_MISMATCH.word(),
                        Reason.Code.WRONG_ZONE.word());
        return isAbout(proposal, codes);
    }

    private static boolean isAbout(Proposal proposal, Set<String> codes) {
        return proposal.refusals().stream().anyMatch(refusal -> codes.contains(refusal.code()));
    }

    /**
     * Volumes that were made anew may be empty, as {@code kops update} makes them over lost ones,
     * or hold what a restore from S3 gave them. Their data tells, and no etcd is stopped before.
     * The way goes on as if they were empty.
     */
    private boolean read() {
        Map<String, Content> doubtful = new Doubts(account, judged).volumes();
        if (doubtful.isEmpty()) {
            return false;
        }
        Map<String, Content> contents = new HashMap<>(account.facts().contents());
        contents.putAll(doubtful);
        if (!isSaved && new Saved(account, judged).isOutdated(doubtful.keySet())) {
            addSave();
        } else if (account.isRead()) {
            // What a node holds may have changed since the snapshot. So etcd must be stopped first.
            assumed.addAll(doubtful.keySet());
            Account known = account.with(account.facts().withContents(contents));
            standAt(known, known.judgement());
            return false;
        }
        take(reading(), account.facts().withContents(contents));
        return true;
    }

    /** Nobody is asked what the data may tell. */
    private boolean readBeforeAsking() {
        boolean mayDataTell =
                refusals.stream().anyMatch(refusal -> TOLD_BY_DATA.contains(refusal.code()));
        if (account.isRead() || steps.contains(reading()) || !mayDataTell) {
            return false;
        }
        steps.add(reading());
        return true;
    }

    private Step reading() {
        List<String> words =
                List.of("verify-quorum-volumes", "--cluster", account.cluster(), "--inspect");
        return Step.command(words, "reads what the volumes in doubt hold", 60);
    }

    private static List<String> names(List<SnapshotSet> sets) {
        Set<String> names = new LinkedHashSet<>();
        sets.forEach(set -> names.add(set.set()));
        return names.stream().limit(MOST_SETS).toList();
    }

    /** The other members of a set, once the quorum of a restore from it has a leader. */
    private boolean restoreRest() {
        for (EtcdCluster etcd : judged) {
            if (etcd.members().stream().allMatch(Member::counted)) {
                continue;
            }
            boolean isSetTooOld = mayHaveServed(etcd) || hasRejoined(etcd);
            if (isSetTooOld && restoreEmpty(etcd)) {
                return true;
            }
            for (String set : restored(etcd)) {
                Proposal proposal = proposals.ofSet(set, Set.of(etcd.etcd()), Stage.REST);
                String does = "makes volumes for the other members from set " + set;
                if (takeOrStop(proposal, Set.of(etcd.etcd()), does, 30)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether a missing member once got an empty volume, and so another id than older sets have.
     */
    private boolean hasRejoined(EtcdCluster etcd) {
        for (Trace trace : ledger.restores().traces()) {
            boolean isMissing =
                    trace.of().etcd().equals(etcd.etcd()) && !etcd.hasData(trace.of().member());
            if (isMissing && trace.retiredBy().startsWith("empty")) {
                return true;
            }
        }
        return false;
    }

    /** The sets that volumes of the etcd cluster came from. */
    private Set<String> restored(EtcdCluster etcd) {
        Set<String> restored = new LinkedHashSet<>();
        for (SnapshotSet set : sets) {
            for (SnapshotSet.Part part : set.parts()) {
                for (Member member : etcd.members()) {
                    String origin = member.volume().map(Volume::snapshot).orElse("");
                    if (part.snapshot().id().equals(origin)) {
                        restored.add(set.set());
                    }
                }
            }
        }
        return restored;
    }

    /** A living quorum fills the empty volume of a member that has lost its own. */
    private boolean restoreEmpty() {
        for (EtcdCluster etcd : judged) {
            if (restoreEmpty(etcd)) {
                return true;
            }
        }
        return false;
    }

    /** One after the other: of two empty members, etcd-manager lets none in (replacement.go). */
    private boolean restoreEmpty(EtcdCluster etcd) {
        for (Member member : etcd.members()) {
            Optional<Volume> empty = member.volume().filter(OwnTags::isMadeEmpty);
            boolean isFree = empty.filter(v -> v.state().equals("available")).isPresent();
            // The node that it was made for may be in another zone by now.
            if (isFree && !member.has(Reason.Code.WRONG_ZONE)) {
                return false;
            }
        }
        for (Member member : etcd.members()) {
            if (isLost(etcd, member)) {
                Proposal proposal = proposals.ofNothing(etcd.etcd(), member.name());
                String does = "makes an empty volume for member " + member.name();
                if (takeOrStop(proposal, Set.of(etcd.etcd()), does, 30)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether a missing member may have served since the restore, and lost its volume again. Its
     * old data never joins those that remember more. Then its node came later than those of the
     * others, or much time has passed. Protokube lets no empty member in.
     */
    private boolean mayHaveServed(EtcdCluster etcd) {
        if (!account.isServing(etcd) || etcd.generation() == Generation.PROTOKUBE) {
            return false;
        }
        Instant restored = Instant.MIN;
        for (Member member : account.running(etcd)) {
            for (Volume.Attachment attachment : member.volume().orElseThrow().attachments()) {
                boolean isLater = attachment.since().isAfter(restored);
                restored = isLater ? attachment.since() : restored;
            }
        }
        for (Instance node : account.nodes(judged).waiting(etcd.etcd())) {
            if (node.launchedAt().isAfter(restored)) {
                return true;
            }
        }
        return restored.isBefore(account.now().minus(ONE_RESTORE));
    }

    /**
     * Whether a serving quorum has to do without the member. One of several volumes may be sound,
     * one on a stopped node is, and so is one that a node runs though it has lost its tags.
     */
    private boolean isLost(EtcdCluster etcd, Member member) {
        Optional<Instance> holder = member.volume().flatMap(account.facts()::holderOf);
        boolean isStopped = holder.filter(node -> node.state().equals("stopped")).isPresent();
        boolean isDoubtful = member.claims().size() > 1 || isStopped;
        boolean runs = account.runsOnAnother(etcd, member.name());
        return account.isServing(etcd) && !member.counted() && !isDoubtful && !runs;
    }

    /**
     * Takes the step. If only an etcd that still runs stands in the way, that etcd is stopped
     * first.
     */
    private boolean takeOrStop(Proposal proposal, Set<String> etcds, String does, int seconds) {
        if (take(proposal, does, seconds)) {
            return true;
        }
        boolean isHeld = false;
        for (Problem refusal : proposal.refusals()) {
            boolean isAttached = refusal.code().equals(ProblemCode.STILL_ATTACHED.word());
            isHeld |= isAttached && isOnNode(refusal.resource());
        }
        if (!mayStop || !isHeld || stopped.containsAll(etcds)) {
            return false;
        }
        if (mayServe(etcds)) {
            return false;
        }
        // All nodes: one that goes on could take a volume that becomes free.
        List<String> nodes = account.nodes(judged).running().stream().map(Instance::id).toList();
        Facts free = account.nodes(judged).stopped(etcds, nodes);
        if (free.volumes().equals(account.facts().volumes())) {
            return false;
        }
        stopped.addAll(etcds);
        String what = "stops etcd " + String.join(" and ", etcds) + ", and frees the volumes";
        stop(etcds, nodes, what);
        return true;
    }

    private boolean mayServe(Set<String> etcds) {
        return judged.stream()
                .anyMatch(etcd -> etcds.contains(etcd.etcd()) && account.mayServe(etcd));
    }

    /** Only the cluster's own nodes know how to stop etcd. */
    private boolean isOnNode(String volume) {
        Optional<Instance> holder =
                account.facts().volume(volume).flatMap(account.facts()::holderOf);
        return holder.filter(node -> Clusters.isNodeOf(account.cluster(), node)).isPresent();
    }
}
