package scripts.recovery.plan;

import cluster.Snapshot;

import image.Inspected;
import image.Log;

import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Position;
import scripts.recovery.state.RestoreSupport;

import sets.SetProof;
import sets.SnapshotSet;

import java.util.Optional;

/**
 * The facts that are too expensive to read in advance. Each is read once per run, so the planner
 * gets the same answer to the same question. None of them changes anything.
 */
public interface Readings {
    /** What all nodes can do. If they differ, the members would get different data. */
    RestoreSupport restoreSupport(String etcd, String version, Observation now);

    SetProof proof(SnapshotSet set);

    /** Empty if the snapshot cannot be read. */
    Optional<Inspected> snapshot(Snapshot snapshot);

    /**
     * @param url of the backup's folder
     */
    LocalCopy backup(String url) throws Halt;

    LocalCopy member(Inspected snapshot) throws Halt;

    /** The end of a member's WAL. Empty if it cannot be read to its end. */
    Optional<Log> wal(String etcd, MemberDisk member);

    /** A member's data on this machine, ready to be restored. */
    record Salvaged(LocalCopy files, Position position, long writes, boolean isWhole) {}

    /**
     * Copies a member's files, and joins its WAL with a database. Throws with the reason if they do
     * not provably fit.
     *
     * @param base empty for the member's own database
     */
    Salvaged salvage(String etcd, MemberDisk member, String token, Optional<LocalCopy> base)
            throws Halt;
}
