package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** recover without a snapshot set, recover --to and the revision bump, with simulated nodes. */
@Tag("ci")
class RebuildTest extends RebuildFixture {
    private static final String NODE_A = Worlds.instanceId(C, "a");

    @Test
    void a_survivor_without_a_snapshot_set_needs_only_a_plain_yes() {
        start(SURVIVOR);
        String plan = screen();
        assertTrue(plan.contains("Restore the data of member a"), plan);
        assertNothingChanged();

        Harness.Ran ran = recover("--yes").mustEnd("done", 0);

        assertNoKeyLost("main");
        assertRestored();
        assertEquals("none_if_survivor_current", ran.json().at("/recovery/data_loss").asString());
        assertFalse(ran.json().at("/recovery/revision_goes_back").asBoolean());
    }

    @Test
    void blank_volumes_that_look_healthy_to_EC2_get_the_data_of_the_survivor() {
        start(THREE);
        List.of("b", "c").forEach(member -> disk(main(member)).setAside());
        recover(confirming()).mustEnd("done", 0);
        assertEquals(List.of(), account.made());
        assertRestored();
        assertNoKeyLost("main");
    }

    @Test
    void a_plain_yes_restores_the_only_copy_but_does_not_go_back() {
        start(NO_VOLUME);
        assertEquals(List.of("LOSS_NOT_CONFIRMED"), recover("--yes", "--to", BACKUP).errors());
        assertNothingChanged();

        recover("--yes").mustEnd("done", 0);
        assertWentBack("main");
    }

    @Test
    void a_plain_yes_does_not_give_up_a_damaged_member() {
        start(SURVIVOR);
        damage("a");

        assertTrue(recover("--yes").errors().contains("LOSS_NOT_CONFIRMED"));
        assertEquals("", calls());
    }

    @ParameterizedTest
    @CsvSource({"nothing, 9999999, lacks etcd", "bump, 1000, MiB free"})
    void a_switch_that_cannot_work_is_refused_before_any_change(
            String support, int freeKib, String reason) {
        start(LOST);
        nodes.on("restore_support").answer(support);
        nodes.volumes.freeKib = freeKib;

        Harness.Ran ran = recover("--yes").mustEnd("refused", 20);

        assertTrue(ran.err().contains(reason), ran.shown());
        assertTrue(ran.next().toString().contains("A check fails before the restore"), ran.shown());
        assertNothingChanged();
    }

    @Test
    void a_backup_that_is_ahead_of_the_survivor_is_offered_first() {
        start(SURVIVOR);
        disk(main("a")).change(data -> data.with(List.of()));
        nodes.sendEmptyWals();
        Harness.Ran plan = recover().mustEnd("planned", 0);
        assertTrue(plan.warnings().contains("BACKUP_NEWER"), plan.shown());
        assertTrue(plan.next().get(0).contains("--to " + BACKUP), plan.shown());
        recover(confirming()).mustEnd("done", 0);
        assertTrue(calls().contains("switch_member start_etcd start_api_servers"), calls());
    }

    @Test
    void a_survivor_that_cannot_be_compared_with_the_backup_gets_a_bump() {
        start(with(SURVIVOR, DATA, "AAAA"));
        assertTrue(recover().warnings().contains("BACKUP_NOT_COMPARED"));
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals("not_checked", ran.json().at("/recovery/s3_backup").asString());
        assertRestored();
    }

    @Test
    void a_silent_survivor_whose_WAL_is_unreadable_is_read_before_it_is_used() {
        start(SURVIVOR);
        nodes.host(NODE_A).pod("main").hasServed = false;
        nodes.sendEmptyWals();
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals(List.of("member_files"), ran.texts("rebuilds", "from"));
        assertNoKeyLost("main");
    }

    @Test
    void no_id_is_reused_while_an_old_volume_could_be_mounted() {
        World.Volume old = THREE.volume(main("b"));
        start(THREE.without(main("c")).withVolume(main("b"), v -> v.untag("k8s.io/etcd/main")));
        disk(old.id()).setAside();
        assertEquals(0, recover().json().get("rebuilds").size());
    }

