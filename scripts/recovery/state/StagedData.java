package scripts.recovery.state;

import history.RaftPosition;

import java.util.List;

/**
 * A database that was restored on the running members, next to its old data.
 *
 * @param token names the new etcd cluster, and its folder on each volume
 * @param version of the etcd that starts it; empty if an older release did not record it
 * @param bumps whether its revision is bumped
 * @param isSwitching whether a state file may name the token. It is stored before the first does
 * @param absent the members that had no node or no etcd-manager, and keep their old data
 * @param end of the member's WAL from which it was made; null for other data, and in older records
 */
public record StagedData(
        String token,
        String version,
        boolean bumps,
        boolean isSwitching,
        List<String> absent,
        RaftPosition end) {
    public StagedData {
        absent = absent == null ? List.of() : absent; // Older records lack it.
    }

    public StagedData switching() {
        return new StagedData(token, version, bumps, true, absent, end);
    }
}
