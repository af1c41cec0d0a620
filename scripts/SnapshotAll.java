///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Snapshot all etcd volumes of one or all kops clusters. Never deletes anything.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES snapshots/package-info.java

package scripts;

import aws.AwsFailure;

import cluster.Facts;

import command.ClusterOptions;
import command.Context;
import command.DurationForm;
import command.KeepTime;
import command.ReportingCommand;
import command.TextForm;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;

import scripts.snapshots.SetProtection;
import scripts.snapshots.SnapshotRun;

import store.BackupStores;

import java.time.Duration;
import java.util.Optional;

/**
 * Adds snapshots and tags them. It changes no volume. An unhealthy cluster is snapshotted too,
 * because that is when the snapshots are needed.
 */
@Command(
        name = "snapshot-all",
        description = {
            "Snapshot all etcd volumes of one or all kops clusters. Never deletes anything.",
            "The snapshots are tagged as one snapshot set."
        },
        exitCodeList = {
            "0:the snapshot set is restorable, all snapshots were started (--no-wait), the volumes were listed (--dry-run), or the snapshot set is protected (--protect)",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: no etcd volumes were found in the region, --set names an old snapshot set, or --protect an unknown one",
            "21:a snapshot or tag is missing, snapshot start times differ by more than --max-skew, or the cluster is unhealthy",
            "22:AWS API error, or AWS rejected every snapshot",
            "130:interrupted; re-run the command with --set to complete the snapshot set"
        },
        footer = {
            "  ./jbang snapshot-all --cluster k8s.mycompany.tld --keep-for 30d",
            "  ./jbang snapshot-all --protect night-1 --keep-for 30d"
        })
public final class SnapshotAll extends ReportingCommand {
    @Mixin private ClusterOptions.AnyCluster cluster;
    @Mixin private BackupStores stores;

    @Option(names = "--dry-run", description = "list the volumes without taking snapshots")
    private boolean isDryRun;

    @Option(names = "--no-wait", description = "do not wait for the snapshots to complete")
    private boolean skipsWait;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            defaultValue = "1h",
            description =
                    "exit 21 if EC2 has not started or completed every snapshot within this time (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Option(
            names = "--set",
            paramLabel = "ID",
            converter = TextForm.SetName.class,
            description =
                    "the name of a new snapshot set, or of an unfinished one from the last 3 hours; also accepts a time such as "
                            + "2026-11-21T02:00:00Z (default: the run ID)")
    private String set;

    @Option(
            names = "--protect",
            paramLabel = "ID",
            converter = TextForm.SetName.class,
            description =
                    "take no snapshots, and apply --keep-for or --lock to this existing snapshot set")
    private String protect;

    @Option(
            names = "--max-skew",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            description =
                    "exit 21 if snapshot start times differ by more than this, such as 2s (default: warn above 10s)")
    private Duration maxSkew;

    @Option(
            names = "--lock",
            paramLabel = "DAYS",
            converter = TextForm.LockDays.class,
            description =
                    "lock the snapshots against deletion for this many days (governance mode)")
    private Integer lockDays;

    @Option(
            names = "--keep-for",
            paramLabel = "DURATION",
            converter = KeepTime.class,
            description =
                    "protect the snapshot set from prune-snapshots for this long from now, such as 30d or 6m (months)")
    private Duration keepFor;

    @Override
    protected void checkUsage(Context ops) {
        if (keepFor != null && keepFor.toSeconds() < 1) {
            throw ops.wrongUsage("--keep-for must be from 1s to 36500d");
        }
        if (protect != null && set != null) {
            throw ops.wrongUsage("--protect takes no snapshots, so it cannot be used with --set");
        }
        if (protect != null && keepFor == null && lockDays == null) {
            throw ops.wrongUsage("--protect needs --keep-for or --lock");
        }
    }

    @Override
    protected Outcome run(Context ops) {
        if (protect != null) {
            return new SetProtection(ops, request(ops)).apply();
        }
        SnapshotRun run = new SnapshotRun(ops, stores, request(ops));
        try {
            // Reads the region's etcd volumes and nodes, and searches for earlier snapshots. If
            // that will take long, it first starts the snapshots of healthy clusters.
            Facts found = ops.session().search().facts(run::startHealthyClusters);

            // Snapshots all volumes of each remaining cluster at once, and then tags and locks the
            // snapshots. With --dry-run, it only lists the volumes.
            run.startOtherClusters(found);
            run.finishClusters();
            if (keepFor != null) {
                run.reportProtection(keepFor);
            }
            if (!isDryRun && !skipsWait) {
                run.awaitCompletion();
            }
        } catch (AwsFailure failure) {
            throw run.explain(failure);
        } finally {
            run.endCalls();
            run.reportSets();
        }
        return run.outcome();
    }

    private SnapshotRun.Request request(Context ops) {
        Optional<String> name = Optional.ofNullable(protect == null ? set : protect);
        return new SnapshotRun.Request(
                name.orElse(ops.report().runId()),
                name.isPresent(),
                isDryRun,
                !skipsWait,
                timeout,
                Optional.ofNullable(maxSkew),
                Optional.ofNullable(keepFor),
                Optional.ofNullable(lockDays));
    }

    public static void main(String[] args) {
        main(new SnapshotAll(), args);
    }
}
