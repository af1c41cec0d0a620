package store;

import cluster.Clusters;

import report.Problem;
import report.Problem.Severity;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What the kops state store held for one cluster when it was read.
 *
 * @param url the state store; empty if none was named
 * @param base where kops writes the files that nodes read
 * @param entries one for each etcd cluster that was requested
 * @param damage a problem for each damaged, oversized or unread file
 * @param lacksCluster whether the store is readable but does not contain the cluster
 */
public record StoreContents(
        String url,
        String cluster,
        String base,
        ClusterSpec spec,
        List<Entry> entries,
        List<Problem> damage,
        boolean lacksCluster) {

    /** The backup store of one etcd cluster, or the reason why it could not be read. */
    public record Entry(String etcd, Optional<BackupStore> store, Optional<Problem> failure) {}

    public StoreContents {
        entries = List.copyOf(entries);
        damage = List.copyOf(damage);
    }

    /** The backup stores that were read. */
    public List<BackupStore> backups() {
        return lacksCluster
                ? List.of()
                : entries.stream().flatMap(entry -> entry.store().stream()).toList();
    }

    /** Empty if it was not read. */
    public Optional<BackupStore> backupsOf(String etcd) {
        return backups().stream().filter(store -> store.etcd().equals(etcd)).findFirst();
    }

    /** Adds the spec's members, and the times at which backups show that a quorum was up. */
    public Clusters addTo(Clusters index) {
        return index.withStore(BackupStore.served(backups()), spec.members());
    }

    /**
     * The latest time at which etcd-manager may have created this etcd cluster empty. It is {@link
     * Instant#MAX} if the file that would tell is missing or unread, and in 1970 without a state
     * store.
     */
    public Instant latestReset(String etcd) {
        if (problems().stream().anyMatch(problem -> problem.is(ProblemCode.STORE_UNREAD))) {
            return Instant.MAX;
        }
        return backupsOf(etcd)
                .map(store ->
                        store.marker() == BackupStore.Marker.MISSING
                                ? Instant.MAX
                                : store.markerFile().createdAt())
                .orElse(Instant.EPOCH);
    }

    public boolean covers(Collection<String> etcds) {
        return entries.stream().map(Entry::etcd).toList().containsAll(etcds);
    }

    public StoreContents only(Collection<String> etcds) {
        List<Entry> selected =
                entries.stream().filter(entry -> etcds.contains(entry.etcd())).toList();
        return new StoreContents(url, cluster, base, spec, selected, damage, lacksCluster);
    }

    /** Where etcd-manager keeps the backups of this etcd cluster, as far as is known. */
    public String address(String etcd) {
        return spec.backupStore(etcd, base);
    }

    /** What could not be read. These problems fail only a check. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(damage);
        problems.addAll(failures());
        if (lacksCluster) {
            problems.add(BackupFindings.clusterAbsent(url, cluster, Severity.WARNING));
        }
        return problems;
    }

    /** Checks whether etcd-manager would keep restored data. An error must refuse the restore. */
    public List<Problem> checkRestore(Collection<String> etcds) {
        StoreContents restored = only(etcds);
        List<Problem> problems = new ArrayList<>(damage);
        restored.failures().forEach(failure -> problems.add(skippedCheck(failure)));
        if (lacksCluster) {
            problems.add(BackupFindings.clusterAbsent(url, cluster, Severity.ERROR));
        }
        for (BackupStore store : restored.backups()) {
            problems.addAll(BackupFindings.dangers(store));
        }
        return problems;
    }

    private List<Problem> failures() {
        return entries.stream().flatMap(entry -> entry.failure().stream()).distinct().toList();
    }

    private static Problem skippedCheck(Problem failure) {
        String summary =
                "The backup store was not checked. Before you start etcd, confirm that its"
                        + " etcd-cluster-created file exists and that no restore-backup command is"
                        + " pending. Otherwise etcd-manager discards the restored data. Cause: "
                        + failure.summary();
        return new Problem(
                failure.code(), Severity.WARNING, failure.resource(), summary, failure.hint());
    }
}
