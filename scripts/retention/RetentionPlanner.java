package scripts.retention;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.LeftBehind;
import cluster.QuorumJudgement;
import cluster.Times;
import cluster.Verdict;

import inventory.Copies;
import inventory.Freshness;
import inventory.Protection;
import inventory.RemovedEtcds;

import report.Problem;

import sets.SnapshotSet;
import sets.SnapshotSets;

import store.StoreContents;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides the {@link Retention} of a kops cluster. A set stays if any etcd cluster needs it. */
public final class RetentionPlanner {
    /**
     * What the decision rests on.
     *
     * @param judged today's etcd clusters
     * @param snapshots every snapshot with a record of the kops cluster, with all its tags
     * @param unusable KMS keys with which nothing can be made from a snapshot
     * @param store empty for a deleted cluster
     */
    public record Seen(
            Facts facts,
            List<EtcdCluster> judged,
            List<Snapshot> snapshots,
            Protection.Holds holds,
            Set<String> unusable,
            Optional<StoreContents> store) {
        /** Somebody else's copies are not ours to delete, and may go at any time. */
        public Seen {
            snapshots = snapshots.stream().filter(s -> !SnapshotRecord.isCopyByOthers(s)).toList();
        }
    }

    private final Policy policy;
    private final String cluster;
    private final Seen seen;
    private final boolean onlyCopies;
    private final Instant now;

    /** The snapshots of each set, both newest first. */
    private final Map<String, List<Snapshot>> sets;

    /** One for each set and etcd cluster, without those that may not be deleted here. */
    private final List<SnapshotSet> parts;

    private final Map<String, List<SnapshotSet>> partsBySet;
    private final Set<String> removed;
    private final List<EtcdRetention> etcds;

    /**
     * @param onlyCopies whether sets that were taken in this region stay. They may be of a cluster
     *     that has moved here, or all that is left of one that once ran here
     */
    public RetentionPlanner(
            Policy policy, String cluster, Seen seen, boolean onlyCopies, Instant now) {
        this.policy = policy;
        this.cluster = cluster;
        this.seen = seen;
        this.onlyCopies = onlyCopies;
        this.now = now;
        sets = bySet(seen.snapshots);
        parts =
                SnapshotSets.of(cluster, seen.snapshots).stream()
                        .filter(part -> !onlyCopies || Copies.isCopy(part))
                        .toList();
        partsBySet = parts.stream().collect(Collectors.groupingBy(SnapshotSet::set));
        Clusters index = new Clusters(seen.facts.withSnapshots(seen.snapshots));
        removed = RemovedEtcds.of(index, cluster, seen.judged, parts);
        Set<String> names = parts.stream().map(SnapshotSet::etcd).collect(Collectors.toSet());
        if (!onlyCopies) {
            seen.judged.forEach(etcd -> names.add(etcd.etcd()));
        }
        Set<String> leftBehind = onlyCopies ? Set.of() : LeftBehind.sets(index.facts());
        etcds =
                names.stream()
                        .sorted(QuorumJudgement.byEtcd(name -> name))
                        .map(name -> new EtcdRetention(name, parts, seen.unusable, leftBehind))
                        .toList();
    }

    /**
     * @param maxAge how old the newest set may be, as for verify-snapshots
     */
    public Retention ofLiveCluster(Duration maxAge) {
        List<Problem> refusals = new ArrayList<>(quorumsInDoubt());
        applyPolicy();
        for (EtcdRetention etcd : current()) {
            Optional<EtcdCluster> here = judged(etcd.etcd());
            List<String> members = here.map(EtcdCluster::membersExpected).orElse(List.of());
            Freshness found = etcd.freshness(cluster, members, maxAge, now);
            Freshness freshness =
                    here.map(each -> found.allowingForNew(each, now.minus(maxAge))).orElse(found);
            etcd.keepLatest(freshness);
            etcd.keepReplacedVolumes(
                    here.map(EtcdCluster::volumes).orElse(List.of()), seen.facts, now);
            if (freshness.stale().isPresent() && !members.isEmpty()) {
                refusals.add(freshness.problem());
            }
        }
        keepLastOfRemoved();
        refusals.addAll(unknownNames());
        Map<String, List<SetReason>> reasons = reasons();
        keepUnassigned(reasons);
        noteMarked(reasons);
        return retention(reasons, refusals);
    }

