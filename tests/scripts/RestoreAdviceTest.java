package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import tools.jackson.databind.JsonNode;

import java.time.Instant;

/** What restore-volume reports and advises is true, and works when it is followed. */
class RestoreAdviceTest {
    private static final String C = Worlds.CLUSTER;
    private static final String DISK = "vol-0123456789abcdef0";
    private static final World ONE_GONE =
            Worlds.named("one-volume-gone").plus(CopyRetentionTest.set(1));

    private static Harness.Ran restore(RestoreFixture account, String words) {
        return account.harness().restoreVolume(("--cluster " + C + " " + words).strip().split(" "));
    }

    /** The last problem with this code. */
    private static JsonNode problem(Harness.Ran ran, String code) {
        int index = ran.texts("problems", "code").lastIndexOf(code);
        assertTrue(index >= 0, ran.shown());
        return ran.json().get("problems").get(index);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--set h1", "--etcd main"})
    void one_lost_volume_leads_to_an_empty_volume(String words) {
        try (RestoreFixture account = RestoreFixture.start(ONE_GONE)) {
            Harness.Ran ran = restore(account, words).mustEnd("refused", 20);
            String hint = problem(ran, ran.errors().get(0)).get("hint").asString();
            assertTrue(hint.contains("no snapshot set is needed"), hint);
            assertTrue(ran.next().getFirst().contains("one-member-volume-lost.md"), ran.shown());
        }
    }

    @Test
    void a_volume_that_only_lost_its_tags_does_not_lead_to_an_empty_volume() {
        World world =
                RestoreFixture.withSet(Worlds.named("three-masters"))
                        .withVolume(
                                TruthTable.vol("main", "c"),
                                v -> v.detached().untag("k8s.io/etcd/main"));
        try (RestoreFixture account = RestoreFixture.start(world)) {
            Harness.Ran ran = restore(account, "").mustEnd("refused", 20);
            assertFalse(ran.shown().contains("one-member-volume-lost.md"), ran.shown());
            String hint = problem(ran, "NOTHING_LOST").get("hint").asString();
            assertTrue(hint.contains("verify-quorum-volumes"), hint);
        }
    }

    @Test
    void a_disk_with_the_tags_of_a_node_can_be_retired_and_brought_back() {
        World lost = RestoreFixture.quorumLost();
        World.Volume disk =
                World.Volume.gp3(DISK, "eu-central-1b", 100, Instant.now().minusSeconds(9999))
                        .tags(lost.instance(Worlds.instanceId(C, "b")).tags());
        try (RestoreFixture account = RestoreFixture.start(lost.plus(disk))) {
            Harness.Ran refused = restore(account, "--set s1").mustEnd("refused", 20);
            String hint = refused.texts("problems", "hint").toString();
            assertTrue(hint.contains("fix-tags --volume " + DISK + " --retire"), hint);

            account.harness()
                    .fixTags("--cluster", C, "--volume", DISK, "--retire", "--yes")
                    .mustEnd("done", 0);
            account.verify().mustEnd("lost", 20);
            restore(account, "--set s1 --yes").mustEnd("done", 0);

            restore(account, "--rollback spare-" + DISK + ".1 --yes").mustEnd("done", 0);
            assertEquals(disk.tags(), account.tags().get(DISK));
        }
    }

    /** The proxy encrypts new volumes, as EBS encryption by default does. */
    @Test
    void a_volume_that_ec2_encrypted_is_reported_as_encrypted() {
        World plain = RestoreFixture.nodesGone(Worlds.named("single-master"));
        plain = RestoreFixture.withSet(plain.withVolumes(RestoreAdviceTest::unencrypted));
        try (RestoreFixture account =
                RestoreFixture.start(plain.without(TruthTable.vol("main", "a")))) {
            String plan = restore(account, "--set s1").planId();
            account.proxy()
                    .edit(reply ->
                            reply.contains("DescribeVolumesResponse")
                                    ? reply.replace("<encrypted>false", "<encrypted>true")
                                    : reply);
            Harness.Ran ran = account.restoreKeeping("--plan", plan).mustEnd("done", 0);
            assertEquals(plan, ran.planId());
            assertEquals("true", ran.json().at("/changes/0/after/encrypted").asString());
            assertTrue(ran.warnings().contains("ENCRYPTION_DIFFERS"), ran.shown());
            JsonNode terraform = problem(ran, "TERRAFORM");
            assertTrue(terraform.get("hint").asString().contains("terraform import"));
            assertTrue(terraform.get("summary").asString().contains("encrypted"), ran.shown());
        }
    }

    @Test
    void a_volume_that_is_encrypted_as_requested_gets_no_warning() {
        try (RestoreFixture account = RestoreFixture.start(RestoreFixture.quorumLost())) {
            Harness.Ran ran = account.restoreKeeping().mustEnd("done", 0);
            assertFalse(ran.shown().contains("ENCRYPTION_DIFFERS"), ran.shown());
        }
    }

    private static World.Volume unencrypted(World.Volume volume) {
        return World.Volume.gp3(volume.id(), volume.zone(), volume.sizeGib(), volume.createdAt())
                .tags(volume.tags());
    }
}
