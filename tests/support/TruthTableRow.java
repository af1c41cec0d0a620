package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import account.Volume;
import cluster.VolumeHealth;
import output.StatusSection;
import tools.jackson.databind.JsonNode;
import cluster.Facts;
import restore.TagFixes;
import cluster.EtcdCluster;
import cluster.QuorumJudgement;
import tags.Reason;
import cluster.Verdict;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;
import report.Problem;
import tags.Generation;

/**
 * One row of the truth table: what the account holds, what verify-quorum-volumes must answer, and what fix-tags must do.
 * A row that leaves one of the three open fails.
 */
public final class TruthTableRow {
    /**
     * What fix-tags --yes must do with the row.
     *
     * @param calls how many calls change the account
     * @param code  the problem that a refusal names first; empty when nothing is refused
     */
    public record Fix(String outcome, int exits, int calls, String code) {
        public boolean isDone() {
            return outcome.equals("done");
        }

        boolean isUnchanged() {
            return outcome.equals("unchanged");
        }

        public boolean isRefused() {
            return outcome.equals("refused");
        }
    }

    private final String name;
    private World world;
    private Verdict main;
    private Verdict events;
    private boolean isMainOnly;
    private Integer exits;
    private List<String> says;
    private List<String> args = List.of();
    private boolean isOneClusterAsked;
    private boolean isOnlyInPracticeCloud;
    private Settings settings = Settings.defaults();
    /** The state of volumes that are impaired and of keys that cannot be used. */
    private final Map<String, String> troubles = new TreeMap<>();
    /** What the decisions are told of the backup store. */
    private Map<String, Instant> served = Map.of();
    private Fix fix;

    TruthTableRow(String name, World world) {
        this.name = name;
        this.world = world;
    }

    /** What the decisions alone say, without a command and without a call. */
    public void checkDecisions(Facts facts) {
        checkJudgement(facts);
        checkFix(facts);
    }

    private Optional<Generation> asked() {
        return args.isEmpty() ? Optional.empty() : Optional.of(Generation.ofKopsVersion(args.get(1)));
    }

    /** What verify-quorum-volumes must answer. */
    public void checkJudgement(Facts ofEc2) {
        Facts facts = withStates(ofEc2);
        List<EtcdCluster> all = QuorumJudgement.judge(facts, TruthTable.C, asked(), Set.of());
        Map<String, EtcdCluster> judged = all.stream().collect(Collectors.toMap(EtcdCluster::etcd, e -> e));
        assertEquals(main, judged.get("main").verdict(), name);
        assertEquals(isMainOnly ? null : events, judged.containsKey("events") ? judged.get("events").verdict() : null, name);
        assertEquals(says, said(judged.get("main")), name);
        assertTrue(events != Verdict.HEALTHY || said(judged.get("events")).isEmpty(), name);
        Verdict worst = all.stream().map(EtcdCluster::verdict).max(Comparator.naturalOrder()).orElseThrow();
        assertEquals(exits, StatusSection.outcomeOf(worst).exitCode(), name);
        List<String> codes = AllFindings.of(all, Set.of(), facts).stream().map(Problem::code).toList();
        assertTrue(codes.containsAll(reasons()), name + codes);
    }

    /** What fix-tags must do. */
    public void checkFix(Facts facts) {
        if (!QuorumJudgement.clusters(facts).contains(TruthTable.C)) {
            return; // fix-tags asks nothing more then
        }
        TagFixes fixes = fixes(facts);
        List<String> refusals = fixes.refusals().stream().map(Problem::code).toList();
        assertEquals(fix().code(), refusals.isEmpty() ? "" : refusals.get(0), name + refusals);
        if (refusals.isEmpty()) {
            assertEquals(fix.calls(), fixes.plan().changes().size(), name);
        }
        if (fix.isDone()) {
            assertTrue(fixes.after().stream().allMatch(e -> e.verdict() == Verdict.HEALTHY), name);
        }
    }

    /** What fix-tags plans in this account. */
    public TagFixes fixes(Facts facts) {
        return TagFixes.of(facts, TruthTable.C, asked(), Set.of(), Optional.empty());
    }

    /** What a command shows in this row, and perhaps in no other. */
    List<String> kinds() {
        List<String> kinds = new ArrayList<>(List.of("main " + main, "events " + events, "exits " + exits, "args " + args,
                "state of " + troubles.values(), "fix " + fix().outcome() + fix().code(), "served " + !served.isEmpty()));
        says.forEach(said -> kinds.add(said.replaceAll("^\\S+|:[^,]*/[^,]*", "")));
        return kinds;
    }

    private List<String> reasons() {
        return says.stream().flatMap(s -> Stream.of(s.split(": ", 2)[1].split(", "))).toList();
    }

    /** Everything that the decisions say, see {@link DecisionsAsText}. */
    public List<String> decisions(Facts facts) {
        return DecisionsAsText.ofAccount(withStates(facts),
                asked());
    }

    /** The verdict about main. */
    TruthTableRow main(Verdict verdict) {
        main = verdict;
        return this;
    }

    /** The verdict about events. */
    TruthTableRow events(Verdict verdict) {
        events = verdict;
        return this;
    }

    /** The report names no etcd cluster events. */
    TruthTableRow noEvents() {
        isMainOnly = true;
        return this;
    }

    /** The exit code of verify-quorum-volumes. */
    TruthTableRow exits(int code) {
        exits = code;
        return this;
    }

    /**
     * All that speaks against the members of main, as {@code c: REASON, REASON}. {@code c out: } means that the member does not
     * count. {@code beside: } stands for a near miss.
     */
    TruthTableRow says(String... all) {
        says = List.of(all);
        return this;
    }

