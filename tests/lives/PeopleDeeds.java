package lives;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** What people do by hand. */
final class PeopleDeeds {
    private PeopleDeeds() {}

    static String deleteTag(Life life, Random dice) {
        String key = key(dice);
        List<Volume> volumes = MachineDeeds.some(life.etcdVolumes(), dice);
        volumes.removeIf(volume -> !volume.tags.keySet().removeIf(k -> k.startsWith(key)));
        return volumes.isEmpty() ? "" : key + " is deleted from " + life.called(volumes);
    }

    private static String key(Random dice) {
        return List.of(
                        "Name",
                        "KubernetesCluster",
                        "k8s.io/etcd/",
                        "k8s.io/role/control-plane",
                        "k8s.io/role/master",
                        "kubernetes.io/cluster/")
                .get(dice.nextInt(6));
    }

    static String mistype(Life life, Random dice) {
        List<Volume> volumes = life.etcdVolumes();
        String prefix = key(dice);
        if (volumes.isEmpty()) {
            return "";
        }
        Volume volume = volumes.get(dice.nextInt(volumes.size()));
        String called = life.called(volume);
        for (Map.Entry<String, String> tag : volume.tags.entrySet()) {
            if (tag.getKey().startsWith(prefix) && !tag.getValue().isEmpty()) {
                String right = tag.getValue();
                String typed =
                        switch (dice.nextInt(3)) {
                            case 0 -> right + " ";
                            case 1 -> right.substring(1);
                            default -> right.toUpperCase(java.util.Locale.ROOT);
                        };
                tag.setValue(typed);
                return tag.getKey() + " of " + called + " becomes '" + typed + "'";
            }
        }
        return "";
    }

    static String copyTags(Life life, Random dice) {
        List<Volume> volumes = MachineDeeds.some(life.etcdVolumes(), dice);
        String called = life.called(volumes);
        for (Volume volume : volumes) {
            volume.tags.clear();
            volume.tags.putAll(Kops.ofNode(life.account.memberIn(volume.zone)));
        }
        return volumes.isEmpty() ? "" : called + " get the tags of their nodes";
    }

    /** Two volumes of one etcd cluster get each other's etcd tag, or all of each other's tags. */
    static String swapTags(Life life, Random dice) {
        String key = "k8s.io/etcd/" + (dice.nextBoolean() ? "main" : "events");
        List<Volume> volumes = life.etcdVolumes();
        volumes.removeIf(volume -> !volume.tags.containsKey(key));
        if (volumes.size() < 2) {
            return "";
        }
        Volume one = volumes.remove(dice.nextInt(volumes.size()));
        Volume other = volumes.get(dice.nextInt(volumes.size()));
        String called = life.called(List.of(one, other));
        if (dice.nextBoolean()) {
            Map<String, String> tags = new TreeMap<>(one.tags);
            one.tags.clear();
            one.tags.putAll(other.tags);
            other.tags.clear();
            other.tags.putAll(tags);
            return called + " get each other's tags";
        }
        one.tags.put(key, other.tags.put(key, one.tags.get(key)));
        return called + " get each other's " + key;
    }

    static String detach(Life life, Random dice) {
        List<Volume> volumes = life.etcdVolumes();
        volumes.removeIf(volume -> volume.node.isEmpty());
        volumes = MachineDeeds.some(volumes, dice);
        volumes.forEach(Volume::detach);
        return volumes.isEmpty() ? "" : life.called(volumes) + " are detached";
    }

    /** Volumes that no node holds can be deleted, so the nodes went first. */
    static String deleteVolumes(Life life, Random dice) {
        List<Volume> volumes = MachineDeeds.some(life.etcdVolumes(), dice);
        String called = life.called(volumes);
        for (Volume volume : volumes) {
            Node node = life.account.nodes.get(volume.node);
            if (node != null) {
                life.account.terminate(node);
            }
            life.account.delete(volume);
        }
        return volumes.isEmpty() ? "" : called + " are deleted, and their nodes terminated";
    }

    /** Nodes go with all their volumes. */
    static String deleteMasters(Life life, Random dice) {
        List<Node> nodes = MachineDeeds.some(life.account.running(), dice);
        List<Volume> volumes = new ArrayList<>();
        for (Node node : nodes) {
            volumes.addAll(life.account.heldBy(node));
            life.account.terminate(node);
        }
        String called = life.called(volumes);
        volumes.forEach(life.account::delete);
        return nodes.isEmpty() ? "" : "masters are deleted with " + called;
    }

    /** CopyVolumes makes a volume of a volume. */
    static String copyVolume(Life life, Random dice) {
        List<Volume> volumes = life.etcdVolumes();
        volumes.removeIf(volume -> volume.state.equals("error"));
        if (volumes.isEmpty()) {
            return "";
        }
        Volume volume = volumes.get(dice.nextInt(volumes.size()));
        boolean hasTags = dice.nextBoolean();
        Map<String, String> tags = hasTags ? volume.tags : Map.of();
        Volume copy = life.account.make(volume.zone, volume.id, tags);
        copy.data = volume.data;
        return life.called(volume) + " is copied " + (hasTags ? "with its tags" : "without tags");
    }

    /** Somebody looks into a volume on a machine of their own, and leaves it there. */
    static String lookInto(Life life, Random dice) {
        List<Volume> volumes = life.etcdVolumes();
        volumes.removeIf(volume -> volume.state.equals("error"));
        if (volumes.isEmpty()) {
            return "";
        }
        Volume volume = volumes.get(dice.nextInt(volumes.size()));
        volume.node = Account.OTHER_MACHINE;
        volume.device = "/dev/sdf";
        volume.attachedAt = life.account.now;
        volume.state = "in-use";
        return life.called(volume) + " is attached to another machine";
    }

    static String undelete(Life life, Random dice) {
        List<Volume> volumes = MachineDeeds.some(List.copyOf(life.account.bin.values()), dice);
        for (Volume volume : volumes) {
            volume.detach();
            life.account.bin.remove(volume.id);
            life.account.volumes.put(volume.id, volume);
        }
        return volumes.isEmpty() ? "" : life.called(volumes) + " come back from the Recycle Bin";
    }

    /** A healthy cluster whose name is nearly the same. */
    static String addCluster(Life life, Random dice) {
        String cluster = List.of("k8s.mycompany.tl", "x" + Account.CLUSTER).get(dice.nextInt(2));
        for (String etcd : life.account.etcds.keySet()) {
            for (String member : List.of("a", "b", "c")) {
                Map<String, String> tags = Kops.tags(cluster, etcd, member, List.of("a", "b", "c"));
                life.account.make(Account.REGION + member, "", tags);
            }
        }
        return "there is another cluster, " + cluster;
    }
}
