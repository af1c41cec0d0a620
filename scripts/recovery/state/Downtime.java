package scripts.recovery.state;

import java.util.List;

/**
 * What a plan takes down for a time. The record stores it.
 *
 * @param quorums the etcd clusters that commit now, and lose their quorum
 */
public record Downtime(boolean stopsApi, List<String> quorums) {
    public static final Downtime NONE = new Downtime(false, List.of());

    public boolean stopsMain() {
        return quorums.contains("main");
    }

    /** Whether somebody who has accepted this has accepted the other too. */
    public boolean covers(Downtime other) {
        return stopsApi || !other.stopsApi && quorums.containsAll(other.quorums);
    }
}
