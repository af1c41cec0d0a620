package steps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cluster.Content;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.Findings;
import cluster.Generation;
import cluster.Instance;
import cluster.LiveTags;
import cluster.Membership;
import cluster.OwnTags;
import cluster.Problem;
import cluster.QuorumJudgement;
import cluster.Snapshot;
import cluster.Volume;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import restore.Proposals;

import sets.SetProof;
import sets.SnapshotPlan;
import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTags;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Rules of the next step that keep writes, and that few random lives come near. */
class RecoveryPlannerTest {
    private static final String CLUSTER = "k8s.mycompany.tld";
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final Content BLANK = new Content(Content.Kind.BLANK, "");

    private final Map<String, Volume> volumes = new TreeMap<>();
    private final Map<String, Instance> nodes = new HashMap<>();
    private final Map<String, Snapshot> snapshots = new HashMap<>();
    private final Map<String, Content> contents = new HashMap<>();

    private boolean isOneZone;

    @Test
    void the_member_with_the_oldest_data_starts_last() {
        restoreAll();
        MEMBERS.forEach(this::node);
        assertEquals(List.of("start_quorum i-b i-c", "start_all i-a i-b i-c"), way());
    }

    @Test
    void a_quorum_that_has_its_nodes_waits_for_no_other_node() {
        MEMBERS.forEach(member -> add(volume("main", member, "", 900)));
        node("a");
        node("b");
        assertEquals(List.of("start_quorum i-a i-b", "start_nodes zone-c"), way());
    }

    @Test
    void a_restore_names_the_other_volume_that_was_saved_together_with_its_own() {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        String twin = save(volume("main", "a", "", 700), "a", "other", 600);
        Facts facts = new Facts(List.of(), nodes, snapshots);
        List<SnapshotSet> sets = SnapshotSets.withOtherTools(CLUSTER, facts, Optional.empty());
        List<Problem> said = new Proposals(facts, CLUSTER, sets).givenUp("daily");
        assertEquals(List.of(twin), said.stream().map(Problem::resource).toList());
    }

    @Test
    void a_restore_names_both_snapshots_that_its_set_has_of_one_member() {
        save(volume("main", "b", "", 900), "b", "daily", 600);
        save(volume("main", "c", "", 900), "c", "daily", 600);
        String one = save(volume("main", "a", "", 900), "a", "daily", 600);
        String other = save(volume("main", "a", "", 700), "a", "daily", 600);
        Facts facts = new Facts(List.of(), nodes, snapshots);
        List<SnapshotSet> sets = SnapshotSets.withOtherTools(CLUSTER, facts, Optional.empty());
        List<Problem> said = new Proposals(facts, CLUSTER, sets).givenUp("daily");
        assertEquals(Set.of(one, other), Set.copyOf(said.stream().map(Problem::resource).toList()));
    }

    @Test
    void a_restore_names_the_newer_volume_of_a_member_that_was_removed() {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        Volume left = add(volume("main", "a", "", 300));
        Optional<Membership> its = Optional.of(new Membership("main", "a"));
        contents.put(left.id(), new Content(Content.Kind.SOUND, "1", its, List.of("b", "c"), 2, 9));
        MEMBERS.forEach(this::node);
        Facts facts = new Facts(List.of(left), nodes, snapshots).withContents(contents);
        List<SnapshotSet> sets = SnapshotSets.withOtherTools(CLUSTER, facts, Optional.empty());
        List<Problem> said = new Proposals(facts, CLUSTER, sets).givenUp("daily");
        assertEquals(List.of(left.id()), said.stream().map(Problem::resource).toList());
    }

