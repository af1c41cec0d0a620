package scripts.recovery.plan;

import cluster.Plan;

import report.Problem;

import restore.InheritedTags;

import scripts.recovery.copies.CopyList;
import scripts.recovery.copies.Doubt;
import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.RebuildVolumes;
import scripts.recovery.state.Causes;
import scripts.recovery.state.Downtime;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Members;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import sets.RecoveryPoint;

import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The data that a recovery keeps from an observed state, what it may lose, and its steps.
 *
 * @param obstacle why the data cannot be recovered in this state
 * @param fallback the plan that follows if no remount succeeds, unless that needs no other data
 */
public record RecoveryPlan(
        Kind kind,
        VolumeRepairs repairs,
        Strategy strategy,
        Revisions revisions,
        Optional<Halt> obstacle,
        Optional<RecoveryPlan> fallback,
        List<PlannedStep> steps) {
    /** How far its steps lead. */
    public enum Kind {
        RECOVERY,
        /** To more knowledge, which may end the obstacle. */
        FIRST_PART,
        /** To the state before the recovery. */
        ABORT
    }

    /**
     * @param points the results of the restores so far and of the planned ones
     * @param warnings about revisions that go back
     */
    public record Revisions(List<RecoveryPoint> points, List<Problem> warnings) {
        static final Revisions NONE = new Revisions(List.of(), List.of());
    }

    static RecoveryPlan ofAbort(Observation now, List<Doubt> doubts, Optional<Halt> refusal) {
        Strategy none = new Strategy(List.of(), CopyList.NONE, now.damagedRecords(), doubts);
        return new RecoveryPlan(
                Kind.ABORT,
                VolumeRepairs.none(now),
                none,
                Revisions.NONE,
                refusal,
                Optional.empty(),
                List.of());
    }

    public RecoveryPlan with(List<PlannedStep> listed) {
        return new RecoveryPlan(kind, repairs, strategy, revisions, obstacle, fallback, listed);
    }

    RecoveryPlan withFallback(Optional<RecoveryPlan> other) {
        return new RecoveryPlan(kind, repairs, strategy, revisions, obstacle, other, steps);
    }

    public Observation now() {
        return repairs.now();
    }

    /** The state for which the data was chosen. It differs while volumes must be repaired first. */
    public Observation expected() {
        return repairs.expected();
    }

    public List<FailedVolume> failedVolumes() {
        return repairs.failed();
    }

    public boolean isAbort() {
        return kind == Kind.ABORT;
    }

    public boolean isFirstPart() {
        return kind == Kind.FIRST_PART;
    }

    /** Why the request cannot be carried out. */
    public Optional<Halt> refusal() {
        return obstacle.filter(_ -> !isFirstPart());
    }

    public Members members(String etcd) {
        return new Members(etcd, expected());
    }

    /** The etcd clusters that get a quorum, by a switch or by the start of their members. */
    public List<String> down() {
        return expected().etcdNames().stream()
                .filter(etcd ->
                        obstacle.isEmpty()
                                && (strategy.switches(etcd)
                                        || members(etcd).areKnown()
                                                && members(etcd).areToBeStarted()))
                .toList();
    }

    /**
     * Whether a volume, a node or a member needs a step. No member joins an etcd without a leader.
     */
    public boolean hasRepairs() {
        boolean lacksMember =
                expected().hasLeaders()
                        && (!now().leaving().isEmpty()
                                || expected().etcdNames().stream()
                                        .map(this::members)
                                        .anyMatch(each -> each.areKnown() && each.lackAnything()));
        return lacksMember
                || isFirstPart()
                || !repairs.isEmpty()
                || !down().isEmpty()
                || strategy.hasRebuilds();
    }

    /** A recovery that was interrupted can have all its members and still lack its last steps. */
    public boolean isDue() {
        List<Node> able = now().silent().isEmpty() ? now().allNodes() : now().servingEverything();
        boolean lacksApiServer = !now().hasAlarm() && !able.stream().allMatch(Node::runsApiServer);
        return refusal().isEmpty()
                && (isAbort() || hasRepairs() || now().record().isOpen() || lacksApiServer);
    }

    /** Any other failed volume waits until the API is back. */
    public boolean comesBeforeQuorum(FailedVolume failed) {
        return failed.isOnNodeToStop()
                || isFirstPart() && !failed.wouldInterruptMain()
                || !expected().serves(failed.etcd())
                || !now().serves(failed.etcd())
                || failed.isNeededBy(failed.etcd())
                || strategy.switches(failed.etcd());
    }

    /** Whether snapshots become volumes, whose members start before their revision is bumped. */
    public boolean restoresVolumes() {
        return rebuilds().stream().anyMatch(each -> each.origin() == Rebuild.Origin.LONE_SNAPSHOT);
    }

    /**
     * Whether the quorum of this etcd cluster has the best data, and only lacks a higher revision.
     */
    public boolean onlyBumps(String etcd) {
        return new Floor(etcd, strategy, expected()).onlyBumps();
    }

    public List<RecoveryPoint> recoveryPoints() {
        return revisions.points;
    }

    public CopyList copies() {
        return strategy.copies();
    }

    /** All that a confirmation covers, which includes those of the fallback. */
    public CopyList namedCopies() {
        return copies().plus(fallback.map(other -> other.copies().all()).orElse(List.of()));
    }

    /** The copies whose writes the result may lack, including those of earlier steps. */
    public Set<String> lostCopies(String etcd) {
        Set<String> names = new TreeSet<>(now().record().of(etcd).givenUp());
        copies().only(List.of(etcd)).excluded().stream()
                .filter(copy -> !copy.is(ListedCopy.Standing.PENDING))
                .forEach(copy -> names.add(copy.name()));
        return names;
    }

    /** A damaged record is harmless next to an intact one, which has the confirmation. */
    public List<Problem> unknownRecords() {
        return isAbort() || now().record().confirmation().isGiven()
                ? List.of()
                : now().damagedRecords();
    }

    /** What the plan's new volumes inherit, including the empty ones. */
    public List<Problem> inheritedTags() {
        return InheritedTags.of(
                expected().etcdNames().stream()
                        .filter(etcd -> hasWork() && members(etcd).areKnown())
                        .flatMap(etcd -> volumesOf(etcd).proposals().stream())
                        .flatMap(proposal -> proposal.restore().stream())
                        .toList());
    }

    public RebuildVolumes volumesOf(String etcd) {
        return new RebuildVolumes(etcd, strategy.rebuild(etcd), expected());
    }

    /** Whether it replaces data or members, or repairs a failed volume. */
    public boolean rebuildsOrRepairs() {
        return strategy.hasRebuilds() || !failedVolumes().isEmpty();
    }

    public boolean hasWork() {
        return !steps.isEmpty();
    }

    public boolean has(Action action) {
        return steps.stream().anyMatch(step -> step.action() == action);
    }

    /** Whether etcd needs no step, so that only the final checks and snapshots are left. */
    public boolean onlyCloses() {
        return hasWork() && steps.getFirst().action() == Action.START_SERVING;
    }

    public Downtime downtime() {
        return new Interruptions(this, now()).downtime();
    }

    public List<Rebuild> rebuilds() {
        return strategy.rebuilds();
    }

    /** How long the steps usually take. */
    public Duration duration() {
        return Duration.ofSeconds(steps.stream().mapToLong(PlannedStep::seconds).sum());
    }

    public Causes causes() {
        boolean stopsOrWaits =
                rebuildsOrRepairs()
                        || !repairs.isEmpty()
                        || !now().leaving().isEmpty()
                        || Stream.of(
                                        Action.LAUNCH_NODES,
                                        Action.PROVIDE_VOLUMES,
                                        Action.AWAIT_LEADER,
                                        Action.ADD_MEMBERS,
                                        Action.START_STOPPED,
                                        Action.SWITCH_BACK)
                                .anyMatch(this::has)
                        || obstacle.isPresent() && now().record().isOpen();
        return stopsOrWaits ? Causes.duringRecovery(now()) : Causes.in(now());
    }

    /**
     * Whether it repairs an attached volume, members or the quota, or leaves a member out, and EC2
     * shows no loss.
     */
    public boolean isRepair() {
        if (failedVolumes().stream().anyMatch(each -> !each.volume().isFree())) {
            return true;
        }
        boolean areVolumesHealthy = now().etcds().stream().allMatch(e -> e.isAtHome(now().facts()));
        boolean replacesMembers =
                rebuilds().stream()
                        .anyMatch(r ->
                                !r.isGoBack()
                                        && !r.discarded().isEmpty()
                                        && !now().record().isOpen());
        if (!strategy.hasRebuilds()) {
            boolean isWithinReach = now().hasLeaders() || has(Action.RENEW_KEYS);
            return areVolumesHealthy && !isAbort() && isWithinReach && !causes().isEmpty();
        }
        return areVolumesHealthy && (replacesMembers || causes().mayBeRepaired());
    }

    /** The time of the newest S3 backup. After a reset, those of the new cluster do not count. */
    public Optional<Instant> newestBackup(BackupStore store) {
        Optional<Instant> reset =
                strategy.doubts().stream()
                        .filter(doubt -> doubt.etcd().equals(store.etcd()))
                        .flatMap(doubt -> doubt.resetAt().stream())
                        .findFirst();
        return reset.isEmpty()
                ? store.newestAt()
                : store.newestUntil(reset.get()).flatMap(BackupStore::time);
    }

    /** The S3 backup that is known to be ahead of the survivors. */
    public Optional<String> backupAhead() {
        return now().etcdNames().stream()
                .filter(strategy.copies()::isBackupAhead)
                .filter(strategy::comparesCopies)
                .findFirst()
                .flatMap(now()::store)
                .flatMap(store ->
                        store.without(name -> !strategy.copies().isAhead(name))
                                .newest()
                                .or(store::newest));
    }

    /** With the launch time, a confirmation does not apply to the node's next boot. */
    List<String> stopKeys() {
        return now().toStop().stream()
                .map(node -> "stop " + node.id() + " " + node.instance().launchedAt())
                .toList();
    }

    /**
     * Covers the changes, the data loss and the risks, but not the steps that only save, read or
     * wait.
     */
    public String id() {
        List<String> lines = new ArrayList<>(List.of(now().cluster()));
        repairs.tags().forEach(change -> lines.add(change.proposal().words().toString()));
        rebuilds().forEach(rebuild -> lines.add(rebuild.key() + " " + rebuild.loss()));
        failedVolumes()
                .forEach(each ->
                        lines.add(each.id() + (each.mayRecover() ? " remount" : " retire")));
        lines.addAll(stopKeys());
        fallback.stream()
                .flatMap(other -> other.rebuilds().stream())
                .forEach(rebuild -> lines.add("or " + rebuild.key() + " " + rebuild.loss()));
        // Another fault can make the same steps stop the API, which the reviewed plan did not say.
        // A switch of main always stops it, so that plan keeps its id when the API goes down.
        if (!strategy.switches("main") && downtime().stopsApi()) {
            lines.add("stops the API");
        }
        steps.stream()
                .filter(step -> rebuilds().isEmpty() && step.action() == Action.ADD_MEMBERS)
                .forEach(step -> lines.add(step.does()));
        namedCopies().givenUp().stream()
                .flatMap(copy -> copy.key().stream())
                .distinct()
                .forEach(lines::add);
        unknownRecords().forEach(record -> lines.add(ListedCopy.keyOf(record)));
        if (isAbort()) {
            lines.add("abort " + (now().record().isUnrecorded() ? "" : now().record().id()));
        }
        return Plan.fingerprint(lines);
    }
}
