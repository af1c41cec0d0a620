package scripts.backups;

import command.Context;

import data.Workplace;

import image.Inspected;
import image.Judged;
import image.SnapshotReader;

import report.Foreseen;
import report.Problem;

import restoretest.Proof;
import restoretest.StartOptions;

import sets.SnapshotSet;

import tags.ProblemCode;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Starts a real etcd for each member of a snapshot set, and reports every member that fails. */
public final class RestoreTests {
    private final Context ops;
    private final StartOptions start;
    private final Workplace workplace;
    private final Set<SnapshotSet> failed = new HashSet<>();

    public RestoreTests(Context ops, StartOptions start, Workplace workplace) {
        this.ops = ops;
        this.start = start;
        this.workplace = workplace;
    }

    /** The snapshot sets from which no quorum has started. */
    public Set<SnapshotSet> failed() {
        return Set.copyOf(failed);
    }

    /** Trouble on this machine does not end the check, so that the metrics show it. */
    public void run(SnapshotSet set) {
        List<Inspected> read =
                SnapshotReader.read(
                        ops.session().connection(),
                        set.snapshots(),
                        false,
                        Integer.MAX_VALUE,
                        ops.console());
        Judged data = Judged.ofSet(set.etcd(), read);
        try {
            StartOptions.Asked asked = new StartOptions.Asked(set.cluster(), set.set(), data);
            report(set, start.prove(asked, workplace, ops.report()));
        } catch (Foreseen cannot) {
            ops.report().add(cannot.problem());
            ops.report().next(cannot.tryCommand());
            ops.console().error(cannot.getMessage(), cannot.tryCommand());
        }
    }

    private void report(SnapshotSet set, Proof proof) {
        if (!proof.isProved()) {
            failed.add(set);
        } else if (!proof.isWhole()) {
            String summary =
                    "%s of %s: not every member starts from this snapshot set"
                            .formatted(set.etcd(), set.cluster());
            ops.report().add(Problem.error(ProblemCode.MEMBER_DAMAGED, set.set(), summary));
        }
        // The data has it, so the cluster itself refused writes when the snapshots were taken.
        ops.report().raiseToErrors(problem -> problem.is(ProblemCode.ALARM_ACTIVE));
    }
}
