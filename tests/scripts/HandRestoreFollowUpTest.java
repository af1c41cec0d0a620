package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.Specs;
import support.TruthTable;

/** What the next kops update or terraform apply needs after a restore by hand. */
class HandRestoreFollowUpTest {
    private static final String MAIN_C = TruthTable.vol("main", "c");
    private static final String KEY = Specs.otherKey(Worlds.REGION);

    /** The spec asks for another key than main/c has, if a key is given. */
    private static World restored(int hoursAgo, String key) {
        World three = Specs.withKey(SetHistory.TWO_ETCDS, Worlds.kmsKey(Worlds.REGION));
        World.Snapshot source =
                World.Snapshot.of(
                        Worlds.id("snap", "by hand"),
                        three.volume(MAIN_C),
                        SetHistory.ago(hoursAgo + 1));
        return three.plus(source)
                .withVolume(
                        MAIN_C,
                        v ->
                                v.fromSnapshot(source.id())
                                        .createdAt(SetHistory.ago(hoursAgo))
                                        .encryptedWith(key.isEmpty() ? v.kmsKeyId() : key));
    }

    private static Harness.Ran run(World world, String command) {
        try (Cloud cloud = SetHistory.start(world)) {
            Harness.Ran ran = SetHistory.run(cloud, command + SetHistory.STORE);
            assertEquals(0, ran.code(), ran.shown());
            return ran;
        }
    }

    @ParameterizedTest
    @CsvSource({"verify-quorum-volumes, false", "fix-tags, false", "fix-tags --yes, true"})
    void the_import_and_the_edit_of_the_spec_are_on_the_screen(String command, boolean lacksTag) {
        World world = restored(1, KEY);
        if (lacksTag) {
            // As on a volume that has inherited the tags of our snapshot.
            world = world.withVolume(MAIN_C, v -> v.tag("KubernetesCluster", ""));
        }
        String screen = run(world, command + " -o table").out().replaceAll("\\s+", " ");
        assertTrue(screen.contains("warning ENCRYPTION_DIFFERS"), screen);
        assertTrue(screen.contains("set kmsKeyId: " + KEY), screen);
        assertTrue(screen.matches(".*terraform import \\S+ " + MAIN_C + ".*"), screen);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1000, false"})
    void with_the_right_key_only_a_recent_restore_is_mentioned(int hoursAgo, boolean isMentioned) {
        Harness.Ran ran = run(restored(hoursAgo, ""), "verify-quorum-volumes");
        assertFalse(ran.out().contains("ENCRYPTION_DIFFERS"), ran.shown());
        assertEquals(isMentioned, ran.out().contains("terraform import"), ran.shown());
    }
}
