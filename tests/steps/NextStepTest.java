package steps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import account.Instance;
import account.Snapshot;
import account.Volume;

import cluster.Clusters;
import cluster.Content;
import cluster.Facts;
import cluster.Ledger;
import cluster.QuorumJudgement;

import history.Position;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import report.Problem;

import restore.Proposal;
import restore.Proposals;

import sets.SnapshotPlan;
import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTags;

import support.AllFindings;
import support.Attached;

import tags.EtcdTag;
import tags.Generation;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Rows of the table and refusals that prevent data loss, and that randomised testing rarely
 * reaches.
 */
class NextStepTest {
    private static final String CLUSTER = "k8s.mycompany.tld";
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final Content BLANK = new Content(Content.Kind.BLANK, "");

    private final Map<String, Volume> volumes = new TreeMap<>();
    private final Map<String, Instance> nodes = new HashMap<>();
    private final Map<String, Snapshot> snapshots = new HashMap<>();
    private final Map<String, Content> contents = new HashMap<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void more_than_a_quorum_of_restored_volumes_is_read_before_any_start(boolean haveNodes) {
        restoreAll();
        MEMBERS.stream().filter(member -> haveNodes).forEach(this::node);
        MEMBERS.forEach(member -> add(volume("events", member, "", 900)));
        assertEquals("READ_VOLUMES", next());
    }

