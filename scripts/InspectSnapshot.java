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

import command.ClusterOptions;
import command.Context;
import command.ReportingCommand;
import command.TextForm;

import etcd.PrivateFolder;

import image.Inspected;
import image.Judged;

import output.EtcdReport;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import report.Outcome;

import restoretest.StartOptions;

import scripts.export.CopyList;
import scripts.export.ExportOptions;
import scripts.export.Exporter;
import scripts.inspect.Findings;
import scripts.inspect.LocalReads;
import scripts.inspect.Request;
import scripts.inspect.Volumes;

import store.BackupFiles;

import tools.jackson.databind.node.ObjectNode;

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
        PrivateFolder.sweep(PrivateFolder.parent(ops.console().env()));
        Request request = new Request(snapshots, Optional.ofNullable(set), files, deep, budget);
        Volumes volumes = new Volumes(ops, request);
        try (Exporter exporter = new Exporter(ops, exportOptions, volumes, volumes::cluster)) {
            return inspect(ops, request, volumes, exporter);
        }
    }

    private Outcome inspect(Context ops, Request request, Volumes volumes, Exporter exporter) {
        LocalReads local = new LocalReads(ops, request, exportOptions, volumes, exporter);
        findings = new Findings(ops, start, exporter, volumes);

        List<Inspected> read = volumes.read();
        List<Judged> etcds = findings.addVolumes(read);
        List<Inspected> named = local.withNamedBackups(read, findings.backups(), start.isAsked());
        List<Inspected> stored = local.storedBackups(read, named);
        CopyList copies = findings.addCopies(named, stored);
        if (hasNames) {
            local.compareKeys(copies);
        }
        if (notIn != null) {
            findings.addLostObjects(local.notIn(notIn, named, stored));
        }
        if (exportOptions.isExporting()) {
            return exporter.export(copies);
        }
        if (start.isAsked()) {
            for (Judged etcd : etcds) {
                start.prove(volumes.forRestoreTest(etcd), exporter.here(), ops.report());
            }
        }
        return findings.outcome();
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
