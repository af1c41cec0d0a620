package command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.util.LinkedHashMap;
import java.util.List;

/** Names come from tags and can look like options. The printed commands must still parse. */
class HyphenatedValuesTest {
    private static String[] printedRestore(Harness.Ran ran) {
        String line =
                ran.next().stream()
                        .filter(next -> next.contains("restore-volume "))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(ran.shown()));
        return line.replaceAll(".*restore-volume | --(endpoint-url|region) \\S+", "").split(" ");
    }

    private static void followPrintedCommands(String cluster, String etcd, String member) {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        zones.put(member, Worlds.REGION + "a");
        List.of("b", "c").forEach(other -> zones.put(other, Worlds.REGION + other));
        World world =
                Worlds.kops(
                        cluster,
                        Worlds.REGION,
                        Worlds.TagSet.KOPS_1_26,
                        List.of("main", "events", etcd),
                        zones);
        try (RestoreFixture account =
                RestoreFixture.start(world.without(Worlds.volumeId(cluster, etcd, member)))) {
            Harness harness = account.harness();
            Harness.Ran plan =
                    harness.restoreVolume(
                            "--cluster=" + cluster,
                            "--etcd=" + etcd,
                            "--member=" + member,
                            "--empty");
            assertEquals(0, plan.code(), plan.shown());
            Harness.Ran done = harness.restoreVolume(printedRestore(plan)).mustEnd("done", 0);
            harness.restoreVolume(printedRestore(done)).mustEnd("planned", 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-a", "-h"})
    void a_member_can_begin_with_a_hyphen(String name) {
        followPrintedCommands(Worlds.CLUSTER, "cilium", name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-one", "--yes"})
    void a_cluster_and_an_etcd_cluster_can_begin_with_a_hyphen(String name) {
        followPrintedCommands(name, "cilium", "a");
        followPrintedCommands(Worlds.CLUSTER, name, "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cluster --quiet", "--cluster -ojson", "--etcd=-h --cluster --quiet"})
    void an_option_is_not_taken_for_a_forgotten_value(String args) {
        try (RestoreFixture account = RestoreFixture.start(Worlds.named("three-masters"))) {
            assertEquals(2, account.harness().verify(args.split(" ")).code());
        }
    }
}
