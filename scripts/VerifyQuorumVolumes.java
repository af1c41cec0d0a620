///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Check whether the EBS volumes of each etcd cluster can form a quorum. Read-only.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/aws/package-info.java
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
//SOURCES quorum/package-info.java

package scripts;

import cluster.EtcdCluster;
import cluster.Facts;

import command.ClusterOptions;
import command.ClusterState;
import command.CommandLines.FailedVolumes;
import command.Context;
import command.DurationForm;
import command.ReportingCommand;
import command.VolumeCheck;

import html.JudgementPage;

import image.Inspection;

import output.EtcdReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;

import scripts.quorum.CheckedClusters;
import scripts.quorum.ClusterCheck;
import scripts.quorum.HealthWait;
import scripts.quorum.QuorumSummary;

import store.BackupStores;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads EC2 and the state store, and reports the status of each etcd cluster. It changes nothing.
 */
@Command(
        name = "verify-quorum-volumes",
        description = {
            "Check whether the EBS volumes of each etcd cluster can form a quorum. Read-only."
        },
        exitCodeList = {
            "0:every member of every etcd cluster has a usable volume, and nothing was found that endangers the data",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:an etcd cluster has lost quorum, or its status is unknown because two volumes are tagged for the same member",
            "21:every etcd cluster has quorum, but a member has no usable volume, or the data is at risk",
            "22:something could not be read: AWS is unreachable, or has denied or throttled a call",
            "130:interrupted"
        },
        footer = {
            "  ./jbang verify-quorum-volumes --cluster k8s.mycompany.tld",
            "  ./jbang verify-quorum-volumes | jq -r '.etcd_clusters[].verdict'"
        })
public final class VerifyQuorumVolumes extends ReportingCommand {
    @Mixin private ClusterOptions.AnyCluster cluster;
    @Mixin private BackupStores stores;
    @Mixin private FailedVolumes failedVolumes;
    @Mixin private Inspection inspection;
    @Mixin private PageOptions page;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            defaultValue = "0s",
            description = "wait up to this long for every etcd cluster to become healthy")
    private Duration wait;

    @Override
    protected Outcome run(Context ops) {
        String stateStore = stores.named(ops.console().env());
        inspection.begin(ops.session().connection(), ops.console(), ops.report(), true);
        new HealthWait(ops, stateStore, inspection).atMost(wait);

        List<ClusterState> states = read(ops, stateStore);
        List<EtcdCluster> all = new ArrayList<>();
        for (ClusterState state : states) {
            ops.report().about(state.cluster(), "", () -> all.addAll(check(ops, state)));
        }

        QuorumSummary summary = new QuorumSummary(states, all);
        summary.addTo(ops.report());
        return summary.conclude(ops.report());
    }

    private List<EtcdCluster> check(Context ops, ClusterState state) {
        VolumeCheck volumes = new VolumeCheck(ops, state);
        List<EtcdCluster> etcds = volumes.checkVolumes();
        volumes.checkControlFiles();

        ClusterCheck check =
                new ClusterCheck(
                        ops, ops.report(), state.cluster(), state.facts(), volumes.store());
        check.describeBackups(etcds);
        check.checkInitialization(etcds);
        check.checkRestoreByHand(etcds);
        check.checkRecycleBin(etcds);
        check.suggestRecovery(etcds, inspection);
        return etcds;
    }

    /**
     * Reads the region's etcd volumes, nodes and KMS keys, the snapshots of unhealthy clusters, and
     * the state store. With --inspect, it also reads the latest snapshot of each volume. Unlike the
     * commands that change volumes, it may cover a whole fleet.
     */
    private List<ClusterState> read(Context ops, String stateStore) {
        Facts seen = ops.session().search().facts();
        List<String> clusters = new CheckedClusters(ops).select(seen);
        if (clusters.isEmpty()) {
            throw ops.refuse(ops.report().problems(), ops.names().suggestOtherRegions());
        }
        List<ClusterState> states =
                ops.loader().loadFleet(seen, clusters, stateStore, inspection::withContents);
        clusters.forEach(name -> ops.names().mustHaveTrace(states.get(0).facts(), name));
        return states;
    }

    @Override
    protected String page(EtcdReport finished) {
        return JudgementPage.of(finished).html();
    }

    public static void main(String[] args) {
        main(new VerifyQuorumVolumes(), args);
    }
}
