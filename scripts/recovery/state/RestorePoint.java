package scripts.recovery.state;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import java.util.List;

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
}
