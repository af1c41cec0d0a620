package sets;

import tags.OwnTags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import tags.Reason;
import report.Problem;
import report.Problem.Severity;
import tags.ProblemCode;
import account.Snapshot;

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
        pending.addAll(failed(sets, Severity.ERROR));
        pending.addAll(skewed);
        return pending;
    }

    /** The failed snapshots that no other has replaced. */
    public static List<Problem> failed(List<SnapshotSet> sets, Severity severity) {
        List<Problem> failed = new ArrayList<>();
        for (SnapshotSet set : sets) {
            for (SnapshotSet.Part part : set.parts()) {
                Snapshot snapshot = part.snapshot();
                if (snapshot.isFailed()) {
                    String summary = set.etcd() + "/" + part.member() + " of snapshot set " + set.set() + " failed. " + snapshot.whyFailed();
                    failed.add(new Problem(ProblemCode.SNAPSHOT_FAILED.word(), severity, snapshot.id(), summary, advice(snapshot)));
                }
            }
        }
        return failed;
    }

    /** For a denied key, EC2 says "Given key ID is not accessible", and not which (EBS User Guide, "Copy an Amazon EBS snapshot"). */
    public static String advice(Snapshot failed) {
        boolean isCopy = failed.tags().containsKey(OwnTags.COPY_OF);
        String command = isCopy ? "copy-snapshots" : "snapshot-all";
        if (!failed.stateMessage().matches("(?is).*\\b(key|kms)\\b.*")) {
            return "Run " + command + " again.";
        }
        String keys = isCopy ? "The KMS keys of both regions" : "The volume's KMS key";
        return keys + " must be enabled, and allowed by the key policy, the role and its permissions boundary. Then run " + command + " again.";
    }

    /** What cannot be snapshotted. */
    public static List<Problem> impossible(SnapshotPlan plan) {
        return plan.impossible().stream().map(source -> Problem.error(Reason.Code.NOT_READY, source.volume().id(),
                "EC2 cannot snapshot a volume in state " + source.volume().state(), "")).toList();
    }

    private static Problem pending(SnapshotSet set) {
        return Problem.error(ProblemCode.SNAPSHOT_NOT_COMPLETED, set.set(), set.etcd() + ": a snapshot is still pending",
                "to keep waiting, re-run with --set " + set.set() + " while it is pending");
    }

    private static Problem skewed(SnapshotSet set, Severity severity) {
        return new Problem(Reason.Code.SKEWED_SET.word(), severity, set.set(), set.etcd() + " of " + set.cluster()
                + ": snapshot start times are " + set.skew().toMillis() + " ms apart",
                "take a new snapshot set; if you restore this one, start the newest quorum first");
    }
}
