package scripts.recovery.plan;

import cluster.EtcdCluster;
import cluster.Problem;
import cluster.ProblemCode;

import scripts.recovery.state.Confirmation;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RestorePoint;
import scripts.recovery.state.Switchover;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import store.BackupStore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides whether the recorded confirmation covers a plan. */
public record Consent(RecoveryPlan plan) {
    static String key(Problem risk) {
        return risk.code() + " " + risk.resource();
    }

    private Observation now() {
        return plan.now();
    }

    private Confirmation given() {
        return now().record().confirmation();
    }

    /** Whether the id names this plan, or an earlier one of the same recovery. */
    public boolean knows(String planId) {
        return planId.equals(plan.id()) || !plan.isAbort() && given().plans().contains(planId);
    }

    /**
     * Why a run may not begin unless its operator has seen this very plan. A plain --yes accepts
     * the data loss of a first plan, but no rebuild and no sign of newer data.
     *
     * @param target the recovery point after --to in this run
     */
    public Optional<String> missingAtStart(Optional<String> target) {
        Strategy strategy = plan.strategy();
        boolean needsReview =
                !plan.keys().isEmpty() || !now().toStop().isEmpty() || !strategy.risks().isEmpty();
        if (!given().isGiven()) {
            return (needsReview ? missing() : Optional.<String>empty()).or(this::lateBump);
        }
        return missing()
                .or(
                        () ->
                                plan.rebuilds().stream()
                                        .filter(each -> !each.isTo(target) && losesNewWrites(each))
                                        .findFirst()
                                        .map(
                                                each ->
                                                        each.etcd()
                                                                + " has served since you confirmed the plan."));
    }

    private Optional<String> lateBump() {
        return plan.bumps().stream()
                .filter(etcd -> now().serves(etcd) && plan.strategy().volumeSteps().isEmpty())
                .findFirst()
                .map(etcd -> "Bumping the revision of " + etcd + " stops the API for a time.");
    }

    private boolean losesNewWrites(Rebuild rebuild) {
        String etcd = rebuild.etcd();
        return rebuild.replacesDatabase()
                && !rebuild.discarded().isEmpty()
                && Switchover.of(etcd, now()).filter(Switchover::isDecided).isEmpty()
                && (now().serves(etcd) || given().hasServedSince(etcd, now()));
    }

    /** Why the next step needs another confirmation. */
    public Optional<String> missing() {
        for (Rebuild rebuild : plan.rebuilds()) {
            if (!completesRestore(rebuild) && !given().rebuilds().contains(rebuild.key())) {
                return Optional.of("The plan for " + rebuild.etcd() + " needs your confirmation.");
            }
        }
        for (FailedVolume failed : plan.failedVolumes()) {
            if (!given().rebuilds().contains(failed.key())) {
                return Optional.of("The repair of " + failed.id() + " needs your confirmation.");
            }
        }
        if (!given().stops().containsAll(plan.stopKeys())) {
            return Optional.of("Stopping a node needs your confirmation.");
        }
        boolean mayLoseData = !plan.rebuilds().stream().allMatch(Rebuild::keepsData);
        for (RecoveryPoint point : plan.strategy().restorePoints()) {
            RestorePoint accepted = given().points().get(point.etcd());
            boolean losesMore = accepted == null || RestorePoint.of(point).losesMoreThan(accepted);
            if (point.loss() != DataLoss.NONE && losesMore) {
                String restore = "The restore of " + point.etcd();
                return Optional.of(restore + " can lose more data than you confirmed.");
            }
            mayLoseData |= point.loss() != DataLoss.NONE;
        }
        Optional<String> deleted = given().deletedVolume(now().facts());
        if (mayLoseData && deleted.isPresent()) {
            return Optional.of(deleted.get() + " was deleted after you confirmed the plan.");
        }
        return unacceptedRisk()
                .map(
                        risk ->
                                risk.is(ProblemCode.RECORD_DAMAGED, ProblemCode.VOLUME_NOT_SAVED)
                                        ? risk.summary()
                                        : "Newer data may exist (" + key(risk) + ").");
    }

    /**
     * The bump, the quota of restored data, and a member that returns late or cannot start that
     * data belong to the confirmed restore.
     */
    private boolean completesRestore(Rebuild rebuild) {
        EtcdRecord record = now().record().of(rebuild.etcd());
        List<String> covered = new ArrayList<>();
        record.rebuilt()
                .filter(Rebuild::replacesDatabase)
                .ifPresent(done -> covered.addAll(done.discarded()));
        String token = now().quorumToken(rebuild.etcd()).orElse("none");
        now().disks(rebuild.etcd()).stream()
                .filter(disk -> disk.starts(token))
                .forEach(disk -> covered.add(disk.member()));
        boolean isCovered = record.hasNewIds() && covered.containsAll(rebuild.discarded());
        return rebuild.isBump() || rebuild.keepsData() && given().isGiven() && isCovered;
    }

    public Optional<Problem> unacceptedRisk() {
        return plan.strategy().risks().stream().filter(risk -> !isAccepted(risk)).findFirst();
    }

    private boolean isAccepted(Problem risk) {
        boolean isKnown = given().risks().contains(key(risk));
        if (!risk.is(ProblemCode.BACKUP_NEWER)) {
            return isKnown;
        }
        String etcd = risk.resource();
        Instant newest = now().store(etcd).flatMap(BackupStore::newestAt).orElseThrow();
        return isKnown && newest.toEpochMilli() <= given().backups().getOrDefault(etcd, 0L);
    }

    /** The confirmation after the operator has accepted this plan. */
    public Confirmation accepted(Instant time) {
        Set<String> plans = new TreeSet<>(given().plans());
        plans.add(plan.id());
        Set<String> stops = new TreeSet<>(given().stops());
        stops.addAll(plan.stopKeys());
        Set<String> risks = new TreeSet<>(given().risks());
        plan.strategy().risks().forEach(risk -> risks.add(key(risk)));
        Map<String, RestorePoint> points = new TreeMap<>(given().points());
        plan.strategy().restorePoints().forEach(p -> points.put(p.etcd(), RestorePoint.of(p)));
        Map<String, Long> backups = new TreeMap<>(given().backups());
        for (BackupStore store : now().stores()) {
            store.newestAt().ifPresent(at -> backups.put(store.etcd(), at.toEpochMilli()));
        }
        return new Confirmation(
                time.toEpochMilli(),
                plans,
                rebuildKeys(),
                stops,
                risks,
                points,
                backups,
                volumes());
    }

    /** The same confirmation, without the rebuilds that were dropped and with the new volumes. */
    public Confirmation carriedOver() {
        return given().keepingRebuilds(rebuildKeys()::contains).withVolumes(volumes());
    }

    private Set<String> rebuildKeys() {
        return new TreeSet<>(plan.keys());
    }

    private Set<String> volumes() {
        Set<String> ids = new TreeSet<>();
        for (EtcdCluster etcd : now().etcds()) {
            boolean isRebuilt = plan.strategy().rebuild(etcd.etcd()).isPresent();
            etcd.members().stream()
                    .filter(member -> member.counted() || isRebuilt)
                    .flatMap(member -> member.volume().stream())
                    .forEach(volume -> ids.add(volume.id()));
        }
        return ids;
    }
}
