package node;

import etcd.EtcdProgram;
import etcd.RunningEtcd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How an etcd is started. If the data directory has a log already, etcd uses the log and ignores
 * token and members.
 */
record EtcdLaunch(String name, Path dataDir, EtcdState cluster) {
    /**
     * Before 3.6, etcd shortens its Raft log only every 100,000 entries, which take minutes to
     * write. With these settings, every version sends its database to a member that is 12,000
     * behind.
     */
    static Map<String, String> logSettings(EtcdProgram etcd) {
        return etcd.minor().matches("3\\.[0-5]") ? Map.of("ETCD_SNAPSHOT_COUNT", "5000") : Map.of();
    }

    /** As in etcd-manager, settings are environment variables (pkg/etcd/etcdprocess.go). */
    RunningEtcd start(NodeProgram.Shared shared, Addresses.Address own, NodeLog log)
            throws IOException {
        if (cluster.members().stream().noneMatch(member -> member.name().equals(name))) {
            throw new IOException("self node was not included in cluster");
        }
        Map<String, String> settings = new TreeMap<>(shared.addresses().environment());
        settings.putAll(logSettings(shared.etcd()));
        settings.put("ETCD_NAME", name);
        settings.put("ETCD_DATA_DIR", dataDir.toString());
        settings.put("ETCD_LISTEN_PEER_URLS", own.listeningUrl());
        settings.put("ETCD_INITIAL_ADVERTISE_PEER_URLS", own.peerUrl());
        settings.put("ETCD_LISTEN_CLIENT_URLS", own.clientUrl());
        settings.put("ETCD_ADVERTISE_CLIENT_URLS", own.clientUrl());
        settings.put("ETCD_INITIAL_CLUSTER_STATE", cluster.newCluster() ? "new" : "existing");
        settings.put("ETCD_INITIAL_CLUSTER_TOKEN", cluster.token());
        settings.put(
                "ETCD_INITIAL_CLUSTER",
                cluster.members().stream()
                        .map(member -> member.name() + "=" + member.peerUrl())
                        .collect(Collectors.joining(",")));
        settings.put("ETCD_STRICT_RECONFIG_CHECK", "true");
        if (shared.etcd().minor().equals("3.5")) {
            settings.put("ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK", "true");
        }
        log.line("starting etcd " + shared.etcd().version() + " as " + name + " in " + dataDir);
        return RunningEtcd.start(
                shared.etcd(),
                log.file().getParent(),
                log.file(),
                shared.addresses().certificate().peerOptions(),
                settings);
    }
}
