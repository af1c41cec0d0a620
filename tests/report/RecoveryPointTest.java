package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Every restore says first what it brings back and what it loses. */
class RecoveryPointTest {
    private static final String TAKEN = "2026-02-04 09:00 UTC";
    private static final Instant TAKEN_AT = Instant.parse("2026-02-04T09:00:00Z");
    private static final World SURVIVOR = Worlds.named("quorum-lost");
    private static final World NO_SURVIVOR = SURVIVOR.without(volume("main", "a"));
    private static final World ONE_GONE = Worlds.named("one-volume-gone");

    private static String volume(String etcd, String member) {
        return Worlds.volumeId(Worlds.CLUSTER, etcd, member);
    }

    private static Harness.Ran restore(RestoreFixture account, String options) {
        String line = "--cluster " + Worlds.CLUSTER + " " + options;
        return account.harness().restoreVolume(line.split(" "));
    }

    private static String flat(Harness.Ran ran) {
        return ran.out().replaceAll("\\s+", " ");
    }

    static Stream<Arguments> plans() {
        World single = Worlds.named("single-master");
        single = RestoreFixture.nodesGone(single.plus(Worlds.set("s", single, TAKEN_AT)));
        String snapshot = Worlds.id("snap", "s/" + volume("main", "a"));
        return Stream.of(
                Arguments.of(
                        SURVIVOR,
                        "",
                        "none_if_survivor_current",
                        "None if member a was up to date"),
                Arguments.of(NO_SURVIVOR, "", "all_since_snapshot", "All writes since then"),
                Arguments.of(
                        SURVIVOR, "--discard-survivors", "all_since_snapshot", "the data of a."),
                Arguments.of(SURVIVOR, "--stage all --accept-skew", "possible", "Up to all writes"),
                Arguments.of(
                        single.without(volume("main", "a")),
                        "--etcd main --member a --snapshot " + snapshot,
                        "all_since_snapshot",
                        "(snapshot " + snapshot + ")"),
                Arguments.of(ONE_GONE, "--member c --empty", "none", "None from this step"));
    }

    @ParameterizedTest(name = "{1}: {2}")
    @MethodSource("plans")
    void a_plan_starts_with_its_recovery_point(
            World world, String options, String loss, String words) {
        try (RestoreFixture account = RestoreFixture.start(world)) {
            Harness.Ran table = restore(account, "-o table " + options);
            String first = table.out().split("\n\n")[1];
            assertTrue(first.matches("(?s)Recovery point .*\nData loss .*\nS3 backup .*"), first);
            assertTrue(first.lines().allMatch(line -> line.length() <= 80), first);
            assertTrue(flat(table).contains(words), table.out());
            JsonNode recovery = restore(account, options).json().path("recovery");
            assertEquals(loss, recovery.path("data_loss").asString());
            if (!loss.equals("none")) {
                long days = Duration.ofSeconds(recovery.get("age_s").asLong()).toDays();
                assertEquals(TAKEN_AT.toString(), recovery.get("point_at").asString());
                assertTrue(flat(table).contains(TAKEN + ", " + days + " days ago"), table.out());
                assertTrue(flat(table).contains("S3 backup Not checked"), table.out());
            }
        }
    }

    @Test
    void the_page_and_the_line_show_it_too(@TempDir Path folder) throws Exception {
        try (RestoreFixture account = RestoreFixture.start(NO_SURVIVOR)) {
            Path page = folder.resolve("plan.html");
            Harness.Ran line =
                    account.harness()
                            .restoreVolume(
                                    "--cluster", Worlds.CLUSTER, "-o", "line", "--page", "" + page);
            assertTrue(line.out().contains("recovery point: " + TAKEN), line.shown());
            String first = Files.readString(page).split("</?section>")[1];
            assertTrue(first.contains("<b>Recovery point</b> " + TAKEN), first);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2026-02-04T08:00:00Z, my-kops-state, older, Not newer than the snapshots",
        "2026-03-01T00:00:00Z, my-kops-state, newer, NEWER than the snapshots: 2026-03-01",
        "2026-03-01T00:00:00Z, no-such-bucket, unreadable, Could not be read"
    })
    void the_s3_backup_is_compared(Instant at, String bucket, String status, String words) {
        String key = Worlds.CLUSTER + "/backups/etcd/main/" + at + "-000002/_etcd_backup.meta";
        World world = NO_SURVIVOR.plus(new World.StoredObject("my-kops-state", key, "{}", at));
        try (RestoreFixture account = RestoreFixture.start(world)) {
            String store = "--state-store s3://" + bucket;
            assertEquals(
                    status, restore(account, store).json().at("/recovery/s3_backup").asString());
            String table = flat(restore(account, store + " -o table"));
            assertTrue(table.contains("S3 backup " + words), table);
            JsonNode verified = account.harness().verify(store.split(" ")).json();
            assertEquals(status, verified.at("/recovery/s3_backup").asString());
        }
    }

