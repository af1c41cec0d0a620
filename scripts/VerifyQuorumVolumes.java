///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Check whether the EBS volumes of each etcd cluster can form a quorum. Read-only.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/guide/package-info.java
//SOURCES ../lib/html/package-info.java
//SOURCES ../lib/image/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/restore/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/steps/package-info.java
//SOURCES ../lib/store/package-info.java

package scripts;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import cluster.Content;
import guide.FailedVolumes;
import guide.RecoverySteps;
import html.JudgementPage;
import store.BackupFindings;
import store.BackupStore;
import command.ClusterOptions;
import command.ClusterState;
import command.OpsCommand;
import command.TextForm;
import image.Inspection;
import cluster.Facts;
import cluster.Plural;
import cluster.Volume;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.QuorumJudgement;
import cluster.Verdict;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import cluster.Problem;
import cluster.ProblemCode;
import report.Outcome;
import report.Report;
import command.ReportingCommand.PageOptions;
import sets.SetProof;
import restore.RolledBackData;
import sets.SnapshotSet;
import sets.SnapshotSets;
import store.BackupStores;
import store.Lifecycles;
import store.StoreContents;
import cluster.SnapshotRecord;

/** Reads EC2 (volumes, the instances that hold them, the snapshots they came from), judges, and changes nothing. */
@Command(name = "verify-quorum-volumes",
        description = {
            "Check whether the EBS volumes of each etcd cluster can form a quorum. Read-only."},
        exitCodeList = {
            "0:every member of every etcd cluster has a usable volume",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:an etcd cluster has lost quorum, or its status is unknown because two volumes are tagged for the same member",
            "21:every etcd cluster has quorum, but a member has no usable volume, or too few volumes would be found after a restart",
            "22:AWS API error: unreachable, access denied or throttled",
            "130:interrupted"},
        footer = {
            "  ./jbang verify-quorum-volumes --cluster k8s.mycompany.tld",
            "  ./jbang verify-quorum-volumes | jq -r '.etcd_clusters[].verdict'"})
public final class VerifyQuorumVolumes extends OpsCommand {
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(15);

    @Mixin
    private ClusterOptions.AnyCluster cluster;

    @Mixin
    private BackupStores stores;

    @Mixin
    private FailedVolumes failedVolumes;

    @Mixin
    private Inspection inspection;

    @Mixin
    private PageOptions page;

    @Option(names = "--wait", paramLabel = "DURATION", converter = TextForm.DurationForm.class, defaultValue = "0s",
            description = "wait up to this long for every etcd cluster to become healthy")
    private Duration wait;

    @Override
    protected ClusterOptions options() {
        return cluster;
    }

    @Override
    protected Outcome work() {
        inspection.begin(session().connection(), console(), report(), true);
        awaitHealth();
        Facts seen = session().search().facts();
        List<String> clusters = names().clusters(seen);
        if (clusters.isEmpty()) {
            throw refuse(report().problems(), names().suggestOtherRegions());
        }
        List<ClusterState> states = survey().loadFleet(seen, clusters, stores.named(console().env()), inspection::withContents);
        Facts facts = states.get(0).facts();
        clusters.forEach(c -> names().mustHaveTrace(facts, c));
        List<EtcdCluster> all = new ArrayList<>();
        for (ClusterState state : states) {
            String cluster = state.cluster();
            StoreContents store = scope().etcds().isEmpty() ? state.store() : state.store().only(scope().etcds());
            store.problems().forEach(report()::add);
            List<BackupStore> backups = store.backups();
            List<EtcdCluster> judged = survey().judge(state.index(), cluster);
            all.addAll(judged);
            backups(backups, cluster, judged, state.facts());
            Lifecycles.dangers(session().connection(), backups, console().time().instant()).forEach(report()::add);
            judged.forEach(this::loaded);
            if (judged.stream().anyMatch(e -> e.verdict() != Verdict.HEALTHY)) {
                survey().checkRecycleBin(judged, cluster);
            }
            if (judged.stream().anyMatch(e -> !e.isAtHome(state.facts()))) {
                RecoverySteps steps = new RecoverySteps(scope(), commands(), report(), console().time());
                boolean suitsRecover = steps.add(state.facts(), cluster, List.of(), set -> readIfRuined(set, state.facts()))
                        .suitsRecover();
                if (suitsRecover && judged.stream().noneMatch(EtcdCluster::isRunByProtokube)) {
                    report().recovery().recommend(commands().withStore(List.of("recover", "--cluster", cluster)));
                }
            }
        }
        count(facts, clusters, all);
        countNodes(facts, clusters, all);
        return all.stream().map(EtcdCluster::verdict).max(Comparator.naturalOrder()).map(Outcome::of).orElse(Outcome.LOST);
    }

    /** The latest sets of a ruined volume may be ruined too, so the steps must not name one unread. */
    private SetProof readIfRuined(SnapshotSet set, Facts facts) {
        boolean isAnyRuined = set.snapshots().stream().flatMap(snapshot -> facts.volume(snapshot.volume()).stream())
                .anyMatch(volume -> facts.isKnown(volume, Content.Kind.RUINED));
        return isAnyRuined ? inspection.proof(set) : SetProof.UNREAD;
    }

    /** The report tells what the look after the last one shows. */
    private void awaitHealth() {
        long until = stop().nanos() + wait.toNanos();
        while (!stop().isAsked() && stop().nanos() < until && !isHealthy()) {
            say("Not healthy yet. Checking again in " + BETWEEN_LOOKS.toSeconds() + " s");
            stop().pause(BETWEEN_LOOKS);
        }
        if (stop().nanos() >= until) {
            session().queries().forgetSnapshots(); // The steps must not name a set that was deleted during the wait.
        }
    }

