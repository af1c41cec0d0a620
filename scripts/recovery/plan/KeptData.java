package scripts.recovery.plan;

import account.Volume;

import scripts.recovery.audit.CopyList;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The copies whose writes the operator expects to keep: those of the plan that this run has shown,
 * or those of the quorum that has served since. Any method may follow that accounts for them.
 *
 * @param isReviewed false for a plain --yes, and for a run that only continues a confirmation
 * @param hasServedApi whether an API server may have used a quorum of main in this run
 */
public record KeptData(
        boolean isReviewed, boolean hasServedApi, Map<String, List<DataCopy>> byEtcd) {
    public static final KeptData UNREVIEWED = new KeptData(false, false, Map.of());

    public static KeptData of(RecoveryPlan reviewed) {
        Map<String, List<DataCopy>> byEtcd = new HashMap<>();
        for (Selection selection : reviewed.fallback().orElse(reviewed).strategy().selections()) {
            List<DataCopy> copies = new ArrayList<>(selection.ranking().survivors());
            selection.used().ifPresent(copies::add);
            byEtcd.put(selection.ranking().etcd(), copies);
        }
        return new KeptData(!reviewed.isAbort(), false, byEtcd).after(reviewed.now());
    }

    /** The writes that a quorum accepts are a new copy. */
    public KeptData after(Observation now) {
        Map<String, List<DataCopy>> all = new HashMap<>(byEtcd);
        for (String etcd : now.etcdNames()) {
            Set<String> serving = now.commits(etcd).committingNodes();
            if (!serving.isEmpty()) {
                List<MemberDisk> members = new ArrayList<>(now.disks(etcd));
                members.removeIf(disk ->
                        disk.volume()
                                .flatMap(Volume::attachedTo)
                                .filter(serving::contains)
                                .isEmpty());
                all.put(
                        etcd,
                        members.stream()
                                .map(disk -> Candidates.withoutWal(etcd, disk, now))
                                .toList());
            }
        }
        boolean servesApi = now.serves("main") && now.runsApiOnQuorum();
        return new KeptData(isReviewed, hasServedApi || servesApi, all);
    }

    /** Whether a loss in this etcd cluster needs no question. */
    boolean mayLose(String etcd) {
        return isReviewed && Observation.isExpendable(etcd);
    }

    boolean covers(Rebuild rebuild, RecoveryPlan plan) {
        String etcd = rebuild.etcd();
        if (!isReviewed || rebuild.keepsData()) {
            return isReviewed;
        }
        if (rebuild.isGoBack()) {
            // A remount changes which members it replaces, and not the data that it restores.
            return plan.now().record().of(etcd).hasFailedVolume();
        }
        boolean keepsAll =
                !byEtcd.getOrDefault(etcd, List.of()).isEmpty() && lost(etcd, plan).isEmpty();
        return mayLose(etcd)
                || keepsAll
                || !hasServedApi && Expectations.isMetBy(rebuild, plan.now());
    }

    /** A copy that the plan neither includes, nor compares for its {@link CopyList}. */
    Optional<DataCopy> lost(String etcd, RecoveryPlan plan) {
        return byEtcd.getOrDefault(etcd, List.of()).stream()
                .filter(copy -> !isAccountedFor(copy, etcd, plan))
                .findFirst();
    }

    private boolean isAccountedFor(DataCopy kept, String etcd, RecoveryPlan plan) {
        Optional<Selection> selection = plan.strategy().selection(etcd);
        Optional<DataCopy> used = selection.flatMap(Selection::used);
        boolean mayHaveNewWrites =
                plan.expected().serves(etcd) && (hasServedApi || !etcd.equals("main"));
        if (used.isEmpty()
                || mayHaveNewWrites
                || used.get().is(DataCopy.Kind.TRASHCAN) && !kept.is(DataCopy.Kind.TRASHCAN)) {
            return false;
        }
        boolean isIncluded =
                kept.isRead()
                        && kept.identity().matches(used.get().identity())
                        && used.get().includes(kept);
        boolean isListedAsFailed =
                plan.expected().record().of(etcd).volumeRepair(kept.name()).isPresent()
                        && (kept.position().isEmpty()
                                || plan.failedVolumes().stream()
                                        .anyMatch(each -> each.id().equals(kept.name())));
        return isIncluded
                || isListedAsFailed
                || selection
                        .get()
                        .ranking()
                        .readingsOf(kept.name())
                        .anyMatch(copy ->
                                kept.position().isEmpty()
                                        || copy.includes(kept)
                                        || !kept.isRead() && copy.reaches(kept)
                                        || copy.is(DataCopy.Kind.ABSENT_MEMBER));
    }
}
