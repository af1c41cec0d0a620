package steps;

import account.Trace;
import account.Volume;

import cluster.Clusters;
import cluster.Ledger;
import cluster.PlannedChange;
import cluster.QuorumJudgement;

import tags.EtcdTag;
import tags.Reader;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Plans the restarts after the tags of attached volumes were corrected. EC2 does not show which
 * tags etcd-manager has read, or whether it has been stopped.
 */
public final class RestartAfterRetag {
    /** No run of fix-tags takes longer from its first change to its last. */
    private static final Duration ONE_RUN = Duration.ofMinutes(1);

    private static final String REREADS = "make etcd-manager read the corrected tags";

    private final Ledger ledger;

    /** The previous member, by volume and tag key. A tag may be removed first and set later. */
    private final Map<List<String>, String> previous = new HashMap<>();

    private final SortedSet<String> renamed = new TreeSet<>();
    private final SortedSet<String> stopped = new TreeSet<>();
    private final SortedSet<String> etcds = new TreeSet<>();

    /** By etcd cluster, the nodes where its etcd-manager has mounted a volume of another one. */
    private final SortedMap<String, SortedSet<String>> misled = new TreeMap<>();

    /** The volumes that were tagged for another etcd cluster. */
    private final Set<String> moved = new HashSet<>();

    private boolean needsStartOrder;

    private RestartAfterRetag(Ledger ledger) {
        this.ledger = ledger;
    }

    /**
     * @param done the changes that a command has just made
     * @param ledger the state after those changes
     */
    public static List<Step> steps(List<PlannedChange> done, Ledger ledger, Instant now) {
        RestartAfterRetag tags = new RestartAfterRetag(ledger);
        done.stream()
                .filter(change -> !formerEtcds(change).isEmpty())
                .forEach(change -> tags.moved.add(change.resource()));

        for (PlannedChange change : done) {
            if (!tags.isAttachedSinceRetag(change, done, now)) {
                tags.track(change);
            }
        }
        return tags.steps();
    }

    /**
     * A waiting node may attach a volume as soon as it is tagged, and has then read the new tags.
     */
    private boolean isAttachedSinceRetag(
            PlannedChange change, List<PlannedChange> done, Instant now) {
        Optional<Volume> volume = ledger.facts().volume(change.resource());
        if (volume.flatMap(Volume::attachedAt).filter(now.minus(ONE_RUN)::isBefore).isEmpty()) {
            return false;
        }
        Volume before = withoutChanges(volume.get(), done);
        return !Reader.isMountable(before, ledger.generation(), ledger.cluster(), change.etcd());
    }

    private static Volume withoutChanges(Volume volume, List<PlannedChange> done) {
        Map<String, String> tags = new HashMap<>(volume.tags());
        for (int n = done.size() - 1; n >= 0; n--) {
            if (done.get(n).resource().equals(volume.id())) {
                tags.keySet().removeAll(done.get(n).after().keySet());
                tags.putAll(done.get(n).before());
            }
        }
        return volume.withTags(tags);
    }

    private void track(PlannedChange change) {
        String key = EtcdTag.key(change.etcd());
        List<String> tag = List.of(change.resource(), key);
        if (change.before().containsKey(key)) {
            previous.putIfAbsent(tag, EtcdTag.identity(change.before().get(key)));
        }
        Optional<Volume> volume = ledger.facts().volume(change.resource());
        Optional<String> node = volume.filter(ledger::isHeldByNode).flatMap(Volume::attachedTo);
        node.ifPresent(id -> trackOtherEtcds(change, id));
        if (node.isEmpty() || !change.after().containsKey(key)) {
            return;
        }
        String member = EtcdTag.identity(change.after().get(key));
        boolean isRenamed = !previous.getOrDefault(tag, member).equals(member);
        if (isRenamed) {
            renamed.add(node.get());
            etcds.add(change.etcd());
            needsStartOrder |= isFirstStart(volume.get(), change.etcd(), previous.get(tag));
        } else if (wasSpareRetired(change.etcd()) || hasAttachedAnother(volume.get())) {
            stopped.add(node.get());
            etcds.add(change.etcd());
        }
    }

