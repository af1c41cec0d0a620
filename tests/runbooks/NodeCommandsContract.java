package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The commands of {@code runbooks/on-a-node.sh} on one node. The same tests run against the real
 * kubelet and against the simulated one, which keeps the simulation honest.
 */
abstract class NodeCommandsContract {
    static final String NAME = TestedNode.INSTANCE;
    static final String STOPPED = NAME + " (member a): etcd main and the API server are stopped\n";

    /** The tests ask the node with other means than the commands under test. */
    static final String MAIN_ANSWERS = "curl -sf --max-time 2 http://127.0.0.1:4001/version";

    static final String EVENTS_ANSWERS = MAIN_ANSWERS.replace("4001", "4002");
    static final String MAIN_MANAGER = "pgrep -o -f '^/bin/sh .*--cluster-name=etcd '";
    static final String API_SERVER = "pgrep -x kube-apiserver";

    @TempDir static Path folder;

    /** Set by the subclass, unless its tests are skipped. */
    static TestedNode node;

    @AfterAll
    static void power_off() throws IOException {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    @BeforeEach
    void all_pods_are_running() throws Exception {
        node.await("true");
        node.output("start_here etcd && ETCD=events start_here etcd && start_here kube-apiserver");
        node.await(MAIN_ANSWERS + " && " + EVENTS_ANSWERS);
    }

    static void assertFails(String command, String reason) throws Exception {
        Processes.Ended ended = node.run(command);
        assertEquals(1, ended.code(), ended.out() + ended.err());
        assertEquals("", ended.out());
        assertTrue(ended.err().contains(NAME + ": " + reason), ended.err());
    }

    /** Stops main and starts it again, and checks the node after each command. */
    static void assertStopsAndStarts() throws Exception {
        node.output("etcdctl put before-the-stop kept");
        assertEquals(STOPPED, node.output("stop_here vol-main"));
        for (String trace :
                List.of(
                        MAIN_ANSWERS,
                        MAIN_MANAGER,
                        API_SERVER,
                        "grep -s master-vol-main /proc/[0-9]*/mounts | grep .")) {
            assertNotEquals(0, node.run(trace).code(), trace);
        }
        node.await(EVENTS_ANSWERS);

        String started = node.output("start_here etcd");
        assertTrue(started.endsWith(": etcd-manager for main is running\n"), started);
        node.output(MAIN_MANAGER);
        node.await("etcdctl get before-the-stop | grep kept");
        assertNotEquals(0, node.run(API_SERVER).code(), "the API server stays off");
        node.output("start_here kube-apiserver && " + API_SERVER);
    }

    @Test
    void a_node_with_only_ctr_is_stopped_and_started() throws Exception {
        assertEquals(
                "ctr\n",
                node.output(
                        "for c in ctr crictl docker; do ! command -v $c >/dev/null || echo $c;"
                                + " done"));
        assertStopsAndStarts();
    }

    @Test
    void a_stop_and_a_start_can_be_repeated() throws Exception {
        node.output("stop_here vol-main && stop_here vol-main && start_here etcd");
        node.await(MAIN_ANSWERS);
        String manager = node.output(MAIN_MANAGER);
        node.output("start_here etcd");
        assertEquals(manager, node.output(MAIN_MANAGER), "a running etcd is left alone");
    }

    @Test
    void the_kubelet_ends_no_pod_before_it_has_seen_an_API_server() throws Exception {
        node.output("stop_here && start_here etcd");
        node.await(MAIN_ANSWERS);
        node.output("mv $MANIFESTS/etcd-main* $ASIDE");
        // The restart of another pod shows that the kubelet has gone on working since.
        node.output("end_pods etcd-manager-events");
        node.await(EVENTS_ANSWERS);
        node.output(MAIN_ANSWERS);
    }

    @Test
    void a_copy_of_the_mount_in_the_container_of_events_is_released() throws Exception {
        node.output("ETCD=events restart_here etcd");
        node.output("grep master-vol-main /proc/$(pgrep -n -f cluster-name=etcd-events)/mounts");
        assertStopsAndStarts();
    }

    @Test
    void a_restart_replaces_the_process() throws Exception {
        String manager = node.output(MAIN_MANAGER);
        node.output("restart_here etcd");
        assertNotEquals(manager, node.output(MAIN_MANAGER));

        String server = node.output(API_SERVER);
        Processes.Ended ended = node.shell("restart_api_servers", NAME);
        assertEquals(0, ended.code(), ended.err());
        assertNotEquals(server, node.output(API_SERVER));
    }

    @Test
    void a_stopped_etcd_is_not_started_by_a_restart() throws Exception {
        node.output("stop_here");
        assertFails("restart_here etcd", "etcd-manager for main was stopped");
    }

    @Test
    void nothing_is_reported_as_stopped_while_containerd_is_down() throws Exception {
        node.output("systemctl stop containerd");
        try {
            assertFails("stop_here vol-main", "the container runtime does not respond");
            assertFails("end_pods kube-apiserver", "the container runtime does not respond");
            node.output(MAIN_ANSWERS + " && ls $MANIFESTS/etcd-main* && mountpoint /mnt/*-main");
        } finally {
            node.output("systemctl start containerd");
        }
    }

    @Test
    void a_node_without_a_manifest_is_neither_stopped_nor_started() throws Exception {
        node.output("stop_here && mv $ASIDE/etcd-main* /root");
        try {
            assertFails("stop_here", "no etcd-main manifest");
            assertFails("start_here etcd", "no etcd-main manifest");
        } finally {
            node.output("mv /root/etcd-main* $ASIDE");
        }
    }

    @Test
    void a_volume_that_is_still_in_use_is_reported() throws Exception {
        node.output(
                "unshare -m sh -c 'cd /mnt/master-vol-main && exec sleep 6001' >/dev/null 2>&1 </dev/null & :");
        try {
            assertFails("stop_here vol-main", "vol-main is still mounted by process");
        } finally {
            node.output("pkill -f '^sleep 6001'");
        }
    }

    @Test
    void the_leader_and_the_member_are_named() throws Exception {
        node.await("answers_read && ETCD=events answers_read");
        assertEquals(
                "main has a leader: " + NAME + " (member a) is serving reads\n",
                node.shell("has_leader", NAME).out());
        assertEquals(NAME + " (member a)\n", node.output("ETCD=events node_name"));
    }

    @Test
    void a_copy_of_the_database_is_saved_and_none_stays_on_the_node() throws Exception {
        node.await("etcdctl put /registry/secrets/shop hunter2");
        Processes.Ended ended = node.shell("save_members", NAME);
        assertEquals(0, ended.code(), ended.err());
        try (Stream<Path> copies = Files.list(folder.resolve("evidence"))) {
            Path copy = copies.findFirst().orElseThrow();
            assertTrue(new String(Files.readAllBytes(copy), "ISO-8859-1").contains("hunter2"));
        }
        assertFalse(node.output("ls /var/tmp").contains("etcd."));
    }

    @Test
    void a_backup_needs_the_program_that_restores_its_version() throws Exception {
        node.output(
                "mkdir -p /run/images/opt/etcd-v3.9.1 && cd /run/images/opt/etcd-v3.9.1 && touch"
                        + " etcd etcdctl");
        assertFails("can_restore 3.9", "etcd-manager does not include etcdutl 3.9");
        node.output("touch /run/images/opt/etcd-v3.9.1/etcdutl && can_restore 3.9");
        assertFails("can_restore 3.0", "etcd-manager does not include etcdctl 3.0");
    }

    @Test
    void the_programs_of_an_image_volume_are_found() throws Exception {
        node.output(
                "bin=/run/images/opt/etcd-v3.8.1/usr/local/bin; mkdir -p $bin && touch $bin/etcdutl");
        assertEquals(0, node.run("can_restore 3.8").code());
    }

    @Test
    void main_is_serving_again_when_the_stop_of_events_returns() throws Exception {
        node.output("restart_here etcd");
        node.await("answers_read");
        String manager = node.output(MAIN_MANAGER);
        assertEquals(4, node.run("ETCD=events KEEP_OTHER_ETCDS=yes; stop_here vol-events").code());
        assertEquals(manager, node.output(MAIN_MANAGER));
        node.output("touch /var/tmp/slow-start");
        node.output("(ETCD=events && stop_here vol-events) && answers_read");
        assertNotEquals(manager, node.output(MAIN_MANAGER), "main held a copy of the mount");
    }

    @Test
    void an_API_server_can_be_stopped_alone() throws Exception {
        node.output("stop_api_server && ! " + API_SERVER + " && " + MAIN_ANSWERS);
        assertFails("api_ready", "the API server is not ready. The connection");
    }

    @Test
    void data_is_hashed_at_the_revision_of_the_last_compaction_but_not_before() throws Exception {
        node.await("etcdctl put a 1 && etcdctl put a 2");
        String revision =
                node.output("etcdctl get a -w fields | sed -n 's/^.Revision. : //p'").strip();
        node.output("etcdctl compact --physical " + revision);
        assertTrue(node.output("hash_data " + revision).contains("compact_revision"));
        assertFails("hash_data 1", "cannot hash the data of main");
    }

    @Test
    void an_unused_copy_of_the_mount_is_released_and_its_process_keeps_running() throws Exception {
        node.output("unshare -m sleep 6002 >/dev/null 2>&1 </dev/null & :");
        try {
            assertStopsAndStarts();
        } finally {
            node.output("pkill -f '^sleep 6002'");
        }
    }

    @Test
    void copies_of_a_manifest_are_moved_with_it() throws Exception {
        node.output(
                "cd $MANIFESTS && cp etcd-main* etcd-main.manifest.bak && cp kube-api* 'old api.yaml'");
        try {
            String before = node.output("ls $MANIFESTS");
            assertStopsAndStarts();
            assertEquals(before, node.output("ls $MANIFESTS"));
            node.output("stop_here");
            assertEquals("", node.output("ls $MANIFESTS | sed /^etcd-events/d"));
        } finally {
            node.output("rm /etc/kubernetes/*/*.bak /etc/kubernetes/*/old*");
        }
    }

    @Test
    void a_trashcan_is_known_from_the_unmount_until_the_next_start() throws Exception {
        node.output("mkdir -p /mnt/master-vol-main/data-trashcan/old && : >/var/log/etcd.log");
        node.output("stop_here vol-main && stop_here vol-main");

        String notes = node.output("noted_volumes");

        assertTrue(
                notes.matches("vol-main data-trashcan/old \\d{10} .*\\nvol-main read\\n"), notes);
        assertEquals("", node.output("start_here etcd >&2 && noted_volumes"));
    }
}
