package scripts.retention;

import account.Snapshot;

import aws.AwsFailure;

import cluster.CommandWords;

import command.Context;

import report.Problem;

import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.ProblemCode;

import java.util.List;

/** Adds the counts of a decision, and the notes that explain it, to the report. */
public record RetentionReport(Context ops, Retention retention) {
    public void addCounts() {
        int snapshots = retention.deleted().values().stream().mapToInt(List::size).sum();
        ops.report().count("sets_kept", retention.kept().size());
        ops.report().count("sets_to_delete", retention.notKept().size());
        ops.report().count("snapshots_to_delete", snapshots);
    }

    public void addNotes() {
        for (String set : retention.kept().keySet()) {
            String why =
                    "snapshot set "
                            + set
                            + " is kept: "
                            + String.join("; ", retention.reasonsFor(set));
            ops.report().add(Problem.note(ProblemCode.SET_KEPT, set, why, ""));
        }
        if (!retention.notKept().isEmpty()) {
            ProblemCode code = ProblemCode.GONE_FOR_GOOD;
            ops.report().add(Problem.note(code, "", code.sentence(), code.remedy()));
        }
        if (isRefusedOnlyAsStale() && !retention.deleted().isEmpty()) {
            offerLongerMaxAge();
        }
    }

    private boolean isRefusedOnlyAsStale() {
        List<Problem> refusals = retention.refusals();
        return !refusals.isEmpty() && refusals.stream().allMatch(p -> p.is(ProblemCode.STALE_SET));
    }

    /** At the region's quota, no new set can end this refusal until something is deleted. */
    private void offerLongerMaxAge() {
        List<Snapshot> snapshots =
                retention.sets().values().stream().flatMap(List::stream).toList();
        List<SnapshotSet> sets = SnapshotSets.of(ops.namedCluster(), snapshots);
        String maxAge = CommandWords.quoted(SnapshotSets.maxAgeAllowing(sets, ops.now()));
        String command = ops.commands().without("--yes", "--plan", "--max-age") + " " + maxAge;
        String what =
                "If new snapshots fail with "
                        + AwsFailure.SNAPSHOT_QUOTA
                        + ", pruning can make room. It deletes older backups although "
                        + "there is no recent one.";
        String hint = "Only in that case, review this plan: " + command;
        ops.report().add(Problem.note(ProblemCode.STALE_SET, "", what, hint));
    }
}
