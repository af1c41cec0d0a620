package sets;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import cluster.Reason;
import cluster.Problem;
import cluster.Problem.Severity;
import cluster.ProblemCode;

/** What speaks against sets that were just taken. With an error, a set is less than what was asked for. */
public final class SetFindings {
    /** Calls that are made side by side are well below a second apart. */
    private static final Duration USUAL_SKEW = Duration.ofSeconds(10);

    private SetFindings() {
    }

    /**
     * @param areAwaited whether every snapshot should be completed by now
     * @param maxSkew    how far the members' moments may be apart; without it, an unusual skew is a warning
     */
    public static List<Problem> of(List<SnapshotSet> sets, boolean areAwaited, Optional<Duration> maxSkew) {
        List<Problem> pending = new ArrayList<>();
        List<Problem> skewed = new ArrayList<>();
        Severity ofSkew = maxSkew.isPresent() ? Severity.ERROR : Severity.WARNING;
        for (SnapshotSet set : sets) {
            if (areAwaited && set.verdict() == SnapshotSet.Verdict.PENDING) {
                pending.add(pending(set));
            }
            if (set.skew().compareTo(maxSkew.orElse(USUAL_SKEW)) > 0) {
                skewed.add(skewed(set, ofSkew));
            }
        }
        pending.addAll(skewed);
        return pending;
    }

    /** What cannot be snapshotted. */
    public static List<Problem> impossible(SnapshotPlan plan) {
        return plan.impossible().stream().map(source -> Problem.error(Reason.Code.NOT_READY, source.volume().id(),
                "EC2 cannot snapshot a volume in state " + source.volume().state(), "")).toList();
    }

    private static Problem pending(SnapshotSet set) {
        return Problem.error(ProblemCode.SNAPSHOT_NOT_COMPLETED, set.set(), set.etcd() + ": a snapshot is still pending",
                "to keep waiting, re-run with --set " + set.set());
    }

    private static Problem skewed(SnapshotSet set, Severity severity) {
        return new Problem(Reason.Code.SKEWED_SET.word(), severity, set.set(), set.etcd() + " of " + set.cluster()
                + ": snapshot start times are " + set.skew().toMillis() + " ms apart",
                "take a new snapshot set; if you restore this one, start the newest quorum first");
    }
}
