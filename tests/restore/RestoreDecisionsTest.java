package restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import cluster.Facts;
import cluster.Ledger;
import account.Snapshot;
import account.VolumeSpec;
import cluster.QuorumJudgement;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import practice.World;
import practice.Worlds;
import report.Problem;
import tags.ProblemCode;
import restore.Restore.NewVolume;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;
import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;
import cluster.DecisionsTest;
import scripts.RestoreGuardsTest;
import support.AllFindings;
import support.DecisionsAsText;
import support.RestoreChecks;
import support.RestoreFixture;
import support.TruthTable;

/**
 * What a restore decides, without a command and without a call. It takes milliseconds, so that {@code tests/bench/pit} can try
 * many mistakes.
 */
public class RestoreDecisionsTest {
    private static final String C = Worlds.CLUSTER;

    /** A command line, as far as a decision needs it. */
    public record Asked(Set<String> words, Map<String, String> values) {
        public static Asked of(String... args) {
            Asked asked = new Asked(new TreeSet<>(List.of(args)), new HashMap<>());
            for (int n = 1; n < args.length; n++) {
                asked.values.put(args[n - 1], args[n]);
            }
            return asked;
        }

        public Set<String> etcds() {
            return values.containsKey("--etcd") ? Set.of(values.get("--etcd")) : Set.of();
        }

        Set<GuardOverride> overrides() {
            Set<GuardOverride> overrides = EnumSet.noneOf(GuardOverride.class);
            Arrays.stream(GuardOverride.values()).filter(o -> words.contains(o.option())).forEach(overrides::add);
            return overrides;
        }
    }

    /** What the command would restore, or why it would not. */
    public record Decision(Optional<Restore> restore, List<Problem> refusals) {
    }

    /** With --inspect, the snapshot of c has the newest log, then that of b, and a cannot start. */
    private static SetProof proof(SnapshotSet set) {
        List<String> ids = set.parts().stream().map(p -> p.snapshot().id()).toList();
        return new SetProof(true, List.of(ids.get(2), ids.get(1)), Map.of(ids.get(0),
                Problem.error(ProblemCode.MEMBER_DAMAGED, ids.get(0), "")), "1");
    }

    public static Decision decision(Facts facts, List<Snapshot> snapshots, String cluster, Asked asked) {
        return decision(facts, snapshots, cluster, asked, RestoreDecisionsTest::proof);
    }

    /** @param proofs what --inspect reads */
    public static Decision decision(Facts facts, List<Snapshot> snapshots, String cluster, Asked asked,
                             Function<SnapshotSet, SetProof> proofs) {
        Proposals proposals = new Proposals(facts, cluster, SnapshotSets.of(cluster, snapshots), new Proposals.Options(
                Optional.empty(), new VolumeSpec.Wish(Optional.ofNullable(asked.values.get("--zone")),
                        Optional.ofNullable(asked.values.get("--volume-type")), Optional.empty(), Optional.empty(), Optional.empty()),
                asked.overrides(), set -> asked.words.contains("--inspect") ? proofs.apply(set) : SetProof.UNREAD));
        Stage stage = Stage.valueOf(asked.values.getOrDefault("--stage", "quorum").toUpperCase(Locale.ROOT));
        String member = asked.values.get("--member");
        String etcd = asked.values.get("--etcd");
        if (asked.words.contains("--empty")) {
            return decided(proposals.ofNothing(asked.etcds(), member));
        }
        if (asked.words.contains("--snapshot")) {
            Snapshot one = snapshots.stream().filter(s -> s.id().equals(asked.values.get("--snapshot")))
                    .findFirst().orElseThrow();
            return decided(proposals.ofSnapshot(one, etcd, member));
        }
        return decided(asked.words.contains("--set") ? proposals.ofSet(asked.values.get("--set"), asked.etcds(), stage)
                : proposals.ofNewest(asked.etcds(), stage));
    }

    private static Decision decided(Proposal proposal) {
        return new Decision(proposal.restore(), proposal.refusals());
    }

