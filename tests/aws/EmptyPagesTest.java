package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import disk.Disks;
import disk.NoDisks;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;

/**
 * AWS may send an empty page although the list goes on. Each reader of a list has to read to its
 * end all the same.
 */
class EmptyPagesTest {
    private static final byte[] ENCRYPTED = new byte[Disks.BLOCK_BYTES];

    static {
        byte[] luks = "LUKS\u00ba\u00be".getBytes(StandardCharsets.ISO_8859_1);
        System.arraycopy(luks, 0, ENCRYPTED, 0, luks.length);
    }

    /** Every snapshot has one block, which says that the volume is encrypted. */
    private static Disks disksWithOneBlock() {
        BitSet first = new BitSet();
        first.set(0);
        NoDisks none = new NoDisks();
        return (Disks)
                Proxy.newProxyInstance(
                        Disks.class.getClassLoader(),
                        new Class<?>[] {Disks.class},
                        (proxy, method, arguments) ->
                                switch (method.getName()) {
                                    case "blocks" -> first.clone();
                                    case "block" -> ENCRYPTED;
                                    default -> method.invoke(none, arguments);
                                });
    }

    @Test
    void the_blocks_of_a_snapshot_are_read_behind_an_empty_page() {
        Settings settings = RestoreFixture.quick().emptyPages(true).disks(disksWithOneBlock());
        World world = RestoreFixture.withSet(Worlds.named("three-masters"));
        try (Cloud cloud = Cloud.start(world, settings)) {
            Harness.Ran ran =
                    new Harness(cloud.endpoint())
                            .inspect("--cluster", Worlds.CLUSTER, "--set", "s1");
            List<String> found = ran.texts("problems", "summary");
            String encrypted = "the volume is encrypted with LUKS";
            assertEquals(6, found.stream().filter(encrypted::equals).count(), ran.shown());
        }
    }

    @Test
    void every_list_of_ec2_is_read_behind_empty_pages() {
        World world = RestoreFixture.withSet(Worlds.named("three-masters"));
        try (Cloud cloud =
                Cloud.start(
                        world,
                        RestoreFixture.quick().emptyPages(true).recycleBin(Duration.ofDays(1)))) {
            Harness tool = new Harness(cloud.endpoint());
            for (int look = 0; look < 3; look++) {
                assertEquals(6, members(tool.verify().mustEnd("healthy", 0)), "look " + look);
                tool.verifySnapshots().mustEnd("fresh", 0);
                Harness.Ran plan = tool.prune("--cluster", Worlds.CLUSTER, "--keep-last", "1");
                assertEquals(0, plan.code(), plan.shown());
            }
            long empty =
                    cloud.journal().stream()
                            .filter(call -> call.reply().contains("nextToken"))
                            .filter(call -> !call.reply().contains("<item>"))
                            .count();
            assertEquals(true, empty > 5, "empty pages: " + empty);
        }
    }

    private static int members(Harness.Ran ran) {
        return ran.etcd("main").get("members").size() + ran.etcd("events").get("members").size();
    }
}
