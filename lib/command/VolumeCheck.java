package command;

import cluster.EtcdCluster;
import cluster.NewEtcd;
import cluster.Verdict;

import output.EtcdReport;
import output.StatusSection;

import report.Outcome;
import report.Problem;

import store.BackupStore;
import store.ControlFiles;
import store.StoreContents;

import tags.ProblemCode;
import tags.Reason;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * What both verify commands check of one cluster: its volumes, and etcd-manager's control files.
 */
public record VolumeCheck(Context ops, ClusterState state) {
    /** The state store, with only the selected etcd clusters. */
    public StoreContents store() {
        Set<String> selected = ops.scope().etcds();
        return selected.isEmpty() ? state.store() : state.store().only(selected);
    }

    /**
     * Returns the status of each selected etcd cluster. Call it before snapshot sets are checked,
     * because a skipped one has the code NEWEST_SET too.
     */
    public List<EtcdCluster> checkVolumes() {
        EtcdReport report = ops.report();
        List<EtcdCluster> etcds = ops.loader().judge(state.index(), state.cluster());
        // A start of these volumes would lose the writes that the warning names.
        report.raiseToErrors(problem -> problem.is(ProblemCode.NEWEST_SET) && problem.isDanger());
        for (EtcdCluster etcd : etcds) {
            report.raiseToErrors(
                    problem -> isOfUnfitMember(problem, etcd) || isOfRival(problem, etcd));
            if (etcd.anew() == EtcdCluster.Anew.UNTOLD) {
                report.restate(this::withConfirmation);
            }
        }
        return etcds;
    }

    /** It is no next command, because pasting it unread would hide that the volumes are blank. */
    private Problem withConfirmation(Problem problem) {
        if (!problem.hint().equals(ProblemCode.MADE_ANEW.remedy())) {
            return problem;
        }
        return problem.withHint(
                problem.hint() + ops.commands().howToConfirm(state.cluster(), ops.now()));
    }

    /** A member that still runs is counted, but would not start again from this data. */
    private static boolean isOfUnfitMember(Problem problem, EtcdCluster etcd) {
        return problem.is(Reason.Code.DATA_UNFIT)
                && etcd.volumes().stream()
                        .anyMatch(volume -> volume.id().equals(problem.resource()));
    }

    /** If every member has a usable volume, it is one of the other volumes that fails the check. */
    private static boolean isOfRival(Problem problem, EtcdCluster etcd) {
        boolean isUnexplained =
                etcd.verdict() != Verdict.HEALTHY && etcd.counted() == etcd.members().size();
        return isUnexplained
                && problem.severity() == Problem.Severity.WARNING
                && etcd.claims().stream()
                        .anyMatch(claim -> claim.volume().id().equals(problem.resource()));
    }

    /** Checks whether etcd-manager will keep the data that it has. */
    public void checkControlFiles() {
        StoreContents contents = store();
        EtcdReport report = ops.report();
        contents.problems().forEach(report::add);
        for (BackupStore store : contents.backups()) {
            if (!isUnformed(store)) {
                List<Problem> problems = ControlFiles.check(contents, store, ops.now());
                report.about(state.cluster(), store.etcd(), () -> problems.forEach(report::add));
            }
        }
    }

    /**
     * Whether nothing shows that the etcd cluster has ever had data. etcd-manager forms it only
     * while etcd-cluster-created is missing, so nobody must be told to write that file.
     */
    private boolean isUnformed(BackupStore store) {
        return store.marker() == BackupStore.Marker.MISSING
                && store.backups().isEmpty()
                && store.waiting().isEmpty()
                && NewEtcd.mayBeUnformed(state.index(), state.cluster(), store.etcd(), ops.now());
    }

    /** The outcome of a check is no better than this. */
    public static Outcome worst(List<EtcdCluster> etcds) {
        return etcds.stream()
                .map(EtcdCluster::verdict)
                .max(Comparator.naturalOrder())
                .map(StatusSection::outcomeOf)
                .orElse(Outcome.HEALTHY);
    }
}
