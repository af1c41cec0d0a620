package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import support.Harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What recover copies to this machine has every Secret, and lasts for one run. */
@Tag("ci")
class LocalCopiesTest extends ModelFixture {
    @BeforeEach
    void damageTheOnlyMember() {
        start("DAMAGED", "OLDER", "OLDER");
    }

    @Test
    void no_copy_outlives_a_run_that_only_plans(@TempDir Path temporary) throws IOException {
        outage.variables.put("TMPDIR", temporary.toString());

        assertTrue(outage.recover().err().contains("Reading s3://"));
        outage.recover("--yes", "--plan", "0123456789ab").mustEnd("refused", 20);

        assertEquals(List.of(), filesIn(temporary));
        assertEquals(
                List.of(),
                filesIn(home).stream()
                        .filter(file -> file.contains("incident-") && !file.endsWith(".log"))
                        .toList());
    }

    private static List<String> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).map(Path::toString).toList();
        }
    }

    @Test
    void a_write_after_the_plan_is_restored_too() {
        String[] command = confirming();
        change("a", data -> data.with(Combination.keys(Combination.ALL + 1)));

        outage.recover(command).mustEnd("done", 0);

        assertEquals(Combination.keys(Combination.ALL + 1), outage.keys());
    }

    @Test
    void a_link_from_a_node_does_not_lead_to_files_of_this_machine() {
        outage.nodes
                .on("fetch_member")
                .after(call -> {
                    Path link = Path.of(call.argument(0), "data", "link");
                    assertDoesNotThrow(() -> Files.createSymbolicLink(link, home));
                });

        Harness.Ran ran = outage.recover();

        assertTrue(ran.shown().contains("the node sent a link or a special file"), ran.shown());
    }

    @Test
    void the_whole_WAL_is_fetched_if_its_end_does_not_prove_that_it_continues_the_backup() {
        outage.nodes
                .on(call -> call.is("fetch_member") && !call.arguments().getLast().equals("0"))
                .after(call ->
                        assertDoesNotThrow(() ->
                                Files.move(
                                        Path.of(call.argument(0), "data/member/wal"),
                                        Path.of(call.argument(0), "gone"))));

        assertRecovers(Combination.ALL);
    }
}
