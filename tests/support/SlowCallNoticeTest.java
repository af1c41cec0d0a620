package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import runbooks.RunbookShell;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class SlowCallNoticeTest {
    private static final String COMMAND =
            "printf '%s\\n"
                    + "' first 'Still waiting for AWS: describing volumes' 'Still waiting for snap-1'"
                    + " >&2";

    @TempDir Path folder;

    @Test
    void only_the_notice_is_removed_from_the_stderr_of_a_process() throws Exception {
        assertEquals(
                "first\nStill waiting for snap-1\n",
                Processes.run(folder, "sh", "-c", COMMAND).err());
    }

    @Test
    void only_the_notice_is_removed_from_the_output_of_a_runbook() throws Exception {
        assertEquals(
                List.of(List.of("first", "Still waiting for snap-1")),
                RunbookShell.run(List.of(COMMAND), Map.of(), folder).answers());
    }
}
