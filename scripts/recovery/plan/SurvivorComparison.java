package scripts.recovery.plan;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Volume;

import image.Log;
import image.Member;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Finds the snapshots and the S3 backup that have writes which the surviving members lack. */
final class SurvivorComparison {
    /** How a copy compares with a survivor. Among several survivors, the first of these applies. */
    private enum Lead {
        NONE,
        UNKNOWN,
        /** It has other writes, but may also lack some of the survivor's. */
        DIVERGED,
        AHEAD
    }

    private final RebuildSources sources;
    private final Observation now;
    private final EtcdCluster etcd;
    private final List<MemberDisk> survivors;
    private final List<DataCopy> ahead = new ArrayList<>();
    private final List<Problem> risks = new ArrayList<>();
    private final List<Problem> doubts = new ArrayList<>();

    SurvivorComparison(
            RebuildSources sources, Observation now, EtcdCluster etcd, List<MemberDisk> survivors) {
        this.sources = sources;
        this.now = now;
        this.etcd = etcd;
        this.survivors = survivors;
    }

    /**
     * Returns whether the newest S3 backup is ahead. Empty if that is unknown, or there is none.
     */
    Optional<Boolean> compareBackup() {
        Optional<Rebuild.Data> newest = RebuildSources.newestBackup(etcd.etcd(), now);
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        try {
            LocalCopy file = sources.readings().backup(newest.get().location());
            Lead lead = compare(DataCopy.ofBackup(newest.get(), file.contents()));
            if (lead != Lead.UNKNOWN) {
                return Optional.of(lead != Lead.NONE);
            }
            doubtBackup("The survivor's WAL cannot be read, or is of another etcd cluster.");
        } catch (Halt unreadable) {
            doubtBackup(unreadable.getMessage());
        }
        return Optional.empty();
    }

    /** Reads each member's snapshots, newest first, until one is not ahead. */
    void compareSnapshots() {
        List<String> own = survivors.stream().map(MemberDisk::volumeId).toList();
        List<String> unknown = new ArrayList<>();
        for (EtcdCluster.Member member : etcd.members()) {
            for (Snapshot snapshot : RebuildSources.latestSnapshots(etcd, member.name(), now)) {
                if (own.contains(SnapshotRecord.sourceVolume(snapshot))) {
                    continue;
                }
                Optional<Member> read = sources.read(snapshot);
                if (read.isPresent() && !read.get().canStart()) {
                    continue;
                }
                Lead lead =
                        read.map(data -> compare(DataCopy.ofSnapshot(snapshot, data)))
                                .orElse(Lead.UNKNOWN);
                if (lead == Lead.UNKNOWN) {
                    unknown.add(snapshot.id());
                }
                if (lead != Lead.AHEAD && snapshot.isCompleted()) {
                    break;
                }
            }
        }
        if (!unknown.isEmpty()) {
            String summary =
                    "These snapshots may be ahead of the survivor: "
                            + String.join(", ", unknown)
                            + ".";
            doubts.add(Problem.warning(ProblemCode.SNAPSHOT_NOT_COMPARED, etcd.etcd(), summary));
        }
    }

    /** The newest of the copies that have all of the survivors' writes, and more. */
    Optional<DataCopy> best() {
        return ahead.stream().reduce(DataCopy::orLater);
    }

    /** The copy cannot be restored, so its writes are at risk. */
    void reject(DataCopy copy, String why) {
        ahead.remove(copy);
        addRisk(copy, why);
    }

    /** The writes that are left behind. */
    List<Problem> risks() {
        return risks;
    }

    /** The copies that could not be compared. */
    List<Problem> doubts() {
        return doubts;
    }

    /** Says why the copy is restored in place of the survivors' data. */
    Problem reasonFor(DataCopy copy) {
        return Problem.note(code(copy), etcd.etcd(), hasMore(copy), "It is restored instead.");
    }

