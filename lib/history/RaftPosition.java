package history;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * An entry of a Raft log. Of two logs of one etcd cluster, the one whose last entry has the higher
 * term is later, or else the one with the higher index (Raft, 5.4.1).
 *
 * <p>A backup of etcd 3.4 has no term, and the term in a member's status is not that of an entry.
 * An unknown term counts as the highest term that a compared position has at or before its index,
 * because terms only rise along a log. Between two positions, the index then decides.
 *
 * <p>The recovery record stores it, so do not rename its fields.
 */
public record RaftPosition(long term, long index) {
    private static final long UNKNOWN_TERM = 0;

    public static RaftPosition withUnknownTerm(long index) {
        return new RaftPosition(UNKNOWN_TERM, index);
    }

    /**
     * Orders these positions, earliest first. Do not sort by {@link #isAfter}: with an unknown
     * term, three positions can each be after the next.
     */
    public static Comparator<RaftPosition> orderOf(Collection<RaftPosition> all) {
        return Comparator.comparingLong((RaftPosition position) -> position.termAmong(all))
                .thenComparingLong(RaftPosition::index);
    }

    public boolean isAfter(RaftPosition other) {
        return compareWith(other) > 0;
    }

    /** Unlike {@link #equals}, an unknown term matches any term. */
    public boolean isSameAs(RaftPosition other) {
        return compareWith(other) == 0;
    }

    private int compareWith(RaftPosition other) {
        return orderOf(List.of(this, other)).compare(this, other);
    }

    private long termAmong(Collection<RaftPosition> all) {
        if (term != UNKNOWN_TERM) {
            return term;
        }
        return all.stream()
                .filter(other -> other.index <= index)
                .mapToLong(RaftPosition::term)
                .max()
                .orElse(UNKNOWN_TERM);
    }
}