    /**
     * Until it is stopped, an etcd-manager keeps the volume from which its tag was removed. It is
     * left alone if its node has another volume on which it could be serving.
     */
    private void trackOtherEtcds(PlannedChange change, String node) {
        for (String etcd : formerEtcds(change)) {
            if (exists(etcd) && !mayServe(node, etcd)) {
                misled.computeIfAbsent(etcd, any -> new TreeSet<>()).add(node);
            }
        }
    }

    private static List<String> formerEtcds(PlannedChange change) {
        return EtcdTag.KNOWN_ETCDS.stream()
                .filter(etcd -> !etcd.equals(change.etcd()))
                .filter(etcd -> change.before().containsKey(EtcdTag.key(etcd)))
                .toList();
    }

    private boolean exists(String etcd) {
        return QuorumJudgement.etcds(ledger.clusters(), ledger.cluster()).contains(etcd);
    }

    private boolean mayServe(String node, String etcd) {
        return ledger.facts().volumes().stream()
                .filter(volume -> volume.attachedTo().equals(Optional.of(node)))
                .anyMatch(volume -> ledger.mayBeOf(volume, etcd) && !moved.contains(volume.id()));
    }

    /** Restored data has never run under a name that no member has, so it must start in order. */
    private boolean isFirstStart(Volume volume, String etcd, String previousName) {
        List<String> members = ledger.members(etcd).names();
        return !volume.snapshot().isEmpty()
                && members.size() > 1
                && !members.contains(previousName);
    }

    /**
     * Whether a spare volume of the etcd cluster was retired. It had to be detached first, so etcd
     * may be stopped on its node.
     */
    private boolean wasSpareRetired(String etcd) {
        return ledger.restores().traces(etcd).stream().anyMatch(Trace::isSpare);
    }

    /**
     * Whether the node has since attached an empty volume that also lost its tags. It runs on that
     * one, and does not look for another by itself.
     */
    private boolean hasAttachedAnother(Volume tagged) {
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
     * As few node steps as possible, because a later run could not tell from EC2 that a second one
     * is due. A stop does show in EC2, and the start that follows covers all nodes.
     */
    private List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        if (!renamed.isEmpty() && (needsStartOrder || !stopped.isEmpty())) {
            if (etcds.size() == 1 && misled.containsKey(etcds.first())) {
                renamed.addAll(misled.remove(etcds.first()));
            }
            steps.add(step("stop_etcd", renamed, REREADS));
        } else {
            // A start or restart would wait in vain for the member on a misled node.
            etcds.removeAll(misled.keySet());
            steps.addAll(starts());
        }
        // A step for the nodes of several etcd clusters would also stop members that serve.
        Map<Set<String>, Set<String>> byNodes = new LinkedHashMap<>();
        misled.forEach(
                (etcd, nodes) -> byNodes.computeIfAbsent(nodes, _ -> new TreeSet<>()).add(etcd));
        byNodes.forEach(
                (nodes, of) -> steps.add(new Step.OnNodes("stop_etcd", nodes, of, REREADS)));
        return steps;
    }

    private List<Step> starts() {
        if (etcds.isEmpty()) {
            return List.of();
        }
        if (renamed.isEmpty()) {
            return List.of(step("start_all", stopped, "start etcd on the re-tagged volumes"));
        }
        // start_all leaves a running etcd alone, and stop_etcd could stop a quorum that serves.
        return List.of(step("restart_etcd", renamed, REREADS));
    }

    private Step step(String function, SortedSet<String> nodes, String does) {
        return new Step.OnNodes(function, nodes, etcds, does);
    }
}
