package scripts.recovery.plan;

import java.util.List;
import java.util.Optional;

/**
 * What the command line asks for.
 *
 * @param target the recovery point after --to
 * @param stopNodes the instances after --stop-node
 * @param isRetry whether --to only repeats the go-back of the unfinished recovery
 */
public record Request(
        Optional<String> target, List<String> stopNodes, boolean isAbort, boolean isRetry) {
    Request asRetry() {
        return new Request(target, stopNodes, isAbort, true);
    }
}
