package restore;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Ledger;
import cluster.QuorumJudgement;
import cluster.Times;
import cluster.Verdict;
import cluster.VolumeHealth;

import report.Problem;

import restore.Proposals.Options;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.MemberSource;
import restore.RestoreRequest.Stage;

import sets.OtherTools;
import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSet.Part;

import tags.Generation;
import tags.LiveTags;
import tags.Membership;
import tags.ProblemCode;
import tags.Reason;
import tags.Reason.Code;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Chooses which members of each etcd cluster are restored from which snapshots, newest first. */
final class RestoreChoice {
    private final Ledger ledger;
    private final String cluster;
    private final List<SnapshotSet> sets;
    private final VolumeAncestry lineage;
    private final RolledBackData rolledBack;
    private final Set<String> selected;
    private final List<EtcdCluster> statuses;
    private final Options options;

    /** What the tags of all sets show. */
    private final Set<Generation> generationsOfSets = new TreeSet<>();

    /**
     * @param judgement based on facts that include the snapshots of all sets
     * @param sets all snapshot sets of the cluster, newest first
     * @param selected the selected etcd clusters; empty for those that have lost quorum
     */
    RestoreChoice(
            QuorumJudgement judgement,
            List<SnapshotSet> sets,
            Set<String> selected,
            Options options) {
        this.ledger = judgement.ledger();
        this.cluster = ledger.cluster();
        this.sets = sets;
        this.lineage = new VolumeAncestry(ledger, sets);
        this.rolledBack = new RolledBackData(ledger.facts());
        this.selected = selected;
        this.options = options;
        Set<String> wanted = new TreeSet<>(selected);
        if (selected.isEmpty()) {
            judgement.judge(Set.of()).forEach(etcd -> wanted.add(etcd.etcd()));
            // An etcd cluster that has lost all its volumes is known only from its snapshots.
            sets.forEach(set -> wanted.add(set.etcd()));
        }
        this.statuses = judgement.judge(wanted);
        sets.forEach(
                set -> set.parts().forEach(part -> detect(part.snapshot(), generationsOfSets)));
    }

    /**
     * The etcd clusters without a quorum, grouped by their newest restorable set. Each gets its own
     * newest set, so that it loses as few writes as possible. The set for main comes first.
     */
    Map<String, Set<String>> newestRestorable() {
        Map<String, Set<String>> newest = new LinkedHashMap<>();
        for (String etcd : lost()) {
            firstRestorable(etcd, set -> fitsSurvivors(set) || hasLastDataOfVolume(set))
                    .filter(this::fitsSurvivors)
                    .or(() -> firstRestorable(etcd, any -> true))
                    .ifPresent(set ->
                            newest.computeIfAbsent(set.set(), name -> new LinkedHashSet<>())
                                    .add(etcd));
        }
        return newest;
    }

    private Optional<SnapshotSet> firstRestorable(String etcd, Predicate<SnapshotSet> condition) {
        return byPreference(Set.of(etcd)).stream()
                .filter(set ->
                        set.etcd().equals(etcd) && restoresQuorum(set) && condition.test(set))
                .findFirst();
    }

    /**
     * After a restore by hand, the newest set only repeats the unclear volumes, and the one that
     * they came from explains them.
     */
    private boolean fitsSurvivors(SnapshotSet set) {
        return survivors(set, options.inspections().apply(set)).unclear().isEmpty();
    }

    /** Such a set is never passed over for an older one. */
    private boolean hasLastDataOfVolume(SnapshotSet set) {
        return set.parts().stream().anyMatch(part -> ledger.facts().isGone(part.sourceVolume()));
    }

