package cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import account.Snapshot;
import account.Volume;

import org.junit.jupiter.api.Test;

import tags.Membership;
import tags.OwnTags;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

class SnapshotSourceTest {
    @Test
    void an_untagged_snapshot_has_the_member_of_its_retired_volume() {
        assertEquals(Optional.of(new Membership("main", "a")), memberIfNamed("a", 0));
    }

    /** The order of a volume's tags depends on their number, and differs from run to run. */
    @Test
    void a_stashed_name_that_contradicts_the_etcd_tag_leaves_the_member_unknown() {
        for (int otherTags = 0; otherTags < 30; otherTags++) {
            assertEquals(Optional.empty(), memberIfNamed("b", otherTags));
        }
    }

    private static Optional<Membership> memberIfNamed(String member, int otherTags) {
        String name = member + ".etcd-main.k8s.tld";
        Map<String, String> tags = new HashMap<>();
        tags.put("Name", "retired." + name);
        tags.put(OwnTags.parked("Name"), name);
        tags.put(OwnTags.parked("k8s.io/etcd/main"), "a/a,b,c");
        IntStream.range(0, otherTags).forEach(n -> tags.put("label-" + n, ""));
        Instant at = Instant.EPOCH;
        Volume volume =
                new Volume(
                        "vol-1",
                        "available",
                        "z",
                        at,
                        20,
                        "gp3",
                        0,
                        0,
                        false,
                        "",
                        "",
                        List.of(),
                        tags);
        Snapshot snapshot =
                new Snapshot(
                        "snap-1",
                        "vol-1",
                        "completed",
                        100,
                        at,
                        20,
                        false,
                        "",
                        "standard",
                        "",
                        Map.of());
        Facts facts = new Facts(List.of(volume), Map.of(), Map.of("snap-1", snapshot));
        return SnapshotSource.of(snapshot, facts).membership();
    }
}
