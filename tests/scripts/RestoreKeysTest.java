package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import practice.Cloud;
import practice.Fault;
import practice.PracticeClock;
import practice.Settings;
import practice.World;
import practice.Worlds;
import aws.RepliesTest;
import support.Harness;

/** What restore-volume does about a KMS key that EC2 cannot use. */
@Tag("ci")
class RestoreKeysTest {
    private static final String[] RESTORE = {"--cluster", Worlds.CLUSTER, "--set", "night-1", "--yes"};
    private static final String KEY = Worlds.kmsKey(Worlds.REGION);

    @ParameterizedTest
    @ValueSource(strings = {"Disabled", "PendingDeletion", "Unavailable"})
    void a_key_that_cannot_be_used_is_refused_before_anything_is_made(String state) {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"), Settings.defaults().keyState(KEY, state))) {
            List<World.Volume> before = cloud.volumes();
            Harness.Ran ran = new Harness(cloud.endpoint()).restoreVolume(RESTORE);
            assertEquals(20, ran.code(), ran.out());
            assertTrue(ran.texts("problems", "code").contains("KEY_UNUSABLE"), ran.out());
            assertTrue(ran.err().contains(state), ran.err());
            assertEquals(before, cloud.volumes());
        }
    }

    @Test
    void without_the_permission_to_ask_a_usable_key_restores() {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"))) {
            cloud.fault(Fault.next("DescribeKey", Fault.Kind.DENIED));
            Harness.Ran ran = new Harness(cloud.endpoint()).restoreVolume(RESTORE);
            assertEquals(0, ran.code(), ran.err());
        }
    }

    /** KMS answers in JSON, and the SDK reads an empty body as a reply without anything in it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_reply_that_says_nothing_of_the_key_restores(boolean isHttp) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"));
                RepliesTest.Between endpoint = new RepliesTest.Between(cloud, "DescribeKey", (x, form) -> {
                    x.sendResponseHeaders(isHttp ? 200 : -1, -1);
                })) {
            Harness.Ran ran = new Harness(endpoint.endpoint()).restoreVolume(RESTORE);
            assertEquals(0, ran.code(), ran.err());
            assertTrue(new Harness(endpoint.endpoint()).verify().errors().contains("UNTOLD"));
        }
    }

    @Test
    void without_the_permission_to_ask_an_unusable_key_is_noticed_after_a_few_looks_and_no_old_volume_is_touched() {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"), Settings.defaults().keyState(KEY, "Disabled")
                .clock(PracticeClock.manual(Instant.now())))) {
            List<World.Volume> before = cloud.volumes();
            cloud.fault(Fault.next("DescribeKey", Fault.Kind.DENIED));
            Harness.Ran ran = Harness.in(cloud).restoreVolume(RESTORE);
            assertEquals(22, ran.code(), ran.out());
            assertTrue(ran.texts("problems", "code").contains("VOLUME_FAILED"), ran.out());
            long looks = cloud.journal().stream().filter(r -> r.action().equals("DescribeVolumes")).count();
            assertTrue(looks < 30, looks + " looks at volumes, one or two a second");
            assertTrue(cloud.volumes().containsAll(before), "the old volumes are as they were");
        }
    }
}
