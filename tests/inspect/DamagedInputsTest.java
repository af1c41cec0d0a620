package inspect;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import data.EtcdPrograms;
import data.MemberFiles;
import data.WalFile;
import data.Workplace;

import etcd.EtcdProgram;

import image.Flaw;
import image.Image;
import image.ImageFile;
import image.Inspected;
import image.Judged;
import image.MemberReader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import restoretest.RestoreTestRunner;

import scripts.recovery.copies.Readings;
import scripts.recovery.observe.Salvaging;

import support.Harness;
import support.Processes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The same damaged files of a real etcd go through the export, the restore test and recover. The
 * database has ten keys, and the WAL has ten more.
 */
@Tag("ci")
class DamagedInputsTest {
    private static final String MEMBER = "data/token-1/member/";
    private static final int KEYS = 10;
    private static final int SECTOR = 512;
    private static final Map<String, String> ENV = Map.of("PATH", System.getenv("PATH"));

    @TempDir private static Path folder;
    private static EtcdProgram etcd;
    private static EtcdImages images;
    private static Path intact;

    private enum Damage {
        NONE,
        /** etcd would apply the WAL from its start, on top of newer data. */
        RAFT_INDEX_LOST,
        INVALID_REVISION,
        OTHER_MEMBERS,
        /** It would be two URLs in the options of etcd. */
        COMMA_IN_PEER_URL,
        NO_META_PAGE,
        WAL_CHECKSUM,
        /** It looks like the end of the WAL. */
        WAL_HOLE,
        WAL_TRUNCATED,
        /** What a snapshot shows of a write that is under way. */
        WAL_TORN
    }

    @BeforeAll
    static void write() throws Exception {
        etcd = InspectImagesTest.etcds().get(0);
        images = new EtcdImages(folder, etcd, "a");
        Path database = images.mountPoint("vol-a").resolve(MEMBER + "snap/db");
        for (int n = 0; n < 2 * KEYS; n++) {
            images.client("a").put("/key-" + n, "value-" + n + "-" + "v".repeat(4 * SECTOR));
            if (n == KEYS - 1) {
                images.client("a").commit();
                Files.copy(database, folder.resolve("older"));
            }
        }
        images.killAll();
        Processes.run(folder, "sync", "-f", database.toString());
        intact = images.image("a", "a");
    }

    @AfterAll
    static void close() throws Exception {
        if (images != null) {
            images.close();
        }
    }

