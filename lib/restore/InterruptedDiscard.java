package restore;

import account.Instance;
import account.Trace;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Facts;
import cluster.Ledger;
import cluster.PlannedChange;
import cluster.QuorumJudgement;
import cluster.Times;

import report.Problem;

import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Detects a restore or rollback that was interrupted after survivors were retired. Continuing with
 * a different command would lose the writes that only the retired volumes have.
 *
 * <p>Versions before {@code --discard-survivors} always discarded survivors, and did not record
 * that. If a restore's tags do not show it, it is inferred from the volumes.
 */
public record InterruptedDiscard(Ledger ledger, EtcdCluster status) {
    private static final Duration NODE_START_TIME = Duration.ofMinutes(1);

    /** The name of the interrupted restore, if there is one. */
    public Optional<String> restore() {
        for (String restore : restoresThatRetired()) {
            List<Trace> created = ledger.restores().createdBy(restore, status.etcd());
            List<Trace> pending = pending(created);
            if (pending.isEmpty() || isSuperseded(restore, created, pending)) {
                continue;
            }
            if (hasDiscardTag(pending) || retiredSurvivor(restore)) {
                return Optional.of(restore);
            }
        }
        return Optional.empty();
    }

    private Set<String> restoresThatRetired() {
        Set<String> restores = new TreeSet<>();
        for (Trace trace : ledger.restores().traces(status.etcd())) {
            if (trace.isRetired()) {
                restores.add(trace.retiredBy());
            }
        }
        return restores;
    }

    /**
     * The first release removed all discovery tags in one call, before it marked the rollback. A
     * volume that has lost only one of them is therefore not being rolled back.
     */
    private static boolean isDiscoverable(Trace created) {
        return created.hasDiscoveryTag() && !created.isRolledBack();
    }

    /**
     * The restored volumes that are still staged or were rolled back. After a second loss, the same
     * restore may continue and keep the survivors. Its later volumes then lack the discard tag.
     */
    private static List<Trace> pending(List<Trace> created) {
        boolean isDiscard = hasDiscardTag(created);
        List<Trace> pending = new ArrayList<>();
        for (Trace trace : created) {
            boolean keepsSurvivors = isDiscard && !trace.discardsSurvivors() && trace.isStaged();
            boolean hasData = !trace.volume().snapshot().isEmpty();
            if (hasData && !keepsSurvivors && !isDiscoverable(trace)) {
                pending.add(trace);
            }
        }
        return pending;
    }

    /** Whether the restore no longer needs finishing, because etcd has run on other volumes. */
    private boolean isSuperseded(String restore, List<Trace> created, List<Trace> pending) {
        if (created.stream().anyMatch(Trace::isRetired)) {
            return true; // A later restore has begun.
        }
        boolean isGoingForward = pending.stream().allMatch(Trace::isStaged);
        if (isGoingForward
                && (hasQuorum(restore, created, pending) || hasBeenUp(created, pending))) {
            return true;
        }
        if (!Rollback.recreatedMembers(ledger, restore, status.etcd()).isEmpty()) {
            return true;
        }
        List<Volume> others = otherActiveVolumes(restore, created);
        Instant begun = firstCreatedAt(pending);
        return !others.isEmpty() && others.stream().allMatch(v -> v.createdAt().isAfter(begun));
    }

    /**
     * Whether the first stage is complete, so that the pending volumes belong to the second. A
     * restore retires all old volumes before it tags a new one. An older volume that still has its
     * tags by then is therefore a survivor that the restore kept. Without one, the same tags could
     * be those of an interrupted {@code --stage all} that discarded its survivors.
     */
    private boolean hasQuorum(String restore, List<Trace> created, List<Trace> pending) {
        List<Trace> tagged = created.stream().filter(InterruptedDiscard::isDiscoverable).toList();
        if (tagged.isEmpty() || hasDiscardTag(pending)) {
            return false;
        }
        List<Trace> kept =
                otherActiveVolumes(restore, created).stream()
                        .map(Trace::of)
                        .filter(old -> old.createdAt().isBefore(firstCreatedAt(created)))
                        .toList();
        if (kept.isEmpty()) {
            return false;
        }
        return Stream.concat(tagged.stream(), kept.stream())
                        .map(trace -> trace.of().member())
                        .distinct()
                        .count()
                >= status.quorum();
    }

