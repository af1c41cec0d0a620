package scripts.recovery.observe;

import account.Snapshot;

import aws.Connection;

import history.Position;

import image.Inspected;
import image.Inspection;
import image.KeyCopy;
import image.KubeSystem;
import image.Log;
import image.Revisions;
import image.Revisions.Revision;

import scripts.recovery.copies.Readings;
import scripts.recovery.copies.RebuildSources;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.plan.Stakes;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RestoreSupport;
import scripts.recovery.state.UnusableCopy;

import sets.SetProof;
import sets.SnapshotSet;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads backups, snapshots and the nodes' programs when the planner first asks for them. */
public final class CachedReadings implements Readings {
    private final Inspection inspection = Inspection.always();
    private final SnapshotReads snapshots = new SnapshotReads(inspection);
    private final Map<String, Optional<KeyCopy>> served = new HashMap<>();

    private final Map<Path, Position> positions = new HashMap<>();
    private final Once<Optional<KubeSystem>> namespaces = new Once<>();
    private final Once<KeyCopy> keyCopies = new Once<>();
    private final Map<KeyCopy, Once<Boolean>> gaps = new HashMap<>();
    private final Connection connection;
    private final NodeQueries nodes;
    private final Databases databases;
    private final WalReader wals;
    private final MemberCopies members;

    CachedReadings(NodeQueries nodes, Databases databases, Connection connection) {
        this.connection = connection;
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
    public Optional<Inspected> snapshot(Snapshot snapshot) throws Halt {
        return snapshots.read(snapshot);
    }

    @Override
    public Map<String, String> failures() {
        return snapshots.failures();
    }

    @Override
    public boolean areSnapshotsRefused() {
        return inspection.failure().filter(ReadFailures::isFinal).isPresent();
    }

    @Override
    public LocalCopy backup(String url) throws Halt, UnusableCopy {
        return databases.backup(url);
    }

    @Override
    public LocalCopy member(Inspected snapshot) throws Halt, UnusableCopy {
        return databases.member(snapshot);
    }

    @Override
    public Position position(LocalCopy copy) {
        return positions.computeIfAbsent(copy.path(), any -> Salvaging.ofDatabase(copy));
    }

    @Override
    public Optional<KubeSystem> kubeSystem(LocalCopy copy) throws Halt, UnusableCopy {
        return namespaces.get(copy.path().toString(), () -> Databases.read(copy, KubeSystem::in));
    }

    @Override
    public KeyCopy keyCopy(LocalCopy copy) throws Halt, UnusableCopy {
        return keyCopies.get(
                copy.path().toString(),
                () -> replay(copy, new KeyCopy()).endingAt(copy.contents().revision()));
    }

    @Override
    public Optional<KeyCopy> keyCopy(Node node, String token) throws Halt {
        if (!served.containsKey(token)) {
            String marker = KeyCopy.COMPACTION_KEY;
            boolean isKept = KeyCopy.isKept(nodes.keys(node.id(), marker).versionOf(marker));
            served.put(
                    token,
                    isKept ? Optional.empty() : Optional.of(nodes.keys(node.id(), "").toCopy()));
        }
        return served.get(token);
    }

    @Override
    public boolean lacksKeys(KeyCopy restored, LocalCopy replaced) throws Halt, UnusableCopy {
        return gaps.computeIfAbsent(restored, any -> new Once<>())
                .get(
                        replaced.path().toString(),
                        () ->
                                replay(replaced, restored.comparison())
                                        .showsMissingKeys(keyCopy(replaced)));
    }

    private static <T extends Consumer<Revision>> T replay(LocalCopy copy, T listener)
            throws Halt, UnusableCopy {
        return Databases.read(
                copy,
                database -> {
                    Revisions.read(database, listener);
                    return listener;
                });
    }

    @Override
    public Optional<Log> wal(String etcd, MemberDisk member, String token) throws Halt {
        return wals.of(etcd, member, token);
    }

    @Override
    public Salvaged salvage(String etcd, MemberDisk member, String token, Optional<LocalCopy> base)
            throws Halt, UnusableCopy {
        return members.salvage(etcd, member, token, base);
    }

    @Override
    public Salvaged salvage(Inspected snapshot, Optional<LocalCopy> base)
            throws Halt, UnusableCopy {
        return databases.salvage(snapshot, base);
    }

    /** What this plan gives up. A database that cannot be read leaves its count unknown. */
    public List<Cost> costsOf(RecoveryPlan plan) {
        try (Databases scratch = databases.scratch()) {
            MemberCopies copies = new MemberCopies(nodes, scratch);
            return new Costs(new Stakes(plan), new RebuildSources(this), scratch, copies).count();
        }
    }

    /** For a member that may have run since its WAL was read. */
    public Optional<Log> rereadWal(String etcd, MemberDisk member) throws Halt {
        wals.forget(member, member.token());
        return wal(etcd, member, member.token());
    }

    /** The next question copies the member's files again. */
    public void forgetFiles(MemberDisk member) {
        members.forget(member, member.token());
    }
}
