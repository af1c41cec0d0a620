package lives;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import practice.World;
import practice.Worlds;
import support.RestoreFixture;

/** Accounts as nobody means them to be: a known world in which some facts are anything that EC2 or a person can write. */
final class FuzzWorlds {
    /** Texts that break programs. The password must never be shown again. */
    static final String PASSWORD = "pa55w0rd";
    /** The set that some of the accounts hold, and the restore that was made of it. */
    static final String SET = "night-1";
    static final String RESTORE = SET + ".1";
    static final List<String> TEXTS = List.of("", " ", "null", "-1", "0", "1", "true", "99999999999999999999", "1e9", "a", "z",
            "a/a,b,c", "b/a,b,c", "z/x,y,z", "a/", "/a", "a/a", "a/a,a,a", ",", "a/a,b,c,d,e,f,g", "owned", "shared",
            Worlds.CLUSTER, "other.example.com", "2026-13-45T99:99:99Z", "9999-12-31T23:59:59.999Z", "1970-01-01T00:00:00.000Z",
            "\u202eabc", "a\u202e/a\u202e,b", "a\u0085/x", "\u2028HEALTHY",
            "x\nHEALTHY everything\n", "x\r\ttab", "$(touch /tmp/fuzzed)", "'; echo '", "`id`", "--yes", "-", "@file",
            "%s%n%d", "{}",
            "http://user:" + PASSWORD + "@example.com/", "\ud83d\ude00", "<item/>", "]]>", "&amp;", "\\u001b[2J", SET, RESTORE,
            "vol-0123456789abcdef0", "snap-0123456789abcdef0", "a.etcd-main." + Worlds.CLUSTER, "x".repeat(256),
            "a,".repeat(120));
    private static final List<String> KEYS = List.of("Name", "KubernetesCluster", "k8s.io/etcd/main", "k8s.io/etcd/events",
            "k8s.io/etcd/", "k8s.io/etcd/main/x", "K8S.io/etcd/main", "k8s.io/role/master", "k8s.io/role/control-plane",
            "kubernetes.io/cluster/" + Worlds.CLUSTER, "kubernetes.io/cluster/other.example.com", "kubernetes.io/cluster/",
            "etcd-ops/set", "etcd-ops/run", "etcd-ops/cluster", "etcd-ops/etcd", "etcd-ops/member", "etcd-ops/members",
            "etcd-ops/zone", "etcd-ops/source-volume", "etcd-ops/volume-type", "etcd-ops/size-gib", "etcd-ops/iops",
            "etcd-ops/throughput", "etcd-ops/kms-key", "etcd-ops/state", "etcd-ops/retired-by", "etcd-ops/parked/Name",
            "etcd-ops/parked/k8s.io/etcd/main", "team", "x".repeat(127));
    private static final List<String> ZONES = List.of("", "eu-central-1a", "eu-central-1b", "eu-central-1z",
            "eu-central-1-ham-1a");
    private static final List<Instant> TIMES = List.of(Instant.EPOCH, Instant.parse("2026-02-03T09:00:00Z"),
            Instant.parse("9999-12-31T23:59:59Z"), Instant.parse("2026-02-04T09:00:00.001Z"));

    private static List<World> known;

    private FuzzWorlds() {
    }

    /** Every world with a name, and what a restore and its rollback leave behind. Each is the same in every process. */
    private static synchronized List<World> known() {
        if (known == null) {
            World lost = Worlds.named("quorum-lost");
            try (RestoreFixture account = RestoreFixture.start(lost)) {
                account.restore("--set", SET, "--yes").mustEnd("done", 0);
                World restored = account.now();
                account.rollBack(RESTORE).mustEnd("done", 0);
                known = Stream.concat(Worlds.all().stream(), Stream.of(lost, lost, restored, restored, account.now())).toList();
            }
        }
        return known;
    }

