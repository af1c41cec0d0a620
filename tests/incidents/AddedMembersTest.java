package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import account.VolumeSettings;

import cluster.Clusters;
import cluster.Content;
import cluster.DecisionsTest;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.MemberSpec;
import cluster.PlannedChange;
import cluster.QuorumJudgement;

import history.Position;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import report.Problem;

import restore.Proposal;
import restore.Proposals;

import steps.NextStep;
import steps.Section;
import steps.Step;

import tags.Membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Two volumes of main are left: a copy of b, and a survivor with another member list. */
class AddedMembersTest {
    private static final String C = Worlds.CLUSTER;
    private static final String KEY = "k8s.io/etcd/main";
    private static final String LOST = Worlds.volumeId(C, "main", "a");
    private static final String COPY = Worlds.volumeId(C, "main", "b");
    private static final String SURVIVOR = Worlds.volumeId(C, "main", "c");
    private static final String OLD_SNAPSHOT = Worlds.id("snap", "old");
    private static final List<String> THREE = List.of("a", "b", "c");
    private static final List<String> FIVE = List.of("a", "b", "c", "d", "e");
    private static final int COPIED_AT = 10;
    private static final int EARLIER = 5;
    private static final int LATER = 20;
    private static final World ALL =
            Worlds.named("three-masters")
                    .withVolume(COPY, volume -> volume.fromSnapshot(OLD_SNAPSHOT))
                    .withVolume(SURVIVOR, volume -> volume.detached().untag(KEY));
    private static final World LEFT = ALL.without(LOST);

