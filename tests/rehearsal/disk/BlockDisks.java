package disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Volumes as images of ext4 that the kernel mounts through loop devices. The images lie in a pool, an XFS file system, since
 * XFS can clone a file at one instant while it is written to. The usual root file system, ext4, cannot.
 */
public final class BlockDisks extends LocalDisks {

    /** The size of the pool. On the host it takes only the space of what is written. */
    private static final long POOL_BYTES = 64L << 30;

    /** Measured: the empty pool takes 65 MB; six volumes with 10 MB each, with five snapshots of all, take 120 MB more. */
    private static final long NEEDED_BYTES = 2L << 30;

    private static final int ATTEMPTS = 50;

    /** For the kernel to end a loop device after its last user; on a busy machine that takes seconds. */
    private static final Duration ENDING = Duration.ofMinutes(5);

    private final Path pool;
    private final Images images;
    /** The loop devices of volumes that somebody else mounts. */
    private final Map<String, Path> lent = new ConcurrentHashMap<>();

    private BlockDisks(WorkFolder home, Path pool, Images images) throws IOException {
        super(home, images);
        this.pool = pool;
        this.images = images;
    }

    /** In an empty or absent folder. */
    public static BlockDisks open(Path folder) throws IOException {
        WorkFolder home = WorkFolder.take(folder);
        Path pool = home.make("pool");
        BlockDisks disks = new BlockDisks(home, pool, Images.shared(pool));
        try {
            disks.makePool();
            return disks;
        } catch (IOException failed) {
            Tiers.close(disks, failed);
            throw failed;
        }
    }

    private void makePool() throws IOException {
        long free = Files.getFileStore(home.root()).getUsableSpace();
        if (free < NEEDED_BYTES) {
            throw new IOException("only " + (free >> 20) + " MiB are free in " + home.root() + ", but the pool needs up to "
                    + (NEEDED_BYTES >> 20) + " MiB");
        }
        Path poolFile = home.root().resolve("pool.xfs");
        Images.sized(poolFile, POOL_BYTES);
        Tool.MKFS_XFS.run("-q", "-m", "reflink=1", poolFile);
        Tool.Ran ran = Tool.MOUNT.tried("-t", "xfs", "-o", "loop", poolFile, pool);
        if (ran.exit() != 0) {
            throw new IOException("cannot mount a loop device, which requires root (and --privileged in a "
                    + "container): " + ran.firstLines());
        }
        // The bytes need not survive this machine. Without this, each fsync on a volume would wait for the disk of the machine.
        Path loop = MountTable.below(pool).get(0).device().getFileName();
        Files.writeString(Path.of("/sys/block").resolve(loop).resolve("queue/write_cache"), "write through");
    }

    @Override
    public Tier tier() {
        return Tier.BLOCK;
    }

    /**
     * One clone shows one instant: XFS lets no write through while it clones a file (fs/xfs/xfs_reflink.c,
     * xfs_reflink_remap_prep), and a loop device passes each write on as one write to its file.
     *
     * <p>Several clones show one instant if nothing is written between them. It is not enough to stop the writers, since the
     * kernel goes on writing to disk what they left in memory. So the write counters of the loop devices are compared before
     * and after. The clones are made again if a device was written to in between.
     */
    @Override
    void copyAtOneInstant(Map<String, String> copyByVolume) throws IOException {
        if (copyByVolume.size() == 1) {
            copyAll(copyByVolume);
        } else {
            writers.whileStopped(copyByVolume.keySet(), () -> copyUntilNothingWrites(copyByVolume));
        }
    }

    @Override
    void copyMounted(String volume, Path folder, String copy) throws IOException {
        images.copy(volume, copy, images.gib(volume));
    }

