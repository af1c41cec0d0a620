package scripts.recovery.state;

import cluster.EtcdCluster;

import tags.ProblemCode;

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

    /**
     * In the order of the members.
     *
     * @param manifests the flags of the etcd-managers, as far as the nodes have shown them
     */
    static List<MemberUrls> of(EtcdCluster etcd, List<ManagerPod.Flags> manifests) throws Halt {
        Optional<ManagerPod.Flags> model =
                manifests.stream().filter(MemberUrls::areUsual).findFirst();
        if (model.isEmpty()) {
            throw new Halt(
                    ProblemCode.CHECK_FAILED,
                    "No node has an etcd-manager manifest for " + etcd.etcd() + " with TLS URLs.");
        }
        return etcd.members().stream().map(member -> of(model.get(), member.name())).toList();
    }

    private static boolean areUsual(ManagerPod.Flags flags) {
        return flags.peerUrls().matches(OWN_URL)
                && flags.quarantineUrls().matches(OWN_URL)
                && flags.clientUrls().matches(CLIENT_URL)
                && !flags.isInsecure();
    }

    /** etcd-manager v3.0.20260707, cmd/etcd-manager/main.go and pkg/volumes/aws/volumes.go. */
    private static MemberUrls of(ManagerPod.Flags flags, String member) {
        String name = flags.clusterName() + "-" + member;
        String suffix = flags.dnsSuffix();
        String host = name + (suffix.isEmpty() || suffix.startsWith(".") ? "" : ".") + suffix;
        return new MemberUrls(
                name,
                flags.peerUrls().replace("__name__", host),
                flags.clientUrls().replace("__name__", host),
                flags.quarantineUrls().replace("__name__", host));
    }

    public String peerPort() {
        return peer.substring(peer.lastIndexOf(':') + 1);
    }
}
