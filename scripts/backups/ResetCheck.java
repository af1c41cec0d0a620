package scripts.backups;

import data.DatabaseSummary;

import image.KeyCopy;
import image.Revisions.Revision;

import sets.ConfirmedData;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds a reset or an unfinished restore in the backups and snapshot sets of main. The newest one
 * is compared with the last one from before that event, because etcd-manager also backs up what it
 * has left.
 */
final class ResetCheck {
    /** Each attempt can be a large download. */
    private static final int MOST_UNREADABLE = 3;

    /** Reads a database. The listener gets its revisions, unless it was read before. */
    interface Contents {
        /** Empty if that fails. */
        Optional<DatabaseSummary> read(Consumer<Revision> listener);
    }

    /** A backup or a snapshot set. */
    record Point(String name, boolean isSet, Instant at, Contents contents) {
        String label() {
            return (isSet ? "snapshot set " : "S3 backup ") + name;
        }
    }

    /**
     * @param before the last point of the cluster that was replaced
     * @param keys how many the newest point has
     * @param isPartial whether a restore has brought back only some keys
     */
    record Reset(Point newest, long keys, Point before, long keysBefore, boolean isPartial) {}

    /** Those that are still to be read, newest first. */
    private final List<Point> points;

    private final Instant now;
    private int unreadable;

    private ResetCheck(List<Point> points, Instant now) {
        this.points = new ArrayList<>(points);
        this.points.sort(Comparator.comparing(Point::at).reversed());
        this.now = now;
    }

    static Optional<Reset> find(List<Point> points, Instant now) {
        return points.size() < 2 ? Optional.empty() : new ResetCheck(points, now).fromNewest();
    }

    private Optional<Reset> fromNewest() {
        while (hasNext()) {
            Point newest = points.remove(0);
            Optional<DatabaseSummary> contents = read(newest);
            if (contents.isPresent()) {
                return new ResetCheck(points, now)
                        .compareKeys(newest, contents.get())
                        .or(() -> compare(newest, contents.get()));
            }
        }
        return Optional.empty();
    }

    private Optional<Reset> compare(Point newest, DatabaseSummary current) {
        while (hasNext()) {
            Point earlier = points.remove(0);
            if (current.identity().predates(earlier.at)) {
                if (current.identity().predates(now.minus(ConfirmedData.AFTER_RESET))) {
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
                                new Reset(
                                        newest,
                                        current.keys(),
                                        earlier,
                                        before.get().keys(),
                                        false));
            }
        }
        return Optional.empty();
    }

    private Optional<Reset> compareKeys(Point newest, DatabaseSummary current) {
        if (!current.copy().isUnconfirmed()) {
            return Optional.empty();
        }
        skipPointsOf(current);
        while (hasNext()) {
            Point earlier = points.remove(0);
            KeyCopy.Comparison comparison = current.copy().comparison();
            Optional<DatabaseSummary> before =
                    read(earlier, comparison).filter(ResetCheck::mayBeWhole);
            if (before.isPresent()) {
                return comparison.showsMissingKeys(before.get().copy())
                        ? Optional.of(
                                new Reset(
                                        newest, current.keys(), earlier, before.get().keys(), true))
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** An earlier attempt of the restore leaves less. */
    private static boolean mayBeWhole(DatabaseSummary data) {
        return data.identity().namespace().isPresent() && !data.copy().lacksApiService();
    }

    /** The same etcd cluster can have hundreds of them, so this bisects. */
    private void skipPointsOf(DatabaseSummary current) {
        int candidates = points.size();
        while (candidates > 0 && hasNext()) {
            int middle = candidates / 2;
            Optional<DatabaseSummary> contents = read(points.get(middle));
            if (contents.isEmpty()) {
                points.remove(middle);
                candidates--;
            } else if (sharesMembers(current, contents.get())) {
                points.subList(0, middle + 1).clear();
                candidates -= middle + 1;
            } else {
                candidates = middle;
            }
        }
    }

    /** An encrypted namespace is known only by its checksum, which a new label or key changes. */
    private static boolean continues(DatabaseSummary current, DatabaseSummary before) {
        boolean isEncrypted =
                current.identity()
                        .namespace()
                        .filter(each -> each.createdAt().isEmpty())
                        .isPresent();
        return current.identity().continues(before.identity())
                || isEncrypted && sharesMembers(current, before);
    }

    /** A reset or a restore gives every member a new id. */
    private static boolean sharesMembers(DatabaseSummary one, DatabaseSummary other) {
        return !Collections.disjoint(one.memberIds(), other.memberIds());
    }

    private boolean hasNext() {
        return !points.isEmpty() && unreadable < MOST_UNREADABLE;
    }

    private Optional<DatabaseSummary> read(Point point) {
        return read(point, revision -> {});
    }

    private Optional<DatabaseSummary> read(Point point, Consumer<Revision> listener) {
        Optional<DatabaseSummary> contents = point.contents.read(listener);
        if (contents.isEmpty()) {
            unreadable++;
        }
        return contents;
    }
}