    /** Everything that is said of the restore that a command line asks for. */
    public static List<String> asText(Facts facts, String cluster, Instant now, String... args) {
        Decision decision = decision(facts, List.copyOf(facts.snapshots().values()), cluster, Asked.of(args));
        return decision.restore.map(r -> DecisionsAsText.ofRestore(r, now))
                .orElseGet(() -> decision.refusals.stream().map(Problem::toString).toList());
    }

    /** What the same command does with a restore that was interrupted, what brings the rest, and what rolls it back. */
    public static List<String> inShort(Facts facts, String... args) {
        List<Snapshot> snapshots = List.copyOf(facts.snapshots().values());
        List<String> lines = new ArrayList<>();
        for (String[] words : List.of(args, RestoreFixture.with(args, "--stage", "rest"))) {
            decision(facts, snapshots, C, Asked.of(words)).restore.ifPresent(r -> lines.add((words == args ? "again: " : "rest: ")
                    + r.plan().id() + " " + r.id() + " " + inShort(r.plan().open(facts), r.refusals(Map.of()))));
        }
        for (String restore : Ledger.of(facts, C).restores().standing()) {
            for (Set<String> etcds : List.of(Set.<String>of(), Set.of("events"))) {
                Rollback rollback = new Rollback(Ledger.of(facts, C), restore, etcds);
                lines.add("roll back " + restore + etcds + (rollback.isKnown() ? " " : " (unknown) ")
                        + inShort(rollback.plan().open(facts), rollback.refusals()));
            }
        }
        return lines;
    }

    public static String inShort(List<PlannedChange> changes, List<Problem> refusals) {
        return changes.stream().map(c -> c.action().word() + " " + c.etcd() + "/" + c.member() + " " + c.before().size() + ">"
                + c.after().size()).toList() + refusals.stream().map(Problem::code).collect(Collectors.joining(" ", " ", ""));
    }

