package scripts.recovery.plan;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.MemberSnapshot;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;

import image.ClusterIdentity;
import image.Inspected;
import image.Member;

import restore.RolledBackData;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.UnusableCopy;

import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;

import store.BackupStore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the recovery points from which an etcd cluster can be rebuilt, and gets their data. */
public record RebuildSources(Readings readings) {
    /** Reading more snapshots than this would delay the plan. */
    private static final int MOST_CANDIDATES = 10;

    static Optional<Rebuild.Data> backup(BackupStore store, String name) {
        if (storedAs(store, name).isEmpty()) {
            return Optional.empty();
        }
        String url = store.url() + "/" + name;
        return BackupStore.time(name).map(at -> new Rebuild.Data(name, at.toEpochMilli(), url));
    }

    /** The URL of a backup, or of its kept copy if etcd-manager has deleted it. */
    private static Optional<String> storedAs(BackupStore store, String name) {
        return Stream.of(name, BackupStore.KEPT + name)
                .filter(store.backups()::contains)
                .findFirst()
                .map(found -> store.url() + "/" + found);
    }

    /** Newest first. */
    static List<Rebuild.Data> backups(String etcd, Instant until, Observation now) {
        return now.store(etcd).map(store -> backups(store, until)).orElse(List.of());
    }

    private static List<Rebuild.Data> backups(BackupStore store, Instant until) {
        List<String> names = new ArrayList<>(store.backups());
        Collections.reverse(names);
        return names.stream()
                .filter(
                        name ->
                                !name.startsWith(BackupStore.KEPT)
                                        || !names.contains(
                                                name.substring(BackupStore.KEPT.length())))
                .flatMap(name -> backup(store, name).stream())
                .filter(backup -> !Instant.ofEpochMilli(backup.at()).isAfter(until))
                .toList();
    }

    /** The snapshot with the newest WAL, if a snapshot set of this name has the etcd cluster. */
    Optional<Rebuild.Data> inSet(String name, String etcd, Observation now) throws Halt {
        Optional<SnapshotSet> set =
                SnapshotSets.withOtherTools(now.cluster(), now.facts(), Optional.of(name)).stream()
                        .filter(each -> each.set().equals(name) && each.etcd().equals(etcd))
                        .filter(each -> !each.snapshots().isEmpty())
                        .findFirst();
        if (set.isEmpty()) {
            return Optional.empty();
        }
        String what = etcd + " in snapshot set " + name;
        for (Snapshot snapshot : set.get().snapshots()) {
            if (snapshot.isPending()) {
                throw refusal("The snapshots of " + what + " have not completed yet.");
            }
        }
        SetProof proof = readings.proof(set.get());
        if (!proof.isRead()) {
            throw refusal(
                    "The snapshots of " + what + " could not be read. " + Readings.PERMISSIONS);
        }
        if (proof.newestFirst().isEmpty() || set.get().isMarked()) {
            throw refusal("No snapshot of " + what + " is restorable.");
        }
        Snapshot newest = now.facts().snapshots().get(proof.newestFirst().get(0));
        return Optional.of(DataCopy.dataOf(name, newest, now.facts()));
    }

    /** A snapshot of one of the members, by its id. */
    static Optional<Rebuild.Data> snapshot(String id, EtcdCluster etcd, Observation now) {
        return newestFirst(etcd, now)
                .map(MemberSnapshot::snapshot)
                .filter(snapshot -> snapshot.id().equals(id))
                .findFirst()
                .map(snapshot -> DataCopy.dataOf(id, snapshot, now.facts()));
    }

    /** One member's snapshots by any tool, newest first, including pending ones. */
    static List<Snapshot> latestSnapshots(
            EtcdCluster etcd, String member, Instant until, Observation now) {
        List<Snapshot> all =
                snapshots(etcd, until, now)
                        .filter(each -> each.member().member().equals(member))
                        .map(MemberSnapshot::snapshot)
                        .toList();
        long rolledBack = all.stream().filter(new RolledBackData(now.facts())::isIn).count();
        return all.stream().limit(MOST_CANDIDATES + rolledBack).toList();
    }

    /** The same for all members, without a limit. */
    static Stream<MemberSnapshot> snapshots(EtcdCluster etcd, Instant until, Observation now) {
        return newestFirst(etcd, now)
                .filter(
                        each ->
                                each.snapshot().state().equals("pending")
                                        || isAvailable(each.snapshot()))
                .filter(each -> !each.snapshot().startAt().isAfter(until));
    }

