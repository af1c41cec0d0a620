package scripts.recovery;

import cluster.Plan;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Allows one recovery of a cluster on this machine, whatever the user and the evidence folder. */
public final class ClusterLock implements AutoCloseable {
    private final FileChannel channel;

    /**
     * @param subject the account, the region and the cluster
     */
    public ClusterLock(String subject) throws IOException {
        String name = "etcd-ops-recover-" + Plan.fingerprint(List.of(subject)) + ".lock";
        Path file = Path.of(System.getProperty("java.io.tmpdir"), name);
        try {
            Files.setPosixFilePermissions(
                    Files.createFile(file), PosixFilePermissions.fromString("rw-rw-rw-"));
        } catch (FileAlreadyExistsException expected) {
            // The file is never deleted, because two runs could then lock different files.
        }
        channel = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns false if another run holds the lock. It is released when its process ends. */
    public boolean acquire() throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldInThisProcess) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
