package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.EtcdData;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Fault;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Copies whose Raft index or name says the opposite of their keys, after an act by hand. */
@Tag("ci")
class CopyHistoriesTest extends ModelFixture {
    private static final String ONLY_A = "CURRENT NO_VOLUME NO_VOLUME";
    private static final String NONE = "NO_VOLUME NO_VOLUME NO_VOLUME";
    private static final List<String> LATE_KEYS =
            List.of("/k/1", "/k/late", EtcdData.lease(ModelOutage.timeOf(8)));

    /** The history that the restore has discarded. It is ahead in every number. */
    private static final List<String> OLD_KEYS =
            List.of("/k/1", "/k/2", "/k/3", "/k/4", EtcdData.lease(ModelOutage.timeOf(2)));

    /** etcdctl snapshot restore keeps the ids and the revision, and restarts the Raft index. */
    private EtcdData restoredByHand(String member, long revision) {
        return outage.data("main", member, 0).with(LATE_KEYS).bumpedTo(revision);
    }

    private void startWithOldSet(String members) {
        start(members, "NEWER", "MISSING");
        for (World.Snapshot snapshot : outage.account.cloud().snapshots()) {
            if (snapshot.tags().get("etcd-ops/etcd").equals("main")) {
                outage.volumes.disk(snapshot.id()).change(data -> data.with(OLD_KEYS));
            }
        }
    }

    private void assertKeepsLateKeysAndNames(String copy) {
        Harness.Ran plan = outage.recover();
        assertTrue(plan.texts("excluded_copies", "name").contains(copy), plan.shown());
        outage.recover("--yes", "--plan", plan.planId()).mustEnd("done", 0);
        assertEquals(List.of("/k/1", "/k/late"), keysOfClients());
    }

    private List<String> keysOfClients() {
        return outage.main().keys().stream().filter(key -> key.startsWith("/k/")).toList();
    }

    private String snapshotOfB() {
        return outage.account.cloud().snapshots().stream()
                .filter(snapshot -> snapshot.volumeId().equals(RecoverFixture.main("b")))
                .findFirst()
                .orElseThrow()
                .id();
    }

