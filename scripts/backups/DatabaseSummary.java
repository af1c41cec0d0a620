package scripts.backups;

import image.ClusterIdentity;
import image.DatabaseFile;
import image.KubeSystem;
import image.Member;
import image.Revisions;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/** What a complete check of a database found. */
record DatabaseSummary(DatabaseFile database, long keys, ClusterIdentity identity) {
    /**
     * Checks every page and every revision.
     *
     * @throws Flaw if the database is damaged
     */
    static DatabaseSummary of(Path file) throws IOException {
        DatabaseFile database = DatabaseFile.of(file);
        // The names of a million keys would not fit into a small heap, but their hashes do.
        Set<Long> keys = new HashSet<>();
        AtomicReference<KubeSystem> namespace = new AtomicReference<>();
        Revisions.read(
                file,
                revision -> {
                    if (revision.isDeletion()) {
                        keys.remove(hash(revision.key()));
                    } else {
                        keys.add(hash(revision.key()));
                        KubeSystem.in(revision).ifPresent(namespace::set);
                    }
                });
        return new DatabaseSummary(
                database,
                keys.size(),
                ClusterIdentity.of(Optional.ofNullable(namespace.get()), database.revision()));
    }

    long revision() {
        return database.revision();
    }

    List<String> memberIds() {
        return database.members().stream().map(Member.Peer::id).toList();
    }

    private static long hash(String key) {
        return UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.ISO_8859_1))
                .getLeastSignificantBits();
    }
}
