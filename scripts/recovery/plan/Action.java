package scripts.recovery.plan;

import scripts.recovery.audit.CopyList;
import scripts.recovery.state.FailedVolume;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The kinds of step. The report names them in lower case. */
public enum Action {
    SAVE_FAILED(30, Stops.NOBODY, Starts.NOBODY, Effect.ONLY_PREPARES, Effect.ONLY_SAVES),
    REMOUNT_FAILED(40, Stops.TO_UNMOUNT, Starts.ON_FAILED_VOLUME, Effect.ONLY_PREPARES),
    RETIRE_FAILED(40, Stops.TO_UNMOUNT, Starts.NOBODY, Effect.ONLY_PREPARES),

    STOP_NODES(0, Stops.WHOLE_NODES, Starts.ON_REPLACED_NODES, Effect.ONLY_PREPARES),
    /** A node that is being terminated may write until it has stopped. */
    AWAIT_TERMINATION(
            300, Stops.NOBODY, Starts.ON_REPLACED_NODES, Effect.ONLY_PREPARES, Effect.ONLY_WAITS),
    /** From a stopped node that is being terminated. */
    RELEASE_VOLUMES(20, Stops.NOBODY, Starts.ON_REPLACED_NODES, Effect.ONLY_PREPARES),
    KEEP_COPIES(0, Stops.NOBODY, Starts.NOBODY, Effect.ONLY_PREPARES),
    /** etcd-manager then creates them again. */
    RENEW_KEYS(20, Stops.NOBODY, Starts.ALL, Effect.ONLY_PREPARES),
    SAVE_VOLUMES(30, Stops.NOBODY, Starts.NOBODY, Effect.ONLY_PREPARES),

    LAUNCH_NODES(180, Stops.NOBODY, Starts.IN_ZONES, Effect.ONLY_PREPARES),
    PROVIDE_VOLUMES(60, Stops.TO_RESTORE_VOLUME, Starts.UNMOUNTED, Effect.MAY_ADD_MEMBERS),
    STAGE(30, Stops.NOBODY, Starts.STOPPED),
    /** Stops the API servers, and the step's etcd clusters. */
    STOP(30, Stops.ON_NODES, Starts.NOBODY),
    /** Stops other etcd clusters than main, while the API servers keep running. */
    STOP_ETCD(20, Stops.ONLY_ETCD, Starts.NOBODY),
    SAVE_REPLACED_DATA(10, Stops.NOBODY, Starts.NOBODY),
    /** The first half of a revision bump. */
    COPY_AND_STOP(30, Stops.ON_NODES, Starts.NOBODY),
    SWITCH(10, Stops.UNSWITCHED, Starts.NOBODY),
    START_SWITCHED(50, Stops.NOBODY, Starts.ON_CHOSEN_DATA),
    STOP_SWITCHED(20, Stops.ON_NODES, Starts.NOBODY),
    SWITCH_BACK(10, Stops.NOBODY, Starts.NOBODY),
    START_STOPPED(50, Stops.NOBODY, Starts.STOPPED),
    /** Starts the API servers of the quorum, before the other members are added. */
    RESUME_API(30, Stops.NOBODY, Starts.NOBODY),
    /** The only step that removes members from etcd, so that etcd-manager adds them again. */
    ADD_MEMBERS(90, Stops.REPLACED, Starts.ON_CHOSEN_DATA, Effect.MAY_ADD_MEMBERS),
    COMPACT(30, Stops.NOBODY, Starts.NOBODY),
    DEFRAGMENT(90, Stops.NOBODY, Starts.NOBODY),
    DISARM(10, Stops.NOBODY, Starts.NOBODY),
    DISARM_CORRUPT(10, Stops.NOBODY, Starts.NOBODY),
    /** The operator has chosen the data that a reset has left. */
    ACCEPT_DATA(10, Stops.NOBODY, Starts.NOBODY, Effect.ONLY_PREPARES),
    /** A step of {@code steps.RecoveryPlanner}, which declares its own effects and duration. */
    ON_VOLUMES(0, Stops.AS_DECLARED, Starts.AS_DECLARED, Effect.MAY_ADD_MEMBERS),
    DECIDE(0, Stops.NOBODY, Starts.NOBODY),
    AWAIT_SNAPSHOTS(60, Stops.NOBODY, Starts.NOBODY, Effect.ONLY_WAITS),
    /** For the pending copies in the {@link CopyList}. */
    AWAIT_FAILED_SNAPSHOTS(
            120,
            Stops.NOBODY,
            Starts.NOBODY,
            Effect.ONLY_PREPARES,
            Effect.ONLY_WAITS,
            Effect.ONLY_SAVES),
    AWAIT_LEADER(30, Stops.NOBODY, Starts.NOBODY, Effect.ONLY_WAITS),
    AWAIT_UPGRADE(120, Stops.NOBODY, Starts.NOBODY, Effect.ONLY_WAITS),
    START_SERVING(60, Stops.NOBODY, Starts.NOBODY, Effect.MAY_ADD_MEMBERS),
    TAKE_SET(60, Stops.NOBODY, Starts.NOBODY),
    AWAIT_API_SERVERS(30, Stops.NOBODY, Starts.NOBODY, Effect.ONLY_WAITS),
    START_API_SERVERS(60, Stops.NOBODY, Starts.NOBODY),
    DISCARD_STAGED(10, Stops.NOBODY, Starts.NOBODY);

