package scripts.recovery.state;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A {@link RecoveryPoint} in the plain values that a record stores. */
public record RestorePoint(
        String source,
        boolean ofSet,
        long at,
        boolean mayBeOlder,
        List<String> survivors,
        DataLoss loss,
        boolean revisionGoesBack) {

    public static RestorePoint of(RecoveryPoint point) {
        RecoveryPoint.Source from = point.source().orElseThrow();
        return new RestorePoint(
                from.name(),
                from.kind() == RecoveryPoint.Source.Kind.SNAPSHOT_SET,
                from.at().toEpochMilli(),
                from.mayBeOlder(),
                point.survivors(),
                point.loss(),
                point.revisionGoesBack());
    }

    public boolean losesMoreThan(RestorePoint other) {
        boolean isOlder = !source.equals(other.source) && at < other.at;
        return loss.compareTo(other.loss) > 0 || isOlder;
    }

    /** A revision that is lower now than it was before outranks the prediction. */
    public RecoveryPoint result(String etcd, Observation now) {
        long before = now.record().of(etcd).revisionBefore().orElse(0L);
        boolean isLower = now.revision(etcd).orElse(before) < before;
        boolean isWorse = isLower && loss.compareTo(DataLoss.POSSIBLE) < 0;
        // Releases up to 0.7.1 assumed that any survivor was current.
        boolean mayBeBehind =
                loss != DataLoss.NONE
                        && !RecoveryPoint.haveAllWrites(survivors.size(), now.disks(etcd).size());
        return new RecoveryPoint(
                now.cluster(),
                etcd,
                Optional.of(
                        new RecoveryPoint.Source(
                                source, ofSet, Instant.ofEpochMilli(at), mayBeOlder)),
                survivors,
                List.of(),
                isWorse ? DataLoss.POSSIBLE : loss,
                isLower || revisionGoesBack || mayBeBehind,
                false,
                Optional.empty());
    }
}
