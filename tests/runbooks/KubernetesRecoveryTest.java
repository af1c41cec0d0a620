package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdManagers;
import etcd.EtcdProgram;

import node.PracticeCluster;
import node.RealServices;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import practice.CommandRunner;
import practice.PracticeFixture;
import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Checkout;
import support.Processes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The main job on real programs: three kubelets run etcd-manager, etcd and kube-apiserver as static
 * pods. Two volumes are lost, and recover or the blocks of quorum-lost bring them back. Only AWS,
 * ssh and the kops CLI are simulated. The transcript is printed.
 */
@Tag("alone")
class KubernetesRecoveryTest {
    private static final int IN_THE_SET = 50;
    private static final int IN_ALL = 100;

    private static final List<String> HELPERS =
            List.of(
                    ". runbooks/commands.sh && . tests/rehearsal/incidents/.incident",
                    """
                    api_is_ready() {
                        for node in $(nodes); do
                            on_node $node kubectl get --raw /readyz && echo " from $node" || return
                        done
                    }\
                    """,
                    """
                    create() {
                        on_node $(nodes eu-central-1a) "for n in \\$(seq $1 $2); do
                            kubectl create configmap map-\\$n --from-literal=value=v\\$n -o name || exit
                        done" | wc -l
                    }\
                    """,
                    "api() { on_node $(nodes eu-central-1a) kubectl \"$@\"; }",
                    "maps() { api get configmaps -o name | xargs; }",
                    "MAPS=/api/v1/namespaces/default/configmaps",
                    "version_of_maps() { api get --raw $MAPS | jq -r .metadata.resourceVersion; }",
                    """
                    watch_from() {
                        api get --raw "'$MAPS?watch=1&timeoutSeconds=10&resourceVersion=$1'"
                    }\
                    """,
                    """
                    go_back() {
                        plan=$(./jbang recover --to $1 | jq -r .plan_id) &&
                            ./jbang recover --to $1 --yes --plan $plan -o table
                    }\
                    """);

    @TempDir private Path folder;
    private Map<String, String> environment = Map.of();

    @Test
    void every_ConfigMap_survives_the_manual_procedure() throws Throwable {
        loseTwoVolumesAnd(this::followTheRunbook);
    }

    /** The API servers must be ready as soon as recover exits. */
    @Test
    void every_ConfigMap_survives_recover() throws Throwable {
        loseTwoVolumesAnd(() -> typed("recover", "./jbang recover --yes -o table", "api_is_ready"));
    }

    /** A controller that resumes its watch must be told to list again. */
    @Test
    void after_going_back_a_watch_from_before_is_too_old() throws Throwable {
        withKubernetes(
                () -> {
                    List<List<String>> answers =
                            typed(
                                    "going-back",
                                    "wait_until 600 api_is_ready",
                                    "create 1 2 && ./jbang snapshot-all --quiet -o line --set one",
                                    "create 3 4 && seen=$(version_of_maps)",
                                    "go_back one && watch_from $seen",
                                    "maps",
                                    "./jbang verify-snapshots --start -o line",
                                    "seen=$(version_of_maps) && go_back one && watch_from $seen",
                                    "[ $(version_of_maps) -gt $seen ] && maps");
                    assertTrue(answers.get(3).toString().contains("too old resource version"));
                    assertEquals(List.of("configmap/map-1 configmap/map-2"), answers.get(4));
                    assertTrue(answers.get(6).toString().contains("too old resource version"));
                    assertEquals(answers.get(4), answers.get(7));
                });
    }

