package scripts.recovery.state;

import java.util.Optional;

/**
 * The etcd-manager of one etcd cluster on a node.
 *
 * @param process its id, which changes when it restarts; empty if it is not running
 * @param hasManifest whether that is where the kubelet reads it
 * @param backupStore empty if it has no manifest, there or where our functions move it
 */
public record ManagerPod(
        Optional<String> process,
        boolean hasManifest,
        Optional<String> backupStore,
        Optional<Flags> flags) {
    /** From its manifest. A flag that is not set is empty. */
    public record Flags(
            String clusterName,
            String dnsSuffix,
            String peerUrls,
            String clientUrls,
            String quarantineUrls,
            boolean isInsecure) {}
}
