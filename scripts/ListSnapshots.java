///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION List the recovery points: snapshot sets and the latest S3 backups. Read-only.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/inventory/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES listing/package-info.java

package scripts;

import account.Snapshot;

import aws.AwsFailure;
import aws.KeyStates;

import cluster.Clusters;
import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.LeftBehind;
import cluster.Plural;
import cluster.QuorumJudgement;

import command.ClusterOptions;
import command.Context;
import command.ReportingCommand;

import inventory.Protection;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;
import report.Problem;
import report.Row;
import report.RowText;
import report.Rows;

import scripts.listing.Backup;
import scripts.listing.BackupList;
import scripts.listing.Inventory;

import sets.SetFindings;
import sets.SnapshotSets;

import store.BackupFiles;
import store.BackupStore;
import store.BackupStores;
import store.StoreContents;

import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Lists the backups of one or all clusters, including clusters that have no volumes left. */
@Command(
        name = "list-snapshots",
        description =
                "List the recovery points: snapshot sets and the latest S3 backups. Read-only.",
        exitCodeList = {
            "0:the recovery points were listed, even if there are none",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: the cluster was not found",
            "22:AWS API error",
            "130:interrupted"
        },
        footer = {
            "  ./jbang list-snapshots --cluster k8s.mycompany.tld",
            "  ./jbang list-snapshots | jq -r '.recovery_points[].name'"
        })
public final class ListSnapshots extends ReportingCommand {
    @Mixin private ClusterOptions.AnyCluster cluster;

    @Mixin private BackupStores stores;

    @Option(
            names = "--all",
            description = "list every S3 backup (default: the latest and the kept ones)")
    private boolean listsAll;

    private Context ops;

    /** Empty until everything was read, so that a failure does not look like a lack of backups. */
    private Optional<BackupList> list = Optional.empty();

    @Override
    protected Outcome run(Context context) {
        ops = context;
        Facts region = ops.session().queries().volumesAndNodes();
        List<String> selected =
                ops.scope().cluster().map(List::of).orElseGet(() -> allClusters(region));
        List<String> clusters = ops.names().clusters(region, selected, false);
        Set<String> locked = lockedSnapshots();
        List<Backup> backups = new ArrayList<>();
        for (String name : clusters) {
            Facts facts = ops.session().queries().withAllOf(List.of(name), region);
            LeftBehind.warnings(facts, List.of(name)).forEach(ops.report()::add);
            List<Backup> found = backups(name, LeftBehind.without(facts), locked);
            if (found.isEmpty()) {
                ops.names().mustHaveTrace(facts, name);
                ops.report().next(ops.commands().of("snapshot-all", "--cluster", name));
            }
            backups.addAll(found);
        }
        list = Optional.of(new BackupList(backups, ops.report().startedAt()));
        ops.report().count("recovery_points", backups.size());
        ops.report().qualify(Plural.of(backups.size(), "recovery point"));
        return Outcome.DONE;
    }

    private List<String> allClusters(Facts region) {
        Set<String> clusters = new TreeSet<>(QuorumJudgement.clusters(region));
        for (Snapshot snapshot : ops.session().queries().records()) {
            if (snapshot.record().etcd().isPresent()) {
                snapshot.record().cluster().ifPresent(clusters::add);
            }
        }
        return List.copyOf(clusters);
    }

    private Set<String> lockedSnapshots() {
        try {
            return ops.session().queries().lockedSnapshots();
        } catch (AwsFailure failure) {
            ops.loader().noteUnknown("", failure.getMessage(), "ec2:DescribeLockedSnapshots");
            return Set.of();
        }
    }

    private List<Backup> backups(String name, Facts facts, Set<String> locked) {
        // Every kops cluster has these two, and their S3 backups can outlive all volumes.
        Set<String> etcds = new LinkedHashSet<>(List.of("main", "events"));
        etcds.addAll(QuorumJudgement.etcds(new Clusters(facts), name));
        etcds.addAll(ops.scope().etcds());
        StoreContents store =
                stores.look(ops.session().connection(), ops.console().env(), name, etcds);
        store.problems().forEach(this::warn);

        Map<String, List<String>> members = new HashMap<>();
        Facts specified = facts.withSpecified(store.spec().members());
        for (EtcdCluster etcd :
                QuorumJudgement.judge(specified, name, ops.scope().generation(), Set.of())) {
            members.put(etcd.etcd(), etcd.membersExpected());
        }
        Collection<Snapshot> snapshots = facts.snapshots().values();
        SetFindings.failed(SnapshotSets.of(name, List.copyOf(snapshots)), Problem.Severity.NOTE)
                .forEach(ops.report()::add);
        List<String> keys = snapshots.stream().map(Snapshot::kmsKey).toList();
        Set<String> unusable = new KeyStates(ops.session().connection()).unusable(keys).keySet();
        Protection.Holds holds = new Protection.Holds(locked, ops.loader().imagesOf(snapshots));
        List<Backup> backups =
                new Inventory(name, facts, members, holds, unusable, ops.report().startedAt())
                        .backups(
                                store.backups(),
                                etcd ->
                                        ops.scope().etcds().isEmpty()
                                                || ops.scope().etcds().contains(etcd),
                                listsAll);
        store.backups().forEach(each -> sayHowToUnarchive(each, backups));
        return backups;
    }

    /** Only for the newest archived backup that is listed, because there can be hundreds. */
    private void sayHowToUnarchive(BackupStore store, List<Backup> listed) {
        listed.stream()
                .filter(backup -> backup.etcds().containsKey(store.etcd()))
                .flatMap(backup -> Stream.ofNullable(store.files().get(backup.name())))
                .filter(BackupFiles::isArchived)
                .findFirst()
                .ifPresent(
                        files -> ops.report().add(files.archivedProblem(Problem.Severity.WARNING)));
    }

    /** An unreadable backup store is only a note elsewhere, but here it leaves rows out. */
    private void warn(Problem note) {
        ops.report().add(note.withSeverity(Problem.Severity.WARNING));
    }

    @Override
    protected void fill(ObjectNode json) {
        list.ifPresent(all -> all.fill(json.putArray("recovery_points")));
    }

    @Override
    protected void details(PrintWriter out) {
        if (list.isEmpty()) {
            return;
        }
        RowText text = new RowText(out, ops.console().hasColour(), ops.console().width());
        for (String name : ops.report().clusters()) {
            BackupList ofCluster = list.get().of(name);
            if (ops.report().clusters().size() > 1) {
                String count = Plural.of(ofCluster.backups().size(), "recovery point");
                text.print(paragraph("Cluster " + CommandWords.quoted(name) + ": " + count));
            }
            if (!ofCluster.backups().isEmpty()) {
                text.print(ofCluster.table(isVerbose()));
            }
        }
        if (stores.named(ops.console().env()).isEmpty()) {
            text.print(paragraph("S3 backups are not listed. Add --state-store to see them."));
        }
    }

    private static Rows paragraph(String text) {
        return new Rows("", List.of(Row.prose(text)));
    }

    public static void main(String[] args) {
        main(new ListSnapshots(), args);
    }
}
