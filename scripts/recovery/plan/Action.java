package scripts.recovery.plan;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The kinds of step. The report names them in lower case. */
public enum Action {
    /** The targets of this and the next two are failed volumes. */
    SAVE_FAILED(30, Effect.ONLY_PREPARES),
    REMOUNT_FAILED(40, Effect.ONLY_PREPARES),
    RETIRE_FAILED(40, Effect.ONLY_PREPARES),

    STOP_NODES(0, Effect.ONLY_PREPARES),
    /** A node that is being terminated may write until it has stopped. */
    AWAIT_TERMINATION(300, Effect.ONLY_PREPARES, Effect.ONLY_WAITS),
    /** From a stopped node that is being terminated. */
    RELEASE_VOLUMES(20, Effect.ONLY_PREPARES),
    KEEP_COPIES(0, Effect.ONLY_PREPARES),
    /** etcd-manager then creates them again. */
    RENEW_KEYS(20, Effect.ONLY_PREPARES),
    SAVE_VOLUMES(30, Effect.ONLY_PREPARES),
    /** Its targets are availability zones. */
    LAUNCH_NODES(180, Effect.ONLY_PREPARES),
    PROVIDE_VOLUMES(60, Effect.MAY_ADD_MEMBERS),
    STAGE(30),
    CHECK_SURVIVORS(10),
    /** Stops the API servers, and the step's etcd clusters. */
    STOP(30, Effect.STOPS),
    SAVE_REPLACED_DATA(10),
    /** The first half of a revision bump. */
    COPY_AND_STOP(30, Effect.STOPS),
    SWITCH(10),
    START_SWITCHED(50),
    STOP_SWITCHED(20, Effect.STOPS),
    SWITCH_BACK(10),
    START_STOPPED(50),
    SET_ASIDE(30),
    FORM_QUORUM(60, Effect.FORMS_QUORUM),
    /** Starts the API servers of the quorum, before the other members are added. */
    RESUME_API(30),
    /** The only step that removes members from etcd, so that etcd-manager adds them again. */
    ADD_MEMBERS(90, Effect.MAY_ADD_MEMBERS),
    COMPACT(30),
    DEFRAGMENT(90),
    DISARM(10),
    /** A step of {@code steps.RecoveryPlanner}, which declares its own effects and duration. */
    ON_VOLUMES(0, Effect.MAY_ADD_MEMBERS),
    DECIDE(0),
    AWAIT_SNAPSHOTS(60, Effect.ONLY_WAITS),
    AWAIT_LEADER(30, Effect.ONLY_WAITS),
    AWAIT_UPGRADE(120, Effect.ONLY_WAITS),
    START_SERVING(60, Effect.MAY_ADD_MEMBERS),
    TAKE_SET(60),
    AWAIT_API_SERVERS(30, Effect.ONLY_WAITS),
    START_API_SERVERS(60),
    DISCARD_STAGED(10);

    /** What the guards and the loop must know about a step. */
    public enum Effect {
        /** Its result may change the plan, so it does not commit to a rebuild. */
        ONLY_PREPARES,
        ONLY_WAITS,
        /** Stops the members on the step's nodes. */
        STOPS,
        /** An empty member may get the data of a serving quorum. */
        MAY_ADD_MEMBERS,
        /** Gives votes to members that had none. */
        FORMS_QUORUM
    }

    private final int seconds;
    private final Set<Effect> effects;

    Action(int seconds, Effect... effects) {
        this.seconds = seconds;
        this.effects = Set.of(effects);
    }

    public boolean has(Effect effect) {
        return effects.contains(effect);
    }

    PlannedStep of(String does) {
        return on(List.of(), List.of(), does);
    }

    PlannedStep on(String etcd, String does) {
        return on(List.of(etcd), List.of(), does);
    }

    PlannedStep on(List<String> etcds, List<String> nodes, String does) {
        return new PlannedStep(this, etcds, nodes, does, seconds, Optional.empty());
    }

    /**
     * One step for all these etcd clusters. Empty if there are none.
     *
     * @param does with %s in place of their names
     */
    Optional<PlannedStep> onAll(Collection<String> etcds, String does) {
        return etcds.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        on(
                                List.copyOf(etcds),
                                List.of(),
                                does.formatted(String.join(" and ", etcds))));
    }
}
