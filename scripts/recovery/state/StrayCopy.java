package scripts.recovery.state;

import java.time.Instant;

/**
 * A WAL, a database or an archive on a member's volume, where etcd-manager does not look for data.
 *
 * @param path of its folder or file, from the volume's root
 * @param writtenAt when its files last changed. Moving them does not change that
 * @param ownWalAt when the member's own WAL last changed, also if recover has set it aside. The
 *     epoch if it has none
 */
public record StrayCopy(String path, Instant writtenAt, Instant ownWalAt) {
    /** Stands for whatever a search that has failed may have missed. */
    public static final StrayCopy UNSEARCHED = new StrayCopy("", Instant.MAX, Instant.EPOCH);
}
