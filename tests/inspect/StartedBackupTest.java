package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import etcd.EtcdProgram;

import nodes.ControlPlane;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** verify-snapshots --start has a real etcd serve a real backup. */
@SuppressWarnings("try")
@Tag("slow")
class StartedBackupTest {
    @TempDir private Path folder;

    static List<EtcdProgram> etcds() {
        return InspectImagesTest.etcds();
    }

    private Harness.Ran verify(byte[] backup, String version, String path) throws IOException {
        World world =
                StateStore.withoutBackups(Worlds.named("three-masters"), version)
                        .plus(ControlPlane.backup("main", backup, version, Instant.now()));
        Path temporary = Files.createDirectories(folder.resolve("tmp"));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Harness.Ran ran =
                    Harness.in(cloud)
                            .with(Map.of("PATH", path, "TMPDIR", temporary.toString()))
                            .verifySnapshots(
                                    "--etcd", "main", "--start", "--state-store", StateStore.URL);
            assertEquals(List.of(), List.of(temporary.toFile().list()));
            assertFalse(ran.shown().contains("nobody-may-see"), ran.shown());
            return ran;
        }
    }

    @ParameterizedTest
    @MethodSource("etcds")
    void the_backup_of_three_members_is_served_alone(EtcdProgram etcd) throws Exception {
        byte[] backup;
        try (EtcdImages images = new EtcdImages(folder, etcd, "a", "b", "c")) {
            images.write("a", 50);
            backup = images.backup("a");
        }
        Harness.Ran ran = verify(backup, etcd.version(), System.getenv("PATH"));
        assertTrue(ran.json().at("/s3_backups/0/restore_tested").asBoolean(), ran.shown());
        assertEquals(50, ran.json().at("/s3_backups/0/keys").asInt());

        Harness.Ran withoutEtcd = verify(backup, etcd.version(), "");
        assertFalse(withoutEtcd.json().at("/s3_backups/0/restore_tested").asBoolean());
        assertTrue(withoutEtcd.errors().contains("BACKUP_UNREAD"), withoutEtcd.shown());
    }
}
