package scripts.recovery.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a node has read from a mounted volume.
 *
 * @param isEmpty whether it holds no member, by the rule of etcd-manager
 * @param stateFile empty if it is missing or has no content
 * @param statesBefore by token, the state file that a switch to it has replaced
 * @param strays newest first
 * @param keyFaults the paths of the unusable keys and certificates, without the extension. They are
 *     checked only if a member of the node does not serve
 * @param record of a recovery, in Base64
 */
public record VolumeFiles(
        boolean isEmpty,
        Optional<ManagerState> stateFile,
        Map<String, ManagerState> statesBefore,
        Directories directories,
        List<StrayCopy> strays,
        Space space,
        List<Certificate> certificates,
        List<String> keyFaults,
        Optional<String> record) {

    /**
     * The data directories, by their tokens.
     *
     * @param tokens in place or staged
     * @param started etcd-manager writes pki/TOKEN before it starts etcd (v3.0.20260707,
     *     pkg/etcd/etcdserver.go, startEtcdProcess)
     * @param wasReset whether etcd-manager has moved the data that it started last to its trashcan
     * @param accepted by set_trashcan_aside
     * @param trashed without the etcd clusters that never held a Kubernetes object
     * @param inodes they change whenever a data directory or a WAL is created or moved away
     */
    public record Directories(
            List<String> tokens,
            List<String> started,
            Optional<String> lastStarted,
            boolean wasReset,
            List<String> accepted,
            List<Trashed> trashed,
            List<String> inodes) {}

    /** In bytes. The next staging frees the staged ones first. */
    public record Space(long used, long free, long staged) {
        long size() {
            return used + free;
        }
    }

    ManagerState state() {
        return stateFile.orElse(ManagerState.NONE);
    }

    /** Whether it has a state file that is not empty, and names no cluster. */
    boolean hasUnreadableState() {
        return stateFile.isPresent() && state().token().isEmpty();
    }

    /** An empty member may get any token. */
    List<String> damagedKeys() {
        return keyFaults.stream()
                .filter(pair -> state().token().isEmpty() || isOfMember(pair))
                .toList();
    }

    Stream<Certificate> certificatesOfMember() {
        return certificates.stream().filter(each -> isOfMember(each.path()));
    }

    private boolean isOfMember(String path) {
        return path.startsWith("pki/" + state().token() + "/");
    }
}
