package scripts.recovery.observe;

import cluster.Snapshot;

import image.Inspected;
import image.Member;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.plan.Readings;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Lead;
import scripts.recovery.state.LogEntry;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
                    lead(etcd, disk, serving).ifPresent(lead -> leads.put(disk.volumeId(), lead));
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
        if (!failed.mayBeAheadOfQuorum() || !failed.isRecorded()) {
            return Optional.empty();
        }
        String etcd = failed.etcd();
        try {
            Optional<Snapshot> saved = failed.savedIn();
            Optional<Member> data =
                    saved.isEmpty()
                            ? Optional.empty()
                            : readings.snapshot(saved.get()).map(Inspected::data);
            if (data.isEmpty()) {
                return Optional.of(notCompared("It has no readable new snapshot."));
            }
            if (data.get().lastIndex() == 0) {
                return Optional.empty();
            }
            List<MemberDisk> serving =
                    failed.now().disks(etcd).stream()
                            .filter(disk -> disk.serves(etcd) && disk.starts(data.get().token()))
                            .toList();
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

    private static Lead notCompared(String why) {
        return new Lead(Lead.Kind.POSSIBLE, "Its WAL was not compared with the quorum's. " + why);
    }

    private static boolean isOfSameCluster(MemberDisk disk, List<MemberDisk> serving) {
        return !disk.token().isEmpty()
                && serving.stream().anyMatch(other -> other.starts(disk.token()));
    }

    private Optional<Lead> lead(String etcd, MemberDisk disk, List<MemberDisk> serving) {
        FileChecks.Data data = FileChecks.Data.of(disk);
        try {
            if (!results.containsKey(data) && isDue(etcd, disk, serving)) {
                results.put(
                        data,
                        compare(etcd, disk.member(), queries.lastEntries(etcd, disk), serving));
            }
            return results.getOrDefault(data, Optional.empty());
        } catch (Halt failed) {
            return Optional.of(notCompared(failed.getMessage()));
        }
    }

    /** Later in a run, a silent member whose files were not checked is usually just starting. */
    private boolean isDue(String etcd, MemberDisk disk, List<MemberDisk> serving) {
        if (isFirstLook || disk.is(MemberDisk.Kind.DAMAGED)) {
            return true;
        }
        boolean wasChecked = disk.node().orElseThrow().fileCheck(etcd).isPresent();
        return wasChecked && hasLeader(etcd, serving);
    }

    /** A look can span an election. Followers may then lack entries of their "silent" leader. */
    private static boolean hasLeader(String etcd, List<MemberDisk> serving) {
        return serving.stream()
                .anyMatch(disk -> disk.node().orElseThrow().state(etcd) == Node.State.LEADER);
    }

    private Optional<Lead> compare(
            String etcd, String member, List<LogEntry> last, List<MemberDisk> serving) throws Halt {
        List<LogEntry> open = new ArrayList<>(last);
        int all = open.size();
        List<Long> different = new ArrayList<>();
        for (MemberDisk other : serving) {
            if (open.isEmpty()) {
                return Optional.empty();
            }
            for (LogEntry answer : queries.findEntries(etcd, other, open)) {
                open.removeIf(entry -> entry.isFoundAs(answer));
                different.add(answer.index());
            }
        }
        Optional<Lead> lead =
                open.stream()
                        .filter(entry -> different.contains(entry.index()))
                        .sorted(Comparator.comparing(LogEntry::state))
                        .map(entry -> lacking(entry, member))
                        .findFirst();
        if (lead.isEmpty() && all > 0 && open.size() == all) {
            String why = "The WALs of the quorum do not reach back to its last entry.";
            return Optional.of(new Lead(Lead.Kind.TOO_OLD, why));
        }
        return lead;
    }

    private static Lead lacking(LogEntry entry, String member) {
        boolean isCommitted = entry.state() == LogEntry.State.COMMITTED;
        return new Lead(
                isCommitted ? Lead.Kind.COMMITTED : Lead.Kind.POSSIBLE,
                "Member %s has %s Raft entry %d, which the serving members lack."
                        .formatted(member, isCommitted ? "committed" : "logged", entry.index()));
    }
}
