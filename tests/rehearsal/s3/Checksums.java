package s3;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** The bytes of a PUT, and what the client says of them: bytes that do not fit their checksum are not stored. */
final class Checksums {

    static final String PREFIX = "x-amz-checksum-";

    private Checksums() {
    }

    /** Bytes and checksums. In the form {@code aws-chunked} both are in the body (S3 API reference, "Signature calculations"). */
    record Payload(byte[] bytes, Map<String, String> checksums) {

        static Payload of(S3Request request) {
            Map<String, String> checksums = new TreeMap<>();
            request.headers().forEach((name, value) -> {
                if (name.startsWith(PREFIX) && !name.equals(PREFIX + "mode")) {
                    checksums.put(name, value);
                }
            });
            byte[] bytes = request.header("x-amz-content-sha256").orElse("").startsWith("STREAMING-")
                    ? unchunked(request.body(), checksums) : request.body();
            request.header("content-md5").ifPresent(given -> check(given, digest("MD5", bytes)));
            checksums.forEach((name, given) -> check(given, checksum(name, bytes)));
            return new Payload(bytes, checksums);
        }
    }

    /** Each chunk has its length in hexadecimal digits before it; after the last one come headers. */
    private static byte[] unchunked(byte[] body, Map<String, String> trailers) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        int at = 0;
        while (at < body.length) {
            String line = line(body, at);
            at += line.length() + 2;
            int size = Integer.parseInt(line.replaceAll(";.*", ""), 16);
            if (size == 0) {
                break;
            }
            whole.write(body, at, size);
            at += size + 2;
        }
        while (at < body.length) {
            String line = line(body, at);
            at += line.length() + 2;
            String[] header = line.split(":", 2);
            if (header.length == 2 && header[0].startsWith(PREFIX)) {
                trailers.put(header[0].toLowerCase(Locale.ROOT), header[1].strip());
            }
        }
        return whole.toByteArray();
    }

    private static String line(byte[] body, int from) {
        int end = from;
        while (end < body.length && body[end] != '\r') {
            end++;
        }
        return new String(body, from, end - from, StandardCharsets.ISO_8859_1);
    }

    private static void check(String given, byte[] right) {
        if (!given.equals(Base64.getEncoder().encodeToString(right))) {
            throw new S3Error(400, "BadDigest", "The checksum you specified did not match the calculated checksum.");
        }
    }

    private static byte[] checksum(String name, byte[] bytes) {
        return switch (name.substring(PREFIX.length())) {
            case "crc32" -> crc(new CRC32(), bytes);
            case "crc32c" -> crc(new CRC32C(), bytes);
            case "crc64nvme" -> crc64(bytes);
            case "sha1" -> digest("SHA-1", bytes);
            case "sha256" -> digest("SHA-256", bytes);
            default -> throw S3Error.notImplemented("the header " + name);
        };
    }

    private static byte[] crc(Checksum checksum, byte[] bytes) {
        checksum.update(bytes);
        return ByteBuffer.allocate(4).putInt((int) checksum.getValue()).array();
    }

    /** The SDK has this checksum only in its native library. The polynomial is that of CRC-64/NVME, reflected. */
    private static byte[] crc64(byte[] bytes) {
        long crc = -1;
        for (byte next : bytes) {
            crc ^= next & 0xff;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = crc >>> 1 ^ -(crc & 1) & 0x9a6c9329ac4bc9b5L;
            }
        }
        return ByteBuffer.allocate(Long.BYTES).putLong(~crc).array();
    }

    static String md5(byte[] bytes) {
        return HexFormat.of().formatHex(digest("MD5", bytes));
    }

    private static byte[] digest(String algorithm, byte[] bytes) {
        try {
            return MessageDigest.getInstance(algorithm).digest(bytes);
        } catch (GeneralSecurityException never) { // every JDK has them
            throw new IllegalStateException(never);
        }
    }
}
