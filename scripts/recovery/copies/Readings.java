package scripts.recovery.copies;

import account.Snapshot;

import history.Position;

import image.Inspected;
import image.KeyCopy;
import image.KubeSystem;
import image.Log;

import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RestoreSupport;
import scripts.recovery.state.UnusableCopy;

import sets.SetProof;
import sets.SnapshotSet;

import java.util.Map;
import java.util.Optional;

/**
 * The facts that are too expensive to read in advance. Each is read once per run, so the planner
 * gets the same answer to the same question. None of them changes anything. A {@link Halt} says
 * that the read failed, and an {@link UnusableCopy} that the data did.
 */
public interface Readings {
    /** What all nodes can do. If they differ, the members would get different data. */
    RestoreSupport restoreSupport(String etcd, String version, Observation now);

    SetProof proof(SnapshotSet set);

    /** Whether AWS has refused one, after which no other is read. */
    boolean areSnapshotsRefused();

    /** By snapshot, why its read has failed in a way that may end by itself. */
    Map<String, String> failures();

    /** Empty if AWS refuses to read the snapshot. */
    Optional<Inspected> snapshot(Snapshot snapshot) throws Halt;

    /**
     * @param url of the backup's folder
     */
    LocalCopy backup(String url) throws Halt, UnusableCopy;

    LocalCopy member(Inspected snapshot) throws Halt, UnusableCopy;

    /** Of its database alone. */
    Position position(LocalCopy copy);

    /** Empty if the copy does not have the namespace. */
    Optional<KubeSystem> kubeSystem(LocalCopy copy) throws Halt, UnusableCopy;

    /** How far a restore by etcd-manager got in this copy. */
    KeyCopy keyCopy(LocalCopy copy) throws Halt, UnusableCopy;

    /** The same for the data that this node serves. Empty if it has been in use for long. */
    Optional<KeyCopy> keyCopy(Node node, String token) throws Halt;

    /** Whether the restore has left out keys of the data that it replaced. */
    boolean lacksKeys(KeyCopy restored, LocalCopy replaced) throws Halt, UnusableCopy;

    /** The end of the WAL under this token. Empty if it is missing or damaged. */
    Optional<Log> wal(String etcd, MemberDisk member, String token) throws Halt;

    /** A member's data on this machine, ready to be restored. */
    record Salvaged(LocalCopy files, Position position, long writes, boolean isWhole) {}

    /**
     * Copies a member's files, and joins its WAL with a database. Throws with the reason if they do
     * not provably fit.
     *
     * @param base empty for the member's own database
     */
    Salvaged salvage(String etcd, MemberDisk member, String token, Optional<LocalCopy> base)
            throws Halt, UnusableCopy;

    /** The same for the files in a snapshot. */
    Salvaged salvage(Inspected snapshot, Optional<LocalCopy> base) throws Halt, UnusableCopy;
}
