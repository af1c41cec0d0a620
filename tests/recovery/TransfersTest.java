package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Checkout;
import support.Processes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The functions that move a database, with a folder in place of the node. */
@Tag("ci")
class TransfersTest {
    private static final String NODE =
            """
            . runbooks/commands.sh && . runbooks/on-a-node.sh && close_ssh_session || exit
            mount_points() { echo "$HERE/volume"; }
            on_node() { shift && eval "$*"; }
            pipe_to_inbox() (
              cd "$(open_inbox "$2")" && cat >"$HERE/last" || exit
              cat "$HERE/last" >>"$HERE/sent" && eval "$3" <"$HERE/last"
            )
            stage_member() { cmp "$HERE/data/member/snap/db" "$HERE/volume/etcd-ops/inbox/db"; }
            replay_inbox() { diff -r "$HERE/data" "$HERE/volume/etcd-ops/inbox/data" >&2; }
            member=$HERE/volume/data/token/member && mkdir -p "$member/snap" "$member/wal" || exit
            head -c 2048000 /dev/urandom >"$member/snap/db" && echo entries >"$member/wal/0.wal" || exit
            """;

    @TempDir private Path folder;

    private Processes.Ended run(String script) throws Exception {
        Map<String, String> env = Map.of("HERE", folder.toString(), "EVIDENCE", folder.toString());
        Processes.Ended ended = Processes.run(Checkout.root(), env, "sh", "-c", NODE + script);
        assertEquals(0, ended.code(), ended.toString());
        return ended;
    }

    @ParameterizedTest
    @CsvSource({
        "stage_database, true",
        "stage_database, false",
        "replay_member, true",
        "replay_member, false"
    })
    void a_database_travels_back_only_if_it_has_changed_on_the_node(
            String function, boolean hasChanged) throws Exception {
        String arguments =
                function.equals("replay_member") ? "\"$HERE\" /dev/null" : "\"$HERE/db.gz\"";

        run(
                """
                fetch_member "$HERE" i-1 vol-1 token && echo repaired 1<>"$HERE/data/member/snap/db" || exit
                gzip <"$HERE/data/member/snap/db" >"$HERE/db.gz"
                ! %s || echo changed | dd of="$member/snap/db" seek=2000 conv=notrunc
                ETCD_OPS_ORIGIN=member %s %s i-1 vol-1
                """
                        .formatted(hasChanged, function, arguments));

        assertEquals(hasChanged, Files.size(folder.resolve("sent")) > 200_000);
    }

    @Test
    void a_whole_archive_from_a_function_that_has_failed_is_no_copy() throws Exception {
        run("on_node() { shift && \"$@\" && false; }; ! fetch_member \"$HERE\" i-1 vol-1 token");
    }

    @Test
    void a_slow_transfer_shows_its_bytes_and_the_time_left() throws Exception {
        Processes.Ended ended =
                run(
                        """
                        date() { printf 123456 >>"$HERE/clock" && wc -c <"$HERE/clock"; }
                        truncate -s 48M "$HERE/large" && metered 'To i-1' 50331648 <"$HERE/large" | cmp - "$HERE/large"
                        """);

        assertEquals(
                "To i-1: 16 of 48 MiB, 12 s left\nTo i-1: 32 of 48 MiB, 6 s left\n", ended.err());
    }

    @Test
    void files_that_could_not_be_packed_are_not_replayed() throws Exception {
        run(
                """
                fetch_member "$HERE" i-1 vol-1 token || exit
                tar() { case $1 in -x*) command tar "$@" ;; *) false ;; esac; }
                replay_inbox() { :; }
                ! replay_member "$HERE" /dev/null i-1 vol-1
                """);
    }

    @Test
    void a_short_transfer_fails() throws Exception {
        assertEquals(
                "failed\n", run("echo data | metered 'To i-1' 5 >/dev/full || echo failed").out());
    }

    @Test
    void no_byte_is_lost_between_two_pipes() throws Exception {
        List<String> sums =
                run("""
                head -c 20000000 /dev/urandom >"$HERE/random" && cksum <"$HERE/random"
                cat "$HERE/random" | metered 'To i-1' 20000000 | cksum
                """)
                        .out()
                        .lines()
                        .toList();

        assertEquals(sums.get(0), sums.get(1));
    }
}
