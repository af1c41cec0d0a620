///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Check that the volumes and backups could recover each cluster now. Read-only.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//RUNTIME_OPTIONS -XX:MaxHeapFreeRatio=45 -XX:-ShrinkHeapInSteps
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/data/package-info.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/image/package-info.java
//SOURCES ../lib/inventory/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/restoretest/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES backups/package-info.java
//SOURCES freshness/package-info.java
//SOURCES metrics/package-info.java

package scripts;

import aws.Connection;

import command.ClusterOptions;
import command.ClusterState;
import command.Context;
import command.DurationForm;
import command.OutputFile;
import command.ReportingCommand;
import command.VolumeCheck;

import data.EtcdPrograms.EtcdOptions;
import data.Workplace;

import etcd.PrivateFolder;

import image.ClusterIdentity;
import image.Inspection;
import image.SnapshotReader;

import inventory.Freshness;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;
import report.Problem;

import restoretest.StartOptions;

import scripts.backups.BackupCheck;
import scripts.backups.ResetWatch;
import scripts.backups.RestoreTests;
import scripts.freshness.CheckedCluster;
import scripts.freshness.FreshnessCheck;
import scripts.freshness.FreshnessReport;
import scripts.freshness.FreshnessView;
import scripts.freshness.Survey;

import sets.VanishedCluster;

import store.BackupStores;

import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The one check that a schedule runs. It fails for the volumes as verify-quorum-volumes does, and
 * if no recent snapshot set or S3 backup can be restored to their members.
 */
@Command(
        name = "verify-snapshots",
        description = {
            "Check that the volumes and backups could recover each cluster now. Read-only."
        },
        exitCodeList = {
            "0:every member has a usable volume, every etcd cluster has a restorable snapshot set no older than --max-age, and nothing was found that endangers the data",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:an etcd cluster has lost quorum, has two volumes for one member, or has no such snapshot set or recent S3 backup, or its data is in danger",
            "21:a member has no usable volume, a restart would lose the quorum or writes, a member's data is damaged, snapshots keep failing, or they exceed --max-skew",
            "22:something could not be read, the restore test could not run, or the metrics could not be written",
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
            defaultValue = VanishedCluster.MAX_AGE,
            description =
                    "exit 20 if the latest restorable snapshot set is older than this (default: ${DEFAULT-VALUE})")
    private Duration maxAge;

    @Option(
            names = "--max-backup-age",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            description =
                    "exit 20 if etcd-manager's latest S3 backup is older than this, once a node has run for 30 minutes; needs a state store (default: 2h)")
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
        PrivateFolder.sweep(PrivateFolder.parent(ops.console().env()));
        Checks checks = checks(ops);

        view = Optional.of(new FreshnessView(ops, checks.sets, checks.backups));
        inspection.begin(ops.session().connection(), ops.console(), ops.report(), false);

        Survey survey = Survey.read(ops, maxAge, stores.named(ops.console().env()));
        Set<Problem> ofVolumes = checkVolumes(ops, survey);
        for (String name : survey.clusters()) {
            ops.report().about(name, "", () -> check(ops, checks, survey, name));
        }

        FreshnessReport report = new FreshnessReport(ops, survey, checks.sets, ofVolumes);
        Outcome outcome = report.conclude();
        if (metrics != null) {
            report.writeMetrics(metrics, checks.backups.results(), checks.tests.failed());
        }
        return outcome;
    }

    /** Returns the problems that it has found. A backup region needs no volumes. */
    private static Set<Problem> checkVolumes(Context ops, Survey survey) {
        List<Problem> before = ops.report().problems();
        for (ClusterState state : survey.selected().values()) {
            if (!survey.hasOnlyCopies(state.cluster())) {
                new VolumeCheck(ops, state).checkVolumes();
            }
        }
        Set<Problem> found = new HashSet<>(ops.report().problems());
        before.forEach(found::remove);
        return found;
    }

    private void check(Context ops, Checks checks, Survey survey, String name) {
        if (survey.selected().containsKey(name)) {
            new VolumeCheck(ops, survey.selected().get(name)).checkControlFiles();
        }
        CheckedCluster cluster =
                new CheckedCluster(ops.scope(), survey, name, ops.report().status().of(name));

        // Finds the latest restorable snapshot sets. With --inspect, it also reads their data.
        for (Freshness latest : checks.sets.check(survey, cluster)) {
            ops.report().about(name, latest.etcd(), () -> check(checks, cluster, latest));
        }
    }

    private void check(Checks checks, CheckedCluster cluster, Freshness latest) {
        if (start.isAsked()) {
            latest.counts().ifPresent(checks.tests::run);
        }
        cluster.checkBackup(checks.backups, latest.etcd());
        if (inspection.isAsked() && latest.etcd().equals(ClusterIdentity.ETCD)) {
            checks.resets.check(latest, cluster.backups(latest.etcd()));
        }
    }

    /** Each of these collects its results from all clusters. */
    private record Checks(
            FreshnessCheck sets, RestoreTests tests, BackupCheck backups, ResetWatch resets) {}

    private Checks checks(Context ops) {
        Workplace workplace = workplace(ops);
        Connection connection = ops.session().connection();
        Duration limit = Objects.requireNonNullElse(maxBackupAge, BackupCheck.DEFAULT_MAX_AGE);
        BackupCheck backups =
                new BackupCheck(connection, workplace, backupDepth(), limit, ops.report());
        return new Checks(
                new FreshnessCheck(
                        ops, maxAge, Optional.ofNullable(maxSkew), inspection, start.isAsked()),
                new RestoreTests(ops, start, workplace),
                backups,
                new ResetWatch(ops, backups, inspection, workplace));
    }

    private BackupCheck.Depth backupDepth() {
        if (start.isAsked()) {
            return BackupCheck.Depth.RESTORE_TEST;
        }
        return inspection.isAsked() ? BackupCheck.Depth.CONTENTS : BackupCheck.Depth.LISTING;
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
