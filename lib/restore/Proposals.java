package restore;

import cluster.Clusters;
import cluster.Facts;
import cluster.Generation;
import cluster.Plan;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Snapshot;

import restore.Proposal.Kind;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;
import restore.TagFixes.ByHand;

import sets.SetProof;
import sets.SnapshotSet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * What {@code restore-volume} and {@code fix-tags} would do with a cluster, without AWS and without
 * a command line. The commands themselves ask here, so a step that was tried here is not refused
 * later.
 *
 * <pre>{@code
 * Proposal step = new Proposals(facts, cluster, sets).ofSet("night-1", Set.of("main"), Stage.QUORUM);
 * if (step.helps()) {
 *     print(step.words());
 *     facts = step.after(now);
 * }
 * }</pre>
 */
public final class Proposals {
    /**
     * What a command line may say beside the source.
     *
     * @param generation whose readers must be satisfied; empty: the newest that shows
     * @param proofs reads the data of a set; is asked for no more sets than needed
     */
    public record Options(
            Optional<Generation> generation,
            VolumeSpec.Wish wish,
            Set<GuardOverride> overrides,
            Function<SnapshotSet, SetProof> proofs) {
        public static final Options NONE =
                new Options(
                        Optional.empty(), VolumeSpec.Wish.NONE, Set.of(), set -> SetProof.UNREAD);
    }

    private final QuorumJudgement judgement;
    private final Facts facts;
    private final String cluster;
    private final List<SnapshotSet> sets;
    private final Options options;

    /** By the etcd clusters that are named, since one set after the other may be tried. */
    private final Map<Set<String>, RestoreChoice> choices = new HashMap<>();

    /**
     * @param sets all sets of the cluster, newest first
     */
    public Proposals(Facts facts, String cluster, List<SnapshotSet> sets) {
        this(facts, cluster, sets, Options.NONE);
    }

    public Proposals(Facts facts, String cluster, List<SnapshotSet> sets, Options options) {
        this(
                new QuorumJudgement(
                        new Clusters(withSnapshots(facts, sets)), cluster, options.generation()),
                sets,
                options);
    }

    /** The same, where the cluster may be judged already. */
    public Proposals(QuorumJudgement judgement, List<SnapshotSet> sets, Options options) {
        this.facts = withSnapshots(judgement.clusters().facts(), sets);
        this.judgement = judgement.at(facts);
        this.cluster = judgement.ledger().cluster();
        this.sets = sets;
        this.options = options;
    }

    private static Facts withSnapshots(Facts facts, List<SnapshotSet> sets) {
        List<Snapshot> snapshots = new ArrayList<>();
        sets.forEach(set -> snapshots.addAll(set.snapshots()));
        return facts.withSnapshots(snapshots);
    }

    /**
     * {@code restore-volume} without a source: the newest set that brings a quorum back. Where etcd
     * clusters have different ones, only those of the first set are restored. The same command then
     * goes on with the others.
     *
     * @param etcds the etcd clusters that are named; empty: those that are lost
     */
    public Proposal ofNewest(Set<String> etcds, Stage stage) {
        RestoreChoice choice = choice(etcds);
        Map<String, Set<String>> newest = choice.newestRestorable();
        if (newest.isEmpty()) {
            return impossible(Kind.RESTORE, choice.nothingProposed(), restoreWords(etcds));
        }
        String set = newest.keySet().iterator().next();
        Set<String> first = newest.get(set);
        if (first.containsAll(choice.lost())) {
            return ofSet(choice, set, etcds, stage, List.of("--set", set));
        }
        if (etcds.size() > 1) {
            return impossible(Kind.RESTORE, noCommonSet(first, set), restoreWords(etcds));
        }
        List<String> words = new ArrayList<>();
        first.forEach(etcd -> words.addAll(List.of("--etcd", etcd)));
        words.addAll(List.of("--set", set));
        return ofSet(choice(first), set, first, stage, words);
    }

    private Problem noCommonSet(Set<String> first, String set) {
        return Problem.error(
                ProblemCode.NO_RESTORABLE_SET,
                cluster,
                "the given etcd clusters have different latest snapshot sets",
                "restore them one at a time, starting with: "
                        + String.join(" ", restoreWords(first, "--set", set)));
    }

    /**
     * {@code restore-volume --set}.
     *
     * @param etcds the etcd clusters that are named; empty: those that are lost
     */
    public Proposal ofSet(String set, Set<String> etcds, Stage stage) {
        return ofSet(choice(etcds), set, etcds, stage, List.of());
    }

    private Proposal ofSet(
            RestoreChoice choice,
            String set,
            Set<String> etcds,
            Stage stage,
            List<String> wordsToName) {
        List<String> words = restoreWords(etcds, "--set", set);
        if (stage != Stage.QUORUM) {
            words.addAll(List.of("--stage", stage.word()));
        }
        return choice.ofSet(set, stage, wordsToName)
                .map(restore -> proposal(Kind.RESTORE, restore, words))
                .orElseGet(() -> impossible(Kind.RESTORE, choice.nothingOf(set), words));
    }

