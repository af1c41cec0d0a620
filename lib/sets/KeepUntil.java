package sets;

import account.Snapshot;

import tags.OwnTags;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The expiry time that {@code snapshot-all --keep-for} stores in a tag. */
public record KeepUntil(Instant time) {
    /** A malformed tag never expires, because someone meant to protect the snapshot. */
    private static final KeepUntil UNREADABLE = new KeepUntil(Instant.MAX);

    public static KeepUntil after(Instant start, Duration duration) {
        return new KeepUntil(start.plus(duration).truncatedTo(ChronoUnit.SECONDS));
    }

    /** The latest expiry on these snapshots, unless it is before {@code at}. */
    public static Optional<KeepUntil> inEffect(List<Snapshot> snapshots, Instant at) {
        return snapshots.stream()
                .map(snapshot -> snapshot.tags().get(OwnTags.KEEP_UNTIL))
                .filter(Objects::nonNull)
                .map(KeepUntil::parse)
                .filter(until -> !until.time.isBefore(at))
                .max(Comparator.comparing(KeepUntil::time));
    }

    private static KeepUntil parse(String value) {
        try {
            return new KeepUntil(OffsetDateTime.parse(value).toInstant());
        } catch (DateTimeParseException malformed) {
            return UNREADABLE;
        }
    }

    public boolean isReadable() {
        return !equals(UNREADABLE);
    }
}
