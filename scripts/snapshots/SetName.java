package scripts.snapshots;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Times;

import command.Context;

import output.TimeText;

import report.Foreseen;
import report.Problem;
import report.Report;

import sets.SnapshotPlan.Source;
import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tells the retry of a run from the reuse of its name. A reused name would pass old snapshots off
 * as a new backup, or add today's to them.
 */
final class SetName {
    /**
     * An hourly schedule's check accepts a set of this age as current. It leaves two hours after
     * the default --timeout. A schedule's last retry starts within 90 minutes: Scheduler tries for
     * 50, and Lambda then runs the function three times.
     */
    private static final Duration RETRY_PERIOD = Duration.ofHours(3);

    /** Whoever repeats a finished run later wants a new backup, as before each deployment. */
    private static final Duration RETRY_OF_FINISHED = Duration.ofMinutes(15);

    private final Context ops;
    private final SnapshotRun.Request request;

    /** What the search has found under this name, of any cluster and any volume. */
    private List<Snapshot> found = List.of();

    SetName(Context ops, SnapshotRun.Request request) {
        this.ops = ops;
        this.request = request;
    }

    static boolean isOld(Instant time, Instant now) {
        return time.plus(RETRY_PERIOD).isBefore(now);
    }

    boolean isByPerson() {
        return time().isEmpty();
    }

    /** A run ID and a schedule's name say when the run began. */
    private Optional<Instant> time() {
        try {
            String time = request.set().replaceFirst("-[0-9a-f]{4}$", "");
            return Optional.of(Report.RUN_TIME.parse(time, Instant::from));
        } catch (DateTimeParseException otherName) {
            return Optional.empty();
        }
    }

    /**
     * Whether the set can only have snapshots of these volumes, because they have been in use since
     * its run began. Scheduled snapshots then need not wait for the search of a large account.
     */
    boolean needsNoSearch(List<Volume> volumes) {
        Instant now = ops.report().startedAt();
        return !request.isSetNamed()
                || time().filter(time -> !time.isAfter(now) && !isOld(time, now))
                        .filter(time -> volumes.stream().allMatch(v -> v.isAttachedSince(time)))
                        .isPresent();
    }

    /** Refuses an old set of any of these clusters, before another one gets snapshots. */
    void searchEarlierUse(Clusters index, List<String> clusters) {
        if (!clusters.stream().map(index::volumes).allMatch(this::needsNoSearch)) {
            found = ops.session().queries().snapshotsOfSet(request.set());
            List<String> present =
                    clusters.stream().filter(cluster -> !index.volumes(cluster).isEmpty()).toList();
            present.forEach(cluster -> mustBeRecent(cluster, foundOf(cluster)));
            if (isByPerson() && present.stream().allMatch(this::isFinished)) {
                present.forEach(this::mustBeJustTaken);
            }
        }
    }

    /** Whether this run would have nothing to take, to tag or to wait for. */
    private boolean isFinished(String cluster) {
        List<Snapshot> set = foundOf(cluster);
        return !set.isEmpty()
                && set.stream().allMatch(each -> each.tags().containsKey(OwnTags.ZONE))
                && !(request.waits() && set.stream().anyMatch(Snapshot::isPending))
                && SnapshotSets.of(cluster, set).stream()
                        .allMatch(SnapshotSet::isRestorableOnceCompleted);
    }

    private void mustBeJustTaken(String cluster) {
        Instant now = ops.report().startedAt();
        Instant last = Times.latest(found, Snapshot::startAt).orElseThrow();
        if (last.plus(RETRY_OF_FINISHED).isBefore(now)) {
            throw refuse(cluster, "is complete, but from " + TimeText.withAge(last, now));
        }
    }

    private List<Snapshot> foundOf(String cluster) {
        return found.stream()
                .filter(snapshot -> SnapshotRecord.isOfSet(snapshot, request.set(), cluster))
                .toList();
    }

    /**
     * Refuses unless the set is new, or an earlier attempt to snapshot these volumes.
     *
     * @param ofVolumes the set's snapshots of the cluster's known volumes, as just read
     */
    void mustBeRetry(
            String cluster,
            List<Snapshot> ofVolumes,
            List<EtcdCluster> etcds,
            List<Source> sources) {
        List<Snapshot> set = new ArrayList<>(ofVolumes);
        set.addAll(foundOf(cluster));
        if (set.isEmpty() || sources.isEmpty()) {
            return;
        }
        mustBeRecent(cluster, set);
        if (SnapshotSet.isMarked(set)) {
            throw refuse(cluster, "is being deleted");
        }
        Instant began = Times.earliest(set, Snapshot::startAt).orElseThrow();
        List<Volume> volumes = sources.stream().map(Source::volume).toList();
        if (volumes.stream().anyMatch(volume -> volume.createdAt().isAfter(began))
                || set.stream().anyMatch(snapshot -> isOfOtherVolume(snapshot, etcds, volumes))) {
            throw refuse(cluster, "was taken before the cluster's volumes changed");
        }
    }

    /** The set may also have etcd clusters that --etcd leaves out. */
    private static boolean isOfOtherVolume(
            Snapshot snapshot, List<EtcdCluster> etcds, List<Volume> volumes) {
        String etcd = snapshot.record().etcd().orElse("");
        return etcds.stream().map(EtcdCluster::etcd).anyMatch(etcd::equals)
                && volumes.stream().map(Volume::id).noneMatch(snapshot.source()::equals);
    }

    private void mustBeRecent(String cluster, List<Snapshot> set) {
        Instant now = ops.report().startedAt();
        ops.loader().checkClock(set, ops.now());
        Instant began = Times.earliest(set, Snapshot::startAt).orElse(now);
        if (isOld(began, now)) {
            throw refuse(cluster, "is from " + TimeText.withAge(began, now));
        }
    }

    private Foreseen refuse(String cluster, String fact) {
        String summary =
                "the snapshot set of %s with this name %s, so it is not a current backup"
                        .formatted(cluster, fact);
        Problem problem = Problem.error(ProblemCode.SET_REUSED, request.set(), summary);
        return ops.refuse(List.of(problem), ops.commands().without("--set"));
    }
}
