package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static scripts.ScheduledSettingsTest.SHELL;
import static scripts.ScheduledSettingsTest.environmentOf;
import static scripts.ScheduledSettingsTest.ofKind;
import static scripts.ScheduledSettingsTest.podOf;
import static scripts.ScheduledSettingsTest.policies;
import static scripts.ScheduledSettingsTest.scheduled;

import etcd.EtcdProgram;

import inspect.EtcdImages;

import node.EtcdClient;
import node.PracticeCluster;

import nodes.ControlPlane;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.PracticeFixture;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Checkout;
import support.Harness;
import support.Processes;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the printed Dockerfile and runs the printed CronJobs in it, against real etcd. */
@Tag("slow")
class ScheduledContainerTest {
    @TempDir private Path folder;

    @Test
    void every_cronjob_runs_in_the_image_as_its_user_and_with_its_policy() throws Exception {
        assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0), "changing users needs root");
        assumeTrue(PracticeFixture.isInstalled("setpriv"), "apt-get install util-linux");
        assumeTrue(!EtcdProgram.installed().isEmpty(), "apt-get install etcd-server");
        ScheduledImage image = build(scheduled(SHELL, "--dockerfile").out());
        assertNotEquals("0:0", image.user());
        List<String> writable = List.of("sh", "-c", "[ -w \"$HOME\" ] || [ -w . ]");
        assertEquals(1, image.run(image.user(), Map.of(), writable).code());

        JsonNode list = scheduled(SHELL, "--cronjob", "image", "--start").json();
        List<String> outcomes = new ArrayList<>();
        try (PracticeCluster cluster = clusterWithEtcd()) {
            // An empty cluster with an earlier backup would look reset.
            String main = cluster.nodes().specified(Worlds.CLUSTER, "main").get(0);
            new EtcdClient(main, Duration.ofSeconds(10)).put("/key", "value");
            Cloud cloud = cluster.cloud();
            for (JsonNode job : ofKind("CronJob", list)) {
                cloud.policy(policies(list).get(podOf(job).get("serviceAccountName").asString()));
                Harness.Ran ran = run(job, image, cloud);
                assertEquals(0, ran.code(), ran.shown());
                outcomes.add(job.at("/metadata/name").asString() + " " + ran.outcome());
                if (job.toString().contains("\"--start\"")) {
                    assertTrue(ran.out().contains("\"proved\""), ran.shown());
                }
            }
            for (World.Snapshot snapshot : cloud.snapshots()) {
                assertEquals(StateStore.ETCD_VERSION, snapshot.tags().get("etcd-ops/etcd-version"));
            }
        }
        assertEquals(
                List.of(
                        "etcd-ops-snapshot done",
                        "etcd-ops-verify-snapshots fresh",
                        "etcd-ops-prune unchanged",
                        "etcd-ops-prove fresh"),
                outcomes);
    }

    /** Runs the launcher commands in the Dockerfile's header, and then its instructions. */
    private ScheduledImage build(String dockerfile) throws Exception {
        Files.setAttribute(folder, "unix:mode", 0755);
        Path context = Files.createDirectory(folder.resolve("context"));
        Files.createSymbolicLink(context.resolve("jbang"), Checkout.root().resolve("jbang"));
        for (String line : dockerfile.lines().toList()) {
            if (line.matches("# +\\./jbang .*")) {
                Processes.Ended ended = Processes.run(context, "sh", "-c", line.substring(1));
                assertEquals(0, ended.code(), line + "\n" + ended.err());
            }
        }
        Path root = Files.createDirectory(folder.resolve("image"));
        Path etcd = EtcdProgram.installed().get(0).file();
        ScheduledImage image = new ScheduledImage(root, context, etcd);
        image.build(dockerfile);
        return image;
    }

    /** The jobs check the S3 backups too, so these are new and real. */
    @SuppressWarnings("try")
    private PracticeCluster clusterWithEtcd() throws Exception {
        Settings settings = Settings.defaults().snapshotTakes(Duration.ZERO);
        World world = Worlds.named("single-master");
        EtcdProgram program = EtcdProgram.installed().get(0);
        Path members = Files.createDirectory(folder.resolve("members"));
        try (EtcdImages images = new EtcdImages(members, program, "a")) {
            images.write("a", 1);
            byte[] backup = images.backup("a");
            for (String etcd : List.of("main", "events")) {
                world =
                        world.plus(
                                ControlPlane.backup(
                                        etcd, backup, program.version(), Instant.now()));
            }
        }
        return PracticeCluster.withEtcd(
                world, settings, Optional.empty(), Optional.empty(), "", line -> {});
    }

    /** Adds only what the cluster would: the volume and credentials, and the cloud's endpoint. */
    private static Harness.Ran run(JsonNode job, ScheduledImage image, Cloud cloud)
            throws Exception {
        JsonNode pod = podOf(job);
        JsonNode container = pod.at("/containers/0");
        JsonNode security = pod.get("securityContext");
        String user = security.get("runAsUser") + ":" + security.get("runAsGroup");
        assertEquals(image.user(), user);

        Map<String, String> env = environmentOf(job);
        String mountPath = container.at("/volumeMounts/0/mountPath").asString();
        Path volume = image.emptyDir(mountPath);
        env.replaceAll((name, value) -> value.equals(mountPath) ? volume.toString() : value);
        env.put("AWS_ENDPOINT_URL", cloud.endpoint().toString());
        env.put("AWS_ACCESS_KEY_ID", "pod");
        env.put("AWS_SECRET_ACCESS_KEY", "pod");

        List<String> command = new ArrayList<>();
        container.get("command").forEach(word -> command.add(word.asString()));
        container.get("args").forEach(word -> command.add(word.asString()));
        Processes.Ended ended = image.run(user, env, command);
        try (Stream<Path> files = Files.walk(volume)) {
            assertFalse(
                    files.anyMatch(file -> file.endsWith("tried")),
                    "a pod must not start a second JVM for an archive that no run will use");
        }
        return new Harness.Ran(ended.code(), ended.out(), ended.err());
    }
}
