package scripts.recovery.state;

import cluster.EtcdCluster;
import cluster.ProblemCode;

import java.util.List;
import java.util.Optional;

/** A member's name and URLs, as etcd-manager derives them from its flags. */
public record MemberUrls(String name, String peer, String client, String quarantined) {
    private static final String OWN_URL = "https://__name__:\\d+";

    /**
     * All members share one host for Cilium and with APIServerNodes (kops v1.36.2,
     * etcdmanager/model.go).
     */
    private static final String CLIENT_URL = "https://[\\w.-]+:\\d+";

    /** In the order of the members. */
    public static List<MemberUrls> of(EtcdCluster etcd, Observation now) throws Halt {
        String name = etcd.etcd();
        Optional<Node> model = now.nodes().stream().filter(n -> hasUsualFlags(n, name)).findFirst();
        if (model.isEmpty()) {
            throw new Halt(
                    ProblemCode.CHECK_FAILED,
                    "No node has an etcd-manager manifest for " + name + " with TLS URLs.");
        }
        return etcd.members().stream().map(member -> of(model.get(), name, member.name())).toList();
    }

    private static boolean hasUsualFlags(Node node, String etcd) {
        return node.flag(etcd, "peer-urls").matches(OWN_URL)
                && node.flag(etcd, "quarantine-client-urls").matches(OWN_URL)
                && node.flag(etcd, "client-urls").matches(CLIENT_URL)
                && !node.flag(etcd, "cluster-name").isEmpty()
                && !node.flag(etcd, "etcd-insecure").equals("true");
    }

    /** etcd-manager v3.0.20260707, cmd/etcd-manager/main.go and pkg/volumes/aws/volumes.go. */
    private static MemberUrls of(Node node, String etcd, String member) {
        String name = node.flag(etcd, "cluster-name") + "-" + member;
        String suffix = node.flag(etcd, "dns-suffix");
        String host = name + (suffix.isEmpty() || suffix.startsWith(".") ? "" : ".") + suffix;
        return new MemberUrls(
                name,
                node.flag(etcd, "peer-urls").replace("__name__", host),
                node.flag(etcd, "client-urls").replace("__name__", host),
                node.flag(etcd, "quarantine-client-urls").replace("__name__", host));
    }

    public String peerPort() {
        return peer.substring(peer.lastIndexOf(':') + 1);
    }
}
