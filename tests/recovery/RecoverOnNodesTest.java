package recovery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import support.EtcdManagers;
import support.Harness;
import support.Processes;

import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Runs recover as a process against nodes with the real etcd-manager, and prints its output. */
class RecoverOnNodesTest extends OnNodesFixture {
    @Test
    void an_older_etcd_manager_gets_back_a_member_on_a_blank_volume_and_then_a_whole_node()
            throws Exception {
        start("three-masters", EtcdManagers.WITHOUT_REPLACEMENT);
        cause(
                "lose c && blank_volume c && wait_until 300 on_node $(nodes eu-central-1c) 'empty_volumes | grep .'");
        recover("--yes").mustEnd("done", 0);
        assertRecovered(ALL_KEYS);

        cause("lose_both b");
        recover("--yes").mustEnd("done", 0);
        assertRecovered(ALL_KEYS);
    }

    @Test
    void a_single_node_is_restored_for_a_lost_volume_but_not_for_an_expired_certificate()
            throws Exception {
        start("single-master");
        shell("reissue_client_certificate $(nodes) -1");
        Harness.Ran expired = recover("--yes").mustEnd("refused", 20);
        assertTrue(expired.refusals().contains("CHECK_FAILED etcdctl"), expired.shown());

        cause("lose a");
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertFalse(ran.json().at("/recovery/revision_goes_back").asBoolean(), ran.shown());
        assertTrue(revision() > 1_000_000, "the revision is bumped");
        assertRecovered("/early");
    }

    /** kops update has replaced the two lost volumes with blank ones. */
    @Test
    void it_continues_after_being_killed_at_each_step() throws Exception {
        start("three-masters");
        cause(
                """
                lose b c && blank_volume b && blank_volume c
                are_attached() { [ "$(attached_volumes $(nodes) | wc -l)" = 3 ]; }
                wait_until 300 are_attached
                """);
        Set<String> begun = new HashSet<>();
        int kills = 0;
        Processes.Started run = launch("--yes");
        while (!run.process().waitFor(50, TimeUnit.MILLISECONDS)) {
            if (begun.addAll(steps(run))) {
                List<ProcessHandle> children = run.process().descendants().toList();
                run.process().destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
                System.err.println(run.end().err() + "[killed]");
                kills++;
                run = launch("--yes");
            }
        }
        ended(run).mustEnd("done", 0);
        assertTrue(kills >= 7, "killed at " + begun);
        assertRecovered(ALL_KEYS);
    }

    private static List<String> steps(Processes.Started run) throws Exception {
        return Files.readAllLines(run.err()).stream()
                .filter(line -> line.startsWith("Step "))
                .map(line -> line.replaceFirst("Step .*?]", ""))
                .toList();
    }
}
