package restore;

import account.Snapshot;
import account.VolumeSpec;

import cluster.Clusters;
import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.LeftBehind;
import cluster.Plan;
import cluster.QuorumJudgement;
import cluster.Times;

import report.Problem;

import restore.Proposal.Kind;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;
import restore.TagFixes.ByHand;

import sets.SetProof;
import sets.SnapshotSet;

import tags.Generation;
import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Computes what {@code restore-volume} and {@code fix-tags} would do, without calling AWS. A
 * command is named as the next step only if this class accepts it.
 */
public final class Proposals {
    /**
     * The options other than the source of the restore.
     *
     * @param generation the kops generation whose tags are required; empty to detect it
     * @param inspections reads the data of a snapshot set; called only for the sets that are needed
     */
    public record Options(
            Optional<Generation> generation,
            VolumeSpec.Wish wish,
            Set<GuardOverride> overrides,
            Function<SnapshotSet, SetProof> inspections) {
        public static final Options NONE =
                new Options(
                        Optional.empty(), VolumeSpec.Wish.NONE, Set.of(), set -> SetProof.UNREAD);

        public static Options overriding(GuardOverride guard) {
            return new Options(NONE.generation, NONE.wish, Set.of(guard), NONE.inspections);
        }

        Options withoutInspections() {
            return new Options(generation, wish, overrides, NONE.inspections);
        }
    }

    private final QuorumJudgement judgement;
    private final Facts facts;
    private final String cluster;
    private final List<SnapshotSet> sets;
    private final Options options;

    /** Cached by the selected etcd clusters, because one proposal asks several times. */
    private final Map<Set<String>, RestoreChoice> choices = new HashMap<>();

