package scripts.recovery.copies;

import scripts.recovery.state.DataCopy;

import java.util.List;

/**
 * What has been read of one etcd cluster's copies.
 *
 * @param readings one without a position is an attempt that has failed. A damaged member has two
 */
record Knowledge(List<DataCopy> readings) {
    List<DataCopy> of(String name) {
        return readings.stream().filter(copy -> copy.name().equals(name)).toList();
    }

    /** If so, no snapshot of this volume has later writes. */
    boolean hasWholeWalOf(String volume) {
        return of(volume).stream().noneMatch(DataCopy::hasDamagedWal)
                && of(volume).stream().anyMatch(Knowledge::showsEndOfWal);
    }

    /** Without a term, the position of a damaged member is that of its database. */
    private static boolean showsEndOfWal(DataCopy copy) {
        boolean hasTerm = copy.position().filter(at -> at.end().term() > 0).isPresent();
        return copy.is(DataCopy.Kind.MEMBER) || copy.isRead() || hasTerm;
    }
}
