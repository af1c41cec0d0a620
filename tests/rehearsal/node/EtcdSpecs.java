package node;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import practice.World;

/** The members by kops cluster and etcd cluster, as in the spec of the kops cluster. */
public record EtcdSpecs(Map<String, Map<String, List<String>>> all) {

    private static final String ETCD_TAG = "k8s.io/etcd/";

    /** From the tags of a world's volumes, since kops writes them from its spec. */
    public static EtcdSpecs of(World world) {
        Map<String, Map<String, List<String>>> all = new TreeMap<>();
        for (World.Volume volume : world.volumes()) {
            volume.tags().forEach((key, value) -> {
                if (key.startsWith(ETCD_TAG) && value.contains("/")) {
                    all.computeIfAbsent(volume.tags().getOrDefault("KubernetesCluster", ""), c -> new TreeMap<>())
                            .put(key.substring(ETCD_TAG.length()), List.of(value.split("/")[1].split(",")));
                }
            });
        }
        return new EtcdSpecs(all);
    }

    /** kops names the etcd cluster {@code main} just {@code etcd} (kops pkg/model/components/etcdmanager/model.go). */
    public static String clusterName(String etcd) {
        return etcd.equals("main") ? "etcd" : "etcd-" + etcd;
    }

    Map<String, List<String>> of(String cluster) {
        return all.getOrDefault(cluster, Map.of());
    }

    /** Names such as {@code etcd-a} and {@code etcd-events-a}. */
    List<String> names(String cluster, String etcd) {
        return of(cluster).getOrDefault(etcd, List.of()).stream().map(member -> clusterName(etcd) + "-" + member).toList();
    }

    /** Whether the instance is a control-plane node of a cluster that has a spec. */
    boolean isNode(World.Instance instance) {
        return (instance.tags().containsKey("k8s.io/role/master") || instance.tags().containsKey("k8s.io/role/control-plane"))
                && all.containsKey(instance.tags().getOrDefault("KubernetesCluster", ""));
    }
}
