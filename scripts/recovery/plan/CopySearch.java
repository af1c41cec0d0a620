package scripts.recovery.plan;

import cluster.Content;
import cluster.RaftPosition;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Volume;

import image.Copy;
import image.DatabaseFile;
import image.Inspected;
import image.Log;
import image.Member;

import restore.RolledBackData;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.DataCopy.Kind;
import scripts.recovery.state.FailedLaunch;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Identity;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Position;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.UnusableCopy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the copies of one etcd cluster's data. How much it reads does not depend on the number of
 * old ones.
 */
record CopySearch(RebuildSources sources, Observation now, String etcd) {
    /** The latest snapshots of a damaged volume can have damage that only a full read finds. */
    private static final int SNAPSHOTS_OF_DAMAGED = 3;

    private static final int MOST_BACKUPS = 3;

    /**
     * @param survivors the members whose volume may hold intact data, with or without a node
     */
    List<DataCopy> all(List<MemberDisk> candidates) throws Halt {
        List<MemberDisk> survivors = new ArrayList<>();
        for (MemberDisk disk : candidates) {
            if (!hasLostWal(disk)) {
                survivors.add(disk);
            }
        }
        List<DataCopy> stored = stored(survivors);
        List<DataCopy> others = new ArrayList<>(stored);
        List<DataCopy> torn = tornSnapshots();
        others.addAll(torn);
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
            if (!placement.leftOut().contains(disk)) {
                all.add(survivor(disk, others));
            }
        }
        for (MemberDisk disk : damaged.keySet()) {
            DataCopy wal = damaged.get(disk);
            try {
                if (all.stream().noneMatch(copy -> makesSalvageNeedless(copy, wal))) {
                    all.add(new Salvages(sources, now, etcd).best(disk, stored));
                }
            } catch (UnusableCopy impossible) {
                all.set(all.indexOf(wal), wal.withFlaw(impossible.getMessage()));
            }
        }
        for (DataCopy copy : torn) {
            all.remove(copy);
            if (all.stream()
                    .noneMatch(
                            other ->
                                    (other.isRead() || other.is(Kind.MEMBER))
                                            && covers(other, copy))) {
                all.add(new Salvages(sources, now, etcd).ofSnapshot(copy, stored));
            }
        }
        return all;
    }

    /**
     * For each member whose files no node has, its latest snapshot, if etcd cannot start from that.
     * Its WAL or its database may still be ahead of all other copies.
     */
    private List<DataCopy> tornSnapshots() throws Halt {
        List<DataCopy> torn = new ArrayList<>();
        for (MemberDisk disk : now.disks(etcd)) {
            if (disk.is(MemberDisk.Kind.MISSING, MemberDisk.Kind.EMPTY)
                    || disk.is(MemberDisk.Kind.DAMAGED) && now.record().of(etcd).hasFailedVolume()
                    || now.placement(etcd).leftOut().contains(disk)) {
                latestIfTorn(disk).ifPresent(torn::add);
            }
        }
        return torn;
    }

    private Optional<DataCopy> latestIfTorn(MemberDisk disk) throws Halt {
        for (Snapshot snapshot : snapshotsOf(disk, Instant.MAX)) {
            Optional<Inspected> read = sources.read(snapshot);
            Optional<Copy> files = read.flatMap(Inspected::activeCopy);
            if (files.isPresent()) {
                Member data = read.get().data();
                long applied = files.get().applied();
                Position end =
                        data.lastIndex() >= applied
                                ? Position.of(data)
                                : new Position(
                                        RaftPosition.withUnknownTerm(applied),
                                        applied,
                                        OptionalLong.of(files.get().revision()));
                return data.canStart() || end.index() == 0
                        ? Optional.empty()
                        : Optional.of(
                                snapshot(Kind.SNAPSHOT, disk, snapshot, read)
                                        .at(end)
                                        .withFlaw("Its data is damaged."));
            }
        }
        return Optional.empty();
    }

    /**
     * etcd also starts from a WAL that is empty or cut short. Such a member cannot lead a rejoin,
     * and must not outrank the copies that were read.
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
        DataCopy wal = fromWal(disk, Kind.DAMAGED_MEMBER).withFlaw("Its data is damaged.");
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

    /** The newest readable S3 backup, and the same among each member's snapshots. */
    List<DataCopy> stored(List<MemberDisk> survivors) throws Halt {
        return stored(survivors, Instant.MAX);
    }

    /** The same, of those that were taken until this time. */
    List<DataCopy> stored(List<MemberDisk> survivors, Instant until) throws Halt {
        List<DataCopy> copies = new ArrayList<>(backups(until, !survivors.isEmpty()));
        // A survivor has all that its snapshots have, unless its data may be of another cluster.
        boolean areOfOneCluster = MemberDisk.areOfOneCluster(now.disks(etcd));
        List<String> live =
                survivors.stream()
                        .filter(disk -> areOfOneCluster)
                        .filter(disk -> !now.placement(etcd).leftOut().contains(disk))
                        .map(MemberDisk::volumeId)
                        .toList();
        for (MemberDisk disk : now.disks(etcd)) {
            int wanted = disk.is(MemberDisk.Kind.DAMAGED) ? SNAPSHOTS_OF_DAMAGED : 1;
            // One snapshot of a rolled-back volume is compared, but it must not hide earlier ones.
            boolean hasRolledBack = false;
            for (Snapshot snapshot : snapshotsOf(disk, until)) {
                // A later snapshot of a failed volume can lack what an fsck has removed.
                boolean isWanted = wanted > 0 || now.record().of(etcd).isOfFailedVolume(snapshot);
                if (!isWanted || live.contains(SnapshotRecord.sourceVolume(snapshot))) {
                    continue;
                }
                if (hasRolledBack && new RolledBackData(now.facts()).isIn(snapshot)) {
                    continue;
                }
                Optional<Inspected> read = sources.read(snapshot);
                if (read.map(found -> found.data().canStart())
                        .orElse(!SnapshotRecord.isMaybeEmpty(snapshot))) {
                    DataCopy copy = snapshot(Kind.SNAPSHOT, disk, snapshot);
                    copies.add(copy);
                    if (copy.isRolledBack()) {
                        hasRolledBack = copy.isRead();
                    } else if (copy.isRead()) {
                        wanted--;
                    }
                }
            }
        }
        return copies;
    }

    private List<Snapshot> snapshotsOf(MemberDisk disk, Instant until) {
        return RebuildSources.latestSnapshots(now.etcd(etcd), disk.member(), until, now);
    }

    private List<DataCopy> backups(Instant until, boolean hasSurvivor) throws Halt {
        List<DataCopy> copies = new ArrayList<>();
        List<Rebuild.Data> all = RebuildSources.backups(etcd, until, now);
        for (Rebuild.Data backup : all.stream().limit(MOST_BACKUPS).toList()) {
            try {
                DatabaseFile file = sources.fetch(etcd, backup, now).contents();
                Optional<String> rejection = now.record().of(etcd).rejection(backup);
                copies.add(
                        new DataCopy(
                                Kind.S3_BACKUP,
                                "",
                                backup,
                                Optional.empty(),
                                Identity.UNKNOWN.withPeers(file.members()),
                                Optional.of(Position.of(file)),
                                rejection.orElse("")));
                if (rejection.isEmpty()) {
                    break;
                }
            } catch (UnusableCopy unreadable) {
                copies.add(
                        unread(
                                Kind.S3_BACKUP,
                                "",
                                backup,
                                Optional.empty(),
                                unreadable.getMessage()));
            } catch (Halt failed) {
                // --to names the survivor of one etcd cluster only, and events are not worth an
                // outage.
                if (!hasSurvivor || !Observation.isExpendable(etcd)) {
                    throw failed;
                }
                copies.add(
                        unread(Kind.S3_BACKUP, "", backup, Optional.empty(), failed.getMessage()));
                break;
            }
        }
        return copies;
    }

    private DataCopy snapshot(Kind kind, MemberDisk of, Snapshot snapshot) throws Halt {
        return snapshot(
                kind,
                of,
                snapshot,
                sources.read(snapshot).filter(found -> found.data().canStart()));
    }

    private DataCopy snapshot(
            Kind kind, MemberDisk of, Snapshot snapshot, Optional<Inspected> read) {
        Rebuild.Data data = DataCopy.dataOf(snapshot, now.facts());
        // A volume that was retired because it failed is lost, and not left behind by a restore.
        Optional<Volume> source =
                now.facts()
                        .volume(SnapshotRecord.sourceVolume(snapshot))
                        .filter(
                                volume ->
                                        volume.isTaggedFor(etcd)
                                                || now.record()
                                                        .of(etcd)
                                                        .volumeRepair(volume.id())
                                                        .isEmpty());

        if (read.isEmpty()) {
            String why = snapshot.isCompleted() ? " cannot be read." : " has not completed yet.";
            return unread(kind, of.member(), data, source, snapshot.id() + why);
        }
        Member contents = read.get().data();
        Set<String> others = new TreeSet<>(read.get().copies().stream().map(Copy::token).toList());
        others.remove(contents.token());
        Identity identity =
                new Identity(Set.of(), contents.token(), others)
                        .with(List.of(contents.id(), contents.cluster()))
                        .withPeers(contents.peers());
        return new DataCopy(
                kind,
                of.member(),
                data,
                source,
                identity,
                Optional.of(Position.of(contents)),
                now.record().of(etcd).rejection(data).orElse(""));
    }

    private static DataCopy unread(
            Kind kind, String member, Rebuild.Data data, Optional<Volume> volume, String why) {
        return new DataCopy(kind, member, data, volume, Identity.UNKNOWN, Optional.empty(), why);
    }

    /** Only a snapshot from after the loss of its node has all of a member's writes. */
    private DataCopy absent(MemberDisk disk, FailedLaunch launch) throws Halt {
        Optional<Snapshot> taken =
                now.facts().snapshots().values().stream()
                        .filter(
                                snapshot ->
                                        snapshot.volume().equals(disk.volumeId())
                                                && !snapshot.isFailed())
                        .filter(
                                snapshot ->
                                        SnapshotRecord.of(snapshot)
                                                .set()
                                                .equals(Optional.of(launch.set())))
                        .findFirst();
        return taken.isPresent()
                ? snapshot(Kind.ABSENT_MEMBER, disk, taken.get())
                : unread(
                        Kind.ABSENT_MEMBER,
                        disk.member(),
                        dataOf(disk),
                        disk.volume(),
                        "Its volume could not be snapshotted.");
    }

    /**
     * Its status can show that a member has all writes. Only its WAL can show that it lacks some.
     */
    private DataCopy survivor(MemberDisk disk, List<DataCopy> others) throws Halt {
        Optional<DataCopy> saved = atRest(disk);
        if (saved.isPresent()) {
            return saved.get();
        }
        DataCopy atLeast = withoutWal(etcd, disk, now);
        boolean isEnough =
                atLeast.position().isPresent()
                        && others.stream().allMatch(other -> covers(atLeast, other));
        DataCopy exact = isEnough ? atLeast : fromWal(disk, Kind.MEMBER);
        return exact.position().isPresent() ? exact : atLeast;
    }

    /** A volume that no node has used since its snapshot is read through that. */
    private Optional<DataCopy> atRest(MemberDisk disk) throws Halt {
        Volume volume = disk.volume().orElseThrow();
        Optional<Snapshot> latest =
                snapshotsOf(disk, Instant.MAX).stream()
                        .findFirst()
                        .filter(each -> SnapshotRecord.isOfVolumeAtRest(each, volume))
                        .filter(each -> each.startAt().plus(Content.HOLDS).isAfter(now.time()));
        if (latest.isEmpty() || now.holderOf(volume).isPresent()) {
            return Optional.empty();
        }
        DataCopy read = snapshot(Kind.MEMBER, disk, latest.get());
        return Optional.of(read.withData(dataOf(disk))).filter(DataCopy::isRead);
    }

    static DataCopy withoutWal(String etcd, MemberDisk disk, Observation now) {
        Optional<Content> saved = Optional.ofNullable(now.facts().contents().get(disk.volumeId()));

        Identity identity = disk.identity(etcd);
        Optional<Position> position = Optional.empty();
        if (disk.status(etcd).isPresent()) {
            long commit = disk.status(etcd).get().committedIndex();
            position =
                    Optional.of(
                            new Position(
                                    RaftPosition.withUnknownTerm(commit),
                                    commit,
                                    disk.revision(etcd)));
        } else if (saved.isPresent() && disk.node().isEmpty()) {
            position = Optional.of(new Position(saved.get().end(), 0, OptionalLong.empty()));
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
                wal.map(log -> Position.of(log, disk.revision(etcd))),
                "");
    }

    private static Rebuild.Data dataOf(MemberDisk disk) {
        return new Rebuild.Data(disk.volumeId(), 0, disk.volumeId());
    }
}
