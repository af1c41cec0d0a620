package lives;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What {@code kops update cluster --yes} does to volumes: kubernetes/kops 1.36.2,
 * upup/pkg/fi/cloudup/awstasks/ebsvolume.go and pkg/model/master_volumes.go. With Terraform, the
 * state file knows each volume by its id.
 */
final class Kops {
    private final Account account;

    Kops(Account account) {
        this.account = account;
    }

    static Map<String, String> tags(
            String cluster, String etcd, String member, List<String> members) {
        List<String> sorted = new ArrayList<>(members);
        sorted.sort(null);
        Map<String, String> tags = new TreeMap<>();
        tags.put("Name", member + ".etcd-" + etcd + "." + cluster);
        tags.put("KubernetesCluster", cluster);
        tags.put("kubernetes.io/cluster/" + cluster, "owned");
        tags.put("k8s.io/role/master", "1");
        tags.put("k8s.io/role/control-plane", "1");
        tags.put("k8s.io/etcd/" + etcd, member + "/" + String.join(",", sorted));
        return tags;
    }

    /**
     * The tags of the member's node, and of volumes that other tools tag like their node. The name
     * of a group is that of the zone in which it was made.
     */
    static Map<String, String> ofNode(String member) {
        String group = groupOf(member);
        Map<String, String> tags = new TreeMap<>();
        tags.put("Name", group + ".masters." + Account.CLUSTER);
        tags.put("KubernetesCluster", Account.CLUSTER);
        tags.put("kubernetes.io/cluster/" + Account.CLUSTER, "owned");
        tags.put("k8s.io/role/master", "1");
        tags.put("k8s.io/role/control-plane", "1");
        tags.put("kops.k8s.io/instancegroup", group);
        return tags;
    }

    static String groupOf(String member) {
        return "control-plane-" + Account.REGION + member.replace("etcd-", "a-");
    }

    /**
     * Gives the members that got a blank volume, and what failed. Each volume is a task, and one
     * that fails keeps no other from running (kops 268927e, upup/pkg/fi/executor.go).
     */
    String update() {
        account.groups.values().forEach(group -> group.wanted = 1);
        List<String> told = new ArrayList<>();
        for (String etcd : account.etcds.keySet()) {
            for (String member : account.members()) {
                told.add(update(etcd, member));
            }
        }
        told.removeIf(String::isEmpty);
        return String.join(", ", told);
    }

    private String update(String etcd, String member) {
        Map<String, String> tags = tags(Account.CLUSTER, etcd, member, account.members());
        String zone = account.groups.get(member).zone;
        List<Volume> found = find(tags);
        if (found.isEmpty()) {
            Volume blank = account.make(zone, "", tags);
            account.terraform.computeIfPresent(tags.get("Name"), (name, id) -> blank.id);
            return "makes " + etcd + "/" + member;
        }
        if (found.size() > 1) {
            return "finds several volumes of " + etcd + "/" + member;
        }
        if (!found.get(0).zone.equals(zone)) {
            return "cannot change the zone of " + etcd + "/" + member;
        }
        found.get(0).tags.clear();
        found.get(0).tags.putAll(tags);
        return "";
    }

    private List<Volume> find(Map<String, String> tags) {
        String known = account.terraform.get(tags.get("Name"));
        List<Volume> found = new ArrayList<>(account.volumes.values());
        if (known != null) {
            found.removeIf(volume -> !volume.id.equals(known));
            return found;
        }
        for (String key : List.of("Name", "KubernetesCluster")) {
            found.removeIf(volume -> !tags.get(key).equals(volume.tags.get(key)));
        }
        return found;
    }

    /** Each node is replaced, one after the other, as long as the cluster answers. */
    String roll() {
        for (Node node : account.running()) {
            for (Etcd etcd : account.etcds.values()) {
                if (!etcd.serves()) {
                    return "stops, since " + etcd.name + " does not serve";
                }
            }
            account.terminate(node);
            account.pass(Duration.ofMinutes(10));
        }
        return "";
    }
}
