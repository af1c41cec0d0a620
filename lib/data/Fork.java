package data;

import java.util.Arrays;

/**
 * Between which revisions two copies have parted. Compaction can hide the exact one.
 *
 * @param anchor the newest revision up to which both have the same writes; 0 if they share none
 * @param firstDifference the oldest revision at which they have different writes, or {@link
 *     Long#MAX_VALUE}
 */
record Fork(long anchor, long firstDifference) {
    static Fork of(KeyDigest one, KeyDigest other) {
        long anchor = 0;
        int a = 0;
        int b = 0;
        while (a < one.revisions.length && b < other.revisions.length) {
            long revision = Math.min(one.revisions[a], other.revisions[b]);
            long[] own = recordsAt(revision, one, a);
            long[] others = recordsAt(revision, other, b);
            a += own.length;
            b += others.length;
            if (own.length == 0 || others.length == 0) {
                continue;
            }
            Arrays.sort(others);
            long[] shared =
                    Arrays.stream(own).filter(it -> Arrays.binarySearch(others, it) >= 0).toArray();
            if (shared.length == 0) {
                return new Fork(anchor, revision);
            }
            anchor = shared[0] % 2 == 0 ? revision : anchor;
        }
        return new Fork(anchor, Long.MAX_VALUE);
    }

    /** A transaction or an expired lease writes several keys at one revision. */
    private static long[] recordsAt(long revision, KeyDigest copy, int first) {
        int end = first;
        while (end < copy.revisions.length && copy.revisions[end] == revision) {
            end++;
        }
        return Arrays.copyOfRange(copy.records, first, end);
    }
}
