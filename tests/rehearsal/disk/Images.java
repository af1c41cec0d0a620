package disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Volumes and snapshots as sparse files, each with the contents of the raw device. */
final class Images implements VolumeStore {

    private final Path folder;
    private final List<String> copying;
    private final Map<String, BitSet> written = new ConcurrentHashMap<>();

    private Images(Path folder, List<String> copying) {
        this.folder = folder;
        this.copying = copying;
    }

    /** In a folder whose file system lets a copy share blocks with its source, so that a copy takes milliseconds. */
    static Images shared(Path folder) {
        return new Images(folder, List.of("--reflink=always"));
    }

    /** In any folder. How long a copy takes depends on the file system of the machine. */
    static Images copied(Path folder) {
        return new Images(folder, List.of("--reflink=auto", "--sparse=always"));
    }

    private Path path(String id) {
        return folder.resolve(VolumeStore.checked(id) + ".img");
    }

    Path get(String id) throws IOException {
        Path image = path(id);
        if (!Files.exists(image)) {
            throw new IOException(id + " does not exist on the simulated disks");
        }
        return image;
    }

    @Override
    public void blank(String id, int gib) throws IOException {
        sized(unused(id), bytes(gib));
    }

    /** The path of an image that is not there yet. */
    Path unused(String id) throws IOException {
        Path image = path(id);
        if (Files.exists(image)) {
            throw new IOException(id + " already exists on the simulated disks");
        }
        return image;
    }

    @Override
    public int gib(String id) throws IOException {
        return (int) (Files.size(get(id)) >> 30);
    }

    @Override
    public void copy(String from, String to, int gib) throws IOException {
        Path source = get(from);
        Path target = unused(to);
        try {
            Tool.CP.run(Stream.concat(copying.stream(), Stream.of(source, target)).toArray());
            sized(target, bytes(gib));
        } catch (IOException failed) {
            Files.deleteIfExists(target);
            throw failed;
        }
    }

    @Override
    public void delete(String id) throws IOException {
        Files.delete(get(id));
        written.remove(id);
    }

    /** The answer is kept, since a snapshot never changes. */
    @Override
    public BitSet blocks(String snapshot) throws IOException {
        BitSet blocks = written.get(snapshot);
        if (blocks == null) {
            blocks = WrittenBlocks.of(get(snapshot));
            written.put(snapshot, blocks);
        }
        return (BitSet) blocks.clone();
    }

    @Override
    public byte[] block(String snapshot, int index) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(Disks.BLOCK_BYTES);
        long from = (long) index * Disks.BLOCK_BYTES;
        try (FileChannel image = FileChannel.open(get(snapshot))) { // keeps its buffer, which a RandomAccessFile makes anew
            int more = 0;
            while (more >= 0 && block.hasRemaining()) {
                more = image.read(block, from + block.position());
            }
        }
        return block.array();
    }

    private static long bytes(int gib) {
        return (long) gib << 30;
    }

    /** Gives a file its length without writing any block. */
    static void sized(Path file, long bytes) throws IOException {
        try (RandomAccessFile image = new RandomAccessFile(file.toFile(), "rw")) {
            image.setLength(bytes);
        }
    }
}
