package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import node.PracticeCluster;

import org.junit.jupiter.api.Test;

import support.EtcdManagers;
import support.Harness;
import support.Processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** recover without a snapshot set, and recover --to, with the real etcd-manager. */
class RebuildOnNodesTest extends OnNodesFixture {
    private static final String WAIT_FOR_MOUNTS = "wait_until 300 have_mounted $(nodes)";

    @Test
    void a_quorum_is_rebuilt_around_one_survivor() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.NEWEST, "3.6");
        putAnHourLater("/late");
        String lease = shell("on_any_node etcdctl lease grant 3600").split(" ")[1];
        long before = revision();
        cause("lose b c");
        Harness.Ran ran = confirm().mustEnd("done", 0);
        assertEquals(List.of("member_files"), ran.texts("rebuilds", "from"));
        assertRecovered(ALL_KEYS);
        assertTrue(revision() > before + 1_000_000, "the revision is bumped");
        assertTrue(shell("on_any_node etcdctl lease list").contains(lease));
        assertAccepted();
    }

    @Test
    void a_survivor_that_answers_nobody_fills_mounted_blank_volumes() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.WITHOUT_REPLACEMENT, "3.5");
        putAnHourLater("/late");
        cause("lose b c && blank_volume b && blank_volume c && " + WAIT_FOR_MOUNTS);
        shell("on_node $(nodes eu-central-1a) 'restart_here etcd && within 60 find_etcd'");
        Harness.Ran plan = recover().mustEnd("planned", 0);
        assertTrue(plan.out().contains("no_answer"), plan.shown());
        recover("--yes", "--plan", plan.planId()).mustEnd("done", 0);
        assertRecovered(ALL_KEYS);
    }

    @Test
    void of_two_survivors_among_five_the_one_that_is_behind_does_not_win() throws Exception {
        startWithoutSnapshots("five-masters", EtcdManagers.NEWEST, "3.5");
        shell("on_node $(holder a-1) stop_here");
        putAnHourLater("/late");
        cause("lose_member a-2 b-2 c-1 && start_etcd $(holder a-1)");
        Harness.Ran ran = confirm().mustEnd("done", 0);
        assertEquals("[\"b-1\"]", ran.json().at("/recovery/survivors").toString());
        assertRecovered(ALL_KEYS);
    }

    @Test
    void a_lone_snapshot_that_is_newer_than_the_backup_is_restored() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.NEWEST, "3.5");
        putAnHourLater("/late");
        shell(
                """
                on_nodes sync $(nodes) && aws ec2 create-snapshot --volume-id "$(volume_of main b)" \\
                    --tag-specifications "ResourceType=snapshot,Tags=[{Key=Name,Value=b.etcd-main.$KOPS_CLUSTER_NAME}]"
                """);
        cause("lose a b c && blank_volume b && wait_until 300 have_mounted $(nodes eu-central-1b)");
        Harness.Ran ran = confirm().mustEnd("done", 0);
        assertEquals(List.of("snapshot_set"), ran.texts("rebuilds", "from"));
        assertRecovered(ALL_KEYS);
        assertTrue(revision() > 1_000_000, "the revision is bumped");
    }

    @Test
    void only_the_S3_backups_are_left() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.WITHOUT_REPLACEMENT, "3.6");
        putAnHourLater("/late");
        backUp();
        long before = revision();
        cause("lose_both a && lose_both b && lose_both c");
        Harness.Ran ran = confirm().mustEnd("done", 0);
        assertEquals(List.of("s3_backup", "s3_backup"), ran.texts("rebuilds", "from"));
        assertRecovered(ALL_KEYS);
        assertTrue(revision() > before + 1_000_000);
        assertAccepted();
    }

    @Test
    void a_run_that_is_killed_between_two_switches_is_finished_by_the_next() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.NEWEST, "3.6");
        takeSet("night-1");
        putAnHourLater("/late");
        String[] command = confirming("--to", "night-1");
        killAt("etcd main is switched", command);
        String tokens = "for m in a b c; do token_of $m; done | sort -u | wc -l";
        assertEquals("2", shell(tokens), "some members are switched, and some are not");

        // As after a reboot of all nodes: only the two members with the old data accept writes.
        shell("start_quorum $(nodes)");
        assertEquals("2", shell("serving_members | wc -l"));
        killAt("etcd events is switched", command);
        recover(command).mustEnd("done", 0);
        assertKeys("/early", "/early");
    }

    @Test
    void an_S3_backup_has_the_writes_that_the_survivor_missed() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.NEWEST, "3.6");
        shell("pause_etcd $(holder c)");
        putAnHourLater("/late");
        backUp("main", "$(holder a) $(holder b)");
        // An intact WAL could be ahead of the copy, and would then be used instead.
        shell("corrupt a b && damage_wal a /early && damage_wal b /early");
        shell("start_etcd $(holder c)");
        awaitDamage("$(holder a) $(holder b)");
        shell(
                """
                id=$(aws ec2 create-snapshot --volume-id "$(volume_of events a)" --query SnapshotId --output text) &&
                aws ec2 create-tags --resources "$id" --tags "Key=etcd-ops/cluster,Value=$KOPS_CLUSTER_NAME" \\
                    'Key=etcd-ops/etcd,Value=z$(touch /run/tag-has-run)'
                """);
        Harness.Ran ran = recover("--yes", "--plan", recover().planId()).mustEnd("done", 0);
        assertRecovered(ALL_KEYS);
        assertEquals(List.of("s3_backup"), ran.texts("rebuilds", "from"));
        assertTrue(ran.warnings().contains("VALUE_IGNORED"), ran.summary());
        shell("on_nodes '[ ! -e /run/tag-has-run ]' $(nodes)");
    }

    @Test
    void a_bump_keeps_the_writes_of_a_client_that_is_no_API_server() throws Exception {
        start("three-masters");
        cause("lose a b c");
        String onA = "on_node $(nodes eu-central-1a) ";
        shell(
                onA
                        + """
                        '(n=0; while sleep 0.2; do
                            n=$((n + 1)) && etcdctl put /busy-$n v >/dev/null && echo /busy-$n
                        done) >/var/tmp/acknowledged 2>/dev/null </dev/null &'
                        """);
        confirm().mustEnd("done", 0);
        List<String> acknowledged =
                new ArrayList<>(shell(onA + "cat /var/tmp/acknowledged").lines().toList());
        assertFalse(acknowledged.isEmpty());
        acknowledged.removeAll(
                shell("on_any_node etcdctl get --prefix --keys-only /").lines().toList());
        assertEquals(List.of(), acknowledged, "lost keys");
        assertTrue(revision() > 1_000_000, "the revision is bumped");
    }

    private void killAt(String line, String... command) throws Exception {
        Processes.Started run = launch(command);
        assertTrue(
                PracticeCluster.until(
                        Duration.ofMinutes(15), () -> !run.process().isAlive() || said(run, line)));
        List<ProcessHandle> children = run.process().descendants().toList();
        run.process().destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        String progress = run.end().err();
        System.err.println(progress + "[killed]");
        assertTrue(progress.contains(line), progress);
    }

    private static boolean said(Processes.Started run, String line) {
        try {
            return Files.readString(run.err()).contains(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The other commands accept the cluster, also if its volumes were created empty. */
    private void assertAccepted() throws Exception {
        ended(launchScript("VerifyQuorumVolumes")).mustEnd("healthy", 0);
        ended(launchScript("SnapshotAll")).mustEnd("done", 0);
        ended(launchScript("VerifySnapshots", "--start")).mustEnd("fresh", 0);
        String store = env.remove("KOPS_STATE_STORE");
        for (String script : List.of("VerifyQuorumVolumes", "SnapshotAll", "VerifySnapshots")) {
            Harness.Ran ran = ended(launchScript(script));
            System.err.println(script + " without a state store: " + ran.code() + " " + ran.next());
            for (String line : ran.next()) {
                assertFalse(line.matches(".*(restore-volume|--retire|stop_etcd).*"), ran.shown());
            }
        }
        env.put("KOPS_STATE_STORE", store);
    }
}
