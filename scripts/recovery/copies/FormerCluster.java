package scripts.recovery.copies;

import image.Log;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.UnusableCopy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The copies of an etcd cluster that etcd-manager has replaced: the members' trashcans, and the
 * snapshots and S3 backups from before. Only the best trashcan is copied to this machine.
 *
 * @param successors the later copies that may be of the same Kubernetes cluster
 * @param othersSeenAt the times by which other clusters are known to have served
 */
record FormerCluster(
        RebuildSources sources,
        Observation now,
        String etcd,
        Trashed trashed,
        List<DataCopy> successors,
        List<Instant> othersSeenAt) {
    FormerCluster(RebuildSources sources, Observation now, String etcd, Trashed trashed) {
        this(sources, now, etcd, trashed, List.of(), List.of());
    }

    FormerCluster followedBy(List<DataCopy> copies, List<Instant> others) {
        return new FormerCluster(sources, now, etcd, trashed, copies, others);
    }

    /** The newest copies of other etcd clusters from between the move and this time. */
    List<DataCopy> storedSinceMove(Instant until) throws Halt {
        List<DataCopy> copies = new StoredCopies(sources, now, etcd, until).restorable();
        copies.removeIf(
                copy -> !copy.seenAt().isAfter(trashed.movedAt()) || copy.seenAt().isAfter(until));
        for (DataCopy own : ranking().copies()) {
            copies.removeIf(copy -> copy.identity().matches(own.identity()));
        }
        return copies;
    }

    /** The time of the newest later copy, if the trashcan is not the cluster's last data. */
    Optional<Instant> continuedUntil() {
        return successors.stream()
                .filter(DataCopy::isRead)
                .map(DataCopy::seenAt)
                .max(Comparator.naturalOrder());
    }

    /** This cluster can have served after its last restorable copy, until another one was seen. */
    private Instant latestEnd() {
        Instant lastSeen = continuedUntil().orElse(trashed.movedAt());
        return othersSeenAt.stream()
                .filter(seen -> !seen.isBefore(lastSeen))
                .min(Comparator.naturalOrder())
                .map(seen -> seen.minusMillis(1))
                .orElse(now.time());
    }

    Ranking ranking() throws Halt {
        return ranking(Map.of());
    }

    /**
     * @param refused by the name of a copy, why it cannot be restored
     */
    private Ranking ranking(Map<String, String> refused) throws Halt {

        Map<DataCopy, MemberDisk> unopened = new LinkedHashMap<>();
        for (MemberDisk disk : now.disks(etcd)) {
            if (disk.has(trashed) && continuedUntil().isEmpty()) {
                unopened.put(fromWal(disk), disk);
            }
        }
        List<DataCopy> copies = new ArrayList<>(unopened.keySet());
        copies.addAll(successors);
        if (continuedUntil().isEmpty()) {
            copies.addAll(stored());
        }
        unopened.keySet().removeIf(copy -> refused.containsKey(copy.name()));
        copies.replaceAll(copy -> copy.withFlaw(refused.getOrDefault(copy.name(), copy.flaw())));
        while (true) {
            Ranking ranking = new Ranking(etcd, now.etcd(etcd).quorum(), List.copyOf(copies));
            // Only its database can rank a copy whose WAL is damaged.
            Optional<DataCopy> next =
                    unopened.keySet().stream()
                            .filter(copy -> !copy.isRead())
                            .findFirst()
                            .or(() -> ranking.best().filter(unopened::containsKey));
            if (next.isEmpty()) {
                return ranking;
            }
            copies.set(copies.indexOf(next.get()), opened(next.get(), unopened.remove(next.get())));
        }
    }

    private List<DataCopy> stored() throws Halt {
        return new StoredCopies(sources, now, etcd, trashed.movedAt()).restorable();
    }

    private DataCopy fromWal(MemberDisk disk) throws Halt {
        Optional<Log> wal = sources.readings().wal(etcd, disk, trashed.token());
        String name = disk.nameOf(trashed);
        return new DataCopy(
                DataCopy.Kind.TRASHCAN,
                disk.member(),
                new Rebuild.Data(name, 0, name),
                disk.volume(),
                trashed.identity().withIdsOf(wal),
                wal.map(log -> log.position(OptionalLong.empty())),
                "");
    }

    private DataCopy opened(DataCopy wal, MemberDisk disk) throws Halt {
        try {
            return salvage(disk);
        } catch (UnusableCopy damaged) {
            return wal.withFlaw(damaged.getMessage());
        }
    }

    /** One member's copy. A backup replaces its database only if that is damaged. */
    DataCopy salvage(MemberDisk disk) throws Halt, UnusableCopy {
        Salvages salvages = new Salvages(sources, now, etcd, Optional.of(trashed));
        try {
            return salvages.join(disk, Rebuild.Data.CURRENT);
        } catch (UnusableCopy damaged) {
            return salvages.best(disk, stored());
        }
    }

    /** Replaces the data of every member with this copy. */
    Rebuild restoring(DataCopy copy) {
        List<MemberDisk> used =
                now.disks(etcd, disk -> !disk.is(MemberDisk.Kind.MISSING, MemberDisk.Kind.EMPTY));
        return Rebuild.restoring(
                etcd, copy.origin(), copy.data(), MemberDisk.names(used), trashed.token());
    }

    /** Plans the newest copy that the nodes can restore. */
    Choice choice() throws Halt {
        Map<String, String> refused = new HashMap<>();
        while (true) {
            Ranking ranking = ranking(refused);
            if (ranking.best().isEmpty()) {
                return Choice.withoutCopy(ranking);
            }
            Rebuild restore = restoring(ranking.best().get());
            try {
                new RebuildChecks(sources, now).checkBackup(restore);
                return Choice.of(restore)
                        .after(new Selection(ranking, ranking.best(), Optional.of(latestEnd())));
            } catch (UnusableCopy unusable) {
                refused.put(ranking.best().get().name(), unusable.getMessage());
            }
        }
    }
}