    @Test
    void a_restore_is_healthy_and_a_reset_is_undone_after_an_API_server_has_written()
            throws Throwable {
        String restore =
                """
     restore_newest() {
         KOPS_STATE_STORE=s3://my-kops-state store_backup a && before=$(statuses $(nodes) | jq -c 'map(.header.cluster_id)') &&
             etcd-manager-ctl-20260707 --backup-store=$store restore-backup $name && reload_managers $(nodes) &&
             wait_until 600 is_restored $store "$before" $(nodes)
     }\
     """;
        withKubernetes(
                () -> {
                    List<List<String>> answers =
                            typed(
                                    "reset",
                                    restore,
                                    "wait_until 600 api_is_ready",
                                    "create 1 2 && restore_newest && on_nodes 'ls -d /mnt/*/data-trashcan/*' $(nodes)",
                                    "restart_api_servers $(nodes) && wait_until 300 api_is_ready && ./jbang snapshot-all --quiet -o line",
                                    "./jbang recover | jq -r '.outcome, (.planned_steps | length)'",
                                    "create 3 4 && uid=$(api get namespace kube-system -o jsonpath={.metadata.uid})",
                                    "reset_main && restart_api_servers $(nodes) && wait_until 300 api_is_ready",
                                    "wait_until 60 api create configmap new && [ $(maps) = configmap/new ]",
                                    "! ./jbang recover -o table --report $EVIDENCE/plan.json",
                                    "./jbang recover -o table --yes --plan $(jq -r .plan_id $EVIDENCE/plan.json)",
                                    "[ $(api get namespace kube-system -o jsonpath={.metadata.uid}) = $uid ] && maps",
                                    "./jbang recover -o line");
                    assertTrue(
                            answers.get(4).containsAll(List.of("healthy", "0")),
                            answers.get(4).toString());
                    assertTrue(
                            answers.get(8).toString().matches(".*CLUSTER_RESET.*has accepted.*"),
                            answers.get(8).toString());
                    assertEquals(
                            List.of(
                                    "configmap/map-1 configmap/map-2 configmap/map-3 configmap/map-4"),
                            answers.get(10));
                });
    }

    @Test
    void a_worker_that_joined_after_the_recovery_point_is_named_and_comes_back() throws Throwable {
        String join =
                """
                join_worker() {
                    run_instance $1 "$(printf '%s\\n' "KubernetesCluster $KOPS_CLUSTER_NAME" 'k8s.io/role/node 1' | as_tag_parameters)"
                    WORKER=$(aws ec2 describe-instances --output text --query 'Reservations[].Instances[].InstanceId' \\
                        --filters Name=tag-key,Values=k8s.io/role/node Name=availability-zone,Values=$1)
                    server="https://$(addresses $(nodes eu-central-1a))\\\\n    tls-server-name: 127.0.0.1"
                    wait_until 300 on_node $WORKER systemctl is-active kubelet && NAME=$(on_node $WORKER uname -n) &&
                        on_node $WORKER "sed -i 's|https://.*|$server|' /root/.kube/config && systemctl restart kubelet" &&
                        wait_until 300 api get node $NAME
                }\
                """;
        withKubernetes(
                () ->
                        typed(
                                "worker",
                                join,
                                "wait_until 600 api_is_ready",
                                "join_worker eu-central-1a && EARLIER=$WORKER",
                                "./jbang snapshot-all --quiet -o line --set one",
                                "join_worker eu-central-1b",
                                "result=$(go_back one) && echo \"$result\"",
                                "wait_until 120 on_node $WORKER \"grep -q 'Error updating node status.*not found' /var/log/kubelet.log\"",
                                "! wait_until 30 api get node $NAME",
                                "! echo \"$result\" | grep $EARLIER",
                                "advice=$(echo \"$result\" | grep \"commands.sh .*$WORKER\") && sh -c \"$advice\"",
                                "wait_until 120 api get node $NAME",
                                "[ $(api get nodes -o name | wc -l) = 5 ]"));
    }

    private void loseTwoVolumesAnd(Executable recovery) throws Throwable {
        withKubernetes(
                () -> {
                    loseQuorum();
                    recovery.execute();
                    readEverythingBack();
                });
    }

