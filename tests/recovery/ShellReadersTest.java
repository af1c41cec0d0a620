package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import data.WalEnd;
import data.WalFile;

import etcd.EtcdProgram;

import image.DatabaseFile;
import image.Flaw;
import image.Image;
import image.ImageFile;
import image.LogRecords;
import image.Message;

import nodes.LocalEtcd;
import nodes.LocalMember;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import support.Processes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The readers in {@code runbooks/on-a-node.sh} and in {@code lib/image} get the same files of a
 * real etcd. READERS=FIRST-LAST runs other damage than the sample.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShellReadersTest {
    private static final String MEMBER = "data/" + LocalEtcd.FIRST_TOKEN + "/member/";
    private static final String WAL = MEMBER + "wal/" + WalFile.FIRST_SEGMENT;
    private static final String DATABASE = MEMBER + "snap/db";
    private static final String SCAN = "scan_wal \"$VOLUME/" + WAL + "\" newest";
    private static final int DAMAGED = 65;

    private record Intact(LocalMember member, byte[] wal, byte[] database) {}

    /**
     * @param records as scan_wal prints them, without the places
     */
    private record Scan(List<String> records, boolean isComplete) {}

    @TempDir static Path folder;
    private final List<Intact> versions = new ArrayList<>();

    @BeforeAll
    void write() throws Exception {
        assumeFalse(EtcdProgram.installed().isEmpty(), "etcd is not on the PATH");
        for (EtcdProgram program : EtcdProgram.installed()) {
            try (LocalEtcd etcd =
                    new LocalEtcd(
                            "main", List.of("a"), program, folder.resolve("" + versions.size()))) {
                etcd.form();
                LocalMember member = etcd.members.get(0);
                Clients clients = new Clients();
                clients.write(member.client, 60);
                member.kill();
                etcd.settle();
                // od leaves out what repeats.
                assertEquals(0, member.shell("etcdctl put /same " + "x".repeat(300)).code());
                clients.write(member.client, 20);
                member.client.commit();
                member.kill();
                try (InputStream wal = Files.newInputStream(member.volume.resolve(WAL))) {
                    versions.add(
                            new Intact(
                                    member,
                                    wal.readNBytes(1 << 18),
                                    Files.readAllBytes(member.volume.resolve(DATABASE))));
                }
            }
        }
    }

    @BeforeEach
    void repair() throws IOException {
        for (Intact each : versions) {
            Files.write(each.member.volume.resolve(WAL), each.wal);
            Files.write(each.member.volume.resolve(DATABASE), each.database);
        }
    }

    static IntStream seeds() {
        return Seeds.of("READERS", "1-100");
    }

    private static Scan inShell(LocalMember member) throws Exception {
        Processes.Ended ended = member.shell(SCAN);
        assertTrue(Set.of(0, DAMAGED).contains(ended.code()), ended.err());
        return new Scan(
                ended.out()
                        .lines()
                        .map(line -> line.replaceFirst("(entry \\d+ \\d+) .*", "$1"))
                        .toList(),
                ended.code() == 0);
    }

    private static Scan inJava(LocalMember member) throws IOException {
        List<String> records = new ArrayList<>();
        LogRecords reader =
                new LogRecords((type, data) -> {
                    Message record = new Message(data);
                    if (type == LogRecords.ENTRY) {
                        records.add("entry " + record.number(3) + " " + record.number(2));
                    } else if (type == LogRecords.STATE) {
                        records.add("commit " + record.number(3));
                    }
                });
        try (ImageFile file = new ImageFile(member.volume.resolve(WAL))) {
            reader.read(new Image(file), true);
            return new Scan(
                    records, reader.end() > 0 && WalEnd.of(new Image(file)) == WalEnd.CLEAN);
        } catch (Flaw damaged) {
            return new Scan(records, false);
        }
    }

    /**
     * @param within the damage begins before this offset
     */
    private static byte[] damaged(byte[] intact, int within, Random random) {
        int[] places = {
            0,
            random.nextInt(within),
            random.nextInt(within),
            within - 1 - random.nextInt(Math.min(within, 300))
        };
        int from = places[random.nextInt(places.length)];
        byte[] other = new byte[Math.min(intact.length - from, 16 << random.nextInt(10))];
        int kind = random.nextInt(4);
        if (kind == 0) {
            return Arrays.copyOf(intact, from);
        }
        if (kind > 1) {
            random.nextBytes(other);
        } else {
            // A disk loses whole sectors, so its zeros begin at a word. Only the CRC could tell
            // zeros that begin in a record's last word from the end of the file.
            from -= from % Long.BYTES;
        }
        byte[] bytes = intact.clone();
        System.arraycopy(other, 0, bytes, from, other.length);
        return bytes;
    }

    private static int used(byte[] file) {
        return IntStream.range(0, file.length).filter(at -> file[at] != 0).max().orElseThrow();
    }

    private static long entries(Scan scan) {
        return scan.records.stream().filter(line -> line.startsWith("entry")).count();
    }

    @Test
    void intact_files_are_read_alike() throws Exception {
        for (Intact each : versions) {
            Scan expected = inJava(each.member);
            assertTrue(expected.isComplete && entries(expected) > 80, expected.toString());
            assertEquals(expected, inShell(each.member));
            assertEquals(0, each.member.shell("last_entries any " + LocalEtcd.FIRST_TOKEN).code());
            assertSameDatabase(each.member);
        }
    }

    /**
     * The shell checks no CRC, so it can read on past damage to a value. It must then miss no
     * entry.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void a_damaged_WAL_is_complete_only_if_no_entry_is_hidden(int seed) throws Exception {
        Intact intact = versions.get(seed % versions.size());
        Scan whole = inJava(intact.member);
        Files.write(
                intact.member.volume.resolve(WAL),
                damaged(
                        intact.wal,
                        used(intact.wal),
                        new Random(new SplittableRandom(seed).nextLong())));

        Scan java = inJava(intact.member);
        Scan shell = inShell(intact.member);

        // The shell withholds a record if the next one has no valid length.
        int certain = Math.max(0, java.records.size() - 1);
        assertEquals(
                java.records.subList(0, certain), shell.records.stream().limit(certain).toList());
        if (java.isComplete) {
            assertEquals(java, shell);
        } else if (shell.isComplete) {
            assertEquals(entries(whole), entries(shell));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void a_damaged_database_is_read_alike(int seed) throws Exception {
        Intact intact = versions.get(seed % versions.size());
        Random random = new Random(new SplittableRandom(seed).nextLong());
        // The first meta page, the second one, or any page.
        int within = List.of(80, 4096 + 80, used(intact.database)).get(random.nextInt(3));
        Files.write(
                intact.member.volume.resolve(DATABASE), damaged(intact.database, within, random));

        assertSameDatabase(intact.member);
    }

    /** The shell reads only the meta pages and the root. A trial finds other damage. */
    private static void assertSameDatabase(LocalMember member) throws Exception {
        Processes.Ended shell = member.shell("check_database \"$VOLUME/" + DATABASE + "\"");
        try {
            DatabaseFile java = DatabaseFile.of(member.volume.resolve(DATABASE));
            assertEquals(0, shell.code(), shell.toString());
            if (java.applied() > 0) {
                assertEquals(
                        "applied=" + java.applied(), shell.out().lines().findFirst().orElse(""));
                assertTrue(
                        java.term() <= 0 || shell.out().contains("term=" + java.term() + "\n"),
                        shell.out());
            }
        } catch (Flaw flaw) {
            assertEquals(
                    flaw.getMessage().contains("meta page") ? DAMAGED : 0,
                    shell.code(),
                    flaw + " " + shell);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rm $wal",
                ": >$wal",
                "echo garbage 1<>$wal",
                "dd if=/dev/zero of=$wal seek=4 count=2 conv=notrunc"
            })
    void the_last_entries_of_a_damaged_WAL_are_no_answer(String damage) throws Exception {
        Processes.Ended ended =
                versions.get(0)
                        .member
                        .shell(
                                "cd \"$VOLUME\" && wal=%s && %s && last_entries any %s"
                                        .formatted(WAL, damage, LocalEtcd.FIRST_TOKEN));

        assertEquals(DAMAGED, ended.code(), ended.toString());
        assertTrue(ended.out().startsWith("committed "), "the database still tells");
    }

    @Test
    void a_WAL_that_etcd_has_repaired_is_complete() throws Exception {
        Intact intact = versions.get(0);
        Path wal = intact.member.volume.resolve(WAL);
        Files.write(wal, Arrays.copyOf(intact.wal, used(intact.wal) / 8 * 8 + 8));
        String command = "last_entries any " + LocalEtcd.FIRST_TOKEN;
        assertEquals(DAMAGED, intact.member.shell(command).code());

        Path original = Files.createFile(Path.of(wal + ".broken"));
        assertEquals(0, intact.member.shell(command).code());
        Files.delete(original);
    }

    @Test
    void a_length_that_hides_later_records_is_a_hole() throws Exception {
        Intact intact = versions.get(0);
        byte[] bytes = intact.wal.clone();
        bytes[16 + 3] = 1; // in the length of the second record
        try (ImageFile file =
                new ImageFile(Files.write(intact.member.volume.resolve(WAL), bytes))) {
            assertEquals(WalEnd.HOLE, WalEnd.of(new Image(file)));
        }
        assertFalse(inShell(intact.member).isComplete);
    }

    @Test
    void zeros_in_place_of_a_length_are_not_the_end() throws Exception {
        Intact intact = versions.get(0);
        ByteBuffer bytes = ByteBuffer.wrap(intact.wal.clone()).order(ByteOrder.LITTLE_ENDIAN);
        int at = 0;
        for (int record = 0; record < 50; record++) {
            at += 8 + (bytes.getInt(at) + 7) / 8 * 8;
        }
        Files.write(intact.member.volume.resolve(WAL), bytes.putLong(at, 0).array());

        assertFalse(inJava(intact.member).isComplete);
        assertFalse(inShell(intact.member).isComplete);
    }

    @Test
    void zeros_up_to_the_end_are_damage_if_they_begin_in_a_commit() throws Exception {
        Intact intact = versions.get(0);
        ByteBuffer frames = ByteBuffer.wrap(intact.wal).order(ByteOrder.LITTLE_ENDIAN);
        int commits = 0;
        for (int at = 0, end; frames.getInt(at) != 0; at = end) {
            end = at + 8 + (frames.getInt(at) + 7) / 8 * 8;
            // Its last word can have only the end of the index, so zeros leave it well-formed.
            if (intact.wal[at + 9] == LogRecords.STATE) {
                byte[] bytes = intact.wal.clone();
                Arrays.fill(bytes, end - 8, bytes.length, (byte) 0);
                Files.write(intact.member.volume.resolve(WAL), bytes);
                assertFalse(inShell(intact.member).isComplete, "the record at " + at);
                commits++;
            }
        }
        assertTrue(commits > 0);
    }
}
