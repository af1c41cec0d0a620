package scripts.recovery.plan;

import java.util.List;
import java.util.Optional;

/**
 * What the command line asks for.
 *
 * @param target the recovery point after --to
 * @param offersRebuilds false for a plain --yes, which only continues a confirmed rebuild
 * @param stopNodes the instances after --stop-node
 * @param isRetry whether --to only repeats the go-back of the unfinished recovery
 */
public record Request(
        Optional<String> target,
        boolean offersRebuilds,
        List<String> stopNodes,
        boolean isAbort,
        boolean isRetry) {
    Request withoutRebuilds() {
        return new Request(target, false, stopNodes, isAbort, isRetry);
    }

    Request asRetry() {
        return new Request(target, offersRebuilds, stopNodes, isAbort, true);
    }
}
