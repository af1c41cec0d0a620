package lives;

import practice.World;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An account as it was at a look in a life, for the real commands.
 *
 * @param verdicts what the commands in memory say of it, by etcd cluster
 * @param next the lines that they print
 */
public record Seen(World world, Instant now, Map<String, String> verdicts, List<String> next) {
    /** At each look that reads no data. */
    public static List<Seen> during(long seed) {
        List<Seen> looks = new ArrayList<>();
        Life.of(Plot.of(seed), account -> looks.add(at(account.copy())));
        // The commands take a region without any trace of the cluster for the wrong one.
        looks.removeIf(look -> look.world.volumes().isEmpty() && look.world.snapshots().isEmpty());
        return looks;
    }

    private static Seen at(Account account) {
        // A world has no time of attachment. The practice cloud takes the earliest possible one.
        for (Volume volume : account.volumes.values()) {
            Node node = account.nodes.get(volume.node);
            boolean isNodeLater = node != null && node.launchedAt.isAfter(volume.createdAt);
            volume.attachedAt = isNodeLater ? node.launchedAt : volume.createdAt;
        }
        Answer answer = Commands.run(account, Commands.VERIFY, Commands.ALL);
        Map<String, String> verdicts = new TreeMap<>(answer.verdicts());
        verdicts.replaceAll((etcd, verdict) -> verdict.replace("made anew", "lost"));
        return new Seen(world(account), account.now, verdicts, answer.next());
    }

    static World world(Account account) {
        List<World.Volume> volumes = new ArrayList<>();
        for (Volume v : account.volumes.values()) {
            volumes.add(
                    World.Volume.gp3(v.id, v.zone, 20, v.createdAt)
                            .fromSnapshot(v.snapshot)
                            .tags(v.tags)
                            .attachedTo(v.node, v.device)
                            .state(v.state));
        }
        List<World.Instance> instances = new ArrayList<>();
        for (Node n : account.nodes.values()) {
            instances.add(
                    new World.Instance(
                            n.id,
                            n.zone,
                            n.state,
                            "/dev/xvda",
                            Kops.ofNode(n.group),
                            n.launchedAt));
        }
        for (Volume v : account.volumes.values()) {
            if (v.node.equals(Account.OTHER_MACHINE)) {
                instances.add(
                        new World.Instance(
                                v.node, v.zone, "running", "/dev/xvda", Map.of(), v.createdAt));
                break;
            }
        }
        List<World.Snapshot> snapshots = new ArrayList<>();
        for (Snapshot s : account.snapshots.values()) {
            snapshots.add(
                    new World.Snapshot(
                            s.id(),
                            s.volume(),
                            "completed",
                            "100%",
                            s.at(),
                            20,
                            false,
                            "",
                            "standard",
                            "",
                            s.tags()));
        }
        String region = Account.REGION;
        return new World("life", "as a life left it", region, instances, volumes, snapshots);
    }
}
