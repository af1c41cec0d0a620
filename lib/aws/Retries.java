package aws;

import process.Stop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** How often and how long EC2 is asked again. Every wait is bounded, and Ctrl-C ends it at once. */
public final class Retries {
    /** Before each look for what was written: EC2 shows it with a delay, mostly none. */
    public static final List<Duration> READ_BACK = seconds(0, 1, 2, 4, 8);

    /** Between attempts. EC2 refuses a second snapshot of one volume within 15 seconds. */
    private static final List<Duration> PAUSES = seconds(1, 5, 10);

    /** Something that is to be so in AWS. A call that may be made twice needs no more than act. */
    public interface Step {
        /** Makes the call that makes it so. */
        void act();

        /**
         * Looks whether it is so. The reply to a call may have got lost, or somebody else was
         * quicker.
         */
        default boolean isDone() {
            return false;
        }

        /** When to look for what a failed call may have done all the same. */
        default List<Duration> looks() {
            return seconds(0);
        }

        /** How long to wait before the next attempt; empty when there is none. */
        default Optional<Duration> pause(AwsFailure failure, int attempt) {
            return failure.isPassing() || failure.mayBeTooEarly()
                    ? PAUSES.stream().skip(attempt).findFirst()
                    : Optional.empty();
        }
    }

    private Retries() {}

    public static List<Duration> seconds(int... seconds) {
        return Arrays.stream(seconds).mapToObj(Duration::ofSeconds).toList();
    }

    /** Acts until it is so. Looks before each repetition, so that nothing is made twice. */
    public static void make(Stop stop, Step step) {
        for (int attempt = 0; ; attempt++) {
            try {
                step.act();
                return;
            } catch (AwsFailure failure) {
                Optional<Duration> pause = step.pause(failure, attempt);
                List<Duration> looks = new ArrayList<>();
                if (failure.mayHaveHadEffect()) {
                    looks.addAll(step.looks());
                }
                pause.ifPresent(looks::add);
                if (isShown(stop, looks, step::isDone)) {
                    return;
                }
                if (pause.isEmpty() || stop.isAsked()) {
                    throw failure;
                }
            }
        }
    }

    /**
     * Looks after each of these pauses, until it is so. A look that fails in passing shows nothing.
     */
    public static boolean isShown(Stop stop, List<Duration> looks, BooleanSupplier isSo) {
        for (Duration look : looks) {
            stop.pause(look);
            try {
                if (isSo.getAsBoolean()) {
                    return true;
                }
            } catch (AwsFailure unseen) {
                if (!unseen.isPassing()) {
                    throw unseen;
                }
            }
        }
        return false;
    }

    /**
     * Repeats a read that stays throttled for longer than the few seconds in which the SDK repeats
     * it.
     */
    public static <T> T unthrottled(Stop stop, Supplier<T> read) {
        for (Duration pause : PAUSES) {
            try {
                return read.get();
            } catch (AwsFailure failure) {
                if (!failure.isTooFast()) {
                    throw failure;
                }
                stop.pause(pause);
                if (stop.isAsked()) {
                    throw failure;
                }
            }
        }
        return read.get();
    }

    /** Makes a call that may be made twice, and returns what it got. */
    public static <T> T asked(Stop stop, Supplier<T> call) {
        List<T> got = new ArrayList<>();
        make(stop, () -> got.add(call.get()));
        return got.get(0);
    }
}
