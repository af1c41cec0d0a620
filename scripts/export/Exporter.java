package scripts.export;

import aws.AwsFailure;

import change.ChangeMaker.ChangeResult;
import change.PlanExecution;
import change.PlanOptions;

import cluster.CommandWords;
import cluster.Plan;
import cluster.PlannedChange;

import command.Context;

import data.Workplace;

import etcd.PrivateFolder;

import image.Flaw;
import image.Inspected;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import scripts.export.Backup.Exported;
import scripts.export.ExportChoice.Chosen;

import store.BackupFiles;
import store.BackupStore;
import store.StoreAcl;
import store.StoreContents;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds a cluster's S3 backups, and with --export writes the newest data as a backup that
 * etcd-manager restores.
 */
public final class Exporter implements AutoCloseable {
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private static final List<String> KNOWN_ETCDS = List.of("main", "events", "cilium", "leases");

    private final Context ops;
    private final ExportOptions options;
    private final Workplace.ImageSource images;
    private final Supplier<String> cluster;
    private final List<Exported> exports = new ArrayList<>();
    private final Set<String> loggedBackups = new HashSet<>();
    private final KeptBackups keptBackups = new KeptBackups();

    /** The backup stores of the cluster, by etcd cluster. */
    private final Map<String, BackupStore> found = new TreeMap<>();

    /** Empty in an export from files to a folder, which makes no AWS calls. */
    private Optional<StoreContents> stateStore = Optional.empty();

    /**
     * @param cluster whose backup stores are read. Its name may be known only from the snapshots.
     */
    public Exporter(
            Context ops,
            ExportOptions options,
            Workplace.ImageSource images,
            Supplier<String> cluster) {
        this.ops = ops;
        this.options = options;
        this.images = images;
        this.cluster = cluster;
    }

    @Override
    public void close() {
        try {
            keptBackups.close();
        } catch (IOException left) {
            ops.say("WARNING: " + left.getMessage());
        }
    }

    private Path temporary() {
        return PrivateFolder.parent(ops.console().env());
    }

    public Workplace here() {
        return new Workplace(
                images,
                options.etcds.programs(ops.console().env()),
                temporary(),
                () -> ops.stop().isAsked(),
                ops::say);
    }

    /** Brings the data of a copy onto this machine. */
    public Copier copier() {
        return new Copier(here(), () -> ops.session().connection(), loggedBackups, keptBackups);
    }

