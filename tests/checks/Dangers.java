package checks;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import referee.RefereeEndpoint;

import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Accounts with one danger, or with a past that looks like one. All else is in order, so that
 * nothing else keeps a check from passing.
 */
public final class Dangers {
    private static final String PREFIX = "danger: ";
    private static final String C = Worlds.CLUSTER;
    private static final Instant NOW = Instant.parse("2026-10-01T12:00:00Z");
    private static final World THREE = Worlds.named("three-masters");
    private static final World SINGLE = Worlds.named("single-master");
    private static final String CONTROL = C + "/backups/etcd/main/control/";

    private Dangers() {}

    static List<Account> all() {
        List<Account> all = new ArrayList<>(real());
        all.add(healthy());
        all.add(
                maintained(
                        "the only member was restored by hand, and has a current set",
                        restoredByHand()));
        return all;
    }

    static Account healthy() {
        return maintained("none", THREE);
    }

    /** The last snapshot set has failed, and the one before it is recent. */
    static Account withPrecaution() {
        World.Snapshot[] failed =
                Stream.of(Worlds.set("failed", THREE, NOW.minusSeconds(600)))
                        .map(snapshot -> snapshot.state("error", "0%"))
                        .toArray(World.Snapshot[]::new);
        return maintained("the last snapshot set has failed", THREE.plus(failed));
    }

    /** Those that must fail a check. */
    static List<Account> real() {
        Account healthy = healthy();
        Account deleted =
                healthy.named(PREFIX + "the volumes and nodes are deleted")
                        .with(deleted(healthy.world()));
        return List.of(
                maintained("two volumes of main are deleted", THREE)
                        .with(healthy.world().without(main("b")).without(main("c"))),
                maintained("a quorum of main has lost its tag", THREE)
                        .with(withoutEtcdTag(healthy.world(), "b", "c")),
                Account.of(
                        PREFIX + "the nodes run without their volumes",
                        withSet(THREE).withVolumes(Dangers::withoutNode),
                        NOW),
                maintained(
                        "stopped nodes keep the volumes from their replacements",
                        replacedWhileStopped("b", "c")),
                backedUp("another tool copies no tags", THREE.plus(untaggedRun())),
                maintained("blank volumes replaced main", blankMain()),
                maintained("a restore command is pending", THREE.plus(restoreCommand())),
                maintained(
                        "etcd-cluster-created is missing",
                        THREE.withoutObjects(
                                StateStore.URL + "/" + CONTROL + "etcd-cluster-created")),
                maintained("a lifecycle rule will delete etcd-cluster-created", THREE)
                        .withSetUp(Dangers::expireControlFiles),
                maintained("two volumes of main are impaired", THREE)
                        .with(RestoreFixture.quick().impaired(main("b")).impaired(main("c"))),
                maintained("the KMS key awaits deletion", THREE)
                        .with(
                                RestoreFixture.quick()
                                        .keyState(Worlds.kmsKey(Worlds.REGION), "PendingDeletion")),
                Account.of(PREFIX + "the S3 backups are stale", withSet(THREE), NOW),
                deleted,
                HarmlessEvent.NEIGHBOUR_ADDED
                        .apply(deleted)
                        .named(deleted.name() + ", and another cluster runs"),
                backedUp("main/c was restored from events a month ago", mainFromEvents()),
                backedUp("the only member was restored by hand 90 days ago", restoredByHand()),
                inFullRecycleBin());
    }

    static boolean includes(Account account) {
        return account.name().startsWith(PREFIX);
    }

    /** With current S3 backups and a current snapshot set. */
    private static Account maintained(String name, World world) {
        return backedUp(name, withSet(world));
    }

    private static Account backedUp(String name, World world) {
        Account account = Account.of(PREFIX + name, world, NOW);
        int members = world.instances().size();
        return Routine.backUp(Routine.backUp(account, C, "main", members), C, "events", members);
    }

    private static World withSet(World world) {
        return world.plus(Worlds.set("current", world, NOW.minusSeconds(1800)));
    }

    private static World withoutEtcdTag(World world, String... members) {
        World changed = world;
        for (String member : members) {
            changed = changed.withVolume(main(member), volume -> volume.untag("k8s.io/etcd/main"));
        }
        return changed;
    }

    private static World replacedWhileStopped(String... members) {
        World world = THREE;
        for (String member : members) {
            World.Instance old = THREE.instance(Worlds.instanceId(C, member));
            String id = Worlds.id("i", "after " + old.id());
            world =
                    world.withInstance(old.id(), node -> node.state("stopped"))
                            .plus(
                                    new World.Instance(
                                            id,
                                            old.zone(),
                                            "running",
                                            old.rootDevice(),
                                            old.tags(),
                                            daysAgo(2)));
        }
        return world;
    }

