package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Worlds;

import recovery.Combination.Condition;
import recovery.Combination.Damage;

import support.EtcdManagers;
import support.Harness;

import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Combinations of faults with the real etcd-manager. Each must end as it does in the model. */
class CombinationsOnNodesTest extends OnNodesFixture implements Operator.Cluster {
    private Combination faults;

    /** COMBINATIONS=REGEX adds a seeded sample, and selects among all of these. */
    static Stream<Combination> combinations() {
        Stream<String> chosen =
                Stream.of(
                        // The absent member is ahead, and returns afterwards as the leader of the
                        // etcd-managers.
                        "NO_NODE NO_VOLUME BEHIND set=MISSING backup=MISSING damage=BOTH",
                        "DAMAGED DAMAGED BEHIND set=MISSING backup=OLDER damage=DATABASE",
                        "DAMAGED set=MISSING backup=OLDER damage=WAL");
        String wanted = System.getenv("COMBINATIONS");
        if (wanted == null) {
            return chosen.map(Combination::parse);
        }
        return Stream.concat(chosen.map(Combination::parse), Combination.sample(3, 8, 70).stream())
                .filter(each -> each.toString().matches(wanted));
    }

    @ParameterizedTest
    @MethodSource("combinations")
    void the_real_programs_agree_with_the_model(Combination combination) throws Exception {
        faults = combination;
        startWithoutSnapshots(faults.world(), EtcdManagers.NEWEST, "3.5");
        writeKeys();
        breakMembers();
        Operator.Result result = new Operator(faults, this).recoverAndJudge();
        System.err.println(faults + ": " + result);
        try (ModelOutage model =
                new ModelOutage(faults, Files.createDirectory(folder.resolve("model")))) {
            assertEquals(new Operator(faults, model).recoverAndJudge(), result);
        }
    }

    private void writeKeys() throws Exception {
        String writer =
                faults.names().stream()
                        .filter(name -> faults.of(name) != Condition.BEHIND)
                        .findFirst()
                        .orElseThrow();
        String node = Worlds.instanceId(Worlds.CLUSTER, writer);
        String etcdctl = "wait_until 60 on_node " + node + " etcdctl ";
        shell(
                etcdctl
                        + "put "
                        + Combination.FOREIGN_KEY
                        + " v && fetch_database $EVIDENCE/foreign "
                        + node);
        shell(etcdctl + "del " + Combination.FOREIGN_KEY);
        forEach("stage_foreign @ $EVIDENCE/foreign", Condition.FOREIGN);
        for (int count = 1; count <= Combination.ALL; count++) {
            shell(etcdctl + "put /k/" + count + " v");
            if (count == faults.keysInBackup()) {
                shell("store_backup " + writer);
            }
            if (count == faults.keysInSet()) {
                takeSet("night-1");
            }
            if (count == Combination.BEHIND) {
                forEach(
                        "wait_until 60 same_data $(nodes) && pause_etcd $(holder @)",
                        Condition.BEHIND);
            }
            if (count == Combination.ALL - 1) {
                shell("write_for_an_hour");
            }
        }
    }

    private void breakMembers() throws Exception {
        shell("pause_etcd $(nodes) && on_nodes sync $(nodes)");
        shell(
                "aws s3 rm --recursive $KOPS_STATE_STORE/$KOPS_CLUSTER_NAME/backups/etcd/main --exclude 'control/*' --exclude '*-000999/*'");
        if (faults.damage() != Damage.WAL) {
            forEach("corrupt @", Condition.DAMAGED);
        }
        if (faults.damage() != Damage.DATABASE) {
            forEach(
                    "damage_wal @ " + (faults.damage() == Damage.WAL ? "/k/6" : "/early"),
                    Condition.DAMAGED);
        }
        forEach("make_foreign @", Condition.FOREIGN);
        forEach("lose @", Condition.NO_VOLUME, Condition.BLANK);
        forEach("blank_volume @", Condition.BLANK);
        forEach("terminate_node eu-central-1@", Condition.NO_NODE, Condition.LATE_NODE);
        failLaunchesIn(
                faults.names(Condition.NO_NODE).stream()
                        .map(name -> Worlds.REGION + name)
                        .collect(Collectors.toSet()));
        shell(
                "[ -z \"$(nodes)\" ] || { wait_until 300 nodes_have_booted && start_etcd $(nodes) && start_api_servers $(nodes); }");
        forEach("wait_until 300 have_mounted $(nodes eu-central-1@)", Condition.BLANK);
        forEach(
                "wait_until 300 on_node $(holder @) 'latest_start | grep -q process.exited'",
                Condition.DAMAGED);
        forEach("fail_volumes " + faults.failure() + " main @", Condition.FAILED);
        if (faults.members().size() - faults.count(Condition.NO_NODE, Condition.LATE_NODE)
                >= faults.quorum()) {
            shell("ETCD=events wait_until 300 same_data $(nodes)");
        }
        if (faults.count(Condition.CURRENT, Condition.BEHIND) >= faults.quorum()) {
            shell("wait_for_leader $(nodes)");
        }
    }

    private void forEach(String command, Condition... conditions) throws Exception {
        for (String member : faults.names(conditions)) {
            shell(command.replace("@", member));
        }
    }

    @Override
    public Harness.Ran recover(String... options) throws Exception {
        return super.recover(options);
    }

    @Override
    public List<String> keys() throws Exception {
        shell("on_any_node etcdctl put /probe v");
        assertEquals("", shell("on_nodes 'on_existing echo /mnt/*/data-trashcan/*' $(nodes)"));
        return List.of(shell("on_any_node etcdctl get --prefix --keys-only /k/").split("\\s+"));
    }

    @Override
    public long readyApiServers() throws Exception {
        return shell("on_nodes 'api_ready && answers_read' $(nodes) || :").lines().count();
    }

    /** Waits until the returned etcd-manager has had several rounds in which it could do harm. */
    @Override
    public void returnNodes() throws Exception {
        failLaunchesIn(Set.of());
        forEach("start_nodes eu-central-1@", Condition.NO_NODE);
        forEach(
                "wait_until 300 on_node $(nodes eu-central-1@) '[ $(grep -c \"starting controller iteration\" $(log_file)) -ge 5 ]'",
                Condition.NO_NODE);
    }

    @Override
    public boolean enableIo(Harness.Ran ran) throws Exception {
        List<String> commands =
                ran.next().stream().filter(line -> line.contains("enable-volume-io")).toList();
        for (String command : commands) {
            shell(command);
        }
        return !commands.isEmpty();
    }
}
