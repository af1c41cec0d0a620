package sets;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import cluster.Content;
import account.Snapshot;
import report.Problem;
import tags.ProblemCode;
import cluster.Holdings;

/**
 * What the data in the snapshots of a set shows, where somebody read it.
 *
 * @param isRead      whether somebody read it
 * @param newestFirst the snapshots with which a member can start, the newest log first
 * @param against     by snapshot, why no member can start with it
 * @param cluster     the id of the etcd cluster whose data it is; empty where nothing was read
 * @param contents    by snapshot, what it holds
 */
public record SetProof(boolean isRead, List<String> newestFirst, Map<String, Problem> against, String cluster,
                       Map<String, Content> contents) {
    public static final SetProof UNREAD = new SetProof(false, List.of(), Map.of(), "");

    public SetProof(boolean isRead, List<String> newestFirst, Map<String, Problem> against, String cluster) {
        this(isRead, newestFirst, against, cluster, Map.of());
    }

    /**
     * The same, for what was recorded of the set. Its members were told by tags, which may have been lost. And a snapshot of another
     * tool may be from after members were added.
     */
    public SetProof of(SnapshotSet set) {
        return ofMoreMembers(contents.values(), set).orElse(this);
    }

    /** Data that lists more members than a set has never starts with it, and the others would elect a leader without this data. */
    private Optional<SetProof> ofMoreMembers(Collection<Content> read, SnapshotSet set) {
        List<String> expected = set.membersExpected();
        for (Content content : read) {
            if (!expected.isEmpty() && !expected.containsAll(content.members())) {
                return Optional.of(mixed(set, "the snapshot set has members " + expected + ", but the data lists "
                        + content.members()));
            }
        }
        return Optional.empty();
    }

    /** Whether too few members can start, whatever the snapshots hold that could not be read. */
    public boolean refutes(SnapshotSet set) {
        return set.parts().size() - against.size() < set.quorum();
    }

    /** Whether too few members are known to start, since snapshots could not be read. */
    public boolean isOpen(SnapshotSet set) {
        return isRead && !refutes(set) && newestFirst.size() < set.quorum();
    }

    /**
     * The same beside volumes that stay. After a restore from S3 these hold the data of another etcd cluster than older sets, and
     * no quorum forms of both. Neither does one with a member that has rejoined on an empty volume since the set: those who stay
     * know it by another id, and the old members would elect a leader without them.
     *
     * @param survivors what the volumes hold
     */
    public SetProof beside(List<Content> survivors, SnapshotSet set) {
        boolean isAnyOfAnother = survivors.stream().anyMatch(survivor -> !survivor.cluster().equals(cluster));
        if (!cluster.isEmpty() && isAnyOfAnother) {
            return mixed(set, "the snapshot is from etcd cluster " + cluster
                    + ", but a surviving volume is from a different one");
        }
        for (Content survivor : survivors) {
            if (contents.values().stream().anyMatch(survivor::hasOtherHistoryThan)) {
                return mixed(set, "the data of a surviving volume may lack writes that the snapshot has, as after a restore");
            }
            if (Holdings.isDropped(survivor, contents.values())) {
                return mixed(set, "a surviving volume belongs to a member that was replaced before the snapshot");
            }
        }
        List<Content> all = new ArrayList<>(survivors);
        all.addAll(contents.values());
        Map<String, Problem> dropped = new HashMap<>();
        contents.forEach((id, saved) -> {
            if (Holdings.isDropped(saved, all)) {
                dropped.put(id, Problem.error(ProblemCode.MEMBER_REPLACED, id,
                        "newer data shows that the member was replaced after the snapshot",
                        "once a quorum is up, give the member an empty volume"));
            }
        });
        return ofMoreMembers(survivors, set).orElseGet(() -> without(dropped));
    }

    private SetProof mixed(SnapshotSet set, String why) {
        Map<String, Problem> all = new HashMap<>();
        set.snapshots().forEach(snapshot -> all.put(snapshot.id(), Problem.error(ProblemCode.MEMBERS_MIXED, snapshot.id(), why)));
        return new SetProof(true, List.of(), all, cluster);
    }

    /** @param more by snapshot, why no member can start with it, whatever it holds */
    public SetProof without(Map<String, Problem> more) {
        Map<String, Problem> all = new HashMap<>(against);
        all.putAll(more);
        return new SetProof(isRead, newestFirst, all, cluster, contents);
    }

    /** The place of a snapshot among the newest logs. One that was not read comes last. */
    public int place(Snapshot snapshot) {
        int place = newestFirst.indexOf(snapshot.id());
        return place < 0 ? newestFirst.size() : place;
    }
}
