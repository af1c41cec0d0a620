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
//SOURCES metrics/package-info.java

package scripts;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import aws.KeyStates;
import command.ClusterOptions;
import command.Context;
import command.ReportingCommand;
import command.TextForm;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import image.ClusterIdentity;
import image.Inspection;
import image.SnapshotReader;
import image.Judged;
import cluster.CommandWords;
import cluster.Snapshot;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.OwnTags;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.Verdict;
import etcd.PrivateFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import report.Row;
import report.RowText;
import report.Rows;
import scripts.backups.BackupCheck;
import scripts.backups.BackupView;
import scripts.backups.NewestBackup;
import scripts.backups.ResetWatch;
import scripts.backups.VolumeDangers;
import data.EtcdPrograms.EtcdOptions;
import restoretest.StartOptions;
import data.Workplace;
import cluster.Problem;
import cluster.Problem.Severity;
import cluster.ProblemCode;
import report.Foreseen;
import report.Launcher;
import report.Outcome;
import command.OutputFile;
import inventory.Copies;
import inventory.Freshness;
import inventory.RemovedEtcds;
import sets.SetFindings;
import scripts.metrics.SetMetrics;
import sets.SnapshotSet;
import sets.SnapshotSets;
import store.BackupStore;
import store.BackupStores;
import cluster.Clusters;
import store.StoreContents;

/** Reads the volumes, which show today's members, and all snapshots that belong to sets. Tells when backups have stopped. */
@Command(name = "verify-snapshots",
        description = {
            "Check that each etcd cluster has a recent, restorable snapshot set. Read-only."},
        exitCodeList = {
            "0:every etcd cluster has a restorable snapshot set of its current members that is no older than --max-age",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:an etcd cluster has no such snapshot set, or fails --max-backup-age; without --cluster, also if nodes run without volumes",
            "21:every etcd cluster has one, but snapshot start times differ by more than --max-skew, or a member could not start",
            "22:AWS API error, or the metrics could not be written",
            "130:interrupted"},
        footer = {
            "  ./jbang verify-snapshots --max-age 3h --metrics /var/lib/node_exporter/etcd-ops.prom",
            "  ./jbang verify-snapshots | jq -r '.freshness[] | select(.fresh | not) | .cluster'"})
public final class VerifySnapshots extends ReportingCommand {
    @Mixin
    private ClusterOptions.AnyCluster cluster;

    @Option(names = "--max-age", paramLabel = "DURATION", converter = TextForm.DurationForm.class, defaultValue = "26h",
            description = "exit 20 if the latest restorable snapshot set is older than this (default: ${DEFAULT-VALUE})")
    private Duration maxAge;

    @Option(names = "--max-backup-age", paramLabel = "DURATION", converter = TextForm.DurationForm.class,
            description = "exit 20 if etcd-manager's latest S3 backup is older than this, missing or unusable, or if etcd-cluster-created "
                    + "is missing or expires within 30 days; needs a state store (default: warn above 2h)")
    private Duration maxBackupAge;

    @Option(names = "--max-skew", paramLabel = "DURATION", converter = TextForm.DurationForm.class,
            description = "exit 21 if snapshot start times differ by more than this, such as 2s (default: warn above 10s)")
    private Duration maxSkew;

    @Option(names = "--metrics", paramLabel = "FILE",
            description = "also write OpenMetrics to this file, for example for node_exporter; the file is left unchanged after an AWS "
                    + "API error")
    private Path metrics;

    @Mixin
    private BackupStores stores;

    @Mixin
    private Inspection inspection;

    @Mixin
    private StartOptions start;

    @Mixin
    private EtcdOptions etcds;

    private Context ops;
    private final List<Freshness> judged = new ArrayList<>();
    /** Those of which no volume is left, so that no new set can hold them. */
    private final List<Freshness> withoutVolumes = new ArrayList<>();
    /** Without --cluster, those whose nodes run without any volume. No set can be taken of them, however fresh the last one is. */
    private Set<String> lost = Set.of();
    /** By cluster. Empty without a state store. */
    private final Map<String, StoreContents> stored = new TreeMap<>();
    private List<NewestBackup> newestBackups = List.of();

