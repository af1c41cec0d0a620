package steps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import account.Instance;
import account.Snapshot;
import account.Volume;

import cluster.Content;
import cluster.Facts;
import cluster.QuorumJudgement;

import history.Position;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import report.Problem;

import restore.Proposals;

import sets.RecoveryPoint;
import sets.SetProof;
import sets.SnapshotPlan;
import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTags;

import support.AllFindings;

import tags.EtcdTag;
import tags.Generation;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Planning rules that prevent data loss, and that randomised testing rarely reaches. */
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
        assertEquals(List.of("start_quorum i-b i-c", "start_all i-a i-b i-c"), steps());
    }

    @Test
    void a_quorum_with_nodes_does_not_wait_for_other_nodes() {
        MEMBERS.forEach(member -> add(volume("main", member, "", 900)));
        node("a");
        node("b");
        assertEquals(List.of("start_quorum i-a i-b", "start_nodes zone-c"), steps());
    }

    @Test
    void a_restore_warns_about_a_duplicate_volume_snapshotted_at_the_same_time() {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        String duplicate = save(volume("main", "a", "", 700), "a", "other", 600);
        Facts facts = new Facts(List.of(), nodes, snapshots);
        List<SnapshotSet> sets = SnapshotSets.withOtherTools(CLUSTER, facts, Optional.empty());
        List<Problem> problems = new Proposals(facts, CLUSTER, sets).givenUp("daily");
        assertEquals(List.of(duplicate), problems.stream().map(Problem::resource).toList());
    }

    @Test
    void a_restore_warns_about_two_snapshots_of_one_member_in_its_set() {
        save(volume("main", "b", "", 900), "b", "daily", 600);
        save(volume("main", "c", "", 900), "c", "daily", 600);
        String one = save(volume("main", "a", "", 900), "a", "daily", 600);
        String other = save(volume("main", "a", "", 700), "a", "daily", 600);
        Facts facts = new Facts(List.of(), nodes, snapshots);
        List<SnapshotSet> sets = SnapshotSets.withOtherTools(CLUSTER, facts, Optional.empty());
        List<Problem> problems = new Proposals(facts, CLUSTER, sets).givenUp("daily");
        assertEquals(
                Set.of(one, other), Set.copyOf(problems.stream().map(Problem::resource).toList()));
    }

    @Test
    void a_restore_warns_about_the_newer_volume_of_a_removed_member() {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        Volume survivor = add(volume("main", "a", "", 300));
        Optional<Membership> membership = Optional.of(new Membership("main", "a"));
        contents.put(
                survivor.id(),
                new Content(Content.Kind.SOUND, "1", membership, List.of("b", "c"), 2, 9));
        MEMBERS.forEach(this::node);
        Facts facts = new Facts(List.of(survivor), nodes, snapshots).withContents(contents);
        List<SnapshotSet> sets = SnapshotSets.withOtherTools(CLUSTER, facts, Optional.empty());
        List<Problem> problems = new Proposals(facts, CLUSTER, sets).givenUp("daily");
        assertEquals(List.of(survivor.id()), problems.stream().map(Problem::resource).toList());
    }

    @Test
    void an_untagged_snapshot_of_a_failed_volume_is_reported() {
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
        List<Problem> problems =
                AllFindings.of(
                        QuorumJudgement.judge(facts, CLUSTER, Optional.empty(), Set.of()),
                        Set.of(),
                        facts);
        assertTrue(
                problems.stream().anyMatch(problem -> problem.resource().equals("snap-x")),
                problems::toString);
    }

    @Test
    void a_node_is_not_started_if_it_could_attach_the_oldest_volume() {
        isOneZone = true;
        restoreAll();
        MEMBERS.forEach(this::node);
        assertEquals(
                List.of(
                        "snapshot-all --cluster " + CLUSTER + " --keep-for 30d",
                        "verify-quorum-volumes --cluster " + CLUSTER + " --inspect"),
                steps());
    }

    @ParameterizedTest
    @CsvSource({"10,20,20,0,true", "10,19,20,0,false", "10,20,20,61,false"})
    void all_start_together_if_current_wals_show_that_every_quorum_has_every_write(
            long a, long b, long c, int minutesOld, boolean startTogether) {
        restoreAll();
        MEMBERS.forEach(this::node);
        Map<String, Long> wals = Map.of("a", a, "b", b, "c", c);
        for (Volume volume : volumes.values()) {
            String member = Membership.claimed(volume, "main").orElseThrow();
            Snapshot read = snapshots.get(save(volume, member, "now", minutesOld));
            Facts none = new Facts(List.of(), Map.of(), Map.of());
            contents.put(
                    volume.id(),
                    wal(member, wals.get(member)).of(volume, read, none, NOW).orElseThrow());
        }
        assertEquals(
                startTogether, steps().get(0).equals("start_all i-a i-b i-c"), steps()::toString);
    }

    @Test
    void a_node_is_not_launched_for_events_if_it_would_start_main_too_early() {
        restoreAll();
        MEMBERS.forEach(member -> add(volume("events", member, "", 900)));
        assertEquals(List.of("start_nodes zone-b zone-c", "start_nodes zone-a"), steps());
    }

    @Test
    void a_blank_member_is_not_stopped_while_it_may_be_resyncing() {
        for (String member : List.of("a", "b")) {
            add(attached(volume("main", member, "", 900), member));
            add(volume("main", member, "snap-unknown", 800));
        }
        add(volume("main", "c", "", 900));
        contents.put(add(attached(volume("main", "c", "", 50), "c")).id(), BLANK);
        assertFalse(steps().toString().contains("stop_etcd"), steps()::toString);
    }

    /** An S3 restore may have written to them after their snapshots and before etcd stopped. */
    @Test
    void blank_volumes_are_replaced_only_after_a_snapshot_while_detached() {
        for (String member : MEMBERS) {
            save(volume("main", member, "", 900), member, "daily", 600);
            Volume blank = add(volume("main", member, "", 50));
            save(attached(blank, member), member, "before-stop", 10);
            contents.put(blank.id(), BLANK);
        }
        assertEquals("snapshot-all --cluster " + CLUSTER + " --keep-for 30d", steps().get(0));
        MEMBERS.forEach(member -> save(volume("main", member, "", 50), member, "after-stop", 1));
        assertTrue(steps().get(0).contains("--set daily"), steps()::toString);
    }

    @Test
    void tags_are_not_repaired_if_an_old_copy_would_gain_a_quorum() {
        Volume original = volume("main", "a", "", 900);
        add(without(original, LiveTags.NAME, LiveTags.ROLE_CONTROL_PLANE));
        add(attached(volume("main", "a", original.id(), 800), "a"));
        add(without(volume("main", "b", "", 900), LiveTags.ROLE_CONTROL_PLANE));
        assertFalse(steps().contains("fix-tags --cluster " + CLUSTER), steps()::toString);
    }

    @Test
    void a_copy_with_later_writes_than_its_original_is_not_retired() {
        Volume original = volume("main", "a", "", 900);
        add(without(original, LiveTags.NAME, LiveTags.ROLE_CONTROL_PLANE));
        Volume copy = add(volume("main", "a", original.id(), 800));
        contents.put(original.id(), wal("a", 20));
        contents.put(copy.id(), wal("a", 10));
        assertTrue(steps().toString().contains(copy.id() + " --retire"), steps()::toString);
        contents.put(copy.id(), wal("a", 30));
        assertFalse(steps().toString().contains(copy.id() + " --retire"), steps()::toString);
    }

    /** Of five members, only e has the last write, and it has no node. */
    @Test
    void a_repair_of_tags_adds_no_voter_to_a_quorum_that_lacks_a_write() {
        List<String> five = List.of("a", "b", "c", "d", "e");
        for (String member : five) {
            EtcdTag tag = new EtcdTag("main", member, five);
            Volume volume =
                    volume("main", member, "", 900)
                            .withTags(LiveTags.required(Generation.ETCD_MANAGER, CLUSTER, tag));
            save(
                    add(member.equals("d") ? without(volume, LiveTags.ROLE_CONTROL_PLANE) : volume),
                    member,
                    "now",
                    1);
            Optional<Membership> of = Optional.of(new Membership("main", member));
            long index = member.equals("e") ? 30 : 20;
            contents.put(
                    volume.id(),
                    new Content(
                            Content.Kind.SOUND,
                            "1",
                            of,
                            five,
                            Position.ofWal(2, index),
                            member,
                            five,
                            Duration.ZERO));
        }
        five.subList(0, 4).forEach(this::node);
        assertFalse(steps().get(0).startsWith("fix-tags"), steps()::toString);
    }

    @Test
    void a_new_snapshot_set_follows_the_repair_of_swapped_member_names() {
        add(attached(volume("main", "c", "", 900), "c"));
        for (Map.Entry<String, String> swap : Map.of("a", "b", "b", "a").entrySet()) {
            Volume own = attached(volume("main", swap.getKey(), "", 900), swap.getKey());
            add(own.withTags(tags("main", swap.getValue())));
            contents.put(own.id(), wal(swap.getKey(), 20));
        }
        List<String> steps = steps();
        assertEquals(
                List.of(
                        "restart_etcd i-a i-b",
                        "snapshot-all --cluster " + CLUSTER + " --keep-for 30d"),
                steps.subList(steps.size() - 2, steps.size()));
    }

    @ParameterizedTest
    @CsvSource({"'a,b,c', true", "a, false"})
    void a_survivor_is_stopped_unless_its_data_shows_that_it_is_the_only_member(
            String listed, boolean isStopped) {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        Volume survivor = add(attached(volume("main", "a", "", 900), "a"));
        MEMBERS.forEach(this::node);
        Optional<Membership> membership = Optional.of(new Membership("main", "a"));
        contents.put(
                survivor.id(),
                new Content(Content.Kind.SOUND, "1", membership, List.of(listed.split(",")), 2, 9));
        assertEquals(isStopped, steps().toString().contains("stop_etcd"), steps()::toString);
    }

    @Test
    void with_a_quorum_the_question_is_about_the_tags_that_cannot_be_fixed() {
        MEMBERS.forEach(member -> add(attached(volume("main", member, "", 900), member)));
        Volume full = without(volumes.get("vol-main-a-900"), LiveTags.NAME);
        Map<String, String> tags = new HashMap<>(full.tags());
        while (tags.size() < 50) {
            tags.put("label-" + tags.size(), "");
        }
        add(full.withTags(tags));
        assertEquals(
                "runbooks/volumes-not-mounted.md Procedure which tags vol-main-a-900 should have,"
                        + " because fix-tags refuses to set them",
                steps().get(steps().size() - 1));
    }

    /** A member on a blank volume cannot vote, although the volume is attached. */
    @ParameterizedTest
    @ValueSource(strings = {"b", "b c"})
    void a_survivor_is_not_started_next_to_blank_volumes(String attached) {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        MEMBERS.forEach(this::node);
        Volume survivor = add(volume("main", "a", "", 900));
        save(survivor, "a", "now", 1);
        contents.put(survivor.id(), wal("a", 20));
        for (String member : List.of("b", "c")) {
            Volume blank = volume("main", member, "", 50);
            save(
                    add(attached.contains(member) ? attached(blank, member) : blank),
                    member,
                    "now",
                    1);
            contents.put(blank.id(), BLANK);
        }
        assertEquals("stop_etcd i-a i-b i-c", steps().get(0), steps()::toString);
    }

    @Test
    void a_clone_is_inspected_before_it_helps_to_form_a_quorum() {
        MEMBERS.forEach(this::node);
        add(volume("main", "a", save(volume("main", "a", "", 900), "a", "daily", 600), 500));
        add(volume("main", "b", "", 900));
        add(volume("main", "c", "", 900));
        assertEquals(
                List.of(
                        "snapshot-all --cluster " + CLUSTER + " --keep-for 30d",
                        "verify-quorum-volumes --cluster " + CLUSTER + " --inspect"),
                steps());
    }

    /** The nodes attached the volumes 40 minutes ago, and the snapshots followed a minute later. */
    @Test
    void etcd_without_a_quorum_is_stopped_instead_of_waiting_for_a_later_snapshot() {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        Volume survivor = add(attached(volume("main", "a", "", 900), "a"));
        save(survivor, "a", "early", 39);
        contents.put(survivor.id(), wal("a", 20));
        for (String member : List.of("b", "c")) {
            save(add(attached(volume("main", member, "", 41), member)), member, "early", 39);
        }
        List<String> steps = steps();
        assertEquals("stop_etcd i-a i-b i-c", steps.get(0), steps::toString);
        assertTrue(steps.get(2).startsWith("verify-quorum-volumes"), steps::toString);
        assertFalse(steps.toString().contains("--wait"), steps::toString);
        assertEquals("start_all i-a i-b i-c", steps.get(steps.size() - 1), steps::toString);
    }

    @Test
    void volumes_that_the_nodes_found_empty_predict_a_restore_but_are_still_inspected() {
        Set<String> recreated = recreateAll();
        PlanningState reported = state(Map.of("main", new NodeReport(recreated, Set.of())));
        assertEquals(Optional.empty(), sourceOfQuorum(state(Map.of())));
        assertEquals(Optional.of("daily"), sourceOfQuorum(reported));
        assertEquals(
                RecoveryPlanner.plan(state(Map.of()), List.of(), 2).steps().toString(),
                RecoveryPlanner.plan(reported, List.of(), 2).steps().toString());
    }

    @Test
    void no_restore_is_predicted_if_a_node_found_unfit_data() {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        Volume survivor = add(attached(volume("main", "a", "", 900), "a"));
        MEMBERS.forEach(this::node);
        NodeReport unfit = new NodeReport(Set.of(), Set.of(survivor.id()));
        assertEquals(Optional.of("daily"), sourceOfQuorum(state(Map.of())));
        assertEquals(Optional.empty(), sourceOfQuorum(state(Map.of("main", unfit))));
    }

    /** Another tool has made the new volumes, so nothing predicts what they hold. */
    private Set<String> recreateAll() {
        for (String member : MEMBERS) {
            save(volume("main", member, "", 900), member, "daily", 600);
            add(attached(volume("main", member, "snap-other", 50), member));
        }
        return Set.copyOf(volumes.keySet());
    }

    private static Optional<String> sourceOfQuorum(PlanningState state) {
        return RecoveryPlanner.sourceOfQuorum(state, "main").map(RecoveryPoint.Source::name);
    }

    private static Content wal(String member, long index) {
        Optional<Membership> membership = Optional.of(new Membership("main", member));
        return new Content(Content.Kind.SOUND, "1", membership, MEMBERS, 2, index);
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

    private Volume attached(Volume volume, String member) {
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

    private PlanningState state(Map<String, NodeReport> reports) {
        Facts facts = new Facts(List.copyOf(volumes.values()), nodes, snapshots);
        return new PlanningState(
                facts.withContents(contents),
                CLUSTER,
                Set.of(),
                Optional.empty(),
                !contents.isEmpty(),
                set -> SetProof.UNREAD,
                reports,
                NOW);
    }

    private List<String> steps() {
        PlanningState state = state(Map.of());
        List<String> lines = new ArrayList<>();
        for (Step step :
                RecoveryPlanner.plan(state, List.of(), RecoveryPlanner.MAX_STEPS).steps()) {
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
