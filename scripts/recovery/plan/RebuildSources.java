package scripts.recovery.plan;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.MemberSnapshot;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;

import image.Inspected;
import image.Member;

import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;

import store.BackupStore;

import java.time.Instant;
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

    static Optional<Rebuild.Data> newestBackup(String etcd, Observation now) {
        return now.store(etcd).flatMap(store -> store.newest().flatMap(n -> backup(store, n)));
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
            if (!snapshot.isCompleted() && !snapshot.isFailed()) {
                throw refusal("The snapshots of " + what + " have not completed yet.");
            }
        }
        SetProof proof = readings.proof(set.get());
        if (!proof.isRead()) {
            throw refusal(
                    "The snapshots of "
                            + what
                            + " could not be read. Allow ebs:ListSnapshotBlocks,"
                            + " ebs:GetSnapshotBlock and kms:Decrypt.");
        }
        if (proof.newestFirst().isEmpty() || set.get().isMarked()) {
            throw refusal("No snapshot of " + what + " is restorable.");
        }
        Snapshot newest = now.facts().snapshots().get(proof.newestFirst().get(0));
        return Optional.of(new Rebuild.Data(name, newest.startAt().toEpochMilli(), newest.id()));
    }

    /** The newest snapshot of any member that may hold data, if it is later than this time. */
    Optional<MemberSnapshot> loneSnapshot(EtcdCluster etcd, Observation now, Instant after) {
        return newestFirst(etcd, now)
                .filter(each -> isAvailable(each.snapshot(), after))
                .limit(MOST_CANDIDATES)
                .filter(each -> mayHoldData(each.snapshot(), now))
                .findFirst();
    }

    /** One member's snapshots by any tool, newest first, including pending ones. */
    static List<Snapshot> latestSnapshots(EtcdCluster etcd, String member, Observation now) {
        return newestFirst(etcd, now)
                .filter(each -> each.member().member().equals(member))
                .map(MemberSnapshot::snapshot)
                .filter(each -> each.state().equals("pending") || isAvailable(each, Instant.MIN))
                .limit(MOST_CANDIDATES)
                .toList();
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
    Optional<Member> read(Snapshot snapshot) {
        return Optional.of(snapshot)
                .filter(Snapshot::isCompleted)
                .flatMap(readings::snapshot)
                .map(Inspected::data)
                .filter(data -> data.health() != Member.Health.UNREADABLE);
    }

    private static boolean isAvailable(Snapshot snapshot, Instant after) {
        return snapshot.isCompleted()
                && snapshot.tier().equals("standard")
                && !SnapshotRecord.isMarked(snapshot)
                && !SnapshotRecord.hidesItsAge(snapshot)
                && snapshot.startAt().isAfter(after);
    }

    private boolean mayHoldData(Snapshot snapshot, Observation now) {
        Optional<Member> read = read(snapshot);
        if (read.isPresent()) {
            return read.get().canStart();
        }
        // An unread snapshot of a volume that still exists has no more than that volume.
        return now.facts().isGone(SnapshotRecord.sourceVolume(snapshot))
                && !SnapshotRecord.isMaybeEmpty(snapshot);
    }

    /** The verified data of a backup or snapshot set, on this machine. */
    LocalCopy fetch(Rebuild rebuild, Observation now) throws Halt {
        String location = rebuild.data().location();
        if (rebuild.origin() == Rebuild.Origin.S3_BACKUP) {
            Optional<String> url =
                    now.store(rebuild.etcd())
                            .flatMap(store -> storedAs(store, rebuild.data().name()));
            return readings.backup(url.orElse(location));
        }
        Optional<Inspected> snapshot =
                Optional.ofNullable(now.facts().snapshots().get(location))
                        .flatMap(readings::snapshot);
        return readings.member(
                snapshot.orElseThrow(() -> refusal("Cannot read " + location + ".")));
    }

    private static Halt refusal(String why) {
        return new Halt(ProblemCode.CHECK_FAILED, why);
    }
}
