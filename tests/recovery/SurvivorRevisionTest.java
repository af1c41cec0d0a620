package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.RestoreFixture;

/** A survivor can lack the last writes without any copy to show it. Clients have seen them. */
@Tag("ci")
class SurvivorRevisionTest extends ModelFixture {
    private String recovered() {
        String[] command = RestoreFixture.with(confirming(), "-o", "table");
        return outage.recover(command).out().replaceAll("\\s+", " ");
    }

    @ParameterizedTest
    @CsvSource({"MISSING", "OLDER"})
    void the_revision_is_bumped_before_an_API_server_starts(String set) {
        start("NO_VOLUME NO_VOLUME BEHIND", set, "OLDER");
        long seen = outage.data("main", "a", Combination.ALL).revision();
        outage.nodes
                .on("start_api_servers")
                .before(call -> assertTrue(outage.main().leader().orElseThrow().revision() > seen));

        String result = recovered();

        assertTrue(result.contains("Bumped above all earlier revisions"), result);
        assertEquals(Combination.keys(Combination.BEHIND), outage.keys());
    }

    @Test
    void without_a_program_for_the_bump_the_result_asks_for_the_restarts() {
        start("NO_VOLUME NO_VOLUME BEHIND", "MISSING", "OLDER");
        outage.nodes.on("restore_support").answer("restore");

        String result = recovered();

        assertTrue(result.contains("May have gone back. Once etcd is up, restart"), result);
        assertEquals(Combination.keys(Combination.BEHIND), outage.keys());
    }

    @Test
    void a_survivor_with_all_of_another_members_WAL_cannot_lower_the_revision() {
        start("CURRENT DAMAGED NO_VOLUME", "MISSING", "OLDER");
        outage.nodes.on("restore_support").answer("restore");

        String result = recovered();

        assertTrue(result.contains("etcd revision Did not go back."), result);
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Test
    void a_WAL_that_cannot_be_read_shows_nothing() {
        start("BEHIND DAMAGED NO_VOLUME", "MISSING", "OLDER");
        change("b", data -> data.damaged(Combination.Damage.BOTH.parts()));

        assertTrue(recovered().contains("Bumped above all earlier revisions"));
        assertEquals(Combination.keys(Combination.BEHIND), outage.keys());
    }
}