    /**
     * The cluster runs elsewhere, so the volumes of this region say nothing about its members.
     *
     * @param maxAge how old the newest copy may be. Only this shows that the cluster is alive
     */
    public Retention ofCopies(Duration maxAge) {
        List<Problem> refusals = new ArrayList<>(tracesInBackupRegion());
        applyPolicy();
        for (EtcdRetention etcd : current()) {
            Freshness freshness = etcd.freshness(cluster, List.of(), maxAge, now);
            etcd.keepLatest(freshness);
            etcd.keepReplacedVolumes(List.of(), seen.facts, now);
            if (freshness.stale().isPresent()) {
                refusals.add(freshness.problem());
            }
        }
        keepLastOfRemoved();
        refusals.addAll(unknownNames());
        Map<String, List<SetReason>> reasons = reasons();
        keepUnassigned(reasons);
        if (refusals.isEmpty()) {
            keepAllAfterRestore(reasons);
        }
        noteMarked(reasons);
        return retention(reasons, refusals);
    }

    /** Nobody restores it any more, so only the policy and the protections keep a set. */
    public Retention ofDeletedCluster(List<Problem> refusals) {
        applyPolicy();
        Map<String, List<SetReason>> reasons = reasons();
        Map<String, Instant> times = new LinkedHashMap<>();
        sets.forEach((set, snapshots) -> times.put(set, snapshots.get(0).startAt()));
        // No later set will replace one that is not restorable, so these count too.
        policy.kept(times)
                .forEach((set, rules) ->
                        rules.forEach(rule -> reasons.get(set).add(new SetReason(rule))));
        return retention(reasons, refusals);
    }

    private List<EtcdRetention> current() {
        return etcds.stream().filter(etcd -> !removed.contains(etcd.etcd())).toList();
    }

    private Optional<EtcdCluster> judged(String etcd) {
        return seen.judged.stream().filter(each -> each.etcd().equals(etcd)).findFirst();
    }

    private void applyPolicy() {
        Map<String, Instant> ofCurrent = new LinkedHashMap<>();
        for (EtcdRetention etcd : current()) {
            ofCurrent.putAll(etcd.restorableTimes());
            seen.store.ifPresent(store -> etcd.keepBefore(store.latestReset(etcd.etcd()), now));
        }
        for (EtcdRetention etcd : etcds) {
            etcd.keepByPolicy(policy, removed.contains(etcd.etcd()) ? ofCurrent : Map.of());
        }
    }

    /** Without the cluster spec, it is not certain that an etcd cluster was removed. */
    private void keepLastOfRemoved() {
        if (seen.facts.specified().isEmpty()) {
            etcds.stream()
                    .filter(etcd -> removed.contains(etcd.etcd()))
                    .forEach(EtcdRetention::keepLast);
        }
    }

    private List<Problem> unknownNames() {
        List<Problem> refusals = new ArrayList<>();
        for (String set : policy.named()) {
            if (!sets.containsKey(set)) {
                String why = cluster + " has no snapshot set with this name";
                String hint = "specify an existing snapshot set: --keep-set ID";
                refusals.add(Problem.error(ProblemCode.NO_SNAPSHOT, set, why, hint));
            }
        }
        return refusals;
    }

    /** A set that is kept cannot be restored if an earlier run has marked it. */
    private void noteMarked(Map<String, List<SetReason>> reasons) {
        reasons.forEach((set, ofSet) -> {
            if (!ofSet.isEmpty() && SnapshotSet.isMarked(sets.get(set))) {
                String detail = "already marked for deletion, so restore-volume skips it";
                ofSet.add(0, new SetReason("deletion blocked", detail));
            }
        });
    }