    /** Whom a step stops, if only for a moment. {@link Impact} finds their nodes. */
    enum Stops {
        NOBODY,
        /** Its etcd clusters and the API server, on its nodes. */
        ON_NODES,
        ONLY_ETCD,
        WHOLE_NODES,
        /** The member on its failed volume. The node's other members may have to restart. */
        TO_UNMOUNT,
        /** Every member, if a restored volume takes the place of a mounted one. */
        TO_RESTORE_VOLUME,
        /** The unfit and the empty members, and their API servers. */
        REPLACED,
        UNSWITCHED,
        /** As its step on volumes says. */
        AS_DECLARED
    }

    /** Whom a step lets run. */
    enum Starts {
        NOBODY,
        /** Any member of its etcd clusters that does not run. */
        ALL,
        STOPPED,
        UNMOUNTED,
        ON_FAILED_VOLUME,
        IN_ZONES,
        /** Auto Scaling can give any member a new node afterwards, at a time of its own. */
        ON_REPLACED_NODES,
        /** Members that get the data which the plan has chosen. */
        ON_CHOSEN_DATA,
        /** As its step on volumes says. */
        AS_DECLARED
    }

    /** What the guards and the loop must know about a step. */
    public enum Effect {
        /** Its result may change the plan, so it does not commit to a rebuild. */
        ONLY_PREPARES,
        ONLY_WAITS,

        /** It can only add copies, so any question about the data follows it. */
        ONLY_SAVES,
        /** An empty member may get the data of a serving quorum. */
        MAY_ADD_MEMBERS
    }

    final Stops stops;
    final Starts starts;
    private final int seconds;
    private final Set<Effect> effects;

    Action(int seconds, Stops stops, Starts starts, Effect... effects) {
        this.stops = stops;
        this.starts = starts;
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
        return on(etcds, new PlannedStep.Targets(nodes, List.of(), List.of()), does);
    }

    PlannedStep on(List<String> etcds, PlannedStep.Targets targets, String does) {
        return new PlannedStep(this, etcds, targets, does, seconds, Optional.empty());
    }

    /**
     * @param does with %s in place of their members
     */
    PlannedStep onFailed(List<FailedVolume> volumes, String does) {
        List<String> etcds = volumes.stream().map(FailedVolume::etcd).distinct().toList();
        List<String> ids = volumes.stream().map(FailedVolume::id).toList();
        String names = String.join(" and ", volumes.stream().map(FailedVolume::name).toList());
        return on(etcds, new PlannedStep.Targets(List.of(), List.of(), ids), does.formatted(names));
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
