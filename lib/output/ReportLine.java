package output;

import cluster.EtcdCluster;
import cluster.Verdict;

import report.Problem;

import sets.SnapshotSet;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A report in one line, for a chat: the verdict, the cluster, the counts and the next step. */
public final class ReportLine {
    private static final int MOST = 8;

    private ReportLine() {}

    public static String of(EtcdReport report) {
        String where = ReportView.answeredFor(report);
        StringBuilder line =
                new StringBuilder(report.outcome().word().toUpperCase(Locale.ROOT))
                        .append(' ')
                        .append(where.isEmpty() ? report.command() : where);
        List<String> counts = counts(report);
        if (counts.isEmpty()) {
            failure(report).ifPresent(why -> line.append(": ").append(why.summary()));
        } else {
            line.append(": ").append(atMost(counts));
        }
        List<String> reasons = report.check().reasons();
        if (!reasons.isEmpty()) {
            line.append("; error: ").append(atMost(reasons));
        } else {
            report.qualifier().ifPresent(words -> line.append("; ").append(words));
        }
        report.problems().stream()
                .filter(problem -> problem.is(ProblemCode.SET_REUSED) && !problem.isError())
                .findFirst()
                .ifPresent(reused -> line.append("; ").append(reused.summary()));
        List<String> dangers =
                report.dangers().stream()
                        .filter(danger -> reasons.isEmpty() || !danger.isError())
                        .map(Problem::code)
                        .distinct()
                        .toList();
        if (!dangers.isEmpty()) {
            line.append("; warning: ").append(String.join(", ", dangers));
        }
        RecoveryView.inOneLine(report).ifPresent(words -> line.append("; ").append(words));
        if (report.danger().isPresent()) {
            line.append("; do not run kops update, kops reconcile or terraform apply");
        }
        report.next().stream()
                .filter(next -> !report.undo().contains(next))
                .findFirst()
                .ifPresent(next -> line.append("; next: ").append(next));
        return line.toString();
    }

    private static String atMost(List<String> items) {
        int more = items.size() - MOST;
        String shown = String.join(", ", items.subList(0, Math.min(MOST, items.size())));
        return more > 0 ? shown + " and " + more + " more" : shown;
    }

    private static Optional<Problem> failure(EtcdReport report) {
        return report.check().failures().stream()
                .map(CheckResult.Failure::problem)
                .findFirst()
                .or(report::failure);
    }

    /** Of many clusters only what is wrong. */
    private static List<String> counts(EtcdReport report) {
        boolean areMany = report.clusters().size() > 1;
        // The status of a snapshot set does not say why a check has failed, as when it is too old.
        boolean showsSets = report.check().failures().isEmpty();
        List<String> counts = new ArrayList<>();
        for (SnapshotSet set : report.sets().all()) {
            if (showsSets && (!areMany || set.verdict() != SnapshotSet.Verdict.RESTORABLE)) {
                String cluster = areMany ? set.cluster() + " " : "";
                counts.add(cluster + set.etcd() + " " + set.verdict().word());
            }
        }
        if (!counts.isEmpty()) {
            return counts;
        }
        List<EtcdCluster> worstFirst = new ArrayList<>(report.status().all());
        if (areMany) {
            worstFirst.sort(Comparator.comparing(EtcdCluster::verdict).reversed());
        }
        for (EtcdCluster etcd : worstFirst) {
            if (!areMany || etcd.verdict() != Verdict.HEALTHY) {
                String members =
                        etcd.membersExpected().isEmpty()
                                ? "has no usable volume"
                                : etcd.counted() + " of " + etcd.membersExpected().size();
                counts.add((areMany ? etcd.cluster() + " " : "") + etcd.etcd() + " " + members);
            }
        }
        return counts;
    }
}