    @Override
    protected void checkUsage(Context ops) {
        etcds.wrongUsage().ifPresent(why -> {
            throw ops.wrongUsage(why);
        });
        if (maxBackupAge != null && stores.named(ops.console().env()).isEmpty()) {
            throw ops.wrongUsage("--max-backup-age needs --state-store or KOPS_STATE_STORE");
        }
        if (metrics != null && !new OutputFile(metrics).isWritable()) {
            throw ops.wrongUsage("--metrics " + metrics + ": not a writable file");
        }
    }

    @Override
    protected Outcome run(Context context) {
        ops = context;
        inspection.begin(ops.session().connection(), ops.console(), ops.report(), false);
        boolean isNamed = !ops.report().cluster().isEmpty();
        Facts seen = ops.session().queries().volumesAndNodes();
        List<String> clusters = ops.scope().clusters(seen);
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfSets(isNamed ? Optional.of(clusters.get(0)) : Optional.empty());
        List<Snapshot> ofNamed = isNamed ? snapshots : List.of();
        ops.names().clusters(seen, clusters, Copies.newestIfCopy(ofNamed).isEmpty());
        clusters.forEach(c -> ops.names().mustHaveTrace(seen.withSnapshots(ofNamed), c));
        Clusters index = new Clusters(seen.withSnapshots(snapshots));
        lost = isNamed ? Set.of() : new Clusters(seen).withOnlyNodes();
        Instant now = ops.now();
        ops.loader().checkClock(snapshots, now);
        Map<String, List<SnapshotSet>> sets = SnapshotSets.byCluster(snapshots);
        // A key that KMS does not tell of is taken for usable: nobody needs kms:DescribeKey to look at sets.
        Set<String> unusable = new KeyStates(ops.session().connection()).unusable(snapshots.stream().map(Snapshot::kmsKey).toList()).keySet();
        for (String name : new TreeSet<>(Stream.concat(clusters.stream(), sets.keySet().stream()).toList())) {
            judge(told(index, name), name, sets.getOrDefault(name, List.of()), unusable, now);
        }
        if (start.isAsked()) {
            judged.forEach(of -> of.counts().ifPresent(this::prove));
        }
        BackupCheck backups = checkBackups(index);
        ResetWatch resets = checkResets(backups);
        Outcome outcome = report(clusters.size());
        SetMetrics.Run run = new SetMetrics.Run(isNamed ? Optional.of(clusters.get(0)) : Optional.empty(), now,
                ops.report().dangers().size() + lost.size());
        write(SetMetrics.of(ops.session().connection().region(), judged, newestBackups, resets.results(), run));
        if (backups.hasFailed()) {
            ops.report().next(Launcher.readLine("runbooks/scheduled-backups.md", "S3 backups have stopped", ops.console().env()));
        }
        if (backups.hasFailed() || resets.hasFailed() || !lost.isEmpty()) {
            return Outcome.STALE;
        }
        return backups.isUnknown() && outcome != Outcome.STALE ? Outcome.UNKNOWN : outcome;
    }

    private BackupCheck checkBackups(Clusters index) {
        BackupCheck.Depth depth = inspection.isAsked() ? BackupCheck.Depth.CONTENTS : BackupCheck.Depth.LISTING;
        BackupCheck backups = new BackupCheck(ops.session().connection(), workplace(),
                start.isAsked() ? BackupCheck.Depth.RESTORE_TEST : depth, Optional.ofNullable(maxBackupAge), ops.report());
        List<BackupStore> managed = new ArrayList<>();
        for (Freshness of : judged) {
            StoreContents contents = stored.get(of.cluster());
            // The volumes of an etcd cluster can outlast its removal from the spec, but its backups stop.
            if (contents != null && contents.covers(List.of(of.etcd())) && !contents.addTo(index).isRemoved(of.cluster(), of.etcd())) {
                backups.check(contents, of.etcd());
                contents.backupsOf(of.etcd()).filter(any -> !contents.spec().unmanaged().contains(of.etcd())).ifPresent(managed::add);
            }
        }
        backups.checkControlFiles(managed);
        newestBackups = backups.results();
        return backups;
    }

    private ResetWatch checkResets(BackupCheck backups) {
        ResetWatch resets = new ResetWatch(backups, inspection, workplace(), ops.report(), ops.commands());
        for (Freshness of : judged) {
            if (inspection.isAsked() && of.etcd().equals(ClusterIdentity.ETCD)) {
                resets.check(of, Optional.ofNullable(stored.get(of.cluster())).flatMap(store -> store.backupsOf(of.etcd())));
            }
        }
        return resets;
    }

