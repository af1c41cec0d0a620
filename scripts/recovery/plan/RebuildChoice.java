package scripts.recovery.plan;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.MemberSnapshot;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Reason;
import cluster.Snapshot;
import cluster.Unread;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.Switchover;

import sets.RecoveryPoint.DataLoss;

import steps.CommandStep;
import steps.PlanningState;
import steps.RecoveryPlanner;
import steps.Step;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the rebuilds: the recovery point that the operator named, those that an earlier run
 * began, and the newest data of each etcd cluster that no snapshot set can restore.
 */
final class RebuildChoice {

    private final RebuildSources sources;
    private final RebuildChecks checks;
    private final Observation now;
    private final PlanningState planning;
    private final Strategy usual;
    private final History history;
    private final List<Problem> risks = new ArrayList<>();
    private final List<Problem> notes = new ArrayList<>();
    private final Map<String, Boolean> isBackupAhead = new HashMap<>();

    /**
     * @param usual the steps on volumes, if nothing were rebuilt
     */
    RebuildChoice(
            RebuildSources sources,
            Observation now,
            PlanningState planning,
            Strategy usual,
            History history) {
        this.sources = sources;
        this.checks = new RebuildChecks(sources, now);
        this.now = now;
        this.planning = planning;
        this.usual = usual;
        this.history = history;
    }

    /** Throws if the recovery point that the operator named cannot be restored. */
    Strategy choose(Request request) throws Halt {
        Optional<String> target = request.target();
        BegunRebuilds begun = new BegunRebuilds(now, history, target);
        boolean offersNew =
                request.offersRebuilds() || !now.record().confirmation().rebuilds().isEmpty();
        List<Rebuild> rebuilds = new ArrayList<>();
        for (EtcdCluster etcd : now.etcds()) {
            Optional<Rebuild> continued = begun.continued(etcd.etcd());
            Optional<Rebuild> chosen =
                    named(etcd, continued, target)
                            .or(() -> continued.map(rebuild -> continuing(etcd, rebuild)));
            if (offersNew) {
                chosen = chosen.or(() -> repair(etcd)).or(() -> fromWhatIsLeft(etcd));
            }
            chosen.ifPresent(rebuilds::add);
        }
        List<Rebuild> all = new ArrayList<>(now.record().finishedRebuilds());
        all.addAll(rebuilds);
        if (target.isPresent() && all.stream().noneMatch(rebuild -> rebuild.isTo(target))) {
            throw notFound(target.get());
        }
        notes.addAll(begun.notes(rebuilds));
        if (rebuilds.stream().anyMatch(Rebuild::rejoins)) {
            notes.add(
                    Problem.warning(
                            ProblemCode.REJOIN_UNOFFICIAL,
                            "",
                            "New members take over the ids of lost ones. etcd does not support"
                                    + " this method officially.",
                            "Do not bring back an old volume of the lost members afterwards."));
        }
        return new Strategy(rebuilds, usual.onVolumes(), risks, notes, isBackupAhead);
    }

    private Halt notFound(String name) {
        String unread = now.stores().isEmpty() ? " The state store could not be read." : "";
        return new Halt(
                ProblemCode.NO_SNAPSHOT,
                "No snapshot set or S3 backup named " + name + " was found." + unread);
    }

    /** The go-back that --to asks for, unless it has begun or finished. */
    private Optional<Rebuild> named(
            EtcdCluster etcd, Optional<Rebuild> continued, Optional<String> target) throws Halt {
        Optional<Rebuild> latest = continued.or(now.record().of(etcd.etcd())::rebuilt);
        if (target.isEmpty() || latest.filter(rebuild -> rebuild.isTo(target)).isPresent()) {
            return Optional.empty();
        }
        if (Switchover.of(etcd.etcd(), now).filter(Switchover::isUnderWay).isPresent()) {
            throw new Halt(
                    ProblemCode.RECOVERY_UNFINISHED,
                    "An unfinished recovery has switched members of "
                            + etcd.etcd()
                            + ". Finish or abort it first.");
        }
        return goBack(etcd, target.get()).map(Rebuild::asGoBack);
    }

    /** For a serving quorum whose volumes need no other step. */
    private Optional<Rebuild> repair(EtcdCluster etcd) {
        List<String> serving = now.serving(etcd);
        boolean isClear = etcd.isAtHome(now.facts()) && now.isEveryMemberKnown();
        if (!isClear || serving.size() < etcd.quorum()) {
            return Optional.empty();
        }
        List<String> damaged = names(damaged(MemberDisk.of(etcd, now)));
        if (!damaged.isEmpty()) {
            return Optional.of(Rebuild.keepingData(etcd.etcd(), Origin.QUORUM, damaged));
        }
        boolean needsCompaction =
                now.hasAlarm(etcd.etcd(), "NOSPACE")
                        && !now.hasAlarm(etcd.etcd(), "CORRUPT")
                        && serving.containsAll(now.holders(etcd));
        return needsCompaction
                ? Optional.of(Rebuild.keepingData(etcd.etcd(), Origin.COMPACTION, List.of()))
                : Optional.empty();
    }

