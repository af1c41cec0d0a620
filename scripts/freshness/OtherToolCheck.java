package scripts.freshness;

import account.Snapshot;

import cluster.Facts;

import inventory.Freshness;

import report.Problem;
import report.Report;

import sets.SetFindings;
import sets.SnapshotSet;
import sets.SnapshotTool;

import tags.EtcdTag;
import tags.LiveTags;
import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the check does differently for the snapshots of other tools.
 *
 * <p>A recent set of ours is checked instead of theirs if theirs exceeds --max-skew, or if its data
 * is needed and it lacks the volumes' tags.
 *
 * @param readsData whether the check reads the contents of snapshots
 */
record OtherToolCheck(Report report, Optional<Duration> maxSkew, boolean readsData) {
    /**
     * The sets that the check may select. A run that would fail it only by its nature does not
     * displace a recent set of ours: its snapshots are further apart than --max-skew, or our IAM
     * policy does not allow reading them.
     *
     * @param ours the result without other tools
     */
    List<SnapshotSet> candidates(List<SnapshotSet> all, Freshness ours) {
        return all.stream()
                .filter(set -> ours.stale().isPresent() || SnapshotTool.isOurs(set) || isFit(set))
                .toList();
    }

    private boolean isFit(SnapshotSet run) {
        boolean isSkewed = maxSkew.filter(most -> run.skew().compareTo(most) > 0).isPresent();
        boolean isReadable =
                run.snapshots().stream()
                        .allMatch(each ->
                                each.tags().containsKey(EtcdTag.key(run.etcd()))
                                        && run.cluster()
                                                .equals(
                                                        each.tags()
                                                                .get(LiveTags.KUBERNETES_CLUSTER)));
        return !isSkewed && (isReadable || !readsData);
    }

    /**
     * Fails unless something identifies the snapshots once their volumes are deleted. One tagged
     * snapshot of each volume is enough, whoever took it.
     *
     * @param ours while that result is fresh, no recovery depends on these snapshots
     */
    void checkTags(SnapshotSet newest, CheckedCluster cluster, Freshness ours) {
        Facts facts = cluster.index().facts();
        if (!newest.snapshots().stream().allMatch(each -> isIdentified(each, facts))) {

            String summary =
                    ("%s of %s: the snapshots of %s lack the volumes' tags. If the volumes are"
                                    + " deleted, no command finds these snapshots")
                            .formatted(
                                    newest.etcd(),
                                    newest.cluster(),
                                    SnapshotTool.inWords(newest.snapshots()));
            Problem untagged =
                    Problem.warning(ProblemCode.SNAPSHOTS_UNTAGGED, newest.set(), summary);
            report.add(ours.stale().isPresent() ? untagged.asError() : untagged);
        }
    }

    private static boolean isIdentified(Snapshot snapshot, Facts facts) {
        return facts.snapshotsOf(snapshot.source()).stream()
                .anyMatch(each -> each.record().isIdentified());
    }

    /** A later run of another tool must not hide that our own snapshots fail. */
    void warnOfOurFailures(Freshness ours, Instant since) {
        List<SnapshotSet> recent =
                ours.passed().stream()
                        .map(Freshness.Passed::set)
                        .filter(set -> set.newestStartAt().orElseThrow().isAfter(since))
                        .limit(Freshness.SHOWN)
                        .toList();
        SetFindings.failed(recent, Problem.Severity.WARNING).forEach(report::add);
    }

    /** Names the members whose snapshots have stopped, because a run is named after its newest. */
    Problem explained(Freshness result, Instant since) {
        Problem problem = result.problem();
        Optional<SnapshotSet> run =
                result.all().stream().findFirst().filter(set -> !SnapshotTool.isOurs(set));
        List<String> missed = run.map(set -> missed(set, since)).orElse(List.of());
        if (missed.isEmpty() || !problem.is(ProblemCode.STALE_SET, ProblemCode.NO_SET)) {
            return problem;
        }
        String hint =
                "%s took no recent snapshot of %s. Check the schedule, and run snapshot-all"
                        .formatted(
                                SnapshotTool.inWords(run.get().snapshots()),
                                String.join(", ", missed));
        return problem.withHint(hint);
    }

    private static List<String> missed(SnapshotSet run, Instant since) {
        return run.membersExpected().stream()
                .filter(member ->
                        run.partsOf(member).stream()
                                .noneMatch(part -> part.snapshot().startAt().isAfter(since)))
                .map(member -> run.etcd() + "/" + member)
                .toList();
    }
}
