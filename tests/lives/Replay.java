package lives;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The end of a life that practice nodes can play: the volumes that are there, and what the model
 * says of a restart of every node.
 *
 * @param restarts one for each order in which EC2 may list the volumes
 */
public record Replay(List<String> story, List<Disk> disks, List<Restarted> restarts) {
    /** How many moments of the data there can be. */
    public static final int MOMENTS = 3;

    /**
     * @param etcd whose data it holds
     * @param member whose data it holds; empty if it is blank
     * @param moment of the data, counted from 1
     */
    public record Disk(
            String id,
            String zone,
            Map<String, String> tags,
            String etcd,
            String member,
            int moment) {
        public boolean isBlank() {
            return member.isEmpty();
        }
    }

    /**
     * @param mounted by etcd cluster and zone, such as {@code main eu-central-1a}, the volume
     * @param left by etcd cluster that serves, the last moment of which it has the writes
     */
    public record Restarted(Map<String, String> mounted, Map<String, Integer> left) {}

    /** Empty where the life did something that practice nodes cannot be given. */
    public static Optional<Replay> of(long seed) {
        Plot plot = Plot.of(seed).unfollowed();
        boolean isOfThree = plot.members().equals(Map.of("a", "a", "b", "b", "c", "c"));
        boolean hasNeighbour =
                plot.events().stream().anyMatch(e -> e.word().equals("second cluster"));
        if (!isOfThree || hasNeighbour) {
            return Optional.empty();
        }
        Life life = Life.of(plot);
        Account account = life.account;
        Map<String, List<Data>> logs = new TreeMap<>();
        for (String etcd : account.etcds.keySet()) {
            logs.put(etcd, moments(account, etcd));
        }
        if (!isAsFounded(account) || !logs.values().stream().allMatch(Replay::isOneHistory)) {
            return Optional.empty();
        }
        List<Disk> disks = new ArrayList<>();
        for (Volume volume : account.volumes.values()) {
            if (!volume.state.equals("error")) {
                disks.add(disk(volume, logs));
            }
        }
        List<Restarted> restarts = new ArrayList<>();
        for (Account after : new Restart(account).after()) {
            restarts.add(restarted(after, logs));
        }
        return Optional.of(new Replay(life.story, disks, restarts));
    }

    private static boolean isAsFounded(Account account) {
        for (Map.Entry<String, Group> each : account.groups.entrySet()) {
            if (!each.getValue().zone.equals(Account.REGION + each.getKey())) {
                return false;
            }
        }
        for (Volume volume : account.volumes.values()) {
            if (volume.node.equals(Account.OTHER_MACHINE)) {
                return false;
            }
        }
        return account.members().equals(List.of("a", "b", "c"));
    }

    /** What the volumes of an etcd cluster hold, each log once and the shortest first. */
    private static List<Data> moments(Account account, String etcd) {
        Map<Integer, Data> byLength = new TreeMap<>();
        for (Volume volume : account.volumes.values()) {
            boolean isOf = volume.data != null && volume.data.token().startsWith(etcd + "-");
            if (isOf && !volume.state.equals("error")) {
                byLength.merge(volume.data.log().size(), volume.data, (one, other) -> one);
            }
        }
        return List.copyOf(byLength.values());
    }

    /** Whether each log goes on where the one before ends, and nobody joined or left. */
    private static boolean isOneHistory(List<Data> logs) {
        Set<String> clusters = new TreeSet<>();
        for (int n = 0; n < logs.size(); n++) {
            clusters.add(logs.get(n).token() + logs.get(n).members());
            List<Write> shorter = n == 0 ? List.of() : logs.get(n - 1).log();
            if (!logs.get(n).log().subList(0, shorter.size()).equals(shorter)) {
                return false;
            }
        }
        return logs.size() <= MOMENTS && clusters.size() <= 1;
    }

    private static Disk disk(Volume volume, Map<String, List<Data>> logs) {
        Data data = volume.data;
        if (data == null) {
            return new Disk(volume.id, volume.zone, Map.copyOf(volume.tags), "", "", 0);
        }
        String etcd = data.etcd();
        int moment = moment(logs.get(etcd), data.log());
        return new Disk(volume.id, volume.zone, Map.copyOf(volume.tags), etcd, data.name(), moment);
    }

    /** The last moment whose log this one holds. */
    private static int moment(List<Data> logs, List<Write> log) {
        int moment = 0;
        for (Data each : logs) {
            moment += log.containsAll(each.log()) ? 1 : 0;
        }
        return moment;
    }

    private static Restarted restarted(Account after, Map<String, List<Data>> logs) {
        Map<String, String> mounted = new TreeMap<>();
        for (Node node : after.running()) {
            node.mounts.forEach(
                    (etcd, mount) -> mounted.put(etcd + " " + node.zone, mount.volume()));
        }
        Map<String, Integer> left = new TreeMap<>();
        for (Etcd etcd : after.etcds.values()) {
            if (etcd.serves()) {
                left.put(etcd.name, moment(logs.get(etcd.name), etcd.log(after)));
            }
        }
        return new Restarted(mounted, left);
    }
}