    private static Stream<MemberSnapshot> newestFirst(EtcdCluster etcd, Observation now) {
        List<MemberSnapshot> all = new Clusters(now.facts()).memberSnapshots(now.cluster());
        Comparator<MemberSnapshot> byTime = Comparator.comparing(each -> each.snapshot().startAt());
        return all.stream()
                .filter(each -> each.member().etcd().equals(etcd.etcd()))
                .filter(each -> etcd.member(each.member().member()).isPresent())
                .sorted(byTime.reversed());
    }

    /** Empty if the snapshot cannot be read. */
    Optional<Inspected> read(Snapshot snapshot) throws Halt {
        if (!snapshot.isCompleted()) {
            return Optional.empty();
        }
        return readings.snapshot(snapshot)
                .filter(read -> read.data().health() != Member.Health.UNREADABLE);
    }

    private static boolean isAvailable(Snapshot snapshot) {
        return snapshot.isCompleted()
                && snapshot.tier().equals("standard")
                && !SnapshotRecord.isMarked(snapshot)
                && !SnapshotRecord.hidesItsAge(snapshot);
    }

    /** The verified data of a rebuild, on this machine. */
    LocalCopy fetch(Rebuild rebuild, Observation now) throws Halt, UnusableCopy {
        return rebuild.salvage().isEmpty()
                ? fetch(rebuild.etcd(), rebuild.data(), now)
                : salvage(rebuild, now).files();
    }

    /** For a rebuild from a member's files. */
    public Readings.Salvaged salvage(Rebuild rebuild, Observation now) throws Halt, UnusableCopy {
        Salvage planned = rebuild.salvage().orElseThrow();
        if (rebuild.origin() == Rebuild.Origin.SNAPSHOT_SET) {
            return salvage(rebuild.etcd(), rebuild.data().location(), planned.base(), now);
        }
        MemberDisk disk =
                rebuild.sourceDisk(now)
                        .orElseThrow(() -> refusal(rebuild.data().name() + " is not mounted."));
        Readings.Salvaged found =
                salvage(rebuild.etcd(), disk, rebuild.token(), planned.base(), now);
        if (found.position().index() < planned.index()) {
            throw new UnusableCopy(
                    "The WAL of " + disk.member() + " is shorter than when the plan was made.");
        }
        return found;
    }

    Readings.Salvaged salvage(
            String etcd, MemberDisk disk, String token, Rebuild.Data base, Observation now)
            throws Halt, UnusableCopy {
        return readings.salvage(etcd, disk, token, fetchBase(etcd, base, now));
    }

    Readings.Salvaged salvage(String etcd, String snapshot, Rebuild.Data base, Observation now)
            throws Halt, UnusableCopy {
        return readings.salvage(contentsOf(snapshot, now), fetchBase(etcd, base, now));
    }

    private Optional<LocalCopy> fetchBase(String etcd, Rebuild.Data base, Observation now)
            throws Halt, UnusableCopy {
        return base.equals(Rebuild.Data.CURRENT)
                ? Optional.empty()
                : Optional.of(fetch(etcd, base, now));
    }

    LocalCopy fetch(String etcd, Rebuild.Data data, Observation now) throws Halt, UnusableCopy {
        String location = data.location();
        if (data.isInS3()) {
            return readings.backup(
                    now.store(etcd)
                            .flatMap(store -> storedAs(store, data.name()))
                            .orElse(location));
        }
        return readings.member(contentsOf(location, now));
    }

    private Inspected contentsOf(String location, Observation now) throws Halt, UnusableCopy {
        Snapshot snapshot = now.facts().snapshots().get(location);
        Optional<Inspected> read =
                snapshot == null ? Optional.empty() : readings.snapshot(snapshot);
        return read.orElseThrow(() -> new UnusableCopy("Cannot read " + location + "."));
    }

    private static Halt refusal(String why) {
        return new Halt(ProblemCode.CHECK_FAILED, why);
    }

    /** Of a backup or snapshot of main. */
    ClusterIdentity identity(Rebuild.Data data, Observation now) throws Halt {
        try {
            if (!data.isInS3() && contentsOf(data.location(), now).data().isBlank()) {
                return ClusterIdentity.BLANK;
            }
            return identity(fetch(Reset.ETCD, data, now));
        } catch (UnusableCopy unreadable) {
            return ClusterIdentity.UNKNOWN;
        }
    }

    ClusterIdentity identity(LocalCopy copy) throws Halt, UnusableCopy {
        return ClusterIdentity.of(readings.kubeSystem(copy), copy.contents().revision());
    }
}