    private Lead compare(DataCopy copy) {
        Lead lead =
                survivors.stream()
                        .map(survivor -> leadOver(survivor, copy))
                        .min(Comparator.naturalOrder())
                        .orElseThrow();
        if (lead == Lead.AHEAD) {
            ahead.add(copy);
        } else if (lead == Lead.DIVERGED) {
            addRisk(copy, "It may be from a history that a restore has replaced.");
        }
        return lead;
    }

    /** Only the WAL on the node proves that a survivor is behind. Its snapshots can be outdated. */
    private Lead leadOver(MemberDisk survivor, DataCopy copy) {
        if (hasReached(survivor, copy)) {
            return Lead.NONE;
        }
        Optional<Log> wal =
                sources.readings()
                        .wal(etcd.etcd(), survivor)
                        .filter(log -> isSameCluster(log, copy));
        if (wal.isEmpty()) {
            return copy.isBackup() && revision(survivor).isPresent() ? Lead.DIVERGED : Lead.UNKNOWN;
        }
        if (!copy.isAfter(wal.get().lastTerm(), wal.get().lastIndex())) {
            return Lead.NONE;
        }
        return mayBeAbandoned(copy, survivor, wal.get()) ? Lead.DIVERGED : Lead.AHEAD;
    }

    private static boolean isSameCluster(Log wal, DataCopy copy) {
        return copy.knows(Long.toHexString(wal.member()))
                || copy.contents().cluster().equals(Long.toHexString(wal.cluster()));
    }

    /** Whether the survivor's status or its snapshot shows that it has the copy's writes. */
    private boolean hasReached(MemberDisk survivor, DataCopy copy) {
        if (copy.isBackup() && revision(survivor).orElse(-1) >= copy.contents().revision()) {
            return true;
        }
        Optional<Node> node =
                survivor.node().filter(each -> copy.knows(each.memberId(etcd.etcd())));
        if (node.isPresent()
                && node.get().committedIndex(etcd.etcd()) >= copy.contents().lastIndex()) {
            return true;
        }
        Content saved = now.facts().contents().get(survivor.volumeId());
        return saved != null
                && copy.knows(saved.id())
                && !copy.isAfter(saved.term(), saved.index());
    }

    private OptionalLong revision(MemberDisk survivor) {
        return survivor.node().map(node -> node.revision(etcd.etcd())).orElse(OptionalLong.empty());
    }

    /** A restore of volumes and its rollback keep the ids, and reuse positions in the log. */
    private boolean mayBeAbandoned(DataCopy copy, MemberDisk survivor, Log wal) {
        Volume volume = survivor.volume().orElseThrow();
        boolean isBeforeVolume = copy.data().at() < volume.createdAt().toEpochMilli();
        Optional<Volume> source =
                copy.snapshot().map(SnapshotRecord::sourceVolume).flatMap(now.facts()::volume);
        boolean isOfRetired = source.isPresent() && !source.get().isTaggedFor(etcd.etcd());
        return isBeforeVolume || isOfRetired || copy.contents().lastIndex() < wal.commit();
    }

    private void addRisk(DataCopy copy, String why) {
        String name = copy.data().name();
        boolean isInNoSet = name.equals(copy.data().location());
        String hint =
                isInNoSet ? "Check it with inspect-snapshot " : "To restore it instead, add --to ";
        String resource = copy.snapshot().map(Snapshot::id).orElse(etcd.etcd());
        risks.add(Problem.warning(code(copy), resource, hasMore(copy) + " " + why, hint + name));
    }

    private void doubtBackup(String why) {
        String summary = "It is unknown whether the S3 backup is ahead of the survivor. " + why;
        doubts.add(Problem.warning(ProblemCode.BACKUP_NOT_COMPARED, etcd.etcd(), summary));
    }

    private static ProblemCode code(DataCopy copy) {
        return copy.isBackup() ? ProblemCode.BACKUP_NEWER : ProblemCode.NEWEST_SET;
    }

    private static String hasMore(DataCopy copy) {
        return "The " + copy.description() + " has writes that the surviving data lacks.";
    }
}
