package scripts.freshness;

import cluster.EtcdCluster;

import command.Context;

import image.Inspection;

import inventory.Freshness;

import scripts.backups.VolumeDangers;

import sets.SetFindings;
import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotTool;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Finds the latest snapshot set that can be restored to the current members of each etcd cluster.
 */
public final class FreshnessCheck {
    private final Context ops;
    private final Duration maxAge;
    private final Optional<Duration> maxSkew;
    private final OtherToolCheck others;
    private final Inspection inspection;
    private final List<Freshness> results = new ArrayList<>();
    private final Set<String> needNewSet = new TreeSet<>();

    public FreshnessCheck(
            Context ops,
            Duration maxAge,
            Optional<Duration> maxSkew,
            Inspection inspection,
            boolean startsEtcd) {
        this.ops = ops;
        this.maxAge = maxAge;
        this.maxSkew = maxSkew;
        this.inspection = inspection;
        others = new OtherToolCheck(ops.report(), maxSkew, inspection.isAsked() || startsEtcd);
    }

    /** One for each etcd cluster that has been checked so far. */
    public List<Freshness> results() {
        return List.copyOf(results);
    }

    /** The clusters that are stale, and have volumes of which snapshot-all can take a new set. */
    Set<String> needNewSet() {
        return Collections.unmodifiableSet(needNewSet);
    }

    /** Checks one kops cluster, and reports what keeps it from getting a new snapshot set. */
    public List<Freshness> check(Survey survey, CheckedCluster cluster) {
        MissingVolumes missing = new MissingVolumes(ops, cluster);
        cluster.removed().forEach(missing::noteRemoved);
        List<Freshness> checked = new ArrayList<>();
        for (Map.Entry<String, List<String>> entry : cluster.members().entrySet()) {
            String etcd = entry.getKey();
            List<String> members = entry.getValue();
            if (cluster.needsSets(etcd)) {
                ops.report()
                        .about(
                                cluster.name(),
                                etcd,
                                () -> checked.add(latest(survey, cluster, etcd, members)));
            } else if (!cluster.setsOf(etcd).isEmpty()) {
                missing.noteSkipped(etcd);
            }
        }
        results.addAll(checked);

        advise(survey, cluster, checked);
        return checked;
    }

    private Freshness latest(
            Survey survey, CheckedCluster cluster, String etcd, List<String> members) {
        BiFunction<List<SnapshotSet>, Function<SnapshotSet, SetProof>, Freshness> among =
                (sets, proofs) ->
                        Freshness.of(
                                cluster.name(),
                                etcd,
                                members,
                                sets,
                                survey.unusableKeys().keySet(),
                                proofs,
                                maxAge,
                                survey.now());
        List<SnapshotSet> all = cluster.setsOf(etcd);
        List<SnapshotSet> ofSnapshotAll = all.stream().filter(SnapshotTool::isOurs).toList();
        Freshness ours = among.apply(ofSnapshotAll, set -> SetProof.UNREAD);
        List<SnapshotSet> candidates = others.candidates(all, ours);
        // Before any data is read, because the missing tags are why that may be denied.
        candidates.stream().findFirst().ifPresent(set -> others.checkTags(set, cluster, ours));
        Freshness found = among.apply(candidates, inspection::proof);
        Freshness result =
                cluster.etcd(etcd)
                        .map(current -> found.allowingForNew(current, survey.since()))
                        .orElse(found);
        if (result.stale().isEmpty()
                && result.counts().filter(set -> !SnapshotTool.isOurs(set)).isPresent()) {
            others.warnOfOurFailures(ours, survey.since());
        }
        report(result, survey.since());
        return result;
    }

    private void report(Freshness result, Instant since) {
        ops.report().add(others.explained(result, since));
        result.failures().forEach(ops.report()::add);
        // Other tools take each volume by itself, so their skew is no news.
        List<SnapshotSet> judged =
                result
                        .counts()
                        .filter(set -> maxSkew.isPresent() || SnapshotTool.isOurs(set))
                        .stream()
                        .toList();
        SetFindings.of(judged, false, maxSkew).forEach(ops.report()::add);
        ops.report().raiseToErrors(result.proof().against()::containsValue);
    }

    /** The most urgent command comes first. A new snapshot set is advised after all of them. */
    private void advise(Survey survey, CheckedCluster cluster, List<Freshness> checked) {
        boolean areKeysUsable = new KeyCheck(ops, survey).check(cluster, checked);
        if (cluster.isUnhealthy() && areKeysUsable) {
            ops.report().next(ops.commands().verify(cluster.name()));
        }
        if (cluster.isLost()) {
            return; // It needs a recovery, and no advice about its snapshot sets.
        }

        MissingVolumes missing = new MissingVolumes(ops, cluster);
        List<Freshness> withoutVolumes = new ArrayList<>();
        for (Freshness result : checked) {
            boolean isStale = result.stale().isPresent();
            boolean hasOnlySets =
                    cluster.members().get(result.etcd()).isEmpty() && !result.all().isEmpty();
            if (isStale && hasOnlySets || cluster.hasVanished(result.etcd())) {
                withoutVolumes.add(result);
            } else if (isStale && !cluster.isUnhealthy()) {
                needNewSet.add(cluster.name());
            }
        }
        if (!withoutVolumes.isEmpty()) {
            missing.adviseOn(withoutVolumes);
        }

        for (Freshness sets : checked) {
            ops.report().about(cluster.name(), sets.etcd(), () -> checkDangers(cluster, sets));
        }
    }

    private void checkDangers(CheckedCluster cluster, Freshness sets) {
        VolumeDangers dangers = new VolumeDangers(cluster.index(), ops);
        for (EtcdCluster etcd : cluster.etcd(sets.etcd()).stream().toList()) {
            dangers.checkFailedSnapshots(
                    etcd, cluster.index().records(etcd.cluster(), etcd.etcd()));
            dangers.checkForReset(etcd, sets, cluster.backups(etcd.etcd()));
        }
    }
}
