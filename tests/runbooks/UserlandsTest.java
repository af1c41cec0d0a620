package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import node.Programs;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Repeats the tests of the reading functions with the programs of other node images. Each run has
 * its own JVM, because a JVM cannot change its PATH.
 */
@Tag("slow")
class UserlandsTest {
    private static final List<String> READING_TESTS =
            List.of(
                    "recovery.DirectReadsTest",
                    "recovery.FailingProgramsTest",
                    "recovery.FileCheckTest",
                    "recovery.RotatedLogsTest",
                    "recovery.ShellReadersTest",
                    "recovery.TransfersTest",
                    "recovery.VolumeProbeTest");

    @TempDir private Path programs;

    @Test
    void the_functions_read_alike_with_uutils_and_mawk() throws Exception {
        Path uutils = installed("uu-coreutils");
        List<String> names =
                Processes.run(programs, uutils.toString(), "--list").out().lines().toList();
        assertTrue(names.containsAll(List.of("dd", "od", "stat")), names.toString());
        for (String name : names) {
            Files.createSymbolicLink(programs.resolve(name), uutils);
        }
        assertPassesWith(installed("mawk"));
    }

    @Test
    void the_functions_read_alike_with_gawk() throws Exception {
        assertPassesWith(installed("gawk"));
    }

    private static Path installed(String program) throws IOException {
        Optional<Path> found = Programs.onPath(program);
        assumeTrue(found.isPresent(), program + " is not on the PATH");
        return found.get().toRealPath();
    }

    private void assertPassesWith(Path awk) throws Exception {
        Files.createSymbolicLink(programs.resolve("awk"), awk);
        Processes.Ended ended =
                Processes.run(
                        Checkout.root(),
                        Map.of("PATH", programs + ":" + System.getenv("PATH")),
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        UserlandsTest.class.getName());
        assertEquals(0, ended.code(), ended.out() + ended.err());
    }

    public static void main(String[] unused) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(
                                        READING_TESTS.stream()
                                                .map(DiscoverySelectors::selectClass)
                                                .toList())
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        summary.printFailuresTo(new PrintWriter(System.out), 3);
        summary.printTo(new PrintWriter(System.out));
        boolean haveAllRun =
                summary.getTestsAbortedCount() + summary.getContainersAbortedCount() == 0;
        System.exit(haveAllRun && summary.getTotalFailureCount() == 0 ? 0 : 1);
    }
}
