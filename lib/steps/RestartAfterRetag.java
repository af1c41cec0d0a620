package steps;

import cluster.Clusters;
import cluster.EtcdTag;
import cluster.Ledger;
import cluster.PlannedChange;
import cluster.Trace;
import cluster.Volume;

import steps.NodeStep.Operation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Nodes that have to be told of tags which a command has corrected, though they hold the volumes.
 * Nothing in EC2 shows what etcd-manager has read, or whether somebody has stopped it.
 */
final class RestartAfterRetag {
    private final Ledger ledger;

    /** By volume and key, what a tag said before. It may be removed first, and set later. */
    private final Map<List<String>, String> former = new HashMap<>();

    private final SortedSet<String> renamed = new TreeSet<>();
    private final SortedSet<String> stopped = new TreeSet<>();
    private final SortedSet<String> etcds = new TreeSet<>();

    private RestartAfterRetag(Ledger ledger) {
        this.ledger = ledger;
    }

    /**
     * @param done the changes that a command has just made
     * @param ledger what EC2 shows since
     */
    static List<Step> steps(List<PlannedChange> done, Ledger ledger) {
        RestartAfterRetag tags = new RestartAfterRetag(ledger);
        done.forEach(tags::see);
        return tags.steps();
    }

    private void see(PlannedChange change) {
        String key = EtcdTag.key(change.etcd());
        List<String> tag = List.of(change.resource(), key);
        if (change.before().containsKey(key)) {
            former.putIfAbsent(tag, EtcdTag.identity(change.before().get(key)));
        }
        Optional<Volume> volume = ledger.facts().volume(change.resource());
        Optional<String> node = volume.filter(ledger::isHeldByNode).flatMap(Volume::attachedTo);
        if (node.isEmpty() || !change.after().containsKey(key)) {
            return;
        }
        String member = EtcdTag.identity(change.after().get(key));
        boolean isRenamed = !former.getOrDefault(tag, member).equals(member);
        if (isRenamed) {
            renamed.add(node.get());
            etcds.add(change.etcd());
        } else if (wasAnyInTheWay(change.etcd()) || tookAnother(volume.get())) {
            stopped.add(node.get());
            etcds.add(change.etcd());
        }
    }

    /**
     * Whether a volume of the etcd cluster lost its tags since no member needs it. Its node had to
     * let it go, so etcd may be stopped there.
     */
    private boolean wasAnyInTheWay(String etcd) {
        return ledger.restores().traces(etcd).stream().anyMatch(Trace::isSpare);
    }

    /**
     * Whether the node has taken an empty volume since, which has lost its tags too. It runs that
     * one, and looks for no other by itself.
     */
    private boolean tookAnother(Volume tagged) {
        for (Volume other : ledger.facts().volumes()) {
            if (other.displaces(tagged)
                    && Clusters.isUntagged(other)
                    && other.snapshot().isEmpty()
                    && !tagged.snapshot().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /**
     * One line for nodes at most, since nothing in EC2 would tell of a second one. A node that is
     * stopped shows in EC2, and all nodes are started with it.
     */
    private List<Step> steps() {
        String rereads = "make etcd-manager read the corrected tags";
        if (!renamed.isEmpty() && stopped.isEmpty()) {
            String saves = "take a snapshot set, as older ones may have wrong member names";
            return List.of(
                    step(Operation.RESTART_ETCD, renamed, rereads),
                    new CommandStep.Save(ledger.cluster(), saves));
        }
        if (!renamed.isEmpty()) {
            return List.of(step(Operation.STOP_ETCD, renamed, rereads));
        }
        if (!stopped.isEmpty()) {
            return List.of(
                    step(Operation.START_ALL, stopped, "start etcd on the re-tagged volumes"));
        }
        return List.of();
    }

    private Step step(Operation operation, SortedSet<String> nodes, String does) {
        return operation.on(nodes, etcds, does, 60);
    }
}
