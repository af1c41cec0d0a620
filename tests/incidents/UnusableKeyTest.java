package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** While the volumes' KMS key can be brought back, that is the only advice. */
class UnusableKeyTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final String KEY = Worlds.kmsKey(Worlds.REGION);

    @ParameterizedTest
    @CsvSource({"PendingDeletion, cancel-key-deletion", "Disabled, enable-key"})
    void both_checks_name_the_key_and_its_repair_first(String state, String first) {
        World world = THREE.plus(Worlds.set("s1", THREE, Instant.now()));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick().keyState(KEY, state))) {
            Harness harness = Harness.in(cloud);
            for (Harness.Ran ran : List.of(harness.verify(), harness.verifySnapshots())) {
                assertTrue(List.of(20, 21).contains(ran.code()), ran.shown());
                assertTrue(ran.refusals().contains("KEY_UNUSABLE " + KEY), ran.shown());
                assertEquals(1, ran.next().size(), ran.shown());
                assertTrue(ran.next().get(0).startsWith("aws kms " + first + " --key-id " + KEY));
                assertTrue(ran.next().get(0).contains("aws kms enable-key"), ran.shown());
                assertFalse(ran.out().contains("manual-restore.md"), ran.shown());
            }
        }
    }

    @Test
    void the_key_of_an_older_set_does_not_matter() {
        String old = KEY.replaceFirst(".$", "f");
        World before = THREE.withVolumes(volume -> volume.encryptedWith(old));
        World world =
                THREE.plus(Worlds.set("old", before, Instant.now().minus(Duration.ofDays(9))))
                        .plus(Worlds.set("new", THREE, Instant.now()));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick().keyState(old, "Disabled"))) {
            Harness.in(cloud).verifySnapshots().mustEnd("fresh", 0);
        }
    }
}
