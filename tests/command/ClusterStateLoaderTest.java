package command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.Fault;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Instant;
import java.util.List;

/** All commands plan with the same facts. */
class ClusterStateLoaderTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final String MAIN_B = TruthTable.vol("main", "b");
    private static final String ROLE = "k8s.io/role/master";
    private static final String[] ARGS = {
        "--cluster", Worlds.CLUSTER, "--state-store", StateStore.URL
    };

    /** Members a and c were removed, but only the spec shows it: their volumes outnumber b's. */
    private static World shrunk() {
        String spec = "spec: {etcdClusters: [{name: main, etcdMembers: [{name: b}]}]}";
        String key = Worlds.CLUSTER + "/cluster-completed.spec";
        return RestoreFixture.nodesGone(TruthTable.becomesOne(THREE))
                .without(TruthTable.vol("events", "b"))
                .plus(THREE.objects().toArray(World.StoredObject[]::new))
                .plus(new World.StoredObject("my-kops-state", key, spec, Instant.EPOCH));
    }

    private static String[] suggested(Harness.Ran ran, String command) {
        for (String line : ran.texts("way", "line")) {
            if (line.contains(" " + command + " ")) {
                return line.replaceFirst(".* " + command + " ", "")
                        .replaceAll(" --(region|endpoint-url) \\S+", "")
                        .split(" ");
            }
        }
        throw new AssertionError(command + " is not suggested: " + ran.shown());
    }

    @Test
    void after_a_membership_change_the_suggested_command_is_not_refused() {
        World world = shrunk().withVolume(MAIN_B, volume -> volume.untag(ROLE));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Harness harness = Harness.in(cloud);
            harness.fixTags("--cluster", Worlds.CLUSTER).mustEnd("refused", 20);

            String[] arguments = suggested(harness.verify(ARGS), "fix-tags");
            harness.fixTags(RestoreFixture.with(arguments, "--yes")).mustEnd("done", 0);
            harness.verify(ARGS).mustEnd("healthy", 0);
        }
    }

    @Test
    void the_commands_after_a_restore_keep_the_state_store() {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"), RestoreFixture.quick())) {
            Harness.Ran ran =
                    Harness.in(cloud)
                            .restoreVolume(RestoreFixture.with(ARGS, "--set", "night-1", "--yes"));
            List<String> commands =
                    ran.mustEnd("done", 0).next().stream()
                            .filter(it -> it.startsWith("./jbang"))
                            .toList();
            assertEquals(2, commands.size(), ran.shown());
            assertTrue(commands.stream().allMatch(it -> it.contains(StateStore.URL)), ran.shown());
        }
    }

    @Test
    void denied_optional_reads_do_not_fail_a_tag_repair() {
        World world = THREE.withVolume(MAIN_B, volume -> volume.untag(ROLE));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            for (String action : List.of("DescribeVolumeStatus", "DescribeKey", "GetObject")) {
                cloud.fault(Fault.next(action, Fault.Kind.DENIED));
            }
            Harness.Ran ran = Harness.in(cloud).fixTags(RestoreFixture.with(ARGS, "--yes"));
            List<String> codes = ran.mustEnd("done", 0).texts("problems", "code");
            assertTrue(codes.containsAll(List.of("UNTOLD", "STORE_UNREAD")), ran.shown());
        }
    }

    @Test
    void waiting_continues_while_a_volume_is_impaired() {
        try (Cloud cloud = Cloud.start(THREE, RestoreFixture.quick().impaired(MAIN_B))) {
            Harness.Ran ran = Harness.in(cloud).verify("--wait", "20s").mustEnd("degraded", 21);
            assertTrue(ran.err().contains("Not healthy yet"), ran.shown());
        }
    }
}