    /** Main shows no reason at all. */
    TruthTableRow saysNothing() {
        return says();
    }

    private static List<String> said(EtcdCluster etcd) {
        return Stream.concat(etcd.members().stream().filter(m -> !m.counted() || !m.reasons().isEmpty())
                        .map(m -> said(m.name(), m.counted(), m.reasons().stream().map(Reason::toString))),
                etcd.nearMisses().stream().map(c -> said("beside", true, c.reasons().stream().map(Reason::toString)))).toList();
    }

    /** The same of a report. */
    private static List<String> said(JsonNode etcd) {
        List<String> said = new ArrayList<>();
        for (JsonNode member : etcd.get("members")) {
            if (!member.get("counted").asBoolean() || !member.get("reasons").isEmpty()) {
                said.add(said(member.get("member").asString(), member.get("counted").asBoolean(), texts(member.get("reasons"))));
            }
        }
        etcd.get("near_misses").forEach(near -> said.add(said("beside", true, texts(near.get("reasons")))));
        return said;
    }

    private static String said(String of, boolean isCounted, Stream<String> reasons) {
        return of + (isCounted ? ": " : " out: ") + reasons.collect(Collectors.joining(", "));
    }

    private static Stream<String> texts(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false).map(JsonNode::asString);
    }

    /** Options that both commands get. */
    TruthTableRow args(String... options) {
        args = List.of(options);
        return this;
    }

    /** verify-quorum-volumes is asked about this cluster alone. fix-tags always is. */
    TruthTableRow askedAboutOneCluster() {
        isOneClusterAsked = true;
        return this;
    }

    /** The row needs times, states or keys that moto cannot be told. */
    TruthTableRow onlyInPracticeCloud() {
        isOnlyInPracticeCloud = true;
        return this;
    }

    private Facts withStates(Facts ofEc2) {
        Map<String, String> ofKeys = new TreeMap<>(troubles);
        Facts facts = ofEc2.withServed(served);
        for (Volume volume : ofEc2.volumes()) {
            if (ofKeys.remove(volume.id()) != null) {
                facts = facts.withSign(volume.id(), VolumeHealth.IO_DISABLED);
            }
        }
        return facts.withTroubles(ofKeys);
    }

    /** EC2 calls the volume impaired. moto knows no such state. */
    TruthTableRow impaired(String volume) {
        settings = settings.impaired(volume);
        troubles.put(volume, "impaired");
        return onlyInPracticeCloud();
    }

    /** The key that Worlds gives to volumes is in this state. moto's volumes have another key. */
    TruthTableRow keyState(String state) {
        settings = settings.keyState(Worlds.kmsKey(Worlds.REGION), state);
        troubles.put(Worlds.kmsKey(Worlds.REGION), state);
        return onlyInPracticeCloud();
    }

    /** The newest backup of main is of this time, and verify-quorum-volumes is told where the backups are. */
    TruthTableRow backedUp(Instant at) {
        world = world.plus(new World.StoredObject(StateStore.URL.substring("s3://".length()), TruthTable.C
                + "/backups/etcd/main/" + at + "-000002/_etcd_backup.meta", "{}", at));
        served = Map.of("main", at);
        return onlyInPracticeCloud();
    }

    /** fix-tags makes the account sound with this many calls. */
    TruthTableRow fixedBy(int calls) {
        fix = new Fix("done", 0, calls, "");
        return this;
    }

    /** Nothing is wrong, or nothing that tags can fix: the volume is gone, in another place, or may be blank. */
    TruthTableRow unchangedByFixTags() {
        fix = new Fix("unchanged", 0, 0, "");
        return this;
    }

    /** fix-tags changes nothing and names this problem first. */
    TruthTableRow fixRefused(String code) {
        fix = new Fix("refused", 20, 0, code);
        return this;
    }

    public String name() {
        return name;
    }

    public World world() {
        return world;
    }

    /** How the practice cloud of the row behaves. */
    public Settings settings() {
        return settings;
    }

    public boolean isOnlyInPracticeCloud() {
        return isOnlyInPracticeCloud;
    }

    public boolean hasFix() {
        return fix != null;
    }

    public Fix fix() {
        assertNotNull(fix, name + ": the row does not say what fix-tags must do");
        return fix;
    }

    public String[] args() {
        return args.toArray(String[]::new);
    }

    /** Asks verify-quorum-volumes and compares its answer with the row. */
    public void check(Harness harness) {
        Stream<String> cluster = isOneClusterAsked ? Stream.of("--cluster", TruthTable.C) : Stream.empty();
        Stream<String> store = served.isEmpty() ? Stream.empty() : Stream.of("--state-store", StateStore.URL);
        Harness.Ran ran = harness.verify(Stream.of(cluster, args.stream(), store).flatMap(s -> s).toArray(String[]::new));
        String shown = name + "\n" + ran.err() + ran.out();
        assertNotNull(main, name + ": the row gives no verdict about main");
        assertEquals(main.word(), ran.etcd("main").get("verdict").asString(), shown);
        if (isMainOnly) {
            assertFalse(ran.texts("etcd_clusters", "etcd").contains("events"), shown);
        } else {
            assertNotNull(events, name + ": the row gives no verdict about events");
            assertEquals(events.word(), ran.etcd("events").get("verdict").asString(), shown);
        }
        assertNotNull(says, name + ": the row does not say which reason main shows");
        assertEquals(says, said(ran.etcd("main")), shown);
        assertTrue(ran.texts("problems", "code").containsAll(reasons()), shown);
        assertNotNull(exits, name + ": the row gives no exit code");
        assertEquals(exits, ran.code(), shown);
    }

    /** What a report of tests shows. */
    @Override
    public String toString() {
        return name;
    }
}
