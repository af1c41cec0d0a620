package nodes;

import image.Flaw;

import practice.Cloud;

import support.ClusterWatcher.Access;
import support.ClusterWatcher.Copy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The S3 backups of main in a simulated account, with their keys. */
public final class StoredBackups {
    private static final Pattern FILE = Pattern.compile("/main/\\d{4}-[^/]*/etcd.backup.gz$");
    private static final Map<ByteBuffer, Optional<Set<String>>> KEYS = new ConcurrentHashMap<>();

    private StoredBackups() {}

    public static List<Copy> in(Cloud cloud) {
        return cloud.objects().entrySet().stream()
                .filter(file -> FILE.matcher(file.getKey()).find())
                .map(file -> copy(Path.of(file.getKey()).getParent(), file.getValue()))
                .toList();
    }

    private static Copy copy(Path folder, byte[] packed) {
        Optional<Set<String>> keys =
                KEYS.computeIfAbsent(ByteBuffer.wrap(packed), StoredBackups::read);
        return new Copy(
                List.of(folder.getFileName().toString()),
                keys.orElse(Set.of()),
                keys.isPresent() ? Access.READABLE : Access.DESTROYED);
    }

    private static Optional<Set<String>> read(ByteBuffer packed) {
        try {
            Path file = Files.write(Files.createTempFile("backup", ".gz"), packed.array());
            try {
                return Optional.of(new TreeSet<>(EtcdData.keysInBackup(file)));
            } finally {
                Files.delete(file);
            }
        } catch (Flaw | IOException unreadable) {
            return Optional.empty();
        }
    }
}
