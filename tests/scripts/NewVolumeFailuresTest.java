package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Fault;
import practice.Refusal;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.Specs;
import support.TruthTable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A restore whose new volume EC2 drops, lists late, or cannot encrypt. */
@Tag("ci")
class NewVolumeFailuresTest {
    private static final String KEY = Specs.otherKey(Worlds.REGION);
    private static final World THREE = Worlds.named("three-masters");

    private static RestoreFixture afterLosingQuorum(World healthy) {
        World stopped = RestoreFixture.nodesGone(RestoreFixture.withSet(healthy));
        return RestoreFixture.start(
                stopped.without(TruthTable.vol("main", "b")).without(TruthTable.vol("main", "c")));
    }

    @Test
    void a_hundred_spent_tokens_and_a_lost_reply_lead_to_one_volume() {
        try (RestoreFixture account = afterLosingQuorum(THREE)) {
            AtomicInteger left = new AtomicInteger(100);
            account.proxy()
                    .refuse(
                            "IdempotentParameterMismatch",
                            action -> action.equals("CreateVolume") && left.getAndDecrement() > 0);
            account.cloud().fault(Fault.next("CreateVolume", Fault.Kind.REPLY_LOST));

            account.restoreKeeping().mustEnd("done", 0);

            assertEquals(2, account.creations().size());
            assertEquals(List.of(account.only("main/c")), account.made());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_volume_that_is_listed_after_minutes_is_created_once(boolean hasOtherKey) {
        try (RestoreFixture account = afterLosingQuorum(THREE)) {
            account.cloud().fault(Fault.stale("CreateVolume", Duration.ofMinutes(2)));
            String key = hasOtherKey ? KEY : Worlds.kmsKey(Worlds.REGION);

            account.restoreKeeping("--kms-key", key).mustEnd("done", 0);

            assertEquals(List.of(account.only("main/c")), account.made());
            Specs.mustMatch(Worlds.REGION, key, account.made());
        }
    }

    @Test
    void a_volume_that_is_listed_after_the_timeout_is_found_by_the_next_run() {
        try (RestoreFixture account = afterLosingQuorum(THREE)) {
            account.cloud().fault(Fault.stale("CreateVolume", Duration.ofMinutes(1)));
            account.restoreKeeping("--timeout", "20s").mustEnd("unknown", 22);
            account.restoreKeeping().mustEnd("done", 0);
            assertEquals(1, account.made().size());
        }
    }

    @Test
    void a_run_leaves_one_volume_in_error_and_names_its_deletion() {
        try (RestoreFixture account = afterLosingQuorum(THREE)) {
            account.cloud().fault(Fault.next(9, "CreateVolume", Fault.Kind.VOLUME_FAILS));
            Harness.Ran ran = account.restoreKeeping().mustEnd("unknown", 22);
            assertEquals(1, account.made().size());
            String deletion = "delete-volume --volume-id " + account.made().get(0).id();
            assertTrue(ran.out().contains(deletion), ran.shown());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "denied, true, false",
        "denied, false, true",
        "denied, true, true",
        "Disabled, true, false",
        "Disabled, false, true"
    })
    void an_unusable_key_never_leads_to_an_unencrypted_volume_unasked(
            String trouble, boolean isTyped, boolean isInSpec) {
        try (RestoreFixture account =
                afterLosingQuorum(Specs.withKey(Specs.unencrypted(THREE), KEY))) {
            if (trouble.equals("denied")) {
                account.cloud().refuse(new Refusal.DeniedAction("kms:CreateGrant"));
            } else {
                account.cloud().keyState(KEY, trouble);
            }
            Harness operator = account.harness();
            Harness.Ran stopped =
                    operator.paste(
                            "restore-volume --set s1 --yes --cluster "
                                    + Worlds.CLUSTER
                                    + (isTyped ? " --kms-key " + KEY : "")
                                    + (isInSpec ? " --state-store " + StateStore.URL : ""));
            assertEquals(trouble.equals("denied") ? 22 : 20, stopped.code(), stopped.shown());
            assertEquals(List.of(), account.made());
            assertFalse(stopped.next().get(0).contains(KEY), stopped.shown());

            Harness.Ran plan = operator.paste(stopped.next().get(0)).mustEnd("planned", 0);
            operator.paste(plan.next().get(0)).mustEnd("done", 0);

            assertEquals(isInSpec, plan.json().at("/changes/0/after/encrypted").asBoolean());
            assertEquals(isInSpec, account.only("main/c").encrypted());
            assertEquals(1, account.made().size());
        }
    }

    @ParameterizedTest
    @CsvSource({"gp3a, 250", "io2a, 0"})
    void a_newer_volume_type_keeps_its_rates(String type, int throughput) {
        World world = THREE.withVolumes(volume -> volume.type(type, 4000, throughput));
        try (RestoreFixture account = afterLosingQuorum(world)) {
            assertEquals(0, account.restore("--set", "s1", "--volume-type", type).code());
            account.restoreKeeping().mustEnd("done", 0);
            World.Volume made = account.only("main/c");
            assertEquals(
                    List.of(type, 4000, throughput),
                    List.of(made.type(), made.iops(), made.throughput()));
        }
    }
}
