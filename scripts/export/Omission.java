package scripts.export;

import cluster.CopyOrder;

import image.Inspected;

import report.Report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Writes that an export may lack.
 *
 * @param entries empty if their number is unknown
 * @param remedy empty if nothing would bring them
 */
record Omission(OptionalLong entries, String why, String remedy) {
    static Omission of(long entries, String why, String remedy) {
        return new Omission(OptionalLong.of(entries), why, remedy);
    }

    static Omission unknown(String why, String remedy) {
        return new Omission(OptionalLong.empty(), why, remedy);
    }

    /**
     * What other copies may have, and the chosen one does not.
     *
     * @param copies the newest first
     */
    static List<Omission> besides(
            FoundCopy chosen, List<FoundCopy> copies, List<Inspected> unread) {
        List<FoundCopy> others =
                copies.stream()
                        .filter(other -> !other.equals(chosen) && other.isOfSameCluster(chosen))
                        .toList();
        List<Omission> all = new ArrayList<>();
        laterWal(chosen, others).ifPresent(all::add);
        others.stream()
                .filter(chosen::hasOtherHistoryThan)
                .findFirst()
                .ifPresent(other -> all.add(otherHistory(other)));
        unread.stream()
                .filter(in -> in.etcd().orElse(chosen.etcd()).equals(chosen.etcd()))
                .forEach(in -> all.add(unread(in)));
        return all;
    }

    /** A backup that is ahead is restored instead, so it is no omission. */
    private static Optional<Omission> laterWal(FoundCopy chosen, List<FoundCopy> others) {
        return others.stream()
                .filter(other -> !other.isBackup() && !chosen.hasOtherHistoryThan(other))
                .filter(
                        other ->
                                CopyOrder.of(chosen.position(), other.position())
                                        != CopyOrder.INCLUDES)
                .findFirst()
                .map(other -> laterWal(chosen, other));
    }

    private static Omission laterWal(FoundCopy chosen, FoundCopy other) {
        long behind = CopyOrder.entriesBehind(chosen.position(), other.position()).orElse(0);
        if (behind > 0 && !other.copy().hasDatabase()) {
            return of(behind, "the member with the newest WAL has no readable database", "");
        }
        return unknown(other.place() + " may have later writes", "");
    }

    private static Omission otherHistory(FoundCopy other) {
        return unknown(
                "%s (revision %d, last written %s) has another history, as after etcdctl snapshot restore"
                        .formatted(
                                other.place(),
                                other.copy().revision(),
                                Report.second(other.writtenAt())),
                "to export another history, name only its snapshots");
    }

    private static Omission unread(Inspected snapshot) {
        return unknown(
                snapshot.resource() + " could not be read, and may have later writes",
                "if that snapshot is pending, export again when it has completed");
    }
}
