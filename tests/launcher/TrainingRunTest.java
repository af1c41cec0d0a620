package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import support.Processes;

import java.nio.file.Path;

/**
 * Where the training run fails there is no class-data archive, and every command starts two to
 * three times slower, without a word.
 */
@Tag("slow")
class TrainingRunTest {
    @TempDir private Path folder;

    @Test
    void the_training_run_comes_to_a_verdict() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        Processes.Ended ended =
                Processes.run(
                        folder,
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classes,
                        "launcher.TrainingRun",
                        "scripts.VerifyQuorumVolumes");
        assertEquals(0, ended.code(), ended.err());
    }
}
