package scripts.inspect;

import account.Snapshot;
import account.SnapshotRecord;

import cluster.Plural;

import image.Inspected;
import image.Judged;

import output.TimeText;

import report.Row;
import report.Rows;

import store.BackupStore;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Says what was inspected and when it was taken, for a reader who has not seen the command line.
 *
 * @param snapshots empty until they were found, and for backups and files
 */
record Sources(Request request, List<Snapshot> snapshots) {
    /** Empty if no snapshot was found. */
    Optional<String> sentence() {
        if (request.s3Backup().isPresent()) {
            String backup = request.s3Backup().get();
            return Optional.of(
                    "S3 backup "
                            + backup
                            + ", taken "
                            + utc(BackupStore.time(backup).orElseThrow())
                            + ".");
        }
        if (request.isOfFiles()) {
            String files =
                    request.files().stream().map(Path::toString).collect(Collectors.joining(", "));
            return Optional.of("Read from " + files + ".");
        }
        if (snapshots.isEmpty()) {
            return Optional.empty();
        }
        String name =
                request.set().isPresent()
                        ? "Snapshot set " + SnapshotFinder.nameOf(snapshots)
                        : Plural.of(snapshots.size(), "snapshot");
        return Optional.of(name + ", " + taken(snapshots) + ".");
    }

    /** The snapshot or image of each member. */
    Rows ofMembers(List<Judged> etcds) {
        List<Row> rows = new ArrayList<>();
        for (Judged etcd : etcds) {
            for (Inspected member : etcd.snapshots()) {
                List<Snapshot> its =
                        snapshots.stream()
                                .filter(each -> each.id().equals(member.resource()))
                                .toList();
                String source = member.resource() + (its.isEmpty() ? "" : ", " + taken(its));
                rows.add(Row.of(etcd.etcd() + "/" + member.member().orElse("unknown"), source));
            }
        }
        return new Rows("Inspected data", rows);
    }

    /** Other tools take the snapshots of one run minutes apart. */
    private static String taken(List<Snapshot> snapshots) {
        if (snapshots.stream().anyMatch(SnapshotRecord::hidesItsAge)) {
            return "taken at an unknown time";
        }
        List<String> times =
                snapshots.stream()
                        .map(Snapshot::startAt)
                        .sorted()
                        .map(Sources::utc)
                        .distinct()
                        .toList();
        return times.size() == 1
                ? "taken " + times.get(0)
                : "taken between " + times.get(0) + " and " + times.getLast();
    }

    private static String utc(Instant at) {
        return TimeText.minute(at) + " UTC";
    }
}
