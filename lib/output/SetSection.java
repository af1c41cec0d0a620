package output;

import account.Snapshot;

import sets.SnapshotSet;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The snapshot sets that a command took, checked or used: the field {@code sets}. */
public final class SetSection {
    private List<SnapshotSet> sets = List.of();

    SetSection() {}

    public synchronized void replace(List<SnapshotSet> judged) {
        sets = List.copyOf(judged);
    }

    public synchronized List<SnapshotSet> all() {
        return sets;
    }

    void write(ObjectNode json, Instant now) {
        ArrayNode list = json.putArray("sets");
        for (SnapshotSet set : all()) {
            ObjectNode node =
                    list.addObject()
                            .put("set", set.set())
                            .put("cluster", set.cluster())
                            .put("etcd", set.etcd())
                            .put("verdict", set.verdict().word());
            set.membersExpected().forEach(node.putArray("members_expected")::add);
            node.put("quorum", set.quorum()).put("skew_ms", set.skew().toMillis());
            node.put("newest_start_at", set.newestStartAt().map(Instant::toString).orElse(null));
            Optional<Duration> age = set.newestStartAt().map(at -> TimeText.age(at, now));
            node.put("age_s", age.map(Duration::toSeconds).orElse(null));
            ArrayNode snapshots = node.putArray("snapshots");
            set.parts().forEach(p -> fill(snapshots.addObject(), p));
        }
    }

    private static void fill(ObjectNode node, SnapshotSet.Part part) {
        Snapshot snapshot = part.snapshot();
        node.put("member", part.member())
                .put("snapshot", snapshot.id())
                .put("volume", part.sourceVolume())
                .put("zone", part.zone())
                .put("start_at", snapshot.startAt().toString())
                .put("state", snapshot.state())
                .put("size_gib", snapshot.sizeGib())
                .put("encrypted", snapshot.encrypted());
    }
}
