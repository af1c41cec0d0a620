package scripts.recovery.state;

import java.time.Instant;

/**
 * A WAL, a database or an archive on a member's volume, where etcd-manager does not look for data.
 *
 * @param path of its folder or file, from the volume's root
 * @param writtenAt when its files last changed. Moving them does not change that
 */
public record StrayCopy(String path, Instant writtenAt) {
    /** Stands for whatever a search that has failed may have missed. */
    public static final StrayCopy UNSEARCHED = new StrayCopy("", Instant.MAX);
}
