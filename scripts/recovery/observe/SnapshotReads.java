package scripts.recovery.observe;

import account.Snapshot;

import aws.AwsFailure;

import cluster.Content;

import image.Inspected;
import image.Inspection;

import scripts.recovery.state.Halt;

import tags.ProblemCode;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads snapshots one at a time, so that a failure of one does not hide the others. */
final class SnapshotReads {
    /** After this many, the service itself is taken to fail. Each takes half a minute. */
    private static final int MOST_FAILURES = 2;

    private final Inspection inspection;
    private final Map<String, String> failures = new LinkedHashMap<>();
    private Instant newestFailed = Instant.MIN;

    SnapshotReads(Inspection inspection) {
        this.inspection = inspection;
    }

    /** Empty if AWS refuses. Throws if the next run may succeed. */
    Optional<Inspected> read(Snapshot snapshot) throws Halt {
        Optional<String> failure = knownFailure(snapshot);
        if (failure.isEmpty()) {
            try {
                return inspection.of(snapshot, ReadFailures::isFinal);
            } catch (AwsFailure failed) {
                failure = Optional.of(ReadFailures.ofAws(failed).getMessage());
            }
        }
        failures.put(snapshot.id(), failure.get());
        newestFailed = Collections.max(List.of(newestFailed, snapshot.startAt()));
        throw new Halt(ProblemCode.COPY_UNREAD, failure.get());
    }

    /** A snapshot that is newer than all failed ones is always worth an attempt. */
    private Optional<String> knownFailure(Snapshot snapshot) {
        if (inspection.snapshots().stream().anyMatch(it -> it.resource().equals(snapshot.id()))) {
            return Optional.empty();
        }
        if (failures.containsKey(snapshot.id())) {
            return Optional.of(failures.get(snapshot.id()));
        }
        boolean isNewer = snapshot.startAt().minus(Content.ONE_SET).isAfter(newestFailed);
        if (failures.size() >= MOST_FAILURES && !isNewer) {
            return Optional.of(snapshot.id() + " was not read, because other reads have failed.");
        }
        return inspection
                .failure()
                .filter(each -> !ReadFailures.isFinal(each))
                .filter(each -> each.getMessage().contains(snapshot.id()))
                .map(each -> ReadFailures.ofAws(each).getMessage());
    }

    /** By snapshot. */
    Map<String, String> failures() {
        return Map.copyOf(failures);
    }
}
