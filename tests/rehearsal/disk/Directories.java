package disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Volumes and snapshots as directories. A volume that was never formatted is an empty file in place of its directory. */
final class Directories implements VolumeStore {
    private static final String NEEDED = "block access requires --tier image or --tier block";

    private final Path folder;
    private final Map<String, Integer> gibById = new ConcurrentHashMap<>();

    Directories(Path folder) {
        this.folder = folder;
    }

    Path path(String id) {
        return folder.resolve(VolumeStore.checked(id));
    }

    Path get(String id) throws IOException {
        gib(id);
        return path(id);
    }

    @Override
    public int gib(String id) throws IOException {
        Integer gib = gibById.get(id);
        if (gib == null) {
            throw new IOException(id + " does not exist on the simulated disks");
        }
        return gib;
    }

    private void add(String id, int gib) throws IOException {
        if (gibById.putIfAbsent(id, gib) != null) {
            throw new IOException(id + " already exists on the simulated disks");
        }
    }

    /** Whether the volume was not formatted before. */
    boolean format(String id) throws IOException {
        Path volume = get(id);
        boolean formatted = Files.isRegularFile(volume);
        if (formatted) {
            Files.delete(volume);
            Files.createDirectory(volume);
        }
        return formatted;
    }

    @Override
    public void blank(String id, int gib) throws IOException {
        Path volume = path(id);
        add(id, gib);
        Files.createFile(volume);
    }

    @Override
    public void copy(String from, String to, int gib) throws IOException {
        copyFrom(path(from), to, gib);
    }

    void copyFrom(Path source, String to, int gib) throws IOException {
        Path target = path(to);
        add(to, gib);
        try {
            Tool.CP.run("-a", source, target);
        } catch (IOException failed) {
            delete(to);
            throw failed;
        }
    }

    @Override
    public void delete(String id) throws IOException {
        Path path = get(id);
        if (Files.exists(path)) {
            WorkFolder.delete(path);
        }
        gibById.remove(id);
    }

    @Override
    public BitSet blocks(String snapshot) throws IOException {
        throw new IOException("cannot list the blocks of " + snapshot + ": " + NEEDED);
    }

    @Override
    public byte[] block(String snapshot, int index) throws IOException {
        throw new IOException("cannot read block " + index + " of " + snapshot + ": " + NEEDED);
    }
}
