package inventory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import cluster.EtcdCluster;
import cluster.Times;
import report.Problem;
import report.Problem.Severity;
import tags.ProblemCode;
import account.SnapshotRecord;
import account.Volume;
import sets.SetFindings;
import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotTool;

/**
 * The newest set that could bring the quorum of one etcd cluster back today, and whether this set is new enough.
 *
 * @param all    every set of the etcd cluster, newest first
 * @param counts the newest set that could be restored to today's members
 * @param passed the newer sets, or all sets when none counts
 * @param stale  why the etcd cluster is not safe; empty when it is
 * @param proof  what the data of the set that counts shows
 * @param age    of the oldest moment in the set that counts, since a restore may go back to this moment
 */
public record Freshness(String cluster, String etcd, List<SnapshotSet> all, Optional<SnapshotSet> counts, List<Passed> passed,
                        Optional<ProblemCode> stale, SetProof proof, Duration age) {

    /** How many sets that do not count are worth a word. */
    public static final int SHOWN = 3;

    /** The calls that start a set take seconds, or minutes if EC2 throttles them. */
    private static final Duration STARTING = Duration.ofMinutes(5);

    /**
     * A set that does not count.
     *
     * @param isUnderWay whether it is only not ready yet
     */
    public record Passed(SnapshotSet set, ProblemCode code, String why, boolean isUnderWay) {
        Passed(SnapshotSet set, ProblemCode code, String why) {
            this(set, code, why, set.verdict() == SnapshotSet.Verdict.PENDING);
        }
    }

    /**
     * @param members  today's members; empty when no volume shows them, and then each set is judged by its own
     * @param unusable KMS keys with which nothing can be made from a snapshot
     * @param proofs   reads the data of a set; is asked for no more sets than needed
     */
    public static Freshness of(String cluster, String etcd, List<String> members, List<SnapshotSet> all, Set<String> unusable,
                               Function<SnapshotSet, SetProof> proofs, Duration maxAge, Instant now) {
        List<Passed> passed = new ArrayList<>();
        for (SnapshotSet set : all) {
            Optional<Passed> against = against(set, members, unusable);
            SetProof proof = against.isEmpty() || set.isMaybeEmpty() ? proofs.apply(set) : SetProof.UNREAD;
            if (set.isMaybeEmpty() && proof.isRead() && !proof.isOpen(set)) {
                against = Optional.empty(); // the data itself tells
            }
            if (proof.refutes(set)) {
                against = Optional.of(new Passed(set, ProblemCode.NO_SET, "has too little usable data for a quorum"));
            }
            if (against.isEmpty()) {
                Duration age = Duration.between(set.oldestStartAt().orElseThrow(), now);
                return new Freshness(cluster, etcd, all, Optional.of(set), passed,
                        age.compareTo(maxAge) > 0 ? Optional.of(ProblemCode.STALE_SET) : Optional.empty(), proof, age);
            }
            passed.add(isStarting(set, now) ? new Passed(set, ProblemCode.NO_SET, "is incomplete, but has just begun", true) : against.get());
        }
        ProblemCode why = passed.stream().map(Passed::code).filter(c -> c != ProblemCode.NO_SET).findFirst()
                .orElse(ProblemCode.NO_SET);
        return new Freshness(cluster, etcd, all, Optional.empty(), passed, Optional.of(why), SetProof.UNREAD,
                Duration.ZERO);
    }

    /**
     * The same, but not stale if the etcd cluster or its added members are too new to have a snapshot set yet.
     *
     * @param since an older snapshot set is stale
     */
    public Freshness allowingForNew(EtcdCluster current, Instant since) {
        List<String> older = current.members().stream()
                .filter(member -> member.volume().filter(v -> v.snapshot().isEmpty() && v.createdAt().isAfter(since)).isEmpty())
                .map(EtcdCluster.Member::name).toList();
        boolean isNew = older.isEmpty() && !current.members().isEmpty() && all.stream().noneMatch(set -> isOfOtherVolumes(set, current));
        boolean hasGrown = passed.stream().filter(p -> p.code == ProblemCode.MEMBERS_CHANGED).map(Passed::set)
                .filter(set -> set.oldestStartAt().orElseThrow().isAfter(since) && !isOfOtherVolumes(set, current))
                .anyMatch(set -> set.membersExpected().containsAll(older));
        boolean isDue = counts.isEmpty() && (isNew || hasGrown);
        return isDue ? new Freshness(cluster, etcd, all, counts, passed, Optional.empty(), proof, age) : this;
    }

    private static boolean isOfOtherVolumes(SnapshotSet set, EtcdCluster current) {
        List<String> ids = current.volumes().stream().map(Volume::id).toList();
        return set.parts().stream().anyMatch(part -> !ids.contains(part.sourceVolume()));
    }

    /** Whether snapshot-all may still add the snapshots that the set lacks. */
    private static boolean isStarting(SnapshotSet set, Instant now) {
        return set.verdict() == SnapshotSet.Verdict.INCOMPLETE && !set.isMarked() && !set.isMaybeEmpty()
                && set.membersExpected().stream().anyMatch(member -> set.partsOf(member).isEmpty())
                && now.isBefore(set.oldestStartAt().orElseThrow().plus(STARTING));
    }

    /** Why the set cannot be restored to these members; empty if it can. */
    public static Optional<Passed> against(SnapshotSet set, List<String> members, Set<String> unusable) {
        if (set.verdict() == SnapshotSet.Verdict.ARCHIVED) {
            return Optional.of(new Passed(set, ProblemCode.SNAPSHOT_ARCHIVED, "is archived"));
        }
        if (set.isMaybeEmpty()) {
            return Optional.of(new Passed(set, ProblemCode.NO_SET, "was taken from possibly empty volumes"));
        }
        if (set.verdict() != SnapshotSet.Verdict.RESTORABLE) {
            return Optional.of(new Passed(set, ProblemCode.NO_SET, "is " + set.verdict().word()));
        }
        if (!members.isEmpty() && !set.membersExpected().equals(members)) {
            return Optional.of(new Passed(set, ProblemCode.MEMBERS_CHANGED,
                    "has different members: " + String.join(",", set.membersExpected())));
        }
        if (set.parts().stream().anyMatch(p -> unusable.contains(p.snapshot().kmsKey()))) {
            return Optional.of(new Passed(set, ProblemCode.KEY_UNUSABLE, "has an unusable KMS key"));
        }
        boolean isCopy = set.parts().stream().anyMatch(p -> SnapshotRecord.hidesItsAge(p.snapshot()));
        return isCopy ? Optional.of(new Passed(set, ProblemCode.NO_SET, "is a copy with data of unknown age"))
                : Optional.empty();
    }

    /** Which set counts, how old it is, and why newer sets do not count. */
    public Problem problem() {
        if (counts.isEmpty() && stale.isEmpty()) {
            return Problem.warning(ProblemCode.NO_SET, etcd, etcd + " of " + cluster + " has new members, so a snapshot set is due",
                    "run snapshot-all, or wait for your schedule. The check fails once --max-age has passed without one");
        }
        List<String> words = new ArrayList<>(List.of(counts.map(s -> "the latest restorable snapshot set, " + named(s) + ", is "
                + Times.inWords(age) + " old").orElse("no restorable snapshot set found")));
        passed.stream().limit(SHOWN).forEach(p -> words.add(named(p.set) + " " + p.why));
        if (passed.size() > SHOWN) {
            words.add(passed.size() - SHOWN + " more skipped");
        }
        ProblemCode code = stale.orElse(ProblemCode.NEWEST_SET);
        Severity severity = isTroubled() ? Severity.WARNING : Severity.NOTE;
        if (stale.isPresent()) {
            severity = Severity.ERROR;
        }
        return new Problem(code.word(), severity,
                counts.map(SnapshotSet::set).orElse(etcd), etcd + " of " + cluster + ": " + String.join("; ", words),
                stale.map(this::remedy).orElse(""));
    }

    private static String named(SnapshotSet set) {
        return SnapshotTool.isOurs(set) ? set.set() : set.set() + " (taken by " + SnapshotTool.inWords(set.snapshots()) + ")";
    }

    private String remedy(ProblemCode code) {
        if (code != ProblemCode.STALE_SET && code != ProblemCode.NO_SET) {
            return code.remedy();
        }
        if (!failures().isEmpty()) {
            return "see " + ProblemCode.SNAPSHOT_FAILED.word();
        }
        boolean areCopies = !all.isEmpty() && Copies.newestIfCopy(all.get(0).snapshots()).isPresent();
        return areCopies ? "run copy-snapshots in the cluster's region, and check the schedule" : code.remedy();
    }

    /** Why newer snapshot sets have failed. */
    public List<Problem> failures() {
        List<SnapshotSet> newer = passed.stream().limit(SHOWN).map(Passed::set).toList();
        return SetFindings.failed(newer, stale.isPresent() ? Severity.ERROR : Severity.WARNING);
    }

    /** Whether a newer set went wrong. */
    private boolean isTroubled() {
        return passed.stream().anyMatch(p -> !p.isUnderWay);
    }
}
