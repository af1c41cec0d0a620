package store;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import nodes.ControlPlane;
import nodes.EtcdData;
import nodes.Volumes;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.PracticeFixture;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A healthy cluster with a fresh snapshot set, whose backups of main each test writes. */
abstract class BackupFixture {
    static final String C = Worlds.CLUSTER;
    static final String MAIN = "/s3_backups/0";
    static final String[] REQUIRED = {"--max-backup-age", "2h"};
    static final Instant NOW = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    static final String OWN = EtcdData.kubeSystem("own", ago("P100D"));

    @TempDir Path folder;
    final Volumes volumes = new Volumes();
    World world = withoutBackups();
    private Optional<Cloud> cloud = Optional.empty();

    private static World withoutBackups() {
        World world =
                StateStore.withoutBackups(Worlds.named("three-masters"), StateStore.ETCD_VERSION);
        return world.plus(ControlPlane.backup(data("events", "events", "", "/event"), ago("PT5M")));
    }

    static Instant ago(String duration) {
        return NOW.minus(Duration.parse(duration));
    }

    static EtcdData data(String etcd, String token, String member, String... keys) {
        return new EtcdData(etcd, token, member, List.of("a", "b", "c"), List.of(keys));
    }

    /** Returns its data file. */
    World.StoredObject backUp(String age, String token, String... keys) {
        World.StoredObject[] files = ControlPlane.backup(data("main", token, "", keys), ago(age));
        world = world.plus(files);
        return files[0];
    }

    /** The databases of its snapshots lack the last key, which is only in the WAL. */
    void takeSet(String name, String age, String token, String... keys) {
        World.Snapshot[] set = Worlds.set(name, world, ago(age));
        for (World.Snapshot snapshot : set) {
            volumes.put(
                    snapshot.id(),
                    data(
                            snapshot.tags().get("etcd-ops/etcd"),
                            token,
                            snapshot.tags().get("etcd-ops/member"),
                            keys));
        }
        world = world.plus(set);
    }

    void replace(World.StoredObject file, String text) {
        world =
                world.withoutObjects(file.url())
                        .plus(new World.StoredObject(file.bucket(), file.key(), text, file.at()));
    }

    void editSpec(String old, String edited) {
        World.StoredObject spec =
                world.objects().stream()
                        .filter(file -> file.key().endsWith(".spec"))
                        .findFirst()
                        .orElseThrow();
        replace(spec, spec.text().replace(old, edited));
    }

    /** It starts with the world as it is at the first call. */
    Cloud cloud() {
        if (cloud.isEmpty()) {
            assumeTrue(PracticeFixture.isInstalled("mkfs.ext4"), "mkfs.ext4 is not installed");
            if (world.snapshots().isEmpty()) {
                takeSet("s1", "PT30M", "own", OWN, "/a", "/b");
            }
            cloud =
                    Optional.of(
                            Cloud.start(
                                    world,
                                    RestoreFixture.quick().disks(volumes.readAsImages(folder))));
        }
        return cloud.get();
    }

    Harness tool() {
        return Harness.in(cloud())
                .with(
                        Map.of(
                                "KOPS_STATE_STORE",
                                StateStore.URL,
                                "KOPS_CLUSTER_NAME",
                                C,
                                "TMPDIR",
                                folder.toString(),
                                "NO_COLOR",
                                "1"));
    }

    Harness.Ran verify(String... options) {
        return tool().verifySnapshots(options);
    }

    @AfterEach
    void close() {
        cloud.ifPresent(Cloud::close);
    }
}
