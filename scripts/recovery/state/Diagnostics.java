package scripts.recovery.state;

import java.util.List;
import java.util.Optional;

/**
 * What the logs and certificates on a node's root volume say about a member.
 *
 * @param startLog empty while the member serves
 * @param memoryKill the kernel's latest message that it has killed an etcd or an etcd-manager
 * @param failedUpload why etcd-manager could not store its latest backup
 * @param certificates of its CAs, and of the API server's client
 */
public record Diagnostics(
        StartLog startLog,
        StartLog kubeletLog,
        Optional<String> memoryKill,
        Optional<String> failedUpload,
        List<Certificate> certificates) {
    Diagnostics beforeStart() {
        return new Diagnostics(StartLog.EMPTY, kubeletLog, memoryKill, failedUpload, certificates);
    }
}
