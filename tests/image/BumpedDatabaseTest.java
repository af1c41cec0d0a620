package image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import nodes.EtcdData;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** recover bumps the revision, and every later reading must cope with that. */
class BumpedDatabaseTest {
    @Test
    void the_record_of_a_bump_is_not_a_key_and_not_damage(@TempDir Path folder) throws IOException {
        EtcdData data = new EtcdData("main", "token", "a", List.of("a"), List.of("/one", "/two"));
        Path file = Files.write(folder.resolve("db"), data.bumpedTo(1_000_000).database());

        Set<String> keys = new HashSet<>();
        Revisions.read(file, write -> keys.add(write.key()));
        assertEquals(Set.of("/one", "/two"), keys);
    }
}