    private boolean isHealthy() {
        Facts seen = session().search().facts();
        List<String> clusters = scope().clusters(seen);
        Report discarded = new Report(name(), console().time());
        List<ClusterState> states = survey().reportingTo(discarded)
                .loadFleet(seen, clusters, stores.named(console().env()), inspection.reportingTo(discarded)::withContents);
        for (ClusterState state : states) {
            List<EtcdCluster> judged = QuorumJudgement.judge(state.index(), state.cluster(), scope().generation(), scope().etcds());
            if (judged.isEmpty() || judged.stream().anyMatch(etcd -> etcd.verdict() != Verdict.HEALTHY)) {
                return false;
            }
        }
        return !clusters.isEmpty();
    }

    /** What etcd-manager's backup stores say, where a state store is named. */
    private void backups(List<BackupStore> backups, String cluster, List<EtcdCluster> judged, Facts facts) {
        Map<String, EtcdCluster> byName = judged.stream().collect(Collectors.toMap(EtcdCluster::etcd, e -> e));
        List<SnapshotSet> sets = null;
        for (BackupStore store : backups) {
            report().recovery().backups(cluster, store.etcd(), store.newestAt());
            BackupFindings.dangers(store, Problem.Severity.WARNING).forEach(report()::add);
            report().add(BackupFindings.backups(store, console().time().instant()));
            EtcdCluster etcd = byName.get(store.etcd());
            if (etcd.lacksData() || etcd.anew() == EtcdCluster.Anew.UNTOLD) {
                sets = sets == null ? SnapshotSets.withOtherTools(cluster, facts, Optional.empty()) : sets;
                RolledBackData rolledBack = new RolledBackData(facts);
                // Of two with the same data, the older one is the original.
                Comparator<SnapshotSet> byData = Comparator.<SnapshotSet, Instant>comparing(rolledBack::timeOf)
                        .thenComparing(s -> s.newestStartAt().orElseThrow(), Comparator.reverseOrder());
                Optional<SnapshotSet> set = sets.stream().filter(s -> s.etcd().equals(store.etcd())
                        && s.onceCompleted().verdict() == SnapshotSet.Verdict.RESTORABLE).max(byData);
                Optional<String> survivor = etcd.members().stream().filter(Member::counted).map(Member::name).findFirst();
                Optional<Instant> takenAt = set.map(rolledBack::timeOf);
                BackupFindings.newestWay(store, survivor, set.map(SnapshotSet::set), takenAt, console().time().instant())
                        .ifPresent(report()::add);
            }
        }
    }

    /** Says whether volumes that were restored in these days are still slow. Who may not ask for it was told so before. */
    private void loaded(EtcdCluster etcd) {
        Instant recent = console().time().instant().minus(SnapshotRecord.SETTLED);
        List<String> restored = new ArrayList<>();
        for (Member member : etcd.members()) {
            member.volume().filter(v -> isRestored(v, recent)).ifPresent(v -> restored.add(v.id()));
        }
        session().queries().loaded(restored).stream().min(Comparator.naturalOrder()).ifPresent(percent -> report().add(new Problem(
                ProblemCode.LAZY_LOAD.word(), Problem.Severity.NOTE, etcd.etcd(), etcd.etcd() + " of " + etcd.cluster()
                + (percent < 100 ? ": restored volumes are slow until EC2 has loaded their data (" + percent + "% loaded)"
                : ": the restored volumes are fully loaded"), "")));
    }

    private static boolean isRestored(Volume volume, Instant since) {
        return !volume.snapshot().isEmpty() && volume.createdAt().isAfter(since);
    }

    private void count(Facts facts, List<String> clusters, List<EtcdCluster> all) {
        report().count("clusters", clusters.size());
        report().count("etcd_clusters", all.size());
        for (Verdict verdict : Verdict.values()) {
            report().count(verdict.word(), all.stream().filter(e -> e.verdict() == verdict).count());
        }
        report().count("members_expected", all.stream().mapToInt(e -> e.membersExpected().size()).sum());
        report().count("members_counted", all.stream().mapToInt(EtcdCluster::counted).sum());
        report().count("near_misses", all.stream().mapToInt(e -> e.nearMisses().size()).sum());
        report().count("volumes_read", facts.volumes().size());
    }

    /** The outcome is about volumes only, so a healthy headline must say if etcd cannot be running on them. */
    private void countNodes(Facts facts, List<String> clusters, List<EtcdCluster> all) {
        int running = clusters.stream().mapToInt(name -> facts.runningNodes(name).size()).sum();
        int expected = all.stream().collect(Collectors.toMap(EtcdCluster::cluster, e -> e.membersExpected().size(), Math::max))
                .values().stream().mapToInt(Integer::intValue).sum();
        int unattached = all.stream().mapToInt(e -> e.members().size() - e.running(facts).size()).sum();
        report().count("nodes_expected", expected);
        report().count("nodes_running", running);
        if (unattached > 0 && all.stream().allMatch(e -> e.verdict() == Verdict.HEALTHY)) {
            String nodes = running + " of " + Plural.of(expected, "node") + " running";
            String idle = running < expected ? "" : ", " + Plural.of(unattached, "volume") + " not attached";
            report().qualify("volumes fine, " + nodes + idle);
        }
    }

    @Override
    protected String page() {
        return JudgementPage.of(report()).html();
    }

    public static void main(String[] args) {
        main(new VerifyQuorumVolumes(), args);
    }
}
