package scripts.recovery.observe;

import cluster.Snapshot;

import image.Inspected;
import image.Inspection;
import image.Log;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.plan.Readings;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RestoreSupport;

import sets.SetProof;
import sets.SnapshotSet;

import java.util.Optional;

/** Reads backups, snapshots and the nodes' programs when the planner first asks for them. */
public final class CachedReadings implements Readings {
    private final Inspection inspection = Inspection.always();
    private final NodeQueries nodes;
    private final Databases databases;
    private final WalReader wals;
    private final MemberCopies members;

    public CachedReadings(NodeQueries nodes, Databases databases) {
        this.nodes = nodes;
        this.databases = databases;
        this.members = new MemberCopies(nodes, databases);
        this.wals = new WalReader(nodes, databases);
    }

    Inspection inspection() {
        return inspection;
    }

    @Override
    public RestoreSupport restoreSupport(String etcd, String version, Observation now) {
        return nodes.restoreSupport(etcd, version, now);
    }

    @Override
    public SetProof proof(SnapshotSet set) {
        return inspection.proof(set);
    }

    @Override
    public Optional<Inspected> snapshot(Snapshot snapshot) {
        return inspection.of(snapshot);
    }

    @Override
    public LocalCopy backup(String url) throws Halt {
        return databases.backup(url);
    }

    @Override
    public LocalCopy member(Inspected snapshot) throws Halt {
        return databases.member(snapshot);
    }

    @Override
    public Optional<Log> wal(String etcd, MemberDisk member) {
        return wals.of(etcd, member);
    }

    @Override
    public Salvaged salvage(String etcd, MemberDisk member, String token, Optional<LocalCopy> base)
            throws Halt {
        return members.salvage(etcd, member, token, base);
    }
}
