package restore;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Facts;
import cluster.Instance;
import cluster.Ledger;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Restores;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Times;
import cluster.Trace;
import cluster.Volume;

import sets.SetProof;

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
 * A restore that was stopped on its way, or a rollback of it, after volumes that outlived the loss
 * were retired. Whoever goes on with other words loses what only the retired volumes hold.
 *
 * <p>Versions before {@code --discard-survivors} always gave the survivors up, and wrote nothing
 * about it. So a restore is judged by what it did to the volumes, where its own tags do not tell.
 */
record InterruptedDiscard(Ledger ledger, EtcdCluster judged) {
    private static final Duration START_OF_A_NODE = Duration.ofMinutes(1);

    /** The name of the restore; empty where none was stopped like that. */
    public Optional<String> restore() {
        for (String restore : restoresThatRetired()) {
            List<Trace> made = ledger.restores().madeBy(restore, judged.etcd());
            List<Trace> waiting = waiting(made);
            if (waiting.isEmpty() || isOver(restore, made, waiting)) {
                continue;
            }
            if (wasAskedTo(waiting) || tookAwayData(restore)) {
                return Optional.of(restore);
            }
        }
        return Optional.empty();
    }

    private Set<String> restoresThatRetired() {
        Set<String> restores = new TreeSet<>();
        for (Trace trace : ledger.restores().traces(judged.etcd())) {
            if (trace.isRetired()) {
                restores.add(trace.retiredBy());
            }
        }
        return restores;
    }

    /**
     * The first version took all live tags off in one call, before it said that it rolls back. A
     * volume that has lost one of them is live.
     */
    private static boolean isLive(Trace made) {
        return made.isFound() && !made.isRolledBack();
    }

    /**
     * The volumes that the restore made with data and did not bring live, or that a rollback took
     * back. After a second loss the same restore may go on and keep what is left. Its further
     * volumes lack the tag that the first ones have.
     */
    private static List<Trace> waiting(List<Trace> made) {
        boolean wasAsked = wasAskedTo(made);
        List<Trace> waiting = new ArrayList<>();
        for (Trace trace : made) {
            boolean keeps = wasAsked && !trace.isOfDiscard() && trace.isInert();
            boolean hasData = !trace.volume().snapshot().isEmpty();
            if (hasData && !keeps && !isLive(trace)) {
                waiting.add(trace);
            }
        }
        return waiting;
    }

    /**
     * Whether nobody will end the restore, since the etcd cluster has served from other volumes.
     */
    private boolean isOver(String restore, List<Trace> made, List<Trace> waiting) {
        if (made.stream().anyMatch(Trace::isRetired)) {
            return true; // a later restore has begun
        }
        boolean isGoingForward = waiting.stream().allMatch(Trace::isInert);
        if (isGoingForward && (hasQuorum(restore, made, waiting) || hasServed(made, waiting))) {
            return true;
        }
        if (!Rollback.madeAnew(ledger, restore, judged.etcd()).isEmpty()) {
            return true;
        }
        List<Volume> others = liveWithout(restore, made);
        Instant begun = firstMade(waiting);
        return !others.isEmpty() && others.stream().allMatch(v -> v.createdAt().isAfter(begun));
    }

    /**
     * Whether the first stage is complete, so that the waiting volumes belong to the second. A
     * restore retires all old volumes before it tags a new one. An older volume that still has its
     * tags by then is therefore a survivor that the restore kept. Without one, the same tags could
     * be those of an interrupted {@code --stage all} that gave up its survivors.
     */
    private boolean hasQuorum(String restore, List<Trace> made, List<Trace> waiting) {
        List<Trace> tagged = made.stream().filter(InterruptedDiscard::isLive).toList();
        if (tagged.isEmpty() || wasAskedTo(waiting)) {
            return false;
        }
        List<Trace> kept =
                liveWithout(restore, made).stream()
                        .map(Trace::of)
                        .filter(old -> old.madeAt().isBefore(firstMade(made)))
                        .toList();
        if (kept.isEmpty()) {
            return false;
        }
        return Stream.concat(tagged.stream(), kept.stream())
                        .map(trace -> trace.of().member())
                        .distinct()
                        .count()
                >= judged.quorum();
    }

