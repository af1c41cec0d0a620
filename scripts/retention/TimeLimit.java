package scripts.retention;

import aws.AwsFailure;

import command.Context;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Keeps a run from starting to delete a snapshot set that it could not finish before --timeout. */
final class TimeLimit {
    private final Context ops;
    private final Optional<Duration> timeout;
    private Optional<Instant> lastStart = Optional.empty();
    private int pausesAtLastStart;
    private Duration longestSet = Duration.ZERO;

    TimeLimit(Context ops, Optional<Duration> timeout) {
        this.ops = ops;
        this.timeout = timeout;
    }

    /** Throws unless there is time for twice the longest deletion so far. */
    void start(String set) {
        Instant now = ops.now();
        int pauses = ops.session().connection().backoff().pauses();
        // A throttled set says little about the next, because the other runs end meanwhile.
        if (lastStart.isPresent() && pauses == pausesAtLastStart) {
            Duration lastSet = Duration.between(lastStart.get(), now);
            longestSet = Collections.max(List.of(longestSet, lastSet));
        }
        lastStart = Optional.of(now);
        pausesAtLastStart = pauses;

        Instant expectedEnd = now.plus(longestSet.multipliedBy(2));
        Optional<Instant> deadline = timeout.map(ops.report().startedAt()::plus);
        if (deadline.isPresent() && expectedEnd.isAfter(deadline.get())) {
            throw AwsFailure.outOfTime(
                    "deleting snapshot set " + set,
                    "not enough time before --timeout, so it was left intact");
        }
    }
}
