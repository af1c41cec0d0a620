package steps;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A step that acts on the control-plane nodes.
 *
 * @param targets instance ids, or the availability zone of a node that has not been launched yet
 * @param etcds the etcd clusters that it acts on; empty if it launches nodes, which run them all
 */
public record NodeStep(
        Operation operation, List<String> targets, List<String> etcds, String does, int seconds)
        implements Step {
    /** What an operation does on its nodes. */
    public enum Effect {
        /** Stops etcd and the API server, and detaches the volumes. */
        STOPS,
        /** Starts members that were not running. */
        STARTS,
        /** Restarts running members one at a time, so the set of voters stays the same. */
        RESTARTS,
        /** Boots instances, which accept a login only later. */
        BOOTS,
        /** Succeeds only if the members on its nodes hold the same data. */
        COMPARES
    }

    /** Each is the function of {@code runbooks/commands.sh} with the same name. */
    public enum Operation {
        STOP_ETCD(Effect.STOPS),
        START_QUORUM(Effect.STARTS),
        START_ALL(Effect.STARTS, Effect.COMPARES),
        START_NODES(Effect.BOOTS, Effect.STARTS),
        /**
         * START_ALL leaves a running etcd alone, even under another member's name. STOP_ETCD could
         * stop a quorum that still serves under the names that it read before the tags went wrong.
         */
        RESTART_ETCD(Effect.RESTARTS, Effect.COMPARES),
        JOIN_IN_TURN(Effect.STOPS, Effect.STARTS, Effect.COMPARES),
        DETACH_UNUSED;

        private final Set<Effect> effects;

        Operation(Effect... effects) {
            this.effects = Set.of(effects);
        }

        NodeStep on(
                Collection<String> targets, Collection<String> etcds, String does, int seconds) {
            return new NodeStep(this, List.copyOf(targets), List.copyOf(etcds), does, seconds);
        }
    }

    public boolean has(Effect effect) {
        return operation.effects.contains(effect);
    }

    /** The function and its arguments. */
    public List<String> words() {
        List<String> words = new ArrayList<>(List.of(operation.name().toLowerCase(Locale.ROOT)));
        words.addAll(targets);
        return words;
    }

    @Override
    public List<String> stops(String etcd) {
        return has(Effect.STOPS) && etcds.contains(etcd) ? targets : List.of();
    }

    @Override
    public boolean starts(String etcd) {
        return has(Effect.STARTS) && (has(Effect.BOOTS) || etcds.contains(etcd));
    }

    @Override
    public boolean leavesEtcdStopped() {
        return has(Effect.STOPS) && !has(Effect.STARTS);
    }

    /** Such a step does no harm if the nodes have already started etcd by themselves. */
    boolean onlyStarts() {
        return !has(Effect.STOPS) && (has(Effect.STARTS) || has(Effect.RESTARTS));
    }
}