    private Clusters told(Clusters index, String cluster) {
        if (stores.named(ops.console().env()).isEmpty()) {
            return index;
        }
        StoreContents contents = stores.look(ops.session().connection(), ops.console().env(), cluster, QuorumJudgement.etcds(index, cluster));
        contents.problems().forEach(ops.report()::add);
        stored.put(cluster, contents);
        return contents.addTo(index);
    }

    /** Starts real etcds from the set that counts. */
    private void prove(SnapshotSet set) {
        List<Snapshot> snapshots = set.parts().stream().map(SnapshotSet.Part::snapshot).toList();
        Judged data = Judged.ofSet(set.etcd(), SnapshotReader.read(ops.session().connection(), snapshots, false, Integer.MAX_VALUE, ops.console()));
        start.prove(new StartOptions.Asked(set.cluster(), set.set(), data), workplace(), ops.report());
    }

    private Workplace workplace() {
        return new Workplace((of, reading) -> SnapshotReader.open(ops.session().connection(), of.resource(), ops.console(), reading),
                etcds.programs(ops.console().env()), PrivateFolder.parent(ops.console().env()), ops.stop()::isAsked, ops::say);
    }

    /** Sets are judged by today's members. Where no volume shows these, the sets are judged only if the cluster was named, is lost, or runs elsewhere. */
    private void judge(Clusters index, String name, List<SnapshotSet> sets, Set<String> unusable, Instant now) {
        List<Snapshot> ofSets = sets.stream().flatMap(set -> set.parts().stream()).map(SnapshotSet.Part::snapshot).toList();
        // The volumes that a drill has left in a backup region say nothing about the cluster.
        boolean isDrill = index.names().contains(name) && Copies.isAfterDrill(index.facts(), name, ofSets);
        boolean needsSets = ops.scope().cluster().isPresent() || lost.contains(name) || isDrill;
        Map<String, List<String>> members = new TreeMap<>(QuorumJudgement.byEtcd(etcd -> etcd));
        List<EtcdCluster> volumes = new ArrayList<>(QuorumJudgement.judge(index, name, ops.scope().generation(), ops.scope().etcds()));
        if (isDrill) {
            volumes.clear();
        }
        // One that has no volume left may have been given up on purpose.
        volumes.removeIf(etcd -> etcd.claims().isEmpty() && !etcd.etcd().equals("main"));
        volumes.forEach(e -> members.put(e.etcd(), e.membersExpected()));
        boolean isUnhealthy = volumes.stream().anyMatch(e -> !e.membersExpected().isEmpty() && e.verdict() != Verdict.HEALTHY);
        if (isUnhealthy || lost.contains(name)) {
            ops.report().next(ops.commands().of("verify-quorum-volumes", "--cluster", name)); // comes before any further set
        }
        Set<String> removed = ops.scope().etcds().isEmpty() ? RemovedEtcds.of(index, name, volumes, sets) : Set.of();
        for (SnapshotSet set : sets) {
            if (ops.scope().etcds().isEmpty() || ops.scope().etcds().contains(set.etcd())) {
                members.putIfAbsent(set.etcd(), List.of());
            }
        }
        members.keySet().removeAll(removed);
        removed.forEach(etcd -> ops.report().add(Problem.note(ProblemCode.CLUSTER_GONE, name, etcd + " of " + name
                + " counts as removed, because the spec, a tag or the latest copies say so. Its snapshot sets were skipped", "")));
        members.forEach((etcd, today) -> {
            List<SnapshotSet> all = sets.stream().filter(s -> s.etcd().equals(etcd)).toList();
            if (!today.isEmpty() || needsSets) {
                Freshness freshness = Freshness.of(name, etcd, today, all, unusable, inspection::proof, maxAge, now);
                judged.add(freshness);
                if (today.isEmpty() && !all.isEmpty() && freshness.stale().isPresent()) {
                    withoutVolumes.add(freshness);
                }
            } else if (!all.isEmpty()) {
                ops.report().add(new Problem(ProblemCode.CLUSTER_GONE.word(), Severity.NOTE, name, etcd + " of " + name + ": "
                        + ProblemCode.CLUSTER_GONE.sentence(), ProblemCode.CLUSTER_GONE.remedy()));
            }
        });
        List<String> left = members.keySet().stream().filter(etcd -> !members.get(etcd).isEmpty()).toList();
        if (withoutVolumes.stream().anyMatch(gone -> gone.cluster().equals(name)) && !lost.contains(name)) {
            Copies.newestIfCopy(ofSets).filter(copy -> left.isEmpty())
                    .ifPresentOrElse(copy -> sayHowToCopy(name, copy), () -> sayHowToEnd(index, name, left));
        }
        volumes.forEach(etcd -> sayWhoIsMissing(etcd, index.facts()));
        volumes.forEach(etcd -> sayDangers(etcd, index));
    }