    private Map<String, List<SetReason>> reasons() {
        Map<String, List<SetReason>> reasons = new LinkedHashMap<>();
        for (String set : sets.keySet()) {
            reasons.put(set, new ArrayList<>(protections(set)));
            reasons.get(set).addAll(reasonsOfEtcds(set));
        }
        return reasons;
    }

    /** What forbids to delete any snapshot of the set. */
    private List<SetReason> protections(String set) {
        List<SetReason> protections = new ArrayList<>();
        for (Protection held : Protection.of(sets.get(set), seen.facts, seen.holds, now)) {
            protections.add(new SetReason(held.brief(), held.detail()));
        }
        if (policy.named().contains(set)) {
            protections.add(new SetReason("--keep-set", "listed in --keep-set"));
        }
        if (onlyCopies && !sets.get(set).stream().allMatch(SnapshotRecord::isCopy)) {
            protections.add(new SetReason("not a copy", "it is not a copy"));
        }
        return protections;
    }

    /** No etcd cluster keeps a set that has only snapshots of untagged volumes. */
    private void keepUnassigned(Map<String, List<SetReason>> reasons) {
        for (Map.Entry<String, List<Snapshot>> set : sets.entrySet()) {
            boolean isRecent =
                    set.getValue().get(0).startAt().plus(EtcdRetention.GRACE).isAfter(now);
            if (isRecent
                    && !partsBySet.containsKey(set.getKey())
                    && reasons.get(set.getKey()).isEmpty()) {
                String detail = "it names no etcd cluster, but is less than a day old";
                reasons.get(set.getKey()).add(new SetReason("incomplete, recent", detail));
            }
        }
    }

    /** A reason names its etcd clusters, unless it holds for all. */
    private List<SetReason> reasonsOfEtcds(String set) {
        Map<SetReason, Set<String>> holdsFor = new LinkedHashMap<>();
        for (EtcdRetention etcd : etcds) {
            for (SetReason reason : etcd.reasonsFor(set)) {
                holdsFor.computeIfAbsent(reason, any -> new LinkedHashSet<>()).add(etcd.etcd());
            }
        }
        List<String> all = current().stream().map(EtcdRetention::etcd).toList();
        List<SetReason> reasons = new ArrayList<>();
        holdsFor.forEach((reason, names) ->
                reasons.add(
                        names.containsAll(all)
                                ? reason
                                : reason.with(" (" + String.join(", ", names) + ")")));
        return reasons;
    }

    private Retention retention(Map<String, List<SetReason>> reasons, List<Problem> refusals) {
        Map<String, List<SetReason>> kept = new LinkedHashMap<>();
        Map<String, SetReason> deleted = new LinkedHashMap<>();
        reasons.forEach((set, ofSet) -> {
            if (ofSet.isEmpty()) {
                deleted.put(set, whyDeleted(set));
            } else {
                kept.put(set, ofSet.stream().distinct().toList());
            }
        });
        List<Snapshot> needed =
                etcds.stream()
                        .flatMap(etcd -> etcd.needed().stream())
                        .distinct()
                        .flatMap(set -> sets.get(set).stream())
                        .filter(snapshot -> !snapshot.isFailed())
                        .toList();
        List<Snapshot> unprotected =
                kept.keySet().stream()
                        .filter(set -> protections(set).isEmpty())
                        .flatMap(set -> sets.get(set).stream())
                        .toList();
        List<Snapshot> failed = FailedSnapshots.toDelete(unprotected, now);
        return new Retention(sets, kept, deleted, failed, needed, refusals);
    }

