package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.StateStore;
import practice.World;

import support.Harness;

import java.util.Collections;

/** Rebuilds while the state store, the nodes and the data have different etcd versions. */
@Tag("slow")
class DuringUpgradeTest extends RebuildFixture {
    private static final String OLDER_NODE = "etcd_versions=3.4.13 3.5.9 3.5.30";

    @ParameterizedTest
    @CsvSource({"3.4.13, 3.4.13", "3.5.9, 3.5.30"})
    void the_data_starts_with_a_version_that_fits_it_and_the_nodes(String written, String started) {
        World.StoredObject meta = object("/main/.*meta");
        start(with(NO_VOLUME, meta, meta.text().replace(StateStore.ETCD_VERSION, written)));
        reportOnAllNodes(OLDER_NODE);
        recover(confirming()).mustEnd("done", 0);
        nodes.members("main")
                .forEach(member ->
                        assertEquals(started, member.disk().state.orElseThrow().version()));
        assertWentBack("main");
    }

    @ParameterizedTest
    @ValueSource(strings = {OLDER_NODE, "main.client-urls=https://api.internal.example.com:4001"})
    void a_switch_does_not_leave_its_last_member_to_a_leader_that_cannot_add_it(String line) {
        start(SURVIVOR);

        reportOnAllNodes(line);
        recover(confirming()).mustEnd("done", 0);
        assertEquals(0, Collections.frequency(nodes.changes, "remove_member"), calls());
        assertNoKeyLost("main");
    }

    @ParameterizedTest
    @CsvSource({
        "main.peer-urls=http://__name__:2380, TLS URLs",
        "lacks_curl=yes, lacks curl",
        OLDER_NODE + ", cannot add a member"
    })
    void the_readiness_check_warns_of_what_would_prevent_a_rebuild(String line, String warning) {
        start(HEALTHY);
        reportOnAllNodes(line);
        Harness.Ran ran = recover().mustEnd("healthy", 0);
        assertTrue(ran.out().contains(warning), ran.shown());
    }
}
