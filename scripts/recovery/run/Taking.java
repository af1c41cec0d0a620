package scripts.recovery.run;

import aws.AwsFailure;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.observe.StoredRecords;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.Consent;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import tags.ProblemCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Takes the steps of a confirmed recovery, and looks at the cluster after each. */
final class Taking extends Steps {
    /** After these, a silent member may have joined its quorum. */
    private static final Set<Action> STARTS_MEMBERS =
            Set.of(
                    Action.PROVIDE_VOLUMES,
                    Action.RESTART_RETAGGED,
                    Action.START_STOPPED,
                    Action.AWAIT_LEADER,
                    Action.START_SWITCHED,
                    Action.ADD_MEMBERS,
                    Action.START_SERVING);

    private final Actions actions;
    private final Watch seen;
    private final ClusterLock lock;
    private final Set<String> knownNodes = new HashSet<>();

    Taking(Actions actions, ClusterLock lock) {
        this.actions = actions;
        this.seen = actions.seen();
        this.lock = lock;
    }

    void run() throws Halt {

        observe();
        boolean isAbort = plan().isAbort();
        try {
            review();
            if (plan().isAbort() != isAbort) {
                throw new Halt(ProblemCode.PLAN_DIFFERS, "The plan has changed. Review it again.");
            }
            if (plan().refusal().isPresent()) {
                throw plan().refusal().get();
            }
            new Procedure(this).run();
        } catch (Halt failed) {
            afterFailure();
            throw failed;
        }
    }

    @Override
    RecoveryPlan plan() {
        return seen.plan();
    }

    @Override
    Observation now() {
        return seen.now();
    }

    @Override
    List<MemberDisk> withNodes(String etcd) {
        return now().disks(etcd, now().placement(etcd).present()::contains);
    }

    @Override
    void take(PlannedStep step, Work work) throws Halt {
        Preflight.checkBeforeStep(now());
        once(step.action());
        actions.journal().save();
        actions.progress().step(step, () -> work.run(actions));
        if (STARTS_MEMBERS.contains(step.action())) {
            seen.listenToSilentMembers();
        }

        observe();
    }

    @Override
    void note(Work work) throws Halt {
        work.run(actions);
    }

    @Override
    void review() throws Halt {
        seen.review();
        Preflight.checkBeforeStep(now());
    }

    @Override
    void agree() throws Halt {
        Optional<Halt> objection = new Consent(plan()).objection();
        if (objection.isPresent()) {
            throw objection.get();
        }
        // The next audit no longer lists them, and the result must still name them.
        for (ListedCopy copy : plan().copies().givenUp()) {
            if (plan().failedVolumes().stream().noneMatch(FailedVolume::mayRecover)) {
                seen.record().of(copy.etcd()).giveUp(copy.name());
                Optional.of(copy.message())
                        .filter(warning -> warning.is(ProblemCode.SNAPSHOT_NOT_COMPARED))
                        .ifPresent(seen.record()::followUp);
            }
        }
    }

    /** Throws if another run has taken over. */
    private void observe() throws Halt {
        actions.launches().refreshOnceBooted();
        try {
            lock.extendTo(now());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (hasOtherRecord()) {
            throw new Halt(
                    ProblemCode.PLAN_DIFFERS,
                    "The nodes have the record of another recovery. Review the plan again.");
        }
        holdNewApiServers();
    }

    /** Auto Scaling can launch a node at any time, and that brings an API server. */
    private void holdNewApiServers() throws Halt {
        List<String> added =
                now().reachable().stream().map(Node::id).filter(knownNodes::add).toList();
        knownNodes.retainAll(now().nodeIds());
        if (!added.isEmpty() && new ApiPhases(this).isHolding()) {
            actions.programs().stopApiServers(added);
            seen.refresh();
        }
    }

    private boolean hasOtherRecord() {
        return StoredRecords.on(now().nodes()).unknownTo(seen.record()).isPresent();
    }

    private void afterFailure() {
        try {
            if (!actions.progress().isInterrupted() && !hasOtherRecord()) {
                actions.journal().save();
                observe();
                new Restarts(actions).run();
                seen.replan();
            }
        } catch (Halt | AwsFailure alsoFailed) {
            // The first failure is the one to report. The result lists what is still stopped.
            actions.progress().detail(alsoFailed.getMessage());
        }
    }
}
