package cluster;

import java.time.Instant;

/**
 * A volume or a snapshot in the Recycle Bin. The bin shows no tags.
 *
 * @param zone        of a volume; empty for a snapshot
 * @param description of a snapshot; empty for a volume
 * @param source      the volume of a snapshot; empty if it is unknown
 * @param at          when it was deleted; {@link Instant#MAX} if that is unknown
 * @param until       then it is gone for ever
 */
public record Deleted(String id, String zone, String description, String source, Instant at, Instant until) {
    public boolean isVolume() {
        return !zone.isEmpty();
    }
}
