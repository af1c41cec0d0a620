package lives;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.Collectors;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands in odd accounts, over spoiled replies. {@code tests/bench/fuzz} runs more seeds, or one again. */
@Tag("slow")
class FuzzTest {
    private static final int SEEDS = 100;

    @Test
    void whatever_the_wire_and_the_world_do_a_command_keeps_its_word() throws Exception {
        Fuzzer.Ended ended = Fuzzer.run(1, SEEDS);
        assertEquals("", ended.wrong().stream().limit(5).map(Fuzzer.Result::toString).collect(Collectors.joining("\n\n")));
        assertTrue(ended.codes().keySet().size() >= 4, "the commands come to all kinds of ends: " + ended.codes());
    }
}
