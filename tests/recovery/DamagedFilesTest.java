package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import disk.NoDisks;

import etcd.EtcdProgram;

import node.EtcdClient;

import nodes.EtcdData;
import nodes.LocalEtcd;
import nodes.LocalMember;
import nodes.LocalNodes;
import nodes.SimulatedNodes;
import nodes.Volumes;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Await;
import support.Harness;
import support.Processes;
import support.RestoreFixture;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Any file or folder of any members is damaged, under a real etcd. SEEDS=FIRST-LAST runs other
 * outages than the sample.
 */
@Execution(ExecutionMode.CONCURRENT)
class DamagedFilesTest {
    private static final Map<String, Integer> OUTCOMES = new ConcurrentSkipListMap<>();
    private static final Map<String, Past> PASTS = new HashMap<>();

    @TempDir static Path shared;

    /** The paths of sockets must be short. */
    @TempDir Path folder;

    /** The files of a cluster that clients have used, and its backup from halfway. */
    private record Past(Path volumes, Clients clients, World.StoredObject[] backup, int backedUp) {}

    private final Map<LocalEtcd, Past> etcds = new LinkedHashMap<>();
    private RestoreFixture account;
    private SimulatedNodes simulated;
    private Session session;

    static IntStream sample() {
        return IntStream.of(1);
    }

