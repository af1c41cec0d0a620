package year;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/** What kops and etcd-manager keep in EC2 and S3 for a cluster whose spec and volumes change. */
final class KopsCluster {
    /** One member of one etcd cluster. */
    record Slot(String etcd, String member) {}

    /**
     * @param snapshot empty for a blank volume
     */
    private record Origin(String volume, Instant createdAt, String snapshot) {}

    final List<String> etcds = new ArrayList<>(List.of("main", "events"));
    final List<String> members = new ArrayList<>(List.of("a", "b", "c"));

    /** Their volumes are deleted. */
    final Set<Slot> missing = new HashSet<>();

    String region = Worlds.REGION;

    private final Map<Slot, Origin> origins = new HashMap<>();
    private final Cloud cloud;
    private OptionalInt rolled = OptionalInt.empty();

    KopsCluster(Cloud cloud) {
        this.cloud = cloud;
    }

    List<Slot> slots() {
        return etcds.stream()
                .flatMap(etcd -> members.stream().map(member -> new Slot(etcd, member)))
                .toList();
    }

    String volume(Slot slot) {
        return origins.get(slot).volume();
    }

    /** Gives the member a new volume from this snapshot, or a blank one. */
    void recreate(Slot slot, String snapshot) {
        Instant now = cloud.clock().now();
        origins.put(slot, new Origin(Worlds.id("vol", slot + " " + now), now, snapshot));
        missing.remove(slot);
    }

    void recreateAll(Function<Slot, String> snapshot) {
        slots().forEach(slot -> recreate(slot, snapshot.apply(slot)));
    }

    /**
     * The next node is terminated, and the one before it is back. Beside a member that has no
     * volume, or has only just got one, that would cost the quorum, so the update waits.
     */
    void rollNextNode() {
        Instant yesterday = cloud.clock().now().minus(1, ChronoUnit.DAYS);
        boolean isWhole =
                missing.isEmpty()
                        && origins.values().stream().allMatch(v -> v.createdAt.isBefore(yesterday));
        rolled = isWhole ? OptionalInt.of(rolled.orElse(0) + 1) : OptionalInt.empty();
        update();
    }

    void endRollingUpdate() {
        rolled = OptionalInt.empty();
    }

    /** Writes the spec, and creates the volumes of new members and etcd clusters. */
    void update() {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        members.forEach(member -> zones.put(member, region + member.charAt(0)));
        World world = Worlds.kops(Worlds.CLUSTER, region, Worlds.TagSet.KOPS_1_26, etcds, zones);
        for (Slot slot : slots()) {
            if (!origins.containsKey(slot)) {
                recreate(slot, "");
            }
            Origin origin = origins.get(slot);
            String id = Worlds.volumeId(Worlds.CLUSTER, slot.etcd(), slot.member());
            World.Volume volume =
                    world.volume(id)
                            .id(origin.volume())
                            .createdAt(origin.createdAt())
                            .fromSnapshot(origin.snapshot());
            world = missing.contains(slot) ? world.without(id) : world.without(id).plus(volume);
        }
        if (rolled.isPresent()) {
            List<World.Instance> nodes = world.instances();
            world = world.withoutInstance(nodes.get(rolled.getAsInt() % nodes.size()).id());
        }
        cloud.replaceResources(world);
        world.objects().forEach(cloud::put);
    }

    /** Every etcd cluster writes its periodic backup. */
    void backUp() {
        Instant now = cloud.clock().now().truncatedTo(ChronoUnit.SECONDS);
        for (String etcd : etcds) {
            StateStore.backup(Worlds.CLUSTER, etcd, members.size(), now).forEach(cloud::put);
        }
    }
}
