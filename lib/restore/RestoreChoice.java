package restore;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Generation;
import cluster.Ledger;
import cluster.LiveTags;
import cluster.Membership;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.Reason.Code;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Times;
import cluster.Trace;
import cluster.Verdict;

import restore.Proposals.Options;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Piece;
import restore.RestoreRequest.Stage;

import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSet.Part;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses what is restored from what: for each etcd cluster the pieces that volumes can be made
 * from, the newest first.
 */
final class RestoreChoice {
    private final Ledger ledger;
    private final String cluster;
    private final List<SnapshotSet> sets;
    private final Lineage lineage;
    private final Set<String> named;
    private final List<EtcdCluster> judged;
    private final Options options;

    /**
     * @param judgement on facts with the snapshots of all sets
     * @param sets all sets of the cluster, newest first
     * @param named the etcd clusters that were named; empty: those that are lost
     */
    RestoreChoice(
            QuorumJudgement judgement, List<SnapshotSet> sets, Set<String> named, Options options) {
        this.ledger = judgement.ledger();
        this.cluster = ledger.cluster();
        this.sets = sets;
        this.lineage = new Lineage(ledger, sets);
        this.named = named;
        this.options = options;
        Set<String> wanted = new TreeSet<>(named);
        if (named.isEmpty()) {
            judgement.judge(Set.of()).forEach(etcd -> wanted.add(etcd.etcd()));
            // An etcd cluster whose volumes are all gone is known by its snapshots only.
            sets.forEach(set -> wanted.add(set.etcd()));
        }
        this.judged = judgement.judge(wanted);
    }

    /**
     * By set, the etcd clusters that are lost and have no newer set that brings a quorum back. One
     * of them may have a newer one than the others, and its writes since are not given up. The
     * first is that of main, if main is lost.
     */
    Map<String, Set<String>> newestRestorable() {
        Map<String, Set<String>> newest = new LinkedHashMap<>();
        for (String etcd : lost()) {
            for (SnapshotSet set : sets) {
                if (set.etcd().equals(etcd) && bringsQuorum(set)) {
                    newest.computeIfAbsent(set.set(), name -> new LinkedHashSet<>()).add(etcd);
                    break;
                }
            }
        }
        return newest;
    }

    private boolean bringsQuorum(SnapshotSet set) {
        if (set.membersExpected().isEmpty()) {
            return false;
        }
        String restore = ledger.restores().current(set.set(), named);
        RestoreRequest request = request(set, restore, Stage.QUORUM);
        int members = request.survivors().members().size() + request.pieces().size();
        return members >= request.quorum();
    }

    List<EtcdCluster> judged() {
        return judged;
    }

    List<String> lost() {
        List<String> lost = new ArrayList<>();
        for (EtcdCluster etcd : judged) {
            if (etcd.verdict() == Verdict.LOST || etcd.verdict() == Verdict.AMBIGUOUS) {
                lost.add(etcd.etcd());
            }
        }
        return lost;
    }

    /**
     * Why no set is proposed. Nothing is called sound that is not seen: an etcd cluster may have no
     * volume left.
     */
    Problem nothingProposed() {
        List<String> seen = judged.stream().map(EtcdCluster::etcd).toList();
        if (!seen.containsAll(List.of("main", "events")) || !lost().isEmpty()) {
            return Problem.error(
                    ProblemCode.NO_RESTORABLE_SET,
                    cluster,
                    ProblemCode.NO_RESTORABLE_SET.sentence());
        }
        boolean isAtRisk = judged.stream().anyMatch(e -> e.verdict() == Verdict.AT_RISK);
        return Problem.error(
                ProblemCode.NOTHING_LOST,
                cluster,
                "no etcd cluster of " + cluster + " has lost quorum",
                isAtRisk
                        ? "correct the tags before a node restarts: fix-tags"
                        : "to restore one anyway, specify it and a snapshot set: --etcd NAME"
                                + " --set ID");
    }

    /**
     * What is given up with this set, or was before: members may have gone on without what was
     * written until the set was taken, and other volumes or snapshots may hold more.
     */
    List<Problem> givenUp(String name) {
        List<Problem> givenUp = new ArrayList<>(lineage.givenUp(name).stream().toList());
        for (SnapshotSet set : sets) {
            if (set.set().equals(name) && lost().contains(set.etcd())) {
                givenUp.addAll(
                        new UnrestoredWrites(ledger, of(set.etcd()), set).warnings(twins(set)));
            }
        }
        return givenUp;
    }

    /** The snapshots that nothing is made from, since the set has several of their member. */
    private List<Snapshot> twins(SnapshotSet set) {
        SetProof proof = options.proofs().apply(set);
        List<Part> twins = new ArrayList<>(set.parts());
        twins.removeIf(part -> partsOf(set, proof, part.member()) < 2);
        return twins.stream().map(Part::snapshot).toList();
    }