    /** What is given up with this set, or was before. */
    public List<Problem> givenUp(String set) {
        return choice(Set.of()).givenUp(set);
    }

    /**
     * {@code restore-volume --empty}: empty volumes for a member, which living quorums fill.
     *
     * @param etcds the etcd clusters that are named; empty: all that lack the member
     */
    public Proposal ofNothing(Set<String> etcds, String member) {
        List<String> words = restoreWords(etcds, "--member", member, "--empty");
        RestoreChoice choice = choice(etcds);
        return choice.ofNothing(member)
                .map(restore -> proposal(Kind.CREATE_EMPTY, restore, words))
                .orElseGet(() -> impossible(Kind.CREATE_EMPTY, choice.nothingLacks(member), words));
    }

    /** What to do instead, if a restore from a set is refused because only a member is missing. */
    public Optional<MissingMember> missingMember(Problem refusal, Set<String> etcds) {
        return MissingMember.of(refusal, choice(etcds).judged(), etcds, this);
    }

    /** {@link #ofNothing(Set, String)} for one etcd cluster. */
    public Proposal ofNothing(String etcd, String member) {
        return ofNothing(Set.of(etcd), member);
    }

    /** {@code restore-volume --snapshot}: one member from one snapshot, whoever took it. */
    public Proposal ofSnapshot(Snapshot snapshot, String etcd, String member) {
        Set<String> etcds = Set.of(etcd);
        List<String> words = restoreWords(etcds, "--member", member, "--snapshot", snapshot.id());
        return proposal(Kind.RESTORE, choice(etcds).ofSnapshot(snapshot, etcd, member), words);
    }

    /** {@code restore-volume --rollback}. */
    public Proposal ofRollback(String restore, Set<String> etcds) {
        Rollback rollback = new Rollback(judgement.ledger(), restore, etcds);
        List<String> words = restoreWords(etcds, "--rollback", restore);
        if (!rollback.isKnown()) {
            return impossible(Kind.ROLLBACK, unknown(restore), words);
        }
        return new Proposal(
                Kind.ROLLBACK, facts, cluster, rollback.plan(), rollback.refusals(), words);
    }

    /** A rollback that is under way. Once a retired spare has its tags back, no trace is left. */
    public Proposal ofBegunRollback(String restore, Set<String> etcds) {
        return new Rollback(judgement.ledger(), restore, etcds).isKnown()
                ? ofRollback(restore, etcds)
                : new Proposal(
                        Kind.ROLLBACK, facts, cluster, new Plan(List.of()), List.of(), List.of());
    }

    private Problem unknown(String restore) {
        Set<String> known = judgement.ledger().restores().standing();
        return Problem.error(
                ProblemCode.UNKNOWN_RESTORE,
                restore,
                "no volume from a restore with this name was found",
                "restores that can be rolled back: "
                        + (known.isEmpty() ? "none" : String.join(", ", known)));
    }

    /** {@code fix-tags --retire}: a volume that no member needs loses its live tags. */
    public Proposal ofSpare(String volume) {
        SpareVolume spare = new SpareVolume(judgement, volume);
        List<String> words =
                List.of("fix-tags", "--cluster", cluster, "--volume", volume, "--retire");
        return new Proposal(Kind.RETIRE, facts, cluster, spare.plan(), spare.refusals(), words);
    }

    /**
     * {@code fix-tags}.
     *
     * @param byHand somebody's word for what one volume holds
     */
    public Proposal ofTags(Set<String> etcds, Optional<ByHand> byHand) {
        return ofTags(fixes(etcds, byHand));
    }

    /** What {@code fix-tags} finds, one volume after the other. */
    public TagFixes fixes(Set<String> etcds, Optional<ByHand> byHand) {
        return new TagFixes(judgement, etcds, byHand);
    }

    /** The same, where the fixes are known. */
    public static Proposal ofTags(TagFixes fixes) {
        return fixes.proposal();
    }

    private RestoreChoice choice(Set<String> etcds) {
        return choices.computeIfAbsent(
                etcds, named -> new RestoreChoice(judgement, sets, named, options));
    }

    private List<String> restoreWords(Set<String> etcds, String... source) {
        List<String> words = new ArrayList<>(List.of("restore-volume", "--cluster", cluster));
        etcds.forEach(etcd -> words.addAll(List.of("--etcd", etcd)));
        words.addAll(List.of(source));
        return words;
    }

    private Proposal proposal(Kind kind, Restore restore, List<String> words) {
        List<Problem> refusals = restore.refusals(facts.troubles());
        return new Proposal(
                kind, facts, cluster, restore.plan(), refusals, words, Optional.of(restore));
    }

    private Proposal impossible(Kind kind, Problem refusal, List<String> words) {
        return new Proposal(kind, facts, cluster, new Plan(List.of()), List.of(refusal), words);
    }
}