    @Test
    void a_snapshot_without_tags_is_named_that_has_the_data_of_a_volume_in_error() {
        MEMBERS.forEach(member -> add(volume("main", member, "", 900)));
        Volume broken =
                new Volume(
                        "vol-broken",
                        "error",
                        zone("a"),
                        ago(500),
                        20,
                        "gp3",
                        3000,
                        125,
                        false,
                        "",
                        "",
                        List.of(),
                        tags("main", "a"));
        add(broken);
        snapshots.put(
                "snap-x",
                new Snapshot(
                        "snap-x",
                        broken.id(),
                        "completed",
                        100,
                        ago(100),
                        20,
                        false,
                        "",
                        "standard",
                        "1",
                        Map.of()));
        Facts facts = new Facts(List.copyOf(volumes.values()), nodes, snapshots);
        List<Problem> said =
                Findings.of(
                        QuorumJudgement.judge(facts, CLUSTER, Optional.empty(), Set.of()),
                        Set.of(),
                        facts);
        assertTrue(
                said.stream().anyMatch(problem -> problem.resource().equals("snap-x")),
                said::toString);
    }

    @Test
    void no_node_starts_that_could_take_the_oldest_data() {
        isOneZone = true;
        restoreAll();
        MEMBERS.forEach(this::node);
        assertEquals(
                List.of(
                        "snapshot-all --cluster " + CLUSTER,
                        "verify-quorum-volumes --cluster " + CLUSTER + " --inspect"),
                way());
    }

    @ParameterizedTest
    @CsvSource({"10,20,20,0,true", "10,19,20,0,false", "10,20,20,61,false"})
    void all_start_together_where_current_logs_show_that_every_quorum_has_every_write(
            long a, long b, long c, int minutesOld, boolean startTogether) {
        restoreAll();
        MEMBERS.forEach(this::node);
        Map<String, Long> logs = Map.of("a", a, "b", b, "c", c);
        for (Volume volume : volumes.values()) {
            String member = Membership.claimed(volume, "main").orElseThrow();
            Snapshot read = snapshots.get(save(volume, member, "now", minutesOld));
            Facts none = new Facts(List.of(), Map.of(), Map.of());
            contents.put(
                    volume.id(),
                    log(member, logs.get(member)).of(volume, read, none, NOW).orElseThrow());
        }
        assertEquals(startTogether, way().get(0).equals("start_all i-a i-b i-c"), way()::toString);
    }

    @Test
    void no_node_is_launched_for_events_that_would_start_main_too_early() {
        restoreAll();
        MEMBERS.forEach(member -> add(volume("events", member, "", 900)));
        assertEquals(List.of("start_nodes zone-b zone-c", "start_nodes zone-a"), way());
    }

    @Test
    void a_blank_member_is_not_stopped_beside_a_quorum_that_may_fill_it() {
        for (String member : List.of("a", "b")) {
            add(held(volume("main", member, "", 900), member));
            add(volume("main", member, "snap-unknown", 800));
        }
        add(volume("main", "c", "", 900));
        contents.put(add(held(volume("main", "c", "", 50), "c")).id(), BLANK);
        assertFalse(way().toString().contains("stop_etcd"), way()::toString);
    }

    /** A restore from S3 may have filled them between their snapshots and the stop of etcd. */
    @Test
    void blank_volumes_are_given_up_only_after_a_snapshot_at_rest() {
        for (String member : MEMBERS) {
            save(volume("main", member, "", 900), member, "daily", 600);
            Volume blank = add(volume("main", member, "", 50));
            save(held(blank, member), member, "before-stop", 10);
            contents.put(blank.id(), BLANK);
        }
        assertEquals("snapshot-all --cluster " + CLUSTER, way().get(0));
        MEMBERS.forEach(member -> save(volume("main", member, "", 50), member, "after-stop", 1));
        assertTrue(way().get(0).contains("--set daily"), way()::toString);
    }

    @Test
    void no_tag_gives_an_old_copy_its_quorum() {
        Volume original = volume("main", "a", "", 900);
        add(without(original, LiveTags.NAME, LiveTags.ROLE_CONTROL_PLANE));
        add(held(volume("main", "a", original.id(), 800), "a"));
        add(without(volume("main", "b", "", 900), LiveTags.ROLE_CONTROL_PLANE));
        assertFalse(way().contains("fix-tags --cluster " + CLUSTER), way()::toString);
    }

