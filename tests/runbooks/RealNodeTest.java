package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import node.Programs;
import node.RealServices;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The node commands against the real systemd, containerd and kubelet. */
@Tag("alone")
class RealNodeTest extends NodeCommandsContract {
    private static final String FREEZER = "/sys/fs/cgroup/freezer/frozen";

    private static MachineState before;

    @BeforeAll
    static void boot() throws IOException {
        assumeTrue(RealServices.lacks().isEmpty(), RealServices.lacks());
        before = MachineState.now();
        node = new TestedNode(new RealServices(), folder);
    }

    @AfterAll
    static void the_node_leaves_nothing_behind() throws IOException {
        if (node != null) {
            power_off();
            before.assertNothingAdded();
        }
    }

    /** A frozen process ignores SIGKILL, like one that waits for a volume that has failed. */
    @Test
    void a_frozen_etcd_is_not_reported_as_stopped() throws Exception {
        node.output("mkdir -p " + FREEZER + " && etcd_process >" + FREEZER + "/cgroup.procs");
        node.output("echo FROZEN >" + FREEZER + "/freezer.state");
        try {
            assertFails("stop_here vol-main", "pod etcd-manager-main is still running");
            // By now the runtime lists no container, and only the process shows the truth.
            assertFails("stop_here vol-main", "pod etcd-manager-main is still running");
            node.output("systemctl is-active kubelet && mountpoint /mnt/master-vol-main");
        } finally {
            node.output("echo THAWED >" + FREEZER + "/freezer.state");
        }
        node.output("stop_here vol-main");
    }

    /** At every boot, nodeup writes the manifests again. */
    @Test
    void a_booting_node_is_stopped_after_nodeup_has_written_its_manifests() throws Exception {
        node.output("stop_here");
        node.output(
                "echo \"until [ -e /run/go-on ]; do sleep 0.2; done; cp $ASIDE/* $MANIFESTS\""
                        + " >/run/nodeup && systemctl start --no-block kops-configuration");
        node.await("systemctl is-active kops-configuration | grep activating");
        // nodeup goes on as soon as the command waits, for nodeup or for the kubelet.
        Processes.Ended ended =
                node.run(
                        """
                        sleep() { touch /run/go-on; command sleep "$@"; }
                        systemctl() { [ $1 != start ] || touch /run/go-on; command systemctl "$@"; }
                        stop_here
                        """);
        node.output("touch /run/go-on");
        node.await("systemctl is-active kops-configuration | grep inactive && rm /run/nodeup");
        assertEquals(0, ended.code(), ended.err());
        assertTrue(ended.err().contains("still booting"), ended.err());
        assertNotEquals(0, node.run("ls $MANIFESTS/etcd-main*").code());
        assertNotEquals(0, node.run(MAIN_MANAGER).code());
    }

    @Test
    void a_pod_that_cannot_start_is_reported() throws Exception {
        node.output("stop_here && sed -i s/practice:1/practice:2/ $ASIDE/etcd-main*");
        try {
            assertFails(
                    "sleep() { command sleep 0.1; }; start_here etcd",
                    "etcd-manager for main did not start");
        } finally {
            node.output("sed -i s/practice:2/practice:1/ $MANIFESTS/etcd-main*");
        }
    }

    @Test
    void a_node_with_crictl_is_stopped_and_started() throws Exception {
        Optional<Path> crictl = Programs.onPath("crictl");
        assumeTrue(crictl.isPresent(), "crictl is not on the PATH");
        Files.copy(crictl.get(), folder.resolve("nodes/images/crictl"));
        node.output(
                "echo runtime-endpoint: unix:///run/containerd/containerd.sock >/etc/crictl.yaml");
        node.output("cd /usr/local/bin && mv ctr /root && ln -s /run/images/crictl .");
        try {
            assertStopsAndStarts();
        } finally {
            node.output("cd /usr/local/bin && mv /root/ctr . && rm crictl");
        }
    }

    @Test
    void a_pod_that_mounts_the_root_loses_its_copy_of_the_mount_and_keeps_running()
            throws Exception {
        String agent = node.output(MonitoringAgent.startIn("/"));
        try {
            node.output("grep master-vol-main /proc/" + agent.strip() + "/mounts");
            assertStopsAndStarts();
            assertEquals(agent, node.output(MonitoringAgent.PROCESS));
        } finally {
            node.output(MonitoringAgent.REMOVE);
        }
    }

    @Test
    void the_printed_command_ends_a_pod_that_uses_its_copy_of_the_mount() throws Exception {
        node.output(MonitoringAgent.startIn("/host/mnt/master-vol-main"));
        try {
            Processes.Ended stuck = node.run("release_failed vol-main");
            assertEquals(1, stuck.code(), stuck.toString());
            String command = stuck.err().replaceFirst("(?s).*run: ([^\\n]*).*", "$1");

            assertEquals(0, node.shell(command.split(" ")).code(), stuck.err());

            node.output("release_failed vol-main");
        } finally {
            node.output(MonitoringAgent.REMOVE);
        }
    }

    @Test
    void the_kubelet_runs_a_copy_of_a_manifest() throws Exception {
        node.output("stop_here && cp $ASIDE/etcd-main* $MANIFESTS/etcd-main.manifest.bak");
        node.await(MAIN_ANSWERS);
        node.output("stop_here && rm $ASIDE/*.bak");
    }

    @Test
    void the_API_server_has_no_copy_of_the_mount() throws Exception {
        node.output("restart_here kube-apiserver");
        assertEquals(1, node.run("grep master-vol /proc/$(" + API_SERVER + ")/mounts").code());
    }
}
