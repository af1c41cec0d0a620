///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Repair the EBS tags that identify etcd volumes. Shows a plan first.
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
//SOURCES tags/package-info.java

package scripts;

import apply.VolumeChanges;

import change.PlanOptions;
import change.PlanResult;

import cluster.Facts;
import cluster.QuorumJudgement;

import command.ClusterOptions;
import command.ClusterState;
import command.CommandLines.FailedVolumes;
import command.Context;
import command.RecycleBinCheck;
import command.ReportingCommand;
import command.TextForm;

import html.JudgementPage;

import image.Inspection;

import output.EtcdReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;

import restore.Proposal;
import restore.TagFixes;

import scripts.tags.HandRestoreFollowUp;
import scripts.tags.Retirement;
import scripts.tags.TagRepair;

import store.BackupStores;

import java.util.Optional;
import java.util.Set;

/**
 * Sets missing or wrong discovery tags, and removes wrong etcd tags. If one volume is refused, it
 * repairs none.
 */
@Command(
        name = "fix-tags",
        description = {
            "Repair the EBS tags that identify etcd volumes. Shows a plan first.",
            "kops and etcd-manager use these discovery tags to find the volumes. Nothing is changed without --yes."
        },
        exitCodeList = {
            "0:the plan was shown or applied, or there is nothing that tags can fix",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: a fix would be a guess or make things worse, or the plan differs from --plan; nothing was changed",
            "21:only some tags were repaired; re-run the command to repair the rest",
            "22:AWS API error before any change was made",
            "130:interrupted; the report lists the changes that were made"
        },
        footer = {
            "  ./jbang fix-tags --cluster k8s.mycompany.tld",
            "  ./jbang fix-tags --cluster k8s.mycompany.tld --yes --plan 3f9a1c2b77aa"
        })
public final class FixTags extends ReportingCommand {
    @Mixin private ClusterOptions.NamedCluster cluster;
    @Mixin private PlanOptions plan;

    @Option(
            names = "--volume",
            paramLabel = "ID",
            converter = TextForm.VolumeId.class,
            description =
                    "repair only this volume, and treat it as belonging to --member (not verified); requires one --etcd, except with --retire")
    private String volume;

    @Option(
            names = "--member",
            paramLabel = "NAME",
            converter = TextForm.MemberName.class,
            description = "the member that --volume belongs to")
    private String member;

    @Option(
            names = "--retire",
            description =
                    "remove the discovery tags from --volume, which no member needs; undo with restore-volume --rollback")
    private boolean retires;

    @Mixin private BackupStores stores;
    @Mixin private FailedVolumes failedVolumes;
    @Mixin private Inspection inspection;
    @Mixin private PageOptions page;

    @Override
    protected void checkUsage(Context ops) {
        ops.namedCluster();
        if (retires && (volume == null || member != null)) {
            throw ops.wrongUsage("--retire requires --volume and cannot be used with --member");
        }
        boolean namesVolumeOrMember = volume != null || member != null;
        boolean namesAll = volume != null && member != null && ops.scope().etcds().size() == 1;
        if (!retires && namesVolumeOrMember && !namesAll) {
            throw ops.wrongUsage(
                    "--volume and --member must be used together, with exactly one --etcd");
        }
    }

    @Override
    protected Outcome run(Context ops) {
        Set<String> named = volume == null ? Set.of() : Set.of(volume);
        Facts facts = read(ops, named);
        Optional<TagFixes.ByHand> byHand = byHand(ops, facts);
        named.forEach(id -> ops.names().mustSeeVolume(id, facts, ops.namedCluster()));

        // With --yes, both paths change tags one call at a time, and plan again before each call.
        VolumeChanges changes = new VolumeChanges(ops, plan, inspection);
        if (retires) {
            Retirement retirement = new Retirement(ops, volume);
            Proposal proposal = retirement.propose(facts);
            PlanResult result = changes.showOrApplyTags(proposal, retirement::propose, named);
            retirement.reportUndo(proposal, result);
            HandRestoreFollowUp.report(ops, result);
            return result.outcomeOrThrow();
        }
        TagRepair repair = new TagRepair(ops, facts, byHand);
        PlanResult result = changes.showOrApplyTags(repair.propose(), repair::proposeAgain, named);
        repair.reportEvidenceAndUndo(result);
        HandRestoreFollowUp.report(ops, result);
        return result.outcomeOrThrow();
    }

    /**
     * Reads the cluster's volumes, nodes, snapshots and KMS keys, and the state store. With
     * --inspect, it also reads the latest snapshot of each volume. Unlike a restore, it refuses a
     * cluster of which only snapshots or nodes are left.
     */
    private Facts read(Context ops, Set<String> named) {
        Facts seen = ops.session().search().facts(named);
        String name = ops.names().clusters(seen).get(0);
        if (!QuorumJudgement.clusters(seen).contains(name)) {
            throw ops.names().refuseForWantOfVolumes();
        }
        inspection.begin(ops.session().connection(), ops.console(), ops.report(), true);
        String stateStore = stores.named(ops.console().env());
        ClusterState state = ops.loader().load(seen, name, stateStore, inspection::withContents);
        state.store().problems().forEach(ops.report()::add);
        RecycleBinCheck.of(ops.loader(), state).ifDataIsMissing();
        return state.facts();
    }

    private Optional<TagFixes.ByHand> byHand(Context ops, Facts facts) {
        if (member == null) {
            return Optional.empty();
        }
        String etcd = ops.scope().etcds().iterator().next();
        String name = ops.names().member(member, facts, ops.namedCluster());
        return Optional.of(new TagFixes.ByHand(volume, etcd, name));
    }

    @Override
    protected String page(EtcdReport finished) {
        return JudgementPage.of(finished).html();
    }

    public static void main(String[] args) {
        main(new FixTags(), args);
    }
}
