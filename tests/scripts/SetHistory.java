package scripts;

import practice.Cloud;
import practice.PracticeClock;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Snapshot sets before a fixed time, each named after its age in hours: h1, h25 and so on. */
final class SetHistory {
    /** A Wednesday. */
    static final Instant NOW = Instant.parse("2026-11-18T12:30:00Z");

    static final World TWO_ETCDS = Worlds.named("three-masters");
    static final World WITH_CILIUM = withCilium();
    static final String STORE = " --state-store " + StateStore.URL;

    private SetHistory() {}

    private static World withCilium() {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        List.of("a", "b", "c").forEach(member -> zones.put(member, Worlds.REGION + member));
        List<String> etcds = List.of("main", "events", "cilium");
        return Worlds.kops(Worlds.CLUSTER, Worlds.REGION, Worlds.TagSet.KOPS_1_26, etcds, zones);
    }

    static Instant ago(int hours) {
        return NOW.minus(Duration.ofHours(hours));
    }

    static World.Snapshot[] sets(World of, Integer... hours) {
        return Stream.of(hours)
                .flatMap(age -> Stream.of(Worlds.set("h" + age, of, ago(age))))
                .toArray(World.Snapshot[]::new);
    }

    /**
     * @param members such as {@code main/a}, or a regular expression for several
     */
    static World.Snapshot[] without(String members, World.Snapshot[] snapshots) {
        return Stream.of(snapshots).filter(of(members).negate()).toArray(World.Snapshot[]::new);
    }

    static World.Snapshot[] copies(World.Snapshot[] snapshots) {
        return Stream.of(snapshots)
                .map(s -> s.tag("etcd-ops/copy-of", "eu-west-1/" + s.id()))
                .map(s -> s.tag("etcd-ops/source-start-at", s.startAt().toString()))
                .toArray(World.Snapshot[]::new);
    }

    static Predicate<World.Snapshot> of(String members) {
        return snapshot -> {
            Map<String, String> tags = snapshot.tags();
            return (tags.get("etcd-ops/etcd") + "/" + tags.get("etcd-ops/member")).matches(members);
        };
    }

    static Cloud start(World world) {
        return Cloud.start(world, RestoreFixture.quick().clock(PracticeClock.manual(NOW)));
    }

    static Harness.Ran run(Cloud cloud, String line) {
        return Harness.in(cloud).with(Map.of("KOPS_CLUSTER_NAME", Worlds.CLUSTER)).paste(line);
    }

    /** Prunes with these options, and returns the sets that are gone. */
    static String prune(Cloud cloud, String options) {
        Set<String> gone = names(cloud.snapshots());
        Harness.Ran ran = run(cloud, "prune-snapshots --yes " + options);
        gone.removeAll(names(cloud.snapshots()));
        ran.mustEnd(gone.isEmpty() ? "unchanged" : "done", 0);
        return String.join(" ", gone);
    }

    static Set<String> names(List<World.Snapshot> snapshots) {
        return snapshots.stream()
                .map(snapshot -> snapshot.tags().get("etcd-ops/set"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