    /** A truncated WAL looks like one that etcd has repaired, so the restore test accepts it. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    NONE              | 20 whole | 20      | 20 whole
                    RAFT_INDEX_LOST   | refused  | refused | refused
                    INVALID_REVISION  | refused  | refused | refused
                    OTHER_MEMBERS     | refused  | refused | refused
                    COMMA_IN_PEER_URL | 20 whole | refused | 20 whole
                    NO_META_PAGE      | refused  | refused | refused
                    WAL_CHECKSUM      | 15 part  | refused | 15 part
                    WAL_HOLE          | 15 part  | refused | 15 part
                    WAL_TRUNCATED     | 15 part  | 15      | 15 part
                    WAL_TORN          | 19 whole | 19      | 19 part
                    """)
    void each_reader_keeps_the_same_keys(
            Damage damage, String export, String restoreTest, String recover) throws Exception {
        Path files =
                Files.createDirectories(folder.resolve(damage + "/" + MemberFiles.DATA))
                        .getParent();
        Path image =
                images.edited(
                        "a",
                        damage.name().toLowerCase(),
                        volume -> {
                            Path member = volume.resolve(MEMBER);
                            Files.copy(
                                    folder.resolve("older"),
                                    member.resolve("snap/db"),
                                    StandardCopyOption.REPLACE_EXISTING);
                            apply(
                                    damage,
                                    member.resolve("snap/db"),
                                    member.resolve("wal/" + WalFile.FIRST_SEGMENT));
                            Processes.run(
                                    files,
                                    "cp",
                                    "-R",
                                    "--sparse=always",
                                    member.toString(),
                                    MemberFiles.DATA);
                        });

        assertEquals(
                String.join(" | ", export, restoreTest, recover),
                String.join(" | ", export(image, files), restoreTest(image), recover(files)));
    }

    /** StartedSetTest does the same with three members of each etcd version. */
    @Test
    void no_port_of_a_restore_test_answers_another_user() throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        List<Integer> tried = new ArrayList<>();
        Executable intrude =
                () -> {
                    Stranger stranger = new Stranger(temporary);
                    Set<Integer> ports = stranger.etcdPorts();
                    ports.add(stranger.proxy().getPort());
                    stranger.mustGetNoAnswer(ports);
                    tried.addAll(ports);
                };
        try (ImageFile file = new ImageFile(intact)) {
            MemberReader.Found found = MemberReader.find(new Image(file), false);
            Inspected member =
                    new Inspected(
                            "a",
                            Optional.empty(),
                            Optional.empty(),
                            found.member(),
                            found.copies(),
                            false,
                            0);
            RestoreTestRunner.run(
                    Judged.of("main", List.of(member)),
                    new Workplace(
                            (any, reading) -> reading.accept(new Image(file)),
                            new EtcdPrograms(List.of(etcd.file()), ""),
                            temporary,
                            () -> false,
                            step -> {
                                if (step.contains("is up at revision")) {
                                    assertDoesNotThrow(intrude);
                                }
                            }));
        }
        assertEquals(3, tried.size(), "the ports for clients and peers, and the proxy");
    }

    private static void apply(Damage damage, Path database, Path wal) throws IOException {
        byte[] pages = Files.readAllBytes(database);
        String text = new String(pages, StandardCharsets.ISO_8859_1);
        String log;
        try (InputStream in = Files.newInputStream(wal)) {
            log = new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1);
        }
        int middle = log.indexOf("value-15-");
        int last = (log.indexOf("value-19-") / SECTOR + 1) * SECTOR;
        switch (damage) {
            case NONE -> {}
            case RAFT_INDEX_LOST -> replace(database, text, "consistent_index", "consistent_xxxxx");
            case INVALID_REVISION -> replace(database, text, "\0\0\5_\0", "\0\0\5?\0");
            case OTHER_MEMBERS -> replace(database, text, "[0-9a-f](?=\\{\"id\")", "x");
            case COMMA_IN_PEER_URL ->
                    replace(database, text, "etcd-a\\.internal", "etcd-a,internal");
            case NO_META_PAGE -> overwrite(database, 0, new byte[8192]);
            case WAL_CHECKSUM -> overwrite(wal, middle, new byte[] {1});
            case WAL_HOLE -> overwrite(wal, middle, new byte[2 * SECTOR]);
            case WAL_TORN -> overwrite(wal, last, new byte[8 * SECTOR]);
            default -> {
                try (FileChannel file = FileChannel.open(wal, StandardOpenOption.WRITE)) {
                    file.truncate(middle);
                }
            }
        }
    }

    private static void replace(Path file, String text, String regex, String by)
            throws IOException {
        Files.writeString(file, text.replaceAll(regex, by), StandardCharsets.ISO_8859_1);
    }

    private static void overwrite(Path file, long at, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), at);
        }
    }

    private static String export(Path image, Path into) throws Exception {
        Harness.Ran ran =
                new Harness(null)
                        .with(ENV)
                        .inspect(
                                "--export",
                                into.resolve("export").toString(),
                                "--file",
                                image.toString());
        if (ran.code() == 20) {
            return "refused";
        }
        Path backup =
                into.resolve("export/main").resolve(ran.json().at("/exports/0/backup").asString());
        try (RestoredBackup restored = new RestoredBackup(backup, etcd, into.resolve("restored"))) {
            return restored.pairs("/key-").size() + (ran.code() == 0 ? " whole" : " part");
        }
    }

    private static String restoreTest(Path image) {
        Harness.Ran ran =
                new Harness(null).with(ENV).inspect("--start", "--file", image.toString());
        return ran.code() == 20 ? "refused" : ran.json().at("/proofs/0/keys").asString(ran.shown());
    }

    /** SalvageTest has the replay on a node. */
    private static String recover(Path files) throws IOException {
        try {
            Readings.Salvaged saved =
                    Salvaging.join(
                            files, etcd.version(), Optional.empty(), files.resolve("joined"));
            return KEYS + saved.writes() + (saved.isWhole() ? " whole" : " part");
        } catch (Flaw refused) {
            return "refused";
        }
    }
}
