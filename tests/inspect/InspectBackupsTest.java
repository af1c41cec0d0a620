package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import image.Flaw;
import image.PackedDatabase;

import nodes.ControlPlane;
import nodes.EtcdData;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;

/** inspect-snapshot reads etcd-manager's backups, by their names and as files. */
class InspectBackupsTest {
    private static final Instant AT = Instant.parse("2026-01-01T09:00:00Z");
    private static final String EARLIER = AT + "-000001";
    private static final String LATER = AT.plusSeconds(900) + "-000001";
    private static final String KEPT = "/registry/secrets/shop/kept";
    private static final EtcdData BOTH =
            new EtcdData(
                    "main",
                    "token",
                    "a",
                    List.of("a"),
                    List.of(KEPT, "/registry/secrets/shop/gone"));
    private static final World WORLD =
            Worlds.named("single-master")
                    .plus(ControlPlane.backup(BOTH, AT))
                    .plus(ControlPlane.backup(BOTH.with(List.of(KEPT)), AT.plusSeconds(900)));

    @TempDir private Path folder;

    private static String[] naming(String backup, String... more) {
        return RestoreFixture.with(
                new String[] {
                    "--cluster", Worlds.CLUSTER, "--state-store", StateStore.URL, "--set", backup
                },
                more);
    }

    @Test
    void the_objects_that_were_deleted_between_two_backups_are_named() {
        try (Cloud cloud = Cloud.start(WORLD)) {
            Harness tool = Harness.in(cloud);
            cloud.policy(tool.inspect(naming(EARLIER, "--not-in", LATER, "--iam-policy")).out());

            Harness.Ran ran =
                    tool.inspect(naming(EARLIER, "--not-in", LATER)).mustEnd("healthy", 0);

            assertEquals(
                    List.of("gone"), ran.json().at("/not_in/0/lost").findValuesAsString("name"));
            assertEquals(List.of("2"), ran.texts("inspected_backups", "keys"));
            String back = tool.inspect(naming(LATER, "--not-in", EARLIER, "-o", "table")).out();
            assertTrue(back.startsWith("The names may be swapped"), back);
            assertEquals(List.of(), ran.warnings());
            assertEquals(
                    List.of("ORDER_REVERSED"),
                    tool.inspect(naming(LATER, "--not-in", EARLIER)).warnings());
        }
    }

    @Test
    void verbose_names_every_deleted_object() {
        List<String> keys = IntStream.range(0, 12).mapToObj(n -> KEPT + n).toList();
        Instant before = AT.minusSeconds(900);
        try (Cloud cloud = Cloud.start(WORLD.plus(ControlPlane.backup(BOTH.with(keys), before)))) {
            String[] words = naming(before + "-000001", "--not-in", LATER, "-o", "table");
            String brief = Harness.in(cloud).inspect(words).out();
            String all = Harness.in(cloud).inspect(RestoreFixture.with(words, "-v")).out();

            assertEquals(
                    12, all.lines().filter(line -> line.contains("missing secrets")).count(), all);
            assertTrue(brief.contains("and 2 more. Add --verbose to see all."), brief);
        }
    }

    @Test
    void each_compared_backup_is_logged_once() {
        try (Cloud cloud = Cloud.start(WORLD)) {
            String log = Harness.in(cloud).inspect(naming(EARLIER, "--not-in", LATER)).err();
            assertEquals(2, log.lines().filter(line -> line.contains("Read backup")).count(), log);
        }
    }

    @Test
    void a_backup_that_is_not_found_is_not_called_damaged() {
        try (Cloud cloud = Cloud.start(WORLD)) {
            Harness tool = Harness.in(cloud);
            Harness.Ran unknown = tool.inspect(naming(AT + "-000009")).mustEnd("refused", 20);
            assertEquals(List.of("NO_SNAPSHOT"), unknown.errors());
            Harness.Ran noStore = tool.inspect("--cluster", Worlds.CLUSTER, "--set", EARLIER);
            assertTrue(noStore.err().contains("--state-store"), noStore.shown());
            cloud.policy(tool.verify("--iam-policy").out());
            assertEquals(22, tool.inspect(naming(EARLIER)).code());
        }
    }