    @Test
    void a_quorum_with_nodes_does_not_wait_for_other_nodes() {
        MEMBERS.forEach(member -> add(volume("main", member, "", 900)));
        node("a");
        node("b");
        assertEquals("START_QUORUM", next());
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

    @ParameterizedTest
    @CsvSource({"10,20,20,0,START_ALL", "10,19,20,0,START_IN_ORDER", "10,20,20,61,READ_VOLUMES"})
    void all_start_together_if_current_wals_show_that_every_quorum_has_every_write(
            long a, long b, long c, int minutesOld, String section) {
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
        assertEquals(section, next());
    }

    @Test
    void a_node_that_a_quorum_needs_is_not_stopped_if_its_volume_is_unread() {
        Volume running = add(attached(volume("main", "a", "", 900), "a"));
        add(volume("main", "a", "", 800));
        add(attached(volume("main", "b", "", 900), "b"));
        assertNodeIsNeeded(running);
    }

    @Test
    void a_node_that_a_quorum_needs_is_not_stopped_to_retire_its_volume() {
        Volume older = add(attached(volume("main", "a", "", 900), "a"));
        read(older, "a", wal("a", 10));
        read(add(volume("main", "a", "snap-unknown", 800)), "a", wal("a", 20));
        read(add(attached(volume("main", "b", "", 900), "b")), "b", wal("b", 10));
        assertNodeIsNeeded(older);
    }

    private void assertNodeIsNeeded(Volume toRetire) {
        Function<Facts, Proposal> retire =
                at -> new Proposals(at, CLUSTER, List.of()).ofSpare(toRetire.id());
        assertEquals(
                Optional.of("a running quorum needs that node"),
                StopFirst.of(retire.apply(facts()), retire).orElseThrow().obstacle());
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
        assertEquals("READ_VOLUMES", next());
        MEMBERS.forEach(member -> save(volume("main", member, "", 50), member, "after-stop", 1));
        assertEquals("RESTORE", next());
    }

    @Test
    void an_old_copy_is_read_before_tags_give_it_a_quorum() {
        Volume original = volume("main", "a", "", 900);
        add(without(original, LiveTags.NAME, LiveTags.ROLE_CONTROL_PLANE));
        add(attached(volume("main", "a", original.id(), 800), "a"));
        add(without(volume("main", "b", "", 900), LiveTags.ROLE_CONTROL_PLANE));
        assertEquals("READ_VOLUMES", next());
    }

    @Test
    void a_copy_with_later_writes_than_its_original_is_not_retired() {
        Volume original = volume("main", "a", "", 900);
        add(without(original, LiveTags.NAME, LiveTags.ROLE_CONTROL_PLANE));
        Volume copy = add(volume("main", "a", original.id(), 800));
        read(original, "a", wal("a", 20));
        read(copy, "a", wal("a", 10));
        assertTrue(next().contains(copy.id() + " --retire"), this::next);

        read(copy, "a", wal("a", 30));
        assertFalse(next().contains(copy.id() + " --retire"), this::next);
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
        nodes.remove("i-c");
        assertTrue(fixTags().isRefusedFor(ProblemCode.START_ORDER), fixTags().refusals()::toString);
        assertEquals("WHICH_ORDER", next());
    }

    @Test
    void a_restart_follows_the_repair_of_swapped_member_names() {
        add(attached(volume("main", "c", "", 900), "c"));
        for (Map.Entry<String, String> swap : Map.of("a", "b", "b", "a").entrySet()) {
            Volume own = attached(volume("main", swap.getKey(), "", 900), swap.getKey());
            add(own.withTags(tags("main", swap.getValue())));
            contents.put(own.id(), wal(swap.getKey(), 20));
        }
        Ledger after = Ledger.of(fixTags().after(NOW), CLUSTER);
        List<Step> steps = RestartAfterRetag.steps(fixTags().plan().changes(), after, NOW);
        assertEquals(
                List.of("restart_etcd", "i-a", "i-b"), ((Step.OnNodes) steps.getFirst()).words());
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
        assertEquals(isStopped, next().equals("RESTORE"), this::next);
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
        MEMBERS.forEach(it -> read(volumes.get("vol-main-" + it + "-900"), it, wal(it, 20)));
        assertEquals("WHAT_ELSE", next());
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
        assertEquals("RESTORE", next());
    }

    @Test
    void a_clone_is_inspected_before_it_helps_to_form_a_quorum() {
        MEMBERS.forEach(this::node);
        add(volume("main", "a", save(volume("main", "a", "", 900), "a", "daily", 600), 500));
        add(volume("main", "b", "", 900));
        add(volume("main", "c", "", 900));
        assertEquals("READ_VOLUMES", next());
    }

    /** The nodes attached the volumes 40 minutes ago, and the snapshots followed a minute later. */
    @Test
    void a_volume_that_may_have_been_filled_since_its_snapshot_is_read_again() {
        MEMBERS.forEach(member -> save(volume("main", member, "", 900), member, "daily", 600));
        Volume survivor = add(attached(volume("main", "a", "", 900), "a"));
        save(survivor, "a", "early", 39);
        contents.put(survivor.id(), wal("a", 20));
        for (String member : List.of("b", "c")) {
            save(add(attached(volume("main", member, "", 41), member)), member, "early", 39);
        }
        assertEquals("READ_AGAIN", next());
    }

    private static Content wal(String member, long index) {
        Optional<Membership> membership = Optional.of(new Membership("main", member));
        return new Content(
                Content.Kind.SOUND,
                "1",
                membership,
                MEMBERS,
                Position.ofWal(2, index),
                member,
                MEMBERS,
                Duration.ZERO);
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
        return Attached.to(node(member), volume, ago(40));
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

    private static String zone(String member) {
        return "zone-" + member;
    }

    private static Instant ago(int minutes) {
        return NOW.minusSeconds(60L * minutes);
    }

    private Facts facts() {
        return new Facts(List.copyOf(volumes.values()), nodes, snapshots)
                .withContents(contents)
                .withReadAt(NOW);
    }

    /** The name of the section, or the command. */
    private String next() {
        QuorumJudgement judgement =
                new QuorumJudgement(new Clusters(facts()), CLUSTER, Optional.empty());
        NextStep table =
                new NextStep(judgement, Set.of(), Proposals.Options.NONE, !contents.isEmpty());
        return switch (table.find().orElseThrow()) {
            case Step.Read read -> read.section().name();
            case Step.Command command -> String.join(" ", command.words());
            case Step other -> other.toString();
        };
    }

    private Proposal fixTags() {
        return new Proposals(facts(), CLUSTER, List.of()).ofTags(Set.of(), Optional.empty());
    }

    private void read(Volume volume, String member, Content content) {
        save(volume, member, "now", 1);
        contents.put(volume.id(), content);
    }
}
