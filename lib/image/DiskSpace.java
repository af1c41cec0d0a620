package image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the free space before a database is copied. */
public final class DiskSpace {
    private DiskSpace() {}

    /** Throws an exception that names both sizes if the bytes do not fit. */
    public static void require(Path folder, long bytes) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new IOException(folder + " is not a folder");
        }
        long free = Files.getFileStore(folder).getUsableSpace();
        if (free < bytes) {
            throw new IOException(
                    "%s has %d MiB free, but %d MiB are needed"
                            .formatted(folder, free >> 20, (bytes >> 20) + 1));
        }
    }
}