    public static Stream<RestoreGuardsTest.Refused> refusals() {
        Set<String> ofCommands = Set.of("PLAN_DIFFERS", "UNKNOWN_RESTORE", "CLUSTER_UNSEEN");
        return RestoreGuardsTest.refusals().filter(row -> row.refusals.stream().noneMatch(r ->
                ofCommands.contains(r.split(" ")[0]) || r.equals("NO_SNAPSHOT snap-0123456789abcdef0")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refusals")
    public void the_guards_alone_refuse(RestoreGuardsTest.Refused row) {
        Facts facts = DecisionsTest.facts(row.world);
        String[] args = List.of(row.args).contains("--set") ? RestoreFixture.with(row.args, "--discard-survivors") : row.args;
        Asked asked = Asked.of(args);
        Decision decision = decision(facts, List.copyOf(facts.snapshots().values()), row.cluster, asked);
        List<Problem> problems = new ArrayList<>(decision.refusals);
        if (decision.restore.isPresent()) {
            problems.addAll(AllFindings.of(QuorumJudgement.judge(facts, row.cluster, Optional.empty(), asked.etcds()), asked.etcds(),
                    facts));
        }
        assertEquals(row.refusals, problems.stream().filter(p -> p.severity() == Problem.Severity.ERROR)
                .map(p -> (p.code() + " " + p.resource()).strip()).toList());
    }

    /** The account, what is asked, and the members that get a volume, in the order in which their volumes get live tags. */
    public static Stream<Arguments> restores() {
        World lost = RestoreGuardsTest.LOST;
        World oneLost = RestoreGuardsTest.SNAPSHOTTED.without(TruthTable.vol("main", "c"));
        World five = RestoreFixture.nodesGone(
                RestoreGuardsTest.ofOneMoment(RestoreFixture.withSet(Worlds.named("five-masters"))));
        World fiveLost = five.without(TruthTable.vol("main", "a-1")).without(TruthTable.vol("main", "b-1"))
                .without(TruthTable.vol("main", "c-1"));
        World old = RestoreFixture.nodesGone(RestoreGuardsTest.ofOneMoment(RestoreFixture.withSet(Worlds.named("kops-1.8"))));
        return Stream.of(
                Arguments.of(lost, "--set s1 --discard-survivors", "main/a main/b"),
                Arguments.of(lost, "--set s1", "main/b"),
                Arguments.of(lost, "--set s1 --discard-survivors --stage all --accept-skew", "main/a main/b main/c"),
                Arguments.of(lost, "--set s1 --discard-survivors --etcd events", "events/a events/b"),
                Arguments.of(fiveLost, "--set s1", "main/a-1"),
                Arguments.of(fiveLost, "--set s1 --discard-survivors", "main/a-1 main/a-2 main/b-1"),
                Arguments.of(old.without(TruthTable.vol("main", "a")).without(TruthTable.vol("main", "b")), "--set s1", "main/a"),
                Arguments.of(oneLost, "--etcd main --member c --empty", "main/c"),
                Arguments.of(RestoreGuardsTest.ofOneMoment(RestoreGuardsTest.TWO_DUPLICATES),
                        "--set s1 --discard-survivors --etcd main --stage quorum", "main/b main/c"),
                Arguments.of(lost.plus(lost.volume(TruthTable.vol("main", "a")).id("vol-0000000000000000d")),
                        "--set s1 --discard-survivors --etcd main --stage quorum", "main/a main/b"),
                Arguments.of(eventsCameBackFromTheSet(lost), "--set s1 --discard-survivors --etcd main", "main/a main/b"),
                Arguments.of(lostAgain(lost), "--set s2 --etcd main", "main/b"),
                Arguments.of(overtaken(lost), "--set s1 --discard-survivors --etcd main", "main/a main/b"));
    }

    /** Main was restored, kops deleted our tags, and the quorum was lost once more. */
    static World lostAgain(World lost) {
        World restored = withoutOurTags(restored(lost, "--set", "s1", "--discard-survivors", "--etcd", "main"));
        World taken = restored.plus(Worlds.set("s2", restored, Instant.now().plusSeconds(7200)));
        return taken.without(taken.volumes().stream().filter(v -> v.tags().getOrDefault("k8s.io/etcd/main", "").startsWith("b/"))
                .findFirst().orElseThrow().id());
    }

    /** A restore from s1, whose volumes a restore from s2 retired. */
    private static World overtaken(World lost) {
        World first = restored(lost, "--set", "s1", "--discard-survivors", "--etcd", "main");
        World taken = first.plus(Worlds.set("s2", first, Instant.now().plusSeconds(7200)));
        return restored(taken, "--set", "s2", "--discard-survivors", "--etcd", "main");
    }

    /** Both etcd clusters were restored, and events was rolled back. */
    public static World rolledBackInPart(World lost) {
        World both = restored(lost, "--set", "s1", "--discard-survivors", "--stage", "all", "--accept-skew");
        Run run = new Run(both);
        run.make(new Rollback(Ledger.of(DecisionsTest.facts(both), C), "s1.1", Set.of("events")).plan().changes(), Map.of());
        return run.now;
    }

    /** Somebody made two volumes of a by hand, from the snapshot of the set. */
    public static World twoOfOneSnapshot(World lost) {
        World.Volume a = lost.volume(TruthTable.vol("main", "a"));
        String snapshot = lost.snapshots().stream().filter(s -> s.volumeId().equals(a.id())).findFirst().orElseThrow().id();
        return lost.withVolume(a.id(), v -> v.fromSnapshot(snapshot)).plus(a.id("vol-0000000000000000d").fromSnapshot(snapshot));
    }

    /** An earlier restore, whose own tags kops has deleted. */
    private static World eventsCameBackFromTheSet(World lost) {
        World back = lost;
        for (World.Snapshot s : lost.snapshots()) {
            if (s.tags().containsValue("events") && back.volumes().stream().anyMatch(v -> v.id().equals(s.volumeId()))) {
                back = back.withVolume(s.volumeId(), v -> v.fromSnapshot(s.id()));
            }
        }
        return back;
    }

    @ParameterizedTest(name = "{1} {2}")
    @MethodSource("restores")
    void after_each_change_no_member_has_two_volumes_and_a_rollback_gives_every_tag_back(
            World before, String words, String made) {
        Asked asked = Asked.of(words.split(" "));
        List<Snapshot> snapshots = List.copyOf(DecisionsTest.facts(before).snapshots().values());
        Decision first = decision(DecisionsTest.facts(before), snapshots, C, asked);
        assertEquals(List.of(), first.refusals);
        Restore restore = first.restore.orElseThrow();
        Run run = new Run(before);
        run.make(restore.plan().changes(), restore.newVolumes());
        List<PlannedChange> changes = restore.plan().changes();
        assertEquals(changes.stream().map(c -> c.resource().isEmpty() ? c.target() : c.resource()).collect(Collectors.toSet()),
                restore.plan().end(DecisionsTest.facts(before)).keySet());
        assertEquals(List.of(made.split(" ")), restore.plan().changes().stream().filter(c -> c.action() == Action.TAG
                && c.reason().equals("RESTORED")).map(c -> c.etcd() + "/" + c.member()).toList());
        long live = before.volumes().stream().mapToLong(RestoreDecisionsTest::liveTags).max().orElseThrow();
        RestoreChecks.made(before, run.now.volumes()).forEach(v -> assertEquals(live, liveTags(v)));

        Facts now = DecisionsTest.facts(run.now);
        Restore again = decision(now, snapshots, C, asked).restore.orElseThrow();
        assertEquals(restore.id(), again.id());
        assertEquals(List.of(), again.plan().open(now), "a rerun has nothing to do");

        Rollback rollback = new Rollback(Ledger.of(now, C), restore.id(), Set.of());
        assertTrue(rollback.isKnown());
        assertEquals(words.contains("--etcd main --stage") ? List.of("DUPLICATE_MEMBER") : List.of(),
                rollback.refusals().stream().map(Problem::code).distinct().toList());
        if (!rollback.refusals().isEmpty()) {
            return;
        }
        run.make(rollback.plan().changes(), Map.of());
        Map<String, Map<String, String>> tags = RestoreChecks.tags(run.now.volumes());
        tags.keySet().retainAll(RestoreChecks.tags(before.volumes()).keySet());
        assertEquals(RestoreChecks.tags(before.volumes()), tags);
        RestoreChecks.made(before, run.now.volumes()).forEach(v -> assertEquals("rolled-back", v.tags().get("etcd-ops/state")));
        assertFalse(new Rollback(Ledger.of(now, "other.tld"), restore.id(), Set.of()).isKnown());
    }

    /** The account after a restore. */
    public static World restored(World before, String... args) {
        Run run = new Run(before);
        run.restore(args);
        return run.now;
    }

    /** The account after each change of a restore, of its rollback, and of the restore that is made after that. */
    public static List<World> midway(World before, String... args) {
        Run run = new Run(before);
        String restore = run.restore(args);
        run.each.addAll(afterwards(run.now));
        Rollback rollback = new Rollback(Ledger.of(DecisionsTest.facts(run.now), C), restore, Set.of());
        if (rollback.refusals().isEmpty()) {
            run.make(rollback.plan().changes(), Map.of());
            run.restore(args);
        }
        return run.each;
    }

    /** The nodes start, kops deletes our tags from live volumes, and etcd-manager gives c a new volume. */
    private static List<World> afterwards(World restored) {
        World served = restored.withInstances(i -> i.state("running")).withVolumes(v -> isMember(v)
                ? v.attachedTo(restored.instances().stream().filter(i -> i.zone().equals(v.zone())).findFirst().orElseThrow()
                        .id(), "/dev/xvdu") : v);
        World cleaned = withoutOurTags(served);
        World.Volume youngest = cleaned.volumes().stream().filter(RestoreDecisionsTest::isMember)
                .max(Comparator.comparing(World.Volume::createdAt)).orElseThrow();
        World replaced = cleaned.plus(youngest.id(Worlds.id("vol", "replaced")).fromSnapshot("")
                .createdAt(youngest.createdAt().plusSeconds(9))
                .detached().zone(Worlds.REGION + "c").tag("Name", "c.etcd-main." + C).tag("k8s.io/etcd/main", "c/a,b,c"));
        World replacedTwice = replaced.plus(youngest.id(Worlds.id("vol", "replaced too")).fromSnapshot("")
                .createdAt(youngest.createdAt().plusSeconds(9)).detached());
        return List.of(served, cleaned, replaced, replacedTwice);
    }

    public static World withoutOurTags(World world) {
        return world.withVolumes(v -> !isMember(v) ? v : v.tags(v.tags().entrySet().stream()
                .filter(tag -> !tag.getKey().startsWith("etcd-ops/")).collect(Collectors.toMap(Map.Entry::getKey,
                        Map.Entry::getValue))));
    }

    private static boolean isMember(World.Volume volume) {
        return volume.tags().keySet().stream().anyMatch(key -> key.startsWith("k8s.io/etcd/"));
    }

    private static long liveTags(World.Volume volume) {
        return volume.tags().keySet().stream().filter(RestoreChecks::isLive).count();
    }

    /** An account in which changes are made one by one, as EC2 would make them. */
    public static final class Run {
        private final World before;
        public World now;
        /** When volumes are made. */
        public Instant at = Instant.now().plusSeconds(600);
        /** Keeps the ids of volumes apart from those that other runs made. */
        public String number = "";
        private final List<World> each = new ArrayList<>();
        private final Map<String, String> made = new TreeMap<>();

        public Run(World before) {
            this.before = before;
            this.now = before;
        }

        /** Gives the name of the restore. */
        String restore(String... args) {
            Facts facts = DecisionsTest.facts(now);
            Restore restore = decision(facts, List.copyOf(facts.snapshots().values()), C, Asked.of(args)).restore.orElseThrow();
            make(restore.plan().changes(), restore.newVolumes());
            return restore.id();
        }

        public void make(List<PlannedChange> changes, Map<String, NewVolume> news) {
            for (PlannedChange change : changes) {
                String id = made.getOrDefault(change.target(), change.resource());
                switch (change.action()) {
                    case CREATE_VOLUME -> create(change.target(), news.get(change.target()));
                    case TAG -> now = now.withVolume(id, v -> tagged(v, change.after()));
                    default -> now = now.withVolume(id, v -> untagged(v, change.before()));
                }
                RestoreChecks.mustHoldBetweenCalls(before, now.volumes(), change.toString());
                each.add(now);
            }
        }

        private void create(String target, NewVolume volume) {
            String name = "made/" + target + volume.tags().get("etcd-ops/run") + number;
            while (has(Worlds.id("vol", name))) { // the client token of an earlier restore of this name
                name += "+";
            }
            String id = Worlds.id("vol", name);
            made.put(target, id);
            at = at.plusMillis(1);
            now = now.plus(World.Volume.gp3(id, volume.spec().zone(), volume.spec().settings().sizeGib(), at)
                    .encryptedWith(volume.spec().kmsKey())
                    .fromSnapshot(volume.spec().snapshot()).tags(volume.tags()));
        }

        private boolean has(String id) {
            return now.volumes().stream().anyMatch(v -> v.id().equals(id));
        }

        private static World.Volume tagged(World.Volume volume, Map<String, String> tags) {
            Map<String, String> all = new TreeMap<>(volume.tags());
            all.putAll(tags);
            return volume.tags(all);
        }

        private static World.Volume untagged(World.Volume volume, Map<String, String> tags) {
            Map<String, String> all = new TreeMap<>(volume.tags());
            tags.forEach(all::remove);
            return volume.tags(all);
        }
    }
}
