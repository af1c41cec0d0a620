package lives;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Clusters are led through random lives, in which all happens that public reports tell of. Then
 * somebody pastes the first line that the commands print, again and again. What nodes do and what
 * etcd keeps is told by a model of their sources. LIVES=100000 runs overnight.
 */
class LivesTest {
    private static final long FIRST = number("FIRST", 300);
    private static final int LIVES = (int) number("LIVES", 100);
    private static final Duration PAUSE =
            Duration.ofSeconds(number("PAUSE", Plot.BY_HAND.toSeconds()));

    private static long number(String variable, long usual) {
        return Long.parseLong(System.getenv().getOrDefault(variable, Long.toString(usual)));
    }

    @Tag("ci")
    @Test
    void whoever_follows_the_lines_gets_home_or_to_a_decision_and_loses_nothing() {
        Lives lives = Lives.from(0, 300);
        assertEquals("", String.join("\n\n", lives.faults()));
        assertTrue(lives.askedNeedlessly().size() <= 9, lives.askedNeedlessly()::toString);
    }

    /** After several mishaps a question is a correct end, and only their share is limited. */
    @Tag("ci")
    @Test
    void after_one_mishap_nobody_is_asked_if_commands_can_heal_the_cluster() {
        Lives lives = Lives.from(FIRST, LIVES * 2, seed -> Plot.of(seed).withOneMishap());
        assertEquals(List.of(), lives.unacceptable());
        assertEquals(List.of(), lives.askedNeedlessly());
    }

    /** Unlike a person, recover takes the next step at once. */
    @Tag("slow")
    @Test
    void steps_that_are_seconds_apart_cause_no_fault() {
        Duration pause = Duration.ofSeconds(2);
        assertEquals(List.of(), Lives.from(0, 40, seed -> Plot.of(seed).withPause(pause)).faults());
        assertEquals(
                List.of(), Lives.from(0, 30, seed -> kopsUpdateAfterLoss(seed, pause)).faults());
    }

    private static Plot kopsUpdateAfterLoss(long seed, Duration pause) {
        Random dice = new Random(seed);
        List<Event> events =
                Stream.of("snapshot-all", "volumes deleted", "kops update")
                        .map(word -> new Event(word, dice.nextLong()))
                        .toList();
        return new Plot(Plot.of(seed).size(), false, events, true, Reads.ALLOWED, pause);
    }

