package support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import disk.Disks;

import node.EtcdPorts;
import node.EtcdSpecs;
import node.NodeServices;
import node.PracticeCluster;
import node.SimulatedServices;

import practice.Settings;
import practice.World;

import scripts.recovery.state.ManagerState;
import scripts.recovery.state.MemberUrls;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Boots nodes from volumes on which etcd-manager finds a cluster that it has already agreed on.
 * Forming one from blank volumes takes it a minute, and four 4096-bit keys for each member.
 */
public final class BootedCluster {
    /** For tests that must run without the real etcd-manager. */
    public static final Path STUB_MANAGER =
            Checkout.root().resolve("tests/support/etcd-manager-stub.sh");

    private static final Settings SETTINGS =
            Settings.defaults().snapshotTakes(Duration.ofSeconds(1));

    /** The field new_cluster of the protobuf message EtcdState, set to true. */
    private static final byte[] NEW_CLUSTER = {1 << 3, 1};

    private static final String KEY = newKey();

    private BootedCluster() {}

    /**
     * Returns when all members serve, and each etcd cluster has its first backup.
     *
     * @param etcdVersion such as 3.5; empty for the newest
     */
    public static PracticeCluster start(World world, Path manager, String etcdVersion)
            throws IOException {
        return start(world, manager, etcdVersion, new SimulatedServices());
    }

    public static PracticeCluster start(
            World world, Path manager, String etcdVersion, NodeServices services)
            throws IOException {
        List<String> said = new ArrayList<>();
        PracticeCluster cluster =
                PracticeCluster.withFilledVolumes(
                        world,
                        SETTINGS,
                        manager,
                        etcdVersion,
                        services,
                        (disks, version) -> fill(world, disks, version),
                        said::add);
        boolean isReady =
                cluster.nodes().areReal()
                        && said.stream().anyMatch(line -> line.contains(" is up; "))
                        && PracticeCluster.until(
                                Duration.ofMinutes(5), () -> hasBackups(cluster, world));
        if (!isReady) {
            cluster.close();
        }
        assertTrue(isReady, "No serving cluster with backups:\n" + String.join("\n", said));
        return cluster;
    }

    private static boolean hasBackups(PracticeCluster cluster, World world) {
        long etcds = EtcdSpecs.of(world).all().values().stream().mapToInt(Map::size).sum();
        return cluster.cloud().journal().stream()
                        .filter(call -> call.action().equals("PutObject"))
                        .map(call -> call.parameters().get("Key"))
                        .filter(key -> key.endsWith("/_etcd_backup.meta"))
                        .map(key -> Path.of(key).getParent().getParent())
                        .distinct()
                        .count()
                == etcds;
    }

    private static void fill(World world, Disks disks, String version) throws IOException {
        for (var cluster : EtcdSpecs.of(world).all().entrySet()) {
            for (var etcd : cluster.getValue().entrySet()) {
                // Incidents replace a token in the state file, so it has etcd-manager's length.
                String token = UUID.randomUUID().toString().replace("-", "").substring(0, 22);
                List<MemberUrls> members =
                        etcd.getValue().stream()
                                .map(member -> urls(cluster.getKey(), etcd.getKey(), member))
                                .toList();
                for (World.Volume volume : world.volumes()) {
                    if (volume.tags().containsKey("k8s.io/etcd/" + etcd.getKey())) {
                        write(disks.mount(volume.id()).folder(), token, version, members);
                        disks.unmount(volume.id());
                    }
                }
            }
        }
    }

    /** etcd-manager replaces the client URL with that of its flags, which differs for Cilium. */
    private static MemberUrls urls(String cluster, String etcd, String member) {
        String name = EtcdSpecs.clusterName(etcd) + "-" + member;
        String host = "https://" + name + ".internal." + cluster + ":";
        EtcdPorts ports = EtcdPorts.of(etcd);
        return new MemberUrls(
                name, host + ports.peer(), host + ports.client(), host + ports.quarantined());
    }

    private static void write(Path volume, String token, String version, List<MemberUrls> members)
            throws IOException {
        try (OutputStream state = Files.newOutputStream(volume.resolve("state"))) {
            state.write(NEW_CLUSTER);
            state.write(
                    Base64.getDecoder().decode(new ManagerState(token, version).encode(members)));
        }
        for (String key : List.of("peers/me.key", "clients/server.key")) {
            Path file = volume.resolve("pki").resolve(token).resolve(key);
            Files.createDirectories(file.getParent());
            Files.writeString(file, KEY);
        }
    }

    private static String newKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
            String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key);
            return "-----BEGIN PRIVATE KEY-----\n" + lines + "\n-----END PRIVATE KEY-----\n";
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
