package cluster;

import tags.Worded;

/** What the volumes of one etcd cluster allow, from best to worst. */
public enum Verdict implements Worded {
    /** Every member counts. */
    HEALTHY,
    /** A quorum counts, not every member. */
    DEGRADED,
    /** Running nodes hold the volumes of a quorum, but at the next restart fewer than a quorum would be found. */
    AT_RISK,
    /** Fewer than a quorum count. */
    LOST,
    /** A member is claimed by two live volumes, or the member lists disagree without a majority: nobody can know. */
    AMBIGUOUS
}
