package data;

import com.google.protobuf.CodedInputStream;

import image.Image;
import image.LogRecords;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * What follows the last whole record of the newest WAL segment. etcd takes each of these for the
 * end.
 */
public enum WalEnd {
    /** The zeros that etcd allocates in advance, or the end of a file that has outgrown them. */
    CLEAN,
    /** One record that was written in part, and so was never acknowledged. */
    TORN,
    /** The end of a smaller file, or too little to tell. etcd's own repair leaves that too. */
    CUT,
    /** Zeros or a damaged length, and then further records. */
    HOLE;

    /** Enough for a record's frame, type, checksum and data length. */
    private static final int RECORD_HEAD = 32;

    /**
     * The size at which etcd closes a file. If the volume has no room for the next one, this file
     * stays the newest (v3.6.12, server/storage/wal/wal.go, SegmentSizeBytes and cut).
     */
    private static final long FULL_SIZE = 64_000_000;

    public static WalEnd of(Image segment) {
        LogRecords records = new LogRecords((type, data) -> {});
        records.read(segment, true);
        return at(segment, records.end());
    }

    static WalEnd at(Image segment, long end) {
        boolean hasFullSize = segment.size() >= FULL_SIZE;
        if ((end < segment.size() || hasFullSize) && isZeroFrom(segment, end)) {
            return CLEAN;
        }
        Optional<Long> next = endOfRecord(segment, end);
        long afterRecord = next.orElse(end + RECORD_HEAD);
        if (!isZeroFrom(segment, afterRecord)) {
            return HOLE;
        }
        boolean endsInZeros = afterRecord < segment.size();
        boolean isTorn = endsInZeros ? next.isPresent() : hasFullSize;
        return isTorn ? TORN : CUT;
    }

    private static boolean isZeroFrom(Image segment, long start) {
        for (long at = start; at < segment.size(); at += Image.BLOCK) {
            int length = (int) Math.min(Image.BLOCK, segment.size() - at);
            if (!Arrays.equals(segment.read(at, length), new byte[length])) {
                return false;
            }
        }
        return true;
    }

    /**
     * A damaged length could hide many records, so it must agree with the length of the record's
     * data.
     */
    private static Optional<Long> endOfRecord(Image segment, long at) {
        if (at + RECORD_HEAD > segment.size()) {
            return Optional.empty();
        }
        try {
            CodedInputStream head = CodedInputStream.newInstance(segment.read(at, RECORD_HEAD));
            long length = head.readFixed64() & 0xFFFFFFFFFFFFFFL;
            head.skipField(head.readTag());
            head.skipField(head.readTag());
            head.readTag();
            long end = head.readUInt32() + (long) head.getTotalBytesRead();
            return end == Long.BYTES + length ? Optional.of(at + end) : Optional.empty();
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }
}
