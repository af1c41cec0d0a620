package image;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Optional;

/** Finds a WAL, a database or an archive on a volume without a member, which is then not blank. */
final class StrayFiles {
    /** As in describe_etcd_files of runbooks/on-a-node.sh. */
    private static final String NAMES = "db|.*\\.(wal|db)(\\..*)?|.*\\.(tar|tgz|gz|xz|bz2|zst|zip)";

    private static final String SKIPPED =
            "data-trashcan|etcd-ops/(damaged-.*|trashcan-.*|staged|inbox|trial)";

    /** A WAL begins with a checksum record, and a database has bbolt's magic number. */
    private static final String BEGINNINGS = "0.0{12}..080410.*|.{32}edda0ced";

    private static final int BEGINNING_BYTES = 20;

    /** A damaged folder can contain itself. */
    private static final int MOST_PATHS = 2000;

    private StrayFiles() {}

    static Optional<String> first(Ext4 volume) {
        Deque<String> open = new ArrayDeque<>(volume.names(""));
        for (int left = MOST_PATHS; left > 0 && !open.isEmpty(); left--) {
            String path = open.remove();
            if (path.matches(SKIPPED)) {
                continue;
            }
            boolean hasName = path.substring(path.lastIndexOf('/') + 1).matches(NAMES);
            if (hasName && volume.file(path).isPresent() || hasLostName(volume, path)) {
                return Optional.of(path.replaceAll("[^ -~]", "?"));
            }
            volume.names(path).forEach(name -> open.add(path + "/" + name));
        }
        return Optional.empty();
    }

    /** e2fsck names a file after its inode. */
    private static boolean hasLostName(Ext4 volume, String path) {
        return path.startsWith("lost+found/")
                && volume.file(path)
                        .filter(file -> file.size() >= BEGINNING_BYTES)
                        .map(file -> HexFormat.of().formatHex(file.read(0, BEGINNING_BYTES)))
                        .filter(beginning -> beginning.matches(BEGINNINGS))
                        .isPresent();
    }
}
