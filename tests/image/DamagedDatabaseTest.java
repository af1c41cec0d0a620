package image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import nodes.EtcdData;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A damaged database must be reported as such, so that recover goes on to another copy. */
class DamagedDatabaseTest {
    private static final int PAGE_HEADER = 16;

    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(longs = {-1, 1, 1L << 20, 1L << 31, (1L << 32) + 2, Long.MAX_VALUE})
    void a_link_to_a_page_outside_the_file_is_damage(long page) throws IOException {
        EtcdData data = new EtcdData("main", "token", "a", List.of("a"), List.of("/one"));
        ByteBuffer bytes = ByteBuffer.wrap(data.bumpedTo(1_000).database());
        bytes.order(ByteOrder.LITTLE_ENDIAN).putLong(firstBucket(bytes), page);
        Path file = Files.write(folder.resolve("db"), bytes.array());

        Flaw flaw = assertThrows(Flaw.class, () -> DatabaseFile.of(file));

        assertEquals("the database references a page that does not exist", flaw.getMessage());
    }

    /** The offset of the link to its root page, which follows its name in the database's root. */
    private static int firstBucket(ByteBuffer database) {
        int pageSize = database.getInt(PAGE_HEADER + 8);
        int root = (int) database.getLong(PAGE_HEADER + 16);
        int element = root * pageSize + PAGE_HEADER;
        return element + database.getInt(element + 4) + database.getInt(element + 8);
    }
}