    /** Why a set gives nothing to restore. */
    Problem nothingOf(String set) {
        Set<String> names = new LinkedHashSet<>();
        sets.forEach(each -> names.add(each.set()));
        if (names.contains(set) && !named.isEmpty()) {
            return Problem.error(
                    ProblemCode.NO_SNAPSHOT,
                    set,
                    "the snapshot set has no snapshot of " + String.join(", ", named));
        }
        if (names.contains(set)) {
            return Problem.error(
                    ProblemCode.NOTHING_LOST,
                    set,
                    "no etcd cluster in the snapshot set has lost quorum");
        }
        String newest = String.join(", ", names.stream().limit(5).toList());
        return Problem.error(
                ProblemCode.NO_SNAPSHOT,
                set,
                cluster + " has no snapshot set with this name",
                names.isEmpty()
                        ? "the cluster has no snapshot sets. For a snapshot from another"
                                + " tool, use --snapshot"
                        : "latest snapshot sets: " + newest);
    }

    /**
     * A restore from a set, of each etcd cluster that is lost, that was named, or that this restore
     * has begun with.
     *
     * @param wordsToName words that name the set, where it was chosen because nobody named one
     * @return empty when the set gives nothing to restore
     */
    Optional<Restore> ofSet(String name, Stage stage, List<String> wordsToName) {
        String restore = ledger.restores().current(name, named);
        List<String> lost = lost();
        List<RestorePlan> plans = new ArrayList<>();
        for (SnapshotSet set : sets) {
            if (!set.set().equals(name)) {
                continue;
            }
            boolean isAsked = named.contains(set.etcd());
            boolean goesOn = isAsked || named.isEmpty() && isBegun(set, restore);
            boolean isLost = named.isEmpty() && lost.contains(set.etcd());
            if (goesOn || isLost) {
                RestoreRequest request = request(set, restore, stage);
                if (goesOn || !request.hasQuorumLeft()) {
                    plans.add(plan(request));
                }
            }
        }
        return plans.isEmpty() ? Optional.empty() : Optional.of(new Restore(plans, wordsToName));
    }

