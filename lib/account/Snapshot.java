package account;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

import tags.Tagged;

/**
 * One EBS snapshot, as DescribeSnapshots said. Its content is that of {@code startAt}, whatever its state.
 *
 * @param state    pending, completed, error, recoverable or recovering (the last two: in the Recycle Bin)
 * @param progress percent, 0 to 100
 * @param tier     `standard`, or `archive` (up to 72 hours before it can be used)
 * @param record   what the tags say. It is read once, because a plan asks thousands of snapshots many times
 * @param source   the volume that the tags name, or else {@code volume}. A copy names none of ours (CopySnapshot: "an arbitrary volume ID")
 */
public record Snapshot(
        String id, String volume, String state, int progress, Instant startAt, int sizeGib, boolean encrypted,
        String kmsKey, String tier, String account, Map<String, String> tags, String stateMessage, SnapshotRecord record, String source)
        implements Tagged {

    /** Our word for a snapshot that EC2 does not show any more. */
    public static final String GONE = "gone";

    public Snapshot {
        tags = Map.copyOf(tags);
    }

    public Snapshot(String id, String volume, String state, int progress, Instant startAt, int sizeGib, boolean encrypted,
            String kmsKey, String tier, String account, Map<String, String> tags, String stateMessage) {
        this(id, volume, state, progress, startAt, sizeGib, encrypted, kmsKey, tier, account, tags, stateMessage,
                SnapshotRecord.of(tags), SnapshotRecord.sourceVolume(tags).orElse(volume));
    }

    public Snapshot(String id, String volume, String state, int progress, Instant startAt, int sizeGib, boolean encrypted,
            String kmsKey, String tier, String account, Map<String, String> tags) {
        this(id, volume, state, progress, startAt, sizeGib, encrypted, kmsKey, tier, account, tags, "");
    }

    public Snapshot inState(String other) {
        return new Snapshot(id, volume, other, progress, startAt, sizeGib, encrypted, kmsKey, tier, account, tags, stateMessage);
    }

    public Snapshot withTag(String key, String value) {
        Map<String, String> all = new HashMap<>(tags);
        all.put(key, value);
        return new Snapshot(id, volume, state, progress, startAt, sizeGib, encrypted, kmsKey, tier, account, all, stateMessage);
    }

    public boolean isCompleted() {
        return state.equals("completed");
    }

    public boolean isArchived() {
        return tier.equals("archive");
    }

    public boolean isFailed() {
        return state.equals("error") || state.equals(GONE);
    }

    /** The reason for a failed snapshot, as a sentence. */
    public String whyFailed() {
        if (state.equals(GONE)) {
            return "EC2 no longer shows it.";
        }
        return stateMessage.isEmpty() ? "EC2 gives no reason." : "EC2 says: " + stateMessage.replaceFirst("\\.$", "") + ".";
    }

    public boolean isPending() {
        return !isCompleted() && !isFailed();
    }
}