    /**
     * Newest first. A set that would only undo a rollback of one of these etcd clusters follows the
     * set whose data it has. Copies of our sets come last if their age is unknown.
     */
    private List<SnapshotSet> byPreference(Set<String> etcds) {
        Map<String, Instant> times = new HashMap<>();
        BinaryOperator<Instant> later = BinaryOperator.maxBy(Comparator.naturalOrder());
        for (SnapshotSet set : sets) {
            boolean isUndated =
                    set.snapshots().stream()
                            .anyMatch(s ->
                                    s.record().set().isPresent() && SnapshotRecord.hidesItsAge(s));
            times.merge(
                    set.set(),
                    set.newestStartAt().filter(at -> !isUndated).orElse(Instant.MIN),
                    later);
        }
        for (SnapshotSet set : sets) {
            if (etcds.contains(set.etcd()) && undoesRollback(set)) {
                List<Snapshot> restored =
                        set.snapshots().stream().filter(rolledBack::isIn).toList();
                Instant time = Times.latest(restored, rolledBack::timeOf).orElseThrow();
                times.put(set.set(), time.minusNanos(1));
            }
        }

        Comparator<SnapshotSet> byData = Comparator.comparing(set -> times.get(set.set()));
        return sets.stream().sorted(byData.reversed()).toList();
    }

    /**
     * A snapshot of another volume may have the latest writes, unless that volume survives. A
     * restore that has begun is not abandoned.
     */
    private boolean undoesRollback(SnapshotSet set) {
        List<Part> others = new ArrayList<>(set.parts());
        if (!others.removeIf(part -> rolledBack.isIn(part.snapshot()))) {
            return false;
        }
        if (hasStarted(set, ledger.restores().current(set.set(), selected))) {
            return false;
        }
        return others.stream().allMatch(part -> survives(set, part));
    }

    private boolean survives(SnapshotSet set, Part part) {
        return survivors(set, options.inspections().apply(set)).kept().values().stream()
                .anyMatch(volume -> volume.id().equals(part.sourceVolume()));
    }

    private boolean restoresQuorum(SnapshotSet set) {
        if (set.membersExpected().isEmpty()) {
            return false;
        }
        String restore = ledger.restores().current(set.set(), selected);
        RestoreRequest request = request(set, restore, Stage.QUORUM);
        int members = request.survivors().members().size() + request.sources().size();
        return members >= request.quorum();
    }

    List<String> lost() {
        List<String> lost = new ArrayList<>();
        for (EtcdCluster etcd : statuses) {
            if (etcd.verdict() == Verdict.LOST || etcd.verdict() == Verdict.AMBIGUOUS) {
                lost.add(etcd.etcd());
            }
        }
        return lost;
    }

    /**
     * An etcd cluster that was not found may have lost every volume, so it is not called healthy.
     */
    Problem whyNoSet() {
        List<String> seen = statuses.stream().map(EtcdCluster::etcd).toList();
        boolean isAnyUnseen = selected.isEmpty() && !seen.containsAll(List.of("main", "events"));
        if (isAnyUnseen || !lost().isEmpty()) {
            return Problem.error(
                    ProblemCode.NO_RESTORABLE_SET,
                    cluster,
                    ProblemCode.NO_RESTORABLE_SET.sentence());
        }
        return Problem.error(
                ProblemCode.NOTHING_LOST,
                cluster,
                "no %s of %s has lost quorum"
                        .formatted(
                                selected.isEmpty() ? "etcd cluster" : "selected etcd cluster",
                                cluster),
                insteadOfRestoring("NAME"));
    }

    private String insteadOfRestoring(String set) {
        return statuses.stream().allMatch(etcd -> etcd.verdict() == Verdict.HEALTHY)
                ? RestoreGuards.goingBackTo(set)
                : "no snapshot set is needed. verify-quorum-volumes names the next step";
    }

    /**
     * Warns if an earlier restore discarded writes in this set, or if other volumes or snapshots
     * may have later writes.
     */
    List<Problem> lossWarnings(String name) {
        List<Problem> lossWarnings =
                new ArrayList<>(lineage.discardWarning(name).stream().toList());
        for (SnapshotSet set : sets) {
            if (set.set().equals(name) && lost().contains(set.etcd())) {
                lossWarnings.addAll(
                        new UnrestoredWrites(ledger, statusOf(set.etcd()), set)
                                .warnings(duplicates(set)));
                lossWarnings.addAll(unreadOfFailedVolumes(set));
                if (mayBeBlank(set)) {
                    lossWarnings.add(
                            Problem.warning(
                                    Code.BLANK_SUSPECT,
                                    name,
                                    blank(set),
                                    "Add --inspect to read it."));
                }
            }
        }
        return lossWarnings;
    }

