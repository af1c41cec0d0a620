package scripts.recovery.observe;

import data.WalEnd;

import image.Content;
import image.Flaw;
import image.Image;
import image.ImageFile;
import image.Log;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.UnusableCopy;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/** Reads the end of a member's WAL from its node, once per run unless it is told to forget it. */
final class WalReader {
    private final NodeQueries nodes;
    private final Databases databases;
    private final Once<Log> logs = new Once<>();

    WalReader(NodeQueries nodes, Databases databases) {
        this.nodes = nodes;
        this.databases = databases;
    }

    /** Empty if the WAL is missing or damaged, or if no node has mounted the volume. */
    Optional<Log> of(String etcd, MemberDisk member, String token) throws Halt {
        if (member.node().isEmpty() || token.isEmpty()) {
            return Optional.empty();
        }
        String name = member.locationOf(token);
        try {
            return Optional.of(
                    logs.get(name, () -> fetch(etcd, member, token, "the WAL of " + name)));
        } catch (UnusableCopy damaged) {
            return Optional.empty();
        }
    }

    void forget(MemberDisk member, String token) {
        logs.forgetAllOf(member.locationOf(token));
    }

    private Log fetch(String etcd, MemberDisk member, String token, String name)
            throws Halt, UnusableCopy {
        try {
            Path folder =
                    ReadFailures.fetch(
                            name, databases, into -> nodes.fetchWal(etcd, member, token, into));
            return read(folder.resolve("2.gz"), folder.resolve("1.gz"));
        } catch (Flaw damaged) {
            throw new UnusableCopy(damaged.getMessage(), damaged);
        } catch (IOException | UncheckedIOException e) {
            throw ReadFailures.ofThisMachine(name, e);
        }
    }

    private static Log read(Path earlier, Path newest) throws IOException {
        try (ImageFile first = unpack(earlier);
                ImageFile last = unpack(newest)) {
            List<Content> segments =
                    first.size() == 0
                            ? List.of(new Image(last))
                            : List.of(new Image(first), new Image(last));
            Log log = bothOrLast(segments);
            if (!log.damage().isEmpty()
                    || log.lastIndex() == 0
                    || WalEnd.of(new Image(last)) == WalEnd.HOLE) {
                throw Flaw.damaged("the WAL cannot be read to its end");
            }
            return log;
        }
    }

    /** The earlier file reaches further back, but etcd may no longer need it to be intact. */
    private static Log bothOrLast(List<Content> segments) {
        try {
            Log both = Log.of(segments, true);
            return both.damage().isEmpty() ? both : Log.of(segments, false);
        } catch (Flaw inFirstFile) {
            return Log.of(segments, false);
        }
    }

    /** The space is released when the file is closed. */
    private static ImageFile unpack(Path packed) throws IOException {
        Path file = Path.of(packed + ".wal");
        try (InputStream raw = Files.newInputStream(packed);
                InputStream in = new GZIPInputStream(raw)) {
            Files.copy(in, file);
            return new ImageFile(file);
        } finally {
            Files.deleteIfExists(file);
            Files.deleteIfExists(packed);
        }
    }
}