    @Test
    void an_export_says_what_its_restore_loses() {
        try (Cloud cloud = Cloud.start(WORLD)) {
            Harness.Ran ran =
                    Harness.in(cloud)
                            .inspect(naming(EARLIER, "--export", folder.toString()))
                            .mustEnd("done", 0);

            assertEquals(List.of("RESTORE_REPLACES_DATA"), ran.warnings());
            Path file =
                    folder.resolve("main").resolve(ran.json().at("/exports/0/backup").asString());
            assertEquals(
                    List.of("2"),
                    inspect(file.resolve("etcd.backup.gz")).texts("inspected_backups", "keys"));
        }
    }

    private static Harness.Ran inspect(Path file) {
        return new Harness(null).inspect("--file", file.toString());
    }

    @Test
    void a_file_is_recognised_by_its_contents() throws IOException {
        Harness.Ran ran =
                inspect(Files.write(folder.resolve("any.gz"), BOTH.backup())).mustEnd("healthy", 0);
        assertEquals(List.of("main"), ran.texts("inspected_backups", "etcd"));

        Harness.Ran plain =
                inspect(Files.write(folder.resolve("db"), unpacked())).mustEnd("unknown", 22);
        assertTrue(plain.err().contains("gzip -c"), plain.shown());
    }

    private static byte[] unpacked() throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(BOTH.backup()))) {
            byte[] bytes = in.readAllBytes();
            bytes[8] = 4; // The flag of a meta page, which the fixture leaves out.
            return bytes;
        }
    }

    private void assertDamaged(byte[] backup, String why) throws IOException {
        Harness.Ran ran =
                inspect(Files.write(folder.resolve("etcd.backup.gz"), backup)).mustEnd("lost", 20);
        assertEquals(List.of("BACKUP_DAMAGED"), ran.errors());
        assertTrue(ran.texts("problems", "summary").get(0).contains(why), ran.shown());
    }

    @Test
    void a_damaged_file_is_refused_with_its_reason() throws IOException {
        assertDamaged(new byte[0], "is an empty file");
        assertDamaged(new byte[100], "not an intact gzip file");
        assertDamaged(Arrays.copyOf(BOTH.backup(), 100), "is truncated");
        assertDamaged(EtcdData.gzip(unpacked()), "checksum");
        assertDamaged(EtcdData.gzip(withPages(3 << 20)), "limit of 32 GiB");
    }

    /** Its first meta page claims this many pages of 16 KiB. */
    private static byte[] withPages(long pages) throws IOException {
        ByteBuffer file =
                ByteBuffer.wrap(unpacked()).order(ByteOrder.LITTLE_ENDIAN).putLong(56, pages);
        long fnv = 0xCBF29CE484222325L;
        for (int at = 16; at < 72; at++) {
            fnv = (fnv ^ file.get(at) & 0xFF) * 0x100000001B3L;
        }
        return file.putLong(72, fnv).array();
    }

    @Test
    void nothing_is_written_of_a_file_that_is_no_database() throws IOException {
        Path zeros = Files.write(folder.resolve("zeros.gz"), EtcdData.gzip(new byte[8 << 20]));

        Flaw refused =
                assertThrows(Flaw.class, () -> PackedDatabase.unpack(zeros, folder.resolve("db")));

        assertEquals("the backup contains no etcd database", refused.getMessage());
        assertFalse(Files.exists(folder.resolve("db")));
    }

    @Test
    void the_meta_file_points_to_the_data() throws IOException {
        Harness.Ran ran = inspect(Files.writeString(folder.resolve("_etcd_backup.meta"), "{}"));
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains(folder + "/etcd.backup.gz"), ran.err());
    }

    @Test
    void unpacking_stops_soon_after_the_end_of_the_database() throws IOException {
        Path padded = Files.write(folder.resolve("padded.gz"), BOTH.backup());
        byte[] mebibyte = EtcdData.gzip(new byte[1 << 20]);
        for (int n = 0; n < 1024; n++) {
            Files.write(padded, mebibyte, StandardOpenOption.APPEND);
        }

        assertThrows(Flaw.class, () -> PackedDatabase.unpack(padded, folder.resolve("db")));

        assertTrue(Files.size(folder.resolve("db")) < 130 << 20);
    }
}
