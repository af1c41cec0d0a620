package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import report.Report;

import sets.SnapshotTags;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Which entries of the Recycle Bin a plan names. The backup is from hour 5 of 12. */
@Tag("slow")
class DeletedCopiesTest extends ModelFixture {
    private void start(String members) {
        outage =
                new ModelOutage(
                        Combination.parse(members + " set=NEWER backup=NEWER damage=DATABASE"),
                        home,
                        world -> world,
                        List.of(),
                        RestoreFixture.quick().recycleBin(Duration.ofDays(7)));
    }

    /** Returns the ids of main's snapshots. */
    private List<String> recycle(String set, int deletedAtHour) {
        Instant at = ModelOutage.timeOf(deletedAtHour);
        List<World.Snapshot> snapshots = List.of(Worlds.set(set, RecoverFixture.THREE, at));
        for (World.Snapshot snapshot : snapshots) {
            String description = SnapshotTags.description(Worlds.CLUSTER, set);
            outage.account.cloud().recycle(Worlds.REGION, snapshot.description(description), at);
        }
        return snapshots.stream()
                .filter(snapshot -> snapshot.tags().get("etcd-ops/etcd").equals("main"))
                .map(World.Snapshot::id)
                .toList();
    }

    @Test
    void snapshots_that_were_deleted_before_the_kept_backup_are_included() {
        start("NO_VOLUME NO_VOLUME NO_VOLUME");
        recycle("old", 3);

        assertEquals(List.of(), outage.recover().texts("excluded_copies", "name"));
        assertRecovers(5);
    }

    @Test
    void those_that_may_be_later_take_one_line_with_the_commands_for_the_latest_set() {
        start("NO_VOLUME NO_VOLUME NO_VOLUME");
        recycle("old", 3);
        recycle("noon", 8);
        List<String> latest = recycle("evening", 9);

        Harness.Ran plan = outage.recover();

        assertEquals(List.of("unread"), plan.texts("excluded_copies", "standing"));
        String screen = screen();
        assertTrue(screen.contains("It also has 5 more such snapshots"), screen);
        latest.forEach(id -> assertTrue(screen.contains("--snapshot-id " + id), screen));
        assertRecovers(5);
    }

    /** snapshot-all --set can add to it at any time. */
    @Test
    void an_early_name_alone_does_not_make_a_snapshot_old() {
        start("NO_VOLUME NO_VOLUME NO_VOLUME");
        recycle(Report.RUN_TIME.format(ModelOutage.timeOf(1)), 9);

        assertEquals(List.of("unread"), outage.recover().texts("excluded_copies", "standing"));
    }

    @Test
    void the_last_volume_of_a_member_is_ahead_even_of_a_later_backup() {
        start("NO_VOLUME NO_VOLUME NO_VOLUME");
        World.Volume last = RecoverFixture.THREE.volume(RecoverFixture.main("b"));
        outage.account.cloud().recycle(last, ModelOutage.timeOf(4).plusSeconds(600));

        assertEquals(List.of("ahead"), outage.recover().texts("excluded_copies", "standing"));
    }
}
