package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import scripts.recovery.state.MemberUrls;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** What etcd-manager's state file says about a member that serves. */
@Tag("ci")
class StateFileTest extends ModelFixture {
    private static final String URL = "https://etcd-b.internal:2380";

    /** etcd names a member only at its first start, and etcd-manager may add the next before. */
    private void listMemberWithoutName(String member) {
        List<MemberUrls> members = List.of(new MemberUrls("", URL, URL, URL));
        disk(member).stateFile = disk(member).state.map(state -> state.encode(members));
    }

    @Test
    void a_listed_member_without_a_name_is_no_damage() {
        start("CURRENT CURRENT CURRENT", "OLDER", "OLDER");
        listMemberWithoutName("c");
        outage.recover().mustEnd("healthy", 0);
    }

    @Test
    void a_survivor_that_lists_such_a_member_keeps_its_data() {
        start("CURRENT NO_VOLUME NO_VOLUME", "MISSING", "OLDER");
        listMemberWithoutName("a");
        assertEquals(List.of("member_files"), outage.recover().texts("rebuilds", "from"));
        assertRecovers(Combination.ALL);
    }

    /** It serves until its etcd-manager restarts. */
    @ParameterizedTest
    @ValueSource(strings = {"", "/////w=="})
    void a_serving_member_whose_file_is_empty_or_garbled_is_replaced_once(String file) {
        start("CURRENT CURRENT CURRENT", "OLDER", "OLDER");
        disk("c").stateFile = Optional.of(file);
        assertRecovers(Combination.ALL);
        assertEquals(1, Collections.frequency(outage.nodes.changes, "set_aside"));
        outage.recover().mustEnd("healthy", 0);
    }
}
