package scripts.recovery.plan;

import cluster.Problem;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Volume;

import scripts.recovery.plan.ListedCopy.Obstacle;
import scripts.recovery.plan.ListedCopy.Standing;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Lead;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.VolumeRepair;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Lists the volumes whose last writes only a snapshot can show, because no node can read them. */
record UnreadVolumes(RebuildSources sources, Observation now, Choice choice) {
    private static final String HINT = "See runbooks/volume-failed.md, A copy was not compared";

    private String etcd() {
        return choice.etcd();
    }

    /** The volumes that have failed in this recovery, including those that it has repaired. */
    List<ListedCopy> ofFailed(List<FailedVolume> failed) {
        List<ListedCopy> list = new ArrayList<>();
        Map<String, VolumeRepair> repairs = new TreeMap<>();
        now.record().of(etcd()).volumeRepairs().forEach(each -> repairs.put(each.volume(), each));
        boolean isGoBack = choice.rebuild().filter(Rebuild::isGoBack).isPresent();
        for (FailedVolume volume : failed) {
            repairs.put(volume.id(), volume.repair());
            if (volume.needsSnapshotFirst()) {
                beforeStop(volume, isGoBack).ifPresent(list::add);
            }
            if (volume.mayBeAheadOfQuorum() && !isGoBack) {
                nextToQuorum(volume).ifPresent(list::add);
            }
        }
        boolean isCompared =
                choice.selection().isPresent()
                        && (!Observation.isExpendable(etcd()) || choice.lacksCopy());
        for (VolumeRepair repair : repairs.values()) {
            String id = repair.volume();
            Optional<Snapshot> snapshot = repair.snapshot(now.facts());
            if (isGoBack) {
                String summary = "--to gives up any later writes of the failed volume " + id + ".";
                Problem warning =
                        Problem.warning(ProblemCode.SNAPSHOT_NOT_COMPARED, id, summary, HINT);
                list.add(ListedCopy.of(etcd(), id, Standing.INCLUDED, warning));
            } else if (isCompared && isUnread(id, snapshot)) {
                list.add(standing(id, snapshot, ProblemCode.SNAPSHOT_NOT_COMPARED, id));
            }
        }
        return list;
    }

    /** For any other snapshot that was not read. Empty if its volume stands for it. */
    Optional<ListedCopy> ofSnapshot(DataCopy copy, Snapshot snapshot) {
        String volume = SnapshotRecord.sourceVolume(snapshot);
        Instant begun = now.record().startedAt().truncatedTo(ChronoUnit.SECONDS);
        boolean isSafetyCopy =
                copy.is(DataCopy.Kind.SNAPSHOT)
                        && copy.volume().isPresent()
                        && now.record().isOpen()
                        && !snapshot.startAt().isBefore(begun);
        EtcdRecord record = now.record().of(etcd());
        boolean wasWiped = record.walEnds().containsKey(copy.member()) && isEmpty(volume);
        boolean isListed =
                record.volumeRepair(volume)
                        .flatMap(each -> each.snapshot(now.facts()))
                        .equals(Optional.of(snapshot));
        boolean addsNothing = isSafetyCopy && !wasWiped && !record.isOfFailedVolume(snapshot);
        if (addsNothing || isListed || wasRead(volume)) {
            return Optional.empty();
        }
        return Optional.of(
                standing(volume, Optional.of(snapshot), ProblemCode.SNAPSHOT_NOT_COMPARED, etcd()));
    }

    private boolean isUnread(String volume, Optional<Snapshot> snapshot) {
        return !wasRead(volume) && snapshot.filter(this::isRanked).isEmpty();
    }

    /** A rejoin empties a volume only after the comparison. */
    private boolean wasRead(String volume) {
        List<String> emptied =
                now.record()
                        .of(etcd())
                        .begun()
                        .filter(Rebuild::rejoins)
                        .map(Rebuild::discarded)
                        .orElse(List.of());
        return choice.selection().orElseThrow().hasWholeWalOf(volume)
                || now.mounted(etcd(), volume)
                        .filter(
                                disk ->
                                        disk.is(MemberDisk.Kind.EMPTY)
                                                && emptied.contains(disk.member()))
                        .isPresent();
    }

    private boolean isEmpty(String volume) {
        return now.mounted(etcd(), volume)
                .filter(disk -> disk.is(MemberDisk.Kind.EMPTY))
                .isPresent();
    }

    private boolean isRanked(Snapshot snapshot) {
        return choice.selection()
                .orElseThrow()
                .ranking()
                .named(snapshot.id())
                .anyMatch(copy -> copy.position().isPresent());
    }