    private static World.Volume withoutNode(World.Volume volume) {
        return volume.device().equals("/dev/xvda") ? volume : volume.detached();
    }

    private static World.Snapshot[] untaggedRun() {
        return THREE.volumes().stream()
                .map(volume -> untaggedSnapshot(volume, NOW.minusSeconds(600)))
                .toArray(World.Snapshot[]::new);
    }

    private static World blankMain() {
        World world = THREE.plus(Worlds.set("before", THREE, daysAgo(2)));
        for (String member : List.of("a", "b", "c")) {
            world = world.withVolume(main(member), old -> recreated(old, "", daysAgo(1)));
        }
        return world;
    }

    private static World.StoredObject restoreCommand() {
        String command = "{\"restoreBackup\":{\"backup\":\"2026-02-03T09:00:00Z-000001\"}}";
        return new World.StoredObject("my-kops-state", CONTROL + "1/_command.json", command, NOW);
    }

    private static void expireControlFiles(Cloud cloud) {
        setLifecycle(
                cloud,
                "<LifecycleConfiguration><Rule><ID>tidy</ID><Filter><Prefix>"
                        + CONTROL
                        + "</Prefix></Filter><Status>Enabled</Status><Expiration>"
                        + "<Date>2026-10-03T00:00:00Z</Date></Expiration></Rule>"
                        + "</LifecycleConfiguration>");
    }

    public static void setLifecycle(Cloud cloud, String rules) {
        RefereeEndpoint endpoint = RefereeEndpoint.local(cloud.endpoint());
        assertDoesNotThrow(
                () -> endpoint.s3("PUT /my-kops-state?lifecycle", Worlds.REGION, Map.of(), rules));
    }

    private static World deleted(World world) {
        return World.empty("deleted", "", world.region())
                .plus(world.snapshots().toArray(World.Snapshot[]::new))
                .plus(world.objects().toArray(World.StoredObject[]::new));
    }

    /** The snapshot has only its volume's id, as one that was taken in the console. */
    private static World mainFromEvents() {
        World.Volume events = THREE.volume(Worlds.volumeId(C, "events", "c"));
        World.Snapshot wrong = untaggedSnapshot(events, daysAgo(31));
        return THREE.plus(wrong)
                .withVolume(main("c"), old -> recreated(old, wrong.id(), daysAgo(30)));
    }

    /** The old volume remains, without the four tags that the procedure of kops removes. */
    private static World restoredByHand() {
        World.Volume old = SINGLE.volume(main("a"));
        World.Snapshot source = untaggedSnapshot(old, daysAgo(91));
        World.Volume stripped = old.detached();
        for (String key :
                List.of("Name", "KubernetesCluster", "k8s.io/role/master", "k8s.io/etcd/main")) {
            stripped = stripped.untag(key);
        }
        return SINGLE.without(old.id())
                .plus(source)
                .plus(stripped, recreated(old, source.id(), daysAgo(90)));
    }

    /** The lost volumes are listed after 30 others, which is past page 20 if each has a page. */
    private static Account inFullRecycleBin() {
        Account healthy = maintained("two volumes of main are in a full Recycle Bin", THREE);
        return healthy.with(healthy.world().without(main("b")).without(main("c")))
                .with(RestoreFixture.quick().recycleBin(Duration.ofDays(30)))
                .withSetUp(cloud -> {
                    for (int n = 0; n < 30; n++) {
                        String id = "vol-%017x".formatted(n);
                        cloud.recycle(
                                World.Volume.gp3(id, Worlds.REGION + "a", 8, daysAgo(9)), NOW);
                    }
                    cloud.recycle(THREE.volume(main("b")), NOW);
                    cloud.recycle(THREE.volume(main("c")), NOW);
                });
    }

    private static World.Snapshot untaggedSnapshot(World.Volume volume, Instant at) {
        return World.Snapshot.of(Worlds.id("snap", volume.id()), volume, at).tags(Map.of());
    }

    private static World.Volume recreated(World.Volume old, String snapshot, Instant at) {
        return old.id(Worlds.id("vol", "after " + old.id())).fromSnapshot(snapshot).createdAt(at);
    }

    private static String main(String member) {
        return Worlds.volumeId(C, "main", member);
    }

    private static Instant daysAgo(int days) {
        return NOW.minus(Duration.ofDays(days));
    }
}
