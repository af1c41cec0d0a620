package scripts.recovery.copies;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Identity;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.UnusableCopy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the database with which most of a member's WAL can be saved.
 *
 * @param trashed the data to read instead of that which the member starts
 */
record Salvages(RebuildSources sources, Observation now, String etcd, Optional<Trashed> trashed) {
    /** Each attempt copies a whole database to this machine. */
    private static final int MOST_SNAPSHOTS = 3;

    Salvages(RebuildSources sources, Observation now, String etcd) {
        this(sources, now, etcd, Optional.empty());
    }

    /**
     * A backup comes first, because only a backup has a checksum. Throws with the reasons if
     * nothing fits.
     *
     * @param stored the backups and snapshots
     */
    DataCopy best(MemberDisk disk, List<DataCopy> stored) throws Halt, UnusableCopy {
        return best(
                base -> join(disk, base),
                trashed.isEmpty() ? disk.applied(etcd).orElse(0L) : 0,
                stored);
    }

    /** Reads other copies only if the member is damaged. */
    DataCopy best(MemberDisk disk) throws Halt, UnusableCopy {
        boolean isDamaged = disk.is(MemberDisk.Kind.DAMAGED);
        return best(
                disk,
                isDamaged
                        ? new StoredCopies(sources, now, etcd, Instant.MAX).restorable()
                        : List.of());
    }

    /** The same for damaged files in a snapshot. If nothing fits, the result has a flaw. */
    DataCopy ofSnapshot(DataCopy torn, List<DataCopy> stored) throws Halt {
        try {
            return best(base -> join(torn, base), torn.position().orElseThrow().index(), stored);
        } catch (UnusableCopy impossible) {
            return torn.withFlaw(impossible.getMessage());
        }
    }

    private interface Join {
        DataCopy with(Rebuild.Data base) throws Halt, UnusableCopy;
    }

    /**
     * @param known the index that the files are known to reach. A WAL that was cut can still be
     *     read to its end
     */
    private DataCopy best(Join join, long known, List<DataCopy> stored) throws Halt, UnusableCopy {
        Map<Rebuild.Data, String> bases = new LinkedHashMap<>();
        stored.stream()
                .filter(copy -> copy.isRead() && copy.is(Kind.S3_BACKUP))
                .forEach(copy -> bases.put(copy.data(), "the " + copy.description()));
        bases.put(Rebuild.Data.CURRENT, "its own database");
        stored.stream()
                .filter(copy ->
                        copy.isRead() && copy.is(Kind.SNAPSHOT) && copy.data().salvage() == null)
                .limit(MOST_SNAPSHOTS)
                .forEach(copy -> bases.put(copy.data(), "the " + copy.description()));

        Optional<DataCopy> best = Optional.empty();
        List<String> reasons = new ArrayList<>();
        for (Rebuild.Data base : bases.keySet()) {
            try {
                DataCopy copy = join.with(base);
                best =
                        best.filter(earlier -> indexOf(earlier) >= indexOf(copy))
                                .or(() -> Optional.of(copy));
                boolean hasAll = copy.data().salvage().isWhole() && indexOf(copy) >= known;
                if (hasAll || base.equals(Rebuild.Data.CURRENT)) {
                    break;
                }
            } catch (UnusableCopy unfit) {
                reasons.add("With " + bases.get(base) + ": " + unfit.getMessage());
            }
        }
        return best.orElseThrow(() -> new UnusableCopy(String.join(" ", reasons)));
    }

    private static long indexOf(DataCopy copy) {
        return copy.data().salvage().index();
    }

    /** A member's own database and its whole WAL. Empty if either is damaged. */
    Optional<DataCopy> ifIntact(MemberDisk disk) throws Halt {
        try {
            return Optional.of(join(disk, Rebuild.Data.CURRENT))
                    .filter(copy -> copy.data().salvage().isWhole());
        } catch (UnusableCopy damaged) {
            return Optional.empty();
        }
    }

    DataCopy join(MemberDisk disk, Rebuild.Data base) throws Halt, UnusableCopy {
        String token = trashed.map(Trashed::token).orElse(disk.token());
        Readings.Salvaged found = sources.salvage(etcd, disk, token, base, now);
        long trashedAt = trashed.map(data -> data.movedAt().toEpochMilli()).orElse(0L);
        Salvage salvage = salvageOf(disk.member(), base, found, trashedAt);
        Rebuild.Data data = salvage.asData(trashed.map(disk::nameOf).orElse(disk.volumeId()));
        checkNotRejected(data);
        Kind ofMember = salvage.usesOwnDatabase() ? Kind.MEMBER_DATABASE : Kind.ROLLED_FORWARD;
        Identity identity = trashed.map(Trashed::identity).orElse(disk.identity(etcd));
        return new DataCopy(
                trashed.isPresent() ? Kind.TRASHCAN : ofMember,
                disk.member(),
                data,
                disk.volume(),
                identity.withPeers(found.files().contents().members()),
                Optional.of(found.position()),
                "");
    }

    private DataCopy join(DataCopy torn, Rebuild.Data base) throws Halt, UnusableCopy {
        checkNotRejected(torn.data());
        Readings.Salvaged found = sources.salvage(etcd, torn.name(), base, now);
        Salvage salvage = salvageOf(torn.member(), base, found, 0);
        return torn.withData(new Rebuild.Data(torn.name(), torn.data().at(), torn.name(), salvage))
                .at(found.position())
                .withFlaw("");
    }

    private static Salvage salvageOf(
            String member, Rebuild.Data base, Readings.Salvaged found, long trashedAt) {
        return new Salvage(
                member, base, found.position().index(), found.writes(), found.isWhole(), trashedAt);
    }

    private void checkNotRejected(Rebuild.Data data) throws UnusableCopy {
        Optional<String> rejection = now.record().of(etcd).rejection(data);
        if (rejection.isPresent()) {
            throw new UnusableCopy(rejection.get());
        }
    }
}
