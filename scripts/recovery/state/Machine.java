package scripts.recovery.state;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a node says about itself, apart from its members and volumes.
 *
 * @param isIdentified whether it has confirmed that it is this instance
 * @param hasFailedRoot it can then move no manifest, and may have no place for the record
 * @param time by its own clock, which decides whether a certificate has expired
 * @param etcdVersions those that etcd-manager can start, oldest first; empty if it is not running
 * @param record of a recovery, in Base64
 * @param temporaryKeyUser as whom EC2 Instance Connect has logged in; empty for the operator's own
 *     access
 */
public record Machine(
        boolean isIdentified,
        boolean hasBooted,
        boolean hasRuntime,
        boolean runsKubelet,
        boolean lacksCurl,
        boolean hasFailedRoot,
        boolean runsApiServer,
        boolean isApiServerReady,
        Instant time,
        List<String> etcdVersions,
        Optional<LockHolder> lock,
        Optional<String> record,
        Optional<String> temporaryKeyUser) {

    boolean lacksVersion(String version) {
        return !etcdVersions.isEmpty() && !etcdVersions.contains(version);
    }

    String access() {
        return temporaryKeyUser
                .map(user -> "EC2 Instance Connect as " + user + ", with a temporary key")
                .orElse("Your ssh configuration");
    }
}