    @Test
    void without_any_volume_the_S3_backups_are_restored_to_encrypted_volumes() {
        World world = withFullSpec(NO_VOLUME, "      encryptedVolume: true\n");
        for (String member : List.of("a", "b", "c")) {
            world = world.without(Worlds.volumeId(C, "events", member));
        }
        start(world);
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals(List.of("s3_backup", "s3_backup"), ran.texts("rebuilds", "from"));
        assertEquals(6, account.made().stream().filter(World.Volume::encrypted).count());
        assertRestored();
    }

    @Test
    void a_lone_snapshot_that_cannot_be_read_becomes_a_volume() {
        World.Snapshot lone = startWithOnlyOneSnapshot();
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals(lone.id(), ran.json().at("/recovery/source").asString(), ran.shown());
        assertEquals(
                1, account.made().stream().filter(v -> v.snapshotId().equals(lone.id())).count());
        assertRestored();
    }

    @Test
    void a_truncated_backup_is_refused() {
        byte[] whole = Base64.getMimeDecoder().decode(StateStore.BACKUP);
        String cut = Base64.getEncoder().encodeToString(Arrays.copyOf(whole, whole.length - 20));
        start(with(NO_VOLUME, DATA, cut));
        Harness.Ran ran = recover().mustEnd("refused", 20);
        assertTrue(ran.err().contains("truncated"), ran.shown());
        assertNothingChanged();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "from etcd 3.3.17",
                "from etcd 3.6.11",
                "lacks etcd",
                "MiB free",
                "could not be read"
            })
    void going_back_is_refused_before_anything_is_stopped(String reason) {
        World.StoredObject meta = object("/main/.*meta");
        String version = reason.startsWith("from") ? reason.split(" ")[2] : "3.5.1";
        start(with(HEALTHY, meta, meta.text().replace(StateStore.ETCD_VERSION, version)));
        nodes.on("restore_support").answer(reason.contains("lacks") ? "nothing" : "bump");
        nodes.volumes.freeKib = reason.contains("free") ? 1000 : nodes.volumes.freeKib;
        String name = reason.contains("read") ? "s1" : BACKUP;
        Harness.Ran ran = recover("--to", name).mustEnd("refused", 20);
        assertTrue(ran.err().contains(reason), ran.shown());
        assertNothingChanged();
    }

    @Test
    void an_unknown_name_leads_to_the_list() {
        start(HEALTHY);
        Harness.Ran ran = recover("--to", "last-week").mustEnd("refused", 20);
        assertTrue(ran.next().get(0).contains("list-snapshots"), ran.shown());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--set s1", "--set s1 --etcd main"})
    void restore_volume_on_a_healthy_cluster_leads_to_going_back(String options) {
        start(HEALTHY);
        Harness.Ran ran = account.restore(options.split(" ")).mustEnd("refused", 20);
        assertTrue(ran.next().get(0).contains(" recover --cluster " + C + " --to s1"), ran.shown());
        assertFalse(ran.shown().contains("lost member"), ran.shown());
    }

    @Test
    void going_back_saves_the_present_data_and_names_the_way_to_it() {
        start(HEALTHY);
        assertTrue(screen("--to", BACKUP).contains("The data of a, b, c is set aside."));
        Harness.Ran ran = recover(confirming("--to", BACKUP)).mustEnd("done", 0);
        String saved = ran.json().get("return_set").asString();
        assertTrue(ran.json().at("/undo/0").asString().contains("--to " + saved), ran.shown());
        assertEquals(
                6,
                account.cloud().snapshots().stream()
                        .filter(snapshot -> saved.equals(snapshot.tags().get("etcd-ops/set")))
                        .filter(snapshot -> snapshot.tags().containsKey("etcd-ops/keep-until"))
                        .count());
        assertRestored();
    }

    @Test
    void going_back_again_needs_a_new_plan_and_raises_the_revision_again() {
        start(HEALTHY);
        nodes.members("main")
                .forEach(member ->
                        member.disk().change(data -> data.bumpedTo(4_000_000_000_000_000L)));
        String[] command = confirming("--to", BACKUP);
        recover(command).mustEnd("done", 0);
        long first = nodes.quorum("main").leader().orElseThrow().revision();
        assertTrue(first > 4_000_000_000_000_000L);
        assertEquals(List.of("PLAN_DIFFERS"), recover(command).errors());
        recover(confirming("--to", BACKUP)).mustEnd("done", 0);
        assertTrue(nodes.quorum("main").leader().orElseThrow().revision() > first);
    }

    @Test
    void a_restored_snapshot_set_is_bumped_before_an_API_server_starts() {
        startWithOnlyASnapshotSet();
        reportOnAllNodes("api_server="); // in CrashLoopBackOff
        nodes.on("switch_member").after(call -> forgetReported());
        nodes.on("start_etcd").after(call -> assertEquals(3, stoppedApiServers().size(), calls()));
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertFalse(ran.json().at("/recovery/revision_goes_back").asBoolean());
        assertRestored();
    }

    @Test
    void a_bump_keeps_the_writes_of_a_client_that_goes_on() {
        startWithOnlyASnapshotSet();
        nodes.on("pause_etcd")
                .before(call -> {
                    if (nodes.quorum("main").leader().isPresent()) {
                        nodes.quorum("main").put("/during-the-bump");
                    }
                });
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertFalse(ran.json().at("/recovery/revision_goes_back").asBoolean());
        assertTrue(nodes.quorum("main").writes().contains("/during-the-bump"));
        assertKeys("main", BACKED_UP, nodes.quorum("main").writes());
    }

    @Test
    void the_chosen_backup_is_protected_as_well_as_the_newest() {
        World.StoredObject newest = backupOfNow();
        start(THREE.plus(newest));
        Set<String> kept = new HashSet<>();
        nodes.on("keep_backup").before(call -> kept.add(String.join("/", call.arguments())));
        killAfter("stop_api_servers", confirming("--to", BACKUP));
        assertTrue(kept.contains(STORE + "/" + BACKUP), kept.toString());
        assertTrue(kept.contains(newest.url().replace("/_etcd_backup.meta", "")), kept.toString());
    }

    @Test
    void a_deleted_backup_is_read_from_its_kept_copy() {
        World world = THREE;
        for (World.StoredObject file : List.of(DATA, object("/main/.*meta"))) {
            String key = file.key().replace(BACKUP, "0-kept-" + BACKUP);
            world =
                    world.withoutObjects(file.url())
                            .plus(
                                    new World.StoredObject(
                                            file.bucket(), key, file.text(), file.at()));
        }
        start(world);
        assertEquals(
                List.of("main", "events"),
                recover("--to", BACKUP).mustEnd("planned", 0).texts("rebuilds", "etcd"));
    }

    @Test
    void without_a_program_for_the_bump_the_plan_says_so() {
        startWithOnlyASnapshotSet();
        nodes.on("restore_support").answer("restore");
        assertTrue(screen().contains("The nodes cannot bump it"));
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertTrue(ran.next().toString().contains("restart the API servers"), ran.shown());
        assertEquals(Set.of(OLD), tokensOfMain());
    }

    @Test
    void a_bump_that_cannot_be_staged_does_not_keep_the_API_down() {
        startWithOnlyASnapshotSet();
        nodes.on("stage_database").fail();
        Harness.Ran ran = recover("--yes").mustEnd("partial", 21);
        assertEquals(1, stoppedApiServers().size(), "that of the empty member");
        assertTrue(ran.warnings().contains("REVISION"), ran.shown());
        assertTrue(ran.json().at("/recovery/revision_goes_back").asBoolean());
    }

    @Test
    void the_IAM_policy_allows_a_rebuild() {
        start(NO_VOLUME);
        String ofNodes =
                "{\"Effect\":\"Allow\",\"Action\":\"ec2:AttachVolume\",\"Resource\":\"*\"}";
        account.cloud()
                .policy(recover("--iam-policy").out().replaceFirst("\\[", "[" + ofNodes + ","));
        assertFalse(recover(confirming()).mustEnd("done", 0).shown().contains("not authorized"));
    }
}
