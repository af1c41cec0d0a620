package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A team can page on the check, because nothing in an {@link OrdinaryLife} fails it. */
class OrdinaryLifeTest {
    private final List<String> alarms = new ArrayList<>();

    @TempDir private Path folder;

    @Tag("ci")
    @Test
    void the_first_days_fail_no_job_and_need_no_precaution() {
        life(OrdinaryLife.Tool.OURS, true).liveFirstDays();

        assertEquals("", String.join("\n", alarms));
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"OURS, true", "OURS, false", "DLM, true", "DLM, false"})
    void a_whole_life_fails_no_job_and_needs_no_precaution(
            OrdinaryLife.Tool tool, boolean hasStore) {
        life(tool, hasStore).live();

        assertEquals("", String.join("\n", alarms));
    }

    private OrdinaryLife life(OrdinaryLife.Tool tool, boolean hasStore) {
        return new OrdinaryLife(
                tool, hasStore, account -> alarms.addAll(alarms(account, hasStore, folder)));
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
