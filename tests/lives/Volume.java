package lives;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** An EBS volume, with what it holds. */
final class Volume {
    final String id;
    final String zone;
    final Instant createdAt;

    /** The snapshot that it was made from; empty if it was made empty. */
    final String snapshot;

    final Map<String, String> tags = new TreeMap<>();
    String state = "available";

    /** The instance that holds it; empty if none does. */
    String node = "";

    String device = "";
    Instant attachedAt = Instant.EPOCH;

    /** Null while the volume is blank. */
    Data data;

    /** Whether somebody created it in the wrong zone, from the wrong snapshot or for no cluster. */
    boolean isMisplaced;

    Volume(String id, String zone, Instant createdAt, String snapshot, Map<String, String> tags) {
        this.id = id;
        this.zone = zone;
        this.createdAt = createdAt;
        this.snapshot = snapshot;
        this.tags.putAll(tags);
    }

    Volume copy() {
        Volume copy = new Volume(id, zone, createdAt, snapshot, tags);
        copy.state = state;
        copy.node = node;
        copy.device = device;
        copy.attachedAt = attachedAt;
        copy.data = data;
        copy.isMisplaced = isMisplaced;
        return copy;
    }

    void detach() {
        node = "";
        device = "";
        if (state.equals("in-use")) {
            state = "available";
        }
    }
}
