package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static scripts.SetHistory.TWO_ETCDS;
import static scripts.SetHistory.run;
import static scripts.SetHistory.sets;
import static scripts.SetHistory.start;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.Worlds;

import support.Harness;

/** In restic, {@code 7m} means seven months. Here it has always meant seven minutes. */
class MinutesOrMonthsTest {
    @ParameterizedTest
    @CsvSource({
        "7m,        true,  217 days,   1",
        "07 m,      true,  217 days,   1",
        "24m,       true,  744 days,   0",
        "25m,       false, 25 minutes, 2",
        "7min,      false, 7 minutes,  2",
        "7 minutes, false, 7 minutes,  2",
        "PT7M,      false, 7 minutes,  2"
    })
    void keep_within_keeps_what_either_reading_would(
            String typed, boolean warns, String inWords, int deleted) {
        try (Cloud cloud = start(TWO_ETCDS.plus(sets(TWO_ETCDS, 0, 1, 214 * 24, 240 * 24)))) {
            Harness.Ran plan =
                    Harness.in(cloud).prune("--cluster", Worlds.CLUSTER, "--keep-within", typed);
            assertEquals(deleted, plan.json().at("/summary/sets_to_delete").asInt(), plan.shown());
            assertEquals(warns, plan.warnings().contains("UNIT_AMBIGUOUS"));
            assertTrue(plan.out().contains("--keep-within " + inWords), plan.shown());
            if (deleted > 0) {
                run(cloud, plan.next().get(0)).mustEnd("done", 0);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"6m, true", "6min, false"})
    void keep_for_stays_minutes_and_offers_both(String typed, boolean warns) {
        try (Cloud cloud = start(TWO_ETCDS)) {
            Harness.Ran plan = run(cloud, "snapshot-all --dry-run --keep-for " + typed);
            assertTrue(plan.err().contains("for 6 minutes"), plan.err());
            assertEquals(warns, plan.out().contains("--keep-for 6min or --keep-for 180d"));
            assertTrue(plan.next().get(0).contains("--keep-for " + typed + " "), plan.shown());
            Harness.Ran quiet = run(cloud, plan.next().get(0) + " --quiet");
            assertEquals(warns, quiet.err().contains("UNIT_AMBIGUOUS"), quiet.err());
            String until = cloud.snapshots().get(0).tags().get("etcd-ops/keep-until");
            assertEquals("2026-11-18T12:36:00Z", until);
        }
    }

    @ParameterizedTest
    @CsvSource({"7m, 217d, true", "7min, 7min, false", "420s, 7min, false", "210d, 210d, false"})
    void scheduled_passes_on_what_was_meant(String typed, String passed, boolean warns) {
        Harness.Ran ran =
                ScheduledSettingsTest.scheduled(
                        ScheduledSettingsTest.SHELL, "--template", "--keep-within", typed);
        assertTrue(ran.out().contains("--keep-within\\\",\\\"" + passed + "\\\""), ran.out());
        assertEquals(warns, ran.err().contains("7min or --keep-within 210d"), ran.err());
    }
}
