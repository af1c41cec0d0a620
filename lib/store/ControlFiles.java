package store;

import aws.Connection;

import report.Problem;
import report.Problem.Severity;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What both checks ask of a backup store: whether etcd-manager will keep the data that it has. */
public final class ControlFiles {
    private ControlFiles() {}

    /**
     * Only a lifecycle rule that does no harm within 30 days is a warning.
     *
     * @param unformed the etcd clusters that have never had data. etcd-manager forms one only while
     *     etcd-cluster-created is missing, so nobody must be told to write that file
     */
    public static List<Problem> check(
            Connection connection, StoreContents contents, Instant now, Set<String> unformed) {
        List<BackupStore> stores =
                contents.backups().stream()
                        .filter(store -> isManaged(contents.spec(), store.etcd()))
                        .filter(store -> !unformed.contains(store.etcd()))
                        .toList();
        List<Problem> problems = new ArrayList<>();
        for (BackupStore store : stores) {
            BackupFindings.dangers(store, Severity.ERROR)
                    .forEach(danger -> problems.add(danger.asError()));
            // A damaged file is reported as unread.
            if (store.members() == 0 && contents.damage().isEmpty()) {
                problems.add(withoutSpec(store));
            }
        }
        problems.addAll(Lifecycles.dangers(connection, stores, now, Severity.ERROR));
        return problems;
    }

    /** The controller then returns early (etcd-manager v3.0.20260707, controller.go, run). */
    private static Problem withoutSpec(BackupStore store) {
        return Problem.error(
                ProblemCode.BACKUPS,
                store.etcd(),
                store.url() + " has no spec, so etcd-manager neither takes nor restores backups",
                "write it as in runbooks/restore-troubleshooting.md, State store problems");
    }

    /** The volumes of an etcd cluster can outlast its removal from the spec. */
    private static boolean isManaged(ClusterSpec spec, String etcd) {
        boolean isInSpec = spec.members().isEmpty() || spec.members().containsKey(etcd);
        return isInSpec && !spec.unmanaged().contains(etcd);
    }
}
