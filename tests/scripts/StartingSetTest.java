package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import java.time.Duration;
import java.util.List;

/** verify-snapshots runs while snapshot-all is starting a set. */
class StartingSetTest {
    private static final World THREE = SetHistory.TWO_ETCDS;
    private static final World SAVED = THREE.plus(SetHistory.sets(THREE, 2));
    private static final World.Snapshot[] HALF =
            SetHistory.without(".*/[bc]", Worlds.set("new", THREE, SetHistory.NOW));

    private static List<String> warnings(Cloud cloud) {
        return SetHistory.run(cloud, "verify-snapshots").mustEnd("fresh", 0).warnings();
    }

    @Test
    void a_half_started_set_is_a_danger_only_if_it_stays_incomplete() {
        try (Cloud cloud = SetHistory.start(SAVED.plus(HALF))) {
            assertEquals(List.of(), warnings(cloud));

            cloud.clock().advance(Duration.ofMinutes(5));
            assertEquals(List.of("NEWEST_SET", "NEWEST_SET"), warnings(cloud));
        }
    }

    @Test
    void it_does_not_hide_an_earlier_incomplete_set() {
        World.Snapshot[] earlier = SetHistory.without("main/b", SetHistory.sets(THREE, 1));
        try (Cloud cloud = SetHistory.start(SAVED.plus(HALF).plus(earlier))) {
            assertEquals(List.of("NEWEST_SET"), warnings(cloud));
        }
    }
}
