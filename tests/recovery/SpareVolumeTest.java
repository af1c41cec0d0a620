package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.World;

import support.Harness;

import java.util.List;

/** Somebody has created a volume with the tags of a failed one, from an old snapshot. */
@Tag("ci")
class SpareVolumeTest extends ModelFixture {
    private static final String A = RecoverFixture.main("a");

    private static World withSpare(World world, String id) {
        World.Snapshot old =
                world.snapshots().stream()
                        .filter(each -> each.volumeId().equals(A))
                        .findFirst()
                        .orElseThrow();
        return world.plus(
                world.volume(A)
                        .id(id)
                        .detached()
                        .fromSnapshot(old.id())
                        .createdAt(ModelOutage.timeOf(11)));
    }

    @ParameterizedTest
    @CsvSource({
        "FAILED, read_only, vol-00000000000000001",
        "FAILED, io_errors, vol-0ffffffffffffffff",
        "FAILED FAILED CURRENT, read_only, vol-00000000000000001",
        "FAILED CURRENT CURRENT, io_errors, vol-0ffffffffffffffff"
    })
    void the_api_starts_on_the_remounted_volume_and_the_spare_is_retired(
            String members, String failure, String spare) {
        String faults = " set=OLDER backup=OLDER damage=DATABASE failure=" + failure;
        outage =
                new ModelOutage(
                        Combination.parse(members + faults),
                        home,
                        world -> withSpare(world, spare));

        Harness.Ran ran = confirm();

        assertTrue(outage.readyApiServers() > 0, "the API has stayed off: " + ran.shown());
        ran.mustEnd("done", 0);
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
        assertEquals(
                List.of(A),
                outage.account.cloud().volumes().stream()
                        .filter(v -> v.tags().getOrDefault("k8s.io/etcd/main", "").startsWith("a/"))
                        .map(World.Volume::id)
                        .toList(),
                "only the remounted volume may match member a");
    }
}
