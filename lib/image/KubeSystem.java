package image;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The namespace kube-system as etcd stores it, which identifies a Kubernetes cluster. A restore
 * copies it, and an API server creates a new one in an empty etcd.
 *
 * @param id its UID, or a checksum of a value that is encrypted or is not protobuf
 * @param createdAt empty if the value does not show it
 */
public record KubeSystem(String id, Optional<Instant> createdAt) {
    public static final String KEY = "/registry/namespaces/kube-system";
    private static final byte[] PROTOBUF = {'k', '8', 's', 0};

    /** The fields are those of Unknown, Namespace, ObjectMeta and Time in Kubernetes 1.34.3. */
    public static KubeSystem parse(byte[] value) {
        KubeSystem opaque = new KubeSystem(checksum(value), Optional.empty());
        if (!Arrays.equals(Arrays.copyOf(value, PROTOBUF.length), PROTOBUF)) {
            return opaque;
        }
        try {
            Message envelope =
                    new Message(Arrays.copyOfRange(value, PROTOBUF.length, value.length));
            Message metadata = new Message(new Message(envelope.bytes(2)).bytes(1));
            long seconds = new Message(metadata.bytes(8)).number(1);
            return new KubeSystem(
                    new String(metadata.bytes(5), StandardCharsets.UTF_8),
                    seconds > 0 ? Optional.of(Instant.ofEpochSecond(seconds)) : Optional.empty());
        } catch (Flaw | DateTimeException malformed) {
            return opaque;
        }
    }

    private static String checksum(byte[] value) {
        return UUID.nameUUIDFromBytes(value).toString();
    }

    /**
     * Empty if the database does not have it.
     *
     * @throws Flaw if the database is damaged
     */
    public static Optional<KubeSystem> in(Path database) throws IOException {
        AtomicReference<KubeSystem> latest = new AtomicReference<>();
        Revisions.read(database, revision -> in(revision).ifPresent(latest::set));
        return Optional.ofNullable(latest.get());
    }

    /** Empty unless this revision writes the namespace. */
    public static Optional<KubeSystem> in(Revisions.Revision revision) {
        boolean isWritten = revision.key().equals(KEY) && !revision.isDeletion();
        return isWritten ? Optional.of(parse(revision.value())) : Optional.empty();
    }

    /** Whether it existed at this time, so that it cannot be the result of a later reset. */
    public boolean isOlderThan(Instant time) {
        return createdAt.filter(time::isAfter).isPresent();
    }
}
