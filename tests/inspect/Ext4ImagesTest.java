package inspect;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

import image.Flaw;
import image.Image;
import image.ImageFile;
import image.Ext4;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.Processes;

/** Files are read from the image of a mounted volume as Linux shows them, whatever form of ext4 it has. */
@Tag("slow")
class Ext4ImagesTest {
    private static final byte[] JOURNAL_MAGIC = {(byte) 0xC0, 0x3B, 0x39, (byte) 0x98};

    @TempDir
    Path temp;

    private Processes.Ended run(String... command) throws Exception {
        return Processes.run(temp, command);
    }

    private Path made(String options) throws Exception {
        Path image = temp.resolve("volume.img");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(48 << 20);
        }
        Processes.Ended made = run(Stream.of(Stream.of("mkfs.ext4", "-q", "-F", "-m0"), Stream.of(options.split(" ")),
                Stream.of(image.toString())).flatMap(s -> s).toArray(String[]::new));
        assumeTrue(made.code() == 0, "mkfs.ext4 " + options + ": " + made.err());
        return image;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "-b 1024 -I 128 -O ^metadata_csum,^64bit | ordered",
        "-b 1024 -I 256 -O metadata_csum,64bit   | ordered",
        "-b 4096 -O metadata_csum,64bit,metadata_csum_seed | ordered",
        "-b 4096 -O orphan_file                  | ordered",
        "-b 4096 -I 128 -O ^64bit,^flex_bg       | journal",
        "-b 1024 -O metadata_csum,64bit          | journal"})
    void a_mounted_volume_is_read_with_its_journal(String options, String data) throws Exception {
        Path image = made(options);
        Path folder = Files.createDirectory(temp.resolve("mounted"));
        Processes.Ended mounted = run("mount", "-o", "loop,data=" + data, image.toString(), folder.toString());
        assumeTrue(mounted.code() == 0, "no loop mounts here: " + mounted.err());
        Map<String, byte[]> files = new TreeMap<>();
        Path copy = temp.resolve("copy.img");
        try {
            Random random = new Random(1);
            for (int round = 0; round < 4; round++) {
                for (int n = 0; n < 200; n++) {
                    write(folder, "many/folder-" + n % 3 + "/file-" + random.nextInt(400), random.nextInt(9000), files);
                }
                for (String gone : List.copyOf(files.keySet()).subList(0, 100)) {
                    Files.delete(folder.resolve(gone));
                    files.remove(gone);
                }
                commit(folder);
            }
            write(folder, "old", free(folder), new TreeMap<>());
            Files.createDirectory(folder.resolve("gone"));
            for (int n = 0; n < 200; n++) {
                Files.createFile(folder.resolve("gone/a-long-name-so-that-the-folder-has-many-blocks-" + n));
            }
            commit(folder);
            run("rm", "-r", folder + "/old", folder + "/gone");
            commit(folder);
            run("fallocate", "-l", "4M", folder + "/preallocated"); // where old data lies
            files.put("preallocated", new byte[4 << 20]);
            write(folder, "full", free(folder), files); // also where the blocks of folders were
            commit(folder);
            Files.copy(image, copy); // nobody writes now, and what the journal has is not in its place yet
        } finally {
            run("umount", folder.toString());
        }
        try (ImageFile source = new ImageFile(copy)) {
            Ext4 volume = Ext4.of(new Image(source));
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                assertArrayEquals(file.getValue(), volume.file(file.getKey()).map(c -> c.read(0, (int) c.size())).orElseThrow(),
                        file.getKey());
            }
            assertEquals(files.keySet().stream().filter(name -> name.startsWith("many/folder-1/"))
                    .map(name -> name.substring("many/folder-1/".length())).toList(), volume.names("many/folder-1"));
        }
    }

    /** Nearly all that is left. */
    private static int free(Path folder) throws IOException {
        return (int) Files.getFileStore(folder).getUsableSpace() - (128 << 10);
    }

    private static void write(Path folder, String name, int size, Map<String, byte[]> files) throws IOException {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        System.arraycopy(JOURNAL_MAGIC, 0, bytes, 0, Math.min(4, bytes.length));
        Files.createDirectories(folder.resolve(name).getParent());
        Files.write(folder.resolve(name), bytes);
        files.put(name, bytes);
    }

    /** Syncs each file: unlike a sync of the volume, this writes folders and inodes to the journal only. */
    private void commit(Path folder) throws Exception {
        assertEquals(0, run("sh", "-c", "find " + folder + " -type f -print0 | xargs -0 sync").code());
    }

    private static String refusal(Path image) throws IOException {
        try (ImageFile source = new ImageFile(image)) {
            Flaw flaw = assertThrows(Flaw.class, () -> Ext4.of(new Image(source)));
            return flaw.kind() + " " + flaw.getMessage();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "-O meta_bg,^resize_inode | meta_bg",
        "-O inline_data           | inline_data",
        "-O bigalloc              | bigalloc",
        "-O fast_commit           | fast_commit",
        "-O encrypt               | 0x10000"})
    void a_form_that_is_not_known_is_refused_by_name(String options, String name) throws Exception {
        String refusal = refusal(made(options));
        assertEquals("UNREADABLE", refusal.split(" ")[0], refusal);
        assertEquals(true, refusal.contains(name), refusal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "0   | 4c554b53babe | UNREADABLE the volume is encrypted with LUKS",
        "0   | 58465342     | UNREADABLE the volume has an XFS file system; only ext4 is supported",
        "510 | 55aa         | UNREADABLE the volume has a partition table, which etcd-manager never creates",
        "0   | 00           | NO_FILE_SYSTEM the volume has no file system; etcd-manager would format it without warning"})
    void what_is_no_ext4_is_named(int at, String hex, String expected) throws Exception {
        byte[] bytes = new byte[1 << 20];
        byte[] mark = java.util.HexFormat.of().parseHex(hex);
        System.arraycopy(mark, 0, bytes, at, mark.length);
        assertEquals(expected, refusal(Files.write(temp.resolve("volume.img"), bytes)));
    }

    @Test
    void an_empty_file_is_no_volume() throws Exception {
        assertEquals("NO_FILE_SYSTEM the volume is too small for a file system",
                refusal(Files.createFile(temp.resolve("volume.img"))));
    }
}