    private void sayDangers(EtcdCluster etcd, Clusters index) {
        VolumeDangers dangers = new VolumeDangers(index.facts(), ops.commands(), ops.report());
        dangers.checkFailedSnapshots(etcd, index.records(etcd.cluster(), etcd.etcd()));
        freshnessOf(etcd).ifPresent(of -> dangers.checkForReset(etcd, of));
    }

    /** Stale copies may be the last backup of a cluster that runs elsewhere, so they need a newer copy and no pruning. */
    private void sayHowToCopy(String cluster, Snapshot copy) {
        String here = ops.session().connection().region();
        List<Snapshot> withAllTags = ops.session().queries().snapshots(List.of(copy.id()));
        withAllTags.stream().flatMap(s -> Copies.sourceRegion(s).stream()).forEach(from -> ops.report().next(
                ops.commands().inRegion(from, Optional.empty(), "copy-snapshots", "--cluster", cluster, "--to-region", here)));
    }

    /** An etcd cluster or a whole cluster may be gone on purpose. Its sets get older for ever, and no new one can be taken. */
    private void sayHowToEnd(Clusters index, String cluster, List<String> left) {
        boolean hasOthers = !left.isEmpty() || !ops.scope().etcds().isEmpty() && index.names().contains(cluster);
        if (!hasOthers) {
            sayHowToEnd(cluster, "the cluster", ops.commands().of("prune-snapshots", "--cluster", cluster, "--deleted-cluster"));
            return;
        }
        for (Freshness gone : withoutVolumes) {
            if (QuorumJudgement.REQUIRED_ETCDS.contains(gone.etcd()) || stored.containsKey(cluster) || index.isRemoved(cluster, gone.etcd())) {
                ops.report().add(Problem.warning(ProblemCode.CLUSTER_GONE, cluster, "no volumes remain for " + gone.etcd() + " of " + cluster,
                        "run verify-quorum-volumes"));
                ops.report().next(ops.commands().verify(cluster));
            } else {
                List<String> last = gone.all().get(0).snapshots().stream().map(Snapshot::id).toList();
                sayHowToEnd(cluster, gone.etcd(), "aws ec2 create-tags --resources " + CommandWords.quoted(last) + " --tags Key="
                        + OwnTags.STATE + ",Value=" + OwnTags.REMOVED + ops.commands().awsOptions());
            }
        }
    }

    private void sayHowToEnd(String cluster, String what, String line) {
        ops.report().add(new Problem(ProblemCode.CLUSTER_GONE.word(), Severity.WARNING, cluster, "snapshot sets of " + cluster
                + " exist, but no volumes remain for " + what, "if you removed " + what + " intentionally: " + line));
        ops.report().next(line);
    }

    /** While a member has no volume, no new set is whole. kops update makes volumes, and does harm where no quorum serves. */
    private void sayWhoIsMissing(EtcdCluster etcd, Facts facts) {
        List<String> missing = etcd.members().stream().filter(m -> m.claims().isEmpty()).map(EtcdCluster.Member::name).toList();
        if (freshnessOf(etcd).flatMap(Freshness::stale).isEmpty() || missing.isEmpty()) {
            return;
        }
        String who = String.join(" and ", missing.stream().map(CommandWords::quoted).toList());
        String hint = etcd.running(facts).size() < etcd.quorum()
                ? "do not run kops update or kops reconcile until quorum is restored. Start with: "
                        + ops.commands().of("verify-quorum-volumes", "--cluster", etcd.cluster())
                : "if you removed " + who + " intentionally, update the cluster spec; kops update cluster then rewrites the member list";
        ops.report().add(new Problem(Reason.Code.NO_VOLUME.word(), Severity.WARNING, etcd.etcd(), etcd.etcd() + " of "
                + etcd.cluster() + ": new snapshot sets are incomplete, because there is no volume for " + who, hint));
    }

