package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** A restore or a bump that is long past changes neither the plan nor its warnings. */
class RestoredLongAgoTest {
    private static final List<GridCell.Past> RESTORES =
            List.of(GridCell.Past.RESTORE_BACKUP, GridCell.Past.RESTORED_BY_HAND);

    @TempDir Path folder;

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "3 none database intact nothing five_minutes ours",
                "1 none lost intact nothing five_minutes dlm"
            })
    void the_plan_is_that_of_a_cluster_without_a_past_in_a_sample(String cell) throws IOException {
        check(GridCell.parse(cell));
    }

    @Tag("slow")
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @MethodSource("selected")
    void the_plan_is_that_of_a_cluster_without_a_past_in_every_cell(GridCell cell)
            throws IOException {
        check(cell);
    }

    static List<GridCell> selected() {
        return CopyGridTest.selected().stream()
                .map(cell -> cell.after(GridCell.Past.NONE))
                .distinct()
                .toList();
    }

    private void check(GridCell cell) throws IOException {
        Map<String, Object> expected = planOf(cell);
        for (GridCell.Past past : RESTORES) {
            assertEquals(expected, planOf(cell.after(past)), cell.after(past).toString());
        }
        // A go-back leaves snapshot sets, so the other cluster needs some too.
        GridCell withSets = cell.with(GridCell.Earlier.OURS);
        GridCell wentBack = withSets.after(GridCell.Past.GO_BACK);
        assertEquals(planOf(withSets), planOf(wentBack), wentBack.toString());
    }

    private Map<String, Object> planOf(GridCell cell) throws IOException {
        try (GridOutage outage = new GridOutage(cell, Files.createTempDirectory(folder, "home"))) {
            outage.cause();
            Harness.Ran first = outage.model.recover();
            Harness.Ran plan =
                    cell.fault() == GridCell.Fault.HANGING
                            ? outage.model.recover(Session.stopNodes(first))
                            : first;
            return Map.of(
                    "outcome", plan.outcome(),
                    "steps", plan.texts("planned_steps", "action"),
                    "sources", plan.texts("rebuilds", "from"),
                    "problems", new TreeSet<>(plan.texts("problems", "code")),
                    "named", new TreeSet<>(plan.texts("excluded_copies", "standing")));
        }
    }
}