    private Optional<ListedCopy> nextToQuorum(FailedVolume volume) {
        Optional<Lead> lead = volume.lead();
        if (lead.filter(each -> each.kind() != Lead.Kind.UNREAD).isPresent()) {
            String snapshot = volume.savedIn().orElseThrow().id();
            return Optional.of(
                    Standings.ofLead(etcd(), volume.member(), volume.id(), lead.get(), snapshot));
        }
        if (lead.isEmpty() && volume.savedIn().isPresent()) {
            return Optional.empty();
        }
        ListedCopy copy =
                standing(volume.id(), volume.snapshot(), ProblemCode.WRITES_NOT_SAVED, volume.id());
        boolean isKept = copy.is(Standing.PENDING) && volume.mayRecover();
        return Optional.of(
                isKept
                        ? savedFirst(volume, volume.snapshot(), "the quorum may lack its writes")
                        : copy);
    }

    /** The next node mounts a volume before anybody can look at it. */
    private Optional<ListedCopy> beforeStop(FailedVolume volume, boolean isGoBack) {
        Optional<Snapshot> snapshot = volume.furthestSnapshot();
        boolean isSaved = snapshot.filter(Snapshot::isCompleted).isPresent();
        boolean isPending = snapshot.filter(Snapshot::isPending).isPresent();
        boolean isUntried = !volume.isRecorded() && !volume.volume().isInError();
        boolean isGivenUp = isPending && isGoBack && !volume.commits();
        if (isSaved || isUntried || isGivenUp) {
            return Optional.empty();
        }
        if (isPending && !now.record().isStalled(snapshot.get())) {
            return Optional.of(savedFirst(volume, snapshot, "no other member has the data"));
        }
        String summary =
                "The volume of %s has no new snapshot, and no other member has the data. After the stop, etcd-manager formats it if its superblock is damaged.";
        String hint = "See runbooks/volume-failed.md, A volume has no snapshot";
        Problem warning =
                Problem.warning(
                        ProblemCode.VOLUME_NOT_SAVED,
                        volume.id(),
                        summary.formatted(volume.name()),
                        hint);
        return Optional.of(ListedCopy.of(etcd(), volume.id(), Standing.UNREAD, warning))
                .filter(any -> volume.isOnNodeToStop());
    }

    /** A plan that only remounts a volume does not give it up, whatever becomes of its snapshot. */
    private ListedCopy savedFirst(FailedVolume volume, Optional<Snapshot> snapshot, String why) {
        String summary =
                "The snapshot of " + volume.name() + " must complete first, because " + why + ".";
        Problem note = Problem.note(ProblemCode.SNAPSHOT_NOT_COMPARED, volume.id(), summary, "");
        return ListedCopy.unread(etcd(), volume.id(), note)
                .because(Obstacle.NOT_YET)
                .pending(snapshot);
    }

    /** The standing of a volume whose snapshot was not read, with the reason. */
    private ListedCopy standing(
            String volume, Optional<Snapshot> snapshot, ProblemCode code, String resource) {
        String question =
                "It is unknown whether " + volume + " has later writes of " + etcd() + ". ";
        Function<String, ListedCopy> unread =
                why ->
                        ListedCopy.unread(
                                etcd(),
                                volume,
                                Problem.warning(code, resource, question + why, HINT));
        String its = "Its snapshot" + snapshot.map(each -> " " + each.id()).orElse("");
        boolean wasTried =
                now.record()
                        .of(etcd())
                        .volumeRepair(volume)
                        .filter(VolumeRepair::wasSnapshotTried)
                        .isPresent();
        boolean isInError = now.facts().volume(volume).filter(Volume::isInError).isPresent();
        if (snapshot.map(Snapshot::isFailed).orElse(wasTried || isInError)) {
            return unread.apply(
                    "EC2 cannot snapshot it."
                            + snapshot.map(each -> " " + each.whyFailed()).orElse(""));
        }
        // Once completed, the last copy of a deleted volume can be restored without being read.
        boolean isWorthWaiting =
                snapshot.filter(Snapshot::isPending).isPresent() && now.facts().isGone(volume);
        if (sources.readings().areSnapshotsRefused() && !isWorthWaiting) {
            return unread.apply(its + " cannot be read. " + Readings.PERMISSIONS)
                    .because(Obstacle.DENIED);
        }
        if (snapshot.filter(Snapshot::isCompleted).isPresent()) {
            return unread.apply(its + " is damaged.");
        }
        ListedCopy stalled = unread.apply(its + " makes no progress.").because(Obstacle.STALLED);
        if (snapshot.filter(now.record()::isStalled).isPresent()
                || now.record().confirmation().risks().contains(stalled.key())) {
            return stalled;
        }
        String outlook =
                " is compared first. If EC2 cannot take it, or it is damaged, those writes are LOST.";
        Problem warning =
                Problem.warning(
                        ProblemCode.SNAPSHOT_NOT_COMPARED, resource, question + its + outlook, "");
        return ListedCopy.unread(etcd(), volume, warning).pending(snapshot);
    }
}
