package report;

import cluster.EtcdCluster;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Verdict;

import sets.SnapshotSet;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** A report in one line, for a chat: the verdict, the cluster, the counts and the next step. */
public final class ReportLine {
    private static final int MOST = 8;

    private ReportLine() {}

    public static String of(Report report) {
        String where = ReportView.answeredFor(report);
        StringBuilder line =
                new StringBuilder(report.outcome().word().toUpperCase(Locale.ROOT))
                        .append(' ')
                        .append(where.isEmpty() ? report.command() : where);
        List<String> counts = counts(report);
        if (!counts.isEmpty()) {
            int more = counts.size() - MOST;
            line.append(": ")
                    .append(String.join(", ", counts.subList(0, Math.min(MOST, counts.size()))));
            line.append(more > 0 ? " and " + more + " more" : "");
        }
        if (counts.isEmpty()) {
            report.failure().ifPresent(why -> line.append(": ").append(why.summary()));
        }
        report.qualifier().ifPresent(words -> line.append("; ").append(words));
        report.problems().stream()
                .filter(problem -> problem.is(ProblemCode.SET_REUSED))
                .findFirst()
                .ifPresent(reused -> line.append("; ").append(reused.summary()));
        List<String> dangers = report.dangers().stream().map(Problem::code).distinct().toList();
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

    /** Of many clusters only what is wrong. */
    private static List<String> counts(Report report) {
        boolean areMany = report.clusters().size() > 1;
        List<String> counts = new ArrayList<>();
        for (SnapshotSet set : report.sets().all()) {
            if (!areMany || set.verdict() != SnapshotSet.Verdict.RESTORABLE) {
                counts.add(set.etcd() + " " + set.verdict().word());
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
