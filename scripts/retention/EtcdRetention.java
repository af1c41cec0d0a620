package scripts.retention;

import account.Volume;

import cluster.Facts;

import inventory.Copies;
import inventory.Freshness;
import inventory.Replacement;

import sets.ConfirmedData;
import sets.SetProof;
import sets.SnapshotSet;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The snapshot sets that one etcd cluster needs, whatever they hold of the others. */
final class EtcdRetention {
    /** One set alone may turn out to hold damaged data. */
    private static final int ALWAYS = 2;

    /** A set that is not restorable may still be completed, or be all that is left of a bad day. */
    static final Duration GRACE = Duration.ofDays(1);

    private static final SetReason OLD_VOLUMES =
            new SetReason(
                    "old volumes", "kept for 30 days as the last snapshot set of replaced volumes");
    private static final SetReason BEFORE_RESET =
            new SetReason(
                    "possible reset",
                    "kept for 30 days because etcd-manager may have emptied the cluster since: its etcd-cluster-created file is newer, missing or unreadable");
    private static final SetReason DATES_REPLACEMENT =
            new SetReason("new volumes", "only its time shows when the volumes were replaced");

    private final String etcd;
    private final List<SnapshotSet> all;
    private final Set<String> unusableKeys;
    private final Predicate<SnapshotSet> isOfThisCluster;
    private final List<SnapshotSet> restorable;
    private final List<SnapshotSet> withQuorum;
    private final Map<String, List<SetReason>> reasons = new LinkedHashMap<>();
    private final List<String> needed = new ArrayList<>();

    /**
     * @param sets of all etcd clusters
     * @param leftBehind the sets of the cluster that a failover has left behind
     */
    EtcdRetention(
            String etcd, List<SnapshotSet> sets, Set<String> unusableKeys, Set<String> leftBehind) {
        isOfThisCluster = set -> !leftBehind.contains(set.set());
        this.etcd = etcd;
        this.unusableKeys = unusableKeys;
        all =
                sets.stream()
                        .filter(set -> set.etcd().equals(etcd))
                        .sorted(Comparator.comparing(EtcdRetention::time).reversed())
                        .toList();
        restorable = only(all, this::isRestorable);
        withQuorum = only(all, SnapshotSet::hasCompletedQuorum);
    }

    private boolean isRestorable(SnapshotSet set) {
        return Freshness.against(set, List.of(), unusableKeys).isEmpty();
    }

    String etcd() {
        return etcd;
    }

    List<SetReason> reasonsFor(String set) {
        return reasons.getOrDefault(set, List.of());
    }

    /** The sets without which others would be kept. */
    List<String> needed() {
        return needed;
    }

    Map<String, Instant> restorableTimes() {
        return times(restorable);
    }

    Freshness freshness(String cluster, List<String> members, Duration maxAge, Instant now) {
        return Freshness.of(
                cluster,
                etcd,
                members,
                only(all, isOfThisCluster),
                unusableKeys,
                set -> SetProof.UNREAD,
                maxAge,
                now);
    }

    /**
     * Copies have their own places in the policy, because they may be of a cluster that was left
     * behind in a failover. They age out once this region has its own sets.
     *
     * @param ageing the sets that age this etcd cluster out; empty unless it was removed
     */
    void keepByPolicy(Policy policy, Map<String, Instant> ageing) {
        Predicate<SnapshotSet> isOwn = set -> !Copies.isCopy(set);
        keepByPolicy(policy, isOwn, ageing);
        Map<String, Instant> ageingCopies = new LinkedHashMap<>(ageing);
        ageingCopies.putAll(times(only(restorable, isOwn)));
        keepByPolicy(policy, Copies::isCopy, ageingCopies);
    }