    /**
     * @param sets all snapshot sets of the cluster, newest first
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

    /** Reuses the results of an existing check, whose facts have the snapshots of these sets. */
    public Proposals(QuorumJudgement judgement, List<SnapshotSet> sets, Options options) {
        this.facts = judgement.clusters().facts();
        this.judgement = judgement;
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
     * {@code restore-volume} without a source: the newest set that can restore a quorum. If that
     * differs between etcd clusters, only those of the first set are restored. Re-running the
     * command continues with the others.
     *
     * @param etcds the selected etcd clusters; empty for those that have lost quorum
     */
    public Proposal ofNewest(Set<String> etcds, Stage stage) {
        RestoreChoice choice = choice(etcds);
        Map<String, Set<String>> newest = choice.newestRestorable();
        if (newest.isEmpty()) {
            Problem why =
                    pendingSet(choice.lost()).map(PendingSet::refusal).orElseGet(choice::whyNoSet);
            return refused(Kind.RESTORE, why, restoreCommand(etcds));
        }
        String set = newest.keySet().iterator().next();
        Set<String> first = newest.get(set);
        Optional<PendingSet> pending = pendingSet(first);
        if (pending.isPresent()) {
            return refused(Kind.RESTORE, pending.get().refusal(), restoreCommand(etcds));
        }
        Optional<Problem> doubt =
                laterCopyThan(set, first)
                        .map(rival -> twoHistories(set, rival))
                        .or(() -> choice.doubtAbout(set, first));
        if (doubt.isPresent()) {
            return refused(Kind.RESTORE, doubt.get(), restoreCommand(etcds));
        }
        if (first.containsAll(choice.lost())) {
            return ofSet(choice, set, etcds, stage, List.of("--set", set));
        }
        if (etcds.size() > 1) {
            return refused(Kind.RESTORE, noCommonSet(first, set), restoreCommand(etcds));
        }
        List<String> words = new ArrayList<>(CommandWords.selecting(first));
        words.addAll(List.of("--set", set));
        return ofSet(choice(first), set, first, stage, words);
    }

    /**
     * The latest set of {@link LeftBehind} copies, if no survivor shows which history is wanted.
     */
    private Optional<String> laterCopyThan(String set, Set<String> etcds) {
        Instant taken =
                Times.latest(facts.snapshotsOfSet(set), Snapshot::startAt).orElse(Instant.MIN);
        List<String> withoutSurvivor =
                judgement.judge(etcds).stream()
                        .filter(etcd -> etcd.counted() == 0)
                        .map(EtcdCluster::etcd)
                        .toList();
        return LeftBehind.in(facts).stream()
                .filter(copy -> copy.record().cluster().equals(Optional.of(cluster)))
                .filter(copy -> copy.record().etcd().filter(withoutSurvivor::contains).isPresent())
                .filter(copy -> copy.startAt().isAfter(taken))
                .max(Comparator.comparing(Snapshot::startAt))
                .flatMap(copy -> copy.record().set());
    }

    private Problem twoHistories(String own, String copied) {
        return Problem.error(
                ProblemCode.SET_NOT_NAMED,
                cluster,
                "snapshot set %s was taken here, and the later %s is a copy from elsewhere that may lack its writes"
                        .formatted(own, copied),
                "after a failover to this region, add --set %s. After a drill or for a failback, add --set %s"
                        .formatted(CommandWords.quoted(own), CommandWords.quoted(copied)));
    }

    /** The set that one of these lost etcd clusters would be restored from, were it completed. */
    public Optional<PendingSet> pendingSet(Collection<String> etcds) {
        if (facts.snapshots().values().stream().noneMatch(Snapshot::isPending)) {
            return Optional.empty();
        }
        // A pending snapshot cannot be read, so both choices go by tags and times.
        Options unread = options.withoutInspections();
        List<SnapshotSet> completed = sets.stream().map(SnapshotSet::onceCompleted).toList();
        for (String etcd : etcds) {
            Optional<String> now = newestRestorable(sets, etcd, unread);
            Optional<String> later = newestRestorable(completed, etcd, unread);
            if (later.isPresent() && !later.equals(now)) {
                return sets.stream()
                        .filter(set -> set.set().equals(later.get()) && set.etcd().equals(etcd))
                        .findFirst()
                        .map(set -> new PendingSet(set, now));
            }
        }
        return Optional.empty();
    }

    private Optional<String> newestRestorable(List<SnapshotSet> among, String etcd, Options with) {
        RestoreChoice choice = new RestoreChoice(judgement, among, Set.of(etcd), with);
        return choice.newestRestorable().keySet().stream().findFirst();
    }

    private Problem noCommonSet(Set<String> first, String set) {
        return Problem.error(
                ProblemCode.NO_RESTORABLE_SET,
                cluster,
                "the given etcd clusters have different latest snapshot sets",
                "restore them one at a time, starting with: "
                        + CommandWords.quoted(restoreCommand(first, "--set", set)));
    }

    /**
     * {@code restore-volume --set}.
     *
     * @param etcds the selected etcd clusters; empty for those that have lost quorum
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
        List<String> words = restoreCommand(etcds, "--set", set);
        if (stage != Stage.QUORUM) {
            words.addAll(List.of("--stage", stage.word()));
        }
        return choice.ofSet(set, stage, wordsToName)
                .map(restore -> proposal(Kind.RESTORE, restore, words))
                .orElseGet(() -> refused(Kind.RESTORE, choice.whyNothingToRestore(set), words));
    }

    /** Warnings about writes that this set lacks, or that an earlier restore discarded. */
    public List<Problem> givenUp(String set) {
        return choice(Set.of()).lossWarnings(set);
    }

    /**
     * {@code restore-volume --empty}: empty volumes for a member, which resync from the quorum.
     *
     * @param etcds the selected etcd clusters; empty for all that lack the member
     */
    public Proposal ofNothing(Set<String> etcds, String member) {
        List<String> words = restoreCommand(etcds, "--member", member, "--empty");
        RestoreChoice choice = choice(etcds);
        return choice.ofEmptyVolume(member)
                .map(restore -> proposal(Kind.CREATE_EMPTY, restore, words))
                .orElseGet(
                        () -> refused(Kind.CREATE_EMPTY, choice.whyNoEmptyVolume(member), words));
    }

    /** {@link #ofNothing(Set, String)} for one etcd cluster. */
    public Proposal ofNothing(String etcd, String member) {
        return ofNothing(Set.of(etcd), member);
    }

    /** {@code restore-volume --snapshot}: one member from one snapshot, taken by any tool. */
    public Proposal ofSnapshot(Snapshot snapshot, String etcd, String member) {
        Set<String> etcds = Set.of(etcd);
        List<String> words = restoreCommand(etcds, "--member", member, "--snapshot", snapshot.id());
        return proposal(Kind.RESTORE, choice(etcds).ofSnapshot(snapshot, etcd, member), words);
    }

    /** {@code restore-volume --rollback}. */
    public Proposal ofRollback(String restore, Set<String> etcds) {
        Rollback rollback = new Rollback(judgement.ledger(), restore, etcds);
        List<String> words = restoreCommand(etcds, "--rollback", restore);
        if (!rollback.isKnown()) {
            return refused(Kind.ROLLBACK, unknown(restore), words);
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
        List<String> known =
                judgement.ledger().restores().standing().stream()
                        .map(CommandWords::quoted)
                        .toList();
        return Problem.error(
                ProblemCode.UNKNOWN_RESTORE,
                restore,
                "no volume from a restore with this name was found",
                "restores that can be rolled back: "
                        + (known.isEmpty() ? "none" : String.join(", ", known)));
    }

    /** {@code fix-tags --retire}: stashes the discovery tags of a volume that no member needs. */
    public Proposal ofSpare(String volume) {
        SpareVolume spare = new SpareVolume(judgement, volume);
        List<String> words =
                List.of("fix-tags", "--cluster", cluster, "--volume", volume, "--retire");
        return new Proposal(Kind.RETIRE, facts, cluster, spare.plan(), spare.refusals(), words);
    }

    /**
     * {@code fix-tags}.
     *
     * @param byHand the member that the operator named for one volume
     */
    public Proposal ofTags(Set<String> etcds, Optional<ByHand> byHand) {
        return fixes(etcds, byHand).proposal();
    }

    /** The repairs that {@code fix-tags} finds for each volume. */
    public TagFixes fixes(Set<String> etcds, Optional<ByHand> byHand) {
        return new TagFixes(judgement, etcds, byHand);
    }

    private RestoreChoice choice(Set<String> etcds) {
        return choices.computeIfAbsent(
                etcds, named -> new RestoreChoice(judgement, sets, named, options));
    }

    private List<String> restoreCommand(Set<String> etcds, String... source) {
        List<String> words = new ArrayList<>(List.of("restore-volume", "--cluster", cluster));
        words.addAll(CommandWords.selecting(etcds));
        words.addAll(List.of(source));
        return words;
    }

    private Proposal proposal(Kind kind, Restore restore, List<String> words) {
        List<Problem> refusals = restore.refusals(facts.troubles());
        Proposal proposal =
                new Proposal(
                        kind,
                        facts,
                        cluster,
                        restore.plan(),
                        refusals,
                        words,
                        Optional.of(restore));
        return options.overrides().isEmpty() ? proposal.withoutStaleVoters(judgement) : proposal;
    }

    private Proposal refused(Kind kind, Problem refusal, List<String> words) {
        return new Proposal(kind, facts, cluster, new Plan(List.of()), List.of(refusal), words);
    }
}
