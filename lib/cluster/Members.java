package cluster;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;

/**
 * The members of one etcd cluster, as far as they are known.
 *
 * @param names every member; where nothing proves them, all that anything names
 * @param by what proves them, in words
 * @param possible the lists between which nothing decides; empty unless undecided
 * @param oldCopies present if they are why it is undecided
 */
public record Members(
        Known known,
        List<String> names,
        String by,
        List<List<String>> possible,
        Optional<OldCopies> oldCopies) {
    /** How far the members are known. */
    public enum Known {
        PROVEN,
        /** No volume has a list of members. */
        UNNAMED,
        /** Volumes that nodes hold have different lists, and none is on more than half of them. */
        DISPUTED,
        /** Members may have been removed, or were added after a copy was made. */
        UNDECIDED,
        /** The only lists leave running control-plane nodes without a member. */
        TOO_FEW
    }

    /** Whether the evidence conflicts, as opposed to there being none. */
    boolean areInDoubt() {
        return known != Known.PROVEN && known != Known.UNNAMED;
    }

    /** What to do if they are not proven. */
    public String hint() {
        return oldCopies.map(OldCopies::hint).orElse(ProblemCode.MEMBERS_UNPROVEN.remedy());
    }

    public boolean areProven() {
        return known == Known.PROVEN;
    }
}
