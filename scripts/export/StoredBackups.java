package scripts.export;

import aws.AwsFailure;

import command.Context;

import data.OpenedBackup;

import etcd.PrivateFolder;

import history.RecordSource;

import image.DatabaseFile;
import image.Flaw;
import image.Inspected;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import store.BackupFiles;
import store.BackupStore;
import store.StoreContents;

import tags.EtcdTag;
import tags.ProblemCode;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds a cluster's S3 backups in its state store, and reads the newest ones. */
public final class StoredBackups {

    /** Each is downloaded whole. */
    private static final int MOST_EXPORTS = 3;

    private final Context ops;
    private final ExportOptions options;
    private final String cluster;
    private final Copier copier;

    /** The backup stores of the cluster, by etcd cluster. */
    private final Map<String, BackupStore> found = new TreeMap<>();

    /** Empty in an export from files to a folder, which makes no AWS calls. */
    private Optional<StoreContents> stateStore = Optional.empty();

    public StoredBackups(Context ops, ExportOptions options, String cluster, Copier copier) {
        this.ops = ops;
        this.options = options;
        this.cluster = cluster;
        this.copier = copier;
    }

    String cluster() {
        return cluster;
    }

    /** Empty unless an earlier search has found it, and a cluster spec too. */
    Optional<BackupStore> storeOf(String etcd) {
        return Optional.ofNullable(found.get(etcd));
    }

    /** The backup stores of the etcd clusters to which these copies belong. */
    public List<BackupStore> storesOf(List<Inspected> copies) {
        StoreContents contents =
                look(
                        FoundCopy.of(copies).stream()
                                .map(FoundCopy::etcd)
                                .collect(Collectors.toSet()));
        return contents.spec().members().isEmpty() ? List.of() : contents.backups();
    }

    /** The backup of this name, in each etcd cluster that has one. */
    public List<BackupPlace> find(String name) {
        StoreContents contents =
                look(ops.scope().etcds().isEmpty() ? EtcdTag.KNOWN_ETCDS : ops.scope().etcds());
        List<BackupPlace> places = new ArrayList<>();
        for (BackupStore store : contents.backups()) {
            if (store.backups().contains(name)) {
                BackupFiles files = store.files().get(name);
                if (files.isArchived()) {
                    Problem archived = files.archivedProblem(Problem.Severity.ERROR);
                    throw ops.refuse(List.of(archived), archived.hint());
                }
                places.add(
                        new BackupPlace(
                                files.url(), Optional.of(store.etcd()), BackupStore.time(name)));
            }
        }
        if (places.isEmpty()) {
            throw missingBackup(name, contents);
        }
        return places;
    }

    private Foreseen missingBackup(String name, StoreContents contents) {
        if (contents.url().isEmpty()) {
            return ops.refuse(
                    List.of(
                            Problem.error(
                                    ProblemCode.NO_SNAPSHOT,
                                    name,
                                    "a backup is found only with a state store")),
                    ops.commands().same(List.of("--state-store", "s3://BUCKET")));
        }
        if (contents.entries().stream().anyMatch(entry -> entry.failure().isPresent())) {
            return new Foreseen(
                    Outcome.UNKNOWN,
                    ProblemCode.BACKUP_UNREAD,
                    "cannot look for the backup: " + contents.problems().get(0).summary(),
                    ops.commands().same(List.of()));
        }
        String why =
                "the state store has no such backup. etcd-manager deletes most backups after an hour";
        return ops.refuse(
                List.of(Problem.error(ProblemCode.NO_SNAPSHOT, name, why)),
                ops.commands()
                        .of(
                                List.of("list-snapshots", "--cluster", cluster),
                                options.stores.again()));
    }

