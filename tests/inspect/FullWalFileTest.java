package inspect;

import static data.WalFile.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import data.JoinedData;
import data.MemberFiles;
import data.WalFile;

import image.LogRecords;
import image.PackedDatabase;

import nodes.EtcdData;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Joins a database with a WAL whose newest file has outgrown the zeros that etcd allocated. */
class FullWalFileTest {
    private static final int TERM = 2;
    private static final int COMMIT = 60;

    /** The entry that passes 64,000,000 bytes. */
    private static final int LAST = 64;

    @TempDir Path folder;
    private Path segment;
    private long startOfLast;

    @BeforeEach
    void writeWal() throws IOException {
        segment =
                Files.createDirectories(folder.resolve("data/member/wal"))
                        .resolve(WalFile.FIRST_SEGMENT);
        ByteString put =
                message(
                        ByteString.copyFromUtf8("/key"),
                        ByteString.copyFromUtf8("v".repeat(1_000_000)));
        ByteString request = message(0, 0, 0, put);
        try (OutputStream out = Files.newOutputStream(segment)) {
            WalFile wal = WalFile.begin(out, message(0, 0), message(0, 0));
            for (int index = 1; index <= LAST; index++) {
                wal.append(LogRecords.STATE, message(TERM, 0, Math.min(index - 1, COMMIT)));
                startOfLast = Files.size(segment);
                wal.append(LogRecords.ENTRY, message(0, TERM, index, request));
            }
        }
    }

    @Test
    void the_entries_after_the_commit_are_kept() throws IOException {
        JoinedData joined = withOwnDatabase(COMMIT);

        assertEquals(LAST, joined.lastIndex());
        assertTrue(joined.isWhole() && joined.isWholeAtCrash());
    }

    @ParameterizedTest
    @CsvSource({"64000000, true, 63", "63999999, false, 60"})
    void a_partial_record_is_a_torn_write_only_in_a_file_of_full_size(
            long size, boolean isWhole, long last) throws IOException {
        resize(size);

        JoinedData joined = withOwnDatabase(COMMIT);

        assertEquals(List.of(isWhole, last), List.of(joined.isWholeAtCrash(), joined.lastIndex()));
    }

    @Test
    void a_file_that_was_cut_between_two_records_is_noticed() throws IOException {
        resize(startOfLast);

        assertFalse(withOwnDatabase(COMMIT).isWholeAtCrash());
    }

    @Test
    void a_malformed_record_before_the_allocated_zeros_is_noticed() throws IOException {
        resize(startOfLast + Long.BYTES);
        resize(64_000_000);

        assertFalse(withOwnDatabase(COMMIT).isWholeAtCrash());
    }

    @Test
    void a_database_with_later_entries_shows_that_the_next_file_is_lost() throws IOException {
        assertFalse(withOwnDatabase(LAST + 1).isWholeAtCrash());
    }

    @Test
    void a_backup_cannot_show_that_there_was_no_next_file() throws IOException {
        JoinedData joined = JoinedData.of(folder, Optional.of(backup(0)), folder.resolve("joined"));

        assertEquals(COMMIT, joined.lastIndex());
        assertFalse(joined.isWhole());
    }

    private void resize(long size) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(size);
        }
    }

    private JoinedData withOwnDatabase(int applied) throws IOException {
        Path database = MemberFiles.database(folder);
        Files.createDirectories(database.getParent());
        PackedDatabase.unpack(backup(applied), database);
        return JoinedData.of(folder, Optional.empty(), folder.resolve("joined"));
    }

    private Path backup(int applied) throws IOException {
        List<String> keys = IntStream.range(0, applied).mapToObj(n -> "/key-" + n).toList();
        EtcdData data = new EtcdData("main", "token", "a", List.of("a", "b", "c"), keys);
        return Files.write(folder.resolve("backup.gz"), data.backup());
    }
}
