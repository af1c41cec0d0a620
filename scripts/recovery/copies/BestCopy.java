package scripts.recovery.copies;

import account.Snapshot;
import account.Volume;

import cluster.EtcdCluster;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedRejoin;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.Survivors;
import scripts.recovery.state.UnusableCopy;

import sets.RecoveryPoint.DataLoss;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Chooses the copy to which the members are switched. The audit says what that leaves behind. */
final class BestCopy {
    private final RebuildSources sources;
    private final Observation now;

    private final EtcdCluster etcd;
    private final String name;
    private final Placement placement;
    private final List<MemberDisk> disks;

    BestCopy(RebuildSources sources, Observation now, String name) {
        this.sources = sources;
        this.now = now;

        this.name = name;
        etcd = now.etcd(name);
        placement = now.placement(name);
        disks = now.disks(name);
    }

    Ranking ranking() throws Halt {
        return ranking(Set.of());
    }

    /**
     * @param damaged the members whose damage only their files have shown
     */
    private Ranking ranking(Set<String> damaged) throws Halt {
        List<MemberDisk> survivors = new ArrayList<>(Survivors.all(name, now));
        // A quorum does not get the writes of a member that joins it later. A failed volume is
        // compared before that.
        survivors.removeIf(disk ->
                now.serves(name)
                        && disk.is(Kind.UNMOUNTED)
                        && now.record().of(name).volumeRepair(disk.volumeId()).isEmpty());
        List<DataCopy> copies = new Candidates(sources, now, name).all(survivors, damaged);
        return new Ranking(
                name,
                etcd.quorum(),
                copies.stream().filter(copy -> !isConfirmedForeign(copy)).toList());
    }

    private Optional<FailedRejoin> failedRejoin() {
        return now.record().of(name).failedRejoin();
    }

    Choice choice() throws Halt {
        Set<String> damaged = new HashSet<>();
        Ranking ranking = ranking(damaged);
        while (true) {
            Optional<DataCopy> best = answeringMember(ranking).or(ranking::best);
            Optional<Choice> blind = fromUnreadSnapshots(ranking);
            if (blind.isPresent() || best.isEmpty()) {
                return blind.isPresent() ? blind.get() : Choice.withoutCopy(ranking);
            }
            Selection selection = new Selection(ranking, best);
            try {
                Optional<Rebuild> rebuild = from(selection);
                if (rebuild.isPresent()) {
                    return Choice.of(rebuild.get()).after(selection);
                }
                damaged.add(best.get().member());
                ranking = ranking(damaged);
            } catch (Halt failed) {
                return Choice.unchanged(name).after(selection).refused(failed);
            } catch (UnusableCopy unusable) {
                if (best.get().is(DataCopy.Kind.MEMBER)) {
                    return Choice.unchanged(name).after(selection).refused(unusable.toHalt());
                }
                ranking = ranking.replacing(best.get(), remainsOf(best.get(), unusable, ranking));
            }
        }
    }

    /** Only a full read finds some damage. The WAL of a failed volume is still worth saving. */
    private DataCopy remainsOf(DataCopy copy, UnusableCopy why, Ranking ranking) throws Halt {
        boolean mayBeTorn =
                copy.is(DataCopy.Kind.SNAPSHOT)
                        && copy.data().salvage() == null
                        && now.record()
                                .of(name)
                                .isOfFailedVolume(now.facts().snapshots().get(copy.name()));
        return mayBeTorn
                ? new Salvages(sources, now, name).ofSnapshot(copy, ranking.copies())
                : copy.withFlaw(why.getMessage());
    }

    /** It can gain writes until it is stopped, so its database wins over a copy that is as new. */
    private Optional<DataCopy> answeringMember(Ranking ranking) {
        return ranking.copies().stream()
                .filter(copy -> copy.is(DataCopy.Kind.MEMBER_DATABASE) && copy.isRead())
                .filter(copy -> diskOf(copy).revision(name).isPresent())
                .filter(copy -> ranking.isUsable(copy))
                .filter(copy -> ranking.best().filter(copy::includes).isPresent())
                .findFirst();
    }

    /**
     * A rejoin of an earlier release has set damaged members aside, and they may have been what
     * proved this.
     */
    private boolean isConfirmedForeign(DataCopy copy) {
        return now.record()
                .of(name)
                .begun()
                .filter(begun -> begun.rejoins() && begun.discarded().contains(copy.member()))
                .map(Rebuild::token)
                .filter(token ->
                        !token.isEmpty()
                                && copy.identity().isKnown()
                                && !token.equals(copy.identity().token()))
                .isPresent();
    }

    /** Snapshots that cannot be read can still become volumes. Only their time ranks them. */
    private Optional<Choice> fromUnreadSnapshots(Ranking ranking) {
        Instant known = ranking.best().map(DataCopy::seenAt).orElse(Instant.MIN);
        // An unread snapshot of a volume that still exists has no more than that volume.
        List<DataCopy> later =
                ranking.copies().stream()
                        .filter(copy ->
                                copy.is(DataCopy.Kind.SNAPSHOT)
                                        && copy.position().isEmpty()
                                        && copy.volume().isEmpty())
                        .filter(copy ->
                                copy.seenAt().isAfter(known)
                                        && ranking.choices().isEmpty()
                                        && canBecomeSurvivor(copy))
                        .sorted(Comparator.comparing(DataCopy::seenAt).reversed())
                        .toList();
        return later.stream()
                .findFirst()
                .map(newest -> {
                    // One member may lag. A quorum of a set has every acknowledged write.
                    List<String> members =
                            later.stream()
                                    .filter(copy -> copy.data().name().equals(newest.data().name()))
                                    .map(DataCopy::member)
                                    .distinct()
                                    .limit(etcd.quorum())
                                    .sorted()
                                    .toList();
                    Rebuild.Data data =
                            members.size() > 1 || disks.size() == 1
                                    ? newest.data()
                                    : new Rebuild.Data(
                                            newest.name(), newest.data().at(), newest.name());
                    Rebuild lone =
                            new Rebuild(
                                    name,
                                    Origin.LONE_SNAPSHOT,
                                    data,
                                    members,
                                    List.of(),
                                    DataLoss.ALL_SINCE_SNAPSHOT,
                                    "",
                                    false);
                    return Choice.of(lone).after(new Selection(ranking, Optional.of(newest)));
                });
    }