    private SetReason whyDeleted(String set) {
        if (SnapshotSet.isMarked(sets.get(set))) {
            return new SetReason("deletion started", "an earlier run has started deleting it");
        }
        List<SnapshotSet> own = partsBySet.getOrDefault(set, List.of());
        List<String> clauses = new ArrayList<>();
        for (SnapshotSet part : own) {
            if (removed.contains(part.etcd())) {
                clauses.add(part.etcd() + " counts as removed, so its sets age out");
            } else if (!part.hasCompletedQuorum()) {
                clauses.add(part.etcd() + " has no quorum of completed snapshots with data");
            }
        }
        if (own.stream().noneMatch(SnapshotSet::hasCompletedQuorum)) {
            clauses.add(0, "no etcd cluster can be restored from it");
            return new SetReason("not restorable", String.join("; ", clauses));
        }
        clauses.add(0, "no rule keeps it for any etcd cluster");
        return new SetReason("no rule keeps it", String.join("; ", clauses));
    }

    /** An old set may be needed tonight. */
    private List<Problem> quorumsInDoubt() {
        List<Problem> refusals = new ArrayList<>();
        for (EtcdCluster etcd : seen.judged) {
            if (etcd.verdict().compareTo(Verdict.DEGRADED) > 0 && !removed.contains(etcd.etcd())) {
                String why =
                        "%s is %s, so nothing is pruned: a restore may need any snapshot set"
                                .formatted(etcd.etcd(), etcd.verdict().word());
                refusals.add(Problem.error(ProblemCode.QUORUM_IN_DOUBT, etcd.etcd(), why));
            }
        }
        return refusals;
    }

    /** A drill leaves the volumes of a finished restore. */
    private boolean mayBeOfDrill(Volume volume) {
        return !volume.hasTag(OwnTags.STATE, OwnTags.INERT)
                && !Copies.hasOwnSnapshot(volume, seen.snapshots);
    }

    private List<Problem> tracesInBackupRegion() {
        for (String trace : Clusters.traces(seen.facts, cluster)) {
            if (seen.facts.volume(trace).filter(this::mayBeOfDrill).isEmpty()) {
                String why =
                        "%s belongs to %s, so the cluster runs or is being restored in this region"
                                .formatted(trace, cluster);
                String hint =
                        "After a drill, keep the schedule, and remove the drill's nodes and volumes"
                                + " from this region. Only after a real failover, remove the old"
                                + " region's schedule. See runbooks/cluster-deleted.md, The region"
                                + " is lost";
                return List.of(Problem.error(ProblemCode.QUORUM_IN_DOUBT, trace, why, hint));
            }
        }
        return List.of();
    }

    /**
     * A failover may need any copy. It looks like a drill, until a copy of later data shows that
     * the cluster has gone on in its own region.
     */
    private void keepAllAfterRestore(Map<String, List<SetReason>> reasons) {
        Instant latestCopy =
                Times.latest(
                                seen.snapshots.stream().filter(SnapshotRecord::isCopy).toList(),
                                Snapshot::startAt)
                        .orElse(Instant.MIN);
        Optional<Volume> restored =
                Clusters.traces(seen.facts, cluster).stream()
                        .flatMap(trace -> seen.facts.volume(trace).stream())
                        .filter(volume -> !volume.createdAt().isBefore(latestCopy))
                        .findFirst();
        if (restored.isPresent()) {
            String detail =
                    restored.get().id()
                            + " is newer than every copy, so a restore may be under way";
            reasons.values().stream()
                    .filter(List::isEmpty)
                    .forEach(ofSet -> ofSet.add(new SetReason("recent restore", detail)));
        }
    }

    private static Map<String, List<Snapshot>> bySet(List<Snapshot> snapshots) {
        return snapshots.stream()
                .filter(snapshot -> snapshot.record().set().isPresent())
                .sorted(
                        Comparator.comparing(Snapshot::startAt)
                                .reversed()
                                .thenComparing(Snapshot::id))
                .collect(
                        Collectors.groupingBy(
                                snapshot -> snapshot.record().set().orElseThrow(),
                                LinkedHashMap::new,
                                Collectors.toList()));
    }
}
