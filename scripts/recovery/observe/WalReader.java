package scripts.recovery.observe;

import image.Content;
import image.Flaw;
import image.Image;
import image.ImageFile;
import image.Log;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.MemberDisk;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * Reads the end of a member's WAL from its node, once per run: without a quorum, it gains no write.
 */
final class WalReader {
    private final NodeQueries nodes;
    private final Databases databases;
    private final Map<String, Optional<Log>> byData = new HashMap<>();

    WalReader(NodeQueries nodes, Databases databases) {
        this.nodes = nodes;
        this.databases = databases;
    }

    /** Empty if it cannot be read to its end. */
    Optional<Log> of(String etcd, MemberDisk survivor) {
        if (!survivor.is(MemberDisk.Kind.MEMBER, MemberDisk.Kind.DAMAGED)) {
            return Optional.empty();
        }
        String key = survivor.volumeId() + " " + survivor.state().token();
        if (!byData.containsKey(key)) {
            Optional<Log> log = fetch(etcd, survivor);
            // An intact member is asked again, because only the connection can have failed.
            if (log.isPresent() || survivor.is(MemberDisk.Kind.DAMAGED)) {
                byData.put(key, log);
            }
        }
        return byData.getOrDefault(key, Optional.empty());
    }

    private Optional<Log> fetch(String etcd, MemberDisk survivor) {
        try {
            List<Path> files = nodes.fetchWal(etcd, survivor, databases.newFolder());
            return files.isEmpty() ? Optional.empty() : read(files.get(0), files.get(1));
        } catch (IOException | UncheckedIOException | Flaw unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<Log> read(Path earlier, Path newest) throws IOException {
        try (ImageFile first = unpack(earlier);
                ImageFile last = unpack(newest)) {
            List<Content> segments =
                    first.size() == 0
                            ? List.of(new Image(last))
                            : List.of(new Image(first), new Image(last));
            Log log = Log.of(segments, false);
            return log.damage().isEmpty() && log.lastIndex() > 0
                    ? Optional.of(log)
                    : Optional.empty();
        }
    }

    /** The space is released when the file is closed. */
    private static ImageFile unpack(Path packed) throws IOException {
        Path file = Path.of(packed + ".wal");
        try (InputStream in = new GZIPInputStream(Files.newInputStream(packed))) {
            Files.copy(in, file);
            return new ImageFile(file);
        } finally {
            Files.deleteIfExists(file);
            Files.deleteIfExists(packed);
        }
    }
}
