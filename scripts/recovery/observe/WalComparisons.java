package scripts.recovery.observe;

import account.Snapshot;

import image.Inspected;
import image.Member;

import scripts.recovery.copies.Readings;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Lead;
import scripts.recovery.state.LogEntry;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Switchover;
import scripts.recovery.state.WalScan;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Looks up the last entries of each silent member in the WALs of the serving quorum. The nodes read
 * their own files, and send only indexes and checksums.
 *
 * <p>Terms are not enough: a wiped member forgets its vote, so that a term can be used twice.
 */
final class WalComparisons {
    private final NodeQueries queries;
    private final Readings readings;
    private final Map<FileChecks.Data, Optional<Lead>> results = new HashMap<>();

    /** Their result is only a warning, and they are read again. */
    private final Set<FileChecks.Data> unread = new HashSet<>();

    private boolean isFirstLook = true;

    WalComparisons(NodeQueries queries, Readings readings) {
        this.readings = readings;
        this.queries = queries;
    }

    /** The same state, with the results. */
    Observation addTo(Observation now) {
        Map<String, Lead> leads = new HashMap<>();
        for (String etcd : now.etcdNames()) {
            List<MemberDisk> disks = now.disks(etcd);
            List<MemberDisk> serving = disks.stream().filter(disk -> disk.serves(etcd)).toList();
            serving.forEach(disk -> results.remove(FileChecks.Data.of(disk)));
            for (MemberDisk disk : disks) {
                if (isOfSameCluster(disk, serving) && !serving.contains(disk)) {
                    lead(etcd, disk, serving, isUnused(etcd, now))
                            .ifPresent(lead -> leads.put(disk.volumeId(), lead));
                }
            }
        }
        for (FailedVolume failed : FailedVolume.in(now)) {
            leadInSnapshot(failed).ifPresent(lead -> leads.put(failed.id(), lead));
        }
        isFirstLook = false;
        return now.withLeads(leads);
    }

    /** No node can read a failed volume, so its snapshot answers. */
    private Optional<Lead> leadInSnapshot(FailedVolume failed) {
        boolean isAwaited =
                !readings.areSnapshotsRefused()
                        && failed.snapshot()
                                .filter(each ->
                                        each.isPending() && !failed.now().record().isStalled(each))
                                .isPresent();
        if (!failed.mayBeAheadOfQuorum() || !failed.isRecorded() || isAwaited) {
            return Optional.empty();
        }
        String etcd = failed.etcd();
        try {
            Optional<Snapshot> saved = failed.savedIn();
            Optional<Member> data =
                    saved.isEmpty()
                            ? Optional.empty()
                            : readings.snapshot(saved.get()).map(Inspected::data);
            if (data.isEmpty() || data.get().lastIndex() == 0) {
                return Optional.of(unread("It has no readable new snapshot."));
            }
            List<MemberDisk> serving =
                    failed.now()
                            .disks(
                                    etcd,
                                    disk -> disk.serves(etcd) && disk.starts(data.get().token()));
            LogEntry last =
                    new LogEntry(
                            LogEntry.State.LOGGED,
                            data.get().lastIndex(),
                            data.get().lastTerm(),
                            "");
            return compare(etcd, failed.member(), List.of(last), serving);
        } catch (Halt unread) {
            return Optional.of(notCompared(unread.getMessage()));
        }
    }

    private static Lead unread(String why) {
        return new Lead(Lead.Kind.UNREAD, notCompared(why).evidence());
    }

    private static Lead notCompared(String why) {
        return new Lead(Lead.Kind.POSSIBLE, "Its WAL was not compared with the quorum's. " + why);
    }

    private static boolean isOfSameCluster(MemberDisk disk, List<MemberDisk> serving) {
        return !disk.token().isEmpty()
                && serving.stream().anyMatch(other -> other.starts(disk.token()));
    }

    /** Whether this recovery has switched to the data, and no API server has run since. */
    private static boolean isUnused(String etcd, Observation now) {
        boolean isSwitched =
                now.record().of(etcd).hasNewIds()
                        || Switchover.of(etcd, now).filter(Switchover::isServed).isPresent();
        return isSwitched && now.isApiHeld();
    }

