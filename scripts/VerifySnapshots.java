///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Check that each etcd cluster has a recent, restorable snapshot set. Read-only.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/data/package-info.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES ../lib/image/package-info.java
//SOURCES ../lib/inventory/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/restoretest/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES backups/package-info.java
//SOURCES freshness/package-info.java
//SOURCES metrics/package-info.java

package scripts;

import aws.Connection;

import cluster.Snapshot;

import com.fasterxml.jackson.databind.node.ObjectNode;

import command.ClusterOptions;
import command.Context;
import command.DurationForm;
import command.OutputFile;
import command.ReportingCommand;

import data.EtcdPrograms.EtcdOptions;
import data.Workplace;

import etcd.PrivateFolder;

import image.Inspected;
import image.Inspection;
import image.Judged;
import image.SnapshotReader;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;

import restoretest.StartOptions;

import scripts.backups.BackupCheck;
import scripts.backups.ResetWatch;
import scripts.freshness.FreshnessCheck;
import scripts.freshness.FreshnessReport;
import scripts.freshness.FreshnessView;
import scripts.freshness.StateStoreCheck;
import scripts.freshness.Survey;

import sets.SnapshotSet;

import store.BackupStores;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Notices when backups have stopped. The volumes show the current members, and a snapshot set
 * counts only if it can be restored to them.
 */
@Command(
        name = "verify-snapshots",
        description = {
            "Check that each etcd cluster has a recent, restorable snapshot set. Read-only."
        },
        exitCodeList = {
            "0:every etcd cluster has a restorable snapshot set of its current members that is no older than --max-age",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:an etcd cluster has no such snapshot set, or fails --max-backup-age; without --cluster, also if nodes run without volumes",
            "21:every etcd cluster has one, but snapshot start times differ by more than --max-skew, or a member could not start",
            "22:AWS API error, or the metrics could not be written",
            "130:interrupted"
        },
        footer = {
            "  ./jbang verify-snapshots --max-age 3h --metrics /var/lib/node_exporter/etcd-ops.prom",
            "  ./jbang verify-snapshots | jq -r '.freshness[] | select(.fresh | not) | .cluster'"
        })
public final class VerifySnapshots extends ReportingCommand {
    @Mixin private ClusterOptions.AnyCluster cluster;

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            defaultValue = "26h",
            description =
                    "exit 20 if the latest restorable snapshot set is older than this (default: ${DEFAULT-VALUE})")
    private Duration maxAge;

    @Option(
            names = "--max-backup-age",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            description =
                    "exit 20 if etcd-manager's latest S3 backup is older than this, missing or unusable, or if etcd-cluster-created "
                            + "is missing or expires within 30 days; needs a state store (default: warn above 2h)")
    private Duration maxBackupAge;

    @Option(
            names = "--max-skew",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            description =
                    "exit 21 if snapshot start times differ by more than this, such as 2s (default: warn above 10s)")
    private Duration maxSkew;

    @Option(
            names = "--metrics",
            paramLabel = "FILE",
            description =
                    "also write OpenMetrics to this file, for example for node_exporter; the file is left unchanged after an AWS "
                            + "API error")
    private Path metrics;

    @Mixin private BackupStores stores;

    @Mixin private Inspection inspection;

    @Mixin private StartOptions start;

    @Mixin private EtcdOptions etcds;

    private Optional<FreshnessView> view = Optional.empty();

    @Override
    protected void checkUsage(Context ops) {
        Optional<String> wrongProgram = etcds.wrongUsage();
        if (wrongProgram.isPresent()) {
            throw ops.wrongUsage(wrongProgram.get());
        }
        if (maxBackupAge != null && stores.named(ops.console().env()).isEmpty()) {
            throw ops.wrongUsage("--max-backup-age needs --state-store or KOPS_STATE_STORE");
        }
        if (metrics != null && !new OutputFile(metrics).isWritable()) {
            throw ops.wrongUsage("--metrics " + metrics + ": not a writable file");
        }
    }

    @Override
    protected Outcome run(Context ops) {
        FreshnessCheck sets = new FreshnessCheck(ops, maxAge, inspection);
        StateStoreCheck stateStores = new StateStoreCheck(ops, stores);
        view = Optional.of(new FreshnessView(ops, sets, stateStores));
        inspection.begin(ops.session().connection(), ops.console(), ops.report(), false);

        // Finds the latest restorable snapshot sets. With --inspect, it also reads their data.
        Survey survey = Survey.read(ops);
        survey.clusters().forEach(name -> sets.check(survey, name, stateStores.read(survey, name)));
        if (start.isAsked()) {
            sets.latestSets().forEach(set -> testRestore(ops, set));
        }

        BackupCheck backups = backupCheck(ops);
        stateStores.checkBackups(backups, survey, sets.results());
        ResetWatch resets = resetWatch(ops, backups);
        if (inspection.isAsked()) {
            stateStores.checkResets(resets, sets.results());
        }

        FreshnessReport report =
                new FreshnessReport(
                        ops, survey, sets, backups, resets, Optional.ofNullable(maxSkew));
        report.addSets();
        Optional.ofNullable(metrics).ifPresent(report::writeMetrics);
        report.adviseOnBackups();
        return report.outcome(start.outcome());
    }

    /** Starts a real etcd for each member of the snapshot set. */
    private void testRestore(Context ops, SnapshotSet set) {
        List<Snapshot> snapshots = set.parts().stream().map(SnapshotSet.Part::snapshot).toList();
        Connection connection = ops.session().connection();
        List<Inspected> read =
                SnapshotReader.read(connection, snapshots, false, Integer.MAX_VALUE, ops.console());
        Judged data = Judged.ofSet(set.etcd(), read);
        StartOptions.Asked asked = new StartOptions.Asked(set.cluster(), set.set(), data);
        start.prove(asked, workplace(ops), ops.report());
    }

    private BackupCheck backupCheck(Context ops) {
        Optional<Duration> required = Optional.ofNullable(maxBackupAge);
        return new BackupCheck(
                ops.session().connection(), workplace(ops), backupDepth(), required, ops.report());
    }

    private BackupCheck.Depth backupDepth() {
        if (start.isAsked()) {
            return BackupCheck.Depth.RESTORE_TEST;
        }
        return inspection.isAsked() ? BackupCheck.Depth.CONTENTS : BackupCheck.Depth.LISTING;
    }

    private ResetWatch resetWatch(Context ops, BackupCheck backups) {
        return new ResetWatch(backups, inspection, workplace(ops), ops.report(), ops.commands());
    }

    private Workplace workplace(Context ops) {
        Connection connection = ops.session().connection();
        return new Workplace(
                (of, reading) ->
                        SnapshotReader.open(connection, of.resource(), ops.console(), reading),
                etcds.programs(ops.console().env()),
                PrivateFolder.parent(ops.console().env()),
                ops.stop()::isAsked,
                ops::say);
    }

    @Override
    protected void fill(ObjectNode json) {
        view.ifPresent(shown -> shown.fill(json));
        start.fill(json);
    }

    @Override
    protected void details(PrintWriter out) {
        start.lines().forEach(out::println);
        view.ifPresent(shown -> shown.printBackups(out));
    }

    public static void main(String[] args) {
        main(new VerifySnapshots(), args);
    }
}
