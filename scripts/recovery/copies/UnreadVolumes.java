package scripts.recovery.copies;

import account.Snapshot;
import account.Volume;

import report.Problem;

import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Lead;
import scripts.recovery.state.Observation;
import scripts.recovery.state.VolumeRepair;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Says why the last writes of a volume are unknown, if only a snapshot can show them.
 *
 * <p>recover gives up on such a snapshot after 15 minutes without progress. It waits 30 while the
 * API is up, and otherwise only 3 if the EBS device has failed, and not just its file system. A
 * later run reuses the snapshot, unless etcd may have written to the volume since. If somebody
 * starts the member by hand between two runs, that snapshot is outdated, and only snapshot-all
 * replaces it. A wiped member joins again by itself, and can form a quorum with a stale one. The
 * third member's WAL shows that, but if its volume has failed, recover waits for a snapshot of it
 * only in the first seven days.
 */
public record UnreadVolumes(String etcd, Observation now, Readings readings) {
    public static final String PERMISSIONS =
            "Allow ebs:ListSnapshotBlocks, ebs:GetSnapshotBlock and kms:Decrypt.";

    private static final String HINT = "See runbooks/volume-failed.md, A volume was not compared";

    /** What the repair of a volume puts at risk, in addition to the data that the plan chooses. */
    public List<ListedCopy> ofRepair(FailedVolume volume, boolean isGoBack) {
        List<ListedCopy> list = new ArrayList<>();
        if (volume.needsSnapshotFirst()) {
            beforeStop(volume, isGoBack).ifPresent(list::add);
        }
        if (isGoBack) {
            String summary =
                    "--to gives up any later writes of the failed volume " + volume.id() + ".";
            Problem warning =
                    Problem.warning(ProblemCode.SNAPSHOT_NOT_COMPARED, volume.id(), summary, HINT);
            list.add(ListedCopy.of(etcd, volume.id(), ListedCopy.Standing.INCLUDED, warning));
        } else if (volume.mayBeAheadOfQuorum()) {
            nextToQuorum(volume).ifPresent(list::add);
        }
        return list;
    }

    ListedCopy ofFailed(String volume, Optional<Snapshot> snapshot) {
        return standing(volume, snapshot, ProblemCode.SNAPSHOT_NOT_COMPARED, volume);
    }

    ListedCopy ofSnapshot(Snapshot snapshot) {
        String volume = snapshot.source();
        return standing(volume, Optional.of(snapshot), ProblemCode.SNAPSHOT_NOT_COMPARED, etcd);
    }

    private Optional<ListedCopy> nextToQuorum(FailedVolume volume) {
        Optional<Lead> lead = volume.lead();
        if (lead.filter(each -> each.kind() != Lead.Kind.UNREAD).isPresent()) {
            String snapshot = volume.savedIn().orElseThrow().id();
            return Optional.of(
                    ListedCopy.ofLead(etcd, volume.member(), volume.id(), lead.get(), snapshot));
        }
        if (lead.isEmpty() && volume.savedIn().isPresent()) {
            return Optional.empty();
        }
        ListedCopy copy =
                standing(volume.id(), volume.snapshot(), ProblemCode.WRITES_NOT_SAVED, volume.id());
        boolean isKept = copy.is(ListedCopy.Standing.PENDING) && volume.mayRecover();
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
        return Optional.of(ListedCopy.of(etcd, volume.id(), ListedCopy.Standing.UNREAD, warning))
                .filter(any -> volume.isOnNodeToStop());
    }

    /** A plan that only remounts a volume does not give it up, whatever becomes of its snapshot. */
    private ListedCopy savedFirst(FailedVolume volume, Optional<Snapshot> snapshot, String why) {
        String summary =
                "The snapshot of " + volume.name() + " must complete first, because " + why + ".";
        Problem note = Problem.note(ProblemCode.SNAPSHOT_NOT_COMPARED, volume.id(), summary, "");
        return ListedCopy.unread(etcd, volume.id(), note)
                .because(ListedCopy.Obstacle.NOT_YET)
                .pending(snapshot);
    }

    /** The standing of a volume whose snapshot was not read, with the reason. */
    private ListedCopy standing(
            String volume, Optional<Snapshot> snapshot, ProblemCode code, String resource) {
        String question = "It is unknown whether " + volume + " has later writes of " + etcd + ". ";
        Function<String, ListedCopy> unread =
                why ->
                        ListedCopy.unread(
                                etcd,
                                volume,
                                Problem.warning(code, resource, question + why, HINT));
        if (snapshot.filter(Snapshot::isFailed).isPresent()) {
            return unread.apply("EC2 cannot snapshot it. " + snapshot.get().whyFailed())
                    .asAnnounced();
        }
        if (snapshot.isEmpty() && wasSnapshotRefused(volume)) {
            return unread.apply("EC2 cannot snapshot it.");
        }
        Optional<String> failure = snapshot.map(each -> readings.failures().get(each.id()));
        if (failure.isPresent()) {
            return afterFailedRead(volume, question + failure.get());
        }
        String its = "Its snapshot" + snapshot.map(each -> " " + each.id()).orElse("");
        // Once completed, the last copy of a deleted volume can be restored without being read.
        boolean isWorthWaiting =
                snapshot.filter(Snapshot::isPending).isPresent() && now.facts().isGone(volume);
        if (readings.areSnapshotsRefused() && !isWorthWaiting) {
            return unread.apply(its + " cannot be read. " + PERMISSIONS)
                    .because(ListedCopy.Obstacle.DENIED);
        }
        if (snapshot.filter(Snapshot::isCompleted).isPresent()) {
            boolean isArchived = snapshot.get().isArchived();
            return unread.apply(its + (isArchived ? " is archived." : " is damaged."))
                    .asAnnounced();
        }
        ListedCopy stalled =
                unread.apply(its + " makes no progress.").because(ListedCopy.Obstacle.STALLED);
        if (snapshot.filter(now.record()::isStalled).isPresent()
                || now.record().confirmation().risks().containsAll(stalled.keys())) {
            return stalled;
        }
        String outlook = " is compared first. If it fails, or is damaged, those writes are LOST.";
        Problem warning =
                Problem.warning(
                        ProblemCode.SNAPSHOT_NOT_COMPARED, resource, question + its + outlook, "");
        return ListedCopy.unread(etcd, volume, warning)
                .because(ListedCopy.Obstacle.IF_UNUSABLE)
                .pending(snapshot);
    }

    private boolean wasSnapshotRefused(String volume) {
        Optional<VolumeRepair> repair = now.record().of(etcd).volumeRepair(volume);
        return repair.filter(VolumeRepair::wasSnapshotTried).isPresent()
                || now.facts().volume(volume).filter(Volume::isInError).isPresent();
    }

    private ListedCopy afterFailedRead(String volume, String summary) {
        String hint = "Run recover again to retry, or confirm the plan to go on without it.";
        Problem warning = Problem.warning(ProblemCode.COPY_UNREAD, volume, summary, hint);
        return ListedCopy.unread(etcd, volume, warning).because(ListedCopy.Obstacle.READ_FAILED);
    }
}
