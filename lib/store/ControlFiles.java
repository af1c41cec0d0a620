package store;

import report.Problem;
import report.Problem.Severity;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What both checks ask of a backup store: whether etcd-manager will keep the data that it has. */
public final class ControlFiles {
    private ControlFiles() {}

    /** Only archived backups, and an expiry in more than 30 days, are warnings. */
    public static List<Problem> check(StoreContents contents, BackupStore store, Instant now) {
        if (!isManaged(contents.spec(), store.etcd())) {
            return List.of();
        }
        List<Problem> problems = new ArrayList<>();
        BackupFindings.dangers(store)
                .forEach(danger -> problems.add(withCaution(danger, store).asError()));
        MarkerFile.danger(store, now, Severity.ERROR).ifPresent(problems::add);
        if (store.members() == 0 && !maySpecBeDamaged(contents)) {
            problems.add(withoutSpec(store));
        }
        archived(store).ifPresent(problems::add);
        return problems;
    }

    /** With the file, etcd-manager never forms a cluster that is only slow to start. */
    private static Problem withCaution(Problem danger, BackupStore store) {
        boolean mayBeNew = danger.is(ProblemCode.MARKER_MISSING) && store.backups().isEmpty();
        return mayBeNew
                ? danger.withHint("only if this etcd cluster has ever served: " + danger.hint())
                : danger;
    }

    /** A damaged file is reported as unread. */
    private static boolean maySpecBeDamaged(StoreContents contents) {
        return contents.damage().stream()
                .anyMatch(file -> !file.resource().endsWith(BackupStore.MARKER));
    }

    /**
     * etcd-manager has moved the data of all members away before it finds that it cannot read such
     * a backup (v3.0.20260707, pkg/controller/restore.go). The latest backup has its own code.
     */
    private static Optional<Problem> archived(BackupStore store) {

        String summary =
                "Backups up to %s are in Glacier. etcd-manager cannot read them there, and a"
                        + " restore moves every member's data aside before it fails";
        return store.periodic().stream()
                .skip(1)
                .filter(name -> store.files().get(name).isArchived())
                .findFirst()
                .map(name ->
                        Problem.warning(
                                ProblemCode.BACKUPS_ARCHIVED,
                                store.etcd(),
                                summary.formatted(name)));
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