    static <T> T any(Random random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    static World of(Random random) {
        World world = any(random, known());
        for (int facts = random.nextInt(6); facts > 0; facts--) {
            world = changed(world, random);
        }
        return world;
    }

    private static World changed(World world, Random random) {
        int kind = random.nextInt(10);
        if (kind < 6 || world.instances().isEmpty() && world.snapshots().isEmpty()) {
            List<World.Volume> etcd = world.volumes().stream()
                    .filter(v -> v.tags().keySet().stream().anyMatch(k -> k.startsWith("k8s.io/etcd/"))).toList();
            return changedVolume(world, any(random, etcd.isEmpty() ? world.volumes() : etcd), random);
        }
        if (kind < 8 && !world.snapshots().isEmpty() || world.instances().isEmpty()) {
            World.Snapshot s = any(random, world.snapshots());
            World without = world.withoutSnapshot(s.id());
            return switch (random.nextInt(6)) {
                case 0 -> without;
                case 1 -> without.plus(s.state(any(random, List.of("pending", "error", "recoverable", "recovering", "odd")),
                        any(random, List.of("", "0%", "99%", "100%", "-5%", "99999999999%"))));
                case 2 -> without.plus(s.storageTier("archive"));
                case 3 -> world.plus(new World.Snapshot(id("snap", random), s.volumeId(), s.state(), s.progress(),
                        any(random, TIMES), s.sizeGib(), s.encrypted(), s.kmsKeyId(), s.storageTier(), "", s.tags()));
                default -> without.plus(s.tags(tags(s.tags(), random)));
            };
        }
        World.Instance instance = any(random, world.instances());
        return switch (random.nextInt(4)) {
            case 0 -> world.withoutInstance(instance.id());
            case 1 -> world.withInstance(instance.id(), i -> i.state(any(random, List.of("pending", "running", "shutting-down",
                    "terminated", "stopping", "stopped"))));
            default -> world.withInstance(instance.id(), i -> i.tags(tags(i.tags(), random)));
        };
    }

    private static World changedVolume(World world, World.Volume v, Random random) {
        return switch (random.nextInt(14)) {
            case 0 -> world.without(v.id());
            case 1 -> world.plus(v.id(id("vol", random)).detached());
            case 2 -> world.withVolume(v.id(), x -> x.state(any(random, List.of("creating", "available", "in-use", "deleting",
                    "deleted", "error"))));
            case 3 -> world.withVolume(v.id(), x -> x.zone(any(random, ZONES)));
            case 4 -> world.withVolume(v.id(), x -> x.createdAt(any(random, TIMES)));
            case 5 -> world.withVolume(v.id(), x -> x.fromSnapshot(random.nextBoolean() || world.snapshots().isEmpty() ? ""
                    : any(random, world.snapshots()).id()));
            case 6 -> world.withVolume(v.id(), x -> world.instances().isEmpty() || random.nextBoolean() ? x.detached()
                    : x.attachedTo(any(random, world.instances()).id()));
            case 7 -> world.withVolume(v.id(), x -> x.sizeGib(any(random, List.of(0, 1, 16_384, Integer.MAX_VALUE))));
            default -> world.withVolume(v.id(), x -> x.tags(tags(x.tags(), random)));
        };
    }

    /** The tags with one removed, one added or one changed; or two keys get each other's values. */
    private static Map<String, String> tags(Map<String, String> tags, Random random) {
        Map<String, String> changed = new TreeMap<>(tags);
        List<String> keys = new ArrayList<>(changed.keySet());
        String key = keys.isEmpty() ? "Name" : any(random, keys);
        switch (random.nextInt(4)) {
            case 0 -> changed.remove(key);
            case 1 -> changed.put(any(random, KEYS), any(random, TEXTS));
            case 2 -> changed.put(key, any(random, TEXTS));
            default -> {
                String other = keys.isEmpty() ? "team" : any(random, keys);
                String value = changed.getOrDefault(key, "");
                changed.put(key, changed.getOrDefault(other, ""));
                changed.put(other, value);
            }
        }
        return changed;
    }

    private static String id(String kind, Random random) {
        return kind + "-0" + random.ints(16, 0, 16).mapToObj(Integer::toHexString).collect(Collectors.joining());
    }
}
