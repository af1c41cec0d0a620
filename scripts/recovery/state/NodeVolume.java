package scripts.recovery.state;

import cluster.VolumeHealth;

import java.util.Optional;

/**
 * What a node says about one etcd volume.
 *
 * @param isMounted whether it is in the mount table, even if it has failed
 * @param health what its probe or a failed mount shows
 * @param lacksFileSystem whether etcd-manager would format it at its next mount
 */
public record NodeVolume(
        boolean isMounted,
        VolumeHealth health,
        Optional<String> mountError,
        boolean lacksFileSystem,
        Reported<VolumeFiles> files) {
    static final NodeVolume UNSEEN =
            new NodeVolume(
                    false,
                    VolumeHealth.UNKNOWN,
                    Optional.empty(),
                    false,
                    Reported.unread("It is not mounted."));

    /** Why its files are unknown, although it is mounted and has not failed. */
    public Optional<String> whyUnread() {
        return files.whyUnread().filter(any -> isMounted && !health.fails());
    }

    boolean isHangingMount() {
        return isMounted && health == VolumeHealth.HANGS;
    }

    /** Whether the node has read it, and found no member on it. */
    boolean isEmpty() {
        return files.shows(VolumeFiles::isEmpty);
    }

    /** Whether it is empty, and not because a recovery has set its data aside. */
    public boolean isUnused() {
        return files.shows(found -> found.isEmpty() && found.directories().started().isEmpty());
    }

    boolean hasData() {
        return files.shows(found -> !found.isEmpty());
    }
}
