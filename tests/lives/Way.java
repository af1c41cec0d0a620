package lives;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whether commands alone could bring a cluster back. They can where volumes hold a quorum, or where
 * our own sets have what is missing. Only a person can tell which of two copies is the right one,
 * or whether a backup in S3 or a snapshot of another tool is wanted.
 */
final class Way {
    private final Account account;

    Way(Account account) {
        this.account = account;
    }

    boolean isOpen() {
        return account.etcds.values().stream().allMatch(this::isOpen);
    }

    private boolean isOpen(Etcd etcd) {
        if (etcd.serves() && account.isWhole(etcd.name)) {
            return !hasMore(etcd);
        }
        if (runsRemovedMember(etcd.name) || isWithSomebody(etcd) || mayBeOnlyMember()) {
            return false;
        }
        List<Data> stored = onVolumes(etcd);
        Map<Integer, Integer> copies = new HashMap<>();
        for (Volume volume : account.volumes.values()) {
            if (isOf(volume, etcd)) {
                copies.merge(volume.data.id(), 1, Integer::sum);
            }
        }
        for (Snapshot snapshot : account.snapshots.values()) {
            boolean isOf = snapshot.data() != null && snapshot.data().token().equals(etcd.token);
            boolean isOfSet = snapshot.tags().containsKey("etcd-ops/set");
            if (isOf && isOfSet && Account.isOfEtcd(snapshot.tags()) && !isMisrecorded(snapshot)) {
                stored.add(snapshot.data());
            }
        }
        removeOlderClusters(stored);
        stored.removeIf(data -> !canRun(data.name()));
        boolean areTwice = copies.values().stream().anyMatch(n -> n > 1);
        return !areTwice && isQuorum(stored);
    }

    /** A snapshot repeats the tags of a volume that was restored from the wrong one. */
    private boolean isMisrecorded(Snapshot snapshot) {
        Volume source = account.volumes.get(snapshot.volume());
        boolean isRight =
                snapshot.data().name().equals(snapshot.tags().get("etcd-ops/member"))
                        && snapshot.data().etcd().equals(snapshot.tags().get("etcd-ops/etcd"));
        return source != null && source.isMisplaced && !isRight;
    }

    /** Whether a volume that is free has writes that those who serve lack, as after a restore. */
    private boolean hasMore(Etcd etcd) {
        for (Volume volume : account.volumes.values()) {
            boolean isFree = volume.node.isEmpty() && Mounter.finds(volume, etcd.name);
            if (isFree && volume.data != null) {
                if (!etcd.log(account).containsAll(volume.data.log())) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * A node has taken the volume of a removed member. Only kops' spec tells who the members are.
     */
    private boolean runsRemovedMember(String etcd) {
        for (Node node : account.running()) {
            Node.Mount mount = node.mounts.get(etcd);
            Volume volume = mount == null ? null : account.volumes.get(mount.volume());
            boolean hasData = volume != null && volume.data != null;
            if (hasData && !account.groups.containsKey(volume.data.name())) {
                return true;
            }
        }
        return false;
    }

    /**
     * No volume is left of a member, and no node runs. Then kops may have removed all others
     * before, whose volumes stay as they were.
     */
    private boolean mayBeOnlyMember() {
        for (String member : account.members()) {
            boolean isLeft = account.running().size() > 0;
            for (Volume volume : account.volumes.values()) {
                isLeft |= volume.tags.toString().contains("=" + member + "/");
            }
            if (!isLeft) {
                return true;
            }
        }
        return false;
    }

    /** Who attached a volume to a machine of their own may be working on it. */
    private boolean isWithSomebody(Etcd etcd) {
        for (Volume volume : account.volumes.values()) {
            boolean isOf = volume.data != null && volume.data.token().equals(etcd.token);
            if (isOf && volume.node.equals(Account.OTHER_MACHINE)) {
                return true;
            }
        }
        return false;
    }

    /** Whether nothing needs to be lost, since the volumes of a quorum are there. */
    boolean isOnVolumes(Etcd etcd) {
        return isQuorum(onVolumes(etcd));
    }

    private List<Data> onVolumes(Etcd etcd) {
        List<Data> stored = new ArrayList<>();
        for (Volume volume : account.volumes.values()) {
            if (isOf(volume, etcd) && account.isTold(volume) && !volume.isMisplaced) {
                stored.add(volume.data);
            }
        }
        return stored;
    }

    private static boolean isOf(Volume volume, Etcd etcd) {
        boolean isReadable = volume.data != null && !volume.state.equals("error");
        return isReadable && volume.data.token().equals(etcd.token);
    }

    /**
     * Data from before members were added elects a leader among those that it knows, and so loses
     * what the others have.
     */
    private static void removeOlderClusters(List<Data> stored) {
        stored.stream()
                .min(Data.NEWEST_FIRST)
                .map(newest -> newest.members().keySet())
                .ifPresent(now -> stored.removeIf(d -> !d.members().keySet().equals(now)));
    }

    private static boolean isQuorum(List<Data> stored) {
        if (stored.isEmpty()) {
            return false;
        }
        Data newest = stored.stream().min(Data.NEWEST_FIRST).orElseThrow();
        Set<Integer> ids = new TreeSet<>();
        stored.forEach(data -> ids.add(data.id()));
        ids.retainAll(newest.members().values());
        return ids.size() >= newest.quorum();
    }

    /** Whether kops has a group for the member, and EC2 a zone for its node. */
    private boolean canRun(String member) {
        Group group = account.groups.get(member);
        return group != null && !group.isZoneLost;
    }
}
