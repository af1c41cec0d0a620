package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdProgram;

import node.Nodes;
import node.PracticeCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.Settings;
import practice.Worlds;

import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.VolumeState;

import support.EtcdManagers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A cluster whose nodes run the real etcd-manager, and what can be typed on such a node. The tests
 * run in each class that extends this one, since a cluster takes a minute to form.
 */
abstract class EtcdManagerNodes {
    static final String VERSION = "3.5";
    private static final String A = Worlds.instanceId(Worlds.CLUSTER, "a");

    /** The etcdctl beside the running etcd, in the container of etcd-manager. */
    private static final String ETCDCTL =
            "p=$(pgrep -o -x etcd) && export ETCDCTL_API=3 && etcdctl=/proc/$p/root$(dirname \"$(ps"
                    + " -o args= -p $p | cut -d ' ' -f 1)\")/etcdctl && $etcdctl --command-timeout 60s"
                    + " ";

    private static final String CERTIFICATES =
            "--cacert /srv/kubernetes/kube-apiserver/etcd-ca.crt --cert"
                    + " /srv/kubernetes/kube-apiserver/etcd-client.crt --key"
                    + " /srv/kubernetes/kube-apiserver/etcd-client.key ";

    @TempDir static Path folder;
    static Optional<PracticeCluster> cluster = Optional.empty();

    @BeforeAll
    static void three_masters_form_their_etcd_clusters() throws Exception {
        assumeTrue(
                EtcdProgram.installed().stream().anyMatch(e -> e.version().startsWith(VERSION)),
                "etcd " + VERSION + " is not on the PATH");
        Path manager = EtcdManagers.needs(EtcdManagers.NEWEST);
        StringBuilder said = new StringBuilder();
        cluster =
                Optional.of(
                        PracticeCluster.withEtcd(
                                Worlds.named("three-masters"),
                                Settings.defaults().snapshotTakes(Duration.ofSeconds(1)),
                                Optional.empty(),
                                Optional.of(manager),
                                VERSION,
                                line -> said.append(line).append('\n')));
        assertTrue(said.toString().startsWith("Nodes run " + manager + "\n"), said.toString());
        assertTrue(said.toString().contains(" is up; logs are in "), said.toString());
    }

    @AfterAll
    static void end() throws IOException {
        if (cluster.isPresent()) {
            cluster.get().close();
        }
    }

    private static Nodes nodes() {
        return cluster.orElseThrow().nodes();
    }

    /** Both streams of a command on a node. */
    private static String on(String node, String command) throws Exception {
        Process ssh =
                new ProcessBuilder(nodes().folder().resolve("ssh").toString(), node, command)
                        .redirectErrorStream(true)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .start();
        String said = new String(ssh.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(ssh.waitFor(5, TimeUnit.MINUTES), command);
        return said + (ssh.exitValue() == 0 ? "" : "exit " + ssh.exitValue() + "\n");
    }

    @Test
    void etcdctl_reaches_both_etcd_clusters_by_TLS_as_on_a_kops_node() throws Exception {
        for (String endpoint : List.of("https://127.0.0.1:4001", "https://127.0.0.1:4002")) {
            String members =
                    on(A, ETCDCTL + CERTIFICATES + "--endpoints " + endpoint + " member list");
            assertEquals(
                    3,
                    members.lines().filter(line -> line.contains(" started, etcd-")).count(),
                    members);
        }
        String refused =
                on(
                        A,
                        ETCDCTL
                                + "--endpoints https://127.0.0.1:4001 --insecure-skip-tls-verify"
                                + " member list");
        assertTrue(refused.contains("exit 1\n"), "without a certificate nobody reads: " + refused);
    }

    @Test
    void a_node_answers_to_its_names_and_passes_streams_and_exit_codes_on() throws Exception {
        String address = on(A, "curl -s http://169.254.169.254/latest/meta-data/local-ipv4");
        assertEquals(
                A,
                on(
                        "ubuntu@" + address,
                        "curl -s http://169.254.169.254/latest/meta-data/instance-id"));
        String name = "ip-" + address.replace('.', '-');
        assertEquals(
                name + "\nexit 3\n",
                on(
                        name + ".eu-central-1.compute.internal",
                        "cat /proc/sys/kernel/hostname; exit 3"));
        assertTrue(on("nobody", "true").contains("simulated node 'nobody' does not exist"));
    }

    /**
     * pkg/hostmount/nsenter.go at v3.0.20250803. The systemd-run of this machine would ask a
     * systemd that does not run there.
     */
    @Test
    void an_older_etcd_manager_can_mount_where_this_machine_has_systemd() throws Exception {
        assertEquals(
                "",
                on(
                        A,
                        "[ ! -e /bin/systemd-run ] || /bin/systemd-run --description=mount --scope"
                                + " -- true"));
    }

    /** How a runbook stops etcd on a node that it must not terminate. */
    @Test
    void
            without_its_manifest_etcd_manager_ends_and_lets_go_of_its_volume_and_with_it_both_come_back()
                    throws Exception {
        String volume =
                nodes().members().stream()
                        .filter(m -> m.instance().equals(A) && m.etcd().equals("events"))
                        .findFirst()
                        .orElseThrow()
                        .volume();
        assertEquals("", on(A, "sudo mv /etc/kubernetes/manifests/etcd-events-*.manifest /root"));
        until(
                "etcd-manager of events has ended",
                () -> !on(A, "ps ax").contains("--cluster-name=etcd-events"));
        assertEquals("", on(A, "sudo umount /mnt/master-" + volume));
        // If another test has restarted main's container, that has a copy of the mount.
        assertEquals("", on(A, "sudo pkill -f 'cluster-name=etc[d]( |$)'"));
        try (Ec2Client ec2 =
                Ec2Client.builder()
                        .httpClientBuilder(UrlConnectionHttpClient.builder())
                        .region(Region.EU_CENTRAL_1)
                        .endpointOverride(cluster.orElseThrow().cloud().endpoint())
                        .build()) {
            ec2.detachVolume(r -> r.volumeId(volume));
            until(
                    "the volume is detached",
                    () ->
                            ec2.describeVolumes(r -> r.volumeIds(volume)).volumes().get(0).state()
                                    == VolumeState.AVAILABLE);
        }
        assertFalse(on(A, "ls /dev/disk/by-id").contains(volume.replace("-", "")));
        assertEquals("", on(A, "sudo mv /root/etcd-events-*.manifest /etc/kubernetes/manifests"));
        until(
                "both members serve again",
                () ->
                        cluster.orElseThrow()
                                .serve(
                                        Worlds.CLUSTER,
                                        List.of("etcd-a", "etcd-events-a"),
                                        Duration.ZERO));
    }

    private interface Condition {
        boolean holds() throws Exception;
    }

    private static void until(String what, Condition condition) {
        assertTrue(
                PracticeCluster.until(
                        Duration.ofMinutes(10),
                        () -> {
                            try {
                                return condition.holds();
                            } catch (Exception notYet) {
                                return false;
                            }
                        }),
                what);
    }
}
