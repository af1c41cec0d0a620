package steps;

import account.Instance;
import account.Snapshot;
import account.Trace;
import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Restores;
import cluster.Verdict;

import report.Problem;

import restore.Proposal;
import restore.RestoreRequest.Stage;

import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.EtcdTag;
import tags.Generation;
import tags.ProblemCode;
import tags.Reason;
import tags.Reason.Code;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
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
 * Plans the steps that run restore-volume. Each rule returns whether it added a step.
 *
 * @param mayStop whether to stop an etcd that blocks the restore
 */
record RestoreSteps(PlanBuilder plan, boolean mayStop) {
    /** Going back further than this is the operator's decision. */
    private static final int MAX_SETS = 20;

    /** A restore finishes within this time. */
    private static final Duration RESTORE_DURATION = Duration.ofHours(1);

    boolean restore() {
        if (restoreSets() || restoreRest() || restoreEmpty()) {
            return true;
        }
        return mayStop && moveSurvivor();
    }

    /**
     * Rolls back an interrupted restore that cannot continue, because the volumes that it retired
     * have the newest writes. An etcd cluster whose restore completed is left alone, because it may
     * have accepted writes. An interrupted rollback is finished once no node can find a new volume.
     */
    boolean rollBack() {
        for (Map.Entry<String, Set<String>> unfinished : unfinished().entrySet()) {
            List<Set<String>> choices = new ArrayList<>(List.of(unfinished.getValue()));
            unfinished.getValue().forEach(etcd -> choices.add(Set.of(etcd)));
            for (Set<String> etcds : new LinkedHashSet<>(choices)) {
                Proposal proposal = plan.proposals().ofRollback(unfinished.getKey(), etcds);
                String does = "roll back the unfinished restore";
                if (!mayHaveAcceptedWrites(unfinished.getKey(), etcds)
                        && plan.add(proposal, does, 10)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether a quorum of the restore's volumes is attached or discoverable. Once a rollback has
     * begun, one volume is enough, because it may be all that remains of such a quorum.
     */
    private boolean mayHaveAcceptedWrites(String restore, Set<String> etcds) {
        for (EtcdCluster etcd : plan.selected()) {
            int usable = 0;
            int enough = etcd.quorum();
            for (Trace created : plan.ledger().restores().createdBy(restore, etcd.etcd())) {
                if (EtcdTag.isOn(created.volume()) || created.volume().attachedTo().isPresent()) {
                    usable++;
                }
                if (created.isRolledBack()) {
                    enough = 1;
                }
            }
            if (etcds.contains(etcd.etcd()) && usable >= enough) {
                return true;
            }
        }
        return false;
    }

    /** The etcd clusters with an unfinished restore or rollback, by restore name. */
    private Map<String, Set<String>> unfinished() {
        Map<String, Set<String>> unfinished = new TreeMap<>();
        Restores restores = plan.ledger().restores();
        Set<String> selected = plan.state().etcds();
        for (Trace trace : restores.traces()) {
            String etcd = trace.of().etcd();
            if (!selected.isEmpty() && !selected.contains(etcd)) {
                continue;
            }
            boolean isPartlyRolledBack =
                    trace.isRolledBack()
                            && restores.retiredBy(trace.createdBy()).stream()
                                    .anyMatch(old -> old.of().etcd().equals(etcd));
            if (trace.isStaged() || isPartlyRolledBack) {
                unfinished.computeIfAbsent(trace.createdBy(), name -> new TreeSet<>()).add(etcd);
            }
        }
        return unfinished;
    }

    /** Restores each etcd cluster that has lost quorum from the newest restorable set. */
    private boolean restoreSets() {
        Set<String> lost = new TreeSet<>();
        for (EtcdCluster etcd : plan.selected()) {
            if (etcd.verdict() == Verdict.LOST && !plan.quorum(etcd).isUp()) {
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
     * Copies a survivor to the zone that its node has moved to, if no set has both a quorum and all
     * of the survivor's data. The copy is then a survivor that an older set can join.
     */
    private boolean moveSurvivor() {
        for (EtcdCluster etcd : plan.selected()) {
            boolean isDown = etcd.verdict() == Verdict.LOST && !plan.quorum(etcd).mayBeUp();
            for (Member member : etcd.members()) {
                if (isDown && move(etcd, member.name())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean move(EtcdCluster etcd, String member) {
        List<Snapshot> complete = etcd.wholeOfStranded(member, plan.facts());
        if (complete.isEmpty()) {
            return false;
        }
        Proposal proposal = plan.proposals().ofSnapshot(complete.get(0), etcd.etcd(), member);
        String does = "copy the volume of member " + member + " to the zone of its node";
        if (!plan.add(proposal, does, 30)) {
            return false;
        }
        Nodes nodes = plan.nodes();
        plan.advanceTo(nodes.afterStart(Set.of(etcd.etcd()), nodes.running(), plan.state().now()));
        return true;
    }

    /**
     * Whether the same set is the newest for all these etcd clusters, so that no writes are lost.
     */
    private boolean isNewestOfEach(Set<String> etcds) {
        Set<String> newest = new HashSet<>();
        for (SnapshotSet set : SnapshotSets.newest(plan.sets())) {
            if (etcds.contains(set.etcd())) {
                newest.add(set.set());
            }
        }
        // A rollback of only one of them changes only its order.
        long orders =
                etcds.stream()
                        .map(Set::of)
                        .map(plan.proposals()::setsByPreference)
                        .distinct()
                        .count();
        return newest.size() == 1 && orders == 1;
    }

    boolean restoreSet(String set, Set<String> etcds) {
        Proposal proposal = plan.proposals().ofSet(set, etcds, Stage.QUORUM);
        return plan.add(proposal, describeRestore(set, etcds), 30);
    }

    private static String describeRestore(String set, Set<String> etcds) {
        return "restore a quorum of %s from snapshot set %s"
                .formatted(String.join(" and ", new TreeSet<>(etcds)), set);
    }

    private boolean restoreFromNewest(Set<String> etcds) {
        List<String> names =
                plan.proposals().setsByPreference(etcds).stream().limit(MAX_SETS).toList();
        for (String set : names) {
            Optional<String> rival = plan.proposals().laterCopyThan(set, etcds);
            if (rival.isPresent()) {
                plan.endWith(Question.ownSetOrCopy(set, rival.get()));
                return true;
            }
            Proposal proposal = plan.proposals().ofSet(set, etcds, Stage.QUORUM);
            String does = describeRestore(set, etcds);
            boolean isTooSmall = isTooSmall(proposal, etcds);
            if (isTooSmall
                    ? plan.add(proposal, does, 30)
                    : addOrStopEtcd(proposal, etcds, does, 30)) {
                return true;
            }
            // The set has the newest data, but its tags do not identify the members.
            boolean isMixed =
                    proposal.isRefusedFor(
                            ProblemCode.MEMBERS_MIXED, Code.RECORD_MISMATCH, Code.WRONG_ZONE);
            if (isMixed && isLastCopy(set, etcds)) {
                plan.skipSet(set);
                return false;
            }
            // Each etcd cluster gets its own newest set, and no older set unblocks a volume.
            boolean lacksSnapshots = proposal.isRefusedFor(ProblemCode.NO_SNAPSHOT);
            boolean isBlockedByVolume =
                    proposal.isRefusedFor(ProblemCode.STILL_ATTACHED, Code.UNTAGGED) && !isTooSmall;
            if (etcds.size() > 1 && !lacksSnapshots || isBlockedByVolume) {
                return false;
            }
            // An older set may cover the unclear volume, but lack data that only this set has.
            if (proposal.isRefusedFor(ProblemCode.SURVIVOR_UNCLEAR) && isLastCopy(set, etcds)) {
                return false;
            }
        }
        return false;
    }

    /**
     * Whether the set cannot restore a quorum even after etcd is stopped. That is not yet known if
     * a volume is in the wrong zone, because it is snapshotted again after the stop.
     */
    private boolean isTooSmall(Proposal proposal, Set<String> etcds) {
        for (EtcdCluster etcd : plan.selected()) {
            boolean isAnyStranded =
                    etcd.members().stream().anyMatch(m -> m.has(Reason.Code.WRONG_ZONE));
            if (etcds.contains(etcd.etcd()) && isAnyStranded) {
                return false;
            }
        }
        return proposal.isRefusedFor(ProblemCode.FEWER_THAN_QUORUM);
    }

    /** Whether the set has a snapshot of a volume that is gone. */
    private boolean isLastCopy(String name, Set<String> etcds) {
        for (SnapshotSet set : plan.sets()) {
            if (!set.set().equals(name) || !etcds.contains(set.etcd())) {
                continue;
            }
            for (SnapshotSet.Part part : set.parts()) {
                if (plan.facts().isGone(part.sourceVolume())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Restores the remaining members once the restored quorum has a leader. */
    private boolean restoreRest() {
        for (EtcdCluster etcd : plan.selected()) {
            boolean isComplete = etcd.members().stream().allMatch(Member::counted);
            if (!isComplete && restoreRest(etcd)) {
                return true;
            }
        }
        return false;
    }

    private boolean restoreRest(EtcdCluster etcd) {
        Map<String, Proposal> bySet = new LinkedHashMap<>();
        boolean cannotJoin = mayHaveRunSinceRestore(etcd) || hasRejoined(etcd);
        for (String set : sourceSets(etcd)) {
            Proposal proposal = plan.proposals().ofSet(set, Set.of(etcd.etcd()), Stage.REST);
            cannotJoin |= proposal.isRefusedFor(ProblemCode.MEMBER_REPLACED);
            cannotJoin |= hasStartedWithoutNewest(etcd, set);
            bySet.put(set, proposal);
        }
        if (cannotJoin && restoreEmpty(etcd)) {
            return true;
        }
        for (Map.Entry<String, Proposal> each : bySet.entrySet()) {
            String does =
                    "restore the other "
                            + etcd.etcd()
                            + " members from snapshot set "
                            + each.getKey();
            if (addOrStopEtcd(each.getValue(), Set.of(etcd.etcd()), does, 30)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the quorum was restored, at least partly by hand, without the set's latest snapshot.
     * That may have entries that the quorum has since replaced with others, and could never join.
     */
    private boolean hasStartedWithoutNewest(EtcdCluster etcd, String name) {
        List<Volume> running =
                plan.state().running(etcd).stream().flatMap(m -> m.volume().stream()).toList();
        if (running.stream().map(Trace::of).noneMatch(Trace::isRestoredByHand)) {
            return false;
        }
        return plan.sets().stream()
                .filter(set -> set.set().equals(name) && set.etcd().equals(etcd.etcd()))
                .flatMap(set -> set.snapshots().stream())
                .max(Comparator.comparing(Snapshot::startAt))
                .filter(newest -> running.stream().allMatch(v -> isRestoredDespite(v, newest)))
                .isPresent();
    }

    /** Whether the volume came from another snapshot, although this one existed already. */
    private static boolean isRestoredDespite(Volume volume, Snapshot snapshot) {
        boolean isFromAnother =
                !volume.snapshot().isEmpty() && !volume.snapshot().equals(snapshot.id());
        return isFromAnother && volume.createdAt().isAfter(snapshot.startAt());
    }

    /** Whether a missing member once rejoined on an empty volume, which changed its member id. */
    private boolean hasRejoined(EtcdCluster etcd) {
        for (Trace trace : plan.ledger().restores().traces(etcd.etcd())) {
            if (!etcd.hasData(trace.of().member()) && trace.retiredBy().startsWith("empty")) {
                return true;
            }
        }
        return false;
    }

    /** The snapshot sets from which the etcd cluster's volumes were created. */
    private Set<String> sourceSets(EtcdCluster etcd) {
        List<String> origins = etcd.volumes().stream().map(Volume::snapshot).toList();
        Set<String> restored = new LinkedHashSet<>();
        for (SnapshotSet set : plan.sets()) {
            if (set.snapshots().stream().anyMatch(snapshot -> origins.contains(snapshot.id()))) {
                restored.add(set.set());
            }
        }
        return restored;
    }

    /** Gives a member that lost its volume an empty one, which resyncs from a healthy quorum. */
    private boolean restoreEmpty() {
        for (EtcdCluster etcd : plan.selected()) {
            if (restoreEmpty(etcd)) {
                return true;
            }
        }
        return false;
    }

    private boolean restoreEmpty(EtcdCluster etcd) {
        for (Member member : etcd.members()) {
            if (isLost(etcd, member) && mayBeReplacedNow(etcd, member)) {
                Proposal proposal = plan.proposals().ofNothing(etcd.etcd(), member.name());
                String does = "create an empty volume for " + etcd.etcd() + "/" + member.name();
                if (addOrStopEtcd(proposal, Set.of(etcd.etcd()), does, 30)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Members are replaced one at a time, because etcd-manager adds neither of two empty members
     * (replacement.go). The exception is an outdated volume in the same zone, which the node could
     * attach instead of the empty one.
     */
    private static boolean mayBeReplacedNow(EtcdCluster etcd, Member member) {
        for (Member other : etcd.members()) {
            Optional<Volume> empty = other.volume().filter(Volume::isMadeEmpty);
            boolean isUnattached = empty.filter(v -> v.state().equals("available")).isPresent();
            boolean couldBeAttachedInstead =
                    member.has(Reason.Code.BEHIND_QUORUM) && member.zone().equals(other.zone());
            // The node that it was created for may have moved to another zone.
            if (isUnattached && !other.has(Reason.Code.WRONG_ZONE) && !couldBeAttachedInstead) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a missing member may have run since the restore and then lost its volume again. Its
     * old data cannot join members that remember its later progress. The signs are a node that was
     * launched after the others started, or a restore long ago. This does not apply to protokube,
     * which cannot add an empty member.
     */
    private boolean mayHaveRunSinceRestore(EtcdCluster etcd) {
        if (!plan.quorum(etcd).isUp() || etcd.generation() == Generation.PROTOKUBE) {
            return false;
        }
        Instant restored = Instant.MIN;
        for (Member member : plan.state().running(etcd)) {
            for (Volume.Attachment attachment : member.volume().orElseThrow().attachments()) {
                boolean isLater = attachment.since().isAfter(restored);
                restored = isLater ? attachment.since() : restored;
            }
        }
        for (Instance node : plan.nodes().waiting(etcd.etcd())) {
            if (node.launchedAt().isAfter(restored)) {
                return true;
            }
        }
        return restored.isBefore(plan.state().now().minus(RESTORE_DURATION));
    }

    /**
     * Whether a running quorum has lost this member's data. The data may be intact if the member
     * has several volumes, its node is stopped, or it runs on a volume that lost its tags.
     */
    private boolean isLost(EtcdCluster etcd, Member member) {
        Optional<Instance> holder = member.volume().flatMap(plan.facts()::holderOf);
        boolean isStopped = holder.filter(node -> node.state().equals("stopped")).isPresent();
        boolean mayBeIntact = member.claims().size() > 1 || isStopped;
        boolean runs = plan.quorum(etcd).runsOnAnother(member.name());
        return plan.quorum(etcd).isUp() && !member.counted() && !mayBeIntact && !runs;
    }

    /** Adds the step, or first stops etcd if a running etcd blocks it. */
    private boolean addOrStopEtcd(Proposal proposal, Set<String> etcds, String does, int seconds) {
        if (plan.add(proposal, does, seconds)) {
            return true;
        }
        if (!mayStop || !wouldStoppingHelp(proposal) || wereStopped(etcds)) {
            return false;
        }
        if (mayBeUp(etcds)) {
            return false;
        }
        List<String> nodes = plan.nodes().running().stream().map(Instance::id).toList();
        Facts detached = plan.nodes().afterStop(etcds, nodes);
        if (detached.volumes().equals(plan.facts().volumes())) {
            return false;
        }
        plan.stopAll(etcds);
        return true;
    }

    /**
     * Stopping etcd detaches nothing from other machines, and would take down a member that serves
     * requests on its own.
     */
    private boolean wouldStoppingHelp(Proposal refused) {
        List<Volume> attached = new ArrayList<>();
        for (Problem refusal : refused.refusals()) {
            if (refusal.is(ProblemCode.STILL_ATTACHED)) {
                plan.facts().volume(refusal.resource()).ifPresent(attached::add);
            }
        }
        return !attached.isEmpty()
                && attached.stream().allMatch(plan.ledger()::isHeldByNode)
                && attached.stream().noneMatch(plan.facts()::servesAlone);
    }

    private boolean wereStopped(Set<String> etcds) {
        return plan.steps().stream()
                .filter(Step::leavesEtcdStopped)
                .anyMatch(step -> etcds.stream().noneMatch(etcd -> step.stops(etcd).isEmpty()));
    }

    private boolean mayBeUp(Set<String> etcds) {
        return plan.selected().stream()
                .anyMatch(etcd -> etcds.contains(etcd.etcd()) && plan.quorum(etcd).mayBeUp());
    }
}
