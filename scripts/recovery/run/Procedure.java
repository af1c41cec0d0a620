package scripts.recovery.run;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Rebuild;

/**
 * The whole recovery. Each phase looks first, and does nothing if nothing is due, so a rerun starts
 * at the top. A plan is this same procedure with {@link Steps} that only list.
 */
final class Procedure {
    private final Steps steps;
    private final ApiPhases api;
    private final SavePhase saving;
    private final VolumePhase volumes;
    private final NodePhase nodes;
    private final QuorumPhase quorums;
    private final MemberPhase members;

    Procedure(Steps steps) {
        this.steps = steps;
        api = new ApiPhases(steps);
        saving = new SavePhase(steps);
        volumes = new VolumePhase(steps, api, saving);
        nodes = new NodePhase(steps);
        quorums = new QuorumPhase(steps);
        members = new MemberPhase(steps, nodes, quorums);
    }

    void run() throws Halt {
        if (steps.plan().isAbort()) {
            new Abort(steps).run();
            return;
        }
        // 1 and 2: no client gets data that was not checked, and nothing changes that was not
        // saved.
        api.holdUnlessMainIsGood();
        saving.saveVolumes();
        saving.keepBackups();

        // 3 and 4: a mount or a snapshot can show that another volume or node is needed.
        do {
            volumes.repair(failed -> steps.plan().comesBeforeQuorum(failed));
            volumes.correctTags(etcd -> !steps.now().serves(etcd) || steps.plan().isFirstPart());
            quorums.dropOtherSwitches();
        } while (saving.awaitUnreadCopies(this::mayChangeVolumes)
                || nodes.provideForQuorums()
                || saving.awaitUnreadCopies(_ -> true));

        // 5 and 6: the best copy is chosen, and must be within what the operator has confirmed.
        steps.decide();

        // 7: members that have the best data elect a leader, and are then compared again.
        // Otherwise they are switched to the best copy, with a bumped revision.
        quorums.elect();
        steps.decide();
        saving.keepBackups();
        quorums.switchToChosenData();

        // 8: this finds a reset, and members that disagree.
        steps.decide();
        api.resume();

        // 9: an unmount can restart a member of main, so main gets its members before that.
        saving.saveVolumes();
        members.compact();
        volumes.repair(failed -> !failed.wouldInterruptMain());
        volumes.correctTags(_ -> true);
        members.complete(saving);
        volumes.repair(_ -> true);
        members.complete(saving);

        // 10: a node can mount an empty volume as late as during the comparison.
        api.compareAndStartAll();
        if (members.complete(saving)) {
            api.compareAndStartAll();
        }
        api.takeSet();
    }

    /** Without a member's data, a snapshot may have to become a volume. */
    private boolean mayChangeVolumes(ListedCopy awaited) {
        return !steps.plan()
                .strategy()
                .plans(awaited.etcd(), each -> each.origin() == Rebuild.Origin.MEMBER_FILES);
    }

    /** The plan with its steps. */
    static RecoveryPlan listed(RecoveryPlan plan) {
        Listing listing = new Listing(plan);
        try {
            if (plan.isDue()) {
                new Procedure(listing).run();
            }
        } catch (Halt _) {
            // The run will end here too, unless the steps so far show it a way.
        }
        return plan.with(listing.steps());
    }
}
