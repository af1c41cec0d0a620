package steps;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.Membership;
import cluster.Trace;
import cluster.Volume;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Whether nodes would form a quorum with an old copy of a member's volume, as the logs show. The
 * member has acknowledged writes since. Its copy knows nothing of them, and votes for a log that
 * lacks them.
 */
final class OldQuorum {
    private final Facts facts;
    private final EtcdCluster etcd;

    /** The volumes with data of the etcd cluster that no command has put aside. */
    private final List<Volume> read = new ArrayList<>();

    private final List<Volume> voters = new ArrayList<>();

    private OldQuorum(Account account, EtcdCluster etcd) {
        this.facts = account.facts();
        this.etcd = etcd;
        for (Volume volume : facts.volumes()) {
            boolean isOfEtcd =
                    facts.memberByData(volume)
                            .map(Membership::etcd)
                            .equals(Optional.of(etcd.etcd()));
            if (!isOfEtcd || !volume.isReadable() || Trace.of(volume).isParked()) {
                continue;
            }
            read.add(volume);
            boolean isOnNode =
                    facts.holderOf(volume)
                            .filter(facts.runningNodes(etcd.cluster())::contains)
                            .isPresent();
            if (isOnNode && EtcdTag.isOn(volume) && !facts.isRemoved(volume)) {
                voters.add(volume);
            }
        }
    }

    /**
     * Whether a step brings it about.
     *
     * @param after what the step leaves, before nodes that wait have taken what they find
     */
    static boolean comesOf(Account before, Facts after, EtcdCluster etcd) {
        if (after.contents().isEmpty() || new OldQuorum(before, etcd).hasFormed()) {
            return false;
        }
        Nodes nodes = before.with(after).nodes(List.of(etcd));
        Facts taken = nodes.started(List.of(etcd.etcd()), nodes.running(), before.now());
        return new OldQuorum(before.with(taken), etcd).mayForm();
    }

    /** Then no step is to blame for it, and the logs may have moved on since they were read. */
    private boolean hasFormed() {
        List<Volume> joined = new ArrayList<>(voters);
        joined.removeIf(this::isDropped);
        // A node runs one of them, and nothing tells which.
        List<Optional<String>> nodes = voters.stream().map(Volume::attachedTo).toList();
        joined.removeIf(volume -> Collections.frequency(nodes, volume.attachedTo()) > 1);
        return joined.stream().map(facts::memberByData).distinct().count() >= etcd.quorum();
    }

    /** Whether its member was made anew on another volume. */
    private boolean isDropped(Volume volume) {
        return read.stream().anyMatch(other -> logOf(other).hasDropped(logOf(volume)));
    }

    /**
     * Whether its member may have gone on with the original, which is gone or cannot be read. What
     * tools put in the place of a volume is made from a snapshot, and takes part in every election.
     *
     * @param newer has a newer log
     */
    private boolean mayBeOldClone(Volume volume, Volume newer) {
        if (volume.snapshot().startsWith("vol-")) {
            return true;
        }
        boolean isClone = !volume.snapshot().isEmpty() && !Trace.of(volume).isOfRestore();
        return isClone
                && newer.createdAt().isBefore(volume.createdAt())
                && logOf(newer).term() > logOf(volume).term();
    }

    private Content logOf(Volume volume) {
        return facts.contents().get(volume.id());
    }

    private boolean mayForm() {
        for (Volume newer : read) {
            Content log = logOf(newer);
            Set<Membership> behind = new HashSet<>();
            boolean isAnyCopy = false;
            for (Volume voter : voters) {
                Content own = logOf(voter);
                if (log.isOfSameCluster(own) && log.isNewerThan(own)) {
                    own.member().ifPresent(behind::add);
                    if (own.members().size() == 1
                            && log.members().size() > 1
                            && !facts.isRemoved(newer)) {
                        return true; // it is from before members were added, and elects itself
                    }
                    isAnyCopy |=
                            isDropped(voter)
                                    || mayBeOldClone(voter, newer)
                                    || read.stream()
                                            .anyMatch(other -> facts.hasNewerLog(other, voter));
                }
            }
            if (isAnyCopy && behind.size() >= etcd.quorum()) {
                return true;
            }
        }
        return false;
    }
}
