package scripts.recovery.run;

import scripts.recovery.plan.Action;
import scripts.recovery.plan.ApiSteps;
import scripts.recovery.plan.Expectations;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Halt;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * What a failed run still does without a new confirmation: it restarts what a rebuild has stopped
 * before its first switch, and it leaves no API off whose etcd clusters serve.
 *
 * @param observe reads the state again, and throws if another run has taken over
 */
record AfterFailure(
        Watch seen,
        StepActions actions,
        Journal journal,
        Progress progress,
        Progress.Work observe) {
    private static final Set<Action> RESTARTS =
            Set.of(Action.START_STOPPED, Action.START_API_SERVERS);

    void run(RecoveryPlan failed) throws Halt {
        journal.save();
        observe.run();
        // What was stopped for a remount stays off until the members' data is compared.
        boolean isUnchecked = !failed.failedVolumes().isEmpty();
        boolean hasStopped =
                seen.record().hasStoppedApi()
                        || seen.record().etcds().stream().anyMatch(EtcdRecord::isStopped);
        if (failed.strategy().hasRebuilds() && hasStopped && !isUnchecked) {
            restartOldData();
        }
        if (ApiSteps.areOwed(seen.plan())) {
            bump();
        }
        if (ApiSteps.areOwed(seen.plan())) {
            take("Instead", ApiSteps.resume());
        }
    }

    private void restartOldData() throws Halt {
        for (int round = 0; round <= seen.now().etcds().size(); round++) {
            Optional<PlannedStep> step =
                    seen.restarts().stream()
                            .findFirst()
                            .filter(next -> RESTARTS.contains(next.action()));
            if (step.isEmpty() || Expectations.missed("main", seen.now()).isPresent()) {
                return;
            }
            take("Undo", step.get());
            seen.forgetSteps();
            seen.replan();
        }
    }

    private void bump() throws Halt {
        Set<PlannedStep> taken = new HashSet<>();
        Optional<PlannedStep> step = ApiSteps.ofBump(seen.plan()).stream().findFirst();
        while (step.isPresent() && taken.add(step.get())) {
            take("Instead", step.get());
            step = ApiSteps.ofBump(seen.plan()).stream().findFirst();
        }
    }

    private void take(String label, PlannedStep step) throws Halt {
        progress.run(label, step, actions.of(step));
        seen.took(step);
        journal.save();
        observe.run();
    }
}