    static IntStream more() {
        return Seeds.of("SEEDS", "2-6,79,126");
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("sample")
    void a_sample_ends_in_the_newest_data_a_question_or_what_is_missing(int seed) throws Exception {
        check(DamageSeed.of(seed));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("more")
    void every_seed_ends_in_the_newest_data_a_question_or_what_is_missing(int seed)
            throws Exception {
        check(DamageSeed.of(seed));
    }

    @Tag("slow")
    @Test
    void a_member_that_is_killed_for_memory_is_not_replaced() throws Exception {
        start(new DamageSeed(0, List.of("a", "b", "c"), List.of("main"), true, true, List.of()));
        LocalEtcd main = etcds.keySet().iterator().next();
        main.members.get(2).lacksMemory = true;
        main.settle();
        Harness.Ran ran = session.follow().mustEnd("degraded", 21);
        assertEquals(List.of("OUT_OF_MEMORY"), ran.texts("causes", "code"));
        assertEquals(0, session.confirmations);
        assertEquals(
                Set.of("data", "pki", "state"),
                Set.of(main.members.get(2).volume.toFile().list()),
                "the trial leaves nothing");
    }

    private void check(DamageSeed seed) throws Exception {
        start(seed);
        for (LocalEtcd etcd : etcds.keySet()) {
            damage(etcd, seed);
        }
        try {
            Harness.Ran last = session.follow();
            String outcome =
                    last.errors().contains("MEMBERS_DISAGREE")
                            ? "asks which member is right, then " + judge(seed, answer(seed, last))
                            : judge(seed, last);
            OUTCOMES.merge(outcome, 1, Integer::sum);
            System.err.println(seed + ": " + outcome + ", confirmations: " + session.confirmations);
            if (session.confirmations > 1) {
                System.err.println(session);
            }
        } catch (AssertionError wrong) {
            throw new AssertionError(
                    seed
                            + ", etcd "
                            + programOf(seed).version()
                            + ": "
                            + wrong.getMessage()
                            + "\n"
                            + session,
                    wrong);
        }
    }

    private static void damage(LocalEtcd etcd, DamageSeed seed) throws Exception {
        if (!seed.isPowerLoss()) {
            etcd.settle();
        }
        for (LocalMember member : etcd.members) {
            for (Mishap mishap : seed.of(etcd.name, member.name)) {
                member.kill();
                Processes.Ended ended = Processes.run(member.volume, "sh", "-c", mishap.script());
                assertEquals(0, ended.code(), ended.err());
            }
        }
        etcd.settle();
    }

    /** The operator knows whose database was not hit. */
    private Harness.Ran answer(DamageSeed seed, Harness.Ran question) throws Exception {
        for (String etcd : seed.etcds()) {
            for (String member : seed.members()) {
                String volume = Worlds.volumeId(Worlds.CLUSTER, etcd, member);
                if (question.next().toString().contains("--to " + volume)
                        && seed.of(etcd, member).stream().noneMatch(Mishap::hitsDatabase)) {
                    return session.follow("--to", volume);
                }
            }
        }
        throw new AssertionError("it offers no member with an intact database");
    }

    private String judge(DamageSeed seed, Harness.Ran last) throws Exception {
        assertFalse(session.hasNamed("CAUSE_UNKNOWN"), "the cause is named");
        assertTrue(simulated.waits.longest() <= 120, "no wait is in vain");

        if (last.warnings().contains("NO_READABLE_COPY")) {
            assertFalse(
                    seed.hasBackup() || seed.etcds().stream().allMatch(seed::keepsAllWrites),
                    "a copy exists");
            return "says that no copy is left";
        }
        Session.assertNoError(last);
        assertEquals(
                Set.of(false),
                simulated.hosts().stream()
                        .map(host -> host.isApiStopped)
                        .collect(Collectors.toSet()),
                "stopped API servers");
        boolean hasAllWrites = true;
        for (LocalEtcd etcd : etcds.keySet()) {
            Past past = etcds.get(etcd);
            int least =
                    seed.keepsAllWrites(etcd.name)
                            ? past.clients.written()
                            : seed.hasBackup() ? past.backedUp : 0;
            for (LocalMember member : etcd.members) {
                Await.until("member " + member.name, member::serves);
                int served = past.clients.servedBy(member.client);
                assertTrue(
                        served >= least,
                        "%s serves state %d, and %d exists".formatted(member.name, served, least));
                hasAllWrites &= served == past.clients.written();
            }
        }
        if (session.confirmations == 0) {
            return "etcd serves by itself";
        }
        return hasAllWrites
                ? "recovered with every write"
                : "recovered with the newest data that is left";
    }

    /** The seeds take the installed lines of etcd in turn. */
    private static EtcdProgram programOf(DamageSeed seed) {
        Map<String, EtcdProgram> lines = new TreeMap<>();
        EtcdProgram.installed().forEach(etcd -> lines.put(etcd.minor(), etcd));
        assumeFalse(lines.isEmpty(), "etcd is not on the PATH");
        return List.copyOf(lines.values()).get(seed.number() % lines.size());
    }

    private void start(DamageSeed seed) throws Exception {
        EtcdProgram program = programOf(seed);
        World world =
                StateStore.withoutBackups(
                        RecoverFixture.withFullSpec(Worlds.named(seed.world()), ""),
                        program.version());
        for (String etcd : seed.etcds()) {
            Past past = pastOf(etcd, seed.members(), program);
            Path own = folder.resolve(etcd.substring(0, 1));
            assertEquals(
                    0,
                    Processes.run(
                                    folder,
                                    "cp",
                                    "-R",
                                    "--sparse=always",
                                    past.volumes.toString(),
                                    own.toString())
                            .code());
            etcds.put(new LocalEtcd(etcd, seed.members(), program, own), past);
            world = seed.hasBackup() ? world.plus(past.backup) : world;
        }
        Volumes volumes = new Volumes();
        account =
                RestoreFixture.start(
                        world,
                        RestoreFixture.quick().disks(volumes.readFrom(NoDisks.unreadable())));
        simulated = new SimulatedNodes(account, volumes);
        for (String etcd : SimulatedNodes.ETCDS) {
            for (String member : seed.members()) {
                volumes.put(
                        Worlds.volumeId(Worlds.CLUSTER, etcd, member),
                        new EtcdData(etcd, "old", member, seed.members(), List.of("/key")));
            }
        }
        LocalNodes nodes = new LocalNodes(simulated, account.cloud(), List.copyOf(etcds.keySet()));
        Map<String, String> variables =
                Map.of("KOPS_CLUSTER_NAME", Worlds.CLUSTER, "HOME", folder.toString());
        session =
                new Session(
                        options ->
                                Harness.in(account.cloud())
                                        .with(variables)
                                        .recover(nodes, options));
    }

    private static synchronized Past pastOf(String name, List<String> members, EtcdProgram program)
            throws Exception {
        String key = name.substring(0, 1) + members.size() + program.minor();
        if (!PASTS.containsKey(key)) {
            try (LocalEtcd etcd = new LocalEtcd(name, members, program, shared.resolve(key))) {
                etcd.form();
                Clients clients = new Clients();
                EtcdClient first = etcd.members.get(0).client;
                clients.write(first, 130);
                World.StoredObject[] backup = etcd.backup(ModelOutage.BEGUN);
                int backedUp = clients.written();
                clients.write(first, 130);
                for (LocalMember member : etcd.members) {
                    assertEquals(clients.written(), clients.servedBy(member.client));
                    member.client.commit();
                }
                PASTS.put(key, new Past(shared.resolve(key), clients, backup, backedUp));
            }
            // Reading 64 MB of preallocated zeros would take most of each seed's time.
            Processes.run(
                    shared.resolve(key),
                    "sh",
                    "-c",
                    "truncate -s 1M */data/*/member/wal/*.wal && rm -f */data/*/member/wal/*.tmp *.log");
        }
        return PASTS.get(key);
    }

    @AfterEach
    void close() throws IOException {
        for (LocalEtcd etcd : etcds.keySet()) {
            etcd.close();
        }
        if (account != null) {
            account.close();
        }
    }

    @AfterAll
    static void printOutcomes() {
        OUTCOMES.forEach((outcome, count) -> System.err.println(outcome + ": " + count));
    }
}
