package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.Worlds;

import support.Harness;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** verify-snapshots is the only check that a team needs to schedule. */
class OneCheckTest {
    @Test
    void each_danger_fails_it_and_shows_in_the_metrics(@TempDir Path folder) {
        for (Account account : Dangers.real()) {
            ScheduledCheck check = ScheduledCheck.in(account, true, folder);

            assertNotEquals(0, check.ran().code(), account::name);
            assertTrue(
                    check.samples("problems").stream().anyMatch(line -> line.contains("\"error\"")),
                    account::name);
        }
    }

    @Test
    void it_reads_ec2_once_whatever_it_finds() {
        for (Account account : Dangers.all()) {
            try (Cloud cloud = account.start()) {
                new Check("verify-snapshots", true, false).run(account, cloud);

                List<String> reads =
                        cloud.journal().stream()
                                .map(Cloud.Request::action)
                                .filter(action -> action.matches("Describe(Vol|Inst|Snap).*"))
                                .sorted()
                                .toList();
                assertTrue(
                        reads.containsAll(List.of("DescribeVolumes", "DescribeSnapshots")),
                        account::name);
                assertEquals(reads.stream().distinct().toList(), reads, account::name);
            }
        }
    }

    @Test
    void a_problem_names_its_cluster_and_etcd_cluster() {
        Account healthy = HarmlessEvent.NEIGHBOUR_ADDED.apply(Dangers.healthy());
        Account degraded =
                healthy.with(
                        healthy.world().without(Worlds.volumeId(Worlds.CLUSTER, "events", "b")));

        for (Check check : Check.SCHEDULED) {
            JsonNode problem =
                    check.run(degraded).mustEnd("degraded", 21).json().get("problems").get(0);

            assertEquals("events/b", problem.get("resource").asString());
            assertEquals(Worlds.CLUSTER, problem.get("cluster").asString());
            assertEquals("events", problem.get("etcd").asString());
        }
    }

    @Tag("ci")
    @Test
    void in_a_sample_it_has_every_error_of_verify_quorum_volumes() {
        assertHasErrorsOfVolumes(Cases.sample());
    }

    @Tag("slow")
    @Test
    void it_has_every_error_of_verify_quorum_volumes() {
        assertHasErrorsOfVolumes(Cases.all());
    }

    private static void assertHasErrorsOfVolumes(List<Case> cases) {
        Breach.assertNone(
                cases.parallelStream()
                        .filter(each -> each.account().options().isEmpty())
                        .map(OneCheckTest::breaches)
                        .toList());
    }

    private static List<Breach> breaches(Case of) {
        Harness.Ran volumes = run("verify-quorum-volumes", of);
        Harness.Ran one = run("verify-snapshots", of);
        Set<String> lacking = new TreeSet<>(volumes.errors());
        lacking.removeAll(one.errors());
        if (volumes.code() != 0 && volumes.errors().isEmpty()) {
            lacking.add("an error that explains " + volumes.outcome());
        }
        if (volumes.code() == 20 && one.code() != 20) {
            lacking.add("exit 20");
        }
        return lacking.isEmpty()
                ? List.of()
                : List.of(new Breach("lacks " + lacking, of, one.outcome()));
    }

    private static Harness.Ran run(String command, Case of) {
        return new Check(command, of.check().hasStore(), of.check().hasCluster()).run(of.account());
    }
}
