package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import static support.RestoreFixture.C;

import disk.Disks;
import disk.NoDisks;

import nodes.Disk;
import nodes.EtcdData;
import nodes.Member;
import nodes.SimulatedNodes;
import nodes.Volumes;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An account with simulated nodes, in which recover runs. */
abstract class RecoverFixture {
    static final World THREE = Worlds.named("three-masters");
    static final World HEALTHY = RestoreFixture.withSet(THREE);
    static final World LOST = HEALTHY.without(main("b")).without(main("c"));
    static final String STORE = "s3://my-kops-state/" + C + "/backups/etcd/main";

    /** The token of the data before the outage. */
    static final String OLD = "old";

    static final List<String> ALL_KEYS = List.of("/early", "/late");

    /** What the snapshots and the S3 backups have. */
    static final List<String> BACKED_UP = List.of("/early");

    @TempDir Path home;
    RestoreFixture account;
    SimulatedNodes nodes;

    /** The StopInstances calls, without dry runs. */
    static List<Cloud.Request> nodeStops(Cloud cloud) {
        return cloud.journal().stream()
                .filter(call -> call.action().equals("StopInstances"))
                .filter(call -> !call.parameters().containsKey("DryRun"))
                .toList();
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
        return with(world, spec, text);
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
        start(world, settings, NoDisks.unreadable());
    }

    /** The members were serving until the outage. */
    void start(World world, Settings settings, Disks snapshotBlocks) {
        Volumes volumes = new Volumes();
        account =
                RestoreFixture.start(
                        withKeysInBackups(world), settings.disks(volumes.readFrom(snapshotBlocks)));
        nodes = new SimulatedNodes(account, volumes);
        for (String etcd : SimulatedNodes.ETCDS) {
            for (String member : List.of("a", "b", "c")) {
                volumes.put(Worlds.volumeId(C, etcd, member), data(etcd, OLD, member, ALL_KEYS));
            }
            nodes.members(etcd).forEach(member -> member.pod().hasServed = true);
        }
        world.snapshots()
                .forEach(snapshot ->
                        volumes.put(
                                snapshot.id(),
                                data(
                                        snapshot.tags().get("etcd-ops/etcd"),
                                        OLD,
                                        snapshot.tags().get("etcd-ops/member"),
                                        BACKED_UP)));
    }

    static EtcdData data(String etcd, String token, String member, List<String> keys) {
        return new EtcdData(etcd, token, member, List.of("a", "b", "c"), keys);
    }

    private static World withKeysInBackups(World before) {
        World world = before;
        for (World.StoredObject file : before.objects()) {
            if (file.text().equals(StateStore.BACKUP)) {
                byte[] backup = data(file.key().split("/")[3], OLD, "", BACKED_UP).backup();
                world = with(world, file, Base64.getEncoder().encodeToString(backup));
            }
        }
        return world;
    }

    static World with(World world, World.StoredObject old, String text) {
        return world.withoutObjects(old.url())
                .plus(new World.StoredObject(old.bucket(), old.key(), text, old.at()));
    }

    @AfterEach
    void close() {
        account.close();
    }

    Harness harness() {
        Map<String, String> env = Map.of("KOPS_CLUSTER_NAME", C, "HOME", home.toString());
        return Harness.in(account.cloud()).with(env);
    }

    Harness.Ran recover(String... options) {
        return harness().recover(nodes, options);
    }

    /** The options that apply the plan which these options show. */
    String[] confirming(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--yes", "--plan", recover(options).planId()));
        return words.toArray(String[]::new);
    }

    /** The table, with its wrapped lines joined. */
    String screen(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("-o", "table"));
        return recover(words.toArray(String[]::new)).out().replaceAll("\\s+", " ");
    }

    String calls() {
        return String.join(" ", nodes.changes);
    }

    void assertNothingChanged() {
        assertEquals(List.of(), nodes.changes);
        assertEquals(List.of(), account.made());
        assertEquals(account.before().snapshots().size(), account.now().snapshots().size());
        assertEquals(List.of(), List.of(home.toFile().list()));
    }

    void put(World.StoredObject object) {
        account.cloud().put(object);
    }

    void killAfter(String function, String... options) {
        killAt(function, 1, options);
    }

    /** Runs recover, and kills it once it has called this function so often. */
    void killAt(String function, int times, String... options) {
        nodes.on(function).nth(times).after(call -> nodes.kill());
        nodes.unlessKilled(() -> recover(options)).ifPresent(ran -> fail(ran.shown()));
    }

    /** Reads the plan and confirms it, if there is one. No recovery is unfinished afterwards. */
    Harness.Ran confirmWhatIsProposed(String... options) {
        Harness.Ran ran = recover(options);
        if (ran.next().toString().contains("--yes --plan")) {
            ran = recover(RestoreFixture.with(options, "--yes", "--plan", ran.planId()));
            ran.mustEnd("done", 0);
        }
        assertTrue(ran.json().get("unfinished").isNull(), ran.shown());
        assertEquals(List.of(), ran.texts("planned_steps", "does"), ran.shown());
        assertEquals(List.of(), ran.texts("causes", "code"), ran.shown());
        return ran;
    }

    void exceedQuota() {
        nodes.quorum("main").alarms.add("NOSPACE");
    }

    void reportOnAllNodes(String... lines) {
        account.cloud()
                .instances()
                .forEach(node -> nodes.host(node.id()).reported.addAll(List.of(lines)));
    }

    void forgetReported() {
        nodes.hosts().forEach(host -> host.reported.clear());
    }

    /** The next run is a colleague's, with an empty home directory. */
    void changeMachine() {
        home = assertDoesNotThrow(() -> Files.createTempDirectory(home, "colleague"));
        nodes.stored.changeMachine();
    }

    /** The same, once the lock of a killed run has expired. */
    void continueElsewhere() {
        changeMachine();
        account.cloud().clock().advance(Duration.ofMinutes(2));
    }

    /** These members of main keep exiting, and none of their files can be read. */
    void damage(String... members) {
        Stream.of(members)
                .forEach(member ->
                        disk(main(member))
                                .change(data -> data.damaged(Combination.Damage.BOTH.parts())));
    }

    void loseMain(String... members) {
        List<String> lost = Stream.of(members).map(RecoverFixture::main).toList();
        lost.forEach(volume -> account.ec2().detachVolume(r -> r.volumeId(volume)));
        account.cloud().clock().advance(Duration.ofMinutes(1));
        account.deleteVolumes(lost);
    }

    Disk disk(String id) {
        return nodes.volumes.disk(id);
    }

    Set<String> stoppedApiServers() {
        return account.cloud().instances().stream()
                .map(World.Instance::id)
                .filter(node -> nodes.host(node).isApiStopped)
                .collect(Collectors.toSet());
    }

    /** Every member has exactly these keys, and every program runs. */
    void assertKeys(String etcd, List<String> first, List<String> more) {
        Set<String> expected = new TreeSet<>(first);
        expected.addAll(more);
        assertEquals(3, nodes.members(etcd).size());
        for (Member member : nodes.members(etcd)) {
            assertEquals(expected, new TreeSet<>(member.disk().keys()), etcd + " " + calls());
            assertTrue(
                    SimulatedNodes.ETCDS.stream()
                            .noneMatch(any -> member.host().pod(any).isStopped),
                    calls());
        }
        assertEquals(Set.of(), stoppedApiServers());
    }

    void assertNoKeyLost(String etcd) {
        assertKeys(etcd, ALL_KEYS, nodes.quorum(etcd).writes());
    }
}