    /**
     * The newest backups that etcd-manager has taken of the same etcd clusters; none where no state
     * store is named.
     */
    public List<Inspected> backups(List<Inspected> volumes) {
        StoredBackups stored = new StoredBackups(copier(), ops.report()::add);
        List<Inspected> backups = new ArrayList<>();
        for (BackupStore store : storesOf(volumes)) {
            backups.addAll(stored.newest(store, FoundCopy.of(volumes)));
        }
        return backups;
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
    public List<BackupPlace> findBackup(String name) {
        StoreContents contents =
                look(ops.scope().etcds().isEmpty() ? KNOWN_ETCDS : ops.scope().etcds());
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
                                List.of("list-snapshots", "--cluster", cluster.get()),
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
                options.stores.look(ops.session().connection(), env, cluster.get(), etcds);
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

    private String backupStoreUrl(String etcd) {
        return stateStore
                .map(contents -> contents.address(etcd))
                .orElseGet(() -> options.stores.address(ops.console().env(), cluster.get(), etcd));
    }

    /** Makes a backup for each etcd cluster, or plans it. */
    public Outcome export(CopyList ranking) {
        ExportChoice choice = ExportChoice.of(ranking, options.token);
        List<Problem> refusals = choice.refusals(options.token);
        if (!refusals.isEmpty()) {
            List<String> lines = new ArrayList<>();
            for (FoundCopy copy : choice.unclear()) {
                lines.add(ops.commands().same(List.of("--token", copy.copy().token())));
            }
            lines.forEach(ops.report()::next);
            throw ops.refuse(
                            refusals,
                            lines.isEmpty() ? ops.commands().same(List.of()) : lines.get(0))
                    .leavingDecision();
        }
        try {
            return options.isToS3() ? toS3(choice) : toFolder(choice);
        } catch (Flaw damaged) { // a look does not read every page
            List<String> read = new ArrayList<>();
            choice.newest().values().forEach(chosen -> read.add(chosen.copy().in().resource()));
            throw ops.refuse(
                    List.of(
                            Problem.error(
                                    ProblemCode.MEMBER_DAMAGED,
                                    read.stream().distinct().collect(Collectors.joining(" ")),
                                    damaged.getMessage())),
                    ops.commands().same(List.of("--deep")));
        } catch (IOException cannot) {
            throw cannotWrite(cannot);
        } catch (UncheckedIOException cannot) {
            throw cannotWrite(cannot.getCause());
        }
    }

    private Foreseen cannotWrite(IOException why) {
        List<String> places = new ArrayList<>(List.of(temporary().toString()));
        if (!options.isToS3()) {
            places.add(options.where);
        }
        return new Foreseen(
                Outcome.UNKNOWN,
                ProblemCode.EXPORT_FAILED,
                "writing the backup to " + options.where + ": " + why.getMessage(),
                "df -h " + CommandWords.quoted(places));
    }

    private Exported make(
            Chosen chosen, PrivateFolder folder, String store, Collection<String> taken)
            throws IOException {
        Exported exported = Exported.make(copier(), chosen, folder, store, taken);
        exported.newerBackup().ifPresent(backup -> ops.report().add(newer(backup, exported)));
        if (!exported.isWhole()) {
            ops.report().add(exported.behind());
        }
        return exported;
    }

    private Problem newer(FoundCopy backup, Exported exported) {
        String why =
                "the backup (revision %d) has later writes than the export of %s (revision %d)"
                        .formatted(
                                backup.copy().revision(),
                                exported.from().place(),
                                exported.revision());
        String url = backup.in().resource();
        return new Problem(
                ProblemCode.BACKUP_NEWER.word(),
                Problem.Severity.WARNING,
                url,
                why,
                restore(backup));
    }

    private Outcome toFolder(ExportChoice choice) throws IOException {
        for (Chosen chosen : choice.newest().values()) {
            String etcd = chosen.copy().etcd();
            Path store = Path.of(options.where).resolve(etcd).toAbsolutePath().normalize();
            Exported exported = writeInto(store, chosen);
            String name = exported.name();
            ops.say("Wrote backup " + name + " to " + store);
            told(exported);
            String there = backupStoreUrl(etcd) + "/" + name;
            if (exported.newerBackup().isPresent()) {
                // The older one would give up the writes in between.
                ops.report().next(restore(exported.newerBackup().get()));
            } else {
                List<String> places = List.of(store.resolve(name).toString(), there);
                ops.report()
                        .next(
                                "aws s3 cp --recursive "
                                        + CommandWords.quoted(places)
                                        + acl().option());
                ops.report().next(restore(etcd, there));
            }
        }
        return outcome();
    }

    /** The backup is made on the store's file system, so that it appears whole or not at all. */
    private Exported writeInto(Path store, Chosen chosen) throws IOException {
        Files.createDirectories(store, OWNER_ONLY);
        try (PrivateFolder folder = PrivateFolder.in(store)) {
            Exported exported = make(chosen, folder, "file://" + store, names(store));
            Files.move(
                    exported.files(),
                    store.resolve(exported.name()),
                    StandardCopyOption.ATOMIC_MOVE);
            return exported;
        }
    }

    private static Collection<String> names(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    /** The plan needs the data too, because a backup's name says whether it is whole. */
    private Outcome toS3(ExportChoice choice) throws IOException {
        Map<String, String> stores = new TreeMap<>();
        choice.newest().keySet().forEach(etcd -> stores.put(etcd, store(found.get(etcd), etcd)));
        try (PrivateFolder folder = PrivateFolder.in(temporary())) {
            Map<String, Exported> ready = new LinkedHashMap<>();
            for (Chosen chosen : choice.newest().values()) {
                String etcd = chosen.copy().etcd();
                List<String> taken =
                        found.containsKey(etcd) ? found.get(etcd).backups() : List.of();
                ready.put(etcd, make(chosen, folder, stores.get(etcd), taken));
            }
            return upload(ready);
        }
    }

    private Outcome upload(Map<String, Exported> ready) {
        List<PlannedChange> changes = new ArrayList<>();
        for (Exported exported : ready.values()) {
            changes.add(change(exported.from(), exported.url() + "/" + BackupFiles.DATA));
            changes.add(change(exported.from(), exported.url() + "/" + BackupFiles.META));
        }
        Plan now = new Plan(changes);
        PlanExecution execution = new PlanExecution(ops.report(), now, changes, ops::say);
        options.plan.check(now, ops.commands().same(List.of()));
        if (!options.plan.isYes()) {
            for (Exported exported : ready.values()) {
                exported.newerBackup().map(this::restore).ifPresent(ops.report()::next);
            }
            ops.report().next(ops.commands().same(PlanOptions.agreeingTo(now)));
            return Outcome.PLANNED;
        }
        Outcome written =
                execution.run(
                        ops.stop(), change -> write(ready.get(change.etcd()), change), left -> {});
        if (written != Outcome.DONE) {
            return written;
        }
        for (Exported exported : new TreeMap<>(ready).values()) {
            told(exported);
            String own = restore(exported.from().etcd(), exported.url());
            ops.report().next(exported.newerBackup().map(this::restore).orElse(own));
        }
        return outcome();
    }

    private ChangeResult write(Exported ready, PlannedChange change) {
        String url = change.resource();
        try {
            StoreWriter.add(
                    ops.session().connection(),
                    url,
                    ready.files().resolve(url.substring(url.lastIndexOf('/') + 1)),
                    acl());
            return new ChangeResult(url, false);
        } catch (AwsFailure failure) {
            if (failure.kind() == AwsFailure.Kind.DENIED) {
                String why = "The bucket may demand an ACL.";
                ops.report()
                        .add(Problem.warning(ProblemCode.EXPORT_FAILED, url, why, acl().hint()));
            }
            throw failure;
        } catch (IOException cannot) {
            throw new UncheckedIOException(cannot);
        }
    }

    private StoreAcl acl() {
        return StoreAcl.of(ops.console().env());
    }

    private static PlannedChange change(FoundCopy from, String url) {
        return new PlannedChange(
                PlannedChange.Action.PUT_OBJECT,
                url,
                url,
                from.etcd(),
                from.in().member().orElse(""),
                "EXPORTED",
                Map.of(),
                Map.of("from", from.place()));
    }

    /** A whole backup store may be named, or the state store that it lies in. */
    private String store(BackupStore own, String etcd) {
        String named = options.where.replaceFirst("/+$", "");
        if (own != null && (own.url() + "/").startsWith(named + "/")) {
            return own.url();
        }
        if (options.mayBeForeign) {
            return named + "/" + etcd;
        }
        if (own == null) {
            String why = "no cluster spec was found that names the backup store";
            throw ops.refuse(
                    List.of(Problem.error(ProblemCode.FOREIGN_STORE, named, why)),
                    ops.commands().same(List.of("--state-store", "s3://BUCKET")));
        }
        String why = "the cluster's backup store is " + own.url();
        ops.invocation().replace(options.where, own.url());
        throw ops.refuse(
                List.of(Problem.error(ProblemCode.FOREIGN_STORE, named, why)),
                ops.commands().same(List.of()));
    }

    /**
     * restore_backup checks that the nodes can read the backup. etcd-manager-ctl does not.
     *
     * @param url of a backup
     */
    private String restore(String etcd, String url) {
        int name = url.lastIndexOf('/') + 1;
        String store = url.substring(0, name - 1);
        return ops.commands()
                .onNodes(cluster.get(), etcd, "restore_backup", url.substring(name), store);
    }

    private String restore(FoundCopy backup) {
        return restore(backup.etcd(), backup.in().resource());
    }

    private void told(Exported exported) {
        exports.add(exported);
        ops.report()
                .add(
                        Problem.warning(
                                ProblemCode.RESTORE_REPLACES_DATA,
                                exported.from().etcd(),
                                "The command restore_backup replaces all data of %s, and loses every write after the backup. Do not run it on a healthy cluster."
                                        .formatted(exported.from().etcd()),
                                "To get back single objects, see runbooks/restore-objects.md"));
    }

    private Outcome outcome() {
        return exports.stream().allMatch(Exported::isWhole) ? Outcome.DONE : Outcome.PARTIAL;
    }

    /** The part of the report that says what was written. */
    public void fillExports(ObjectNode json) {
        if (options.isExporting()) {
            ArrayNode all = json.putArray("exports");
            exports.forEach(exported -> exported.fill(all.addObject()));
        }
    }

    /** The same for people. */
    public List<String> exportLines() {
        return exports.stream().map(exported -> "  " + exported.line()).toList();
    }
}
