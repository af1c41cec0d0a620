package output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import account.Volume;

import cluster.Content;
import cluster.Holdings.Standing;
import cluster.VolumeSummary;

import org.junit.jupiter.api.Test;

import support.Attached;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class VolumeTableTest {
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");

    @Test
    void a_volume_that_was_read_shows_its_wal_position() {
        Instant created = NOW.minus(Duration.ofDays(3));
        Volume volume =
                new Volume(
                        "vol-1",
                        "available",
                        "zone-a",
                        created,
                        20,
                        "gp3",
                        0,
                        0,
                        false,
                        "",
                        "snap-1",
                        List.of(),
                        Map.of());
        Content data = new Content(Content.Kind.SOUND, "1", Optional.empty(), List.of(), 2, 90);
        VolumeSummary summary =
                new VolumeSummary(
                        Attached.to("i-a", volume, NOW),
                        "main",
                        "a",
                        Optional.of(data),
                        Standing.RIVAL);
        assertEquals(
                "- vol-1: main/a, zone-a, created from snap-1 3 days ago, on i-a, data rival,"
                        + " WAL term 2 index 90",
                new VolumeTable(List.of(summary), NOW).rows().get(0).text());
    }
}
