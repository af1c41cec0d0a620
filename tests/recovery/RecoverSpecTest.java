package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Refusal;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.Specs;

import java.util.List;
import java.util.stream.Stream;

/** The volumes that recover creates follow the cluster spec, or its follow-up says why not. */
@Tag("ci")
class RecoverSpecTest extends RebuildFixture {
    private static final String KEY = Specs.otherKey(Worlds.REGION);

    /** A survivor with and without snapshots, and one empty volume. */
    static Stream<World> outages() {
        return Stream.of(LOST, SURVIVOR, HEALTHY.without(main("c")));
    }

    @ParameterizedTest
    @MethodSource("outages")
    void new_volumes_get_the_key_of_the_spec(World outage) {
        start(Specs.withKey(outage, KEY));
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        Specs.mustMatch(Worlds.REGION, KEY, account.made());
        assertFalse(ran.warnings().contains("ENCRYPTION_DIFFERS"), ran.shown());
        assertNoKeyLost("main");
    }

    @ParameterizedTest
    @MethodSource("outages")
    void an_unusable_key_leaves_an_edit_before_the_import(World outage) {
        start(Specs.withKey(outage, KEY), RestoreFixture.quick().keyState(KEY, "Disabled"));
        Harness.Ran ran = recover(RestoreFixture.with(confirming(), "-o", "table"));
        assertEquals(0, ran.code(), ran.shown());
        String screen = ran.out().replaceAll("\\s+", " ");
        int edit = screen.indexOf("set kmsKeyId: " + Worlds.kmsKey(Worlds.REGION));
        assertTrue(edit >= 0 && edit < screen.indexOf("terraform state rm"), ran.shown());
        assertNoKeyLost("main");
    }

    @ParameterizedTest
    @MethodSource("outages")
    void a_denied_key_stops_the_recovery_instead_of_leaving_volumes_unencrypted(World outage) {
        World plain = Specs.unencrypted(outage).withSnapshots(Specs::unencrypted);
        start(Specs.withKey(plain, KEY));
        account.cloud().refuse(new Refusal.DeniedAction("kms:CreateGrant"));
        Harness.Ran ran = recover(confirming()).mustEnd("partial", 21);
        assertTrue(account.made().isEmpty(), ran.shown());

        // It can stop once for each missing volume, because the spec still names the key.
        for (int missing = 6 - account.live().size(); missing > 0 && ran.code() != 0; missing--) {
            Harness.Ran plan = harness().paste(ran.next().get(0).replace("=", " "));
            harness().paste(plan.mustEnd("planned", 0).next().get(0)).mustEnd("done", 0);
            ran = recover(confirming());
        }

        ran.mustEnd("done", 0);
        assertTrue(account.made().stream().allMatch(World.Volume::encrypted));
        assertNoKeyLost("main");
    }

    @Test
    void a_volume_that_was_never_created_leaves_no_edit() {
        World outage = Specs.withKey(LOST.without(main("a")), Specs.otherKey("eu-west-1"));
        start(outage);
        List.of("a", "b", "c")
                .forEach(zone -> account.cloud().exhaust(Worlds.REGION + zone, "gp3"));
        Harness.Ran failed = recover(confirming()).mustEnd("partial", 21);
        assertFalse(failed.warnings().contains("ENCRYPTION_DIFFERS"), failed.shown());
    }

    @Test
    void without_any_volume_an_unusable_key_gives_way_to_the_default_key() {
        World world = withFullSpec(Specs.withKey(NO_VOLUME, KEY), "");
        start(world, RestoreFixture.quick().keyState(KEY, "PendingDeletion"));
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertTrue(ran.warnings().contains("ENCRYPTION_DIFFERS"), ran.shown());
        assertTrue(account.made().stream().allMatch(World.Volume::encrypted));
        assertRestored();
    }

    @ParameterizedTest
    @MethodSource("outages")
    void without_capacity_the_next_commands_continue_with_another_type(World outage) {
        start(Specs.withKey(outage, KEY));
        account.cloud().exhaust(Worlds.REGION + "c", "gp3");
        Harness.Ran failed = recover(confirming()).mustEnd("partial", 21);
        assertTrue(failed.next().get(0).contains("--volume-type gp2"), failed.shown());
        Harness.Ran plan =
                harness().paste(failed.next().get(0).replace("=", " ")).mustEnd("planned", 0);
        harness().paste(plan.next().get(0)).mustEnd("done", 0);
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals(
                account.made().size(), ran.out().split("terraform import").length - 1, ran.shown());
        assertTrue(account.made().stream().anyMatch(volume -> volume.type().equals("gp2")));
        assertEquals(account.membersMade().size(), account.made().size());
        Specs.mustMatch(Worlds.REGION, KEY, account.made());
        assertNoKeyLost("main");
    }
}
