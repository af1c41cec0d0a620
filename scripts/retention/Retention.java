package scripts.retention;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.OwnTags;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import cluster.Plural;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Verdict;

import inventory.Copies;
import inventory.Freshness;
import inventory.Protection;

import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Which sets of one kops cluster are kept, each with its reasons, and which are deleted. A set is
 * kept or deleted as a whole, with the snapshots of all its etcd clusters.
 *
 * @param sets the snapshots of every set, both newest first
 * @param kept the reasons by set, newest first
 * @param deleted the snapshots of every other set; sets that an earlier run began with come first,
 *     then the oldest
 * @param needed the snapshots without which another set would be kept: of the newest sets, and of
 *     those that count
 * @param refusals what forbids to delete any set today
 */
public record Retention(
        Map<String, List<Snapshot>> sets,
        Map<String, List<KeepReason>> kept,
        Map<String, List<Snapshot>> deleted,
        List<Snapshot> needed,
        List<Problem> refusals) {
    /** Whatever the policy says: one set alone may turn out to hold damaged data. */
    private static final int ALWAYS = 2;

    /** A set that is not whole may still be completed, or be all that is left of a bad day. */
    private static final Duration GRACE = Duration.ofDays(1);

    /**
     * Why a snapshot set is kept.
     *
     * @param brief a few words for a table cell
     */
    public record KeepReason(String brief, String detail) {}

    /**
     * What the decision rests on.
     *
     * @param judged today's etcd clusters
     * @param snapshots every snapshot with a record of the kops cluster, with all its tags
     * @param unusable KMS keys with which nothing can be made from a snapshot
     */
    public record Seen(
            Facts facts,
            List<EtcdCluster> judged,
            List<Snapshot> snapshots,
            Protection.Holds holds,
            Set<String> unusable) {}

    /**
     * What is known about the running cluster.
     *
     * @param members by etcd cluster; empty if unknown
     * @param refusals the reasons why it may need any set soon
     * @param isElsewhere whether it runs in another region or account
     */
    private record Live(
            Map<String, List<String>> members, List<Problem> refusals, boolean isElsewhere) {
        /** The etcd clusters that have members. */
        Set<String> etcds() {
            Set<String> etcds = new TreeSet<>(members.keySet());
            etcds.removeIf(etcd -> members.get(etcd).isEmpty());
            return etcds;
        }
    }

    /**
     * @param maxAge how old the newest set may be, as for verify-snapshots
     */
    public static Retention of(
            Policy policy, String cluster, Seen seen, Duration maxAge, Instant now) {
        Map<String, List<String>> today = new TreeMap<>();
        seen.judged.forEach(etcd -> today.put(etcd.etcd(), etcd.membersExpected()));
        return of(
                policy,
                cluster,
                seen,
                maxAge,
                now,
                new Live(today, quorumsInDoubt(seen.judged), false));
    }

    /**
     * The same in a backup region. The cluster's volumes cannot be checked from here, so the age of
     * the newest copy has to show that the cluster is alive. Sets that are not copies are kept,
     * because they may be all that is left of a cluster that once ran here.
     */
    public static Retention ofCopies(
            Policy policy, String cluster, Seen seen, Duration maxAge, Instant now) {
        List<Problem> refusals = new ArrayList<>();
        for (String trace : Clusters.traces(seen.facts, cluster)) {
            String why = trace + " belongs to " + cluster + ", so a restore may be under way here";
            refusals.add(Problem.error(ProblemCode.QUORUM_IN_DOUBT, trace, why));
        }
        Live live =
                new Live(recentMembers(SnapshotSets.of(cluster, seen.snapshots)), refusals, true);
        return of(policy, cluster, seen, maxAge, now, live);
    }

    /**
     * The members of each etcd cluster in the last week of sets. The newest set alone does not
     * tell, because its copying may have been interrupted.
     */
    private static Map<String, List<String>> recentMembers(List<SnapshotSet> newestFirst) {
        Map<String, List<String>> members = new TreeMap<>();
        for (SnapshotSet set : newestFirst) {
            Instant newest = newestFirst.get(0).oldestStartAt().orElseThrow();
            if (set.oldestStartAt().orElseThrow().plus(SnapshotRecord.SETTLED).isAfter(newest)) {
                members.putIfAbsent(set.etcd(), set.membersExpected());
            }
        }
        return members;
    }

    private static Retention of(
            Policy policy, String cluster, Seen seen, Duration maxAge, Instant now, Live live) {
        Map<String, List<Snapshot>> sets = bySet(seen.snapshots);
        Map<String, Instant> whole = new LinkedHashMap<>();
        sets.forEach(
                (set, snapshots) -> {
                    if (isWhole(snapshots, live)) {
                        whole.put(set, snapshots.get(0).startAt());
                    }
                });
        List<String> newest = whole.keySet().stream().limit(ALWAYS).toList();
        List<Freshness> fresh = freshness(cluster, seen, live, maxAge, now);
        Map<String, List<KeepReason>> reasons = reasons(policy, seen, sets, whole, now);
        for (String set : sets.keySet()) {
            List<KeepReason> ofSet = reasons.get(set);
            if (live.isElsewhere && !sets.get(set).stream().allMatch(Copies::isCopy)) {
                ofSet.add(new KeepReason("not a copy", "it is not a copy"));
            }
            if (newest.contains(set)) {
                String detail = "one of the " + ALWAYS + " latest restorable snapshot sets";
                ofSet.add(new KeepReason("latest " + ALWAYS, detail));
            }
            for (Freshness of : fresh) {
                if (of.counts().filter(counting -> counting.set().equals(set)).isPresent()) {
                    String detail = "the latest restorable snapshot set for " + of.etcd();
                    ofSet.add(new KeepReason("latest restorable", detail));
                }
            }
            if (newest.size() < ALWAYS) {
                String detail = "fewer than " + ALWAYS + " snapshot sets are restorable";
                ofSet.add(new KeepReason("too few restorable", detail));
            } else if (!whole.containsKey(set)
                    && isInGrace(sets.get(set), whole.get(newest.get(0)))) {
                String detail =
                        "not fully restorable, but less than a day older than the latest"
                                + " restorable snapshot set";
                ofSet.add(new KeepReason("incomplete, recent", detail));
            }
            if (!ofSet.isEmpty() && sets.get(set).stream().anyMatch(SnapshotRecord::isMarked)) {
                String detail = "already marked for deletion, so restore-volume skips it";
                ofSet.add(0, new KeepReason("deletion blocked", detail));
            }
        }
        Set<String> needed = new TreeSet<>(newest);
        fresh.forEach(f -> f.counts().ifPresent(counting -> needed.add(counting.set())));
        List<Snapshot> ofNeeded = needed.stream().flatMap(set -> sets.get(set).stream()).toList();
        List<Problem> refusals = new ArrayList<>(live.refusals);
        refusals.addAll(stale(live, fresh));
        for (String set : policy.named()) {
            if (!sets.containsKey(set)) {
                String why = cluster + " has no snapshot set with this name";
                String hint = "specify an existing snapshot set: --keep-set ID";
                refusals.add(Problem.error(ProblemCode.NO_SNAPSHOT, set, why, hint));
            }
        }
        return of(sets, reasons, ofNeeded, refusals);
    }

    /**
     * The same for a cluster that was deleted on purpose. Nobody restores it any more, so a set is
     * kept only if the policy names it, or if something forbids to delete it.
     */
    public static Retention ofDeletedCluster(
            Policy policy, Seen seen, List<Problem> refusals, Instant now) {
        Map<String, List<Snapshot>> sets = bySet(seen.snapshots);
        Map<String, Instant> times = new LinkedHashMap<>();
        sets.forEach((set, of) -> times.put(set, of.get(0).startAt()));
        return of(sets, reasons(policy, seen, sets, times, now), List.of(), refusals);
    }

    /** A set that has a reason is kept, and every other one is deleted. */
    private static Retention of(
            Map<String, List<Snapshot>> sets,
            Map<String, List<KeepReason>> reasons,
            List<Snapshot> needed,
            List<Problem> refusals) {
        Map<String, List<KeepReason>> kept = new LinkedHashMap<>();
        Map<String, List<Snapshot>> deleted = new LinkedHashMap<>();
        for (String set : sets.keySet()) {
            if (reasons.get(set).isEmpty()) {
                deleted.put(set, sets.get(set));
            } else {
                kept.put(set, reasons.get(set).stream().distinct().toList());
            }
        }
        return new Retention(sets, kept, inOrder(deleted), needed, refusals);
    }

    /**
     * What the policy says of each set, and what forbids to delete it.
     *
     * @param times of the sets that the policy counts, newest first
     */
    private static Map<String, List<KeepReason>> reasons(
            Policy policy,
            Seen seen,
            Map<String, List<Snapshot>> sets,
            Map<String, Instant> times,
            Instant now) {
        Map<String, List<String>> byPolicy = policy.kept(times);
        Map<String, List<KeepReason>> reasons = new LinkedHashMap<>();
        for (String set : sets.keySet()) {
            List<KeepReason> ofSet = new ArrayList<>();
            for (Protection held : Protection.of(sets.get(set), seen.facts, seen.holds, now)) {
                ofSet.add(new KeepReason(held.brief(), held.detail()));
            }
            if (policy.named().contains(set)) {
                ofSet.add(new KeepReason("--keep-set", "listed in --keep-set"));
            }
            for (String rule : byPolicy.getOrDefault(set, List.of())) {
                ofSet.add(new KeepReason(rule, rule));
            }
            reasons.put(set, ofSet);
        }
        return reasons;
    }

    /** How fresh the sets are of each etcd cluster that has a volume or a set. */
    private static List<Freshness> freshness(
            String cluster, Seen seen, Live live, Duration maxAge, Instant now) {
        List<SnapshotSet> all = SnapshotSets.of(cluster, seen.snapshots);
        Map<String, List<String>> members = new TreeMap<>();
        all.forEach(set -> members.put(set.etcd(), List.of()));
        members.putAll(live.members);
        Function<SnapshotSet, SetProof> proofs = set -> SetProof.UNREAD;
        List<Freshness> fresh = new ArrayList<>();
        members.forEach(
                (etcd, today) -> {
                    List<SnapshotSet> sets =
                            all.stream().filter(set -> set.etcd().equals(etcd)).toList();
                    fresh.add(
                            Freshness.of(
                                    cluster,
                                    etcd,
                                    today,
                                    sets,
                                    seen.unusable,
                                    proofs,
                                    maxAge,
                                    now));
                });
        return fresh;
    }

    /**
     * Whether a set that is not whole is too young to be given up. Nobody waits for a set that is
     * marked.
     */
    private static boolean isInGrace(List<Snapshot> set, Instant newestWhole) {
        return set.stream().noneMatch(SnapshotRecord::isMarked)
                && set.get(0).startAt().isAfter(newestWhole.minus(GRACE));
    }

    /** The snapshots of each set, the newest first. */
    private static Map<String, List<Snapshot>> bySet(List<Snapshot> snapshots) {
        List<Snapshot> newestFirst = new ArrayList<>(snapshots);
        newestFirst.sort(
                Comparator.comparing(Snapshot::startAt).reversed().thenComparing(Snapshot::id));
        Map<String, List<Snapshot>> sets = new LinkedHashMap<>();
        for (Snapshot snapshot : newestFirst) {
            Optional<String> set = SnapshotRecord.of(snapshot).set();
            if (set.isPresent()) {
                sets.computeIfAbsent(set.get(), name -> new ArrayList<>()).add(snapshot);
            }
        }
        return sets;
    }

    /** Every reason to keep the snapshot set, in full. Empty if it is deleted. */
    public List<String> reasonsFor(String set) {
        return kept.getOrDefault(set, List.of()).stream().map(KeepReason::detail).toList();
    }

    /** The same, refused where more sets than this would be deleted. */
    public Retention atMost(int limit) {
        if (deleted.size() <= limit) {
            return this;
        }
        String why =
                Plural.of(deleted.size(), "snapshot set")
                        + " would be deleted, but --max-delete is "
                        + limit;
        String hint = "if the plan is correct, use --max-delete " + deleted.size();
        List<Problem> all = new ArrayList<>(refusals);
        all.add(Problem.error(ProblemCode.MORE_THAN_MAX_DELETE, "", why, hint));
        return new Retention(sets, kept, deleted, needed, all);
    }

    /** Whether the set could bring back every etcd cluster that the kops cluster has today. */
    private static boolean isWhole(List<Snapshot> snapshots, Live live) {
        List<SnapshotSet> parts =
                SnapshotSets.byCluster(snapshots).values().stream().flatMap(List::stream).toList();
        Set<String> lacking = live.etcds();
        for (SnapshotSet part : parts) {
            if (part.verdict() != SnapshotSet.Verdict.RESTORABLE) {
                return false;
            }
            lacking.remove(part.etcd());
        }
        return !parts.isEmpty() && lacking.isEmpty();
    }

    private static Map<String, List<Snapshot>> inOrder(Map<String, List<Snapshot>> deleted) {
        Comparator<Map.Entry<String, List<Snapshot>>> begunFirst =
                Comparator.comparing(
                        e -> e.getValue().stream().noneMatch(SnapshotRecord::isMarked));
        List<Map.Entry<String, List<Snapshot>>> sets = new ArrayList<>(deleted.entrySet());
        sets.sort(begunFirst.thenComparing(e -> e.getValue().get(0).startAt()));
        Map<String, List<Snapshot>> inOrder = new LinkedHashMap<>();
        sets.forEach(set -> inOrder.put(set.getKey(), set.getValue()));
        return inOrder;
    }

    /** An old set may be needed tonight. */
    private static List<Problem> quorumsInDoubt(List<EtcdCluster> judged) {
        List<Problem> refusals = new ArrayList<>();
        for (EtcdCluster etcd : judged) {
            if (etcd.verdict().compareTo(Verdict.DEGRADED) > 0) {
                String why =
                        etcd.etcd()
                                + " is "
                                + etcd.verdict().word()
                                + ", so nothing is pruned: a restore may need any snapshot set";
                refusals.add(
                        Problem.error(
                                ProblemCode.QUORUM_IN_DOUBT,
                                etcd.etcd(),
                                why,
                                ProblemCode.QUORUM_IN_DOUBT.remedy()));
            }
        }
        return refusals;
    }

    /** Freshness is checked as in verify-snapshots. */
    private static List<Problem> stale(Live live, List<Freshness> fresh) {
        List<Problem> refusals = new ArrayList<>();
        Set<String> today = live.etcds();
        for (Freshness of : fresh) {
            if (today.contains(of.etcd()) && of.stale().isPresent()) {
                refusals.add(of.problem());
            }
        }
        return refusals;
    }

    /**
     * Every snapshot of a set is marked before the first is deleted, so what is left of the set
     * never looks whole.
     */
    public List<PlannedChange> changes() {
        List<PlannedChange> changes = new ArrayList<>();
        for (List<Snapshot> set : deleted.values()) {
            for (Snapshot snapshot : set) {
                if (!SnapshotRecord.isMarked(snapshot)) {
                    Map<String, String> before = new TreeMap<>(snapshot.tags());
                    before.keySet().retainAll(Set.of(OwnTags.STATE));
                    changes.add(
                            change(
                                    Action.TAG,
                                    snapshot,
                                    before,
                                    Map.of(OwnTags.STATE, OwnTags.PRUNING)));
                }
            }
            for (Snapshot snapshot : set) {
                Map<String, String> of = Map.of(OwnTags.SET, snapshot.tags().get(OwnTags.SET));
                changes.add(change(Action.DELETE_SNAPSHOT, snapshot, of, Map.of()));
            }
        }
        return changes;
    }

    private static PlannedChange change(
            Action action, Snapshot s, Map<String, String> before, Map<String, String> after) {
        SnapshotRecord record = SnapshotRecord.of(s);
        return new PlannedChange(
                action,
                s.id(),
                s.id(),
                record.etcd().orElse(""),
                record.member().orElse(""),
                ProblemCode.NOT_KEPT.name(),
                before,
                after);
    }

    /**
     * Which sets are kept by their age, as in restic's `forget`. Hours, days, weeks and months
     * without a set do not count, and of each that has sets the newest is kept. Nothing is counted
     * from today: when no new set is taken, no old one is given up.
     */
    public record Policy(
            int last,
            int hourly,
            int daily,
            int weekly,
            int monthly,
            Duration within,
            Set<String> named) {
        /** Whether it keeps no more than the sets that it names. */
        public boolean isEmpty() {
            boolean countsNone =
                    IntStream.of(last, hourly, daily, weekly, monthly)
                            .allMatch(number -> number == 0);
            return countsNone && within.isZero();
        }

        /**
         * The sets that are kept, each with every reason. The sets are given newest first, each
         * with its time.
         */
        public Map<String, List<String>> kept(Map<String, Instant> sets) {
            Map<String, List<String>> kept = new LinkedHashMap<>();
            keep(kept, sets, "last", last, at -> at);
            keep(kept, sets, "hourly", hourly, at -> at.truncatedTo(ChronoUnit.HOURS));
            keep(kept, sets, "daily", daily, Policy::day);
            keep(
                    kept,
                    sets,
                    "weekly",
                    weekly,
                    at ->
                            day(at).get(IsoFields.WEEK_BASED_YEAR)
                                    + "-"
                                    + day(at).get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
            keep(kept, sets, "monthly", monthly, at -> day(at).withDayOfMonth(1));
            if (!within.isZero() && !sets.isEmpty()) {
                Instant newest = sets.values().iterator().next();
                keepFrom(kept, sets, newest.minus(within));
            }
            return kept;
        }

        private static void keepFrom(
                Map<String, List<String>> kept, Map<String, Instant> sets, Instant from) {
            for (Map.Entry<String, Instant> set : sets.entrySet()) {
                if (!set.getValue().isBefore(from)) {
                    keep(kept, set.getKey(), "--keep-within");
                }
            }
        }

        private static void keep(Map<String, List<String>> kept, String set, String reason) {
            kept.computeIfAbsent(set, name -> new ArrayList<>()).add(reason);
        }

        private static LocalDate day(Instant at) {
            return at.atZone(ZoneOffset.UTC).toLocalDate();
        }

        private static void keep(
                Map<String, List<String>> kept,
                Map<String, Instant> sets,
                String word,
                int most,
                Function<Instant, Object> period) {
            Set<Object> seen = new HashSet<>();
            for (Map.Entry<String, Instant> set : sets.entrySet()) {
                if (seen.size() < most && seen.add(period.apply(set.getValue()))) {
                    keep(kept, set.getKey(), word + " " + seen.size() + " of " + most);
                }
            }
        }
    }
}
