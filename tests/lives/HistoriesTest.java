package lives;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import cluster.Content;
import cluster.Facts;
import cluster.Ledger;
import restore.TagFixes;
import cluster.QuorumJudgement;
import cluster.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import practice.World;
import practice.Worlds;
import report.Problem;
import tags.OwnTags;
import tags.ProblemCode;
import restore.Restore;
import restore.Rollback;
import sets.SetProof;
import sets.SnapshotSet;
import cluster.DecisionsTest;
import restore.RestoreDecisionsTest;
import support.RestoreFixture;

/**
 * Whole lives of a cluster: writes, snapshots, losses, restores and rollbacks in any order. The members are what raft makes of
 * the logs on their volumes. Whoever does what the commands say keeps every acknowledged write that is left.
 */
@Tag("ci")
class HistoriesTest {
    private static final String C = Worlds.CLUSTER;
    private static final String MAIN = "k8s.io/etcd/main";
    private static final int FIRST = Integer.parseInt(System.getenv().getOrDefault("FIRST", "0"));
    private static final int LIVES = Integer.parseInt(System.getenv().getOrDefault("LIVES", "40"));

    private record Entry(int term, int id) {
    }

    /** @param commit how many entries the member knows to be committed, which it never gives up */
    private record Log(List<Entry> entries, int commit) implements Comparable<Log> {
        int term() {
            return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).term;
        }

        /** In the order in which raft votes. */
        @Override
        public int compareTo(Log other) {
            return term() != other.term() ? Integer.compare(term(), other.term())
                    : Integer.compare(entries.size(), other.entries.size());
        }

