package scripts.freshness;

import cluster.Clusters;
import cluster.EtcdCluster;

import command.Context;

import image.Inspection;

import inventory.Freshness;

import scripts.backups.VolumeDangers;

import sets.SnapshotSet;

import store.StoreContents;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the latest snapshot set that can be restored to the current members of each etcd cluster.
 */
public final class FreshnessCheck {
    private final Context ops;
    private final Duration maxAge;
    private final Inspection inspection;
    private final List<Freshness> results = new ArrayList<>();
    private final Set<String> needNewSet = new TreeSet<>();

    public FreshnessCheck(Context ops, Duration maxAge, Inspection inspection) {
        this.ops = ops;
        this.maxAge = maxAge;
        this.inspection = inspection;
    }

    /** One for each etcd cluster that has been checked so far. */
    public List<Freshness> results() {
        return List.copyOf(results);
    }

    /** The latest restorable snapshot set of each etcd cluster that has one. */
    public List<SnapshotSet> latestSets() {
        return results.stream().flatMap(result -> result.counts().stream()).toList();
    }

    /** The clusters that are stale, and have volumes of which snapshot-all can take a new set. */
    Set<String> needNewSet() {
        return Collections.unmodifiableSet(needNewSet);
    }

    /** Checks one kops cluster, and reports what keeps it from getting a new snapshot set. */
    public void check(Survey survey, String name, Optional<StoreContents> store) {
        CheckedCluster cluster = new CheckedCluster(ops.scope(), survey, name, store);
        if (cluster.isUnhealthy() || cluster.isLost()) {
            // It comes before any advice to take a snapshot set.
            ops.report().next(ops.commands().of("verify-quorum-volumes", "--cluster", name));
        }
        MissingVolumes missing = new MissingVolumes(ops, cluster);
        cluster.removed().forEach(missing::noteRemoved);

        List<Freshness> staleWithoutVolumes = new ArrayList<>();
        for (Map.Entry<String, List<String>> entry : cluster.members().entrySet()) {
            String etcd = entry.getKey();
            List<String> members = entry.getValue();
            List<SnapshotSet> sets = cluster.setsOf(etcd);
            boolean hasOnlySets = members.isEmpty() && !sets.isEmpty();
            if (members.isEmpty() && !cluster.needsSetsWithoutVolumes()) {
                if (hasOnlySets) {
                    missing.noteSkipped(etcd);
                }
                continue;
            }
            Freshness result =
                    Freshness.of(
                            name,
                            etcd,
                            members,
                            sets,
                            survey.unusableKeys(),
                            inspection::proof,
                            maxAge,
                            survey.now());
            results.add(result);
            // A lost cluster needs a recovery, and no advice about its snapshot sets.
            boolean needsAdvice = result.stale().isPresent() && !cluster.isLost();
            if (needsAdvice && hasOnlySets) {
                staleWithoutVolumes.add(result);
            } else if (needsAdvice) {
                needNewSet.add(name);
            }
        }

        if (!staleWithoutVolumes.isEmpty()) {
            missing.adviseOn(staleWithoutVolumes);
        }
        cluster.etcds().stream().filter(this::isStale).forEach(missing::warnOfMembers);
        cluster.etcds().forEach(etcd -> reportDangers(etcd, cluster.index()));
    }

    private void reportDangers(EtcdCluster etcd, Clusters index) {
        VolumeDangers dangers = new VolumeDangers(index.facts(), ops.commands(), ops.report());
        dangers.checkFailedSnapshots(etcd, index.records(etcd.cluster(), etcd.etcd()));
        resultOf(etcd).ifPresent(result -> dangers.checkForReset(etcd, result));
    }

    private boolean isStale(EtcdCluster etcd) {
        return resultOf(etcd).flatMap(Freshness::stale).isPresent();
    }

    private Optional<Freshness> resultOf(EtcdCluster etcd) {
        return results.stream()
                .filter(of -> of.cluster().equals(etcd.cluster()) && of.etcd().equals(etcd.etcd()))
                .findFirst();
    }
}