    private boolean mayBeBlank(SnapshotSet set) {
        return set.mayBeBlank(ledger.facts()) && !options.inspections().apply(set).isRead();
    }

    private static String blank(SnapshotSet set) {
        return "Snapshot set %s may have no data of %s, because its volumes were new."
                .formatted(set.set(), set.etcd());
    }

    /** Asks which set is meant if this one may be blank, and an earlier one has data. */
    Optional<Problem> doubtAbout(String name, Set<String> etcds) {
        for (SnapshotSet set : sets) {
            if (set.set().equals(name) && etcds.contains(set.etcd()) && mayBeBlank(set)) {
                return sets.stream()
                        .filter(it ->
                                it.etcd().equals(set.etcd())
                                        && !mayBeBlank(it)
                                        && restoresQuorum(it))
                        .findFirst()
                        .map(earlier ->
                                blank(set) + " The last one before them is " + earlier.set() + ".")
                        .map(why ->
                                Problem.error(
                                        ProblemCode.SET_NOT_NAMED,
                                        cluster,
                                        why,
                                        "Choose one with --set. With --inspect, and the permission to read snapshots, the data decides."));
            }
        }
        return Optional.empty();
    }

    /** Only the operator knows when a volume that they have named has failed. */
    private List<Problem> unreadOfFailedVolumes(SnapshotSet set) {
        List<Problem> warnings = new ArrayList<>();
        for (Snapshot snapshot : set.snapshots()) {
            if (ledger.facts().signsOf(snapshot.volume()).contains(VolumeHealth.NAMED)
                    && !options.inspections().apply(set).isRead()) {
                warnings.add(
                        Problem.warning(
                                ProblemCode.DATA_UNREAD,
                                snapshot.id(),
                                "This snapshot of a failed volume was not read. If it was taken"
                                        + " after the failure, it may be damaged too.",
                                "Add --inspect, or name a snapshot set from before the failure"
                                        + " with --set."));
            }
        }
        return warnings;
    }

    /** The snapshots that are not restored because the set has several for their member. */
    private List<Snapshot> duplicates(SnapshotSet set) {
        SetProof proof = options.inspections().apply(set);
        List<Part> duplicates = new ArrayList<>(set.parts());
        duplicates.removeIf(part -> countSnapshots(set, proof, part.member()) < 2);
        return duplicates.stream().map(Part::snapshot).toList();
    }

    Problem whyNothingToRestore(String set) {
        Set<String> names = new LinkedHashSet<>();
        sets.forEach(each -> names.add(each.set()));
        if (names.contains(set) && !selected.isEmpty()) {
            return Problem.error(
                    ProblemCode.NO_SNAPSHOT,
                    set,
                    "the snapshot set has no snapshot of " + String.join(", ", selected));
        }
        if (names.contains(set)) {
            return Problem.error(
                    ProblemCode.NOTHING_LOST,
                    set,
                    "no etcd cluster in the snapshot set has lost quorum",
                    insteadOfRestoring(set));
        }
        String newest = String.join(", ", names.stream().limit(5).toList());
        return Problem.error(
                ProblemCode.NO_SNAPSHOT,
                set,
                cluster + " has no snapshot set with this name",
                names.isEmpty()
                        ? "the cluster has no snapshot sets. If another tool took a snapshot, "
                                + OtherTools.howToExport("SNAP")
                        : "latest snapshot sets: " + newest);
    }