    /** Whether nodes had started on the restored volumes before a later stage was interrupted. */
    private boolean hasBeenUp(List<Trace> created, List<Trace> pending) {
        List<Trace> active = created.stream().filter(InterruptedDiscard::isDiscoverable).toList();
        if (active.isEmpty()) {
            return false;
        }
        // Copies that were made by hand lack our tags too, but fewer than a quorum cannot have run.
        boolean isUnfinished = hasDiscardTag(pending) && active.size() < status.quorum();
        boolean hasKopsRun =
                !isUnfinished && active.stream().anyMatch(trace -> trace.createdBy().isEmpty());
        // If the quorum has been lost again, a long gap still shows a second stage. A short gap
        // shows nothing.
        boolean isLaterRun =
                firstCreatedAt(active).plus(NODE_START_TIME).isBefore(firstCreatedAt(pending));
        if (hasKopsRun || isLaterRun && !hasDiscardTag(pending)) {
            return true;
        }
        int running = 0;
        for (Trace trace : active) {
            if (ledger.facts().holderOf(trace.volume()).filter(Instance::isRunning).isPresent()) {
                running++;
            }
        }
        return running >= status.quorum();
    }

    /**
     * The volumes that are tagged for a member or attached to a node without tags, except those
     * that the restore created or is retiring.
     */
    private List<Volume> otherActiveVolumes(String restore, List<Trace> created) {
        List<Volume> active = new ArrayList<>();
        status.claimsOfMembers().forEach(claim -> active.add(claim.volume()));
        for (Claim claim : status.nearMisses()) {
            if (claim.isUntold() && ledger.isHeldByNode(claim.volume())) {
                active.add(claim.volume());
            }
        }
        created.forEach(trace -> active.remove(trace.volume()));
        ledger.restores().retiredBy(restore).forEach(old -> active.remove(old.volume()));
        return active;
    }

    private static Instant firstCreatedAt(List<Trace> traces) {
        return Times.earliest(traces, Trace::createdAt).orElseThrow();
    }

    private static boolean hasDiscardTag(List<Trace> created) {
        return created.stream().anyMatch(Trace::discardsSurvivors);
    }

    /** Whether a retired volume would be a survivor today, if it had its tags. */
    private boolean retiredSurvivor(String restore) {
        Set<String> etcd = Set.of(status.etcd());
        Rollback rollback = new Rollback(ledger, restore, etcd);
        Facts before = PlannedChange.applied(rollback.plan().changes(), ledger.facts());
        QuorumJudgement rolledBack =
                new QuorumJudgement(new Clusters(before), ledger.cluster(), Optional.empty());
        EtcdCluster previous = rolledBack.judge(etcd).get(0);
        Survivors survivors =
                new Survivors(
                        rolledBack.ledger(), previous, snapshotsOf(restore), SetProof.UNREAD, true);
        return ledger.restores().retiredBy(restore).stream()
                .anyMatch(old -> survivors.withWrites().contains(old.volume().id()));
    }

    /** The snapshots of this etcd cluster that the restore chose from. */
    private Set<String> snapshotsOf(String restore) {
        String source = OwnTags.sourceOf(restore);
        Set<String> ids = new HashSet<>();
        for (SnapshotSet set :
                SnapshotSets.withOtherTools(
                        ledger.cluster(), ledger.facts(), Optional.of(source))) {
            if (set.set().equals(source) && set.etcd().equals(status.etcd())) {
                set.snapshots().forEach(snapshot -> ids.add(snapshot.id()));
            }
        }
        return ids;
    }

    /** The refusal of any other command while this restore is unfinished. */
    public static Problem refusal(String restore, EtcdCluster etcd) {
        return Problem.error(
                ProblemCode.DISCARD_BEGUN,
                restore,
                etcd.etcd() + " of " + etcd.cluster() + ": " + ProblemCode.DISCARD_BEGUN.sentence(),
                "roll it back: "
                        + Rollback.inWords(restore, etcd.etcd())
                        + ". Only if you accept losing all writes since its snapshot set,"
                        + " finish it by re-running the same command");
    }
}
