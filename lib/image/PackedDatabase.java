package image;

import cluster.Sha256;

import tags.ValueForms;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/** A database in the format of etcd-manager's backups. */
public final class PackedDatabase {
    /** The bytes of a SHA-256. */
    private static final int SUM = 32;

    /** Four times the largest quota that etcd recommends. */
    private static final long LARGEST = 32L << 30;

    /** A database file can be longer than its pages. bbolt grows it by 16 MiB at a time. */
    private static final long UNUSED = 128L << 20;

    private static final int BUFFER = 1 << 16;

    private PackedDatabase() {}

    /**
     * Packs a database as {@code etcdctl snapshot save} writes it: the file, and then its SHA-256.
     * etcd-manager restores no backup without it.
     */
    public static void pack(Path database, Path to) throws IOException {
        MessageDigest sum = Sha256.create();
        try (OutputStream file = ownersFile(to);
                OutputStream packed = new GZIPOutputStream(file, 1 << 16);
                InputStream in = Files.newInputStream(database)) {
            DigestOutputStream summed = new DigestOutputStream(packed, sum);
            in.transferTo(summed);
            summed.on(false);
            summed.write(sum.digest());
        }
    }

    /** Whether the file is compressed, and begins like a database. */
    public static boolean isOne(Path file) throws IOException {
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = new GZIPInputStream(raw)) {
            return Database.sizeByHead(in.readNBytes(Database.HEAD)).isPresent();
        } catch (ZipException | EOFException other) {
            return false;
        }
    }

    /**
     * Writes the database in a packed backup. Nothing is written unless its first pages are those
     * of a database that fits on the disk.
     *
     * @throws Flaw if etcd-manager would not restore it, or if it is larger than 32 GiB
     */
    public static void unpack(Path packed, Path to) throws IOException {
        if (Files.size(packed) == 0) {
            throw Flaw.damaged("the backup is an empty file");
        }
        try (InputStream raw = Files.newInputStream(packed);
                InputStream in = new GZIPInputStream(raw, BUFFER)) {
            byte[] head = in.readNBytes(Database.HEAD);
            long size = checkedSize(head, to);
            try (OutputStream out = ownersFile(to)) {
                copyChecked(
                        new SequenceInputStream(new ByteArrayInputStream(head), in),
                        out,
                        size + UNUSED);
            }
        } catch (EOFException cut) {
            throw Flaw.damaged("the backup is truncated");
        } catch (ZipException other) {
            throw Flaw.damaged("the backup is not an intact gzip file: " + other.getMessage());
        }
    }

    private static long checkedSize(byte[] head, Path to) throws IOException {
        long size =
                Database.sizeByHead(head)
                        .orElseThrow(() -> Flaw.damaged("the backup contains no etcd database"));
        if (size > LARGEST) {
            throw Flaw.damaged(
                    "the backup's database is larger than the limit of "
                            + (LARGEST >> 30)
                            + " GiB");
        }
        DiskSpace.require(to.toAbsolutePath().getParent(), size);
        return size;
    }

    /** Copies everything before the checksum at the end. */
    private static void copyChecked(InputStream in, OutputStream out, long most)
            throws IOException {
        MessageDigest sum = Sha256.create();
        byte[] buffer = new byte[SUM + BUFFER];
        in.readNBytes(buffer, 0, SUM);
        long left = most;
        for (int read = in.readNBytes(buffer, SUM, BUFFER);
                read > 0;
                read = in.readNBytes(buffer, SUM, BUFFER)) {
            left -= read;
            if (left < 0) {
                throw Flaw.damaged("the backup is far longer than its database");
            }
            sum.update(buffer, 0, read);
            out.write(buffer, 0, read);
            System.arraycopy(buffer, read, buffer, 0, SUM);
        }
        if (!Arrays.equals(Arrays.copyOf(buffer, SUM), sum.digest())) {
            throw Flaw.damaged("the backup's data does not match its SHA-256 checksum");
        }
    }

    /** The etcd version that a backup's meta file names. */
    public static String version(Path meta) throws IOException {
        ObjectReader json =
                new ObjectMapper().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        try (InputStream file = new FileInputStream(meta.toFile())) {
            String version = json.readTree(file).path("etcdVersion").asString("");
            if (!version.isEmpty() && !ValueForms.isVersion(version)) {
                throw Flaw.damaged(meta.getFileName() + " has an invalid etcdVersion");
            }
            return version;
        } catch (JacksonException malformed) {
            throw Flaw.damaged(meta.getFileName() + " is not valid JSON");
        }
    }

    /** The backup holds every Secret of the cluster. */
    public static OutputStream ownersFile(Path to) throws IOException {
        return Channels.newOutputStream(
                Files.newByteChannel(
                        to,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------"))));
    }
}
