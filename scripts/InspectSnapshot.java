///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Check that the data in snapshots can restore etcd quorum, or export a backup.
//JAVA 25+
//RUNTIME_OPTIONS -XX:MaxHeapFreeRatio=45 -XX:-ShrinkHeapInSteps
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/data/package-info.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/html/package-info.java
//SOURCES ../lib/image/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/restoretest/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES export/package-info.java
//SOURCES inspect/package-info.java

package scripts;

import account.Snapshot;

import cluster.CommandWords;

import command.ClusterOptions;
import command.Context;
import command.ReportingCommand;
import command.TextForm;

import data.EtcdPrograms.MissingEtcd;

import etcd.PrivateFolder;

import image.Inspected;
import image.Judged;

import output.EtcdReport;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import report.Foreseen;
import report.Outcome;

import restoretest.StartOptions;

import scripts.export.BackupPlace;
import scripts.export.Copier;
import scripts.export.CopyList;
import scripts.export.ExportOptions;
import scripts.export.Exporter;
import scripts.export.NamedBackups;
import scripts.export.StoredBackups;
import scripts.export.Unserved;
import scripts.inspect.Findings;
import scripts.inspect.Request;
import scripts.inspect.SnapshotFinder;
import scripts.inspect.Volumes;

import store.BackupFiles;

import tags.ProblemCode;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads what each member would start with, and checks whether the members can form a quorum. */
@Command(
        name = "inspect-snapshot",
        description = {
            "Check that the data in snapshots can restore etcd quorum, or export a backup.",
            "etcd values are never shown. Key names are shown only with --names or --not-in."
        },
        exitCodeList = {
            "0:all members can start, in any order, or the backup is intact; with --start, etcd served the data of every snapshot; with --export, a backup was "
                    + "written or planned",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:the snapshots cannot restore quorum, the backup is damaged, or the single snapshot given has no member that can start",
            "21:a quorum can start, but only in a specific order or without some members; with --export, the backup is missing entries",
            "22:the snapshots could not be read: AWS unreachable, access denied, throttled, or unknown format",
            "130:interrupted"
        },
        footer = {
            "  ./jbang inspect-snapshot --cluster k8s.mycompany.tld --set night-1",
            "  ./jbang inspect-snapshot --cluster k8s.mycompany.tld --set night-1 --etcd main --export backups"
        })
public final class InspectSnapshot extends ReportingCommand {
    @Mixin private ExportOptions exportOptions;

