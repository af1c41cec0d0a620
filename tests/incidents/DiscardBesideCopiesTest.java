package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;

import support.Await;
import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.util.List;

/** The operator discards the survivors of main after the snapshot set was partly restored. */
class DiscardBesideCopiesTest {
    private static final String KEY = "k8s.io/etcd/main";
    private static final World STOPPED =
            RestoreFixture.nodesGone(RestoreFixture.withSet(Worlds.named("three-masters")));

    @ParameterizedTest(name = "the survivor has the tag {0}")
    @ValueSource(strings = {"c/a,b,c", "c/a,b,c,d"})
    void beside_a_restored_quorum_it_is_refused(String tag) throws Exception {
        World world = without("a", "b").withVolume(volume("c"), it -> it.tag(KEY, tag));
        try (RestoreFixture account = RestoreFixture.start(world)) {
            copyByHand(account, "a");
            copyByHand(account, "b");

            List<String> errors = discard(account).mustEnd("refused", 20).errors();
            assertEquals("RESTORED_BEFORE", errors.getFirst());
            assertTrue(isTagged(account, volume("c")));
        }
    }

    @ParameterizedTest(name = "copies of {0}")
    @ValueSource(strings = {"c", "b c"})
    void a_survivor_that_is_younger_than_the_copies_is_not_left_tagged(String copied)
            throws Exception {
        try (RestoreFixture account = RestoreFixture.start(without("a", "b", "c"))) {
            for (String member : copied.split(" ")) {
                copyByHand(account, member);
            }
            account.cloud().clock().advance(Duration.ofHours(1));
            account.makeBlankCopy(STOPPED.volume(volume("a")));
            String survivor = account.only("main/a").id();

            Harness.Ran ran = discard(account);
            assertEquals(isTagged(account, survivor) ? 20 : 0, ran.code(), ran.shown());
        }
    }

    @Test
    void the_hint_of_the_refusal_leads_to_a_whole_discard() throws Exception {
        try (RestoreFixture account = RestoreFixture.start(without("a", "b"))) {
            List<String> copies = List.of(copyByHand(account, "a"), copyByHand(account, "b"));
            assertTrue(discard(account).out().contains("--rollback s1.1"));

            account.rollBack("s1.1", "--etcd", "main").mustEnd("done", 0);
            discard(account).mustEnd("done", 0);

            assertFalse(isTagged(account, volume("c")));
            copies.forEach(copy -> assertFalse(isTagged(account, copy), copy));
        }
    }

    @Test
    void a_finished_discard_can_be_repeated_after_the_last_member_got_an_empty_volume() {
        try (RestoreFixture account = RestoreFixture.start(without("a", "b"))) {
            discard(account).mustEnd("done", 0);
            account.startNodes(List.of("b", "c"));
            account.restore("--etcd", "main", "--member", "a", "--empty", "--yes")
                    .mustEnd("done", 0);
            RestoreFixture.mustEndUnchanged(discard(account));
        }
    }

    @ParameterizedTest(name = "a copy of {0}")
    @ValueSource(strings = {"a", "b", "c"})
    void beside_one_copy_every_survivor_is_retired(String copied) throws Exception {
        try (RestoreFixture account = RestoreFixture.start(without(copied))) {
            copyByHand(account, copied);
            discard(account).mustEnd("done", 0);

            for (String member : List.of("a", "b", "c")) {
                assertFalse(!member.equals(copied) && isTagged(account, volume(member)), member);
            }
            RestoreFixture.mustEndUnchanged(discard(account));
        }
    }

    @Test
    void an_interrupted_discard_is_not_finished_without_the_option() throws Exception {
        try (RestoreFixture account = RestoreFixture.start(without("a", "b"))) {
            copyByHand(account, "a");
            account.proxy().expireAfter(3); // One volume is created, and the survivor is retired.
            discard(account);
            assertFalse(isTagged(account, volume("c")));

            Harness.Ran ran =
                    account.harness()
                            .restoreVolume(
                                    "--cluster",
                                    Worlds.CLUSTER,
                                    "--set",
                                    "s1",
                                    "--etcd",
                                    "main",
                                    "--yes");
            assertTrue(ran.mustEnd("refused", 20).errors().contains("DISCARD_BEGUN"), ran.shown());
        }
    }

    private static Harness.Ran discard(RestoreFixture account) {
        return account.restoreKeeping("--etcd", "main", "--discard-survivors");
    }

    private static boolean isTagged(RestoreFixture account, String volume) {
        return account.now().volume(volume).tags().containsKey(KEY);
    }

    private static World without(String... members) {
        World world = STOPPED;
        for (String member : members) {
            world = world.without(volume(member));
        }
        return world;
    }

    private static String copyByHand(RestoreFixture account, String member) throws Exception {
        World.Volume lost = STOPPED.volume(volume(member));
        String snapshot =
                STOPPED.snapshots().stream()
                        .filter(it -> it.volumeId().equals(lost.id()))
                        .findFirst()
                        .orElseThrow()
                        .id();
        List<Tag> tags =
                lost.tags().entrySet().stream()
                        .map(tag -> Tag.builder().key(tag.getKey()).value(tag.getValue()).build())
                        .toList();
        TagSpecification labels =
                TagSpecification.builder().resourceType(ResourceType.VOLUME).tags(tags).build();
        String id =
                account.ec2()
                        .createVolume(copy ->
                                copy.snapshotId(snapshot)
                                        .availabilityZone(lost.zone())
                                        .volumeType(lost.type())
                                        .tagSpecifications(labels))
                        .volumeId();
        Await.until("the copy", () -> account.now().volume(id).state().equals("available"));
        return id;
    }

    private static String volume(String member) {
        return Worlds.volumeId(Worlds.CLUSTER, "main", member);
    }
}
