package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/** The last line and the exit code of {@code ./jbang test}, with a stub in place of Maven. */
@Tag("slow")
class MavenTestsTest {
    @TempDir private Path bin;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Tests run: 5, Failures: 0, Errors: 0, Skipped: 0 | 0 | 5 passed, 0 failed | 0
                    Tests run: 9, Failures: 1, Errors: 2, Skipped: 4 | 1 | 2 passed, 3 failed, 4 skipped | 1
                    Tests run: 5, Failures: 0, Errors: 0, Skipped: 0 | 1 | 5 passed, 1 failed | 1
                    COMPILATION ERROR                                | 1 | 0 passed, 1 failed | 1
                    Tests run: 0, Failures: 0, Errors: 0, Skipped: 0 | 0 | 0 passed, 0 failed | 2
                    """)
    void the_result_follows_mavens_totals_and_exit_code(
            String mavenSays, int mavenExits, String lastLine, int exitCode) throws Exception {
        Processes.Ended ended = runWith("echo '" + mavenSays + "'; exit " + mavenExits, "Word");

        assertEquals(lastLine + "\n", ended.out(), ended.err());
        assertEquals(exitCode, ended.code());
    }

    @Test
    void all_adds_up_the_tests_on_nodes_the_others_and_those_that_run_alone() throws Exception {
        String totals = "Tests run: 2, Failures: 0, Errors: 0, Skipped: 0";
        String stub = "echo \"$*\"; case $* in *surefire:test*) echo '" + totals + "' ;; esac";

        Processes.Ended ended = runWith(stub, "--all");

        assertEquals("6 passed, 0 failed\n", ended.out(), ended.err());
        for (String tags :
                List.of("-Dgroups=nodes ", "-DexcludedGroups=nodes,alone ", "-Dgroups=alone ")) {
            assertTrue(ended.err().contains(tags), ended.err());
        }
    }

    @Test
    void all_runs_no_test_after_a_compile_error() throws Exception {
        Processes.Ended ended = runWith("echo \"$*\"; exit 1", "--all");

        assertEquals("0 passed, 1 failed\n", ended.out(), ended.err());
        assertFalse(ended.err().contains("surefire:test"), ended.err());
    }

    private Processes.Ended runWith(String maven, String argument) throws Exception {
        Path stub = Files.writeString(bin.resolve("mvn"), "#!/bin/sh\n" + maven + "\n");
        assertTrue(stub.toFile().setExecutable(true));
        Map<String, String> path = Map.of("PATH", bin + ":" + System.getenv("PATH"));
        return Processes.run(Checkout.root(), path, "./jbang", "test", argument);
    }
}