    @Parameters(
            paramLabel = "[SNAP...]",
            arity = "0..*",
            converter = TextForm.SnapshotId.class,
            split = TextForm.LIST,
            hideParamSyntax = true,
            description = "snapshot IDs of the members of an etcd cluster")
    private List<String> snapshots = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "ID",
            converter = TextForm.SetOrBackupName.class,
            description = "inspect this snapshot set or S3 backup, as list-snapshots names it")
    private String set;

    @Option(
            names = "--file",
            paramLabel = "IMAGE",
            arity = "1..*",
            description =
                    "inspect volume images, block devices or etcd.backup.gz files, without calling AWS")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--deep",
            description =
                    "read the entire WAL and every database page, not only what a quick check needs; implied by --file")
    private boolean deep;

    @Option(
            names = "--budget",
            paramLabel = "BLOCKS",
            converter = TextForm.Amount.class,
            defaultValue = "999999999",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description =
                    "fetch at most this many blocks of 512 KiB from each snapshot (default: no limit)")
    private int budget;

    @Option(
            names = "--names",
            description =
                    "list the Kubernetes objects (kind, namespace, name) that each copy is missing compared with the newest; reads "
                            + "all keys but no values")
    private boolean hasNames;

    @Option(
            names = "--not-in",
            paramLabel = "SET",
            converter = TextForm.SetOrBackupName.class,
            description =
                    "list the Kubernetes objects (kind, namespace, name) of this data that are missing or differ in the snapshot set or "
                            + "S3 backup SET; shows what was deleted, or what a restore lost")
    private String notIn;

    @Mixin private PageOptions page;

    @Mixin private StartOptions start;

    @Mixin private ClusterOptions.AnyCluster cluster;

    private Findings findings;

    @Override
    protected void warmUp(String[] args) {
        if (!List.of(args).contains("--file")) {
            super.warmUp(args);
        }
    }

    @Override
    protected void checkUsage(Context ops) {
        Stream<Boolean> sources = Stream.of(!snapshots.isEmpty(), set != null, !files.isEmpty());
        if (sources.filter(isGiven -> isGiven).count() != 1) {
            throw ops.wrongUsage("specify exactly one of: snapshot IDs, --set or --file");
        }
        if (set != null || notIn != null) {
            ops.namedCluster();
        }
        if (notIn != null && !files.isEmpty()) {
            throw ops.wrongUsage("--not-in compares snapshots and cannot be used with --file");
        }
        exportOptions.checkUsage(ops, hasNames || notIn != null || start.isAsked());
        if (readsEntireFiles() && ops.invocation().given().containsKey("--budget")) {
            throw ops.wrongUsage(
                    "--budget cannot be used with --export or --start, which read entire files");
        }
        if (exportOptions.isExporting() && start.isAsked()) {
            throw ops.wrongUsage(
                    "--start and --export cannot be used together; run them separately");
        }
        if (!files.isEmpty() && !ops.scope().etcds().isEmpty()) {
            throw ops.wrongUsage(
                    "--etcd cannot be used with --file, which reads every image given");
        }
        checkGivenFiles(ops);
    }

    private boolean readsEntireFiles() {
        return exportOptions.isExporting() || start.isAsked();
    }

    private void checkGivenFiles(Context ops) {
        for (Path file : files) {
            if (!Files.isReadable(file) || Files.isDirectory(file)) {
                throw ops.wrongUsage("--file " + file + ": not a readable file");
            }
        }
        for (Path file : files) {
            if (file.endsWith(BackupFiles.META)) {
                throw ops.wrongUsage(
                        "--file %s only describes a backup. Its data is in %s"
                                .formatted(file, file.resolveSibling(BackupFiles.DATA)));
            }
        }
    }

    @Override
    protected Outcome run(Context ops) {
        Path temporary = PrivateFolder.parent(ops.console().env());
        PrivateFolder.sweep(temporary); // A killed run may have left Secrets there.
        Request request = new Request(snapshots, Optional.ofNullable(set), files, deep, budget);
        Volumes volumes = new Volumes(ops, request);
        findings = new Findings(ops, start, exportOptions.isExporting(), volumes);

        // Read what each member would start with, and check whether they can form a quorum.
        List<Inspected> members = volumes.read();
        List<Judged> etcds = Judged.of(members);
        findings.addVolumes(members, etcds);

        // The other steps copy whole databases into the temporary folder.
        try (Copier copier = new Copier(ops, exportOptions, volumes)) {
            StoredBackups store = new StoredBackups(ops, exportOptions, volumes.cluster(), copier);
            List<BackupPlace> backups = findNamedBackups(request, store);
            List<Inspected> intact =
                    findings.backups().check(backups, start.isAsked(), members, copier);
            if (exportOptions.isExporting()) {
                refuseIfDamaged(ops, findings.backups(), volumes.cluster());
            }
            findings.backups().problems().forEach(ops.report()::add);

            // Rank all copies by their writes, together with the newest backups in S3.
            List<Inspected> named = Stream.concat(members.stream(), intact.stream()).toList();
            boolean mayCallAws = !request.isOfFiles() || exportOptions.isToS3();
            List<Inspected> newest =
                    mayCallAws && !members.isEmpty() ? store.newest(members) : List.of();
            if (members.isEmpty() && exportOptions.isToS3()) {
                store.storesOf(named); // The export needs its destination.
            }
            CopyList copies = new CopyList(Stream.concat(named.stream(), newest.stream()).toList());
            findings.addCopies(copies);

            if (hasNames) {
                copies.readNames(copier);
            }
            if (notIn != null) {
                NamedData other = readNotIn(ops, volumes, store, copier);
                Unserved lost = new Unserved(other.name());
                lost.compare(named, newest, other.data(), copier);
                lost.reversedOrder().ifPresent(ops.report()::add);
                findings.addLostObjects(lost);
            }
            if (exportOptions.isExporting()) {
                Exporter exporter = new Exporter(ops, exportOptions, store, copier);
                findings.addExportsOf(exporter);
                return exporter.export(copies);
            }
            if (start.isAsked()) {
                for (Judged etcd : etcds) {
                    start.prove(volumes.forRestoreTest(etcd), copier.here(), ops.report());
                }
            }
            return findings.outcome();
        } catch (IOException cannot) {
            throw explain(cannot, temporary);
        }
    }

    private static List<BackupPlace> findNamedBackups(Request request, StoredBackups store)
            throws IOException {
        List<BackupPlace> places = new ArrayList<>();
        request.s3Backup().map(store::find).ifPresent(places::addAll);
        for (Path file : request.backupFiles()) {
            places.add(BackupPlace.of(file));
        }
        return places;
    }

    /** A snapshot set or an S3 backup. */
    private record NamedData(String name, List<Inspected> data) {}

    private NamedData readNotIn(Context ops, Volumes volumes, StoredBackups store, Copier copier)
            throws IOException {
        if (!Request.isBackup(notIn)) {
            List<Snapshot> found = new SnapshotFinder(ops).ofSet(notIn);
            return new NamedData(SnapshotFinder.nameOf(found), volumes.read(found));
        }
        NamedBackups checks = new NamedBackups();
        List<Inspected> intact = checks.check(store.find(notIn), false, List.of(), copier);
        refuseIfDamaged(ops, checks, volumes.cluster());
        return new NamedData(notIn, intact);
    }

    private static void refuseIfDamaged(Context ops, NamedBackups checks, String cluster) {
        if (!checks.problems().isEmpty()) {
            throw ops.refuse(
                    checks.problems(), ops.commands().of("list-snapshots", "--cluster", cluster));
        }
    }

    private static Foreseen explain(IOException cannot, Path temporary) {
        if (cannot instanceof MissingEtcd missing) {
            return new Foreseen(
                    Outcome.UNKNOWN,
                    ProblemCode.NO_ETCD,
                    "starting the backup: " + missing.getMessage(),
                    missing.remedy());
        }
        return new Foreseen(
                Outcome.UNKNOWN,
                ProblemCode.EXPORT_FAILED,
                "cannot copy data locally: " + cannot.getMessage(),
                "df -h " + CommandWords.quoted(temporary.toString()));
    }

    @Override
    protected void fill(ObjectNode json) {
        findings.fill(json);
    }

    @Override
    protected void table(PrintWriter out) {
        findings.table(out, isVerbose(), hasNames || readsEntireFiles(), () -> super.table(out));
    }

    @Override
    protected void details(PrintWriter out) {
        findings.details(out);
    }

    @Override
    protected String page(EtcdReport finished) {
        return findings.page(finished);
    }

    public static void main(String[] args) {
        main(new InspectSnapshot(), args);
    }
}
