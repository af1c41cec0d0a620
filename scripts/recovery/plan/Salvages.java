package scripts.recovery.plan;

import cluster.ProblemCode;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Salvage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the database with which most of a member's WAL can be saved. */
record Salvages(RebuildSources sources, Observation now, String etcd) {
    /** Each attempt copies a whole database to this machine. */
    private static final int MOST_SNAPSHOTS = 3;

    /**
     * A backup comes first, because only a backup has a checksum. Throws with the reasons if
     * nothing fits.
     *
     * @param stored the backups and snapshots
     */
    DataCopy best(MemberDisk disk, List<DataCopy> stored) throws Halt {
        Map<Rebuild.Data, String> bases = new LinkedHashMap<>();
        stored.stream()
                .filter(copy -> copy.isRead() && copy.is(Kind.S3_BACKUP))
                .forEach(copy -> bases.put(copy.data(), "the " + copy.description()));
        bases.put(Rebuild.Data.CURRENT, "its own database");
        stored.stream()
                .filter(copy -> copy.isRead() && copy.is(Kind.SNAPSHOT))
                .limit(MOST_SNAPSHOTS)
                .forEach(copy -> bases.put(copy.data(), "the " + copy.description()));

        Optional<DataCopy> best = Optional.empty();
        List<String> reasons = new ArrayList<>();
        for (Rebuild.Data base : bases.keySet()) {
            try {
                DataCopy copy = join(disk, base);
                best = best.filter(earlier -> !copy.isAfter(earlier)).or(() -> Optional.of(copy));
                if (copy.data().salvage().isWhole() || copy.is(Kind.MEMBER_DATABASE)) {
                    break;
                }
            } catch (Halt unfit) {
                reasons.add("With " + bases.get(base) + ": " + unfit.getMessage());
            }
        }
        return best.orElseThrow(
                () -> new Halt(ProblemCode.CHECK_FAILED, String.join(" ", reasons)));
    }

    DataCopy join(MemberDisk disk, Rebuild.Data base) throws Halt {
        Readings.Salvaged found = sources.salvage(etcd, disk, disk.state().token(), base, now);
        Salvage salvage =
                new Salvage(
                        disk.member(),
                        base,
                        found.position().index(),
                        found.writes(),
                        found.isWhole());
        Rebuild.Data data = salvage.asData(disk.volumeId());
        Optional<String> rejection = now.record().of(etcd).rejection(data);
        if (rejection.isPresent()) {
            throw new Halt(ProblemCode.CHECK_FAILED, rejection.get());
        }
        return new DataCopy(
                salvage.usesOwnDatabase() ? Kind.MEMBER_DATABASE : Kind.ROLLED_FORWARD,
                disk.member(),
                data,
                disk.volume(),
                disk.identity(etcd).withPeers(found.files().contents().members()),
                Optional.of(found.position()),
                "");
    }
}
