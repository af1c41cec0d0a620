package scripts.recovery.audit;

import scripts.recovery.state.DataCopy;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What has been read of one etcd cluster's copies, and what the operator has confirmed.
 *
 * @param readings one without a position is an attempt that has failed. A damaged member has two
 * @param signs of later writes, which other checks have found. They stay on the list
 * @param failures by snapshot, why a read has failed that may work next time
 * @param areSnapshotsRefused whether AWS denies reading them
 */
public record Knowledge(
        List<DataCopy> readings,
        List<ListedCopy> signs,
        Map<String, String> failures,
        boolean areSnapshotsRefused,
        Set<String> confirmedKeys) {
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
