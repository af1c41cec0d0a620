package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;

import support.Harness;
import support.SharedAccount;

import java.util.Arrays;
import java.util.List;

/** An account with many snapshots, a cleanup job and short-lived credentials. */
class RecoverInSharedAccountTest extends RebuildFixture {
    @Tag("slow")
    @Test
    void with_90000_other_snapshots_a_plan_makes_at_most_200_calls() {
        start(SharedAccount.around(LOST, 90_000));
        recover().mustEnd("planned", 0);
        long calls =
                account.cloud().journal().stream()
                        .filter(call -> call.action().equals("DescribeSnapshots"))
                        .count();
        assertTrue(calls > 90 && calls <= 200, calls + " calls");
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void new_volumes_do_not_inherit_a_cleanup_mark(boolean hasSet) {
        World world = hasSet ? LOST : SURVIVOR;
        start(world.withVolumes(v -> v.tag("Team", "infra").tag("c7n", "old: delete@2026/02/05")));
        String plan = screen();
        assertTrue(plan.contains("inherit these tags: 'Team=infra'"), plan);
        assertTrue(plan.contains("mark 'c7n=old: delete@2026/02/05'"), plan);

        confirmWhatIsProposed();
        assertEquals(2, account.made().size());
        for (World.Volume volume : account.made()) {
            assertEquals("infra", volume.tags().get("Team"));
            assertFalse(volume.tags().containsKey("c7n"));
        }
        assertNoKeyLost("main");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void after_the_credentials_expire_at_any_write_the_printed_command_continues(boolean hasSet)
            throws Exception {
        Kills.at(
                List.of(1, 8, 13, 22, 25, 27), write -> expiresAt(write, hasSet ? LOST : SURVIVOR));
    }

    private boolean expiresAt(int write, World world) {
        if (account != null) {
            account.close();
        }
        start(world);
        changeMachine();
        Harness tool = harness().through(account.proxy().endpoint());
        String plan = tool.recover(nodes).planId();
        account.proxy().expireAfter(write);
        Harness.Ran stopped = tool.recover(nodes, "--yes", "--plan", plan);
        if (stopped.code() == 0) {
            return false;
        }
        assertTrue(stopped.err().contains("credentials have expired"), stopped.err());

        account.proxy().renewCredentials();
        Harness.Ran continued = follow(tool, stopped);
        if (continued.next().get(0).contains("--yes --plan")) {
            continued = follow(tool, continued);
        }
        assertFalse(continued.mustEnd("done", 0).json().get("new_set").isNull());
        assertNoKeyLost("main");
        return true;
    }

    private Harness.Ran follow(Harness tool, Harness.Ran ran) {
        String[] words = ran.next().get(0).replaceAll(" --endpoint-url \\S+", "").split(" ");
        assertEquals("recover", words[1]);
        return tool.recover(nodes, Arrays.copyOfRange(words, 2, words.length));
    }
}
