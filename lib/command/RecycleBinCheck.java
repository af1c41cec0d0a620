package command;

import account.Deleted;
import account.Snapshot;

import aws.AwsFailure;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;

import ec2.ClusterSearch;

import report.Problem;

import sets.DeletedData;
import sets.Vacancies;

import store.BackupStore;
import store.StoreContents;

import tags.ProblemCode;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reports what the Recycle Bin has of a cluster. If the read fails, a note says so.
 *
 * @param emptyOnNodes the volumes that a node has found unused
 */
public record RecycleBinCheck(
        ClusterStateLoader loader,
        Facts facts,
        StoreContents store,
        List<EtcdCluster> etcds,
        Set<String> emptyOnNodes) {
    public static RecycleBinCheck of(ClusterStateLoader loader, ClusterState state) {
        Context.Scope scope = loader.scope();
        List<EtcdCluster> etcds =
                QuorumJudgement.judge(
                        state.index(), state.cluster(), scope.generation(), scope.etcds());
        return new RecycleBinCheck(loader, state.facts(), state.store(), etcds, Set.of());
    }

    /** Asks only if a member may lack its data. */
    public DeletedData.Bin ifDataIsMissing() {
        Vacancies vacancies = vacancies();
        return vacancies.isAny()
                ? check(vacancies, data -> !data.isVolume() || vacancies.has(data.owner()))
                : DeletedData.Bin.NONE;
    }

    /** For a command that may restore stored data. A deleted copy can be newer. */
    public DeletedData.Bin beforeRestore() {
        return check(vacancies(), data -> true);
    }

    /** Suggests recovering the volumes that are known to have what their members lack. */
    public void suggest(DeletedData.Bin bin) {
        for (EtcdCluster etcd : etcds) {
            for (DeletedData data : bin.all()) {
                boolean isLast =
                        data.kind() == DeletedData.Kind.VOLUME && data.mayBeOf(etcd.etcd());
                if (isLast && !isFilledByQuorum(etcd, data.member())) {
                    loader.report()
                            .next(DeletedData.problem(List.of(data), bin.awsOptions()).hint());
                }
            }
        }
    }

    /** A recovered volume would only be a duplicate of the empty one. */
    private static boolean isFilledByQuorum(EtcdCluster etcd, String member) {
        boolean hasVolume = etcd.member(member).filter(it -> !it.claims().isEmpty()).isPresent();
        return hasVolume && etcd.counted() >= etcd.quorum();
    }

    private Vacancies vacancies() {
        Map<String, List<Instant>> backups = new HashMap<>();
        for (BackupStore each : store.backups()) {
            List<Instant> times =
                    each.periodic().stream()
                            .flatMap(name -> BackupStore.time(name).stream())
                            .sorted()
                            .toList();
            // A stale member can go on taking backups, which then show only the cluster's age.
            backups.put(each.etcd(), each.needsQuorum() ? times : times.stream().limit(1).toList());
        }
        return new Vacancies(etcds, facts, emptyOnNodes, backups, loader.report().startedAt());
    }

    /** Also returns the pruned snapshots, which it does not report. */
    private DeletedData.Bin check(Vacancies vacancies, Predicate<DeletedData> matters) {
        try {
            ClusterSearch search = loader.session().search();
            List<Deleted> bin = search.recycled();
            List<Snapshot> recorded =
                    bin.isEmpty() ? List.of() : search.snapshotsOfCluster(store.cluster());
            List<DeletedData> found = DeletedData.of(store.cluster(), vacancies, recorded, bin);
            List<DeletedData> missing =
                    found.stream()
                            .filter(data -> data.kind() != DeletedData.Kind.EARLIER_SNAPSHOT)
                            .filter(data ->
                                    etcds.stream().map(EtcdCluster::etcd).anyMatch(data::mayBeOf))
                            .filter(matters)
                            .toList();
            String options = loader.commands().awsOptions();
            for (List<DeletedData> group : DeletedData.grouped(missing)) {
                loader.report().add(DeletedData.problem(group, options));
            }
            return new DeletedData.Bin(found, options);
        } catch (AwsFailure failure) {
            ProblemCode code = ProblemCode.BIN_UNREAD;
            loader.report().add(Problem.note(code, "", failure.getMessage(), code.remedy()));
            return DeletedData.Bin.NONE;
        }
    }
}
