package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.util.List;

/** EBS reports one member's volume as failed, while the other members keep their quorum. */
class FailedVolumeTest {
    private static final World WHOLE = Worlds.named("three-masters");
    private static final String FAILED = TruthTable.vol("main", "a");
    private static final Settings IMPAIRED = RestoreFixture.quick().impaired(FAILED);
    private static final String QUESTION =
            "# Read runbooks/one-member-volume-lost.md, Manual procedure:"
                    + " whether to replace the failed volume "
                    + FAILED;

    private static List<String> steps(World world, Settings settings) {
        try (Cloud cloud = Cloud.start(world, settings)) {
            Harness.Ran ran = Harness.in(cloud).verify("--cluster", Worlds.CLUSTER);
            return ran.mustEnd("degraded", 21).texts("way", "line");
        }
    }

    @Test
    void an_attached_impaired_volume_leads_to_the_runbook_for_one_member() {
        assertEquals(QUESTION, steps(WHOLE, IMPAIRED).get(1));
    }

    @Test
    void an_attached_volume_in_error_leads_to_the_runbook_for_one_member() {
        World world = WHOLE.withVolume(FAILED, volume -> volume.state("error"));
        assertEquals(QUESTION, steps(world, RestoreFixture.quick()).get(1));
    }

    @Test
    void once_detached_it_is_replaced_with_an_empty_volume() {
        List<String> steps = steps(WHOLE.withVolume(FAILED, World.Volume::detached), IMPAIRED);
        assertTrue(steps.stream().anyMatch(s -> s.contains("--member a --empty")), "" + steps);
    }
}
