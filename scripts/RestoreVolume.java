///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Restore etcd volumes from a snapshot set. Shows a plan first.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/apply/package-info.java
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/html/package-info.java
//SOURCES ../lib/image/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/restore/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/steps/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES volumes/package-info.java

package scripts;

import account.VolumeSpec.Wish;

import apply.VolumeChanges;

import change.PlanOptions;

import command.ClusterOptions;
import command.ClusterState;
import command.CommandLines.FailedVolumes;
import command.Context;
import command.DurationForm;
import command.ReportingCommand;
import command.TextForm;

import html.JudgementPage;

import image.Inspection;

import output.EtcdReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;

import restore.Restore;
import restore.RestoreRequest.Stage;

import scripts.volumes.OverrideOptions;
import scripts.volumes.RestorePlanner;
import scripts.volumes.RestoreRun;
import scripts.volumes.RestoreValues;
import scripts.volumes.RollbackRun;

import store.BackupStores;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Replaces lost or unwanted volumes with new ones from snapshots. It deletes nothing. */
@Command(
        name = "restore-volume",
        description = {
            "Restore etcd volumes from a snapshot set. Shows a plan first.",
            "It creates new volumes, retires the old ones, then tags the new ones.",
            "Nothing is changed without --yes."
        },
        exitCodeList = {
            "0:the plan was shown, all changes were made, or there is nothing to do",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: a safety check failed, the plan differs from --plan, or no snapshot set is restorable; nothing was changed",
            "21:only some changes were made; re-run the command to make the rest",
            "22:AWS API error before any change was made",
            "130:interrupted; the report lists the changes that were made"
        },
        footer = {
            "  ./jbang restore-volume --cluster k8s.mycompany.tld",
            "  ./jbang restore-volume --cluster k8s.mycompany.tld --set night-1 --yes"
        })
public final class RestoreVolume extends ReportingCommand {
    @Mixin private ClusterOptions.NamedCluster cluster;
    @Mixin private PlanOptions plan;

    @Option(
            names = "--set",
            paramLabel = "ID",
            converter = TextForm.SetName.class,
            description =
                    "the snapshot set to restore (default: propose the latest restorable one and change nothing)")
    private String set;

    @Option(
            names = "--snapshot",
            paramLabel = "SNAP",
            converter = TextForm.SnapshotId.class,
            description =
                    "restore --member of one --etcd from this snapshot, taken by any tool; use it for a single-member etcd cluster, "
                            + "or to move a surviving member to its node's zone")
    private String snapshot;

    @Option(
            names = "--empty",
            description =
                    "create an empty volume for --member, which resyncs from a healthy quorum (default: in every etcd cluster that "
                            + "is missing the member)")
    private boolean isEmpty;

    @Option(
            names = "--member",
            paramLabel = "NAME",
            converter = TextForm.MemberName.class,
            description = "the member to restore with --snapshot or --empty")
    private String member;

    @Option(
            names = "--stage",
            paramLabel = "quorum|rest|all",
            defaultValue = "quorum",
            converter = RestoreValues.StageName.class,
            description =
                    "the members to restore. quorum: those with the newest snapshots; rest: the others, once the quorum has a "
                            + "leader; all: every member at once (default: ${DEFAULT-VALUE})")
    private Stage stage;

