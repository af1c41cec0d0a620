package scripts.recovery.copies;

import account.Snapshot;

import cluster.CommandWords;

import image.ClusterIdentity;
import image.KubeSystem;

import report.Problem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Identity;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.UnusableCopy;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the copies from before a Kubernetes cluster was created, which show that it was reset or
 * recreated. A copy is read only if its time does not place it.
 */
record OlderCopies(RebuildSources sources, Observation now) {
    private static final String ETCD = ClusterIdentity.ETCD;

    /** A new cluster has a backup, and can have snapshots, before an API server has used it. */
    private static final Duration FIRST_START = Duration.ofHours(1);

    /** Without a quorum, the doubt is part of the plan, and confirming the plan settles it. */
    List<ListedCopy> listed(Choice choice) throws Halt {
        Selection selection = choice.selection().orElseThrow();
        boolean isOld = now.oldestDataDirectory(ETCD).filter(this::isLongAgo).isPresent();
        if (isOld || selection.used().isEmpty()) {
            return List.of();
        }
        List<String> older = new ArrayList<>(before(identityOf(choice)));
        // A database looks blank if all its writes are still in the WAL.
        Identity kept = selection.used().get().identity();
        selection.ranking().copies().stream()
                .filter(copy -> copy.identity().matches(kept))
                .forEach(copy -> older.remove(copy.data().name()));
        String summary =
                "The plan keeps a cluster that is younger than "
                        + String.join(" and ", older)
                        + ". Confirm only if it was recreated on purpose.";
        List<ListedCopy> list = new ArrayList<>();
        for (String name : older) {
            String hint =
                    "To restore the earlier cluster instead, add --to " + CommandWords.quoted(name);
            Problem warning = Problem.warning(ProblemCode.CLUSTER_RESET, ETCD, summary, hint);
            list.add(ListedCopy.of(ETCD, name, ListedCopy.Standing.OTHER_CLUSTER, warning));
        }
        return list;
    }

    /**
     * The backup is on this machine already. It tells nothing if it is from before the first API
     * server.
     */
    private ClusterIdentity identityOf(Choice choice) throws Halt {
        Ranking ranking = choice.selection().orElseThrow().ranking();
        Optional<DataCopy> backup =
                ranking.copies().stream()
                        .filter(copy -> copy.is(DataCopy.Kind.S3_BACKUP) && copy.isRead())
                        .findFirst();
        if (backup.filter(copy -> copy.revision() > 1 && ranking.isCurrent(copy)).isPresent()) {
            return sources.identity(backup.get().data(), now);
        }
        DataCopy used = choice.selection().get().used().orElseThrow();
        Optional<MemberDisk> member =
                now.mounted(ETCD, used.name()).filter(any -> backup.isPresent());
        try {
            if (choice.rebuild()
                    .filter(each -> each.restoresBackup() && !each.awaitsMount())
                    .isPresent()) {
                return sources.identity(sources.fetch(choice.rebuild().get(), now));
            }
            if (member.isPresent()) {
                return sources.identity(
                        sources.readings()
                                .salvage(ETCD, member.get(), member.get().token(), Optional.empty())
                                .files());
            }
        } catch (UnusableCopy damaged) {
            // The quorum shows it later.
        }
        return backup.isPresent() && used.is(DataCopy.Kind.SNAPSHOT)
                ? sources.identity(used.data(), now)
                : ClusterIdentity.UNKNOWN;
    }

    /** The latest backup and snapshot from before this cluster, unless somebody has chosen it. */
    List<String> before(ClusterIdentity kept) throws Halt {
        Optional<Instant> namespace = kept.namespace().flatMap(KubeSystem::createdAt);
        Optional<Instant> directory = now.oldestDataDirectory(ETCD);
        Instant born =
                Stream.concat(namespace.stream(), directory.stream())
                        .min(Comparator.naturalOrder())
                        .orElse(kept.isBlank() ? now.time() : Instant.EPOCH);
        boolean isUnidentified = kept.namespace().isEmpty() && !kept.isBlank();
        if (isLongAgo(born) || isUnidentified || isChosen(kept)) {
            return List.of();
        }
        // A data directory can hold restored data, and a namespace can follow an empty etcd.
        boolean isPlaced =
                namespace.isPresent()
                        && directory.equals(Optional.of(born))
                        && now.trashed(ETCD).isEmpty();
        List<Rebuild.Data> found = new ArrayList<>();
        for (List<Rebuild.Data> listing : List.of(backupsBefore(born), snapshotsBefore(born))) {
            for (Rebuild.Data copy : listing) {
                ClusterIdentity older =
                        isPlaced ? ClusterIdentity.UNKNOWN : sources.identity(copy, now);
                if (older.namespace().isPresent() && kept.continues(older)) {
                    return List.of();
                }
                if (!older.isBlank()) {
                    found.add(copy);
                    break;
                }
            }
        }
        found.sort(Comparator.comparing(Rebuild.Data::at).reversed());
        return found.stream().map(Rebuild.Data::name).toList();
    }

    private boolean isLongAgo(Instant time) {
        return !time.plus(ClusterIdentity.KEPT_AFTER).isAfter(now.time());
    }

    /** The choice outlasts an upgrade or a restore, which moves the chosen data to the trashcan. */
    private boolean isChosen(ClusterIdentity kept) {
        for (MemberDisk disk : now.disks(ETCD)) {
            boolean isCurrent = disk.serves(ETCD) || !now.serves(ETCD);
            if (isCurrent && disk.hasChosen(disk.token())
                    || disk.trashed().stream()
                            .anyMatch(data ->
                                    disk.hasChosen(data.token())
                                            && kept.predates(data.writtenAt()))) {
                return true;
            }
        }
        return false;
    }

    private StoredCopies before(Instant born) {
        return new StoredCopies(sources, now, ETCD, born.minusMillis(1));
    }

    private List<Rebuild.Data> backupsBefore(Instant born) {
        List<Rebuild.Data> all = before(born).backups();
        boolean hasFirst =
                !all.isEmpty() && all.getLast().at() > born.minus(FIRST_START).toEpochMilli();
        return hasFirst ? all.subList(0, all.size() - 1) : all;
    }

    private List<Rebuild.Data> snapshotsBefore(Instant born) {
        return before(born).snapshots(any -> true).stream()
                .filter(snapshot -> !isOfNewVolume(snapshot, born))
                .map(snapshot -> DataCopy.dataOf(snapshot, now.facts()))
                .toList();
    }

    /** Other tools also snapshot a volume that no node has used yet. */
    private boolean isOfNewVolume(Snapshot snapshot, Instant born) {
        return snapshot.record().set().isEmpty()
                && now.facts()
                        .volume(snapshot.volume())
                        .filter(volume -> volume.createdAt().plus(FIRST_START).isAfter(born))
                        .isPresent();
    }
}
