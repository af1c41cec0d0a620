package data;

import image.Content;
import image.Copy;
import image.DiskSpace;
import image.Ext4;
import image.Inspected;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Takes the files of a member off the image of its volume. */
public final class MemberFiles {
    /** The data folder of the member, below the folder that the files are written to. */
    public static final String DATA = "data";

    private static final int PART = 1 << 20;
    private static final int AHEAD = 12 << 20;

    private MemberFiles() {}

    /** Takes files off a volume. */
    private interface Write {
        void files(Ext4 volume) throws IOException;
    }

    /**
     * Opens a volume to write files of it.
     *
     * @throws IOException where they cannot be written, which is no fault of the volume
     */
    private static void of(Workplace.ImageSource source, Inspected volume, Write write)
            throws IOException {
        List<IOException> failed = new ArrayList<>();
        source.open(
                volume,
                image -> {
                    try {
                        write.files(Ext4.of(image));
                    } catch (IOException cannot) {
                        failed.add(cannot);
                    }
                });
        if (!failed.isEmpty()) {
            throw failed.get(0);
        }
    }

    /** The place of the database once the files are written. */
    public static Path database(Path folder) {
        return folder.resolve(DATA).resolve("member/snap/db");
    }

    /** Writes the WAL, the Raft snapshots and the newest database of one copy on a volume. */
    public static void extract(
            Workplace.ImageSource source, Inspected image, Copy copy, Path folder)
            throws IOException {
        DiskSpace.require(folder, copy.data().databaseBytes());
        of(
                source,
                image,
                volume -> {
                    write(volume, copy, folder.resolve(DATA), name -> name.endsWith(".snap"));
                    write(volume, copy.folder() + "/" + copy.database(), database(folder));
                });
    }

    /** Writes only the newest database of one copy on a volume. */
    public static void extractDatabase(
            Workplace.ImageSource source, Inspected image, Copy copy, Path file)
            throws IOException {
        DiskSpace.require(file.getParent(), copy.data().databaseBytes());
        of(source, image, volume -> write(volume, copy.folder() + "/" + copy.database(), file));
    }

    /** Writes all files with which the member would start. */
    public static void extractAll(
            Workplace.ImageSource source, Inspected image, Copy copy, Path folder)
            throws IOException {
        DiskSpace.require(folder, copy.data().databaseBytes());
        Predicate<String> isWanted = name -> name.endsWith(".snap") || name.endsWith("db");
        of(source, image, volume -> write(volume, copy, folder.resolve(DATA), isWanted));
    }

    /** The size of all files in a folder. */
    public static long size(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    private static void write(Ext4 volume, Copy copy, Path data, Predicate<String> isWanted)
            throws IOException {
        for (String part : List.of("snap", "wal")) {
            Path to = Files.createDirectories(data.resolve("member").resolve(part));
            for (String name : volume.names(copy.folder() + "/" + part)) {
                // A forged directory entry can be a whole path. etcd's own names are plain.
                if (FileName.isPlain(name) && (name.endsWith(".wal") || isWanted.test(name))) {
                    write(volume, copy.folder() + "/" + part + "/" + name, to.resolve(name));
                }
            }
        }
    }

    /** Leaves out what is zero, which is most of a log. */
    private static void write(Ext4 volume, String from, Path to) throws IOException {
        Optional<Content> content = volume.file(from);
        if (content.isEmpty()) {
            return;
        }
        try (RandomAccessFile file = new RandomAccessFile(to.toFile(), "rw")) {
            long expected = 0;
            for (long at = 0; at < content.get().size(); at += PART) {
                if (at >= expected) {
                    content.get().expect(at, 2L * AHEAD);
                    expected = at + AHEAD;
                }
                int length = (int) Math.min(PART, content.get().size() - at);
                byte[] part = content.get().read(at, length);
                if (!Arrays.equals(part, new byte[length])) {
                    file.seek(at);
                    file.write(part);
                }
            }
            file.setLength(content.get().size());
        }
    }
}
