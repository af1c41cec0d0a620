package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Fault;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.Specs;
import support.TruthTable;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Restored volumes survive the next kops update or terraform apply, or the screen says why not. */
@Tag("ci")
class RestoreSpecTest {
    private static final String C = Worlds.CLUSTER;
    private static final String HERE = Worlds.REGION;
    private static final String THERE = "eu-west-1";
    private static final String STORE = " --state-store " + StateStore.URL;
    private static final String OLD_KEY = Worlds.kmsKey(HERE);
    private static final String KEY = Specs.otherKey(HERE);
    private static final String WARNING = "ENCRYPTION_DIFFERS";
    private static final String MAIN_A = TruthTable.vol("main", "a");
    private static final String MAIN_C = TruthTable.vol("main", "c");
    private static final World THREE = Worlds.named("three-masters");
    private static final World LOST = Specs.withKey(RestoreFixture.quorumLost(), KEY);

    private static Harness.Ran restore(Cloud cloud, String words) {
        return Harness.in(cloud).restoreVolume(("--cluster " + C + " " + words).split(" "));
    }

    private static Harness.Ran restore(RestoreFixture account, String words) {
        return restore(account.cloud(), words);
    }

    /** The edit is on the screen, above every Terraform command. */
    private static void mustShowBeforeImport(String edit, Harness.Ran ran) {
        String screen = ran.out().replaceAll("\\s+", " ");
        int at = screen.indexOf(edit);
        assertTrue(at >= 0 && at < screen.indexOf("terraform state rm"), ran.shown());
        assertTrue(screen.contains("warning " + WARNING), ran.shown());
    }

    /** Runs every kind of restore of restore-volume, and returns the volumes that it created. */
    private static List<World.Volume> restoreOfKind(String kind, World healthy, String options) {
        World saved = RestoreFixture.withSet(healthy);
        World stopped = RestoreFixture.nodesGone(saved);
        World twoLost = stopped.without(TruthTable.vol("main", "b")).without(MAIN_C);
        World world =
                switch (kind) {
                    case "--set s1" -> twoLost;
                    case "--empty --member c" -> saved.without(MAIN_C);
                    default -> stopped;
                };
        try (RestoreFixture account = RestoreFixture.start(world)) {
            Harness.Ran plan = restore(account, kind + options).mustEnd("planned", 0);
            Harness.Ran ran = Harness.in(account.cloud()).paste(plan.next().get(0));
            ran.mustEnd("done", 0);
            assertFalse(ran.shown().contains(WARNING), ran.shown());
            assertEquals(
                    account.made().get(0).encrypted(),
                    plan.json().at("/changes/0/after/encrypted").asBoolean());
            String shown = plan.json().at("/changes/0/after/kms_key").asString();
            assertTrue(shown.isEmpty() || shown.equals(account.made().get(0).kmsKeyId()), shown);
            return account.made();
        }
    }