    @ParameterizedTest(name = "member {0} with the tag {1}")
    @CsvSource(
            delimiter = '|',
            value = {"c |", "c | c/a,b,c,d,e", "c | c/a,b,c", "d |", "d | d/a,b,c,d,e"})
    void the_list_is_unproven_if_later_data_has_more_members(String member, String tag) {
        World world = tag == null ? LEFT : LEFT.withVolume(SURVIVOR, it -> it.tag(KEY, tag));
        assertUndecided(THREE, FIVE, read(world, data(member, FIVE, LATER)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b,c", "a,b,c,d,e"})
    void a_quorum_of_old_copies_does_not_outvote_later_data(String list) {
        World world =
                ALL.withVolume(LOST, it -> it.fromSnapshot(OLD_SNAPSHOT).tag(KEY, "a/" + list))
                        .withVolume(COPY, it -> it.tag(KEY, "b/" + list));
        Facts facts = read(world, data("c", FIVE, LATER));
        Map<String, Content> contents = new HashMap<>(facts.contents());
        contents.put(LOST, data("a", THREE, COPIED_AT));
        assertUndecided(THREE, FIVE, facts.withContents(contents));
        assertUndecided(THREE, FIVE, withSpec(FIVE, facts.withContents(contents)));
    }

    @Test
    void the_copy_of_a_former_single_member_is_not_a_healthy_cluster() {
        List<String> one = List.of("b");
        World world = Worlds.named("three-masters").without(LOST);
        world = world.withVolume(COPY, it -> it.fromSnapshot(OLD_SNAPSHOT).tag(KEY, "b/b"));
        world = world.withVolume(SURVIVOR, World.Volume::detached);
        for (String member : List.of("a", "c")) {
            world = world.withInstance(Worlds.instanceId(C, member), it -> it.state("terminated"));
        }
        Map<String, Content> contents =
                Map.of(COPY, data("b", one, COPIED_AT), SURVIVOR, data("c", THREE, LATER));
        Facts facts = DecisionsTest.facts(world).withContents(contents);
        assertUndecided(one, THREE, facts);
        assertUndecided(one, THREE, withSpec(THREE, facts));
    }

    @Test
    void a_spec_with_the_members_of_the_copy_goes_back_to_it() {
        assertMembers(THREE, withSpec(THREE, read(LEFT, data("c", FIVE, LATER))));
    }

    @Test
    void without_an_inspection_the_list_of_old_copies_is_not_written_to_a_survivor() {
        World world =
                ALL.withVolume(LOST, it -> it.fromSnapshot(Worlds.id("snap", "old a")))
                        .withVolume(SURVIVOR, it -> it.tag(KEY, "c/a,b,c,d,e"));
        World ofKops = world;
        for (String member : THREE) {
            world = world.without(Worlds.volumeId(C, "events", member));
        }
        assertEquals(List.of("MEMBERS_UNPROVEN"), refusalsOfRepair(DecisionsTest.facts(world)));
        assertEquals(List.of(), refusalsOfRepair(withSpec(THREE, DecisionsTest.facts(world))));
        assertEquals(List.of(), refusalsOfRepair(DecisionsTest.facts(ofKops)));
    }

    private static List<String> refusalsOfRepair(Facts facts) {
        Proposal repair =
                new Proposals(facts, C, List.of()).ofTags(Set.of("main"), Optional.empty());
        return repair.refusals().stream().map(Problem::code).distinct().toList();
    }

    @Test
    void only_the_copy_can_be_retired_and_that_ends_the_doubt() {
        World world =
                LEFT.withVolume(COPY, World.Volume::detached)
                        .withVolume(SURVIVOR, it -> it.tag(KEY, "c/a,b,c,d,e"));
        Facts facts = read(world, data("c", FIVE, LATER));
        Proposals proposals = new Proposals(facts, C, List.of());

        List<Problem> refusals = proposals.ofSpare(SURVIVOR).refusals();
        assertEquals(List.of("WOULD_WORSEN"), refusals.stream().map(Problem::code).toList());
        assertTrue(refusals.get(0).hint().contains("added: " + COPY + ". Retire one"));

        assertEquals(List.of(), proposals.ofSpare(COPY).refusals());
        Facts retired = PlannedChange.applied(proposals.ofSpare(COPY).plan().changes(), facts);
        assertEquals(Optional.empty(), judge(retired).known().oldCopies());
    }

    @Test
    void a_copy_that_is_partly_retired_is_still_in_doubt_and_can_be_finished() {
        World world =
                LEFT.withVolume(COPY, World.Volume::detached)
                        .withVolume(SURVIVOR, it -> it.tag(KEY, "c/a,b,c,d,e"));
        Facts facts = read(world, data("c", FIVE, LATER));
        PlannedChange stash =
                new Proposals(facts, C, List.of()).ofSpare(COPY).plan().changes().getFirst();
        Facts stashed = PlannedChange.applied(List.of(stash), facts);

        assertUndecided(THREE, FIVE, stashed);
        assertEquals(List.of(), new Proposals(stashed, C, List.of()).ofSpare(COPY).refusals());
    }

    @Test
    void an_old_reading_of_a_running_copy_raises_no_doubt() {
        Content old =
                new Content(
                        Content.Kind.SOUND,
                        "token",
                        Optional.of(new Membership("main", "b")),
                        THREE,
                        Position.ofWal(2, COPIED_AT),
                        "",
                        List.of(),
                        Duration.ofDays(30));
        Map<String, Content> contents = Map.of(COPY, old, SURVIVOR, data("d", FIVE, LATER));
        assertMembers(THREE, DecisionsTest.facts(LEFT).withContents(contents));
    }

    @Test
    void a_later_removal_ends_the_doubt() {
        Map<String, Content> contents =
                Map.of(
                        COPY, data("b", THREE, COPIED_AT),
                        SURVIVOR, data("d", FIVE, LATER),
                        LOST, data("a", THREE, LATER + 1));
        assertMembers(THREE, DecisionsTest.facts(ALL).withContents(contents));
    }

    @ParameterizedTest
    @ValueSource(strings = {"c", "d"})
    void data_from_before_a_removal_raises_no_doubt(String member) {
        assertMembers(THREE, read(LEFT, data(member, FIVE, EARLIER)));
    }

    @Test
    void the_next_step_starts_nothing() {
        QuorumJudgement judgement =
                new QuorumJudgement(
                        new Clusters(read(LEFT, data("c", FIVE, LATER))), C, Optional.empty());
        Step step =
                new NextStep(judgement, Set.of("main"), Proposals.Options.NONE, true)
                        .find()
                        .orElseThrow();
        assertEquals(Section.READ_VOLUMES, ((Step.Read) step).section());
    }

    private static void assertUndecided(List<String> tagged, List<String> read, Facts facts) {
        EtcdCluster main = judge(facts);
        assertFalse(main.agreed());
        assertEquals(List.of(tagged, read), main.membersPossible());
    }

    private static void assertMembers(List<String> members, Facts facts) {
        EtcdCluster main = judge(facts);
        assertTrue(main.agreed());
        assertEquals(members, main.membersExpected());
    }

    private static Facts withSpec(List<String> members, Facts facts) {
        List<MemberSpec> spec =
                members.stream()
                        .map(name -> new MemberSpec(name, "", VolumeSettings.UNKNOWN))
                        .toList();
        return facts.withSpecified(Map.of("main", spec));
    }

    private static Facts read(World world, Content survivor) {
        return DecisionsTest.facts(world)
                .withContents(Map.of(COPY, data("b", THREE, COPIED_AT), SURVIVOR, survivor));
    }

    private static Content data(String member, List<String> members, int index) {
        Optional<Membership> of = Optional.of(new Membership("main", member));
        return new Content(Content.Kind.SOUND, "token", of, members, 2, index);
    }

    private static EtcdCluster judge(Facts facts) {
        return QuorumJudgement.judge(facts, C, Optional.empty(), Set.of("main")).get(0);
    }
}