    /** Whether a volume of the set is live, or this restore has made one. */
    private boolean isBegun(SnapshotSet set, String restore) {
        for (Part part : set.parts()) {
            if (hasMade(restore, set.etcd(), part.member()) || liveSince(set, part).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** When the live volume was made that came from the snapshot. */
    private Optional<Instant> liveSince(SnapshotSet set, Part part) {
        List<Trace> live = madeFrom(part).filter(t -> t.volume().isTaggedFor(set.etcd())).toList();
        return Times.earliest(live, Trace::madeAt);
    }

    /** The volumes that came from the snapshot, and are not retired. */
    private Stream<Trace> madeFrom(Part part) {
        return ledger.restores().traces().stream()
                .filter(t -> !t.isRetired() && t.volume().snapshot().equals(part.snapshot().id()));
    }

    /** Whether the restore has made a volume for the member. */
    private boolean hasMade(String restore, String etcd, String member) {
        return !ledger.restores().madeFor(restore, new Membership(etcd, member)).isEmpty();
    }

    /**
     * A restore of one member from one snapshot, whoever took it: sound only for an etcd cluster of
     * one member.
     */
    Restore ofSnapshot(Snapshot snapshot, String etcd, String member) {
        String zone = SnapshotRecord.of(snapshot).zone().orElse("");
        List<String> expected = of(etcd).membersExpected();
        List<String> members = expected.isEmpty() ? List.of(member) : expected;
        List<Part> parts = List.of(new Part(member, zone, snapshot));
        SnapshotSet alone = new SnapshotSet(snapshot.id(), cluster, etcd, members, parts);
        SetProof proof = options.proofs().apply(alone);
        Piece piece = new Piece(member, zone, Optional.of(snapshot));
        String restore = ledger.restores().current(snapshot.id(), Set.of(etcd));
        // What was begun before anybody asked for the volumes that are left is brought to its end.
        boolean isBegun = hasMade(restore, etcd, member);
        Survivors survivors =
                members.size() > 1 || isBegun
                        ? Survivors.NONE
                        : survivors(etcd, Set.of(snapshot.id()), proof);
        List<Problem> against = List.copyOf(proof.against().values());
        return new Restore(
                List.of(ofOne(etcd, members, piece, against, survivors, restore)), List.of());
    }

    /**
     * A restore of one member on empty volumes, which living quorums fill.
     *
     * @return empty when every etcd cluster has the member
     */
    Optional<Restore> ofNothing(String member) {
        Piece piece = new Piece(member, "", Optional.empty());
        String source =
                named.size() == 1
                        ? "empty-" + named.iterator().next() + "-" + member
                        : "empty." + member;
        String restore =
                isOutOfReach(source, member)
                        ? ledger.restores().next(source)
                        : ledger.restores().current(source, named);
        List<RestorePlan> plans = new ArrayList<>();
        for (EtcdCluster etcd : judged) {
            boolean isBegun = hasMade(restore, etcd.etcd(), member);
            if (!named.isEmpty()
                    || isBegun
                    || etcd.member(member).filter(Member::lacksVolume).isPresent()) {
                List<String> members = etcd.membersExpected();
                plans.add(ofOne(etcd.etcd(), members, piece, List.of(), Survivors.NONE, restore));
            }
        }
        return plans.isEmpty() ? Optional.empty() : Optional.of(new Restore(plans, List.of()));
    }

    /** Whether the volume that such a restore made is live, and the node is in another zone now. */
    private boolean isOutOfReach(String source, String name) {
        String restore = ledger.restores().current(source, named);
        for (EtcdCluster etcd : judged) {
            Optional<Member> moved = etcd.member(name).filter(m -> m.has(Code.WRONG_ZONE));
            if (moved.flatMap(Member::volume)
                    .filter(v -> Trace.of(v).isMadeBy(restore))
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Why no etcd cluster gets an empty volume. */
    Problem nothingLacks(String member) {
        return Problem.error(
                ProblemCode.NOTHING_LOST,
                member,
                "every etcd cluster of " + cluster + " has a volume for " + member,
                "to replace it anyway, specify the etcd cluster: --etcd NAME");
    }

    /**
     * @param against why no member can start with the piece
     */
    private RestorePlan ofOne(
            String etcd,
            List<String> members,
            Piece piece,
            List<Problem> against,
            Survivors survivors,
            String restore) {
        RestoreRequest request =
                new RestoreRequest(
                        cluster,
                        etcd,
                        members,
                        against.isEmpty() ? List.of(piece) : List.of(),
                        against,
                        survivors,
                        Stage.ALL,
                        generation(piece.snapshot().stream().toList()),
                        restore,
                        options.wish(),
                        options.overrides(),
                        false,
                        false);
        return plan(request);
    }

    private RestorePlan plan(RestoreRequest request) {
        return new RestorePlan(ledger, of(request.etcd()), request);
    }

    private EtcdCluster of(String etcd) {
        return judged.stream().filter(e -> e.etcd().equals(etcd)).findFirst().orElseThrow();
    }

    /** What survivors have stays as it is, and the set brings the other members. */
    private RestoreRequest request(SnapshotSet set, String restore, Stage stage) {
        SetProof read = options.proofs().apply(set);
        Survivors survivors = survivors(set, read);
        Map<String, Problem> against = lineage.against(set, survivors.kept());
        SetProof proof = read.beside(survivors.contents(), set).without(against);

        List<Piece> pieces = new ArrayList<>();
        List<Snapshot> snapshots = new ArrayList<>();
        for (Part part : withNodesFirst(usable(set, proof), proof, survivors, set.etcd())) {
            snapshots.add(part.snapshot());
            if (!survivors.members().contains(part.member())) {
                pieces.add(new Piece(part.member(), part.zone(), Optional.of(part.snapshot())));
            }
        }
        List<String> members =
                set.membersExpected().isEmpty()
                        ? of(set.etcd()).membersExpected()
                        : set.membersExpected();
        List<String> lost = new ArrayList<>(members);
        lost.removeAll(survivors.members());
        return new RestoreRequest(
                cluster,
                set.etcd(),
                members,
                pieces,
                unusable(set, proof, lost),
                survivors,
                stage,
                generation(snapshots),
                restore,
                options.wish(),
                options.overrides(),
                proof.isRead(),
                true);
    }

    private Survivors survivors(SnapshotSet set, SetProof read) {
        Set<String> pieces = new HashSet<>();
        usable(set, read).forEach(part -> pieces.add(part.snapshot().id()));
        return survivors(set.etcd(), pieces, read);
    }

    /**
     * @param pieces the snapshots that volumes can be made from
     */
    private Survivors survivors(String etcd, Set<String> pieces, SetProof read) {
        boolean areKept = !options.overrides().contains(GuardOverride.DISCARD_SURVIVORS);
        return new Survivors(ledger, of(etcd), pieces, read, areKept);
    }

    /**
     * Members with exactly one usable snapshot. The newest logs come first, else the newest
     * moments. Before them come the members whose volumes this restore has made live, in the order
     * in which it made them: they may have served since.
     */
    private List<Part> usable(SnapshotSet set, SetProof proof) {
        List<Part> usable = new ArrayList<>();
        for (Part part : set.parts()) {
            boolean isRefuted = proof.against().containsKey(part.snapshot().id());
            boolean isSound = !isRefuted && VolumeGuards.unusable(part.snapshot()).isEmpty();
            if (isSound && !set.isMarked() && partsOf(set, proof, part.member()) == 1) {
                usable.add(part);
            }
        }
        Comparator<Part> byStart =
                Comparator.comparing(part -> liveSince(set, part).orElse(Instant.MAX));
        Comparator<Part> byLog = Comparator.comparing(part -> proof.place(part.snapshot()));
        Comparator<Part> byTime = Comparator.comparing(part -> part.snapshot().startAt());
        usable.sort(
                byStart.thenComparing(byLog)
                        .thenComparing(byTime.reversed())
                        .thenComparing(Part::member));
        return usable;
    }

    /**
     * Exactly a quorum elects its newest log. So where the logs were read, any members will do
     * beside that one, and those come first whose zones have a node for them.
     */
    private List<Part> withNodesFirst(
            List<Part> usable, SetProof proof, Survivors survivors, String etcd) {
        List<Integer> places = usable.stream().map(part -> proof.place(part.snapshot())).toList();
        if (places.contains(proof.newestFirst().size())) {
            return usable; // a log that was not read may be the newest
        }
        List<String> nodes = new ArrayList<>();
        ledger.facts().nodes(cluster).forEach(node -> nodes.add(node.zone()));
        survivors.kept().values().forEach(volume -> nodes.remove(volume.zone()));
        List<Part> first = new ArrayList<>();
        List<Part> last = new ArrayList<>();
        for (Part part : usable) {
            SortedSet<String> zones = ledger.zonesOfNode(etcd, part.member());
            boolean hasNode =
                    survivors.members().contains(part.member())
                            || nodes.remove(zones.size() == 1 ? zones.first() : part.zone());
            boolean isMade = madeFrom(part).anyMatch(trace -> !trace.isRolledBack());
            boolean isNewest = proof.place(part.snapshot()) == Collections.min(places);
            if (hasNode || isMade || isNewest) {
                first.add(part);
            } else {
                last.add(part);
            }
        }
        first.addAll(last);
        return first;
    }

    /** How many snapshots of a member the set holds, without those that are known to be useless. */
    private static long partsOf(SnapshotSet set, SetProof proof, String member) {
        return set.partsOf(member).stream()
                .filter(part -> !proof.against().containsKey(part.snapshot().id()))
                .count();
    }

    /** Why members of a set have no piece. */
    private static List<Problem> unusable(SnapshotSet set, SetProof proof, List<String> members) {
        List<Problem> unusable = new ArrayList<>();
        for (Part part : set.parts()) {
            String id = part.snapshot().id();
            VolumeGuards.unusable(part.snapshot())
                    .or(() -> Optional.ofNullable(proof.against().get(id)))
                    .ifPresent(unusable::add);
            long parts = partsOf(set, proof, part.member());
            if (parts > 1) {
                String who = set.etcd() + "/" + part.member();
                unusable.add(
                        Problem.error(
                                Reason.Code.DUPLICATE_MEMBER,
                                id,
                                "the snapshot set covers " + parts + " volumes for " + who,
                                "it is unknown which volume the member used. Use another"
                                        + " snapshot set"));
            }
        }
        for (String member : members) {
            String who = set.etcd() + "/" + member;
            if (set.partsOf(member).isEmpty()) {
                unusable.add(
                        Problem.error(
                                ProblemCode.NO_SNAPSHOT,
                                who,
                                "snapshot set " + set.set() + " has no snapshot of " + who,
                                "once quorum is restored, give the member an empty volume"));
            }
        }
        return unusable;
    }

    /**
     * The newest generation that volumes, nodes or any set show: one volume may have lost a tag
     * before its snapshot was taken. Nothing shows one: all tags, which every reader tolerates.
     */
    private Generation generation(List<Snapshot> snapshots) {
        if (options.generation().isPresent()) {
            return options.generation().get();
        }
        List<Snapshot> all = new ArrayList<>(snapshots);
        sets.forEach(set -> all.addAll(set.snapshots()));
        Set<Generation> shown = new TreeSet<>();
        ledger.shownGeneration().ifPresent(shown::add);
        for (Snapshot snapshot : all) {
            Set<String> keys = snapshot.tags().keySet();
            if (keys.stream().anyMatch(this::showsGeneration)) {
                shown.add(Generation.detect(cluster, List.of(snapshot.tags())));
            }
        }
        return shown.isEmpty() ? Generation.ETCD_MANAGER : Collections.max(shown);
    }

    private boolean showsGeneration(String key) {
        return key.equals(LiveTags.KUBERNETES_CLUSTER)
                || key.equals(LiveTags.ROLE_CONTROL_PLANE)
                || key.equals(LiveTags.clusterKey(cluster));
    }
}