    /**
     * Restores from a set each etcd cluster that has lost quorum, is selected, or is partly
     * restored.
     *
     * @param wordsToName the options that select the set, if the operator did not name one
     * @return empty if there is nothing to restore from the set
     */
    Optional<Restore> ofSet(String name, Stage stage, List<String> wordsToName) {
        String restore = ledger.restores().current(name, selected);
        List<String> lost = lost();
        List<RestorePlan> plans = new ArrayList<>();
        for (SnapshotSet set : sets) {
            if (!set.set().equals(name)) {
                continue;
            }
            boolean isSelected = selected.contains(set.etcd());
            boolean isRequested = isSelected || selected.isEmpty() && hasStarted(set, restore);
            boolean isLost = selected.isEmpty() && lost.contains(set.etcd());
            if (isRequested || isLost) {
                RestoreRequest request = request(set, restore, stage);
                if (isRequested || !request.hasSurvivingQuorum()) {
                    plans.add(plan(request));
                }
            }
        }
        return plans.isEmpty() ? Optional.empty() : Optional.of(new Restore(plans, wordsToName));
    }

    /** Whether a volume from the set has its discovery tags, or this restore has created one. */
    private boolean hasStarted(SnapshotSet set, String restore) {
        for (Part part : set.parts()) {
            if (hasCreated(restore, set.etcd(), part.member())
                    || restoredAt(set, part).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** The creation time of the first discoverable volume from this snapshot. */
    private Optional<Instant> restoredAt(SnapshotSet set, Part part) {
        List<Trace> tagged =
                createdFrom(part)
                        .filter(t -> t.volume().isTaggedFor(set.etcd()))
                        .filter(t -> !ledger.typedTags().hasNeverRun(t.volume()))
                        .toList();
        return Times.earliest(tagged, Trace::createdAt);
    }

    /** The volumes created from the snapshot, except retired ones. */
    private Stream<Trace> createdFrom(Part part) {
        return ledger.restores().traces().stream()
                .filter(t -> !t.isRetired() && t.volume().snapshot().equals(part.snapshot().id()));
    }

    private boolean hasCreated(String restore, String etcd, String member) {
        return !ledger.restores().createdFor(restore, new Membership(etcd, member)).isEmpty();
    }

    /**
     * Restores one member from any tool's snapshot. On its own, this recovers only a single-member
     * etcd cluster.
     */
    Restore ofSnapshot(Snapshot snapshot, String etcd, String member) {
        String zone = snapshot.record().zone().orElse("");
        List<String> expected = statusOf(etcd).membersExpected();
        List<String> members = expected.isEmpty() ? List.of(member) : expected;
        List<Part> parts = List.of(new Part(member, zone, snapshot));
        SnapshotSet alone = new SnapshotSet(snapshot.id(), cluster, etcd, members, parts);
        SetProof proof = options.inspections().apply(alone);
        MemberSource source = new MemberSource(member, zone, Optional.of(snapshot));
        String restore = ledger.restores().current(snapshot.id(), Set.of(etcd));
        // A restore that has already started is finished without checking for survivors.
        boolean hasStarted = hasCreated(restore, etcd, member);
        Survivors survivors =
                members.size() > 1 || hasStarted
                        ? Survivors.NONE
                        : survivors(etcd, Set.of(snapshot.id()), proof);
        List<Problem> problems = List.copyOf(proof.against().values());
        return new Restore(
                List.of(planForMember(etcd, members, source, problems, survivors, restore)),
                List.of());
    }

    /**
     * Gives one member empty volumes, which resync from the quorum.
     *
     * @return empty if no etcd cluster lacks the member
     */
    Optional<Restore> ofEmptyVolume(String member) {
        MemberSource source = new MemberSource(member, "", Optional.empty());
        String sourceName =
                selected.size() == 1
                        ? "empty-" + selected.iterator().next() + "-" + member
                        : "empty." + member;
        String restore =
                isOutOfReach(sourceName, member)
                        ? ledger.restores().next(sourceName)
                        : ledger.restores().current(sourceName, selected);
        List<RestorePlan> plans = new ArrayList<>();
        for (EtcdCluster etcd : statuses) {
            boolean hasStarted = hasCreated(restore, etcd.etcd(), member);
            if (!selected.isEmpty()
                    || hasStarted
                    || etcd.member(member).filter(Member::lacksVolume).isPresent()) {
                List<String> members = etcd.membersExpected();
                plans.add(
                        planForMember(
                                etcd.etcd(), members, source, List.of(), Survivors.NONE, restore));
            }
        }
        return plans.isEmpty() ? Optional.empty() : Optional.of(new Restore(plans, List.of()));
    }

    /** Whether such a restore created the member's volume, and its node has since changed zones. */
    private boolean isOutOfReach(String sourceName, String name) {
        String restore = ledger.restores().current(sourceName, selected);
        for (EtcdCluster etcd : statuses) {
            Optional<Member> moved = etcd.member(name).filter(m -> m.has(Code.WRONG_ZONE));
            if (moved.flatMap(Member::volume)
                    .filter(v -> Trace.of(v).isCreatedBy(restore))
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    Problem whyNoEmptyVolume(String member) {
        return Problem.error(
                ProblemCode.NOTHING_LOST,
                member,
                "every etcd cluster of " + cluster + " has a volume for " + member,
                "to replace it anyway, specify the etcd cluster: --etcd NAME");
    }

    /**
     * @param problems why no member can start from the source
     */
    private RestorePlan planForMember(
            String etcd,
            List<String> members,
            MemberSource source,
            List<Problem> problems,
            Survivors survivors,
            String restore) {
        RestoreRequest request =
                new RestoreRequest(
                        cluster,
                        etcd,
                        members,
                        problems.isEmpty() ? List.of(source) : List.of(),
                        problems,
                        survivors,
                        Stage.ALL,
                        generation(source.snapshot().stream().toList()),
                        restore,
                        options.wish(),
                        options.overrides(),
                        false,
                        false);
        return plan(request);
    }

    private RestorePlan plan(RestoreRequest request) {
        return new RestorePlan(ledger, statusOf(request.etcd()), request);
    }

    private EtcdCluster statusOf(String etcd) {
        return statuses.stream().filter(e -> e.etcd().equals(etcd)).findFirst().orElseThrow();
    }

    /** Survivors are kept unchanged, and the other members are restored from the set. */
    private RestoreRequest request(SnapshotSet set, String restore, Stage stage) {
        SetProof inspected = options.inspections().apply(set);
        Survivors survivors = survivors(set, inspected);
        Map<String, Problem> problems = lineage.conflicts(set, survivors.kept());
        SetProof proof = inspected.beside(survivors.contents(), set).without(problems);

        List<MemberSource> sources = new ArrayList<>();
        List<Snapshot> snapshots = new ArrayList<>();
        for (Part part : withNodesFirst(usable(set, proof), proof, survivors, set.etcd())) {
            snapshots.add(part.snapshot());
            if (!survivors.members().contains(part.member())) {
                sources.add(
                        new MemberSource(part.member(), part.zone(), Optional.of(part.snapshot())));
            }
        }
        List<String> members =
                set.membersExpected().isEmpty()
                        ? statusOf(set.etcd()).membersExpected()
                        : set.membersExpected();
        List<String> lost = new ArrayList<>(members);
        lost.removeAll(survivors.members());
        return new RestoreRequest(
                cluster,
                set.etcd(),
                members,
                sources,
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

    private Survivors survivors(SnapshotSet set, SetProof inspected) {
        Set<String> sources = new HashSet<>();
        usable(set, inspected).forEach(part -> sources.add(part.snapshot().id()));
        return survivors(set.etcd(), sources, inspected);
    }

    /**
     * @param sources the ids of the usable snapshots
     */
    private Survivors survivors(String etcd, Set<String> sources, SetProof inspected) {
        boolean areKept = !options.overrides().contains(GuardOverride.DISCARD_SURVIVORS);
        return new Survivors(ledger, statusOf(etcd), sources, inspected, areKept);
    }

    /**
     * The members with exactly one usable snapshot, ordered by newest WAL, then by newest snapshot.
     * Members that this restore has already tagged come first, in order of creation, because they
     * may have accepted writes since.
     */
    private List<Part> usable(SnapshotSet set, SetProof proof) {
        List<Part> usable = new ArrayList<>();
        for (Part part : set.parts()) {
            boolean hasFailedInspection = proof.against().containsKey(part.snapshot().id());
            boolean isUsable =
                    !hasFailedInspection && VolumeGuards.unusable(part.snapshot()).isEmpty();
            if (isUsable && !set.isMarked() && countSnapshots(set, proof, part.member()) == 1) {
                usable.add(part);
            }
        }
        Comparator<Part> byStart =
                Comparator.comparing(part -> restoredAt(set, part).orElse(Instant.MAX));
        Comparator<Part> byWal = Comparator.comparing(part -> proof.place(part.snapshot()));
        Comparator<Part> byTime = Comparator.comparing(part -> rolledBack.timeOf(part.snapshot()));
        usable.sort(
                byStart.thenComparing(byWal)
                        .thenComparing(part -> SnapshotRecord.isMaybeEmpty(part.snapshot()))
                        .thenComparing(byTime.reversed())
                        .thenComparing(Part::member));
        return usable;
    }

    /**
     * Exactly a quorum elects the member with the newest WAL. If all WALs were read, any members
     * can therefore accompany that one, and those with a node in their zone are preferred.
     */
    private List<Part> withNodesFirst(
            List<Part> usable, SetProof proof, Survivors survivors, String etcd) {
        List<Integer> ranks = usable.stream().map(part -> proof.place(part.snapshot())).toList();
        if (ranks.contains(proof.newestFirst().size())) {
            return usable; // An unread WAL may be the newest.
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
            boolean isCreated =
                    createdFrom(part)
                            .anyMatch(t ->
                                    !t.isRolledBack()
                                            && !ledger.typedTags().hasNeverRun(t.volume()));
            boolean isNewest = proof.place(part.snapshot()) == Collections.min(ranks);
            if (hasNode || isCreated || isNewest) {
                first.add(part);
            } else {
                last.add(part);
            }
        }
        first.addAll(last);
        return first;
    }

    /** The number of the member's snapshots in the set, except those known to be unusable. */
    private static long countSnapshots(SnapshotSet set, SetProof proof, String member) {
        return set.partsOf(member).stream()
                .filter(part -> !proof.against().containsKey(part.snapshot().id()))
                .count();
    }

    /** Why members cannot be restored from the set. */
    private static List<Problem> unusable(SnapshotSet set, SetProof proof, List<String> members) {
        List<Problem> unusable = new ArrayList<>();
        for (Part part : set.parts()) {
            String id = part.snapshot().id();
            VolumeGuards.unusable(part.snapshot())
                    .or(() -> Optional.ofNullable(proof.against().get(id)))
                    .ifPresent(unusable::add);
            long parts = countSnapshots(set, proof, part.member());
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
     * The newest generation seen on volumes, nodes or any set, because a single volume may have
     * lost a tag before its snapshot. The default is to set all tags, which every kops version
     * accepts.
     */
    private Generation generation(List<Snapshot> snapshots) {
        if (options.generation().isPresent()) {
            return options.generation().get();
        }
        Set<Generation> detected = new TreeSet<>(generationsOfSets);
        ledger.knownGeneration().ifPresent(detected::add);
        snapshots.forEach(snapshot -> detect(snapshot, detected));
        return detected.isEmpty() ? Generation.ETCD_MANAGER : Collections.max(detected);
    }

    private void detect(Snapshot snapshot, Set<Generation> detected) {
        Map<String, String> tags = snapshot.tags();
        if (!detected.contains(Generation.ETCD_MANAGER)
                && (tags.containsKey(LiveTags.KUBERNETES_CLUSTER)
                        || tags.containsKey(LiveTags.ROLE_CONTROL_PLANE)
                        || tags.containsKey(LiveTags.clusterKey(cluster)))) {
            detected.add(Generation.detect(cluster, List.of(tags)));
        }
    }
}
