package scripts.quorum;

import account.SnapshotRecord;
import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Facts;

import command.Context;
import command.RecycleBinCheck;

import image.Inspection;

import output.EtcdReport;

import report.Problem;

import restore.RolledBackData;
import restore.SpecComparison;

import sets.SnapshotSet;
import sets.SnapshotSets;

import steps.StepReport;

import store.BackupFindings;
import store.BackupStore;
import store.StoreContents;

import tags.ProblemCode;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What verify-quorum-volumes says about one cluster, once its volumes are checked. */
public record ClusterCheck(
        Context ops, EtcdReport report, String cluster, Facts facts, StoreContents store) {
    /** Says which S3 backups there are. */
    public void describeBackups(List<EtcdCluster> etcds) {
        Map<String, EtcdCluster> byName =
                etcds.stream().collect(Collectors.toMap(EtcdCluster::etcd, etcd -> etcd));
        for (BackupStore backups : store.backups()) {
            report.recovery().backups(cluster, backups.etcd(), backups.newestAt());
            report.about(
                    cluster,
                    backups.etcd(),
                    () -> report.add(BackupFindings.backups(backups, ops.now())));
            EtcdCluster etcd = byName.get(backups.etcd());
            if (etcd.lacksData() || etcd.anew() == EtcdCluster.Anew.UNTOLD) {
                reportLatestCopy(etcd, backups);
            }
        }
    }

    /** Says whether a survivor, a snapshot set or an S3 backup has the latest data. */
    private void reportLatestCopy(EtcdCluster etcd, BackupStore backups) {
        RolledBackData rolledBack = new RolledBackData(facts);
        // Of two sets with the same data, the older one is the original.
        Comparator<SnapshotSet> byData =
                Comparator.<SnapshotSet, Instant>comparing(rolledBack::timeOf)
                        .thenComparing(
                                set -> set.newestStartAt().orElseThrow(),
                                Comparator.reverseOrder());
        Optional<SnapshotSet> latest =
                SnapshotSets.withOtherTools(cluster, facts, Optional.empty()).stream()
                        .filter(set -> set.etcd().equals(etcd.etcd()))
                        .filter(set ->
                                set.onceCompleted().verdict() == SnapshotSet.Verdict.RESTORABLE)
                        .max(byData);
        Optional<String> survivor =
                etcd.members().stream().filter(Member::counted).map(Member::name).findFirst();
        Optional<Instant> takenAt = latest.map(rolledBack::timeOf);
        BackupFindings.newestWay(
                        backups, survivor, latest.map(SnapshotSet::set), takenAt, ops.now())
                .ifPresent(report::add);
    }

    /** Asks EC2 whether recently restored volumes are still loading their data. */
    public void checkInitialization(List<EtcdCluster> etcds) {
        for (EtcdCluster etcd : etcds) {
            List<String> restored =
                    etcd.members().stream()
                            .flatMap(member -> member.volume().stream())
                            .filter(this::isRecentlyRestored)
                            .map(Volume::id)
                            .toList();
            ops.session().queries().loaded(restored).stream()
                    .min(Comparator.naturalOrder())
                    .ifPresent(percent -> report.add(loadingNote(etcd, percent)));
        }
    }

    private boolean isRecentlyRestored(Volume volume) {
        Instant since = ops.now().minus(SnapshotRecord.SETTLED);
        return !volume.snapshot().isEmpty() && volume.createdAt().isAfter(since);
    }

    private Problem loadingNote(EtcdCluster etcd, long percent) {
        String progress =
                percent < 100
                        ? "restored volumes are slow until EC2 has loaded their data ("
                                + percent
                                + "% loaded)"
                        : "the restored volumes are fully loaded";
        String summary = etcd.etcd() + " of " + cluster + ": " + progress;
        return Problem.note(ProblemCode.LAZY_LOAD, etcd.etcd(), summary, "");
    }

    /** Says what kops and Terraform need after a restore by hand. */
    public void checkRestoreByHand(List<EtcdCluster> etcds) {
        SpecComparison.afterRestoreByHand(etcds, facts, Set.of(), ops.now()).forEach(report::add);
    }

    /** Lists the Recycle Bin only if a member may lack its data. */
    public void checkRecycleBin(List<EtcdCluster> etcds) {
        RecycleBinCheck check = new RecycleBinCheck(ops.loader(), facts, store, etcds, Set.of());
        check.suggest(check.ifDataIsMissing());
    }

    /** Reports the next step towards a healthy cluster, if it needs one. */
    public void suggestRecovery(List<EtcdCluster> etcds, Inspection inspection) {
        if (etcds.stream().allMatch(etcd -> etcd.isAtHome(facts))) {
            return;
        }
        boolean suitsRecover =
                new StepReport(ops, cluster)
                        .add(
                                facts,
                                List.of(),
                                inspection.reportingTo(ops.scratch().report())::proof);
        if (suitsRecover && etcds.stream().noneMatch(EtcdCluster::isRunByProtokube)) {
            String recover = ops.commands().withStore(List.of("recover", "--cluster", cluster));
            report.recovery().recommend(recover);
        }
    }
}
