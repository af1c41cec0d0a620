package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import disk.Tool;

import etcd.EtcdProgram;

import node.NodeServices;
import node.PracticeCluster;
import node.Programs;

import practice.CommandRunner;
import practice.World;
import practice.Worlds;

import support.Await;
import support.Checkout;
import support.Processes;
import support.RestoreFixture;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;

/** One control-plane node with real etcd for main and events. It does not need etcd-manager. */
final class TestedNode implements AutoCloseable {
    static final String INSTANCE = Worlds.instanceId(Worlds.CLUSTER, "a");

    /**
     * In place of etcd-manager. Like the real one, it mounts a volume on the node and in its own
     * container, and runs etcd as its child.
     */
    private static final String MANAGER =
            """
            #!/bin/sh
            set -eu
            for flag; do
                case $flag in
                    --cluster-name=*) name=${flag#*=} ;;
                    --client-urls=*) client=${flag##*:} ;;
                    --peer-urls=*) peer=${flag##*:} ;;
                    --volume-name-tag=*) etcd=${flag##*/} ;;
                esac
            done
            data=/var/tmp/$etcd volume=/mnt/master-vol-$etcd
            mkdir -p "/rootfs$data" "/rootfs$volume"
            nsenter -t 1 -m sh -c "mountpoint -q $volume || mount --bind $data $volume"
            mountpoint -q "/rootfs$volume" || mount --bind "/rootfs$data" "/rootfs$volume"
            export ETCD_NAME=$name-a ETCD_DATA_DIR=/rootfs$volume/data
            export ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:$client
            export ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:$client
            export ETCD_LISTEN_PEER_URLS=http://127.0.0.1:$peer
            if rm /rootfs/var/tmp/slow-start 2>/dev/null; then sleep 10; fi
            /opt/etcd-vVERSION/usr/local/bin/etcd &
            wait
            """;

    private final PracticeCluster cluster;
    private final Map<String, String> environment;

    TestedNode(NodeServices services, Path folder) throws IOException {
        assumeTrue(Programs.lacks().isEmpty(), Programs.lacks());
        assumeTrue(Tool.MKFS_XFS.isThere(), Tool.MKFS_XFS.missing());
        for (String program : new String[] {"etcd", "etcdctl", "curl", "pgrep"}) {
            assumeTrue(Programs.onPath(program).isPresent(), program + " is not on the PATH");
        }
        EtcdProgram etcd = EtcdProgram.installed().get(0);
        Path manager = folder.resolve("etcd-manager");
        Files.writeString(manager, MANAGER.replace("VERSION", etcd.version()));
        Files.setPosixFilePermissions(manager, PosixFilePermissions.fromString("rwxr-xr-x"));
        World world = Worlds.named("single-master");
        cluster = PracticeCluster.withNodes(world, new Programs(manager, etcd), services, folder);
        environment =
                new HashMap<>(
                        new CommandRunner(
                                        cluster.cloud(), world, cluster.environment(Worlds.CLUSTER))
                                .settings());
        Path standIns = Checkout.root().resolve("tests/rehearsal/stand-ins");
        environment.put("PATH", standIns + File.pathSeparator + System.getenv("PATH"));
        environment.put("EVIDENCE", folder.resolve("evidence").toString());
    }

    /** Runs a command of {@code runbooks/commands.sh}. */
    Processes.Ended shell(String... command) throws IOException, InterruptedException {
        String[] words = RestoreFixture.with(new String[] {"sh", "runbooks/commands.sh"}, command);
        return Processes.run(Checkout.root(), environment, words);
    }

    /** Runs a command on the node, through {@code on_node}. */
    Processes.Ended run(String command) throws IOException, InterruptedException {
        return shell("on_node", INSTANCE, command);
    }

    /** The output of a command that must succeed. */
    String output(String command) throws IOException, InterruptedException {
        Processes.Ended ended = run(command);
        assertEquals(0, ended.code(), command + "\n" + ended.out() + ended.err());
        return ended.out();
    }

    void await(String command) throws Exception {
        Await.until(command, () -> run(command).code() == 0);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
