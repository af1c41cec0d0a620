package scripts.recovery.state;

import sets.RecoveryPoint.DataLoss;

import java.util.List;

/**
 * A start of the members that has failed although its data is intact. The record stores it, so that
 * no later plan chooses it again.
 *
 * @param loss of its data, which a volume from a snapshot no longer shows
 */
public record FailedRejoin(List<String> survivors, DataLoss loss, String why) {}