    private static List<MemberDisk> damaged(List<MemberDisk> disks) {
        return disks.stream().filter(disk -> disk.is(Kind.DAMAGED)).toList();
    }

    private Optional<Rebuild> goBack(EtcdCluster etcd, String name) throws Halt {
        Optional<Rebuild.Data> inSet = sources.inSet(name, etcd.etcd(), now);
        Optional<Rebuild.Data> data =
                inSet.or(() -> now.store(etcd.etcd()).flatMap(s -> RebuildSources.backup(s, name)));
        if (data.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> doubt = MemberDisk.doubt(etcd);
        if (doubt.isPresent()) {
            throw new Halt(
                    ProblemCode.CHECK_FAILED, doubt.get() + " Run recover without --to first.");
        }
        Origin origin = inSet.isPresent() ? Origin.SNAPSHOT_SET : Origin.S3_BACKUP;
        return Optional.of(restoring(etcd, origin, data.get(), used(etcd)));
    }

    private List<MemberDisk> used(EtcdCluster etcd) {
        return MemberDisk.of(etcd, now).stream()
                .filter(disk -> !disk.is(Kind.MISSING, Kind.EMPTY))
                .toList();
    }

    private static Rebuild restoring(
            EtcdCluster etcd, Origin origin, Rebuild.Data data, List<MemberDisk> discarded) {
        return new Rebuild(
                etcd.etcd(),
                origin,
                data,
                List.of(),
                names(discarded),
                DataLoss.ALL_SINCE_SNAPSHOT,
                token(discarded),
                false);
    }

    private Optional<Rebuild> fromWhatIsLeft(EtcdCluster etcd) {
        List<MemberDisk> disks = MemberDisk.of(etcd, now);
        List<MemberDisk> survivors = disks.stream().filter(d -> mayHaveData(etcd, d)).toList();
        boolean isLost = now.serving(etcd).isEmpty() && survivors.size() < etcd.quorum();
        boolean isClear =
                now.isEveryMemberKnown()
                        && MemberDisk.doubt(etcd).isEmpty()
                        && disks.stream().noneMatch(disk -> disk.is(Kind.LEFTOVERS));
        // The usual steps see nothing wrong with damaged volumes that have not been inspected.
        boolean isOnlyDamaged = etcd.isAtHome(now.facts()) && !damaged(disks).isEmpty();
        if (!isLost || !isClear) {
            return Optional.empty();
        }
        if (!isOnlyDamaged && !lacksSnapshotSet(etcd, disks)) {
            return backupAheadOfAll(etcd, survivors);
        }
        return survivors.isEmpty()
                ? fromNewestCopy(etcd, disks)
                : rejoining(etcd, survivors, damaged(disks));
    }

    /** For a volume that no node has mounted this is a guess. It is checked once one has. */
    private boolean mayHaveData(EtcdCluster etcd, MemberDisk disk) {
        if (!disk.is(Kind.UNMOUNTED)) {
            return disk.is(Kind.MEMBER);
        }
        EtcdCluster.Member member = etcd.member(disk.member()).orElseThrow();
        return !now.facts().isBlank(disk.volumeId()) && !member.has(Reason.Code.BLANK_SUSPECT);
    }

    /** Whether the usual steps end by asking for a backup, once they know the empty volumes. */
    private boolean lacksSnapshotSet(EtcdCluster etcd, List<MemberDisk> disks) {
        Map<String, Content> contents = new HashMap<>(now.facts().contents());
        Map<String, Unread> unread = new HashMap<>(now.facts().unread());
        for (MemberDisk disk : disks) {
            if (disk.is(Kind.EMPTY, Kind.DAMAGED)) {
                contents.put(disk.volumeId(), new Content(Content.Kind.BLANK, ""));
                unread.remove(disk.volumeId());
            }
        }
        Facts known = now.facts().withContents(contents).withUnread(unread);
        PlanningState alone = planning.with(known).selecting(Set.of(etcd.etcd()));
        List<Step> steps = RecoveryPlanner.from(alone, List.of(), RecoveryPlanner.MAX_STEPS);
        return steps.stream().noneMatch(CommandStep.Change.class::isInstance)
                && steps.stream().anyMatch(Strategy::asksForBackup);
    }

    private Optional<Rebuild> rejoining(
            EtcdCluster etcd, List<MemberDisk> survivors, List<MemberDisk> damaged) {
        for (MemberDisk survivor : survivors) {
            if (now.facts().isKnown(survivor.volume().orElseThrow(), Content.Kind.UNFIT)) {
                return Optional.empty();
            }
        }
        Rebuild rejoin =
                new Rebuild(
                        etcd.etcd(),
                        Origin.SURVIVORS,
                        Rebuild.Data.CURRENT,
                        names(survivors),
                        names(damaged),
                        DataLoss.NONE_IF_SURVIVOR_CURRENT,
                        token(survivors),
                        false);
        return Optional.of(unlessBehind(etcd, rejoin, survivors));
    }

    /** A rejoin is compared until its quorum runs, because a survivor may be mounted only later. */
    private Rebuild continuing(EtcdCluster etcd, Rebuild begun) {
        if (begun.origin() != Origin.SURVIVORS || begun.hasNewMember(now)) {
            return begun;
        }
        List<MemberDisk> survivors =
                used(etcd).stream().filter(d -> begun.survivors().contains(d.member())).toList();
        return unlessBehind(etcd, begun, survivors);
    }

    private Rebuild unlessBehind(EtcdCluster etcd, Rebuild rejoin, List<MemberDisk> survivors) {
        SurvivorComparison copies = new SurvivorComparison(sources, now, etcd, survivors);
        copies.compareBackup().ifPresent(isAhead -> isBackupAhead.put(etcd.etcd(), isAhead));
        copies.compareSnapshots();
        Optional<Rebuild> restore = fromBestCopy(etcd, copies);
        risks.addAll(copies.risks());
        notes.addAll(copies.doubts());
        return restore.orElse(copies.risks().isEmpty() ? rejoin : rejoin.with(DataLoss.POSSIBLE));
    }

    /** A restore of volumes keeps the writes of the survivors and the snapshots, but no others. */
    private Optional<Rebuild> backupAheadOfAll(EtcdCluster etcd, List<MemberDisk> survivors) {
        boolean areMounted = survivors.stream().allMatch(disk -> disk.is(Kind.MEMBER));
        if (survivors.isEmpty() || !areMounted || !usual.restoresQuorum(etcd.etcd())) {
            return Optional.empty();
        }
        SurvivorComparison copies = new SurvivorComparison(sources, now, etcd, survivors);
        if (!copies.compareBackup().orElse(false)) {
            return Optional.empty();
        }
        copies.compareSnapshots();
        boolean isCertain = copies.doubts().isEmpty() && copies.risks().isEmpty();
        if (!isCertain || copies.best().filter(DataCopy::isBackup).isEmpty()) {
            return Optional.empty();
        }
        Optional<Rebuild> restore = fromBestCopy(etcd, copies);
        risks.addAll(copies.risks());
        return restore;
    }

    private Optional<Rebuild> fromBestCopy(EtcdCluster etcd, SurvivorComparison copies) {
        // An unmounted volume was not compared, so the restore must stop if it holds a member.
        List<MemberDisk> known =
                used(etcd).stream().filter(disk -> disk.is(Kind.MEMBER, Kind.DAMAGED)).toList();
        while (copies.best().isPresent()) {
            DataCopy copy = copies.best().get();
            Rebuild restore = restoring(etcd, copy.origin(), copy.data(), known);
            try {
                checks.checkBackup(restore);
                notes.add(copies.reasonFor(copy));
                return Optional.of(restore);
            } catch (Halt unusable) {
                copies.reject(copy, unusable.getMessage());
            }
        }
        return Optional.empty();
    }

    private Optional<Rebuild> fromNewestCopy(EtcdCluster etcd, List<MemberDisk> disks) {
        Optional<Rebuild.Data> backup = RebuildSources.newestBackup(etcd.etcd(), now);
        Instant backupAt = backup.map(data -> Instant.ofEpochMilli(data.at())).orElse(Instant.MIN);
        Optional<MemberSnapshot> lone = sources.loneSnapshot(etcd, now, backupAt);
        if (lone.isEmpty()) {
            return backup.map(data -> restoring(etcd, Origin.S3_BACKUP, data, damaged(disks)));
        }
        Snapshot snapshot = lone.get().snapshot();
        long at = snapshot.startAt().toEpochMilli();
        if (!damaged(disks).isEmpty()) { // Its data is restored next to theirs.
            Rebuild.Data data = DataCopy.dataOf(snapshot);
            return Optional.of(restoring(etcd, Origin.SNAPSHOT_SET, data, damaged(disks)));
        }
        String member = lone.get().member().member();
        for (MemberDisk disk : disks) {
            boolean isUnread = disk.is(Kind.UNMOUNTED) && !now.facts().isBlank(disk.volumeId());
            if (isUnread && disk.member().equals(member)) {
                return Optional.empty(); // The new volume would replace it.
            }
        }
        return Optional.of(
                new Rebuild(
                        etcd.etcd(),
                        Origin.LONE_SNAPSHOT,
                        new Rebuild.Data(snapshot.id(), at, snapshot.id()),
                        List.of(member),
                        List.of(),
                        DataLoss.ALL_SINCE_SNAPSHOT,
                        "",
                        false));
    }

    private static List<String> names(List<MemberDisk> disks) {
        return disks.stream().map(MemberDisk::member).toList();
    }

    private static String token(List<MemberDisk> disks) {
        return disks.stream().map(disk -> disk.state().token()).max(String::compareTo).orElse("");
    }
}