    @Test
    void of_two_etcd_clusters_the_worse_loss_is_at_the_top_of_the_json() {
        World world = SURVIVOR;
        for (String member : List.of("a", "b", "c")) {
            world = world.without(volume("events", member));
        }
        try (RestoreFixture account = RestoreFixture.start(world)) {
            JsonNode recovery = restore(account, "").json().path("recovery");
            assertEquals("events", recovery.path("etcd").asString());
            assertEquals("[\"a\"]", recovery.at("/others/0/survivors").toString());
            String table = flat(restore(account, "-o table"));
            assertTrue(table.contains("Restore of main Recovery point Survivor a"), table);
            assertTrue(table.contains("Restore of events Recovery point " + TAKEN), table);
        }
    }

    @Test
    void verify_shows_the_recovery_point_below_the_runbook() {
        try (RestoreFixture account = RestoreFixture.start(NO_SURVIVOR)) {
            String table = account.harness().verify("-o", "table").out();
            String point = "# Recovery point: " + TAKEN + ", \\d+ days ago\n";
            String loss = "  # Data loss: All writes[^\n]*\n";
            assertTrue(table.matches("(?s).*" + point + loss + ".*"), table);
            assertEquals("night-1", account.verify().json().at("/recovery/source").asString());
        }
    }

    @Test
    void a_refused_restore_does_not_promise_that_nothing_is_lost() {
        try (RestoreFixture account = RestoreFixture.start(SURVIVOR)) {
            Harness.Ran ran = restore(account, "--member c --empty").mustEnd("refused", 20);
            assertEquals(
                    "none_if_survivor_current", ran.json().at("/recovery/data_loss").asString());
        }
    }

    static Stream<Arguments> restores() {
        return Stream.of(
                Arguments.of(SURVIVOR, "--set night-1", "May have gone back.", true),
                Arguments.of(SURVIVOR, "--set night-1 --discard-survivors", "Went back.", true),
                Arguments.of(NO_SURVIVOR, "--set night-1", "Went back.", true),
                Arguments.of(ONE_GONE, "--member c --empty", "Did not go back.", false));
    }

    @ParameterizedTest(name = "{1}: {2}")
    @MethodSource("restores")
    void restarts_are_asked_for_unless_the_revision_is_known_to_have_stayed(
            World world, String options, String words, boolean usesSnapshots) {
        boolean wentBack = !words.startsWith("Did not");
        try (RestoreFixture account = RestoreFixture.start(world)) {
            Harness.Ran ran = restore(account, options + " --yes").mustEnd("done", 0);
            List<String> codes = ran.texts("problems", "code");
            assertEquals(wentBack, codes.contains("REVISION"));
            assertEquals(usesSnapshots, codes.contains("LAZY_LOAD"));
            assertEquals("" + wentBack, ran.json().at("/recovery/revision_goes_back").asString());
        }
        try (RestoreFixture account = RestoreFixture.start(world)) {
            String table = flat(restore(account, options + " --yes -o table"));
            assertTrue(table.contains("etcd revision " + words), table);
            assertEquals(wentBack, table.contains("restart the API servers"), table);
            assertEquals(usesSnapshots, table.contains("runbooks/after-a-restore.md"), table);
        }
    }

    @Test
    void the_second_stage_loses_nothing_but_still_asks_for_restarts() {
        try (RestoreFixture account = RestoreFixture.start(NO_SURVIVOR)) {
            restore(account, "--set night-1 --yes").mustEnd("done", 0);
            account.startNodes(account.membersMade());
            JsonNode rest = restore(account, "--set night-1 --stage rest --yes").json();
            assertEquals("none", rest.at("/recovery/data_loss").asString());
            assertTrue(rest.at("/recovery/revision_goes_back").asBoolean());
            assertFalse(account.verify().json().hasNonNull("recovery"));
        }
    }
}
