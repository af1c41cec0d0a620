package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static scripts.SetHistory.TWO_ETCDS;
import static scripts.SetHistory.run;
import static scripts.SetHistory.sets;
import static scripts.SetHistory.start;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Worlds;

import support.Harness;

/** In restic, {@code 7m} means seven months. So it does in both of our retention options. */
class MinutesOrMonthsTest {
    @ParameterizedTest
    @CsvSource({
        "7m,        217 days,   1",
        "07 m,      217 days,   1",
        "24m,       744 days,   0",
        "36m,       1116 days,  0",
        "7.5m,      5580 hours, 1",
        "7min,      7 minutes,  2",
        "7 minutes, 7 minutes,  2",
        "PT7M,      7 minutes,  2"
    })
    void keep_within_keeps_what_either_reading_would(String typed, String inWords, int deleted) {
        try (Cloud cloud = start(TWO_ETCDS.plus(sets(TWO_ETCDS, 0, 1, 214 * 24, 240 * 24)))) {
            Harness.Ran plan =
                    Harness.in(cloud).prune("--cluster", Worlds.CLUSTER, "--keep-within", typed);
            assertEquals(deleted, plan.json().at("/summary/sets_to_delete").asInt(), plan.shown());
            assertTrue(plan.out().contains("--keep-within " + inWords), plan.shown());
            if (deleted > 0) {
                run(cloud, plan.next().get(0)).mustEnd("done", 0);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"6m, 186 days, 2027-05-23T12:30:00Z", "6min, 6 minutes, 2026-11-18T12:36:00Z"})
    void keep_for_has_the_same_reading(String typed, String inWords, String until) {
        try (Cloud cloud = start(TWO_ETCDS)) {
            Harness.Ran plan = run(cloud, "snapshot-all --dry-run --keep-for " + typed);
            assertTrue(plan.err().contains("pruning for " + inWords), plan.err());
            run(cloud, plan.next().get(0)).mustEnd("done", 0);
            assertEquals(until, cloud.snapshots().get(0).tags().get("etcd-ops/keep-until"));
        }
    }

    @ParameterizedTest
    @CsvSource({"7m, 217d", "7min, 7min", "420s, 7min", "210d, 210d"})
    void scheduled_passes_on_what_was_meant(String typed, String passed) {
        Harness.Ran ran =
                ScheduledSettingsTest.scheduled(
                        ScheduledSettingsTest.SHELL, "--template", "--keep-within", typed);
        assertTrue(ran.out().contains("--keep-within\\\",\\\"" + passed + "\\\""), ran.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"6m,", "6m\u00a0", "6m and ", "1d6m", "1h 30m", "9999m", "1y"})
    void an_unclear_duration_is_not_taken_for_minutes(String typed) {
        Harness.Ran ran =
                new Harness(null).prune("--cluster", Worlds.CLUSTER, "--keep-within", typed);
        assertEquals(2, ran.code(), ran.err());
        assertTrue(ran.err().contains("6m (months) or 90min"), ran.err());
    }
}