    /** A long run has other faults too. They are counted, and the design page reports them. */
    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"ALLOWED, 0, 8", "DENIED, 8, 1", "SOMETIMES_DENIED, 9, 1"})
    void no_life_has_an_unacceptable_fault(Reads reads, int firstTenth, int tenths) {
        long first = FIRST + LIVES / 10 * firstTenth;
        Lives lives =
                Lives.from(
                        first,
                        LIVES / 10 * tenths,
                        seed -> Plot.of(seed).with(reads).withPause(PAUSE));
        System.err.println("Reads " + reads + "\n" + lives);
        assertEquals("", String.join("\n\n", lives.unacceptable()));
    }

    /** Without the data, a question or a wrong verdict can be unavoidable. */
    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"DENIED", "SOMETIMES_DENIED"})
    void denied_reads_lose_nothing_stop_no_quorum_and_cause_no_loop(Reads reads) {
        List<String> faults = new ArrayList<>();
        for (long seed = 0; seed < LIVES / 2; seed++) {
            Life life = Life.of(Plot.of(seed).with(reads));
            if (life.wrong.stream().anyMatch(kind -> !kind.matches("verdict:.*"))) {
                faults.add(seed + " " + life.wrong + "\n  " + String.join("\n  ", life.story));
            }
        }
        assertEquals("", String.join("\n\n", faults));
    }

    /**
     * Each of these lives went wrong once, and in its own way: two volumes matched one member for
     * an instant; an older set was restored past newer data, since events had no set, since a
     * volume had lost a tag before its snapshot was taken, or since members were added after the
     * set; a set was to be taken again and again; a quorum was stopped of which one volume was
     * thought to be empty; a cluster over blank volumes was called healthy beside volumes without
     * tags; a list of members was written that named only those who were left; a restore that was
     * killed or whose nodes were stopped led to a question; no empty volume was made in the zone
     * that a node had moved to, and none after the first one had failed; kops had made blank
     * volumes beside those that a cluster of one member had gone on with; a set with a volume and
     * its copy was refused, and so were tags that the data proves of a volume whose node had moved;
     * a copy stayed, since its tags named another member than the original's, or since somebody had
     * gone back in time behind it; a volume was thought to be replaced by its own copy; an old copy
     * got the tags of a member, or kept them beside the member's volume, and a quorum formed with
     * it; a newer snapshot of another tool was passed by for that of a blank volume; what a node
     * had left behind in another zone was not brought together with a set; tags that the data
     * proves were refused in a cluster that had been made anew; a blank volume on another machine
     * was asked for; a volume in error kept the tags of a member whose own volume had others; a
     * copy was newer than every set, and one in another zone was not; two groups had changed zones;
     * an older set came first, since something had been restored from it; a stopped node was to
     * stop.
     */
    @Tag("ci")
    @ParameterizedTest
    @ValueSource(
            longs = {
                2376, 2688, 2182, 3338, 2177, 3217, 2966, 12789, 10642, 30270, 30751, 30094, 30581,
                30212, 30287, 40162, 40182, 42662, 106848, 200771, 200707, 202469, 202492, 201554,
                201015, 200266, 200466, 202390, 201872, 202086, 12, 570, 738, 400847, 400185,
                403318, 404042, 400202, 404279, 401909, 510896, 508294, 519335
            })
    void what_went_wrong_once_stays_right(long seed) {
        assertEquals(List.of(), Lives.from(seed, 1).faults());
    }

    @Tag("slow")
    @ParameterizedTest(name = "{2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1021373 | home     | a restore from S3 has filled volumes whose snapshots are blank
                    1005752 | home     | a killed restore came to its end for one etcd cluster, which has served since
                    1027038 | home     | no reader finds the survivor, and kops has made a blank volume beside it
                    1003021 | decision | a tag would let a node start an old volume beside other old ones
                    1001261 | home     | a node holds an old copy, and the clone with the data
                    1011407 | home     | a set has a member before and after it was made anew
                    1029447 | home     | another tool saved one member after members were added
                    1024027 | decision | a quorum runs, and two volumes claim each of its members
                    1015677 | decision | the two newest sets are both of blank volumes
                    1022534 | home     | kops has made blank volumes beside free ones without tags
                    1007276 | home     | two of five members come back empty at once
                    1002093 | home     | the same, and there is no set
                    1002100 | home     | two of five members are gone, and only their names tell their zones
                    1000127 | decision | somebody looks into a copy on another machine
                    1003086 | home     | a volume without tags was left in a zone without a node
                    1012961 | home     | a member and a removed one have swapped tags
                    1002994 | home     | tag and Name of one volume disagree, and the data tells
                    1024100 | decision | the tag of the only survivor is mistyped
                    1007570 | home     | nodes are stopped beside what removed members have left
                    1029001 | home     | right tags show that the node of another member has moved
                    1024323 | home     | the missing member once rejoined on an empty volume
                    1003223 | home     | the tag of a removed member is mistyped
                    1101835 | home     | a node went on with a copy, and both are free now
                    1114906 | home     | a restored volume has lost its tags, and is free
                    1139856 | decision | the same volume is on another machine
                    1128128 | decision | a mistyped survivor was left in another zone
                    1119594 | home     | a copy is older than a snapshot of its original
                    1128604 | home     | only the data shows volumes that snapshot-all does not see
                    1127846 | home     | a volume that was made empty has lost a tag
                    1029241 | decision | a stopped node holds newer data than the volume with the tags
                    1121449 | decision | a restore from S3 took the volume of a removed member
                    2460    | decision | a quorum serves, and its tags say that it is lost
                    1022752 | home     | a node has read a mistyped member name
                    2008852 | home     | a survivor that came from the set still runs
                    2026693 | decision | no node shows whether a left volume has served
                    2088059 | home     | the only member has the list of a removed one
                    3009463 | home     | a member has rejoined on an empty volume since the set
                    3006644 | home     | a node for main would start a copy of events
                    3002789 | home     | a command for main ends, and events is not ready for a node
                    3009271 | home     | groups are scaled to zero beside what removed members have left
                    3008687 | home     | a stopped node holds the volume of a removed member
                    3003762 | home     | the data of a quorum tells who the members are
                    3003233 | home     | restored members have served, and all their nodes are gone
                    3013195 | home     | nodes take their volumes as soon as these have tags
                    3018554 | decision | one node was stopped, and another one has read a wrong name
                    3019750 | home     | nodes hold former volumes beside clones without tags
                    3006668 | home     | the originals of restored volumes come back from the Recycle Bin
                    3006044 | decision | a restored volume has a shorter log than the one that was given up
                    3025967 | home     | a node takes an old volume beside the clone with the data
                    3016452 | decision | a node has gone on with an old clone, and lost it again
                    3004637 | decision | Terraform gives tags back to volumes that were given up
                    3004228 | decision | the same, and a zone is lost
                    3001259 | decision | nodes have only just taken blank volumes without tags
                    3002384 | home     | a blank volume with the tags of a member is on another machine
                    3017012 | home     | a clone with tags is in another zone than its member
                    3011915 | home     | a copy is left, and the set has newer data of its original
                    3050860 | home     | a copy without tags is newer than every set
                    3018137 | home     | a node moves away from a volume that was just restored
                    3005427 | zone     | an empty volume is made beside an old one without tags
                    5008880 | decision | a volume has been blank for weeks
                    3011453 | home     | a node runs a volume of the cluster that was there before
                    3002909 | home     | one of two running members is blank
                    3005953 | decision | what a removed member has left is in error
                    5023271 | home     | a member of events has moved to a node that main lacks
                    5028069 | decision | blank volumes on nodes have lost their etcd tags
                    3008454 | home     | the etcd tag is lost, and the Name ends with a blank
                    3003160 | decision | nothing but the other members tells the zone of a member
                    5031147 | home     | the only volume that is left is a clone in another zone
                    7002741 | home     | the newest data is on a clone that another machine holds
                    7058091 | home     | the only data that is newer than the set is on retired volumes
                    7022946 | decision | a node runs an old copy beside the clone with the data, and another node waits
                    7025824 | home     | the same, and only a tag is missing for a quorum
                    7041915 | home     | two nodes run copies of one member
                    7060939 | home     | a node has gone on with a copy, and no quorum serves
                    7082942 | home     | a set of another tool has another name for one etcd cluster
                    7000168 | home     | a zone has fewer nodes than members in the set
                    3001103 | zone     | the newest log is of a member without a node
                    7014198 | decision | a quorum fills a blank volume without tags
                    7071093 | decision | the node that seems to wait runs a volume without tags
                    7020700 | home     | an old clone in another zone is all that is left
                    7002865 | home     | a node holds a clone, and runs another member
                    7004170 | home     | nodes of one zone take two empty volumes at once
                    7000866 | home     | a volume that was left behind has the tag of another member
                    7008944 | decision | only the volumes of removed members are older than a blank one
                    9008079 | home     | a node runs a blank volume without tags beside the clone with the data
                    7016605 | home     | a volume that was left behind is saved before it has tags
                    7018638 | decision | a node has gone on with the copy of what another machine holds
                    7049474 | home     | a node holds an outdated clone beside the volume that it runs
                    7024119 | home     | the list in the only tag that is left is mistyped
                    7002788 | home     | blank members are no quorum that others could join
                    7005231 | home     | a node holds what a removed member left, without its etcd tag
                    9002450 | home     | a clone gets its tags beside a quorum that serves
                    7003413 | decision | restored volumes and those that were given up are all free
                    10001279 | decision | the role of the nodes cannot attach what a removed member left
                    10090038 | home     | an old copy has the tags, and its source is free without any
                    10004847 | home     | a node has left a clone for the volume with the newer log
                    10007487 | decision | a copy by CopyVolumes must not start first
                    10000666 | home     | a group has moved, and one member of the old zone has no volume to lose
                    10008453 | decision | a group has moved, and its old zone still has nodes
                    10018318 | home     | two groups have left the only zone
                    10019114 | decision | a volume is restored for a node that waits in another zone
                    10032781 | home     | the newest data has no tags, and is on another machine
                    10010203 | home     | a rollback is killed, and a node goes on with the new volume
                    11008949 | home     | a volume that a restore made empty has lost a tag
                    10014572 | home     | the member of the survivor was made anew before the set
                    10052267 | home     | a node holds a blank volume of a member that another node runs
                    7003444 | home     | the newest set is too small for a quorum
                    10000938 | home     | a set has a volume and its idle clone in another zone
                    11000932 | home     | a member has rejoined since the set, which is an hour old
                    10073474 | decision | a stopped node would form a quorum with an old copy
                    10069314 | decision | a copy without tags is from before members were added
                    10021793 | decision | no node waits for a volume that has lost its tags
                    10043683 | home     | a blank volume without its etcd tag was saved too early
                    12034795 | decision | the only survivor is in a zone that its node has left
                    12046690 | home     | a restored member is needed, and the survivor is in error
                    12002323 | home     | a restore is killed that has retired a volume in error
                    12070004 | decision | a backup was restored to what a removed member had left
                    12010867 | zone     | a zone is lost, and its member's tag is on another node
                    12013336 | decision | a node has only just taken a blank duplicate of a member that runs
                    12026140 | home     | a node runs a clone of the cluster that was there before
                    12005431 | home     | two nodes hold different lists, and the data bears one out
                    12017927 | decision | a volume that was left behind has an older list
                    12073450 | home     | no quorum counts, and the node that seems to wait is taken
                    10040533 | decision | the newest data is on a clone of a clone that is gone
                    12046757 | decision | the newest data is in a snapshot of a volume in error
                    13022419 | decision | nodes have served on both sides of a restore
                    13005753 | decision | a member serves alone, and a volume is on another machine
                    13012577 | home     | a restored volume has lost its Name and its etcd tag
                    14017941 | decision | clones have missed an election, and an original is on another machine
                    15015267 | home     | a node runs a copy, and the clone with the data is in error
                    14018687 | decision | a restored volume has gone on, and has another member's tags
                    14068877 | decision | the same, in the zone that its node had moved to
                    14023875 | home     | a restore was killed, and a node runs a clone of a later cluster
                    14089923 | home     | the survivor is a young clone, and was last saved without tags
                    14096532 | decision | the volumes of two clusters have lost their etcd tags
                    12004122 | home     | a rollback is killed, and the old volumes were blank
                    15028923 | decision | a rollback is killed, and the only member has served since
                    17089487 | home     | a rollback is killed, a quorum serves on, and then loses a member
                    14024990 | home     | only one of two etcd clusters can be rolled back
                    14044786 | decision | a restore is killed, and kops makes volumes for retired ones
                    14096317 | home     | a set was taken with swapped tags, and one of the volumes is free
                    14018389 | home     | only stopped nodes show which tags they look for
                    14017879 | home     | the only member has lost its tags beside its copy
                    16057756 | home     | the later one of two copies has no tags
                    19342 | decision | the only member was restored, and then its group has moved
                    8751 | home     | members were removed, and the last set is of another tool
                    9606 | home     | another tool has saved the only member after a set with its clone
                    12090054 | home     | a volume that was left behind has the tag of a removed member
                    """)
    void a_rare_life_ends_as_it_should(long seed, String end, String what) {
        Lives life = Lives.from(seed, 1);
        assertEquals(List.of(), life.faults(), what);
        assertTrue(life.toString().contains(end), life.toString());
    }

    /** In these lives a verdict is wrong where only the data could tell. The lines do no harm. */
    @Tag("slow")
    @ParameterizedTest(name = "{1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    3002033 | the member went on without the volume that gets its tags back
                    3020588 | two volumes of one zone were given up, and have tags again
                    5006913 | Terraform has not told a serving member that it is the only one
                    5009088 | a survivor knows more members than the set and its tags
                    5024063 | two sets hold a member that has rejoined since
                    5027941 | a node runs an old clone of events, and main lacks its nodes
                    9006656 | the former volumes of two members that were made anew are left
                    12019947 | a node has taken an old copy, and the clone with the data is free
                    12068714 | a copy with the tags of a node has gone on, and its original has not
                    13000237 | most volumes are from before a restore from S3
                    11013160 | nodes have gone back to the cluster from before a restore from S3
                    16066456 | a copy is all that is left of a member, and its node comes by itself
                    17096733 | the same, and all volumes lack a tag
                    14000914 | members are on both sides of a restore, each with one volume
                    1029861 | a newer snapshot of another tool is in no set
                    7039171 | a node runs a copy, whose source was saved once more and is gone
                    10002522 | a volume in a zone without nodes has another member's tags
                    10001266 | one snapshot of a set has dropped the member of another one
                    10052752 | two sets are refused by their data
                    15015907 | Terraform tags what was given up, and our own tags are lost
                    18001121 | a node ran a clone from another zone, and its own member's WAL has diverged
                    """)
    void a_wrong_verdict_leads_to_no_loss_and_in_no_circle(long seed, String what) {
        for (String fault : Lives.from(seed, 1).faults()) {
            assertTrue(
                    fault.startsWith("verdict: ") || fault.startsWith("home: "),
                    what + "\n" + fault);
        }
    }

    /** The data leaves a choice that the model could make. The operator is asked instead. */
    @Tag("slow")
    @ParameterizedTest(name = "{1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    10005846 | the only member has a clone left, and a snapshot with more
                    7082378 | a clone in another zone is of the older one of two sets
                    5029950 | a copy is left, and its original is in error
                    7040562 | the newest set is of an unused clone
                    10003304 | a set recorded the survivor as another member
                    12017034 | such a clone is free, and all nodes are stopped
                    14068519 | a restore is killed, and only its rollback lets other commands go on
                    5785 | an old clone would outvote the members on stopped nodes
                    """)
    void a_tangled_life_ends_in_a_question_and_loses_nothing(long seed, String what) {
        Life life = Life.of(Plot.of(seed));
        String story = what + ": " + life.wrong + "\n" + String.join("\n", life.story);

        assertFalse(life.hasLeftWrites, story);
        assertTrue(life.wrong.isEmpty(), story);
        assertTrue(life.end.startsWith("decision"), story);
    }
}
