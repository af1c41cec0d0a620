package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static support.RestoreFixture.C;

import disk.NoDisks;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** An account with simulated nodes, in which recover runs. */
abstract class RecoverFixture {
    static final World THREE = Worlds.named("three-masters");
    static final World HEALTHY = RestoreFixture.withSet(THREE);
    static final World LOST = HEALTHY.without(main("b")).without(main("c"));
    static final String STORE = "s3://my-kops-state/" + C + "/backups/etcd/main";

    @TempDir Path home;
    RestoreFixture account;
    SimulatedNodes nodes;

    /** Ends a run without any clean-up that could report or decide something. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    static String main(String member) {
        return Worlds.volumeId(C, "main", member);
    }

    /** The world with a cluster spec that names the nodes' instance groups, and these lines. */
    static World withFullSpec(World world, String ofEachMember) {
        World.StoredObject spec =
                world.objects().stream().filter(o -> o.key().endsWith(".spec")).findAny().get();
        String text =
                spec.text()
                        .replace("control-plane-", "control-plane-" + world.region())
                        .replace("      name:", ofEachMember + "      name:");
        return world.withoutObjects(spec.url())
                .plus(new World.StoredObject(spec.bucket(), spec.key(), text, spec.at()));
    }

    static World.StoredObject backupOfNow() {
        return backupAt(Instant.now());
    }

    static World.StoredObject backupAt(Instant time) {
        Instant now = time.truncatedTo(ChronoUnit.SECONDS);
        String key = C + "/backups/etcd/main/" + now + "-000009/_etcd_backup.meta";
        return new World.StoredObject("my-kops-state", key, "{}", now);
    }

    void start(World world) {
        start(world, RestoreFixture.quick());
    }

    void start(World world, Settings settings) {
        account = RestoreFixture.start(world, settings.disks(NoDisks.unreadable()));
        nodes = new SimulatedNodes(account);
    }

    @AfterEach
    void close() {
        account.close();
    }

    Harness.Ran recover(String... options) {
        Map<String, String> env = Map.of("KOPS_CLUSTER_NAME", C, "HOME", home.toString());
        return Harness.in(account.cloud()).with(env).recover(nodes, options);
    }

    void assertNothingChanged() {
        assertEquals(List.of(), nodes.calls);
        assertEquals(List.of(), account.made());
        assertEquals(account.before().snapshots().size(), account.now().snapshots().size());
        assertEquals(0, home.toFile().list().length);
    }

    void put(World.StoredObject object) {
        account.cloud().put(object);
    }

    /** Runs recover, and kills it after this function. */
    void killAfter(String function, String... options) {
        after(
                function,
                () -> {
                    throw new Killed();
                });
        assertThrows(Killed.class, () -> recover(options));
        nodes.afterCall = called -> {};
    }

    void after(String function, Runnable event) {
        nodes.afterCall =
                called -> {
                    if (called.equals(function)) {
                        event.run();
                    }
                };
    }
}
