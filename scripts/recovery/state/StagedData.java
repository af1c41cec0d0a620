package scripts.recovery.state;

/**
 * A database that was restored on every member, next to its old data.
 *
 * @param token names the new etcd cluster, and its folder on each volume
 * @param version of the etcd that starts it; empty if an older release did not record it
 * @param bumps whether its revision is bumped
 * @param isSwitching whether a state file may name the token. It is stored before the first does
 */
public record StagedData(String token, String version, boolean bumps, boolean isSwitching) {
    public StagedData switching() {
        return new StagedData(token, version, bumps, true);
    }
}
