package sets;

import tags.OwnTags;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;

/**
 * The operator's word that a cluster has the data that it should have. AWS cannot show whether a
 * reset was intended, or whether blank volumes were filled from a backup. The word is the name of a
 * snapshot set, because kops removes our tags from volumes.
 */
public final class ConfirmedData {
    /** How long a reset fails the check, and pruning keeps the last data from before it. */
    public static final Duration AFTER_RESET = Duration.ofDays(30);

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private ConfirmedData() {}

    /** The options with which snapshot-all confirms the present data. */
    public static List<String> options(Instant now) {
        return List.of("--set", OwnTags.CONFIRMING_SET + TIME.format(now), "--keep-for", keepFor());
    }

    public static String keepFor() {
        return AFTER_RESET.toDays() + "d";
    }

    /** When the data was last confirmed. What happened before then is no longer reported. */
    public static Optional<Instant> at(List<SnapshotSet> sets) {
        return sets.stream()
                .filter(set -> set.set().startsWith(OwnTags.CONFIRMING_SET))
                .flatMap(set -> set.oldestStartAt().stream())
                .max(Instant::compareTo);
    }
}
