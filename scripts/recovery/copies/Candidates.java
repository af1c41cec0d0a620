package scripts.recovery.copies;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.Content;

import history.Position;
import history.RaftPosition;

import image.Log;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;
import scripts.recovery.state.FailedLaunch;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Identity;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Survivors;
import scripts.recovery.state.UnusableCopy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the members of one etcd cluster, and the stored copies that may be better. */
record Candidates(RebuildSources sources, Observation now, String etcd) {
    private StoredCopies stored() {
        return new StoredCopies(sources, now, etcd, Instant.MAX);
    }

    /**
     * @param candidates the members whose volume may hold intact data, with or without a node
     * @param damaged the members among them that have turned out to be damaged
     */
    List<DataCopy> all(List<MemberDisk> candidates, Set<String> damaged) throws Halt {
        List<MemberDisk> survivors = new ArrayList<>();
        for (MemberDisk disk : candidates) {
            if (!damaged.contains(disk.member()) && !hasLostWal(disk)) {
                survivors.add(disk);
            }
        }
        return all(candidates, survivors);
    }

    /**
     * @param survivors the candidates that are not known to be damaged
     */
    private List<DataCopy> all(List<MemberDisk> candidates, List<MemberDisk> survivors)
            throws Halt {
        List<DataCopy> stored = stored().newest(survivors);
        List<DataCopy> own = ofOwnVolumes(survivors, stored);
        List<DataCopy> others = new ArrayList<>(stored);
        others.addAll(own);
        Placement placement = now.placement(etcd);
        for (MemberDisk disk : survivors) {
            if (placement.leftOut().contains(disk)) {
                others.add(absent(disk, placement.failure(disk).orElseThrow()));
            }
        }
        Map<MemberDisk, DataCopy> damaged = new LinkedHashMap<>();
        for (MemberDisk disk : now.disks(etcd)) {
            if (disk.is(MemberDisk.Kind.DAMAGED)
                    || candidates.contains(disk) && !survivors.contains(disk)) {
                damaged.put(disk, ofDamaged(disk));
            }
        }
        others.addAll(damaged.values());
        List<DataCopy> all = new ArrayList<>(others);
        for (MemberDisk disk : survivors) {
            try {
                if (!placement.leftOut().contains(disk)) {
                    Optional<DataCopy> known = asFellowMember(disk, all);
                    all.add(known.isPresent() ? known.get() : survivor(disk, others));
                }
            } catch (UnusableCopy damagedDatabase) {
                return all(candidates, survivors.stream().filter(other -> other != disk).toList());
            }
        }
        for (MemberDisk disk : damaged.keySet()) {
            DataCopy wal = damaged.get(disk);
            try {
                if (all.stream().noneMatch(copy -> makesSalvageNeedless(copy, wal))) {
                    DataCopy saved = new Salvages(sources, now, etcd).best(disk, stored);
                    if (saved.reaches(wal) && !saved.includes(wal)) {
                        // The same files show more with a database than they do alone.
                        all.set(all.indexOf(wal), wal.at(saved.position().orElseThrow()));
                    }
                    all.add(saved);
                }
            } catch (UnusableCopy impossible) {
                all.set(all.indexOf(wal), wal.withFlaw(impossible.getMessage()));
            }
        }
        for (DataCopy copy : own) {
            if (all.stream().anyMatch(other -> other.is(Kind.MEMBER) && isIn(other, copy))) {
                all.remove(copy);
            }
        }
        for (DataCopy torn : all.stream().filter(Candidates::isTornSnapshot).toList()) {
            all.remove(torn);
            if (all.stream().noneMatch(other -> isAsGoodAsSalvageOf(torn, other))) {
                all.add(new Salvages(sources, now, etcd).ofSnapshot(torn, stored));
            }
        }
        return all;
    }

    /** Members that commit have the same writes, so only one of them is read. */
    private Optional<DataCopy> asFellowMember(MemberDisk disk, List<DataCopy> read) {
        List<String> serving = MemberDisk.names(now.disks(etcd, each -> each.serves(etcd)));
        return read.stream()
                .filter(copy ->
                        copy.is(Kind.MEMBER)
                                && copy.isRead()
                                && serving.containsAll(List.of(copy.member(), disk.member())))
                .findFirst()
                .flatMap(DataCopy::position)
                .map(position -> withoutWal(etcd, disk, now).at(position).withFlaw(""));
    }

