package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdProgram;

import inspect.EtcdImages;

import nodes.ControlPlane;
import nodes.Hook;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import scripts.recovery.nodes.NodeCommands.Exit;

import support.Await;
import support.Checkout;
import support.Harness;
import support.Processes;
import support.RestoreFixture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The choice between a survivor that answers nobody and its copies, with the files of a real etcd.
 * Member c stopped early, and a wrote on after the last copy. {@link RebuildOnNodesTest} checks the
 * keys.
 */
@Tag("ci")
class StaleSurvivorTest extends RebuildFixture {
    private static final Instant RECENTLY = Instant.now().minusSeconds(600);
    private static final World ONLY_C = THREE.without(main("a")).without(main("b"));

    @TempDir private static Path folder;
    private static EtcdImages etcd;
    private static String earlyBackup;
    private static String lateBackup;
    private static byte[] ofSurvivor;
    private static String minor;

    private final Map<String, String> images = new HashMap<>();
    private Hook realWal;

    @BeforeAll
    static void write() throws Exception {
        Optional<EtcdProgram> program =
                EtcdProgram.installed().stream()
                        .filter(e -> e.minor().matches("3[.][45]"))
                        .findFirst();
        assumeTrue(program.isPresent(), "etcd 3.4 or 3.5 is not on the PATH");
        etcd = new EtcdImages(folder, program.get(), "a", "b", "c");
        etcd.write("c", 5);
        earlyBackup = Base64.getEncoder().encodeToString(etcd.backup("c"));
        for (String member : List.of("a", "b", "c")) {
            etcd.backup(member); // This commits its database.
            etcd.image(member, "early-" + member);
        }
        etcd.write("c", 5);
        minor = program.get().minor();
        ofSurvivor = etcd.backup("c");
        etcd.kill("c");
        Await.until("a write without c", StaleSurvivorTest::acceptsWrites);
        lateBackup = Base64.getEncoder().encodeToString(etcd.backup("b"));
        etcd.image("b", "late-b");
        etcd.write("a", 5);
        etcd.killAll();
        for (String member : List.of("a", "b", "c")) {
            String script =
                    """
                    . runbooks/on-a-node.sh && enter_volume() { cd "$1"; }
                    for n in 1 2; do wal_file "$0" token-1 $n >"$1-$n.gz" || exit; done
                    """;
            String volume = etcd.mountPoint("vol-" + member).toString();
            String prefix = folder.resolve(main(member)).toString();
            assertEquals(
                    0, Processes.run(Checkout.root(), "sh", "-c", script, volume, prefix).code());
        }
    }

    private static boolean acceptsWrites() {
        try {
            etcd.write("b", 5);
            return true;
        } catch (IOException electing) {
            return false;
        }
    }

    @AfterAll
    static void stop() throws Exception {
        if (etcd != null) {
            etcd.close();
        }
    }

    private World.Snapshot snapshot(String set, String member) {
        World.Snapshot snapshot =
                Stream.of(Worlds.set(set, THREE, set.equals("early") ? DATA.at() : RECENTLY))
                        .filter(each -> each.volumeId().equals(main(member)))
                        .findAny()
                        .orElseThrow();
        images.put(snapshot.id(), "snap-" + set + "-" + member);
        return snapshot;
    }

    private void startWith(World world, String backup) {
        start(with(world, DATA, backup), RestoreFixture.quick(), etcd.served(images));
        nodes.members("main").forEach(member -> member.pod().hasServed = false);
        nodes.on("fetch_member")
                .instead(call -> sendFilesOfA(call.argument(1), Path.of(call.argument(0))));
        realWal =
                nodes.on("fetch_wal")
                        .instead(call -> {
                            for (String file : List.of("1.gz", "2.gz")) {
                                Path wal = folder.resolve(call.argument(1) + "-" + file);
                                assertDoesNotThrow(
                                        () -> Files.copy(wal, Path.of(call.argument(0), file)));
                            }
                            return Exit.SUCCESS;
                        });
    }