    private StoreContents look(Collection<String> etcds) {
        if (stateStore.filter(known -> known.covers(etcds)).isPresent()) {
            return stateStore.get().only(etcds);
        }
        Map<String, String> env = new HashMap<>(ops.console().env());
        if (options.isToS3()) {
            env.putIfAbsent(
                    "KOPS_STATE_STORE", options.where.replaceFirst("^(s3://[^/]+).*", "$1"));
        }
        StoreContents contents =
                options.stores.look(ops.session().connection(), env, cluster, etcds);
        stateStore = Optional.of(contents);
        List<Problem> problems = new ArrayList<>(contents.problems());
        if (options.stores.named(ops.console().env()).isEmpty()) {
            // The export's bucket was only a guess, and need not contain the cluster.
            problems.removeIf(problem -> problem.severity() == Problem.Severity.WARNING);
        }
        problems.forEach(ops.report()::add);
        if (!contents.spec().members().isEmpty()) {
            contents.backups().forEach(store -> found.put(store.etcd(), store));
        }
        return contents;
    }

    String backupStoreUrl(String etcd) {
        return stateStore
                .map(contents -> contents.address(etcd))
                .orElseGet(() -> options.stores.address(ops.console().env(), cluster, etcd));
    }

    /** The newest backups of the volumes' etcd clusters. Empty if no state store is named. */
    public List<Inspected> newest(List<Inspected> volumes) {
        List<Inspected> backups = new ArrayList<>();
        for (BackupStore store : storesOf(volumes)) {
            backups.addAll(newest(store, FoundCopy.of(volumes)));
        }
        return backups;
    }

    /**
     * Reads etcd-manager's newest backup, and the last exports and kept copies from after it. If
     * they belong to an etcd cluster that replaced the one on the volumes, the same from before
     * that are read too.
     *
     * @param volumes the copies on the volumes, the newest first
     */
    private List<Inspected> newest(BackupStore store, List<FoundCopy> volumes) {
        List<FoundCopy> own =
                volumes.stream().filter(copy -> copy.etcd().equals(store.etcd())).toList();
        List<Inspected> backups = new ArrayList<>();
        List<String> newest = newestUntil(store, Instant.MAX);
        newest.forEach(name -> read(store, name, own).ifPresent(backups::add));
        if (own.isEmpty() || backups.stream().anyMatch(backup -> isOfAny(own, backup))) {
            return backups;
        }
        newestUntil(store, own.get(0).writtenAt()).stream()
                .filter(name -> !newest.contains(name))
                .forEach(name -> read(store, name, own).ifPresent(backups::add));
        return backups;
    }

    /** An export or a kept copy can have a later name and older data. */
    private static List<String> newestUntil(BackupStore all, Instant last) {
        BackupStore store =
                all.without(name -> BackupStore.time(name).filter(last::isBefore).isPresent());
        Optional<String> periodic = store.periodic().stream().findFirst();
        List<String> names = store.backups();
        int first = periodic.map(names::indexOf).orElse(-1) + 1;
        List<String> later =
                names.subList(Math.max(first, names.size() - MOST_EXPORTS), names.size());
        return Stream.concat(periodic.stream(), later.stream()).toList();
    }

    private static boolean isOfAny(List<FoundCopy> volumes, Inspected backup) {
        String cluster = backup.data().cluster();
        return volumes.stream().anyMatch(copy -> copy.cluster().equals(cluster));
    }

    private Optional<Inspected> read(BackupStore store, String name, List<FoundCopy> volumes) {
        String url = store.url() + "/" + name;
        try (PrivateFolder folder = PrivateFolder.in(copier.here().folder())) {
            OpenedBackup opened = copier.open(url, folder.path());
            BackupPlace place =
                    new BackupPlace(url, Optional.of(store.etcd()), BackupStore.time(name));
            DatabaseFile contents = opened.verify();
            RecordSource records = copier.keep(opened, folder.path());
            return Optional.of(place.with(contents, records, "", volumes));
        } catch (Flaw damaged) {
            ops.report()
                    .add(Problem.warning(ProblemCode.BACKUP_DAMAGED, url, damaged.getMessage()));
        } catch (AwsFailure | IOException cannot) {
            ops.report()
                    .add(
                            Problem.note(
                                    ProblemCode.STORE_UNREAD,
                                    url,
                                    cannot.getMessage(),
                                    cannot instanceof AwsFailure failure
                                            ? failure.advice(ProblemCode.STORE_UNREAD.remedy())
                                            : ""));
        }
        return Optional.empty();
    }
}
