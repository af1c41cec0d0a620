package image;

import history.Write;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

/**
 * When Kubernetes wrote a value, as far as the value shows it. Nodes and controllers renew their
 * Leases every few seconds, so the newest Lease tells when a cluster was last written to. The
 * fields are those of Unknown, ObjectMeta, ManagedFieldsEntry and Lease in k8s.io/api v0.36.0.
 */
public final class WriteTime {
    private static final byte[] MAGIC = {'k', '8', 's', 0};

    /** The end of the year 9999, after which Kubernetes accepts no time. */
    private static final long LATEST = 253_402_300_799L;

    private WriteTime() {}

    /** Empty if the value is encrypted, or is not protobuf. */
    public static Optional<Instant> of(byte[] value) {
        return Optional.of(seconds(value)).filter(at -> at > 0).map(Instant::ofEpochSecond);
    }

    /** In seconds since 1970, or 0. A master lease keeps the time of its creation. */
    static long seconds(Write write, byte[] value) {
        boolean isDated = write.kind() == Write.Kind.OBJECT || write.kind() == Write.Kind.LEASE;
        return isDated ? seconds(value) : 0;
    }

    private static long seconds(byte[] value) {
        if (value.length < MAGIC.length || !Arrays.equals(value, 0, 4, MAGIC, 0, 4)) {
            return 0;
        }
        try {
            Message unknown = new Message(Arrays.copyOfRange(value, 4, value.length));
            String kind =
                    new String(new Message(unknown.bytes(1)).bytes(2), StandardCharsets.UTF_8);
            Message object = new Message(unknown.bytes(2));
            long seconds =
                    kind.equals("Lease")
                            ? secondsIn(new Message(object.bytes(2)), 4)
                            : lastChange(new Message(object.bytes(1)));
            return seconds > 0 && seconds <= LATEST ? seconds : 0;
        } catch (Flaw other) {
            return 0;
        }
    }

    /** The creation, or the last change that the API server has recorded for a field manager. */
    private static long lastChange(Message metadata) {
        return metadata.all(17).stream()
                .map(manager -> secondsIn(new Message(manager), 4))
                .reduce(secondsIn(metadata, 8), Math::max);
    }

    private static long secondsIn(Message parent, int field) {
        return new Message(parent.bytes(field)).number(1);
    }
}
