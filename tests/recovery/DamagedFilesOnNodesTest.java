package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import node.EtcdClient;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Worlds;

import support.EtcdManagers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The outages of {@link DamagedFilesTest} with the real etcd-manager. SEEDS_ON_NODES=1,2 selects
 * other seeds.
 */
class DamagedFilesOnNodesTest extends OnNodesFixture {
    /** etcd-manager clears the field new_cluster once it has formed the cluster. */
    private static final String AS_FORMED = "tail -c +3 state >formed && mv formed state\n";

    private static final String HAS_SETTLED =
            "answers_read || [ ! -s /mnt/master-%s/state ] || latest_start | grep -qE \"process exited|error running|error parsing\""
                    + " || [ \"$(ps -o etimes= -p $(etcd_process))\" -gt 15 ]";

    static IntStream seeds() {
        return Seeds.of("SEEDS_ON_NODES", "27");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void one_confirmation_brings_back_the_newest_data(int number) throws Exception {
        DamageSeed seed = DamageSeed.of(number).withBackup();
        startWithoutSnapshots(
                seed.world(), EtcdManagers.NEWEST, List.of("3.5", "3.6", "3.7").get(number % 3));
        Map<String, Clients> clients = new HashMap<>();
        Map<String, Integer> backedUp = new HashMap<>();
        for (String etcd : seed.etcds()) {
            shell("write_for_an_hour " + etcd);
            clients.put(etcd, new Clients());
            clients.get(etcd).write(members(etcd).get(0), 130);
            backedUp.put(etcd, clients.get(etcd).written());
            shell(
                    "ETCD="
                            + etcd
                            + "; on_nodes \"sed -i -e '/ETCD_SNAPSHOT_COUNT/,+1d'"
                            + " -e '/^    env:/a\\    - name: ETCD_SNAPSHOT_COUNT\\n      value: 50' \\$MANIFESTS/etcd-$ETCD*.manifest\" $(nodes)");
            backUp(etcd, "$(nodes)");
            clients.get(etcd).write(members(etcd).get(0), 130);
            for (EtcdClient member : members(etcd)) {
                assertEquals(clients.get(etcd).written(), clients.get(etcd).servedBy(member));
                member.commit();
            }
        }
        for (String etcd : seed.etcds()) {
            damage(etcd, seed);
        }
        Session session = new Session(this::recover);
        Session.assertNoError(session.follow());
        assertTrue(
                session.confirmations <= 1 && !session.hasNamed("CAUSE_UNKNOWN"),
                seed + "\n" + session);
        for (String etcd : seed.etcds()) {
            int least =
                    seed.keepsAllWrites(etcd) ? clients.get(etcd).written() : backedUp.get(etcd);
            for (EtcdClient member : members(etcd)) {
                assertTrue(clients.get(etcd).servedBy(member) >= least, seed + "\n" + session);
            }
        }
        System.err.println(seed + ": confirmations: " + session.confirmations);
    }

    private List<EtcdClient> members(String etcd) {
        return Stream.of(
                        env.get(
                                        etcd.equals("main")
                                                ? "ETCDCTL_ENDPOINTS"
                                                : "PRACTICE_EVENTS_ENDPOINTS")
                                .split(","))
                .map(url -> new EtcdClient(url, Duration.ofMinutes(1)))
                .toList();
    }

    private void damage(String etcd, DamageSeed seed) throws Exception {
        List<String> stopped = new ArrayList<>(seed.members());
        stopped.removeIf(member -> !seed.isPowerLoss() && seed.of(etcd, member).isEmpty());
        String nodes =
                stopped.stream()
                        .map(member -> Worlds.instanceId(Worlds.CLUSTER, member))
                        .collect(Collectors.joining(" "));
        shell("ETCD=" + etcd + " pause_etcd " + nodes);
        for (String member : stopped) {
            StringBuilder script =
                    new StringBuilder(
                            "cd /mnt/master-"
                                    + Worlds.volumeId(Worlds.CLUSTER, etcd, member)
                                    + " && "
                                    + AS_FORMED);
            seed.of(etcd, member).forEach(mishap -> script.append(mishap.script()));
            Path file = Files.writeString(folder.resolve("damage.sh"), script);
            shell(
                    "on_node %s \"$(cat '%s')\""
                            .formatted(Worlds.instanceId(Worlds.CLUSTER, member), file));
        }
        // An etcd-manager that cannot read its state file does not stay up.
        shell(
                "ETCD="
                        + etcd
                        + " on_nodes 'without_kubelet move_manifests \"\" $ASIDE $MANIFESTS' "
                        + nodes);
        for (String member : stopped) {
            shell(
                    "ETCD=%s wait_until 300 on_node %s '%s'"
                            .formatted(
                                    etcd,
                                    Worlds.instanceId(Worlds.CLUSTER, member),
                                    HAS_SETTLED.formatted(
                                            Worlds.volumeId(Worlds.CLUSTER, etcd, member))));
        }
    }
}
