package account;

import java.time.Instant;

/**
 * A volume or a snapshot in the Recycle Bin. The bin shows no tags.
 *
 * @param zone        of a volume; empty for a snapshot
 * @param description of a snapshot; empty for a volume
 * @param source      the volume of a snapshot, or the snapshot of a volume; empty if there is none, or it is unknown
 * @param sizeGib     of a volume; 0 for a snapshot
 * @param createdAt   of a volume; {@link Instant#EPOCH} if that is unknown, as for a snapshot
 * @param at          when it was deleted; {@link Instant#MAX} if that is unknown
 * @param until       then it is gone for ever
 */
public record Deleted(String id, String zone, String description, String source, int sizeGib, Instant createdAt, Instant at,
                      Instant until) {
    public boolean isVolume() {
        return !zone.isEmpty();
    }
}