    /** While a member has no snapshots, the sets of the other members are the only backups. */
    private void keepByPolicy(
            Policy policy, Predicate<SnapshotSet> series, Map<String, Instant> ageing) {
        Map<String, List<String>> kept = policy.kept(times(only(restorable, series)), ageing);
        kept.forEach((set, rules) -> rules.forEach(rule -> keep(set, new SetReason(rule))));
        for (Map.Entry<String, List<String>> set :
                policy.kept(times(only(withQuorum, series)), ageing).entrySet()) {
            if (!kept.containsKey(set.getKey())) {
                String rule = set.getValue().get(0);
                String detail = rule + " among the sets with a quorum of completed snapshots";
                keep(set.getKey(), new SetReason(rule + ", quorum", detail));
            }
        }
    }

    /** What stays whatever the policy says. */
    void keepLatest(Freshness freshness) {
        for (SnapshotSet set : restorable.stream().filter(isOfThisCluster).limit(ALWAYS).toList()) {
            String detail = "one of the " + ALWAYS + " latest restorable snapshot sets";
            keep(set.set(), new SetReason("latest " + ALWAYS, detail));
            needed.add(set.set());
        }
        for (SnapshotSet set : freshness.counts().stream().toList()) {
            keep(
                    set.set(),
                    new SetReason("latest restorable", "the latest restorable snapshot set"));
            needed.add(set.set());
        }
        for (SnapshotSet set : only(all, Predicate.not(this::isRestorable))) {
            if (restorable.size() < ALWAYS) {
                keep(
                        set.set(),
                        new SetReason(
                                "too few restorable",
                                "fewer than " + ALWAYS + " snapshot sets are restorable"));
            } else if (!set.isMarked() && time(set).plus(GRACE).isAfter(time(restorable.get(0)))) {
                String detail =
                        "not restorable, but less than a day older than the latest restorable"
                                + " snapshot set";
                keep(set.set(), new SetReason("incomplete, recent", detail));
            }
        }
    }

    /** Only the spec proves a removal. A tag or a copy may be wrong about a lost etcd cluster. */
    void keepLast() {
        String detail = "the last snapshot set, and no spec confirms the removal";
        for (List<SnapshotSet> sets : List.of(all, withQuorum, restorable)) {
            sets.stream()
                    .filter(set -> !set.isMarked())
                    .findFirst()
                    .ifPresent(last -> keep(last.set(), new SetReason("last set", detail)));
        }
    }

    /** The new volumes may hold an empty cluster, whose sets would soon displace the good ones. */
    void keepReplacedVolumes(List<Volume> current, Facts facts, Instant now) {
        for (List<SnapshotSet> sets : List.of(restorable, withQuorum)) {
            for (Replacement replacement : Replacement.find(sets, current, facts)) {
                if (now.isBefore(replacement.at().plus(ConfirmedData.AFTER_RESET))) {
                    keep(replacement.last().set(), OLD_VOLUMES);
                    replacement.datedBy().ifPresent(next -> keep(next.set(), DATES_REPLACEMENT));
                }
            }
        }
    }

    /**
     * The same holds if etcd-manager has created an empty cluster on the old volumes. That may have
     * happened more than once, so any snapshot set of the last 30 days, or the one before them, may
     * be the last with the old data.
     */
    void keepBefore(Instant latestReset, Instant now) {
        Instant since = now.minus(ConfirmedData.AFTER_RESET);
        if (latestReset.isBefore(since)) {
            return;
        }
        for (List<SnapshotSet> sets : List.of(restorable, withQuorum)) {
            for (SnapshotSet set : Replacement.before(latestReset, sets)) {
                keep(set.set(), BEFORE_RESET);
                if (time(set).isBefore(since)) {
                    break;
                }
            }
        }
    }

    private void keep(String set, SetReason reason) {
        reasons.computeIfAbsent(set, name -> new ArrayList<>()).add(reason);
    }

    private static List<SnapshotSet> only(List<SnapshotSet> sets, Predicate<SnapshotSet> wanted) {
        return sets.stream().filter(wanted).toList();
    }

    private static Map<String, Instant> times(List<SnapshotSet> sets) {
        Map<String, Instant> times = new LinkedHashMap<>();
        sets.forEach(set -> times.put(set.set(), time(set)));
        return times;
    }

    private static Instant time(SnapshotSet set) {
        return set.newestStartAt().orElseThrow();
    }
}