    @Test
    void a_copy_that_went_on_keeps_the_tags_that_its_original_has_lost() {
        Volume original = volume("main", "a", "", 900);
        add(without(original, LiveTags.NAME, LiveTags.ROLE_CONTROL_PLANE));
        Volume copy = add(volume("main", "a", original.id(), 800));
        contents.put(original.id(), log("a", 20));
        contents.put(copy.id(), log("a", 10));
        assertTrue(way().toString().contains(copy.id() + " --retire"), way()::toString);
        contents.put(copy.id(), log("a", 30));
        assertFalse(way().toString().contains(copy.id() + " --retire"), way()::toString);
    }

    @Test
    void a_new_set_follows_once_members_have_their_own_names_again() {
        add(held(volume("main", "c", "", 900), "c"));
        for (Map.Entry<String, String> swap : Map.of("a", "b", "b", "a").entrySet()) {
            Volume own = held(volume("main", swap.getKey(), "", 900), swap.getKey());
            add(own.withTags(tags("main", swap.getValue())));
            contents.put(own.id(), log(swap.getKey(), 20));
        }
        List<String> way = way();
        assertEquals(
                List.of("restart_etcd i-a i-b", "snapshot-all --cluster " + CLUSTER),
                way.subList(way.size() - 2, way.size()));
    }

    @ParameterizedTest
    @CsvSource({"'a,b,c', true", "a, false"})
    void a_survivor_is_stopped_unless_its_data_says_that_it_serves_alone(
            String listed, boolean isStopped) {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        Volume left = add(held(volume("main", "a", "", 900), "a"));
        MEMBERS.forEach(this::node);
        Optional<Membership> its = Optional.of(new Membership("main", "a"));
        contents.put(
                left.id(),
                new Content(Content.Kind.SOUND, "1", its, List.of(listed.split(",")), 2, 9));
        assertEquals(isStopped, way().toString().contains("stop_etcd"), way()::toString);
    }

    @Test
    void beside_a_quorum_the_question_is_about_the_tags_that_cannot_be_fixed() {
        MEMBERS.forEach(member -> add(held(volume("main", member, "", 900), member)));
        Volume full = without(volumes.get("vol-main-a-900"), LiveTags.NAME);
        Map<String, String> tags = new HashMap<>(full.tags());
        while (tags.size() < 50) {
            tags.put("label-" + tags.size(), "");
        }
        add(full.withTags(tags));
        assertEquals(
                "runbooks/volumes-not-mounted.md Procedure which tags vol-main-a-900 should have,"
                        + " because fix-tags refuses to set them",
                way().get(way().size() - 1));
    }

    /** A member on a blank volume cannot vote, although its node holds the volume. */
    @ParameterizedTest
    @ValueSource(strings = {"b", "b c"})
    void a_survivor_is_not_started_next_to_blank_volumes(String attached) {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        MEMBERS.forEach(this::node);
        Volume survivor = add(volume("main", "a", "", 900));
        save(survivor, "a", "now", 1);
        contents.put(survivor.id(), log("a", 20));
        for (String member : List.of("b", "c")) {
            Volume blank = volume("main", member, "", 50);
            save(add(attached.contains(member) ? held(blank, member) : blank), member, "now", 1);
            contents.put(blank.id(), BLANK);
        }
        assertEquals("stop_etcd i-a i-b i-c", way().get(0), way()::toString);
    }

    @Test
    void a_clone_is_read_before_it_helps_to_form_a_quorum() {
        MEMBERS.forEach(this::node);
        add(volume("main", "a", save(volume("main", "a", "", 900), "a", "daily", 600), 500));
        add(volume("main", "b", "", 900));
        add(volume("main", "c", "", 900));
        assertEquals(
                List.of(
                        "snapshot-all --cluster " + CLUSTER,
                        "verify-quorum-volumes --cluster " + CLUSTER + " --inspect"),
                way());
    }

    /** The nodes attached the volumes 40 minutes ago, and the snapshots followed a minute later. */
    @Test
    void etcd_without_a_quorum_is_stopped_instead_of_waiting_for_a_later_snapshot() {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        Volume survivor = add(held(volume("main", "a", "", 900), "a"));
        save(survivor, "a", "early", 39);
        contents.put(survivor.id(), log("a", 20));
        for (String member : List.of("b", "c")) {
            save(add(held(volume("main", member, "", 41), member)), member, "early", 39);
        }
        List<String> way = way();
        assertEquals("stop_etcd i-a i-b i-c", way.get(0), way::toString);
        assertTrue(way.get(2).startsWith("verify-quorum-volumes"), way::toString);
        assertFalse(way.toString().contains("--wait"), way::toString);
        assertEquals("start_all i-a i-b i-c", way.get(way.size() - 1), way::toString);
    }