    /** Empty if the best copy is a member whose files turn out to be damaged. */
    private Optional<Rebuild> from(Selection selection) throws Halt, UnusableCopy {
        DataCopy best = selection.used().orElseThrow();
        List<MemberDisk> survivors =
                selection.ranking().survivors().stream().map(this::diskOf).toList();
        if (best.is(DataCopy.Kind.MEMBER)) {
            if (survivors.stream().anyMatch(disk -> disk.node().isEmpty())) {
                return Optional.of(afterMounting(survivors, lossOf(best)));
            }
            Optional<DataCopy> files = new Salvages(sources, now, name).ifIntact(diskOf(best));
            if (files.isEmpty()) {
                return Optional.empty();
            }
            best = files.get();
        }
        // A volume that only looks blank was not compared, so the restore stops if it holds a
        // member.
        List<MemberDisk> compared = new ArrayList<>(placement.leftOut());
        selection.ranking().survivors().stream()
                .filter(DataCopy::isRead)
                .forEach(copy -> compared.add(diskOf(copy)));
        compared.removeIf(disk -> !disk.is(Kind.UNMOUNTED));
        Rebuild restore = restoring(name, best, replaced(compared), lossOf(best));
        new RebuildChecks(sources, now).checkBackup(restore);
        return Optional.of(restore);
    }

    private List<MemberDisk> replaced(List<MemberDisk> unmounted) {
        return disks.stream()
                .filter(disk -> disk.is(Kind.MEMBER, Kind.DAMAGED) || unmounted.contains(disk))
                .toList();
    }

    /** If the copy is a member's present data. */
    private DataLoss lossOf(DataCopy copy) {
        if (copy.volume().filter(this::isRestoredHere).isPresent()) {
            return DataLoss.ALL_SINCE_SNAPSHOT;
        }
        if (copy.hasDamagedWal()) {
            return DataLoss.POSSIBLE;
        }
        DataLoss loss = disks.size() == 1 ? DataLoss.NONE : DataLoss.NONE_IF_SURVIVOR_CURRENT;
        return Collections.max(List.of(loss, failedRejoin().map(FailedRejoin::loss).orElse(loss)));
    }

    private boolean isRestoredHere(Volume volume) {
        return now.record()
                        .of(name)
                        .restored()
                        .filter(point -> point.loss() == DataLoss.ALL_SINCE_SNAPSHOT)
                        .isPresent()
                && !volume.snapshot().isEmpty();
    }

    /**
     * @param ifOfMember the loss if the copy has a member's present data
     */
    static Rebuild restoring(
            String etcd, DataCopy copy, List<MemberDisk> replaced, DataLoss ifOfMember) {
        if (!copy.isOfMember()) {
            return restoring(etcd, copy.origin(), copy.data(), replaced);
        }
        return new Rebuild(
                etcd,
                copy.origin(),
                copy.data(),
                List.of(copy.member()),
                MemberDisk.names(replaced),
                ifOfMember,
                copy.identity().token(),
                false);
    }

    static Rebuild restoring(
            String etcd, Origin origin, Rebuild.Data data, List<MemberDisk> replaced) {
        return Rebuild.restoring(etcd, origin, data, MemberDisk.names(replaced), token(replaced));
    }

    /** Which of them is the best is certain only once all are mounted. */
    private Rebuild afterMounting(List<MemberDisk> survivors, DataLoss loss) {
        return new Rebuild(
                name,
                Origin.MEMBER_FILES,
                Rebuild.Data.CURRENT,
                MemberDisk.names(survivors),
                MemberDisk.names(replaced(survivors)),
                loss,
                "",
                false);
    }

    /** Its new volume must not replace one that may hold data. */
    private boolean canBecomeSurvivor(DataCopy snapshot) {
        MemberDisk own = diskOf(snapshot);
        boolean isFree =
                own.is(Kind.MISSING)
                        || own.is(Kind.EMPTY) && !own.volume().orElseThrow().isMadeEmpty()
                        || now.facts().isBlank(own.volumeId());

        return isFree
                && !placement.leftOut().contains(own)
                && snapshot.data().salvage() == null
                && failedRejoin().isEmpty()
                && Survivors.all(name, now).isEmpty()
                && now.unfit(name).isEmpty()
                && mayMount(now.facts().snapshots().get(snapshot.name()));
    }

    /** A volume from the snapshot of a failed one would have the same file system. */
    private boolean mayMount(Snapshot snapshot) {
        EtcdRecord record = now.record().of(name);
        boolean wasTried = record.hasFailedVolumeFrom(snapshot.id(), now.facts());
        return snapshot.isCompleted() && !wasTried && !record.isOfFailedVolume(snapshot);
    }

    private MemberDisk diskOf(DataCopy copy) {
        return disks.stream()
                .filter(disk -> disk.member().equals(copy.member()))
                .findFirst()
                .orElseThrow();
    }

    private static String token(List<MemberDisk> disks) {
        return disks.stream().map(disk -> disk.state().token()).max(String::compareTo).orElse("");
    }
}
