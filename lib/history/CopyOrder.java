package history;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Whether one copy of an etcd cluster has every write of another. Both must have the same ids.
 *
 * <p>The contents decide. Neither the ids nor the counters show a common history, because a restore
 * keeps the ids, and uses revisions, Raft indexes and terms again.
 *
 * <p>An <i>anchor</i> is a write that both copies have and that two histories cannot repeat: a WAL
 * entry, a put at the same revision, a new object or a Lease. {@link WalComparison} looks for one
 * first. A survivor's database is fetched only if that fails, and if it turns out damaged, the
 * survivor counts as a damaged member. {@link DatabaseComparison} then looks for a contradiction
 * near the other copy's end: different records at one revision, or two creations of one key.
 *
 * <p>Without a contradiction, the answer is yes if the copy shows every object written after the
 * anchor. It is PROBABLY, which counts as yes, if the copy has compacted some of them, its revision
 * has grown by no more than its Raft index, and it was not written earlier. A discarded copy can
 * therefore look included once a compaction has dropped everything that tells the two apart.
 *
 * <p>CANNOT_TELL is neither ahead nor behind: recover and the export name the copy, and
 * restore-volume --inspect does not mix it with a survivor. A write in a WAL that never took
 * effect, such as a deposed leader's, can give a needless no.
 */
public enum CopyOrder {
    /** Apart from heartbeats that it has compacted. */
    INCLUDES,
    /** It has compacted some of the other's writes, and all that is left fits one history. */
    PROBABLY,
    LACKS,
    CANNOT_TELL;

    /** The times in the data come from several clocks, and are renewed every few seconds. */
    private static final Duration SAME_TIME = Duration.ofSeconds(10);

    public static CopyOrder of(Position one, Position other) {
        CopyOrder own = one.writes().answerFor(other.writes(), () -> compare(one, other));
        if (own != CANNOT_TELL) {
            return own;
        }
        return one.included()
                .map(base -> of(base, other))
                .filter(CopyOrder::isYes)
                .or(() -> other.included().map(base -> of(one, base)).filter(LACKS::equals))
                .orElse(own);
    }

    private static CopyOrder compare(Position one, Position other) {
        if (!one.hasWrites() || !other.hasWrites()) {
            return CANNOT_TELL;
        }
        try {
            Optional<CopyOrder> byWal = new WalComparison(one, other).result();
            if (byWal.isPresent() || one.writes().keys().isEmpty()) {
                return byWal.orElse(CANNOT_TELL);
            }
            return new DatabaseComparison(one, other).result();
        } catch (Writes.Unreadable unknown) {
            return CANNOT_TELL;
        }
    }

    public boolean isYes() {
        return this == INCLUDES || this == PROBABLY;
    }

    public static boolean includes(Position one, Position other) {
        return of(one, other).isYes();
    }

    /** Raft itself would drop the other's remaining entries. */
    public static boolean includesCommitted(Position one, Position other) {
        return includes(one, other) || compare(one, other.committed()).isYes();
    }

    /**
     * Whether it is the better default: it has all the other's writes and more, or else it was
     * written last, or else only the other is known to lack writes. If neither is preferred and
     * neither includes the other, there is no default.
     */
    public static boolean isPreferred(Position one, Position other) {
        if (includes(one, other) || includes(other, one)) {
            return !includes(other, one);
        }
        if (isWrittenLater(one, other) || isWrittenLater(other, one)) {
            return isWrittenLater(one, other);
        }
        if (includesCommitted(one, other) != includesCommitted(other, one)) {
            return includesCommitted(one, other);
        }
        return of(other, one) == LACKS && of(one, other) != LACKS;
    }

    /** Not a sort, because the order is partial. Copies without a preference keep their order. */
    public static <T> List<T> bestFirst(List<T> copies, BiPredicate<T, T> isPreferred) {
        List<T> left = new ArrayList<>(copies);
        List<T> ordered = new ArrayList<>();
        while (!left.isEmpty()) {
            T best =
                    left.stream()
                            .filter(one -> left.stream().noneMatch(it -> isPreferred.test(it, one)))
                            .findFirst()
                            .orElse(left.get(0));
            left.remove(best);
            ordered.add(best);
        }
        return ordered;
    }

    /** False if a time is unknown, or both are within seconds. */
    public static boolean isWrittenLater(Position one, Position other) {
        return isClearlyAfter(one.lastWriteAt(), other.lastWriteAt());
    }

    public static boolean isClearlyAfter(Optional<Instant> one, Optional<Instant> other) {
        return one.isPresent()
                && other.isPresent()
                && one.get().isAfter(other.get().plus(SAME_TIME));
    }
}
