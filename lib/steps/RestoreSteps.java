package steps;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.Generation;
import cluster.Instance;
import cluster.OwnTags;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Reason;
import cluster.Reason.Code;
import cluster.Restores;
import cluster.Snapshot;
import cluster.Trace;
import cluster.Verdict;
import cluster.Volume;

import restore.Proposal;
import restore.RestoreRequest.Stage;

import sets.SnapshotSet;
import sets.SnapshotSets;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The steps of restore-volume.
 *
 * @param mayStop whether an etcd that stands in their way is stopped
 */
record RestoreSteps(PlanBuilder way, boolean mayStop) {
    /** Older sets are not tried: whoever wants to go back further decides so. */
    private static final int MOST_SETS = 20;

    /** A restore is finished within this time. */
    private static final Duration ONE_RESTORE = Duration.ofHours(1);

    /** Whether it has taken one. */
    boolean restore() {
        if (restoreSets() || restoreRest() || restoreEmpty()) {
            return true;
        }
        return mayStop && moveSurvivor();
    }

    /**
     * A restore may have stopped half-way, and cannot go on. What it retired has the newest writes.
     * An etcd cluster for which it came to its end may have served since, and stays. A rollback is
     * finished too, once no node finds a new volume.
     */
    boolean rollBack() {
        for (Map.Entry<String, Set<String>> begun : unfinished().entrySet()) {
            List<Set<String>> choices = new ArrayList<>(List.of(begun.getValue()));
            begun.getValue().forEach(etcd -> choices.add(Set.of(etcd)));
            for (Set<String> etcds : new LinkedHashSet<>(choices)) {
                Proposal proposal = way.proposals().ofRollback(begun.getKey(), etcds);
                String does = "roll back the unfinished restore";
                if (!mayHaveGoneOn(begun.getKey(), etcds) && way.take(proposal, does, 10)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether nodes hold or find a quorum of the restore's volumes, which may have served. Where a
     * rollback has begun, one is enough: it may be all that is left of such a quorum.
     */
    private boolean mayHaveGoneOn(String restore, Set<String> etcds) {
        for (EtcdCluster etcd : way.judged()) {
            int usable = 0;
            int enough = etcd.quorum();
            for (Trace made : way.ledger().restores().madeBy(restore, etcd.etcd())) {
                if (EtcdTag.isOn(made.volume()) || made.volume().attachedTo().isPresent()) {
                    usable++;
                }
                if (made.isRolledBack()) {
                    enough = 1;
                }
            }
            if (etcds.contains(etcd.etcd()) && usable >= enough) {
                return true;
            }
        }
        return false;
    }

    /** By restore, the etcd clusters in which it or its rollback has not come to an end. */
    private Map<String, Set<String>> unfinished() {
        Map<String, Set<String>> begun = new TreeMap<>();
        Restores restores = way.ledger().restores();
        Set<String> meant = way.account().etcds();
        for (Trace trace : restores.traces()) {
            String etcd = trace.of().etcd();
            if (!meant.isEmpty() && !meant.contains(etcd)) {
                continue;
            }
            boolean isHalfBack =
                    trace.isRolledBack()
                            && restores.retiredBy(trace.madeBy()).stream()
                                    .anyMatch(old -> old.of().etcd().equals(etcd));
            if (trace.isInert() || isHalfBack) {
                begun.computeIfAbsent(trace.madeBy(), name -> new TreeSet<>()).add(etcd);
            }
        }
        return begun;
    }

    /** Brings back each etcd cluster that is lost, from the newest set that can. */
    private boolean restoreSets() {
        Set<String> lost = new TreeSet<>();
        for (EtcdCluster etcd : way.judged()) {
            if (etcd.verdict() == Verdict.LOST && !way.serving(etcd).isServing()) {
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

    /**
     * No set has both a quorum and all that a survivor holds whose node has moved to another zone.
     * A copy in that zone is a survivor, which an older set can join.
     */
    private boolean moveSurvivor() {
        for (EtcdCluster etcd : way.judged()) {
            boolean isDown = etcd.verdict() == Verdict.LOST && !way.serving(etcd).mayServe();
            for (Member member : etcd.members()) {
                if (isDown && move(etcd, member.name())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean move(EtcdCluster etcd, String member) {
        List<Snapshot> whole = etcd.wholeOfStranded(member, way.facts());
        if (whole.isEmpty()) {
            return false;
        }
        Proposal proposal = way.proposals().ofSnapshot(whole.get(0), etcd.etcd(), member);
        String does = "copy the volume of member " + member + " to the zone of its node";
        if (!way.take(proposal, does, 30)) {
            return false;
        }
        Nodes nodes = way.nodes();
        way.standAt(nodes.started(Set.of(etcd.etcd()), nodes.running(), way.account().now()));
        return true;
    }

    /** Whether one set is the newest of these etcd clusters, so that no writes are left behind. */
    private boolean isNewestOfEach(Set<String> etcds) {
        Set<String> newest = new HashSet<>();
        for (SnapshotSet set : SnapshotSets.newest(way.sets())) {
            if (etcds.contains(set.etcd())) {
                newest.add(set.set());
            }
        }
        return newest.size() == 1;
    }

    private boolean restoreFromNewest(Set<String> etcds) {
        List<String> names =
                way.sets().stream().map(SnapshotSet::set).distinct().limit(MOST_SETS).toList();
        for (String set : names) {
            Proposal proposal = way.proposals().ofSet(set, etcds, Stage.QUORUM);
            String does = "restore a quorum from snapshot set " + set;
            boolean isTooSmall = isTooSmall(proposal, etcds);
            if (isTooSmall ? way.take(proposal, does, 30) : takeOrStop(proposal, etcds, does, 30)) {
                return true;
            }
            // The set has newer data than all others, and its tags do not tell whose it is.
            boolean isMixed =
                    proposal.isRefusedFor(
                            ProblemCode.MEMBERS_MIXED, Code.RECORD_MISMATCH, Code.WRONG_ZONE);
            if (isMixed && isLastCopy(set, etcds)) {
                way.passBy(set);
                return false;
            }
            // Each etcd cluster has a newest set of its own, and an older one fixes no volume.
            boolean holdsNone = proposal.isRefusedFor(ProblemCode.NO_SNAPSHOT);
            boolean isOfVolumes =
                    proposal.isRefusedFor(ProblemCode.STILL_ATTACHED, Code.UNTAGGED) && !isTooSmall;
            if (etcds.size() > 1 && !holdsNone || isOfVolumes) {
                return false;
            }
            // An older set may hold all of an unclear volume, and lack what only this one has.
            if (proposal.isRefusedFor(ProblemCode.SURVIVOR_UNCLEAR) && isLastCopy(set, etcds)) {
                return false;
            }
        }
        return false;
    }

    /**
     * Whether the set brings no quorum, also once etcd is stopped. Volumes that their nodes have
     * left behind are saved anew then.
     */
    private boolean isTooSmall(Proposal proposal, Set<String> etcds) {
        for (EtcdCluster etcd : way.judged()) {
            boolean isAnyLeft =
                    etcd.members().stream().anyMatch(m -> m.has(Reason.Code.WRONG_ZONE));
            if (etcds.contains(etcd.etcd()) && isAnyLeft) {
                return false;
            }
        }
        return proposal.isRefusedFor(ProblemCode.FEWER_THAN_QUORUM);
    }

    /** Whether the set holds a volume that is gone. */
    private boolean isLastCopy(String name, Set<String> etcds) {
        for (SnapshotSet set : way.sets()) {
            if (!set.set().equals(name) || !etcds.contains(set.etcd())) {
                continue;
            }
            for (SnapshotSet.Part part : set.parts()) {
                if (way.facts().isGone(part.sourceVolume())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The other members of a set, once the quorum of a restore from it has a leader. */
    private boolean restoreRest() {
        for (EtcdCluster etcd : way.judged()) {
            boolean isWhole = etcd.members().stream().allMatch(Member::counted);
            if (!isWhole && restoreRest(etcd)) {
                return true;
            }
        }
        return false;
    }

    private boolean restoreRest(EtcdCluster etcd) {
        Map<String, Proposal> bySet = new LinkedHashMap<>();
        boolean isSetTooOld = mayHaveServed(etcd) || hasRejoined(etcd);
        for (String set : restored(etcd)) {
            Proposal proposal = way.proposals().ofSet(set, Set.of(etcd.etcd()), Stage.REST);
            isSetTooOld |= proposal.isRefusedFor(ProblemCode.MEMBER_REPLACED);
            bySet.put(set, proposal);
        }
        if (isSetTooOld && restoreEmpty(etcd)) {
            return true;
        }
        for (Map.Entry<String, Proposal> each : bySet.entrySet()) {
            String does = "restore the other members from snapshot set " + each.getKey();
            if (takeOrStop(each.getValue(), Set.of(etcd.etcd()), does, 30)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a missing member once got an empty volume, and so another id than older sets have.
     */
    private boolean hasRejoined(EtcdCluster etcd) {
        for (Trace trace : way.ledger().restores().traces(etcd.etcd())) {
            if (!etcd.hasData(trace.of().member()) && trace.retiredBy().startsWith("empty")) {
                return true;
            }
        }
        return false;
    }

    /** The sets that volumes of the etcd cluster came from. */
    private Set<String> restored(EtcdCluster etcd) {
        List<String> origins = etcd.volumes().stream().map(Volume::snapshot).toList();
        Set<String> restored = new LinkedHashSet<>();
        for (SnapshotSet set : way.sets()) {
            if (set.snapshots().stream().anyMatch(snapshot -> origins.contains(snapshot.id()))) {
                restored.add(set.set());
            }
        }
        return restored;
    }

    /** A living quorum fills the empty volume of a member that has lost its own. */
    private boolean restoreEmpty() {
        for (EtcdCluster etcd : way.judged()) {
            if (restoreEmpty(etcd)) {
                return true;
            }
        }
        return false;
    }

    private boolean restoreEmpty(EtcdCluster etcd) {
        for (Member member : etcd.members()) {
            if (isLost(etcd, member) && isItsTurn(etcd, member)) {
                Proposal proposal = way.proposals().ofNothing(etcd.etcd(), member.name());
                String does = "create an empty volume for " + etcd.etcd() + "/" + member.name();
                if (takeOrStop(proposal, Set.of(etcd.etcd()), does, 30)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * One after the other: of two empty members, etcd-manager lets none in (replacement.go). But a
     * node that is started for an empty volume could take an outdated one of the same zone.
     */
    private static boolean isItsTurn(EtcdCluster etcd, Member member) {
        for (Member other : etcd.members()) {
            Optional<Volume> empty = other.volume().filter(OwnTags::isMadeEmpty);
            boolean isFree = empty.filter(v -> v.state().equals("available")).isPresent();
            boolean isInItsWay =
                    member.has(Reason.Code.BEHIND_QUORUM) && member.zone().equals(other.zone());
            // The node that it was made for may be in another zone by now.
            if (isFree && !other.has(Reason.Code.WRONG_ZONE) && !isInItsWay) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a missing member may have served since the restore, and lost its volume again. Its
     * old data never joins those that remember more. Then its node came later than those of the
     * others, or much time has passed. Protokube lets no empty member in.
     */
    private boolean mayHaveServed(EtcdCluster etcd) {
        if (!way.serving(etcd).isServing() || etcd.generation() == Generation.PROTOKUBE) {
            return false;
        }
        Instant restored = Instant.MIN;
        for (Member member : way.account().running(etcd)) {
            for (Volume.Attachment attachment : member.volume().orElseThrow().attachments()) {
                boolean isLater = attachment.since().isAfter(restored);
                restored = isLater ? attachment.since() : restored;
            }
        }
        for (Instance node : way.nodes().waiting(etcd.etcd())) {
            if (node.launchedAt().isAfter(restored)) {
                return true;
            }
        }
        return restored.isBefore(way.account().now().minus(ONE_RESTORE));
    }

    /**
     * Whether a serving quorum has to do without the member. One of several volumes may be sound,
     * one on a stopped node is, and so is one that a node runs though it has lost its tags.
     */
    private boolean isLost(EtcdCluster etcd, Member member) {
        Optional<Instance> holder = member.volume().flatMap(way.facts()::holderOf);
        boolean isStopped = holder.filter(node -> node.state().equals("stopped")).isPresent();
        boolean isDoubtful = member.claims().size() > 1 || isStopped;
        boolean runs = way.serving(etcd).runsOnAnother(member.name());
        return way.serving(etcd).isServing() && !member.counted() && !isDoubtful && !runs;
    }

    /**
     * Takes the step. If only an etcd that still runs stands in the way, that etcd is stopped
     * first.
     */
    private boolean takeOrStop(Proposal proposal, Set<String> etcds, String does, int seconds) {
        if (way.take(proposal, does, seconds)) {
            return true;
        }
        if (!mayStop || !isHeldByNodes(proposal) || wereStopped(etcds)) {
            return false;
        }
        if (mayServe(etcds)) {
            return false;
        }
        List<String> nodes = way.nodes().running().stream().map(Instance::id).toList();
        Facts free = way.nodes().stopped(etcds, nodes);
        if (free.volumes().equals(way.facts().volumes())) {
            return false;
        }
        way.stopAll(etcds);
        return true;
    }

    /**
     * Whether to stop etcd would help. It frees nothing on another machine, and ends a member that
     * serves alone.
     */
    private boolean isHeldByNodes(Proposal refused) {
        List<Volume> held = new ArrayList<>();
        for (Problem refusal : refused.refusals()) {
            if (refusal.is(ProblemCode.STILL_ATTACHED)) {
                way.facts().volume(refusal.resource()).ifPresent(held::add);
            }
        }
        return !held.isEmpty()
                && held.stream().allMatch(way.ledger()::isHeldByNode)
                && held.stream().noneMatch(way.facts()::servesAlone);
    }

    private boolean wereStopped(Set<String> etcds) {
        return way.steps().stream()
                .filter(Step::leavesEtcdStopped)
                .anyMatch(step -> etcds.stream().noneMatch(etcd -> step.stops(etcd).isEmpty()));
    }

    private boolean mayServe(Set<String> etcds) {
        return way.judged().stream()
                .anyMatch(etcd -> etcds.contains(etcd.etcd()) && way.serving(etcd).mayServe());
    }
}