    /** A volume can lose writes that its latest snapshot still has. */
    private List<DataCopy> ofOwnVolumes(List<MemberDisk> survivors, List<DataCopy> known) {
        return survivors.stream()
                .filter(disk -> !now.placement(etcd).leftOut().contains(disk))
                .flatMap(disk -> stored().ofOwnVolume(disk).stream())
                .filter(copy -> copy.isRead() || CopyReader.isTorn(copy))
                .filter(copy -> !known.contains(copy))
                .toList();
    }

    private static boolean isIn(DataCopy member, DataCopy snapshot) {
        boolean isOfSameHistory =
                !member.identity().isKnown() || member.identity().matches(snapshot.identity());
        return isOfSameHistory && member.includes(snapshot);
    }

    private static boolean isTornSnapshot(DataCopy copy) {
        return copy.is(Kind.SNAPSHOT) && CopyReader.isTorn(copy);
    }

    /** The same damaged files give the same result, unless their volume has failed too. */
    private boolean isAsGoodAsSalvageOf(DataCopy torn, DataCopy other) {
        boolean hasSameFiles =
                other.is(Kind.DAMAGED_MEMBER)
                        && other.volume().equals(torn.volume())
                        && !now.record().of(etcd).hasFailedVolume();
        boolean isIntact = other.isRead() || other.is(Kind.MEMBER);
        return (isIntact || hasSameFiles) && covers(other, torn);
    }

    /**
     * etcd also starts from a WAL that is empty or cut short. Such a member must not outrank the
     * copies that were read.
     */
    private boolean hasLostWal(MemberDisk disk) throws Halt {
        if (disk.node().isEmpty() || disk.revision(etcd).isPresent()) {
            return false;
        }
        DataCopy wal = fromWal(disk, Kind.MEMBER);
        return wal.position().isEmpty() || lacksEntries(disk, wal);
    }

    /** After a cut, etcd goes on in a new term. Those entries hold no write that it has applied. */
    private DataCopy ofDamaged(MemberDisk disk) throws Halt {
        DataCopy wal = fromWal(disk, Kind.DAMAGED_MEMBER).withFlaw(DataCopy.DAMAGED);
        if (!lacksEntries(disk, wal)) {
            return wal;
        }
        long applied = disk.applied(etcd).orElseThrow();
        return wal.at(
                new Position(RaftPosition.withUnknownTerm(applied), applied, disk.revision(etcd)));
    }

    /** Whether the member's database is ahead of its WAL. */
    private boolean lacksEntries(MemberDisk disk, DataCopy wal) {
        return wal.position()
                .flatMap(end -> disk.applied(etcd).filter(applied -> end.index() < applied))
                .isPresent();
    }

    private static boolean makesSalvageNeedless(DataCopy copy, DataCopy wal) {
        return copy.is(Kind.MEMBER, Kind.ABSENT_MEMBER, Kind.ROLLED_FORWARD, Kind.MEMBER_DATABASE)
                && covers(copy, wal);
    }

    private static boolean covers(DataCopy copy, DataCopy other) {
        return copy.identity().matches(other.identity()) && copy.includes(other);
    }

    /** Only a snapshot from after the loss of its node has all of a member's writes. */
    private DataCopy absent(MemberDisk disk, FailedLaunch launch) {
        Optional<Snapshot> taken =
                now.facts().snapshotsOfSet(launch.set()).stream()
                        .filter(snapshot ->
                                snapshot.volume().equals(disk.volumeId()) && !snapshot.isFailed())
                        .findFirst();
        return taken.isPresent()
                ? read(Kind.ABSENT_MEMBER, disk, taken.get())
                : DataCopy.unread(
                        Kind.ABSENT_MEMBER,
                        disk.member(),
                        dataOf(disk),
                        disk.volume(),
                        "Its volume could not be snapshotted.");
    }

    /**
     * Its WAL usually reaches back to the other copies. Otherwise its database is read too, which
     * throws if that is damaged.
     */
    private DataCopy survivor(MemberDisk disk, List<DataCopy> others) throws Halt, UnusableCopy {
        Optional<DataCopy> saved = atRest(disk);
        if (saved.isPresent()) {
            return saved.get();
        }
        DataCopy atLeast = withoutWal(etcd, disk, now);
        // A commit index does not show which survivor has the longest WAL.
        boolean isAlone =
                atLeast.position().isPresent()
                        && others.isEmpty()
                        && (now.serves(etcd) || Survivors.all(etcd, now).size() == 1);
        DataCopy wal = isAlone ? atLeast : fromWal(disk, Kind.MEMBER);
        if (wal.position().isEmpty()) {
            return atLeast;
        }
        DataCopy member = withIncluded(wal, others);
        boolean needsDatabase =
                !Observation.isExpendable(etcd)
                        && others.stream().anyMatch(other -> isUndecided(member, other));
        return needsDatabase ? withDatabase(disk, member) : member;
    }