    /** The files of the other members, and of a damaged one, are lost. */
    private Exit sendFilesOfA(String volume, Path to) {
        if (volume.equals(main("a")) && disk(volume).current().orElseThrow().damaged().isEmpty()) {
            String script = "mkdir -p \"$1\" && cp -R \"$0\"/data/token-1/member \"$1\"";
            assertEquals(
                    0,
                    assertDoesNotThrow(() ->
                                    Processes.run(
                                            Checkout.root(),
                                            "sh",
                                            "-c",
                                            script,
                                            etcd.mountPoint("vol-a").toString(),
                                            to.resolve("data").toString()))
                            .code());
        }
        return Exit.SUCCESS;
    }

    private Harness.Ran assertPlans(String from, String loss) {
        Harness.Ran plan = recover();
        assertEquals(List.of(from), plan.texts("rebuilds", "from"), plan.shown());
        assertEquals(loss, plan.json().at("/recovery/data_loss").asString(), plan.shown());
        assertTrue(plan.next().toString().contains("--yes --plan"), plan.shown());
        return plan;
    }

    @Test
    void a_snapshot_that_is_ahead_is_planned() throws IOException {
        startWith(THREE.plus(snapshot("late", "b")), earlyBackup);
        damage("a", "b");
        Harness.Ran plan = assertPlans("snapshot_set", "all_since_snapshot");
        assertEquals("late", plan.json().at("/recovery/source").asString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_backup_that_is_ahead_is_planned(boolean hasOlderSet) {
        World.Snapshot[] set = {
            snapshot("early", "a"), snapshot("early", "b"), snapshot("early", "c")
        };
        startWith(hasOlderSet ? ONLY_C.plus(set) : ONLY_C, lateBackup);
        assertPlans("s3_backup", "all_since_snapshot");
    }

    @Test
    void a_survivor_is_not_taken_for_as_old_as_its_snapshot() throws IOException {
        startWith(THREE.plus(snapshot("early", "a"), snapshot("late", "b")), lateBackup);
        damage("b", "c");
        Harness.Ran plan = assertPlans("member_files", "none_if_survivor_current");
        assertEquals("older", plan.json().at("/recovery/s3_backup").asString());
    }

    @Test
    void a_backup_that_includes_the_survivor_is_planned_however_new_its_volume_is() {
        startWith(ONLY_C.withVolume(main("c"), volume -> volume.createdAt(RECENTLY)), lateBackup);

        assertPlans("s3_backup", "all_since_snapshot");
    }

    @Test
    void the_backups_that_a_lone_survivor_took_of_itself_do_not_hide_the_quorums() {
        assumeTrue(minor.equals("3.4"), "etcd-manager backs up a lone member only with etcd 3.4");
        World world = ONLY_C;
        for (int n = 1; n <= 5; n++) {
            Instant at = DATA.at().plus(Duration.ofHours(n));
            world = world.plus(ControlPlane.backup("main", ofSurvivor, "3.4.13", at));
        }
        startWith(world, lateBackup);

        Harness.Ran plan = assertPlans("s3_backup", "all_since_snapshot");

        assertEquals(BACKUP, plan.json().at("/recovery/source").asString(), plan.shown());
    }

    @Test
    void a_volume_that_only_looks_blank_is_not_among_the_discarded() {
        World.Volume recreated =
                THREE.volume(main("a"))
                        .id(Worlds.id("vol", "recreated"))
                        .createdAt(Instant.now())
                        .detached();
        startWith(ONLY_C.plus(recreated).plus(snapshot("early", "a")), lateBackup);
        Harness.Ran plan = assertPlans("s3_backup", "all_since_snapshot");
        assertEquals("[\"c\"]", plan.json().at("/recovery/discarded").toString());
    }

    @Test
    void a_survivor_that_is_read_only_after_the_confirmation_gives_way_to_a_backup_with_more() {
        startWith(ONLY_C.withVolume(main("c"), World.Volume::detached), lateBackup);
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals(List.of("s3_backup"), ran.texts("rebuilds", "from"));
    }

    @Test
    void a_survivor_whose_WAL_does_not_arrive_is_not_preferred_to_the_backup() {
        startWith(ONLY_C, lateBackup);
        realWal.fail();
        assertEquals(List.of("COPY_UNREAD"), recover().mustEnd("refused", 20).errors());
    }
}