    private Optional<Freshness> freshnessOf(EtcdCluster etcd) {
        return judged.stream().filter(of -> of.cluster().equals(etcd.cluster()) && of.etcd().equals(etcd.etcd())).findFirst();
    }

    private Outcome report(int clusters) {
        List<SnapshotSet> counting = judged.stream().flatMap(f -> f.counts().stream()).toList();
        ops.report().sets().replace(judged.stream().flatMap(f -> Stream.concat(f.counts().stream(),
                f.passed().stream().limit(Freshness.SHOWN).map(Freshness.Passed::set))).toList());
        ops.report().count("clusters", clusters);
        ops.report().count("etcd_clusters", judged.size());
        ops.report().count("fresh", judged.stream().filter(f -> f.stale().isEmpty()).count());
        ops.report().count("stale", judged.stream().filter(f -> f.stale().isPresent()).count());
        SnapshotSets.byVerdict(judged.stream().flatMap(f -> f.all().stream()).toList()).forEach(ops.report()::count);
        judged.forEach(f -> ops.report().add(f.problem()));
        judged.forEach(f -> f.failures().forEach(ops.report()::add));
        List<Problem> skewed = SetFindings.of(counting, false, Optional.ofNullable(maxSkew));
        skewed.forEach(ops.report()::add);
        sayWhatToTake();
        return outcome(skewed.stream().anyMatch(p -> p.severity() == Severity.ERROR));
    }

    /** A new set helps where volumes are left. */
    private void sayWhatToTake() {
        Set<String> toTake = new TreeSet<>();
        for (Freshness of : judged) {
            if (of.stale().isPresent() && !withoutVolumes.contains(of) && !lost.contains(of.cluster())) {
                toTake.add(of.cluster());
            }
        }
        if (!toTake.isEmpty()) {
            List<String> named = toTake.size() == 1 ? List.of("--cluster", toTake.iterator().next()) : List.of();
            ops.report().next(ops.commands().of(List.of("snapshot-all"), named));
        }
    }

    private Outcome outcome(boolean isSkewed) {
        if (judged.isEmpty() || judged.stream().anyMatch(f -> f.stale().isPresent()) || start.outcome() == Outcome.LOST) {
            return Outcome.STALE;
        }
        boolean isWrong = isSkewed || start.outcome() == Outcome.DEGRADED;
        for (Freshness fresh : judged) {
            if (fresh.proof().isOpen(fresh.counts().orElseThrow())) {
                return Outcome.UNKNOWN;
            }
            isWrong |= !fresh.proof().against().isEmpty();
        }
        return isWrong ? Outcome.DEGRADED : Outcome.FRESH;
    }

    private void write(String text) {
        try {
            if (metrics != null) {
                new OutputFile(metrics).write(text, ops::say);
            }
        } catch (IOException e) {
            throw new Foreseen(Outcome.UNKNOWN, e.getClass().getSimpleName(), "cannot write the metrics to " + metrics + ": "
                    + e.getMessage(), "df -h " + CommandWords.quoted(metrics.toAbsolutePath().getParent().toString()));
        }
    }

    @Override
    protected void fill(ObjectNode json) {
        ArrayNode list = json.putArray("freshness");
        for (Freshness of : judged) {
            ObjectNode node = list.addObject().put("cluster", of.cluster()).put("etcd", of.etcd())
                    .put("fresh", of.stale().isEmpty()).put("set", of.counts().map(SnapshotSet::set).orElse(null));
            if (of.proof().isRead()) {
                node.put("startable_members", of.proof().newestFirst().size());
            }
            of.counts().ifPresentOrElse(s -> node.put("age_s", of.age().toSeconds()), () -> node.putNull("age_s"));
        }
        if (!stored.isEmpty()) {
            new BackupView(newestBackups, ops.report().startedAt()).fill(json.putArray("s3_backups"));
        }
        start.fill(json);
    }

    @Override
    protected void details(PrintWriter out) {
        start.lines().forEach(out::println);
        BackupView view = new BackupView(newestBackups, ops.report().startedAt());
        RowText text = new RowText(out, ops.console().hasColour(), ops.console().width());
        for (String name : view.clusters()) {
            if (ops.report().clusters().size() > 1) {
                text.print(new Rows("", List.of(Row.prose("Cluster " + CommandWords.quoted(name)))));
            }
            text.print(view.table(name));
        }
    }

    public static void main(String[] args) {
        main(new VerifySnapshots(), args);
    }
}
