package gameday;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The result of a game day accounts for the writes before and after the recovery point. */
class ProofSummaryTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    772 | 772 | 3652 | 3652 | All 4,424 acknowledged writes recovered, 3,652 of them written after the last snapshot
                    772 | 772 |    0 |    0 | All 772 acknowledged writes recovered
                    772 | 772 | 3652 |   52 | 3,600 of 4,424 acknowledged writes lost, none of them written before the last snapshot
                    772 | 700 | 3652 |    0 | 3,724 of 4,424 acknowledged writes lost, 72 of them written before the last snapshot
                    772 | 700 |    0 |    0 | 72 of 772 acknowledged writes lost
                    """)
    void the_summary_counts_every_acknowledged_write(
            int acked, int found, int later, int laterFound, String expected) {
        Optional<Instant> point = Optional.of(Instant.EPOCH);
        Proof proof =
                new Proof(
                        point,
                        List.of(),
                        acked,
                        found,
                        later,
                        laterFound,
                        0,
                        Duration.ZERO,
                        1,
                        Map.of());
        assertEquals(expected, proof.summary());
    }
}