    @Option(
            names = "--init-rate",
            paramLabel = "MIBPS",
            converter = RestoreValues.Rate.class,
            description =
                    "initialize the volumes at this rate, 100 to 300 MiB/s; costs extra (default: load blocks on first read)")
    private int rate;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            converter = RestoreValues.Zone.class,
            description =
                    "the availability zone of the node of --member, if it is unknown or ambiguous")
    private Optional<String> zone = Optional.empty();

    @Option(
            names = "--volume-type",
            paramLabel = "TYPE",
            converter = TextForm.VolumeType.class,
            description = "the volume type (default: from the survivors, spec or snapshot)")
    private Optional<String> volumeType = Optional.empty();

    @Option(
            names = "--iops",
            paramLabel = "N",
            converter = TextForm.Amount.class,
            description = "the IOPS (default: from the survivors, spec or snapshot)")
    private Optional<Integer> iops = Optional.empty();

    @Option(
            names = "--throughput",
            paramLabel = "MIBPS",
            converter = TextForm.Amount.class,
            description = "the throughput (default: from the survivors, spec or snapshot)")
    private Optional<Integer> throughput = Optional.empty();

    @Option(
            names = "--kms-key",
            paramLabel = "ARN",
            converter = RestoreValues.KmsKey.class,
            description =
                    "encrypt the volumes with this KMS key, if it is usable (default: from the spec or snapshot)")
    private Optional<String> kmsKey = Optional.empty();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            defaultValue = "5m",
            description =
                    "how long to wait for a volume to become available (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Mixin private BackupStores stores;
    @Mixin private FailedVolumes failedVolumes;
    @Mixin private Inspection inspection;
    @Mixin private PageOptions page;

    @Option(
            names = "--rollback",
            paramLabel = "RESTORE",
            converter = TextForm.RestoreName.class,
            description =
                    "roll back this restore: remove the discovery tags from its new volumes, and restore all tags of the old ones")
    private String rollback;

    @Mixin private OverrideOptions overrides;

    @Override
    protected void checkUsage(Context ops) {
        ops.namedCluster();
        List<Boolean> sources = List.of(set != null, snapshot != null, isEmpty, rollback != null);
        if (Collections.frequency(sources, true) > 1) {
            throw ops.wrongUsage(
                    "--set, --snapshot, --empty and --rollback are mutually exclusive");
        }
        boolean needsMember = snapshot != null || isEmpty;
        boolean lacksEtcd = snapshot != null && ops.scope().etcds().size() != 1;
        if (needsMember != (member != null) || lacksEtcd) {
            throw ops.wrongUsage(
                    "--member must be used together with --empty, or with --snapshot and exactly one --etcd");
        }
        if (zone.isPresent() && member == null) {
            throw ops.wrongUsage("--zone requires --member");
        }
        if (isEmpty && rate > 0) { // EC2 API reference, CreateVolume, VolumeInitializationRate
            throw ops.wrongUsage(
                    "--init-rate cannot be used with --empty, which has no snapshot data to load");
        }
        Optional<String> refusal = request().wish().refusal();
        if (refusal.isPresent()) {
            throw ops.wrongUsage("EC2 would reject the volume: " + refusal.get());
        }
    }

    @Override
    protected Outcome run(Context ops) {
        // Reads the cluster's volumes, nodes, snapshots and KMS keys, and the state store.
        ClusterState state =
                RestoreRun.read(
                        ops, stores, inspection, Optional.ofNullable(set), snapshot != null);
        if (rollback != null) {
            // With --yes: untags the restored volumes, then gives the old ones their tags back.
            VolumeChanges changes = new VolumeChanges(ops, plan, inspection);
            return new RollbackRun(ops, state, rollback).showOrApply(changes).outcomeOrThrow();
        }
        // Looks up the named set, member and snapshot.
        RestoreRun run = new RestoreRun(ops, state, request(), inspection, plan);
        Restore restore = run.chooseSnapshots();
        run.checkVolumeSettings(restore);
        run.checkBackupStores(restore, stores);
        run.reportRisks(restore);
        // With --yes: creates untagged volumes, retires all old ones, then tags the new ones.
        return run.showOrApply(restore, rate, timeout).outcomeOrThrow();
    }

    private RestorePlanner.Request request() {
        Wish wish = new Wish(zone, volumeType, iops, throughput, kmsKey);
        return new RestorePlanner.Request(
                Optional.ofNullable(set),
                Optional.ofNullable(snapshot),
                Optional.ofNullable(member),
                stage,
                wish,
                overrides.given());
    }

    @Override
    protected String page(EtcdReport finished) {
        return JudgementPage.of(finished).html();
    }

    public static void main(String[] args) {
        main(new RestoreVolume(), args);
    }
}
