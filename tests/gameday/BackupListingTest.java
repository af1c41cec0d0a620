package gameday;

import static org.junit.jupiter.api.Assertions.assertTrue;

import node.BackupStore;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.Settings;
import practice.Worlds;

import java.io.IOException;
import java.util.List;

class BackupListingTest {
    @Test
    void a_game_day_finds_a_backup_behind_an_empty_page() throws IOException {
        Settings settings = Settings.defaults().emptyPages(true);
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"), settings)) {
            BackupStore store =
                    new BackupStore(cloud.endpoint(), Worlds.REGION, Worlds.CLUSTER, "main");
            String backup = "2026-01-01T00:00:00Z-000001/_etcd_backup.meta";
            store.write(backup, "{}");

            // The simulator answers one of three calls with an empty page.
            for (int call = 0; call < 3; call++) {
                List<String> names = store.names();
                assertTrue(names.contains(backup), names::toString);
            }
        }
    }
}
