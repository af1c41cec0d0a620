package store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import report.Problem;

import support.Harness;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The advice for a snapshot set whose etcd version is not the configured one. */
class OtherVersionTest {
    private static Optional<OtherVersion> of(String data, String spec) {
        BackupStore.Marker marker = BackupStore.Marker.WRITTEN;
        return OtherVersion.of(
                new BackupStore(
                        "main",
                        "s3://b",
                        marker,
                        MarkerFile.UNDATED,
                        3,
                        spec,
                        List.of(),
                        List.of(),
                        Map.of()),
                data);
    }

    @ParameterizedTest
    @CsvSource({"3.5.31, 3.5.31", "'', 3.5.31", "3.4.13, ''"})
    void the_same_or_an_unknown_version_is_no_warning(String data, String spec) {
        assertEquals(Optional.empty(), of(data, spec));
    }

    @ParameterizedTest
    @CsvSource({
        "3.5.21, 3.5.25, '', true, upgrades the data in place",
        "3.5.21, 3.6.6, 1.35.1, false, upgrades the data in place",
        "3.5.21, 3.6.6, '', false, unknown whether the nodes still have",
        "3.5.21, 3.6.6, 1.35.1, true, cannot join",
        "3.4.13, 3.6.6, 1.35.1, false, replaces the etcd cluster",
        "3.4.13, 3.5.25, 1.36.0-beta.1, false, cannot start this data",
        "3.3.10, 3.4.13, 1.28.0, true, cannot start this data",
        "3.6.6, 3.5.21, 1.33.1, false, cannot start this data"
    })
    void the_configured_version_is_kept(
            String data, String spec, String kops, boolean hasSurvivor, String said) {
        Problem warning = of(data, spec).orElseThrow().warning(kops, hasSurvivor);

        assertTrue(warning.summary().contains(said), warning.summary());
        assertFalse(warning.hint().contains("configure-cluster"), warning.hint());
    }

    @Test
    void the_configured_version_is_raised_to_that_of_newer_data() {
        String hint = of("3.6.6", "3.5.25").orElseThrow().warning("1.35.1", false).hint();

        assertTrue(hint.endsWith("--etcd-version=3.6.6 configure-cluster"), hint);
    }

    @Test
    void a_plan_says_that_the_nodes_of_kops_1_36_cannot_start_etcd_3_4() {
        World lost = Worlds.named("quorum-lost");
        for (World.Snapshot snapshot : lost.snapshots()) {
            lost =
                    lost.withoutSnapshot(snapshot.id())
                            .plus(snapshot.tag("etcd-ops/etcd-version", "3.4.13"));
        }
        String file = Worlds.CLUSTER + "/kops-version.txt";
        lost = lost.plus(new World.StoredObject("my-kops-state", file, "1.36.2", Instant.EPOCH));
        try (Cloud cloud = Cloud.start(lost)) {
            String plan =
                    Harness.in(cloud)
                            .restoreVolume(
                                    "--cluster=" + Worlds.CLUSTER,
                                    "--state-store=" + StateStore.URL,
                                    "--output=table")
                            .out()
                            .replaceAll("\\s+", " ");

            assertTrue(plan.contains("kops 1.36.2 does not ship etcd 3.4.13"), plan);
        }
    }
}
