package scripts.recovery.plan;

import report.Problem;

import scripts.recovery.copies.Audit;
import scripts.recovery.copies.Choice;
import scripts.recovery.copies.Choices;
import scripts.recovery.copies.CopyList;
import scripts.recovery.copies.DataDoubts;
import scripts.recovery.copies.Doubt;
import scripts.recovery.copies.GoBacks;
import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.Notes;
import scripts.recovery.copies.Readings;
import scripts.recovery.copies.RebuildSources;
import scripts.recovery.copies.Request;
import scripts.recovery.copies.Undo;
import scripts.recovery.copies.UnreadVolumes;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Chooses the data for an observed state, and names what that gives up. It changes nothing. */
public record Plans(Request request, Readings readings) {
    private static final String MAIN = "main";

    /** For a whole run that begins in this state. */
    public Plans forRun(Optional<String> planId, Observation now) {
        return GoBacks.isRetry(planId, now) ? with(request.as(Request.GoBack.REPEATED)) : this;
    }

    public Plans with(Request other) {
        return new Plans(other, readings);
    }

    /** It has no steps yet. Those come from the procedure. */
    public RecoveryPlan of(Observation now) {
        List<Doubt> doubts = new DataDoubts(sources(), now).all();
        boolean wasAborting = now.record().status() == RecoveryRecord.Status.ABORTING;
        if (request.isAbort() || wasAborting && request.target().isEmpty()) {
            Optional<Halt> refusal = whyNoAbort(now);
            if (request.isAbort() || refusal.isEmpty()) {
                return RecoveryPlan.ofAbort(now, doubts, refusal);
            }
        }
        RecoveryPlan plan = after(VolumeRepairs.of(now), doubts);
        return plan.withFallback(fallback(plan));
    }

    /** Why --abort cannot return to the state before the recovery. */
    public Optional<Halt> whyNoAbort(Observation now) {
        return new Undo(now).obstacle(() -> isMainStale(now));
    }

    private boolean isMainStale(Observation now) {
        try {
            Choice choice = new Choices(sources(), now, request.withoutTarget()).of(MAIN, false);
            Strategy strategy =
                    new Strategy(
                            List.of(choice),
                            CopyList.NONE,
                            List.of(),
                            new DataDoubts(sources(), now).all());
            boolean lacksExpected =
                    now.serves(MAIN)
                            && !strategy.switches(MAIN)
                            && now.record().of(MAIN).begun().filter(Rebuild::isGoBack).isEmpty()
                            && new Floor(MAIN, strategy, now).breach().isPresent();
            return lacksExpected || strategy.replacesStaleQuorum(MAIN, now);
        } catch (Halt _) {
            return false; // The same data has served before the recovery.
        }
    }

    private RebuildSources sources() {
        return new RebuildSources(readings);
    }

    /** The data if no remount works, so that one confirmation covers both outcomes. */
    private Optional<RecoveryPlan> fallback(RecoveryPlan plan) {
        List<FailedVolume> remounted =
                plan.failedVolumes().stream().filter(FailedVolume::mayRecover).toList();
        boolean isQuorumAtStake =
                remounted.stream().anyMatch(each -> !plan.now().serves(each.etcd()));
        // The stop of a member that serves is never worth older data.
        if (!isQuorumAtStake
                || plan.obstacle().isPresent()
                || request.target().isPresent()
                || remounted.stream().anyMatch(FailedVolume::commits)) {
            return Optional.empty();
        }
        VolumeRepairs retiring = VolumeRepairs.of(plan.now().afterFailedRemounts(remounted));
        return Optional.of(after(retiring, plan.strategy().doubts()))
                .filter(then ->
                        then.obstacle().isEmpty()
                                && then.strategy().hasRebuilds()
                                && !then.recoveryPoints().isEmpty());
    }

    private RecoveryPlan after(VolumeRepairs repairs, List<Doubt> doubts) {
        Strategy strategy = new Strategy(List.of(), CopyList.NONE, List.of(), doubts);
        Optional<Halt> ofData;
        try {
            strategy = strategy(repairs, doubts);
            ofData =
                    strategy.choices().stream()
                            .flatMap(choice -> choice.refusal().stream())
                            .findFirst();
        } catch (Halt failed) {
            ofData = Optional.of(failed);
        }
        Optional<Halt> obstacle = repairs.obstacle().isPresent() ? repairs.obstacle() : ofData;
        boolean isWrongTarget = request.target().isPresent() && ofData.isPresent();
        boolean awaitsCopy =
                !strategy.copies().awaited().isEmpty()
                        && strategy.selections().stream().anyMatch(found -> found.used().isEmpty());
        boolean mayPass = obstacle.isPresent() && !isWrongTarget && repairs.mayShowMore(awaitsCopy);
        if (mayPass) {
            strategy = strategy.postponed(obstacle.get());
        }
        strategy = strategy.withCopies(atRisk(repairs, strategy));
        RecoveryPlan.Revisions revisions =
                obstacle.isPresent()
                        ? RecoveryPlan.Revisions.NONE
                        : new RevisionBumps(repairs.expected(), strategy, readings).all();
        RecoveryPlan.Kind kind =
                mayPass ? RecoveryPlan.Kind.FIRST_PART : RecoveryPlan.Kind.RECOVERY;
        return new RecoveryPlan(
                kind, repairs, strategy, revisions, obstacle, Optional.empty(), List.of());
    }

    private Strategy strategy(VolumeRepairs repairs, List<Doubt> doubts) throws Halt {
        Observation then = repairs.expected();
        Choices all = new Choices(sources(), then, request);
        List<Choice> choices = new ArrayList<>();
        List<Problem> notes = new ArrayList<>(then.damagedRecords());
        CopyList copies = CopyList.NONE;
        for (String etcd : then.etcdNames()) {
            Choice choice = all.of(etcd, RevisionBumps.isOwed(etcd, then));
            CopyList listed = CopyList.NONE.plus(Audit.of(choice, sources(), then, then));
            if (listed.isBackupAhead(etcd)
                    && choice.selection().isPresent()
                    && choice.rebuild().isEmpty()) {
                choice = all.of(etcd, true); // Clients have seen the revisions of that backup.
            }
            if (repairs.mayRetireVolumeOf(etcd)) {
                // Once a volume is retired, it would count as given up.
                listed = listed.plus(Audit.of(choice, sources(), repairs.remounted(), then));
            }
            copies = copies.plus(listed.all());
            notes.addAll(new Notes(sources(), then).of(choice));
            choices.add(choice.withLossOf(listed));
        }
        notes.addAll(new GoBacks(sources(), then, request).check(choices));
        return new Strategy(choices, copies, notes.stream().distinct().toList(), doubts);
    }

    /** The choices are those of the state after the repairs, in which no volume has failed. */
    private List<ListedCopy> atRisk(VolumeRepairs repairs, Strategy strategy) {

        List<ListedCopy> copies = new ArrayList<>();
        for (FailedVolume volume : repairs.failed()) {
            boolean isGoBack = strategy.plans(volume.etcd(), Rebuild::isGoBack);
            copies.addAll(
                    new UnreadVolumes(volume.etcd(), repairs.now(), readings)
                            .ofRepair(volume, isGoBack));
        }
        return copies;
    }
}
