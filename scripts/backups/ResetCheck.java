package scripts.backups;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds a reset in the backups and snapshot sets of main. The newest one is compared with the last
 * one from before its Kubernetes cluster, because etcd-manager also backs up the emptied cluster.
 */
final class ResetCheck {
    /** Afterwards, the operator is taken to have kept the new cluster. */
    private static final Duration REPORTED_FOR = Duration.ofDays(7);

    /** Each attempt can be a large download. */
    private static final int MOST_UNREADABLE = 3;

    /**
     * A backup or a snapshot set.
     *
     * @param contents reads it; empty if that fails
     */
    record Point(
            String name, boolean isSet, Instant at, Supplier<Optional<DatabaseSummary>> contents) {
        String label() {
            return (isSet ? "snapshot set " : "S3 backup ") + name;
        }
    }

    /**
     * @param before the last point of the cluster that was replaced
     * @param keys how many the newest point has
     */
    record Reset(Point newest, long keys, Point before, long keysBefore) {}

    private final Iterator<Point> points;
    private final Instant now;
    private int unreadable;

    private ResetCheck(List<Point> points, Instant now) {
        this.points = points.stream().sorted(Comparator.comparing(Point::at).reversed()).iterator();
        this.now = now;
    }

    static Optional<Reset> find(List<Point> points, Instant now) {
        return points.size() < 2 ? Optional.empty() : new ResetCheck(points, now).fromNewest();
    }

    private Optional<Reset> fromNewest() {
        while (hasNext()) {
            Point newest = points.next();
            Optional<DatabaseSummary> contents = read(newest);
            if (contents.isPresent()) {
                return compare(newest, contents.get());
            }
        }
        return Optional.empty();
    }

    private Optional<Reset> compare(Point newest, DatabaseSummary current) {
        while (hasNext()) {
            Point earlier = points.next();
            if (current.identity().predates(earlier.at)) {
                if (current.identity().predates(now.minus(REPORTED_FOR))) {
                    return Optional.empty();
                }
                continue;
            }
            Optional<DatabaseSummary> before =
                    read(earlier).filter(data -> !data.identity().isBlank());
            if (before.isPresent()) {
                return continues(current, before.get())
                        ? Optional.empty()
                        : Optional.of(
                                new Reset(newest, current.keys(), earlier, before.get().keys()));
            }
        }
        return Optional.empty();
    }

    /**
     * An encrypted namespace is known only by its checksum, which a new label or key changes. A
     * reset also gives every member a new id.
     */
    private static boolean continues(DatabaseSummary current, DatabaseSummary before) {
        boolean isEncrypted =
                current.identity()
                        .namespace()
                        .filter(each -> each.createdAt().isEmpty())
                        .isPresent();
        return current.identity().continues(before.identity())
                || isEncrypted && !Collections.disjoint(current.memberIds(), before.memberIds());
    }

    private boolean hasNext() {
        return points.hasNext() && unreadable < MOST_UNREADABLE;
    }

    private Optional<DatabaseSummary> read(Point point) {
        Optional<DatabaseSummary> contents = point.contents.get();
        if (contents.isEmpty()) {
            unreadable++;
        }
        return contents;
    }
}
