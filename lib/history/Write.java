package history;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * A put or a deletion. It has only checksums of the key and the value, because values include
 * Secrets.
 */
public record Write(Kind kind, long key, long value, boolean isDeletion) {
    /** What the key is for. All but objects are heartbeats, whose loss costs nothing. */
    public enum Kind {
        OBJECT(""),
        LEASE("/registry/leases/"),
        MASTER_LEASE("/registry/masterleases/"),
        COMPACTION("compact_rev_key");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        public static Kind of(String key) {
            for (Kind kind : new Kind[] {LEASE, MASTER_LEASE, COMPACTION}) {
                if (key.startsWith(kind.prefix)) {
                    return kind;
                }
            }
            return OBJECT;
        }
    }

    public static Write put(String key, byte[] value) {
        return new Write(Kind.of(key), checksum(key), checksum(value), false);
    }

    public static Write deletion(String key) {
        return new Write(Kind.of(key), checksum(key), 0, true);
    }

    private static long checksum(String key) {
        return checksum(key.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Two polynomials give 64 bits, at the speed of the processor's own instructions. */
    public static long checksum(byte[] bytes) {
        CRC32C high = new CRC32C();
        CRC32 low = new CRC32();
        high.update(bytes);
        low.update(bytes);
        return high.getValue() << 32 | low.getValue();
    }

    boolean isHeartbeat() {
        return kind != Kind.OBJECT;
    }
}