    /** At revision 5, older data was restored, so the snapshots are ahead in every number. */
    @ParameterizedTest
    @CsvSource({"20,true,true", "20,false,false", "5,false,true", "5,true,false"})
    void a_survivor_of_a_restore_by_hand_is_kept_and_the_snapshots_from_before_are_named(
            long revision, boolean hasBackup, boolean answers) {
        startWithOldSet(ONLY_A);
        change("a", data -> restoredByHand("a", revision));
        outage.nodes.member("main", "a").pod().hasServed = answers;
        if (hasBackup) {
            backUp(restoredByHand("", revision), ModelOutage.timeOf(9));
        }
        assertKeepsLateKeysAndNames(snapshotOfB());
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 5})
    void a_backup_from_after_a_restore_by_hand_outranks_the_snapshots_from_before(long revision) {
        startWithOldSet(NONE);
        backUp(restoredByHand("", revision), ModelOutage.timeOf(9));
        assertKeepsLateKeysAndNames(snapshotOfB());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_survivor_that_missed_a_restore_by_hand_does_not_outrank_the_backup(boolean answers) {
        start(ONLY_A, "MISSING", "MISSING");
        change("a", data -> data.with(OLD_KEYS));
        outage.nodes.member("main", "a").pod().hasServed = answers;
        backUp(restoredByHand("", 20), ModelOutage.timeOf(9));
        assertKeepsLateKeysAndNames(RecoverFixture.main("a"));
    }

    @Test
    void a_backup_from_before_a_restore_by_hand_is_named_with_its_option() {
        start(ONLY_A, "MISSING", "MISSING");
        backUp(outage.data("main", "", 0).with(OLD_KEYS), ModelOutage.timeOf(5));
        change("a", data -> restoredByHand("a", 20));
        String backup = ModelOutage.timeOf(5) + "-000001";

        Harness.Ran plan = outage.recover();

        assertTrue(plan.warnings().contains("HISTORIES_DIFFER"), plan.shown());
        assertTrue(plan.shown().contains("--to " + backup), plan.shown());
        assertKeepsLateKeysAndNames(backup);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_later_snapshot_of_the_discarded_history_does_not_outrank_the_backup(
            boolean hasOtherIds) {
        startWithOldSet(NONE);
        Instant beforeSet = ModelOutage.timeOf(3);
        List<String> keys = List.of("/k/1", "/k/late", EtcdData.lease(beforeSet));
        backUp(outage.data(hasOtherIds ? "restored" : "main", "", 0).with(keys), beforeSet);

        assertKeepsLateKeysAndNames(snapshotOfB());
    }

    @Test
    void a_later_snapshot_of_a_former_volume_does_not_hide_the_snapshot_with_later_writes() {
        start("NO_VOLUME", "NEWER", "MISSING");
        List<String> keys = List.of("/k/1", "/k/late", EtcdData.lease(ModelOutage.timeOf(3)));
        World.Snapshot own =
                outage.account.cloud().snapshots().stream()
                        .filter(snapshot -> snapshot.volumeId().equals(RecoverFixture.main("a")))
                        .findFirst()
                        .orElseThrow();
        outage.volumes.disk(own.id()).change(data -> data.with(keys));
        World.Volume former =
                RecoverFixture.THREE
                        .volume(RecoverFixture.main("a"))
                        .id(Worlds.id("vol", "former"));
        World.Snapshot later =
                World.Snapshot.of(Worlds.id("snap", "later"), former, ModelOutage.timeOf(9))
                        .tags(own.tags())
                        .tag("etcd-ops/set", "later")
                        .tag("etcd-ops/source-volume", former.id());
        outage.account.cloud().put(later);
        outage.volumes.put(later.id(), outage.data("main", "a", 0).with(OLD_KEYS));

        assertKeepsLateKeysAndNames(later.id());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void without_clearly_different_times_the_operator_chooses_the_history(int secondsApart) {
        start(ONLY_A, "MISSING", "MISSING");
        Instant at = ModelOutage.timeOf(8).minusSeconds(secondsApart);
        String last = secondsApart == 0 ? "/k/undated" : EtcdData.lease(at);
        List<String> other = List.of("/k/1", "/k/2", last);
        backUp(outage.data("main", "", 0).with(other), ModelOutage.timeOf(9));
        change("a", data -> restoredByHand("a", 20));

        Harness.Ran plan = outage.recover().mustEnd("refused", 20);

        assertEquals(List.of("HISTORIES_DIFFER"), plan.errors(), plan.shown());
        String next = plan.next().toString();
        assertTrue(next.contains("--to " + ModelOutage.timeOf(9) + "-000001"), plan.shown());
        assertTrue(next.contains("--to " + RecoverFixture.main("a")), plan.shown());
        confirm("--to", RecoverFixture.main("a")).mustEnd("done", 0);
        assertEquals(List.of("/k/1", "/k/late"), keysOfClients());
    }

    @Test
    void restore_volume_does_not_start_a_survivor_with_snapshots_from_before_a_restore_by_hand() {
        startWithOldSet(ONLY_A);
        change("a", data -> restoredByHand("a", 20));
        Instant now = outage.account.cloud().clock().now();
        Stream.of(Worlds.set("saved", outage.account.now(), now))
                .forEach(outage.account.cloud()::put);
        Harness.Ran ran =
                Harness.in(outage.account.cloud())
                        .with(outage.variables)
                        .restoreVolume("--set", "night-1", "--etcd", "main", "--inspect", "--yes");
        assertTrue(ran.mustEnd("refused", 20).errors().contains("MEMBERS_MIXED"), ran.shown());
        assertEquals(List.of(), outage.account.made());
    }

    @Test
    void a_snapshot_that_began_while_the_backup_was_streamed_is_not_taken_for_older() {
        start("NO_VOLUME NO_VOLUME NO_VOLUME", "NEWER", "MISSING");
        backUp(outage.data("main", "", 3), ModelOutage.timeOf(4).plusSeconds(90));
        outage.variables.put("AWS_MAX_ATTEMPTS", "1");
        outage.account
                .cloud()
                .fault(Fault.next(1000, "ListSnapshotBlocks", Fault.Kind.SERVER_ERROR));
        Harness.Ran plan = outage.recover();
        assertTrue(
                plan.texts("excluded_copies", "name").contains(RecoverFixture.main("b")),
                plan.shown());
    }

    @Test
    void a_survivor_whose_files_cannot_be_tried_is_read_before_it_is_discarded() {
        startWithOldSet(ONLY_A);
        change("a", data -> restoredByHand("a", 20));
        outage.nodes.member("main", "a").pod().hasServed = false;
        outage.nodes.on("check_files").answer();
        assertKeepsLateKeysAndNames(snapshotOfB());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_table_shows_the_revision_of_each_copy(boolean answers) {
        startWithOldSet(ONLY_A);
        change("a", data -> restoredByHand("a", 20));
        outage.nodes.member("main", "a").pod().hasServed = answers;
        String screen = screen();
        assertTrue(screen.contains("used member a revision 20 index 3"), screen);
        assertTrue(screen.contains("in night-1 revision 5+ index 5"), screen);
        assertFalse(screen.contains("that the surviving data lacks"), screen);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void exports_of_a_stale_member_do_not_hide_the_newest_backup(int exports) {
        start("BEHIND NO_VOLUME NO_VOLUME", "MISSING", "NEWER");
        for (int n = 0; n < exports; n++) {
            export(
                    outage.data("main", "", Combination.BEHIND),
                    ModelOutage.timeOf(10),
                    950_000 + n);
        }
        assertRecovers(5);
    }

    @Test
    void an_export_of_a_member_that_is_gone_is_used_if_it_is_ahead() {
        start("BEHIND NO_VOLUME NO_VOLUME", "MISSING", "NEWER");
        export(outage.data("main", "", Combination.ALL), ModelOutage.timeOf(9), 950_000);
        export(outage.data("main", "", Combination.BEHIND), ModelOutage.timeOf(10), 950_000);
        assertRecovers(Combination.ALL);
    }

    @Test
    void the_list_of_recovery_points_has_the_newest_backup_next_to_a_later_export() {
        start(ONLY_A, "MISSING", "NEWER");
        String export = export(outage.data("main", "", 1), ModelOutage.timeOf(10), 950_000);
        List<String> names =
                Harness.in(outage.account.cloud())
                        .with(outage.variables)
                        .list("--etcd", "main")
                        .texts("recovery_points", "name");
        assertEquals(List.of(export, ModelOutage.timeOf(5) + "-000001"), names);
        String advice = outage.account.harness().with(outage.variables).verify().shown();
        assertTrue(advice.contains("Otherwise it is S3 backup " + names.get(1)), advice);
        assertTrue(advice.contains("The export " + export + " may be newer"), advice);
    }
}
