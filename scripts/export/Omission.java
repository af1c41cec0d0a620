package scripts.export;

import image.Inspected;

import java.util.ArrayList;
import java.util.List;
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
                        .filter(other -> other.isOfSameCluster(chosen) && !chosen.includes(other))
                        .toList();
        List<Omission> all = new ArrayList<>();
        // A backup that is ahead is restored instead, so it is no omission.
        others.stream()
                .filter(other -> !other.isBackup() || !other.includes(chosen))
                .filter(other -> !chosen.hasOtherHistoryThan(other))
                .findFirst()
                .ifPresent(other -> all.add(laterWrites(chosen, other)));
        others.stream()
                .filter(chosen::hasOtherHistoryThan)
                .findFirst()
                .ifPresent(other -> all.add(otherHistory(other)));
        unread.stream()
                .filter(in -> in.etcd().orElse(chosen.etcd()).equals(chosen.etcd()))
                .forEach(in -> all.add(unread(in)));
        return all;
    }

    private static Omission laterWrites(FoundCopy chosen, FoundCopy other) {
        if (other.includes(chosen) && !other.copy().hasDatabase()) {
            String why = "the member with the newest WAL has no readable database";
            return of(chosen.entriesBehind(other), why, "");
        }
        return unknown(other.place() + " may have later writes", "");
    }

    private static Omission otherHistory(FoundCopy other) {
        return unknown(
                "%s (%s) has other writes, as after etcdctl snapshot restore"
                        .formatted(other.place(), other.standing()),
                "to export that data instead, name only its snapshots");
    }

    private static Omission unread(Inspected snapshot) {
        return unknown(
                snapshot.resource() + " could not be read, and may have later writes",
                "if that snapshot is pending, export again when it has completed");
    }
}