    private void withKubernetes(Executable test) throws Throwable {
        Path manager = EtcdManagers.needs(EtcdManagers.NEWEST);
        assumeTrue(RealServices.lacks().isEmpty(), RealServices.lacks());
        assumeTrue(
                EtcdProgram.installed().stream().anyMatch(e -> e.minor().matches("3\\.[56]")),
                "etcd 3.5 or 3.6 is not on the PATH");
        for (String tool : List.of("aws", "jq", "curl")) {
            assumeTrue(PracticeFixture.isInstalled(tool), tool + " is not installed");
        }
        // A first build would start a process in the background, and print into the transcript.
        Processes.run(Checkout.root(), "./jbang", "verify-quorum-volumes", "--version");
        MachineState before = MachineState.now();
        World world = Worlds.named("three-masters");
        Settings settings = Settings.defaults().snapshotTakes(Duration.ofSeconds(1));
        try (PracticeCluster cluster =
                PracticeCluster.withKubernetes(world, settings, manager, System.err::println)) {
            assertTrue(cluster.nodes().areReal(), cluster.nodes().manager());
            environment =
                    new CommandRunner(cluster.cloud(), world, cluster.environment(Worlds.CLUSTER))
                            .settings();
            test.execute();
            RunbookTest.checkApi(environment, folder);
        }
        before.assertNothingAdded();
    }

    private void loseQuorum() throws Exception {
        List<List<String>> answers =
                typed(
                        "incident",
                        "wait_until 600 api_is_ready",
                        "create 1 " + IN_THE_SET,
                        "./jbang snapshot-all --quiet -o line --set night-1",
                        "create " + (IN_THE_SET + 1) + " " + IN_ALL,
                        "lose b c",
                        "wait_until 300 check_access $(nodes)",
                        "! on_node $(nodes eu-central-1a) kubectl --request-timeout 5s"
                                + " create configmap no-quorum --dry-run=server",
                        "! api_servers_ready $(nodes eu-central-1a)");
        assertTrue(
                answers.get(7).toString().contains("Failed checks: etcd"),
                answers.get(7).toString());
        assertEquals(List.of("" + IN_THE_SET), answers.get(1));
        assertEquals(List.of("" + (IN_ALL - IN_THE_SET)), answers.get(3));
    }

    /** The runbook's output is from another scenario, so only the exit codes are compared. */
    private void followTheRunbook() throws Exception {
        RunbookPage.Part page = RunbookPage.read("runbooks/manual-restore.md").parts().get(0);
        List<String> commands = page.commands().stream().map(RunbookPage.Command::text).toList();
        Path session = Files.createDirectory(folder.resolve("runbook"));
        List<List<String>> answers = RunbookShell.paste(commands, environment, session).answers();
        print(commands, answers);
        int next = 0;
        for (RunbookPage.Block block : page.blocks()) {
            List<String> output = new ArrayList<>();
            answers.subList(next, next + block.commands().size()).forEach(output::addAll);
            next += block.commands().size();
            assertEquals(
                    block.failures(),
                    RunbookShell.failures(output),
                    block.text() + "\n" + String.join("\n", output));
        }
    }

    private void readEverythingBack() throws Exception {
        String list =
                "on_node $(nodes eu-central-1%s) kubectl get configmaps -o json | jq -r '.items[] |"
                        + " .metadata.name + \"=\" + .data.value' | sort -V | xargs";
        List<List<String>> answers =
                typed(
                        "check",
                        "wait_until 300 api_is_ready",
                        list.formatted("a"),
                        list.formatted("b"),
                        list.formatted("c"),
                        "create 0 0");
        List<String> expected =
                IntStream.rangeClosed(1, IN_ALL).mapToObj(n -> "map-" + n + "=v" + n).toList();
        for (List<String> ofOneServer : answers.subList(1, 4)) {
            assertEquals(List.of(String.join(" ", expected)), ofOneServer);
        }
        assertEquals(List.of("1"), answers.get(4), "the cluster accepts writes again");
    }

    /** The output of each command. All of them must succeed. */
    private List<List<String>> typed(String name, String... commands) throws Exception {
        List<String> all = new ArrayList<>(HELPERS);
        all.addAll(List.of(commands));
        Path session = Files.createDirectory(folder.resolve(name));
        List<List<String>> answers = RunbookShell.run(all, environment, session).answers();
        answers = answers.subList(HELPERS.size(), answers.size());
        print(List.of(commands), answers);
        for (List<String> answer : answers) {
            assertEquals(List.of(), RunbookShell.failures(answer), String.join("\n", answer));
        }
        return answers;
    }

    private static void print(List<String> commands, List<List<String>> answers) {
        for (int n = 0; n < answers.size(); n++) {
            System.err.println("$ " + commands.get(n));
            answers.get(n).forEach(System.err::println);
        }
    }
}
