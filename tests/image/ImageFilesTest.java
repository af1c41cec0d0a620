package image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Harness;
import support.Processes;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** inspect-snapshot --file says what an image is that is no plain image of a volume. */
class ImageFilesTest {
    private static final int SIZE = 8 << 20;

    @TempDir private Path folder;
    private Path image;

    @BeforeEach
    void make() throws IOException {
        image = folder.resolve("a volume.img");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(SIZE);
        }
    }

    private void format() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/sbin/mke2fs")), "apt-get install e2fsprogs");
        Processes.Ended made =
                Processes.run(
                        folder, "/usr/sbin/mke2fs", "-q", "-F", "-t", "ext4", image.toString());
        assertEquals(0, made.code(), made.err());
    }

    private static Harness.Ran inspect(Path file) {
        return new Harness(null).inspect("--file", file.toString());
    }

    private Path packed(int length) throws IOException {
        Path gzip = folder.resolve("volume.img.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(gzip))) {
            Files.copy(image, out);
        }
        byte[] bytes = Files.readAllBytes(gzip);
        Files.write(gzip, Arrays.copyOf(bytes, Math.min(length, bytes.length)));
        return gzip;
    }

    /** An etcd volume would be read alike: what is compared is that the file system is found. */
    @Test
    void a_compressed_image_is_read_as_the_image_itself() throws Exception {
        format();
        List<String> ofImage = inspect(image).texts("problems", "summary");
        List<String> ofGzip = inspect(packed(Integer.MAX_VALUE)).texts("problems", "summary");
        assertEquals(
                ofImage.toString().replace("a volume.img", "volume.img.gz"), ofGzip.toString());
        assertTrue(!ofGzip.toString().contains("no file system"), ofGzip.toString());
    }

    @Test
    void a_compressed_image_that_is_cut_short_is_named_as_that() throws Exception {
        format();
        mustSay(packed(1000), "it is compressed, and decompression failed: Unexpected end");
    }

    @Test
    void an_image_that_is_cut_short_is_named_as_that() throws Exception {
        format();
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(SIZE / 4);
        }
        mustSay(image, "it is truncated: its file system is missing " + SIZE / 4 * 3 + " bytes");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 28b52ffd, compressed with zstd, zstd -d",
        "0, fd377a585a00, compressed with xz, xz -dc",
        "0, 425a6839, compressed with bzip2, bunzip2 -c",
        "0, 504b0304, a zip archive, unzip",
        "0, 514649fb, a virtual machine disk (qcow2), qemu-img convert",
        "510, 55aa, a partitioned disk, losetup"
    })
    void another_form_is_named_with_the_command_that_leads_on(
            int at, String bytes, String named, String command) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.seek(at);
            file.write(HexFormat.of().parseHex(bytes));
        }
        Harness.Ran ran = mustSay(image, "it is " + named);
        assertTrue(ran.errLines().get(1).startsWith("Try: " + command), ran.err());
        assertTrue(ran.errLines().get(1).contains("'" + image + "'"), ran.err());
    }

    @Test
    void an_empty_file_is_named_as_that() throws IOException {
        mustSay(
                Files.write(folder.resolve("none"), "".getBytes(StandardCharsets.UTF_8)),
                "it is an empty file");
    }

    private static Harness.Ran mustSay(Path file, String what) {
        Harness.Ran ran = inspect(file).mustEnd("unknown", 22);
        assertTrue(ran.errLines().get(0).contains(what), ran.err());
        return ran;
    }
}