    private Optional<Lead> lead(
            String etcd, MemberDisk disk, List<MemberDisk> serving, boolean isUnused) {
        FileChecks.Data data = FileChecks.Data.of(disk);
        boolean isDue =
                results.containsKey(data)
                        ? unread.contains(data) && hasLeader(etcd, serving)
                        : isDue(etcd, disk, serving);
        if (isDue) {
            try {
                results.put(data, read(etcd, disk, serving, isUnused));
                unread.remove(data);
            } catch (Halt failed) {
                results.put(data, Optional.of(notCompared(failed.getMessage())));
                unread.add(data);
            }
        }
        return results.getOrDefault(data, Optional.empty());
    }

    private Optional<Lead> read(
            String etcd, MemberDisk disk, List<MemberDisk> serving, boolean isUnused) throws Halt {
        WalScan scan = queries.lastEntries(etcd, disk);
        return switch (scan.result()) {
            case COMPLETE -> compare(etcd, disk.member(), scan.entries(), serving);
            case DAMAGED ->
                    compare(etcd, disk.member(), scan.entries(), serving)
                            .filter(lead -> lead.kind() != Lead.Kind.TOO_OLD)
                            .or(() -> Optional.of(unread(scan.reason())).filter(any -> !isUnused));
            case UNREAD -> throw new Halt(ProblemCode.COPY_UNREAD, scan.reason());
        };
    }

    /** Later in a run, a silent member whose files were not checked is usually just starting. */
    private boolean isDue(String etcd, MemberDisk disk, List<MemberDisk> serving) {
        if (isFirstLook || disk.is(MemberDisk.Kind.DAMAGED)) {
            return true;
        }
        boolean wasChecked = disk.node().orElseThrow().member(etcd).fileCheck().isPresent();
        return wasChecked && hasLeader(etcd, serving);
    }

    /** A look can span an election. Followers may then lack entries of their "silent" leader. */
    private static boolean hasLeader(String etcd, List<MemberDisk> serving) {
        return serving.stream()
                .anyMatch(disk ->
                        disk.node().orElseThrow().member(etcd).state() == NodeMember.State.LEADER);
    }

    /** Throws if no serving member could look for an entry. */
    private Optional<Lead> compare(
            String etcd, String member, List<LogEntry> last, List<MemberDisk> serving) throws Halt {
        List<LogEntry> open = new ArrayList<>(last);
        List<Long> answered = new ArrayList<>();
        Optional<String> failure = Optional.empty();
        for (MemberDisk other : serving) {
            if (open.isEmpty()) {
                return Optional.empty();
            }
            WalScan scan = queries.findEntries(etcd, other, open);
            failure = failure.or(scan::whyIncomplete);
            for (LogEntry answer : scan.entries()) {
                open.removeIf(entry -> entry.isFoundAs(answer));
                answered.add(answer.index());
            }
        }
        Optional<LogEntry> lacked =
                open.stream()
                        .filter(entry -> answered.contains(entry.index()))
                        .min(Comparator.comparing(LogEntry::state));
        if (lacked.isPresent()) {
            return Optional.of(lacking(lacked.get(), member));
        }
        // Two logs that share an entry share all earlier ones.
        open.removeIf(entry -> answered.stream().anyMatch(index -> index > entry.index()));
        if (open.isEmpty()) {
            return Optional.empty();
        }
        if (failure.isPresent()) {
            throw new Halt(ProblemCode.COPY_UNREAD, failure.get());
        }
        String why = "The WALs of the quorum do not reach back to its last entry.";
        return Optional.of(new Lead(Lead.Kind.TOO_OLD, why));
    }

    private static Lead lacking(LogEntry entry, String member) {
        boolean isCommitted = entry.state() == LogEntry.State.COMMITTED;
        return new Lead(
                isCommitted ? Lead.Kind.COMMITTED : Lead.Kind.POSSIBLE,
                "Member %s has %s Raft entry %d, which the serving members lack."
                        .formatted(member, isCommitted ? "committed" : "logged", entry.index()));
    }
}
