package store;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import cluster.CommandWords;
import cluster.Plural;
import cluster.Times;
import report.Problem;
import report.Problem.Severity;
import tags.ProblemCode;

/** What a backup store means for the volumes of its etcd cluster. */
public final class BackupFindings {
    /** etcd-manager takes a backup every 15 minutes, so something has kept it from that. */
    private static final Duration OLD = Duration.ofDays(1);

    private BackupFindings() {
    }

    /**
     * The problems of the control files. An error would cost the data of restored volumes, whatever these hold.
     */
    public static List<Problem> dangers(BackupStore store) {
        List<Problem> dangers = new ArrayList<>();
        String marker = store.markerUrl();
        String write = store.markerFile().writeCommand(marker);
        if (store.marker() == BackupStore.Marker.MISSING) {
            dangers.add(Problem.error(ProblemCode.MARKER_MISSING, store.etcd(), marker
                    + " is missing. Without it, etcd-manager creates a new cluster and moves the data on every volume to data-trashcan",
                    write));
        } else if (store.marker() == BackupStore.Marker.EMPTY) {
            dangers.add(Problem.warning(ProblemCode.MARKER_EMPTY, store.etcd(), marker
                    + " is empty. etcd keeps running, but etcd-manager does not take backups, restore them or replace members", write));
        }
        for (String backup : store.waiting()) {
            dangers.add(Problem.error(ProblemCode.COMMAND_WAITING, store.etcd(),
                    "a command is pending in " + store.url() + "/control/ to restore backup " + backup
                            + ". It overwrites the data on the volumes and may already have started. If it is unwanted, cancel_restore"
                            + " stops etcd on every node and then deletes it",
                    deletion(store, backup)));
        }
        return dangers;
    }

    /** A wrong store looks like a deleted cluster: kops deletes the backups too (v1.36.2, vfsclientset, DeleteAllClusterState). */
    static Problem clusterAbsent(String stateStore, String cluster, Severity severity) {
        return new Problem(ProblemCode.STORE_UNREAD.word(), severity, stateStore,
                "The state store " + stateStore + " does not contain the cluster " + cluster + ", so etcd-manager's files were not"
                        + " checked. Set --state-store or KOPS_STATE_STORE to the cluster's own bucket and prefix, without the cluster's"
                        + " name. If your clusters have different state stores, check each with --cluster and its own --state-store."
                        + " If the cluster was deleted, do not run kops update yet, and see runbooks/cluster-deleted.md",
                "kops get clusters --state " + CommandWords.quoted(stateStore));
    }

    /**
     * A leader that has read the command keeps it in memory, and has moved the data of all members away before it reads the
     * backup (etcd-manager v3.0.20260707, controller.go, run). A leader without the command then opens an empty etcd to clients.
     */
    private static String deletion(BackupStore store, String backup) {
        String etcd = store.etcd().equals("main") ? "" : "ETCD=" + CommandWords.quoted(store.etcd()) + " ";
        return etcd + "sh runbooks/commands.sh cancel_restore " + CommandWords.quoted(backup);
    }

    /** How many backups there are and how old the newest is, with what the spec wants. */
    public static Problem backups(BackupStore store, Instant now) {
        String spec = store.members() == 0 ? "no spec"
                : "the spec requires " + Plural.of(store.members(), "member") + " on etcd " + store.version();
        String backups = store.newest().map(newest -> Plural.of(store.backups().size(), "backup") + ", the latest is " + newest
                + store.newestAt().map(at -> ", " + age(at, now) + " old").orElse("") + laterExport(store)).orElse("no backups");
        boolean isOld = store.newestAt().filter(now.minus(OLD)::isAfter).isPresent();
        return new Problem(ProblemCode.BACKUPS.word(), isOld ? Severity.WARNING : Severity.NOTE, store.etcd(), store.url()
                + " has " + backups
                + "; " + spec,
                store.newest().isEmpty() ? "" : managerCommand(store) + " list-backups");
    }

    static String managerCommand(BackupStore store) {
        return "etcd-manager-ctl --backup-store=" + CommandWords.quoted(store.url());
    }

    /**
     * The newest of the ways back for an etcd cluster that lost its quorum.
     *
     * @param survivor a member whose own volume is left. EC2 does not show whether the member ran until the loss
     * @param set      the newest restorable set of snapshots, with its time
     */
    public static Optional<Problem> newestWay(BackupStore store, Optional<String> survivor, Optional<String> set,
                                              Optional<Instant> setAt, Instant now) {
        Optional<Instant> backupAt = store.newestAt();
        boolean isBackup = backupAt.filter(at -> setAt.filter(at::isBefore).isEmpty()).isPresent();
        Optional<String> copy = isBackup ? backupAt.map(at -> "S3 backup " + store.newest().orElseThrow() + ", " + age(at, now)
                + " old") : setAt.map(at -> "snapshot set " + set.orElse("") + ", " + age(at, now) + " old");
        return survivor.map(member -> "the volume of member " + member + ", if that member was up until quorum was lost"
                + copy.map(other -> ". Otherwise it is " + other).orElse("")).or(() -> copy)
                .map(way -> Problem.note(ProblemCode.NEWEST_WAY_BACK, store.etcd(),
                        "the most recent recovery option is " + way + laterExport(store), ProblemCode.NEWEST_WAY_BACK.remedy()));
    }

    private static String laterExport(BackupStore store) {
        return store.backups().stream().reduce((older, newer) -> newer).filter(last -> !store.newest().orElseThrow().equals(last))
                .map(export -> ". The export " + export + " may be newer or older; recover compares them").orElse("");
    }

    private static String age(Instant at, Instant now) {
        return Times.inWords(Duration.between(at, now));
    }
}
