package scripts.freshness;

import account.Snapshot;

import cluster.EtcdCluster;

import command.Context;
import command.UnusableKey;

import inventory.Freshness;

import sets.SnapshotSet;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks the KMS keys on which a cluster's volumes and latest snapshot sets depend. */
record KeyCheck(Context ops, Survey survey) {
    /**
     * Returns false if a volume's key is unusable, because nothing else helps before its repair.
     */
    boolean check(CheckedCluster cluster, List<Freshness> results) {
        Set<String> keys = new TreeSet<>();
        for (EtcdCluster etcd : cluster.etcds()) {
            etcd.volumes().forEach(volume -> keys.add(volume.kmsKey()));
        }
        boolean areUsable = keys.stream().noneMatch(survey.unusableKeys()::containsKey);
        results.stream()
                .flatMap(KeyCheck::neededSets)
                .flatMap(set -> set.snapshots().stream())
                .map(Snapshot::kmsKey)
                .forEach(keys::add);

        for (String key : keys) {
            if (survey.unreadKeys().containsKey(key)) {
                ops.loader().noteUnreadKey(key, survey.unreadKeys().get(key));
            } else if (survey.unusableKeys().containsKey(key)) {
                UnusableKey unusable = new UnusableKey(key, survey.unusableKeys().get(key));
                ops.report().add(unusable.problem(cluster.name()));
                unusable.repair(ops.commands().awsOptions()).ifPresent(ops.report()::next);
            }
        }
        return areUsable;
    }

    /** A skipped set matters only if no other one is recent enough. */
    private static Stream<SnapshotSet> neededSets(Freshness result) {
        Stream<SnapshotSet> skipped = result.passed().stream().map(Freshness.Passed::set).limit(1);
        return Stream.concat(
                result.counts().stream(), skipped.filter(any -> result.stale().isPresent()));
    }
}