        int common(Log other) {
            int n = 0;
            while (n < Math.min(entries.size(), other.entries.size()) && entries.get(n).equals(other.entries.get(n))) {
                n++;
            }
            return n;
        }
    }

    private static final class Life {
        private final Random random;
        private List<String> members;
        private final List<String> story = new ArrayList<>();
        private final Map<String, Log> volumes = new HashMap<>();
        private final Map<String, Log> snapshots = new HashMap<>();
        private final Set<Entry> acknowledged = new HashSet<>();
        /** By volume, the entry with which its member rejoined on an empty one, and got another id. */
        private final Map<String, Entry> droppedBy = new HashMap<>();
        private World world;
        private Instant now = Instant.parse("2026-03-01T00:00:00Z");
        private Set<String> serving = Set.of();
        /** Acknowledged writes that no restore may cost, though it retires the volumes. */
        private final Set<Entry> kept = new HashSet<>();
        private int term = 1;
        private int ids = 1;
        private int sets;
        private boolean mayBeKilled = true;

        Life(int seed) {
            random = new Random(seed);
            members = seed % 4 == 0 ? List.of("a", "b", "c", "d", "e") : List.of("a", "b", "c");
            world = Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main", "events"), new LinkedHashMap<>(
                    members.stream().collect(Collectors.toMap(m -> m, m -> Worlds.REGION + m))));
            live().values().forEach(v -> volumes.put(v.id(), new Log(List.of(new Entry(1, 0)), 1)));
            start(live().keySet());
            snapshotAll();
        }

        /** By member, its volume. */
        private Map<String, World.Volume> live() {
            Map<String, World.Volume> live = new TreeMap<>();
            world.volumes().stream().filter(v -> v.tags().containsKey(MAIN) && !isLeftOver(v)).forEach(v -> assertTrue(
                    live.put(v.tags().get(MAIN).substring(0, 1), v) == null, () -> "two volumes match one member: " + story));
            return live;
        }

        private boolean isLeftOver(World.Volume v) {
            return !members.contains(v.tags().get(MAIN).substring(0, 1));
        }

        /** Masters are removed. kops writes the new list to the volumes of the others, and leaves those of the removed ones. */
        private void remove() {
            if (serving.size() < members.size() || live().size() < members.size()) {
                return;
            }
            Log newest = members.stream().map(this::log).max(Comparator.naturalOrder()).orElseThrow();
            List<String> left = new ArrayList<>(members);
            while (left.size() > 1 && (left.size() == members.size() || left.size() % 2 == 0 || random.nextBoolean())) {
                left.remove(random.nextInt(left.size()));
            }
            stop();
            members = left;
            String list = String.join(",", left);
            for (World.Volume v : world.volumes()) {
                for (String key : List.of(MAIN, "k8s.io/etcd/events")) {
                    String member = v.tags().getOrDefault(key, "-").substring(0, 1);
                    if (left.contains(member)) {
                        world = world.withVolume(v.id(), volume -> volume.tag(key, member + "/" + list));
                    }
                }
            }
            live().values().forEach(v -> volumes.put(v.id(), newest));
            story.add("only " + left + " are left");
            start(live().keySet());
        }

        private Log log(String member) {
            return volumes.get(live().get(member).id());
        }

        private int quorum() {
            return members.size() / 2 + 1;
        }

        private void keep() {
            live().values().stream().flatMap(v -> volumes.get(v.id()).entries.stream()).filter(acknowledged::contains)
                    .forEach(kept::add);
        }

        /** These members start, and elect whom raft may elect at worst. */
        private void start(Set<String> started) {
            Map<String, World.Volume> live = live();
            keep();
            Set<String> members = new TreeSet<>(started);
            members.removeIf(m -> isDropped(m, started));
            world = world.withInstances(i -> i.state(members.stream().anyMatch(m -> i.zone().endsWith(m)) ? "running"
                    : "terminated"));
            for (String member : members) {
                world = world.withVolume(live.get(member).id(), v -> v.attachedTo(Worlds.instanceId(C, member), "/dev/xvdu"));
            }
            List<String> formed = members.stream().filter(m -> !log(m).entries.isEmpty()).toList(); // a quorum fills the others
            List<String> able = formed.stream().filter(m -> formed.stream().filter(v -> log(v).compareTo(log(m)) <= 0)
                    .count() >= quorum()).toList();
            assertTrue(!able.isEmpty(), () -> members + " elect nobody: " + story);
            Log leader = able.stream().map(this::log).min(Comparator.naturalOrder()).orElseThrow();
            Set<String> joined = members.stream().filter(m -> log(m).common(leader) >= log(m).commit).collect(Collectors.toSet());
            assertTrue(joined.size() >= quorum(), () -> "of " + members + " only " + joined + " join the leader: " + story);
            assertEquals(members, joined, () -> "a member panics: " + story);
            term = Math.max(term, members.stream().mapToInt(m -> log(m).term()).max().orElse(0)) + 1;
            List<Entry> entries = new ArrayList<>(leader.entries);
            entries.add(new Entry(term, ids++));
            members.stream().filter(m -> !formed.contains(m)).forEach(m -> drop(m, entries.get(entries.size() - 1)));
            members.forEach(m -> volumes.put(live.get(m).id(), new Log(List.copyOf(entries), entries.size())));
            serving = new TreeSet<>(members);
            assertTrue(entries.containsAll(kept), () -> "writes are lost: " + story);
            kept.clear();
            acknowledged.retainAll(entries);
        }

        private void drop(String member, Entry rejoined) {
            for (World.Volume v : world.volumes()) {
                if (v.tags().getOrDefault("Name", "").startsWith("retired." + member + ".etcd-main.")) {
                    droppedBy.putIfAbsent(v.id(), rejoined);
                }
            }
        }

        /** Those who know of a member's new id never let its former volume in. */
        private boolean isDropped(String member, Set<String> started) {
            Entry rejoined = droppedBy.get(live().get(member).id());
            return rejoined != null && started.stream().anyMatch(m -> log(m).entries.contains(rejoined));
        }

        /** A member may lag, as long as a quorum has every write. */
        private void write() {
            List<String> members = new ArrayList<>(serving);
            List<Entry> entries = new ArrayList<>(members.stream().map(this::log).max(Comparator.naturalOrder()).orElseThrow()
                    .entries);
            for (int n = random.nextInt(3); n >= 0; n--) {
                entries.add(new Entry(term, ids++));
            }
            acknowledged.addAll(entries);
            while (members.size() > quorum() && random.nextBoolean()) {
                members.remove(random.nextInt(members.size()));
            }
            members.forEach(m -> volumes.put(live().get(m).id(), new Log(List.copyOf(entries),
                    entries.size() - random.nextInt(2))));
        }

        private void snapshotAll() {
            String set = "s" + ++sets;
            World used = world;
            for (World.Volume v : world.volumes()) {
                used = v.tags().containsKey(MAIN) && isLeftOver(v) ? used.without(v.id()) : used;
            }
            World.Snapshot[] taken = Worlds.set(set, used, now);
            Arrays.sort(taken, Comparator.comparing(World.Snapshot::startAt));
            for (World.Snapshot s : taken) {
                snapshots.put(s.id(), volumes.getOrDefault(s.volumeId(), new Log(List.of(), 0)));
                if (!serving.isEmpty() && random.nextBoolean()) {
                    write();
                }
            }
            world = world.plus(taken);
            story.add("snapshot-all " + set);
        }

        private void lose() {
            List<String> members = new ArrayList<>(live().keySet());
            List<String> lost = new ArrayList<>();
            for (int n = 1 + random.nextInt(members.size()); n > 0; n--) {
                lost.add(members.remove(random.nextInt(members.size())));
            }
            lose(lost);
            if (random.nextInt(4) == 0) {
                makeBlank(lost);
            }
        }

        private void lose(List<String> lost) {
            stop();
            lost.forEach(m -> world = world.without(live().get(m).id()));
            kept.clear();
            story.add("lose " + lost);
        }

        /** As kops update does for members without a volume. */
        private void makeBlank(List<String> lost) {
            String all = String.join(",", members);
            for (String member : lost) {
                World.Volume volume = World.Volume.gp3(Worlds.id("vol", "blank/" + now + member), Worlds.REGION + member, 20, now)
                        .tags(Map.of("KubernetesCluster", C, "kubernetes.io/cluster/" + C, "owned", "k8s.io/role/master", "1",
                                "k8s.io/role/control-plane", "1", "Name", member + ".etcd-main." + C, MAIN, member + "/" + all));
                world = world.plus(volume);
                volumes.put(volume.id(), new Log(List.of(), 0));
            }
            story.add("kops update makes " + lost);
        }

        private void stop() {
            serving = Set.of();
            world = RestoreFixture.nodesGone(world);
        }

        private RestoreDecisionsTest.Decision decide(String... args) {
            Facts facts = facts(List.of(args).contains("--inspect"));
            return RestoreDecisionsTest.decision(facts, List.copyOf(facts.snapshots().values()), C,
                    RestoreDecisionsTest.Asked.of(args), this::proof);
        }

        /** The newest log first, and no member without one. */
        private SetProof proof(SnapshotSet set) {
            Map<String, Log> logs = new HashMap<>();
            set.parts().forEach(p -> logs.put(p.snapshot().id(), snapshots.get(p.snapshot().id())));
            List<String> newest = logs.keySet().stream().filter(id -> !logs.get(id).entries.isEmpty())
                    .sorted(Comparator.comparing(logs::get, Comparator.reverseOrder())).toList();
            return new SetProof(true, newest, logs.keySet().stream().filter(id -> !newest.contains(id)).collect(
                    Collectors.toMap(id -> id, id -> Problem.error(ProblemCode.NO_FILE_SYSTEM, id, ""))), "1");
        }

        private Facts facts(boolean areRead) {
            Facts facts = DecisionsTest.facts(world);
            return areRead ? facts.withContents(live().values().stream().collect(Collectors.toMap(World.Volume::id,
                    v -> volumes.get(v.id()).entries.isEmpty() ? new Content(Content.Kind.BLANK, "")
                            : new Content(Content.Kind.SOUND, "1")))) : facts;
        }

        /** Does what a command line says. Gives what it refuses. */
        private Optional<Restore> restore(String... args) {
            RestoreDecisionsTest.Decision decision = decide(args);
            List<String> refusals = decision.refusals().stream().map(Problem::code).distinct().toList();
            story.add("restore-volume " + String.join(" ", args) + " " + refusals);
            if (refusals.contains("SURVIVOR_UNCLEAR") && !List.of(args).contains("--inspect")) {
                return restore(RestoreFixture.with(args, "--inspect"));
            }
            if (refusals.contains("DISCARD_BEGUN")) {
                String begun = decision.refusals().stream().filter(p -> p.code().equals("DISCARD_BEGUN")).findFirst()
                        .orElseThrow().resource();
                return rollBack(begun) ? restore(args)
                        : restore("--set", OwnTags.sourceOf(begun), "--etcd", "main", "--discard-survivors");
            }
            if (!refusals.isEmpty()) {
                return Optional.empty();
            }
            if (!List.of(args).contains("--discard-survivors")) {
                keep();
            }
            if (List.of(args).contains("--discard-survivors")) {
                acknowledged.clear(); // as asked for
                kept.clear();
            }
            Restore restore = decision.restore().orElseThrow();
            if (!members.containsAll(restore.newVolumes().keySet().stream().map(name -> name.replaceAll(".*/", "")).toList())) {
                // Who gives everything up reads in the spec who the members are, and leaves a set of others alone.
                assertTrue(List.of(args).contains("--discard-survivors"), () -> "brings removed members back: " + story);
                return Optional.empty();
            }
            List<cluster.PlannedChange> open = restore.plan().open(DecisionsTest.facts(world));
            if (!open.isEmpty() && mayBeKilled && random.nextInt(8) == 0) {
                int made = random.nextInt(open.size());
                make(open.subList(0, made), restore.newVolumes());
                story.add("killed after " + made + " of " + open.size() + " changes");
                return random.nextBoolean() ? restore(args) : Optional.empty();
            }
            make(open, restore.newVolumes());
            return Optional.of(restore);
        }

        private void make(List<cluster.PlannedChange> changes, Map<String, Restore.NewVolume> news) {
            World original = world; // of a volume that a restore made, no more than its data must be kept
            for (World.Volume v : world.volumes()) {
                original = v.snapshotId().isEmpty() ? original : original.without(v.id());
            }
            RestoreDecisionsTest.Run run = new RestoreDecisionsTest.Run(original);
            run.now = world;
            run.at = now;
            run.number = now.toString();
            run.make(changes, news);
            Set<String> before = world.volumes().stream().map(World.Volume::id).collect(Collectors.toSet());
            world = run.now;
            world.volumes().stream().filter(v -> !before.contains(v.id())).forEach(v -> volumes.put(v.id(),
                    snapshots.getOrDefault(v.snapshotId(), new Log(List.of(), 0))));
        }

        /** The newest quorum first, then the rest. */
        private void recover(String... args) {
            Optional<Restore> restore = restore(args);
            if (restore.isEmpty()) {
                return;
            }
            Set<String> first = restore.get().startOrder().stream().map(p -> p.summary().replaceAll(
                    "\\S+: (.*) must elect a leader.*", "$1")).flatMap(names -> List.of(names.split(" and ")).stream())
                    .collect(Collectors.toCollection(TreeSet::new));
            start(first.isEmpty() ? live().keySet() : first);
            write();
            if (restore.get().leavesRest()) {
                now = now.plusSeconds(600);
                restore(RestoreFixture.with(args, "--stage", "rest"));
                start(live().keySet());
            }
        }

        void live(int seed) {
            for (int n = 0; n < 25; n++) {
                step();
                if (seed % 3 == 1 && n % 8 == 7) {
                    remove();
                }
            }
        }

        void step() {
            now = now.plusSeconds(3600);
            if (serving.isEmpty() && isFixed()) {
                return;
            }
            Verdict verdict = QuorumJudgement.judge(DecisionsTest.facts(world), C, Optional.empty(), Set.of("main")).get(0)
                    .verdict();
            boolean isBlank = live().keySet().stream().filter(m -> !log(m).entries.isEmpty()).count() < quorum();
            if (serving.isEmpty() && (verdict == Verdict.HEALTHY || verdict == Verdict.DEGRADED) && isBlank) {
                // A rollback brought blank volumes back, and the snapshots are gone that told when their members had data.
                recover("--set", "s" + sets, "--etcd", "main", "--discard-survivors");
                return;
            }
            if (serving.isEmpty() && (verdict == Verdict.HEALTHY || verdict == Verdict.DEGRADED)) {
                story.add("start " + live().keySet());
                start(live().keySet());
                return;
            }
            if (serving.isEmpty()) {
                Optional<String> set = decide("--etcd", "main").restore().map(r -> r.id().replaceAll("\\.\\d+$", ""));
                set.ifPresentOrElse(proposed -> recover("--set", proposed, "--etcd", "main"),
                        () -> recover("--set", "s" + sets, "--etcd", "main", "--discard-survivors"));
                return;
            }
            switch (random.nextInt(11)) {
                case 0, 1 -> write();
                case 2 -> {
                    // A set that lacks a member does not tell which volume the member had then.
                    if (live().size() == members.size()) {
                        snapshotAll();
                    }
                }
                case 3 -> lose();
                case 4 -> {
                    stop();
                    recover("--set", "s" + (1 + random.nextInt(sets)), "--etcd", "main", "--discard-survivors");
                }
                case 5 -> rollBack();
                case 6 -> {
                    world = RestoreDecisionsTest.withoutOurTags(world);
                    story.add("kops update");
                }
                case 7 -> damage();
                case 8 -> cleanUp();
                case 9 -> duplicate();
                default -> rejoin();
            }
        }

        /** Somebody deletes volumes that no node finds, and an old set. */
        private void cleanUp() {
            List<World.Volume> unused = world.volumes().stream().filter(v -> !v.tags().containsKey(MAIN))
                    .filter(v -> v.tags().getOrDefault("Name", "").matches("(retired|inert)\\..*main.*"))
                    .filter(v -> world.snapshots().stream().noneMatch(s -> s.volumeId().equals(v.id()))).toList();
            unused.stream().filter(v -> random.nextBoolean()).forEach(v -> world = world.without(v.id()));
            String set = "s" + (1 + random.nextInt(sets));
            if (!set.equals("s" + sets)) {
                world.snapshots().stream().filter(s -> set.equals(s.tags().get("etcd-ops/set")))
                        .forEach(s -> world = world.withoutSnapshot(s.id()));
            }
            story.add("clean up, and delete " + set);
        }

        /** Somebody makes another volume of a member by hand. Nothing tells which one is right, so both stay as they are. */
        private void duplicate() {
            World before = world;
            stop();
            World.Volume volume = List.copyOf(live().values()).get(random.nextInt(live().size()));
            List<String> sources = new ArrayList<>(List.of("", volume.snapshotId()));
            world.snapshots().stream().filter(s -> s.volumeId().equals(volume.id())).forEach(s -> sources.add(s.id()));
            World.Volume twin = volume.id(Worlds.id("vol", (random.nextBoolean() ? "a" : "b") + now)).createdAt(now)
                    .fromSnapshot(sources.get(random.nextInt(sources.size())));
            List<World.Volume> others = live().values().stream().filter(v -> !v.equals(volume) && random.nextBoolean()).toList();
            others.forEach(v -> world = world.without(v.id()));
            world = world.plus(twin);
            for (int set = 1; set <= sets; set++) {
                RestoreDecisionsTest.Decision decision = decide("--set", "s" + set, "--etcd", "main");
                int of = set;
                assertTrue(decision.restore().isEmpty() || !decision.refusals().isEmpty() || decision.restore().get().plan()
                        .open(DecisionsTest.facts(world)).isEmpty(), () -> "restores s" + of + " beside " + twin + ": " + story);
            }
            world = before;
        }

        /** Somebody deletes tags of volumes, and the nodes restart. */
        private void damage() {
            stop();
            for (World.Volume v : world.volumes()) {
                if (random.nextInt(3) == 0 && v.tags().containsKey(MAIN)) {
                    String key = List.of(MAIN, "Name", "k8s.io/role/control-plane", "kubernetes.io/cluster/" + C)
                            .get(random.nextInt(4));
                    world = world.withVolume(v.id(), volume -> volume.untag(key));
                    story.add("untag " + v.tags().get(MAIN) + " " + key);
                }
            }
        }

        /** Whether fix-tags has something to do, and does it. */
        private boolean isFixed() {
            Facts facts = DecisionsTest.facts(world);
            TagFixes fixes = TagFixes.of(facts, C, Optional.empty(), Set.of("main"), Optional.empty());
            List<String> refusals = fixes.refusals().stream().map(Problem::code).distinct().toList();
            if (fixes.plan().changes().isEmpty() || !refusals.isEmpty()) {
                return false;
            }
            make(fixes.plan().changes(), Map.of());
            story.add("fix-tags []");
            return true;
        }

        /** The member without a volume gets an empty one. */
        private void rejoin() {
            Set<String> lost = new TreeSet<>(members);
            lost.removeAll(serving);
            if (!lost.isEmpty() && restore("--etcd", "main", "--member", lost.iterator().next(), "--empty").isPresent()) {
                start(live().keySet());
            }
        }

        private void rollBack() {
            stop();
            List<String> standing = List.copyOf(Ledger.of(DecisionsTest.facts(world), C).restores().standing());
            if (!standing.isEmpty()) {
                rollBack(standing.get(random.nextInt(standing.size())));
            }
        }

        private boolean rollBack(String restore) {
            Rollback rollback = new Rollback(Ledger.of(DecisionsTest.facts(world), C), restore, Set.of());
            List<String> refusals = rollback.refusals().stream().map(Problem::code).distinct().toList();
            story.add("rollback " + restore + " " + refusals);
            if (refusals.isEmpty()) {
                kept.clear(); // what was written since is given up
                make(rollback.plan().open(DecisionsTest.facts(world)), Map.of());
            }
            return refusals.isEmpty();
        }

        /** One step of a life that is written down. */
        private void does(String what) {
            now = now.plusSeconds(3600);
            String[] words = what.split(" ");
            String of = words[words.length - 1];
            switch (words[0]) {
                case "take" -> snapshotAll();
                case "lose" -> lose(List.of(of.split(",")));
                case "blank" -> makeBlank(List.of(of.split(",")));
                case "start" -> start(live().keySet());
                case "replace" -> {
                    lose(List.of(of));
                    start(live().keySet());
                    rejoin();
                }
                case "restore" -> recover("--set", of, "--etcd", "main");
                case "return" -> {
                    stop();
                    recover("--set", of, "--etcd", "main", "--discard-survivors");
                }
                case "rollback" -> {
                    stop();
                    rollBack(of);
                }
                case "delete" -> world.volumes().stream().filter(v -> v.tags().getOrDefault("Name", "").startsWith(of))
                        .forEach(v -> world = world.without(v.id()));
                default -> throw new IllegalArgumentException(what);
            }
        }
    }

    /** The account after a life of this seed, as it happens to be then. */
    static World accountAfter(int seed, int steps) {
        Life life = new Life(seed);
        for (int n = 0; n < steps; n++) {
            life.step();
        }
        return life.world;
    }

    @Test
    void whoever_follows_the_commands_keeps_every_write_that_is_left() {
        AtomicInteger restored = new AtomicInteger();
        AtomicInteger refused = new AtomicInteger();
        List<String> lost = IntStream.range(FIRST, FIRST + LIVES).parallel().mapToObj(seed -> {
            Life life = new Life(seed);
            try {
                life.live(seed);
                return "";
            } catch (AssertionError wrong) {
                return seed + ": " + wrong.getMessage();
            } finally {
                restored.addAndGet((int) life.story.stream().filter(what -> what.endsWith(" []")).count());
                refused.addAndGet((int) life.story.stream().filter(what -> what.matches(".* \\[[A-Z].*")).count());
            }
        }).filter(wrong -> !wrong.isEmpty()).toList();
        System.err.println(LIVES + " lives: " + restored + " restores and rollbacks, " + refused + " refused");
        assertEquals("", lost.stream().limit(10).collect(Collectors.joining("\n")));
    }

    /** What only the long run has found. A life asserts its claims as it goes. */
    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', value = {
        "1449 | a half retired volume came from the set that is restored",
        "2802 | a rollback brings one old volume back to a quorum that went on",
        "4240 | members were removed twice, and the last one is lost",
        "15471 | a member is back on the volume that it had before it rejoined"})
    void a_rare_history_keeps_every_write(int seed, String what) {
        new Life(seed).live(seed);
    }

    /**
     * The life of a cluster of a, b and c, and what the last restore says. To {@code return} is to go back in time on
     * purpose. {@code replace} lets the member in on an empty volume.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "lose b,c; restore s1 | []",
        "take s2; lose b,c; restore s1 | []",
        "replace a; lose b,c; restore s1 | []",
        "lose b,c; blank b,c; restore s1 | []",
        "replace a; take s2; lose b,c; restore s2 | []",
        "replace a; take s2; lose b,c; restore s1 | []",
        // The members went back behind s2, and went on from s1.
        "take s2; return s1; lose b,c; restore s2 | [GIVEN_UP, FEWER_THAN_QUORUM]",
        "take s2; return s1; lose b,c; restore s1 | []",
        "take s2; return s1; replace a; take s3; lose b,c; restore s2 | [GIVEN_UP, FEWER_THAN_QUORUM]",
        "take s2; return s1; replace a; take s3; lose b,c; restore s1 | []",
        "take s2; return s1; replace a; take s3; lose b,c; restore s3 | []",
        "take s2; return s2; return s1; replace a; take s3; lose b,c; restore s2 | [GIVEN_UP, FEWER_THAN_QUORUM]",
        "take s2; return s1; replace a; take s3; lose b; restore s2 | [NOTHING_LOST]",
        // Only volumes that nobody uses any more tell of it.
        "take s2; return s1; delete retired; replace a; rollback s1.1; restore s2 | [GIVEN_UP, FEWER_THAN_QUORUM]",
        "take s2; return s1; delete retired; replace a; rollback s1.1; restore s1 | []",
        "take s2; return s2; delete retired; replace a; rollback s2.1; restore s2 | []",
        "take s2; return s2; delete retired; replace a; rollback s2.1; restore s1 | []",
        "take s2; return s1; replace a; take s3; delete retired; lose b,c; restore s3 | []",
        // What was written after the restore was given up with it.
        "return s1; take s2; rollback s1.1; start; replace a; take s3; lose b,c; restore s2 | [GIVEN_UP, FEWER_THAN_QUORUM]",
        "return s1; take s2; rollback s1.1; start; replace a; take s3; lose b,c; restore s3 | []",
        "return s1; take s2; rollback s1.1; start; replace a; take s3; lose b,c; restore s1 | []"})
    void a_set_joins_the_members_that_went_on_from_it(String life, String says) {
        Life lived = new Life(1);
        lived.mayBeKilled = false;
        List<String> steps = List.of(life.split("; "));
        steps.subList(0, steps.size() - 1).forEach(lived::does);
        int told = lived.story.size();
        lived.does(steps.get(steps.size() - 1));
        List<String> said = lived.story.subList(told, lived.story.size()).stream().filter(what -> !what.contains("rest [")
                && !what.contains("rest --inspect [")).toList();
        assertEquals(says, said.get(said.size() - 1).replaceAll(".* (?=\\[)", ""), lived.story::toString);
    }
}
