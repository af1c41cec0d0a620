package scripts.recovery.plan;

import cluster.CommandWords;

import report.Problem;

import scripts.recovery.audit.CopyList;
import scripts.recovery.audit.ListedCopy;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.ExpectedData;
import scripts.recovery.state.Identity;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares a new quorum with the copies that could not be compared before its members started. */
public final class Expectations {
    private Expectations() {}

    /** The copy with the highest revision in the history that was seen last. */
    static Optional<ExpectedData> of(Selection selection, CopyList list) {
        Ranking ranking = selection.ranking();
        List<DataCopy> copies = new ArrayList<>(ranking.copies());
        copies.removeIf(copy -> !ranking.isUncompared(copy));
        copies.removeIf(
                copy -> list.isAhead(copy.name()) || ranking.histories().isRestoredOver(copy));
        copies.stream()
                .max(Comparator.comparing(DataCopy::seenAt))
                .map(DataCopy::identity)
                .filter(Identity::isKnown)
                .ifPresent(latest -> copies.removeIf(copy -> !copy.identity().matches(latest)));
        return Stream.concat(selection.used().stream(), copies.stream())
                .max(Comparator.comparing(DataCopy::revision))
                .map(ExpectedData::of);
    }

    /** The copy that the record expects, if a quorum serves and may lack its writes. */
    public static Optional<ExpectedData> missed(String etcd, Observation now) {
        long revision = now.serves(etcd) ? now.revision(etcd).orElse(0) : 0;
        Optional<ExpectedData> expected = now.record().of(etcd).expected();
        if (revision == 0 || expected.isEmpty()) {
            return Optional.empty();
        }
        if (isComparable(expected.get(), etcd, now)) {
            return expected.filter(data -> data.revision() > revision);
        }
        // A restore or an upgrade since the copy was taken has replaced it on purpose.
        Instant taken = Instant.ofEpochMilli(expected.get().at());
        Optional<Instant> replacedAt =
                now.oldestDataDirectory(etcd)
                        .filter(taken::isBefore)
                        .filter(now.record().startedAt()::isAfter);
        return replacedAt.isPresent() ? Optional.empty() : expected;
    }

    /** Whether it replaces a quorum with a later copy of its history, and no member has more. */
    static boolean isMetBy(Rebuild rebuild, Observation now) {
        return now.leads().isEmpty()
                && missed(rebuild.etcd(), now)
                        .filter(data -> data.name().equals(rebuild.data().name()))
                        .filter(data -> isComparable(data, rebuild.etcd(), now))
                        .isPresent();
    }

    /** Revisions count within one history, which a switch by this recovery continues. */
    private static boolean isComparable(ExpectedData data, String etcd, Observation now) {
        EtcdRecord record = now.record().of(etcd);
        return data.identity() == null
                || record.hasNewIds()
                || record.staged().isPresent()
                || now.disks(etcd).stream()
                        .anyMatch(disk ->
                                disk.serves(etcd) && disk.identity(etcd).matches(data.identity()));
    }

    static Optional<ListedCopy> listed(String etcd, Observation now, boolean isQuorumReplaced) {
        Optional<ExpectedData> missed = missed(etcd, now);
        if (missed.isEmpty()) {
            return Optional.empty();
        }
        ExpectedData data = missed.get();
        String finding =
                isComparable(data, etcd, now)
                        ? " is at revision %d, and the quorum is only at %d."
                                .formatted(data.revision(), now.revision(etcd).orElseThrow())
                        : " is from another etcd cluster than the quorum, and may be newer.";
        Problem warning =
                Problem.warning(
                        data.isBackup() ? ProblemCode.BACKUP_NEWER : ProblemCode.WRITES_NOT_SAVED,
                        data.isBackup() ? etcd : data.name(),
                        "The " + data.description() + finding,
                        isQuorumReplaced
                                ? "This plan replaces the quorum's data."
                                : "To restore it instead, add --to "
                                        + CommandWords.quoted(data.name()));
        ListedCopy.Standing standing =
                isQuorumReplaced ? ListedCopy.Standing.INCLUDED : ListedCopy.Standing.AHEAD;
        return Optional.of(ListedCopy.of(etcd, data.name(), standing, warning));
    }
}