    private static Content log(String member, long index) {
        Optional<Membership> its = Optional.of(new Membership("main", member));
        return new Content(Content.Kind.SOUND, "1", its, MEMBERS, 2, index);
    }

    /** The snapshot of a is the oldest. */
    private void restoreAll() {
        int minutesAgo = 600;
        for (String member : MEMBERS) {
            String snapshot = save(volume("main", member, "", 900), member, "daily", minutesAgo--);
            Map<String, String> tags = new HashMap<>(tags("main", member));
            tags.putAll(Map.of(OwnTags.RESTORE, "daily.1", OwnTags.STATE, OwnTags.LIVE));
            add(volume("main", member, snapshot, 10).withTags(tags));
        }
    }

    private Volume volume(String etcd, String member, String origin, int minutesAgo) {
        String id = "vol-" + etcd + "-" + member + "-" + minutesAgo;
        return new Volume(
                id,
                "available",
                zone(member),
                ago(minutesAgo),
                20,
                "gp3",
                3000,
                125,
                false,
                "",
                origin,
                List.of(),
                tags(etcd, member));
    }

    private static Map<String, String> tags(String etcd, String member) {
        return LiveTags.required(
                Generation.ETCD_MANAGER, CLUSTER, new EtcdTag(etcd, member, MEMBERS));
    }

    private static Volume without(Volume volume, String... keys) {
        Map<String, String> tags = new HashMap<>(volume.tags());
        tags.keySet().removeAll(List.of(keys));
        return volume.withTags(tags);
    }

    private Volume add(Volume volume) {
        volumes.put(volume.id(), volume);
        return volume;
    }

    private Volume held(Volume volume, String member) {
        return volume.heldBy(node(member), "/dev/xvdu", ago(40));
    }

    private String node(String member) {
        String id = "i-" + member;
        nodes.put(
                id,
                new Instance(id, "running", zone(member), "", "1", tags("main", member), ago(45)));
        return id;
    }

    private String save(Volume volume, String member, String set, int minutesAgo) {
        SnapshotPlan.Source source =
                new SnapshotPlan.Source(volume, "main", member, MEMBERS, false);
        Map<String, String> tags = SnapshotTags.of(set, CLUSTER, source).wanted();
        String id = "snap-" + set + "-" + volume.id();
        snapshots.put(
                id,
                new Snapshot(
                        id,
                        volume.id(),
                        "completed",
                        100,
                        ago(minutesAgo),
                        20,
                        false,
                        "",
                        "standard",
                        "1",
                        tags));
        return id;
    }

    private String zone(String member) {
        return "zone-" + (isOneZone ? "z" : member);
    }

    private static Instant ago(int minutes) {
        return NOW.minusSeconds(60L * minutes);
    }

    private List<String> way() {
        Facts facts = new Facts(List.copyOf(volumes.values()), nodes, snapshots);
        PlanningState account =
                new PlanningState(
                        facts.withContents(contents),
                        CLUSTER,
                        Set.of(),
                        Optional.empty(),
                        !contents.isEmpty(),
                        set -> SetProof.UNREAD,
                        NOW);
        List<String> lines = new ArrayList<>();
        for (Step step : RecoveryPlanner.from(account, List.of(), RecoveryPlanner.MOST_STEPS)) {
            if (step instanceof CommandStep command) {
                lines.add(String.join(" ", command.words()));
            } else if (step instanceof NodeStep onNodes) {
                lines.add(String.join(" ", onNodes.words()));
            } else if (step instanceof QuestionStep asked) {
                lines.add(
                        String.join(
                                " ",
                                asked.question().runbook(),
                                asked.question().heading(),
                                asked.does()));
            }
        }
        return lines;
    }
}