    /**
     * Whether nodes have started from what the restore brought, and it was making more when it was
     * stopped.
     */
    private boolean hasServed(List<Trace> made, List<Trace> waiting) {
        List<Trace> live = made.stream().filter(InterruptedDiscard::isLive).toList();
        if (live.isEmpty()) {
            return false;
        }
        boolean hasKopsRun = live.stream().anyMatch(trace -> trace.madeBy().isEmpty());
        // If the quorum has been lost again, a long gap still shows a second stage. A short gap
        // shows nothing.
        boolean isLaterRun = firstMade(live).plus(START_OF_A_NODE).isBefore(firstMade(waiting));
        if (hasKopsRun || isLaterRun && !wasAskedTo(waiting)) {
            return true;
        }
        int running = 0;
        for (Trace trace : live) {
            if (ledger.facts().holderOf(trace.volume()).filter(Instance::isRunning).isPresent()) {
                running++;
            }
        }
        return running >= judged.quorum();
    }

    /**
     * The volumes that claim a member or that nodes run without tags, but for those that the
     * restore made or is about to retire.
     */
    private List<Volume> liveWithout(String restore, List<Trace> made) {
        List<Volume> live = new ArrayList<>();
        judged.claimsOfMembers().forEach(claim -> live.add(claim.volume()));
        for (Claim claim : judged.nearMisses()) {
            if (claim.isUntold() && ledger.isHeldByNode(claim.volume())) {
                live.add(claim.volume());
            }
        }
        made.forEach(trace -> live.remove(trace.volume()));
        ledger.restores().retiredBy(restore).forEach(old -> live.remove(old.volume()));
        return live;
    }

    private static Instant firstMade(List<Trace> traces) {
        return Times.earliest(traces, Trace::madeAt).orElseThrow();
    }

    private static boolean wasAskedTo(List<Trace> made) {
        return made.stream().anyMatch(Trace::isOfDiscard);
    }

    /** Whether a retired volume would be a survivor today, if it had its tags. */
    private boolean tookAwayData(String restore) {
        Set<String> etcd = Set.of(judged.etcd());
        Rollback rollback = new Rollback(ledger, restore, etcd);
        Facts before = PlannedChange.applied(rollback.plan().changes(), ledger.facts());
        QuorumJudgement then =
                new QuorumJudgement(new Clusters(before), ledger.cluster(), Optional.empty());
        EtcdCluster was = then.judge(etcd).get(0);
        Survivors left =
                new Survivors(then.ledger(), was, snapshotsOf(restore), SetProof.UNREAD, true);
        return ledger.restores().retiredBy(restore).stream()
                .anyMatch(old -> left.withWrites().contains(old.volume().id()));
    }

    private Set<String> snapshotsOf(String restore) {
        Optional<String> set = Optional.of(Restores.source(restore));
        Set<String> ids = new HashSet<>();
        for (Snapshot snapshot : ledger.facts().snapshots().values()) {
            if (SnapshotRecord.of(snapshot).set().equals(set)) {
                ids.add(snapshot.id());
            }
        }
        return ids;
    }

    /** Why nobody may go on with other words. */
    public static Problem refusal(String restore, EtcdCluster of) {
        return Problem.error(
                ProblemCode.DISCARD_BEGUN,
                restore,
                of.etcd() + " of " + of.cluster() + ": " + ProblemCode.DISCARD_BEGUN.sentence(),
                "roll it back: restore-volume --rollback "
                        + restore
                        + ". Only if you accept losing all writes since its snapshot set,"
                        + " finish it by re-running the same command");
    }
}
