package scripts.recovery.copies;

import java.util.List;
import java.util.Optional;

/**
 * What the command line asks for.
 *
 * @param target the recovery point after --to
 * @param stopNodes the instances after --stop-node
 */
public record Request(
        Optional<String> target, List<String> stopNodes, boolean isAbort, GoBack goBack) {
    /** What --to means if the record has a restore of the same data. */
    public enum GoBack {
        NEW,
        /** It only repeats the command of the unfinished recovery. */
        REPEATED,
        BEGUN_IN_THIS_RUN
    }

    public Request as(GoBack meaning) {
        return new Request(target, stopNodes, isAbort, meaning);
    }

    public Request withoutTarget() {
        return new Request(Optional.empty(), stopNodes, false, goBack);
    }

    boolean isRetry() {
        return goBack != GoBack.NEW;
    }
}
