package scripts.recovery.state;

import account.Volume;

import cluster.Facts;
import cluster.PlannedChange;

import tags.EtcdTag;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A change to the etcd tag of an attached volume. etcd-manager reads that tag only when it starts,
 * and EC2 does not show that a restart is due, so the record remembers the change.
 *
 * @param manager the process of etcd-manager at the time; empty if it was not running
 */
public record Retag(
        String volume,
        String etcd,
        Map<String, String> before,
        Map<String, String> after,
        String node,
        String manager) {
    public static Optional<Retag> of(PlannedChange change, Facts facts, List<Node> nodes) {
        String etcd = change.etcd();
        String key = EtcdTag.key(etcd);
        Optional<Node> holder =
                facts.volume(change.resource())
                        .flatMap(volume ->
                                nodes.stream().filter(node -> node.holds(volume)).findFirst());
        boolean changesEtcdTag =
                change.before().containsKey(key) || change.after().containsKey(key);
        if (holder.isEmpty() || !changesEtcdTag) {
            return Optional.empty();
        }
        String manager = holder.get().member(etcd).manager().orElse("");
        return Optional.of(
                new Retag(
                        change.resource(),
                        etcd,
                        change.before(),
                        change.after(),
                        holder.get().id(),
                        manager));
    }

    /** Whether it has renamed the member, and its etcd-manager has not restarted since. */
    public boolean isUnread(Observation now) {
        return !manager.isEmpty()
                && !after.isEmpty()
                && now.facts().volume(volume).filter(this::isAppliedTo).isPresent()
                && now.nodes().stream().anyMatch(this::hasSameManager)
                && !EtcdTag.identity(after.get(EtcdTag.key(etcd)))
                        .equals(
                                EtcdTag.identity(
                                        before.getOrDefault(
                                                EtcdTag.key(etcd), after.get(EtcdTag.key(etcd)))));
    }

    private boolean isAppliedTo(Volume current) {
        return current.attachedTo().equals(Optional.of(node))
                && current.tags().entrySet().containsAll(after.entrySet());
    }

    private boolean hasSameManager(Node current) {
        return current.id().equals(node)
                && current.member(etcd).manager().orElse("").equals(manager);
    }
}
