package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Call;
import nodes.Hook;
import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Checkout;
import support.Processes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** How long recover waits for an etcd that runs and does not answer. */
@Tag("ci")
class SilentMembersTest extends ModelFixture {
    /** The stub of etcdctl notes the timeout of each question that it lets run out. */
    private static final String NODE =
            """
            . runbooks/on-a-node.sh && cd "$0" && : >waited || exit
            process=7 waits=no probed="vol-1 $PROBE" known_silent=$KNOWN
            data_of() { echo /mnt/master-vol-1/data; }
            find_etcd() { :; }
            etcd_process() { echo 7; }
            database_file() { false; }
            etcdctl() {
                timeout=5s
                [ "$1" != --command-timeout ] || { timeout=$2 && shift 2; }
                case " $ANSWERS " in *" $1 "*) echo '[{"Status":{}}]' && return ;; esac
                echo "$timeout" >>waited && echo "$ERROR" >&2 && return 1
            }
            if describe_service >/dev/null; then echo serves; fi
            cat waited
            """;

    @ParameterizedTest
    @CsvSource({
        "io_errors, '', '', remote error: tls: internal error, 500ms",
        "hangs, '', '', deadline exceeded, 500ms 5s 5s",
        "hangs, main:7:status, '', deadline exceeded, 500ms",
        "hangs, main:7:read, endpoint, deadline exceeded, 500ms",
        "hangs, main:7:commit, endpoint get, deadline exceeded, 2s",
        "hangs, '', endpoint get, deadline exceeded, 2s 10s",
        "works, main:6:status events:7:status, '', deadline exceeded, 5s 5s",
        "works, main:7:status, endpoint get alarm, '', serves",
        "read_only, '', endpoint get alarm, '', serves"
    })
    void a_node_waits_only_for_an_answer_that_may_come(
            String probe, String known, String answers, String error, String expected)
            throws Exception {
        Map<String, String> env =
                Map.of("PROBE", probe, "KNOWN", known, "ANSWERS", answers, "ERROR", error);

        Processes.Ended ended =
                Processes.run(Checkout.root(), env, "sh", "-c", NODE, home.toString());

        assertEquals(
                expected,
                String.join(" ", ended.out().lines().toList()),
                "the timeouts that were waited for. " + ended.err());
    }

    private static boolean isBrief(Call call) {
        return call.variables().getOrDefault("ETCD_OPS_SILENT", "").contains("main:");
    }

    /** It was started without a quorum, so it reports no status. */
    private Member silentSurvivor() {
        start("CURRENT NO_VOLUME NO_VOLUME", "OLDER", "OLDER");
        Member a = outage.nodes.member("main", "a");
        a.pod().hasServed = false;
        return a;
    }

    @Test
    void a_member_without_peers_is_waited_for_once_in_a_run() {
        Member a = silentSurvivor();
        String[] confirming = confirming();
        List<Boolean> areBrief = new ArrayList<>();
        outage.nodes
                .on(call -> call.is("describe_node") && call.nodes().contains(a.node()))
                .before(call -> {
                    if (!outage.nodes.changes.contains("pause_etcd")) {
                        areBrief.add(isBrief(call));
                    }
                });

        outage.recover(confirming).mustEnd("done", 0);

        assertTrue(areBrief.size() > 2, areBrief.toString());
        assertEquals(1, Collections.frequency(areBrief, false), "looks with the full timeouts");
    }

    @Test
    void a_member_on_a_failed_volume_gets_the_full_time_before_it_is_stopped() {
        start("CURRENT", "OLDER", "OLDER");
        Member a = outage.nodes.member("main", "a");
        outage.nodes.fail(a.volume(), "hangs");
        List<String> reported = outage.nodes.host(a.node()).reported;
        reported.addAll(List.of("main.process=7", "main.serves="));
        String[] confirming = confirming("--stop-node", a.node());
        List<Boolean> areBrief = new ArrayList<>();
        Hook looks = outage.nodes.on("describe_node").before(call -> areBrief.add(isBrief(call)));
        outage.nodes
                .on("request_nodes")
                .before(call -> {
                    looks.remove();
                    reported.clear();
                });

        outage.recover(confirming).mustEnd("done", 0);

        assertEquals(
                List.of(true, false),
                areBrief.subList(areBrief.size() - 2, areBrief.size()),
                "whether the last two looks before the stop were brief");
    }

    @Test
    void a_member_is_asked_again_at_once_if_a_peer_has_started() {
        Member a = silentSurvivor();
        String peer = outage.nodes.member("events", "b").node();
        String[] confirming = confirming();
        Hook start =
                outage.nodes
                        .on("keep_backup")
                        .after(call -> outage.nodes.host(peer).reported.add("main.process=7"));
        List<String> calls = new ArrayList<>();
        outage.nodes
                .on(call -> start.hasApplied() && call.nodes().contains(a.node()))
                .before(call -> calls.add(call.function() + (isBrief(call) ? " briefly" : "")));

        outage.recover(confirming);

        int brief = calls.indexOf("describe_node briefly");
        assertEquals(
                List.of("describe_node briefly", "describe_node"), calls.subList(brief, brief + 2));
    }

    @Test
    void members_that_could_elect_a_leader_always_get_the_full_time() {
        start("CURRENT CURRENT NO_VOLUME", "OLDER", "OLDER");
        for (Member member : outage.nodes.members("main")) {
            member.pod().isIsolated = true;
            member.pod().hasServed = false;
        }
        List<Call> brief = new ArrayList<>();
        outage.nodes.on(SilentMembersTest::isBrief).before(brief::add);

        outage.recover("--yes");

        assertEquals(List.of(), brief, "a brief question could overlook their quorum");
    }
}
