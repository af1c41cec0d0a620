package scripts.export;

import aws.AwsFailure;

import change.ChangeMaker.ChangeResult;
import change.PlanExecution;
import change.PlanOptions;

import cluster.CommandWords;
import cluster.Plan;
import cluster.PlannedChange;

import command.Context;

import etcd.PrivateFolder;

import image.Flaw;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import scripts.export.Backup.Exported;
import scripts.export.ExportChoice.Chosen;

import store.BackupFiles;
import store.BackupStore;
import store.StoreAcl;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the newest data as a backup that etcd-manager restores, to a folder or to S3. */
public final class Exporter {
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Context ops;
    private final ExportOptions options;
    private final StoredBackups stored;
    private final Copier copier;
    private final List<Exported> exports = new ArrayList<>();

    public Exporter(Context ops, ExportOptions options, StoredBackups stored, Copier copier) {
        this.ops = ops;
        this.options = options;
        this.stored = stored;
        this.copier = copier;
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
        List<String> places = new ArrayList<>(List.of(copier.here().folder().toString()));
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
        Exported exported = Exported.make(copier, chosen, folder, store, taken);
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
        return Problem.warning(ProblemCode.BACKUP_NEWER, url, why, restore(backup));
    }

    private Outcome toFolder(ExportChoice choice) throws IOException {
        for (Chosen chosen : choice.newest().values()) {
            String etcd = chosen.copy().etcd();
            Path store = Path.of(options.where).resolve(etcd).toAbsolutePath().normalize();
            Exported exported = writeInto(store, chosen);
            String name = exported.name();
            ops.say("Wrote backup " + name + " to " + store);
            told(exported);
            String there = stored.backupStoreUrl(etcd) + "/" + name;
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
        choice.newest().keySet().forEach(etcd -> stores.put(etcd, store(etcd)));
        try (PrivateFolder folder = PrivateFolder.in(copier.here().folder())) {
            Map<String, Exported> ready = new LinkedHashMap<>();
            for (Chosen chosen : choice.newest().values()) {
                String etcd = chosen.copy().etcd();
                List<String> taken =
                        stored.storeOf(etcd).map(BackupStore::backups).orElse(List.of());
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
    private String store(String etcd) {
        Optional<String> own = stored.storeOf(etcd).map(BackupStore::url);
        String named = options.where.replaceFirst("/+$", "");
        if (own.isPresent() && (own.get() + "/").startsWith(named + "/")) {
            return own.get();
        }
        if (options.mayBeForeign) {
            return named + "/" + etcd;
        }
        if (own.isEmpty()) {
            String why = "no cluster spec was found that names the backup store";
            throw ops.refuse(
                    List.of(Problem.error(ProblemCode.FOREIGN_STORE, named, why)),
                    ops.commands().same(List.of("--state-store", "s3://BUCKET")));
        }
        String why = "the cluster's backup store is " + own.get();
        ops.invocation().replace(options.where, own.get());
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
                .onNodes(stored.cluster(), etcd, "restore_backup", url.substring(name), store);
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
    public void fill(ArrayNode json) {
        exports.forEach(exported -> exported.fill(json.addObject()));
    }

    /** The same for people. */
    public List<String> lines() {
        return exports.stream().map(exported -> "  " + exported.line()).toList();
    }
}