    static Stream<String> kinds() {
        return Stream.of(
                "--set s1",
                "--set s1 --etcd main --discard-survivors",
                "--set s1 --etcd main --discard-survivors --stage all --accept-skew",
                "--empty --member c");
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void a_set_that_predates_the_key_is_restored_with_it(String kind) {
        Specs.mustMatch(HERE, KEY, restoreOfKind(kind, Specs.withKey(THREE, KEY), STORE));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void a_set_that_predates_encryption_is_restored_encrypted(String kind) {
        List<World.Volume> made = restoreOfKind(kind, Specs.unencrypted(THREE), STORE);
        assertTrue(made.get(0).kmsKeyId().endsWith("alias/aws/ebs"), made::toString);
        Specs.mustMatch(HERE, made.get(0).kmsKeyId(), made);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void the_option_names_the_key_without_a_state_store(String kind) {
        Specs.mustMatch(HERE, KEY, restoreOfKind(kind, THREE, " --kms-key " + KEY));
    }

    @Test
    void a_single_snapshot_is_restored_with_the_key() {
        World single = RestoreFixture.withSet(Specs.withKey(Worlds.named("single-master"), KEY));
        World.Snapshot snapshot =
                single.snapshots().stream()
                        .filter(s -> s.volumeId().equals(MAIN_A))
                        .findAny()
                        .get();
        World lost = RestoreFixture.nodesGone(single).without(MAIN_A);
        try (RestoreFixture account = RestoreFixture.start(lost)) {
            restore(account, "--etcd main --member a --yes --snapshot " + snapshot.id() + STORE)
                    .mustEnd("done", 0);
            Specs.mustMatch(HERE, KEY, account.made());
        }
    }

    @Test
    void an_empty_volume_is_unencrypted_if_the_spec_says_so() {
        World world = Specs.withEncryption(THREE, "encryptedVolume: false");
        Specs.mustMatch(HERE, "", restoreOfKind("--empty --member c", world, STORE));
    }

    @Test
    void the_second_stage_keeps_the_key_of_the_first_without_the_option() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            restore(account, "--set s1 --yes --kms-key " + KEY).mustEnd("done", 0);
            String restored = account.membersMade().get(0);
            account.startNodes(List.of("a", restored));
            restore(account, "--set s1 --etcd main --stage rest --yes").mustEnd("done", 0);
            Specs.mustMatch(HERE, KEY, List.of(account.only("main/b"), account.only("main/c")));
        }
    }

    @Test
    void a_plan_with_the_option_is_not_applied_without_it() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            String plan = restore(account, "--set s1 --kms-key " + KEY).planId();
            restore(account, "--set s1 --yes --plan " + plan).mustEnd("refused", 20);
            assertEquals(2, restore(account, "--set s1 --kms-key my-key").code());
            account.mustBeUnchanged();
        }
    }

    private static Cloud backupRegion(String keyInSpec) {
        World world = RestoreFixture.withSet(Specs.withKey(THREE, keyInSpec));
        Cloud cloud = Cloud.start(world, RestoreFixture.quick());
        Harness.in(cloud)
                .copySnapshots("--cluster", C, "--set", "s1", "--to-region", THERE, "--yes")
                .mustEnd("done", 0);
        return cloud;
    }

    private static Harness.Ran restoreThere(Cloud cloud, String options) {
        String words = "--set s1 --region " + THERE + options;
        String plan = restore(cloud, words).mustEnd("planned", 0).planId();
        Harness.Ran ran = restore(cloud, words + " -o table --yes --plan " + plan);
        assertEquals(0, ran.code(), ran.shown());
        return ran;
    }

    @Test
    void in_a_backup_region_the_volumes_get_the_key_of_its_spec() {
        String key = Specs.otherKey(THERE);
        try (Cloud cloud = backupRegion(key)) {
            assertFalse(restoreThere(cloud, STORE).out().contains(WARNING));
            Specs.mustMatch(THERE, key, cloud.volumes(THERE));
        }
    }

    @Test
    void in_a_backup_region_a_key_of_the_lost_region_must_leave_the_spec() {
        try (Cloud cloud = backupRegion(OLD_KEY)) {
            Harness.Ran ran = restoreThere(cloud, STORE);
            mustShowBeforeImport("set kmsKeyId: " + cloud.volumes(THERE).get(0).kmsKeyId(), ran);
            mustShowBeforeImport("because it is not in " + THERE, ran);
        }
    }

    @Test
    void in_a_backup_region_an_unread_spec_is_not_taken_to_match() {
        try (Cloud cloud = backupRegion(Specs.otherKey(THERE))) {
            mustShowBeforeImport("the cluster spec was not read", restoreThere(cloud, ""));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Disabled", "PendingDeletion"})
    void a_key_in_an_unusable_state_is_not_tried_and_the_plan_says_so(String state) {
        Settings settings = RestoreFixture.quick().keyState(KEY, state);
        try (RestoreFixture account = RestoreFixture.start(LOST, settings)) {
            Harness.Ran plan = restore(account, "--set s1" + STORE).mustEnd("planned", 0);
            assertTrue(plan.warnings().contains(WARNING), plan.shown());
            assertFalse(plan.out().contains("set kmsKeyId"), plan.shown());
            Harness.Ran ran = restore(account, "--set s1 --yes -o table" + STORE);
            mustShowBeforeImport("set kmsKeyId: " + OLD_KEY, ran);
            mustShowBeforeImport("because it is " + state, ran);
            assertEquals(1, account.creations().size());
            Specs.mustMatch(HERE, OLD_KEY, account.made());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kms:*", "kms:CreateGrant"})
    void a_key_that_this_role_may_not_use_does_not_block_the_restore(String denied) {
        String policy =
                """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Action": ["ec2:*", "s3:*", "kms:*"], "Resource": "*"},
                  {"Effect": "Deny", "Action": "%s", "Resource": "%s"}]}
                """;
        try (RestoreFixture account = RestoreFixture.start(LOST, Settings.defaults())) {
            account.cloud().policy(policy.formatted(denied, KEY));
            Harness.Ran ran =
                    restore(
                            account,
                            "--set s1 --etcd main --discard-survivors --yes -o table" + STORE);
            assertEquals(0, ran.code(), ran.shown());
            mustShowBeforeImport("set kmsKeyId: " + OLD_KEY, ran);
            assertEquals(2, account.made().size(), account.made()::toString);
            Specs.mustMatch(HERE, OLD_KEY, account.made());
        }
    }

    @Test
    void a_key_that_ec2_refuses_does_not_block_the_restore() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.cloud().fault(Fault.next("CreateVolume", Fault.Kind.DENIED));
            mustShowBeforeImport(
                    "EC2 refused", restore(account, "--set s1 --yes -o table" + STORE));
            Specs.mustMatch(HERE, OLD_KEY, account.made());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"VOLUME_VANISHES", "REPLY_LOST", "SERVER_ERROR_AFTER_EFFECT"})
    void one_passing_failure_does_not_give_up_the_key(Fault.Kind kind) {
        try (RestoreFixture account = RestoreFixture.start(LOST, Settings.defaults())) {
            account.cloud().fault(Fault.next("CreateVolume", kind));
            restore(account, "--set s1 --yes" + STORE).mustEnd("done", 0);
            assertEquals(1, account.made().size());
            Specs.mustMatch(HERE, KEY, account.made());
        }
    }

    @Test
    void a_refusal_after_a_lost_reply_creates_no_second_volume() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.cloud().fault(Fault.nth(1, "CreateVolume", Fault.Kind.REPLY_LOST));
            account.cloud().fault(Fault.nth(2, "CreateVolume", Fault.Kind.DENIED));
            restore(account, "--set s1 --yes" + STORE);
            restore(account, "--set s1 --yes" + STORE);
            assertEquals(List.of(account.only("main/c")), account.made());
            Specs.mustMatch(HERE, KEY, account.made());
        }
    }

    @Test
    void a_refused_key_does_not_block_a_restore_whose_first_token_is_spent() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            restore(account, "--set s1 --yes" + STORE).mustEnd("done", 0);
            account.deleteVolumes(List.of(account.only("main/c").id()));
            account.cloud().fault(Fault.nth(1, "CreateVolume", Fault.Kind.DENIED));
            account.cloud().fault(Fault.nth(3, "CreateVolume", Fault.Kind.DENIED));
            restore(account, "--set s1 --yes" + STORE).mustEnd("done", 0);
            assertEquals(OLD_KEY, account.only("main/c").kmsKeyId());
        }
    }

    @Test
    void a_rerun_with_the_spec_finds_a_volume_that_ec2_does_not_show_yet() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            String words = "--set s1 --etcd main --discard-survivors --yes --timeout 1s";
            account.cloud().fault(Fault.stale("CreateVolume", Duration.ofSeconds(8)));
            account.cloud().fault(Fault.nth(2, "CreateVolume", Fault.Kind.DENIED));
            restore(account, words);
            assertEquals(1, account.made().size());
            restore(account, words + STORE);
            assertEquals(2, account.made().size(), account.made()::toString);
        }
    }

    @Test
    void an_unusable_key_of_the_option_is_reported_without_a_spec() {
        Settings settings = RestoreFixture.quick().keyState(KEY, "Disabled");
        try (RestoreFixture account = RestoreFixture.start(LOST, settings)) {
            Harness.Ran ran = restore(account, "--set s1 --yes -o table --kms-key " + KEY);
            mustShowBeforeImport(KEY + " is not used", ran);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "encryptedVolume: false, set encryptedVolume: true",
        "volumeType: gp3, set encryptedVolume: true",
        "'encryptedVolume: true\n      kmsKeyId: alias/etcd', set kmsKeyId: arn:aws:kms:"
    })
    void a_spec_that_no_volume_can_match_is_edited_before_the_import(String lines, String edit) {
        World world = Specs.withEncryption(RestoreFixture.quorumLost(), lines);
        try (RestoreFixture account = RestoreFixture.start(world)) {
            mustShowBeforeImport(edit, restore(account, "--set s1 --yes -o table" + STORE));
        }
    }

    @Test
    void a_volume_that_has_outgrown_the_spec_is_edited_before_the_import() {
        World world = RestoreFixture.quorumLost().withVolume(MAIN_A, v -> v.sizeGib(40));
        try (RestoreFixture account = RestoreFixture.start(world)) {
            Harness.Ran ran = restore(account, "--set s1 --yes" + STORE).mustEnd("done", 0);
            assertTrue(ran.texts("problems", "hint").toString().contains("set volumeSize: 40"));
            String summaries = ran.texts("problems", "summary").toString();
            assertTrue(summaries.contains("WARNING: first set volumeSize: 40"), ran.shown());
        }
    }

    /** The first run does not read the spec, so it does not know the key. */
    @Test
    void a_restore_that_began_with_the_old_key_keeps_its_plan_and_its_volume() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            String words = "--set s1 --etcd main --discard-survivors";
            words += " --yes --plan " + restore(account, words).planId();
            account.cloud().fault(Fault.nth(2, "CreateVolume", Fault.Kind.DENIED));
            restore(account, words).mustEnd("partial", 21);
            String first = account.made().get(0).id();

            Harness.Ran ran = restore(account, words + " -o table" + STORE);
            assertEquals(0, ran.code(), ran.shown());
            mustShowBeforeImport("set kmsKeyId: " + OLD_KEY, ran);
            assertEquals(2, account.made().size());
            for (World.Volume volume : account.made()) {
                assertEquals(volume.id().equals(first) ? OLD_KEY : KEY, volume.kmsKeyId());
                assertTrue(volume.tags().containsKey("k8s.io/etcd/main"));
            }
        }
    }

    @Test
    void a_rollback_imports_the_old_volumes_after_the_edit_that_they_need() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            restore(account, "--set s1 --etcd main --discard-survivors --yes" + STORE);
            String plan = restore(account, "--rollback s1.1" + STORE).out();
            assertFalse(plan.contains("state rm") || plan.contains("set kmsKeyId"), plan);
            Harness.Ran ran = restore(account, "--rollback s1.1 --yes -o table" + STORE);
            mustShowBeforeImport("set kmsKeyId: " + OLD_KEY, ran);
            String command = "terraform import aws_ebs_volume.a-etcd-main-k8s-mycompany-tld ";
            assertTrue(ran.out().contains(command + MAIN_A + "\n"), ran.shown());
            assertEquals(2, ran.out().split("terraform import").length, ran.shown());
        }
    }

    @ParameterizedTest
    @CsvSource({"c, unknown, 22, gp3 gp3", "b, partial, 21, io2 gp3"})
    void without_capacity_another_type_is_offered_and_what_exists_is_reported(
            String member, String outcome, int code, String types) {
        World fast = THREE.withVolumes(volume -> volume.type("io2", 3000, 0));
        World stopped = RestoreFixture.nodesGone(RestoreFixture.withSet(fast));
        try (RestoreFixture account = RestoreFixture.start(stopped)) {
            account.cloud().exhaust(HERE + member, "io2");
            Harness.Ran failed = restore(account, "--set s1 --etcd main --discard-survivors --yes");
            failed.mustEnd(outcome, code);
            assertTrue(failed.out().contains("has no capacity for io2"), failed.shown());

            Harness operator = Harness.in(account.cloud());
            Harness.Ran plan = operator.paste(failed.next().get(0)).mustEnd("planned", 0);
            Harness.Ran ran = operator.paste(plan.next().get(0)).mustEnd("done", 0);
            for (Harness.Ran each : List.of(plan, ran)) {
                String first = each.json().at("/changes/0/after/type").asString();
                String second = each.json().at("/changes/1/after/type").asString();
                assertEquals(types, first + " " + second, each.shown());
            }
            assertEquals(2, account.made().size());
        }
    }
}
