package cluster;

import java.util.List;

/**
 * The members of one etcd cluster, as far as they are known.
 *
 * @param names every member; where nothing proves them, all that anything names
 * @param by what proves them, in words
 * @param possible the lists between which nothing decides; empty unless undecided
 */
public record Members(Known known, List<String> names, String by, List<List<String>> possible) {
    /** How far the members are known. */
    public enum Known {
        PROVEN,
        /** No volume has a list of members. */
        UNNAMED,
        /** Volumes that nodes hold have different lists, and none is on more than half of them. */
        DISPUTED,
        /**
         * Nobody holds a volume, and members may have been removed before the last one was lost.
         */
        UNDECIDED,
        /** The only lists leave running control-plane nodes without a member. */
        TOO_FEW
    }

    /** Whether the evidence conflicts, as opposed to there being none. */
    boolean areInDoubt() {
        return known != Known.PROVEN && known != Known.UNNAMED;
    }

    public boolean areProven() {
        return known == Known.PROVEN;
    }
}
