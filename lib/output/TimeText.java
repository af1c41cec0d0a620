package output;

import cluster.Times;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Formats times and ages for people. All times are UTC. */
public final class TimeText {
    private static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm").withZone(ZoneOffset.UTC);

    private TimeText() {}

    public static String minute(Instant at) {
        return MINUTE.format(at);
    }

    /** For a sentence: "2026-02-04 09:00 UTC, 3 days ago". */
    public static String withAge(Instant at, Instant now) {
        return minute(at) + " UTC, " + ago(at, now);
    }

    static String ago(Instant at, Instant now) {
        return Times.inWords(age(at, now)) + " ago";
    }

    /** For a table cell: "3d". */
    public static String shortAge(Instant at, Instant now) {
        return Times.rounded(age(at, now), "m", "h", "d");
    }

    /** Never negative, because the clocks of this machine and of AWS can differ. */
    public static Duration age(Instant at, Instant now) {
        return at.isAfter(now) ? Duration.ZERO : Duration.between(at, now);
    }
}
