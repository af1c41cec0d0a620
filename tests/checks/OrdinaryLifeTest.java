package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A team can page on the check, because nothing in an {@link OrdinaryLife} fails it. */
@Tag("ci")
class OrdinaryLifeTest {
    @ParameterizedTest
    @CsvSource({"OURS, true", "OURS, false", "DLM, true", "DLM, false"})
    void an_ordinary_life_fails_no_job_and_needs_no_precaution(
            OrdinaryLife.Tool tool, boolean hasStore, @TempDir Path folder) {
        List<String> alarms = new ArrayList<>();

        new OrdinaryLife(
                        tool, hasStore, account -> alarms.addAll(alarms(account, hasStore, folder)))
                .live();

        assertEquals("", String.join("\n", alarms));
    }

    private static List<String> alarms(Account account, boolean hasStore, Path folder) {
        ScheduledCheck check = ScheduledCheck.in(account, hasStore, folder);
        Harness.Ran volumes = new Check("verify-quorum-volumes", hasStore, true).run(account);
        List<String> alarms = new ArrayList<>(check.samples("problems"));
        for (Harness.Ran ran : List.of(check.ran(), volumes)) {
            if (ran.code() != 0) {
                alarms.add(ran.outcome() + " " + ran.errors());
            }
        }
        return alarms.stream().map(alarm -> account.name() + ": " + alarm).toList();
    }
}
