package scripts.recovery.state;

import account.Volume;

import cluster.Facts;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;

import tags.EtcdTag;

import java.util.ArrayList;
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

    /** The changes that took effect, and whose etcd-manager has not restarted since. */
    public static List<PlannedChange> unread(List<Retag> retags, Facts facts, List<Node> nodes) {
        List<PlannedChange> changes = new ArrayList<>();
        for (Retag retag : retags) {
            boolean isApplied = facts.volume(retag.volume).filter(retag::isAppliedTo).isPresent();
            if (isApplied && nodes.stream().anyMatch(retag::hasSameManager)) {
                changes.add(retag.change());
            }
        }
        return changes;
    }

    private boolean isAppliedTo(Volume current) {
        return current.attachedTo().equals(Optional.of(node))
                && current.tags().entrySet().containsAll(after.entrySet());
    }

    private boolean hasSameManager(Node current) {
        return current.id().equals(node)
                && current.member(etcd).manager().orElse("").equals(manager);
    }

    private PlannedChange change() {
        Action action = after.isEmpty() ? Action.UNTAG : Action.TAG;
        return new PlannedChange(action, volume, volume, etcd, "", "", before, after);
    }
}
