package scripts.recovery.run;

import cluster.Plan;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Allows one recovery of a cluster on this machine, whatever the user and the evidence folder. It
 * needs no node, and ends with its process.
 */
final class MachineLock implements AutoCloseable {
    private static final int NAME_LENGTH = 36;

    private final Path file;
    private Optional<FileChannel> locked = Optional.empty();

    /**
     * @param subject the account, the region and the cluster
     */
    MachineLock(String subject) {
        String name = "etcd-ops-recover-" + Plan.fingerprint(List.of(subject)) + ".lock";
        file = Path.of(System.getProperty("java.io.tmpdir"), name);
    }

    /** Returns false if another run holds the lock. */
    boolean acquire() throws IOException {
        try {
            Files.setPosixFilePermissions(
                    Files.createFile(file), PosixFilePermissions.fromString("rw-rw-rw-"));
        } catch (FileAlreadyExistsException expected) {
            // The file is never deleted, because two runs could then lock different files.
        }
        FileChannel channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS);
        try {
            locked = Optional.ofNullable(channel.tryLock()).map(lock -> channel);
        } catch (OverlappingFileLockException heldInThisProcess) {
            locked = Optional.empty();
        }
        if (locked.isEmpty()) {
            channel.close();
        }
        return locked.isPresent();
    }

    /** A random name in the lock file, because host names are not unique. It needs the lock. */
    String machine() throws IOException {
        ByteBuffer stored = ByteBuffer.allocate(NAME_LENGTH);
        locked.orElseThrow().read(stored, 0);
        String name = new String(stored.array(), StandardCharsets.US_ASCII);
        if (!name.matches("[0-9a-f-]+")) {
            name = UUID.randomUUID().toString();
            locked.get().write(StandardCharsets.US_ASCII.encode(name), 0);
        }
        return name;
    }

    /** Whether that machine is this one, and no recovery runs on it any more. */
    boolean hasOutlived(String machine) throws IOException {
        try {
            return acquire() && machine().equals(machine);
        } finally {
            close();
        }
    }

    @Override
    public void close() throws IOException {
        if (locked.isPresent()) {
            locked.get().close();
            locked = Optional.empty();
        }
    }
}
