package scripts.schedule;

import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The times of day at which a job runs. They are written as lists, which EventBridge Scheduler,
 * systemd and Kubernetes read alike.
 *
 * @param offset the time from 00:00 UTC to one of the runs
 */
record Recurrence(Duration interval, Duration offset) {
    static Recurrence hourly(int minute) {
        return new Recurrence(Duration.ofHours(1), Duration.ofMinutes(minute));
    }

    static Recurrence daily(int hour, int minute) {
        return new Recurrence(Duration.ofDays(1), Duration.ofHours(hour).plusMinutes(minute));
    }

    Recurrence plus(Duration delay) {
        return new Recurrence(interval, offset.plus(delay));
    }

    /** Two minutes earlier if the other also starts then. Its interval must divide a day. */
    Recurrence avoiding(Recurrence other) {
        long step = Math.min(interval.toMinutes(), other.interval.toMinutes());
        boolean coincides = offset.minus(other.offset).toMinutes() % step == 0;
        return coincides ? plus(Duration.ofMinutes(-2)) : this;
    }

    /** The minute and hour fields of a cron expression. */
    String cron() {
        return minutes("%d") + " " + hours();
    }

    /** The time of a systemd calendar event. */
    String calendar() {
        return hours() + ":" + minutes("%02d") + ":00";
    }

    private String minutes(String format) {
        return list(offset.toMinutesPart(), interval.toMinutes(), 60, format);
    }

    private String hours() {
        return interval.toHours() <= 1 ? "*" : list(offset.toHours(), interval.toHours(), 24, "%d");
    }

    private static String list(long offset, long step, int end, String format) {
        return Stream.iterate(offset % step, n -> n < end, n -> n + step)
                .map(n -> String.format(Locale.ROOT, format, n))
                .collect(Collectors.joining(","));
    }
}
