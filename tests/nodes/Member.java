package nodes;

import practice.Worlds;

import java.util.List;

/**
 * An etcd volume, and the running node that holds it.
 *
 * @param names of all members of its etcd cluster
 */
public record Member(
        String etcd,
        String name,
        List<String> names,
        String volume,
        Disk disk,
        String node,
        Host host) {
    public Host.Pod pod() {
        return host.pod(etcd);
    }

    /** Whether its etcd has a process. */
    boolean runs() {
        return !pod().isStopped
                && !pod().isCrashing
                && !pod().cannotMount
                && disk.state.isPresent()
                && !disk.isDamaged();
    }

    EtcdData newData(String token, List<String> keys) {
        return new EtcdData(etcd, token, name, names, keys);
    }

    static String clusterName(String etcd) {
        return etcd.equals("main") ? "etcd" : "etcd-" + etcd;
    }

    String peerUrl(String member) {
        return "https://%s-%s.internal.%s:2380"
                .formatted(clusterName(etcd), member, Worlds.CLUSTER);
    }
}