    /**
     * The newest stored copy that it includes answers for the copies from before its WAL begins.
     */
    private static DataCopy withIncluded(DataCopy member, List<DataCopy> others) {
        return others.stream()
                .filter(other -> other.isRead() && covers(member, other))
                .max(Ranking.BY_PROGRESS)
                .flatMap(DataCopy::position)
                .map(base -> member.at(member.position().orElseThrow().including(base)))
                .orElse(member);
    }

    private static boolean isUndecided(DataCopy member, DataCopy other) {
        boolean isOpen =
                !member.includes(other)
                        && !other.includes(member)
                        && !member.hasOtherHistoryThan(other);
        return other.isRead() && member.identity().matches(other.identity()) && isOpen;
    }

    private DataCopy withDatabase(MemberDisk disk, DataCopy member) throws Halt, UnusableCopy {
        Position files =
                sources.salvage(etcd, disk, disk.token(), Rebuild.Data.CURRENT, now).position();
        return member.at(member.position().orElseThrow().withDatabaseOf(files));
    }

    /** A volume that no node has used since its snapshot is read through that. */
    private Optional<DataCopy> atRest(MemberDisk disk) {
        Volume volume = disk.volume().orElseThrow();
        Optional<Snapshot> latest =
                stored().snapshotsOf(disk).stream()
                        .filter(each -> each.source().equals(volume.id()))
                        .findFirst()
                        .filter(each -> SnapshotRecord.isOfVolumeAtRest(each, volume))
                        .filter(each -> each.startAt().plus(Content.HOLDS).isAfter(now.time()));
        if (latest.isEmpty() || now.holderOf(volume).isPresent()) {
            return Optional.empty();
        }
        DataCopy read = read(Kind.MEMBER, disk, latest.get());
        return Optional.of(read.withData(dataOf(disk))).filter(DataCopy::isRead);
    }

    /** The snapshot stands for the volume, so it counts only if etcd can start from it. */
    private DataCopy read(Kind kind, MemberDisk disk, Snapshot snapshot) {
        DataCopy copy = new CopyReader(sources, now, etcd).snapshot(disk.member(), snapshot);
        return CopyReader.isDamaged(copy)
                ? DataCopy.unread(kind, disk.member(), copy.data(), copy.volume(), copy.flaw())
                : copy.as(kind);
    }

    static DataCopy withoutWal(String etcd, MemberDisk disk, Observation now) {
        Optional<Content> saved = Optional.ofNullable(now.facts().contents().get(disk.volumeId()));

        Identity identity = disk.identity(etcd);
        // The fsck before a remount can cut a WAL.
        boolean hasFailed = now.record().of(etcd).volumeRepair(disk.volumeId()).isPresent();
        Optional<Position> position = Optional.empty();
        if (disk.status(etcd).isPresent()) {
            long commit = disk.status(etcd).get().committedIndex();
            position =
                    Optional.of(
                            new Position(
                                    RaftPosition.withUnknownTerm(commit),
                                    commit,
                                    disk.revision(etcd)));
        } else if (saved.isPresent() && disk.node().isEmpty() && !hasFailed) {
            position = saved.map(Content::position);
        }
        return new DataCopy(
                Kind.MEMBER,
                disk.member(),
                dataOf(disk),
                disk.volume(),
                identity,
                position,
                "The WAL of " + disk.member() + " was not read.");
    }

    private DataCopy fromWal(MemberDisk disk, Kind kind) throws Halt {
        Optional<Log> wal = sources.readings().wal(etcd, disk, disk.token());
        return new DataCopy(
                kind,
                disk.member(),
                dataOf(disk),
                disk.volume(),
                disk.identity(etcd).withIdsOf(wal),
                wal.map(log -> log.position(disk.leastRevision(etcd))),
                "");
    }

    private static Rebuild.Data dataOf(MemberDisk disk) {
        return new Rebuild.Data(disk.volumeId(), 0, disk.volumeId());
    }
}
