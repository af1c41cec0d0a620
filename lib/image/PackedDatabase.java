package image;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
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

    private PackedDatabase() {}

    /**
     * Packs a database as {@code etcdctl snapshot save} writes it: the file, and then its SHA-256.
     * etcd-manager restores no backup without it.
     */
    public static void pack(Path database, Path to) throws IOException {
        MessageDigest sum = sha256();
        try (OutputStream packed = new GZIPOutputStream(ownersFile(to), 1 << 16);
                InputStream in = Files.newInputStream(database)) {
            DigestOutputStream summed = new DigestOutputStream(packed, sum);
            in.transferTo(summed);
            summed.on(false);
            summed.write(sum.digest());
        }
    }

    /**
     * The database in a packed backup.
     *
     * @throws Flaw where etcd-manager would not restore it
     */
    public static void unpack(Path packed, Path to) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(packed), 1 << 16);
                OutputStream out = ownersFile(to)) {
            in.transferTo(out);
        } catch (ZipException | EOFException cut) {
            throw Flaw.damaged("the backup is truncated or not a gzip file: " + cut.getMessage());
        }
        try (FileChannel file =
                FileChannel.open(to, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = file.size() - SUM;
            ByteBuffer sum = ByteBuffer.allocate(SUM);
            if (size <= 0 || file.read(sum, size) != SUM) {
                throw Flaw.damaged("the backup contains no data");
            }
            file.truncate(size);
            if (!Arrays.equals(sum.array(), sum(to))) {
                throw Flaw.damaged("the backup's data does not match its SHA-256 checksum");
            }
        }
    }

    private static byte[] sum(Path file) throws IOException {
        MessageDigest sum = sha256();
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), sum)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return sum.digest();
    }

    /** The etcd version that a backup's meta file names. */
    public static String version(Path meta) throws IOException {
        try {
            return new ObjectMapper().readTree(meta.toFile()).path("etcdVersion").asText();
        } catch (JsonProcessingException malformed) {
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

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (GeneralSecurityException never) { // every JDK has it
            throw new IllegalStateException(never);
        }
    }
}