    private void copyUntilNothingWrites(Map<String, String> copyByVolume) throws IOException {
        List<Path> live = new ArrayList<>();
        for (String volume : copyByVolume.keySet()) {
            if (lent.containsKey(volume)) {
                live.add(lent.get(volume));
            } else if (folders.containsKey(volume)) {
                live.add(MountTable.below(folders.get(volume)).get(0).device());
            }
        }
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            if (attempt > ATTEMPTS / 2) { // the kernel has much left to write: have it written first
                Tool.SYNC.run();
            }
            List<WriteCount> before = counts(live);
            if (before.stream().anyMatch(WriteCount::isUnderWay)) {
                continue;
            }
            copyAll(copyByVolume);
            if (counts(live).equals(before)) {
                return;
            }
            for (String copy : copyByVolume.values()) {
                images.delete(copy);
            }
        }
        throw new IOException("cannot take a consistent copy of " + copyByVolume.keySet() + ": an unknown process keeps writing");
    }

    private static List<WriteCount> counts(List<Path> devices) throws IOException {
        List<WriteCount> counts = new ArrayList<>();
        for (Path device : devices) {
            counts.add(WriteCount.of(device));
        }
        return counts;
    }

    /** What a machine does to hold a loop device, given by its number. */
    public interface Holding {
        void open(int loop) throws IOException;
    }

    /**
     * Gives a volume to a machine that mounts it itself. The loop device ends with its last user, however that user ends.
     *
     * @param writer the process whose children write to the volume
     * @param folder where the machine will mount it, as seen from here
     * @return the number of the loop device
     */
    public int lend(String volume, ProcessHandle writer, Path folder, Holding holding) throws IOException {
        return locks.get(Set.of(volume), () -> {
            refuseMounted("attaching", volume);
            Path device = Path.of(Tool.LOSETUP.run("--find", "--show", images.get(volume)).strip());
            int number = Integer.parseInt(device.getFileName().toString().substring("loop".length()));
            try {
                holding.open(number);
            } finally { // a device that is open stays until it is closed (drivers/block/loop.c, loop_clr_fd)
                Tool.LOSETUP.run("--detach", device);
            }
            lent.put(volume, device);
            folders.put(volume, folder);
            writers.add(volume, writer);
            return number;
        });
    }

    /** Overwrites the group descriptors and the first inodes. The superblock stays, so that nobody formats the volume. */
    public void ruin(String volume) throws IOException {
        byte[] garbage = new byte[12_000 * 4096];
        new Random(volume.hashCode()).nextBytes(garbage);
        locks.run(Set.of(volume), () -> {
            try (RandomAccessFile image = new RandomAccessFile(images.get(volume).toFile(), "rwd")) {
                image.seek(4096);
                image.write(garbage);
            }
        });
    }

    /** Returns when the kernel has ended the loop device of a volume that nobody uses any more. */
    public void takeBack(String volume) throws IOException {
        locks.run(Set.of(volume), () -> {
            Path file = Path.of("/sys/block").resolve(lent.get(volume).getFileName()).resolve("loop/backing_file");
            String image = images.get(volume).toRealPath().toString();
            long end = System.nanoTime() + ENDING.toNanos();
            while (backs(file, image)) {
                if (System.nanoTime() > end) {
                    throw new IOException("cannot detach " + volume + ": " + lent.get(volume) + " is still in use");
                }
                Writers.pause();
            }
            lent.remove(volume);
            forget(volume);
        });
    }

    private static boolean backs(Path file, String image) {
        try {
            return Files.readString(file).strip().equals(image);
        } catch (IOException ended) {
            return false;
        }
    }

    @Override
    Mount makeMount(String volume) throws IOException {
        Path image = images.get(volume);
        boolean formatted = !Ext4.isOn(image);
        if (formatted) {
            Ext4.make(image);
        } else {
            Ext4.check(image);
            Ext4.grow(image);
        }
        Path folder = Files.createDirectories(mounts.resolve(volume));
        Tool.MOUNT.run("-t", "ext4", "-o", "loop", image, folder);
        return new Mount(folder, formatted);
    }

    @Override
    void endMount(String volume, Path folder) throws IOException {
        Tool.Ran ran = Tool.UMOUNT.tried(folder);
        if (ran.exit() != 0) { // a process that was killed a moment ago may still have its files open
            String running = writers.stillRunning(volume);
            ran = Tool.UMOUNT.tried(folder);
            if (ran.exit() != 0) {
                throw new IOException("unmounting " + volume + ": " + ran.firstLines()
                        + (running.isEmpty() ? "" : "; still running: " + running));
            }
        }
        Files.delete(folder);
    }

    @Override
    public List<String> mounted() {
        try {
            return MountTable.below(home.root()).stream().map(MountTable.Entry::folder).filter(folder -> !folder.equals(pool))
                    .map(Path::toString).toList();
        } catch (IOException cannot) {
            throw new UncheckedIOException("cannot read the mount table", cannot);
        }
    }

    @Override
    public void close() throws IOException {
        IOException failed = null;
        for (String volume : List.copyOf(folders.keySet())) {
            try {
                unmount(volume);
            } catch (IOException busy) {
                if (failed != null) {
                    busy.addSuppressed(failed);
                }
                failed = busy;
            }
        }
        if (failed != null) {
            throw failed;
        }
        for (MountTable.Entry left : MountTable.below(home.root())) {
            Tool.UMOUNT.run(left.folder());
        }
        home.leave();
    }
}
