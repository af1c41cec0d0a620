package scripts.recovery.copies;

import account.Snapshot;

import image.ClusterIdentity;
import image.Inspected;
import image.Member;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.UnusableCopy;

import store.BackupStore;

import tags.ProblemCode;

import java.util.Optional;
import java.util.stream.Stream;

/** Finds the recovery points from which an etcd cluster can be rebuilt, and gets their data. */
public record RebuildSources(Readings readings) {
    static Optional<Rebuild.Data> backup(String etcd, String name, Observation now) {
        return urlOf(etcd, name, now).flatMap(any -> new Inventory(etcd, now).dataOfBackup(name));
    }

    /** The URL of a backup's folder, or of its kept copy if etcd-manager has deleted it. */
    public static Optional<String> urlOf(String etcd, String backup, Observation now) {
        return now.store(etcd)
                .flatMap(store ->
                        Stream.of(backup, BackupStore.KEPT + backup)
                                .filter(store.backups()::contains)
                                .findFirst()
                                .map(found -> store.url() + "/" + found));
    }

    /** Empty if the snapshot cannot be read. */
    Optional<Inspected> read(Snapshot snapshot) throws Halt {
        if (!snapshot.isCompleted()) {
            return Optional.empty();
        }
        return readings.snapshot(snapshot)
                .filter(read -> read.data().health() != Member.Health.UNREADABLE);
    }

    /** The verified data of a rebuild, on this machine. */
    public LocalCopy fetch(Rebuild rebuild, Observation now) throws Halt, UnusableCopy {
        if (rebuild.awaitsMount()) {
            throw new Halt(
                    ProblemCode.STEP_FAILED, "No node has mounted " + rebuild.description() + ".");
        }
        return rebuild.salvage().isEmpty()
                ? fetch(rebuild.etcd(), rebuild.data(), now)
                : salvage(rebuild, now).files();
    }

    /** The data of a ranked copy. Empty unless the ranking has brought it to this machine. */
    public Optional<LocalCopy> fetched(String etcd, DataCopy copy, Observation now)
            throws Halt, UnusableCopy {
        Salvage salvage = copy.data().salvage();
        if (salvage == null) {
            return copy.is(DataCopy.Kind.S3_BACKUP)
                    ? Optional.of(fetch(etcd, copy.data(), now))
                    : Optional.empty();
        }
        if (copy.origin() == Rebuild.Origin.SNAPSHOT_SET) {
            return Optional.of(salvage(etcd, copy.name(), salvage.base(), now).files());
        }
        Optional<MemberDisk> disk = now.mounted(etcd, copy.name());
        return disk.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        salvage(etcd, disk.get(), disk.get().token(), salvage.base(), now).files());
    }

    /** For a rebuild from a member's files. */
    public Readings.Salvaged salvage(Rebuild rebuild, Observation now) throws Halt, UnusableCopy {
        Salvage planned = rebuild.salvage().orElseThrow();
        if (rebuild.origin() == Rebuild.Origin.SNAPSHOT_SET) {
            return salvage(rebuild.etcd(), rebuild.data().location(), planned.base(), now);
        }
        MemberDisk disk =
                now.sourceOf(rebuild)
                        .orElseThrow(() ->
                                new Halt(
                                        ProblemCode.CHECK_FAILED,
                                        rebuild.data().name() + " is not mounted."));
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
            return readings.backup(urlOf(etcd, data.name(), now).orElse(location));
        }
        return readings.member(contentsOf(location, now));
    }

    public Inspected contentsOf(String location, Observation now) throws Halt, UnusableCopy {
        Snapshot snapshot = now.facts().snapshots().get(location);
        Optional<Inspected> read =
                snapshot == null ? Optional.empty() : readings.snapshot(snapshot);
        return read.orElseThrow(() -> new UnusableCopy("Cannot read " + location + "."));
    }

    /** Of a backup or snapshot of main. */
    ClusterIdentity identity(Rebuild.Data data, Observation now) throws Halt {
        try {
            if (!data.isInS3() && contentsOf(data.location(), now).data().isBlank()) {
                return ClusterIdentity.BLANK;
            }
            return identity(fetch(ClusterIdentity.ETCD, data, now));
        } catch (UnusableCopy unreadable) {
            return ClusterIdentity.UNKNOWN;
        }
    }

    ClusterIdentity identity(LocalCopy copy) throws Halt, UnusableCopy {
        return ClusterIdentity.of(readings.kubeSystem(copy), copy.contents().revision());
    }
}
